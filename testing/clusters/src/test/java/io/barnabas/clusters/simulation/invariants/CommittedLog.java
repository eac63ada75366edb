package io.barnabas.clusters.simulation.invariants;

import java.util.Collection;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The batches of a partition that have been below a high watermark. An election that may lose
 * records begins a new one. The old one stays, because its leader may not have noticed yet.
 */
final class CommittedLog {
  private final int firstLeaderEpoch;
  private final NavigableMap<Long, StoredBatch> byLastOffset = new TreeMap<>();

  CommittedLog(int firstLeaderEpoch) {
    this.firstLeaderEpoch = firstLeaderEpoch;
  }

  int firstLeaderEpoch() {
    return firstLeaderEpoch;
  }

  long endOffset() {
    return byLastOffset.isEmpty() ? 0 : byLastOffset.lastKey() + 1;
  }

  /** The committed batch that shares an offset with a batch. */
  Optional<StoredBatch> overlapping(StoredBatch batch) {
    return Optional.ofNullable(byLastOffset.ceilingEntry(batch.baseOffset()))
        .map(Map.Entry::getValue)
        .filter(committed -> committed.baseOffset() <= batch.lastOffset());
  }

  boolean has(StoredBatch batch) {
    return overlapping(batch).filter(batch::isCopyOf).isPresent();
  }

  void add(StoredBatch batch) {
    byLastOffset.put(batch.lastOffset(), batch);
  }

  /** The batches that have an offset or later ones. */
  Collection<StoredBatch> from(long offset) {
    return byLastOffset.tailMap(offset, true).values();
  }
}
