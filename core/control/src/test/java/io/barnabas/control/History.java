package io.barnabas.control;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** All entries that a simulated cluster has committed, as the first node saw each. */
final class History {
  private final List<byte[]> entries = new ArrayList<>();
  private final List<List<MetadataRecord>> records = new ArrayList<>();
  private final List<ClusterImage> images = new ArrayList<>();
  private final ImageInvariants invariants;

  /** The elections that operators asked for; the commands add to them. */
  final Set<ImageInvariants.Reign> uncleanByHand = new HashSet<>();

  History(String clusterId) {
    images.add(ClusterImage.empty(clusterId));
    invariants = new ImageInvariants(uncleanByHand);
  }

  /**
   * Takes an entry that a node has learnt.
   *
   * @throws AssertionError if another node got another entry at this index, or if the entry breaks
   *     an invariant
   */
  void committed(long index, byte[] entry) {
    if (index <= entries.size()) {
      if (!Arrays.equals(entries.get((int) index - 1), entry)) {
        throw new AssertionError("two entries " + index);
      }
      return;
    }
    if (index != entries.size() + 1) {
      throw new AssertionError("entry %s after %s".formatted(index, entries.size()));
    }
    MetadataEntry decoded = MetadataEntry.decode(entry);
    ClusterImage before = images.getLast();
    ClusterImage after = decoded.applyTo(before);
    invariants.check(before, decoded.records(), after);
    entries.add(entry);
    records.add(decoded.records());
    images.add(after);
  }

  /**
   * Takes the image of a node.
   *
   * @throws AssertionError if it differs from other images of the same version
   */
  void has(ClusterImage image) {
    if (image.digest() != at(image.version()).digest()) {
      throw new AssertionError(
          "another image: %s instead of %s".formatted(image, at(image.version())));
    }
  }

  ClusterImage at(long version) {
    return images.get((int) version);
  }

  long version() {
    return entries.size();
  }

  /** Whether these records were committed together, at this version or before. */
  boolean has(List<MetadataRecord> some, long version) {
    for (int index = (int) version - 1; index >= 0; index--) {
      if (ImageInvariants.contains(records.get(index), some)) {
        return true;
      }
    }
    return false;
  }
}
