package io.barnabas.queues.partition;

import io.barnabas.queues.window.DeliveryWindow;
import io.barnabas.reports.queues.HeapLimit;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * Keeps one window within its group's part of the heap, on this node and on the share coordinator.
 * Used under the share partition's lock.
 */
final class WindowMemory {
  /** So many records may be unfinished even if the group has used its part of this node's heap. */
  static final int RESERVED_RECORDS = 8;

  private final QueueMemory memory;
  private final String group;
  private long chargedRecords;
  private long affordableRecords;
  private long storableRecords = Long.MAX_VALUE;

  WindowMemory(QueueMemory memory, String group) {
    this.memory = memory;
    this.group = group;
  }

  /** Takes the share coordinator's limit, for the next {@link #account}. */
  void storable(OptionalInt records) {
    storableRecords = records.isPresent() ? records.getAsInt() : Long.MAX_VALUE;
  }

  /** Counts the window's records, and tells it its limits. */
  void account(DeliveryWindow window) {
    long records = window.unfinishedRecords();
    boolean hasGrown = records > chargedRecords;
    charge(records);
    affordableRecords = Math.max(RESERVED_RECORDS, records + memory.freeRecords(group));
    if (hasGrown && affordableRecords == records) {
      memory.refused();
    }
    window.afford(affordableRecords, storableRecords);
  }

  void release() {
    charge(0);
  }

  private void charge(long records) {
    memory.add(group, (records - chargedRecords) * QueueMemory.RECORD_BYTES);
    chargedRecords = records;
  }

  /**
   * The lower of the two limits, if it is below this number.
   *
   * @param wantedRecords as {@link DeliveryWindow#wantedRecords}
   */
  Optional<HeapLimit> limitBelow(long wantedRecords) {
    long records = Math.min(affordableRecords, storableRecords);
    return records >= wantedRecords
        ? Optional.empty()
        : Optional.of(new HeapLimit((int) records, storableRecords < affordableRecords));
  }
}
