package io.barnabas.tiering.format;

import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.Uuid;

/**
 * Identifies one attempt to upload a segment, and determines the keys of its objects. The keys of a
 * partition sort by base offset.
 *
 * @param namespace the folder of the cluster that uploaded it
 * @param leaderEpoch the epoch of the leader that uploaded it
 * @param uploadId distinguishes the attempts of one leader
 */
public record SegmentId(
    String namespace,
    Uuid topicId,
    int partition,
    long baseOffset,
    int leaderEpoch,
    long uploadId) {
  private static final String MANIFEST = ".manifest";
  private static final Pattern KEY =
      Pattern.compile(
          "([^/]+)/([\\w-]{22})/(\\d+)/(\\d{20})-(\\d+)-([0-9a-f]{16})\\.(?:log|index|manifest)");

  /** The segment that an object belongs to; empty for any other key. */
  public static Optional<SegmentId> parse(String key) {
    Matcher parts = KEY.matcher(key);
    if (!parts.matches()) {
      return Optional.empty();
    }
    try {
      return Optional.of(
          new SegmentId(
              parts.group(1),
              Uuid.fromString(parts.group(2)),
              Integer.parseInt(parts.group(3)),
              Long.parseLong(parts.group(4)),
              Integer.parseInt(parts.group(5)),
              HexFormat.fromHexDigitsToLong(parts.group(6))));
    } catch (NumberFormatException e) {
      return Optional.empty();
    }
  }

  /** Returns the common prefix of the keys of all of a partition's objects. */
  public static String prefix(String namespace, Uuid topicId, int partition) {
    return namespace + "/" + topicId + "/" + partition + "/";
  }

  public String logKey() {
    return stem() + ".log";
  }

  public String indexKey() {
    return stem() + ".index";
  }

  public String manifestKey() {
    return stem() + MANIFEST;
  }

  private String stem() {
    String offset = "%20s".formatted(baseOffset).replace(' ', '0');
    return prefix(namespace, topicId, partition)
        + "%s-%s-%s".formatted(offset, leaderEpoch, HexFormat.of().toHexDigits(uploadId));
  }
}
