package io.barnabas.tiering.state;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.RemoteSegmentsTopic;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A token that proves which cluster owns a folder in the bucket. A cluster first stores it in its
 * metadata, and then writes it to the bucket, so a copy of the cluster's disks knows no token that
 * is newer than the copy. Tokens sort as their texts do.
 *
 * @param number grows with each token of a namespace
 * @param timeMs when it was generated
 * @param random distinguishes tokens that two clusters generate at the same time
 */
public record OwnerToken(long number, long timeMs, long random) implements Comparable<OwnerToken> {
  private static final Pattern TEXT =
      Pattern.compile("([0-9a-f]{16})-([0-9a-f]{16})-([0-9a-f]{16})");

  /** Parses a token's text. Returns empty if the text is not a token. */
  public static Optional<OwnerToken> parse(String text) {
    Matcher parts = TEXT.matcher(text);
    return parts.matches()
        ? Optional.of(
            new OwnerToken(
                HexFormat.fromHexDigitsToLong(parts.group(1)),
                HexFormat.fromHexDigitsToLong(parts.group(2)),
                HexFormat.fromHexDigitsToLong(parts.group(3))))
        : Optional.empty();
  }

  /**
   * Returns the owner tokens stored in the metadata: the last one that the cluster has seen in the
   * bucket, if any, and then its successor.
   */
  public static List<OwnerToken> knownIn(ClusterImage image) {
    String stored =
        image
            .configsOf(RemoteSegmentsTopic.RESOURCE)
            .getOrDefault(RemoteSegmentsTopic.OWNER_TOKENS, "");
    return Stream.of(stored.split(",")).flatMap(text -> parse(text).stream()).toList();
  }

  /** The metadata record that replaces the known tokens. */
  public static MetadataRecord toMetadataRecord(List<OwnerToken> tokens) {
    return RemoteSegmentsTopic.store(
        RemoteSegmentsTopic.OWNER_TOKENS,
        tokens.stream().map(OwnerToken::toString).collect(Collectors.joining(",")));
  }

  /**
   * Whether a cluster that knows these tokens cannot have written this one. An older token may be
   * its own, as in a listing that has been overtaken, or in an older copy of the bucket.
   */
  public boolean isForeignTo(List<OwnerToken> known) {
    return !known.contains(this) && (known.isEmpty() || compareTo(known.getFirst()) > 0);
  }

  @Override
  public int compareTo(OwnerToken other) {
    return toString().compareTo(other.toString());
  }

  @Override
  public String toString() {
    HexFormat hex = HexFormat.of();
    return hex.toHexDigits(number) + "-" + hex.toHexDigits(timeMs) + "-" + hex.toHexDigits(random);
  }
}
