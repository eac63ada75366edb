package io.barnabas.chaos.clients;

import io.barnabas.chaos.check.PartitionHistory;
import io.barnabas.chaos.check.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** What one producer has sent to a topic, and the offsets that were acknowledged. Any thread. */
final class SentRecords {
  private static final long UNACKNOWLEDGED = Long.MIN_VALUE;

  private final int producer;

  /** By partition and the number of the record. */
  private final List<List<Long>> offsets;

  private boolean mayBeLost;

  SentRecords(int producer, int partitions) {
    this.producer = producer;
    offsets = Stream.<List<Long>>generate(ArrayList::new).limit(partitions).toList();
  }

  /** The value of the next record for a partition. */
  synchronized Value send(int partition) {
    offsets.get(partition).add(UNACKNOWLEDGED);
    return new Value(producer, offsets.get(partition).size() - 1);
  }

  synchronized void acknowledged(int partition, Value value, long offset) {
    offsets.get(partition).set(value.number(), offset);
  }

  /** From now on these records may be missing, but not duplicated or reordered. */
  synchronized void allowLoss() {
    mayBeLost = true;
  }

  /** Enters the records of a partition into its history, before the final reading. */
  synchronized void replay(int partition, PartitionHistory history) {
    for (long offset : offsets.get(partition)) {
      Value value = history.send(producer);
      if (offset != UNACKNOWLEDGED && !mayBeLost) {
        history.acknowledged(value, offset);
      }
    }
  }

  /**
   * A record that may be lost counts as acknowledged where it is found, so its order is checked.
   */
  synchronized void found(Value value, long offset, PartitionHistory history) {
    if (mayBeLost && value.producer() == producer) {
      history.acknowledged(value, offset);
    }
  }
}
