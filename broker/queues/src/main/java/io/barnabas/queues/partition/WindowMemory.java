package io.barnabas.queues.partition;

import io.barnabas.queues.window.DeliveryWindow;
import io.barnabas.reports.queues.HeapLimit;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * Keeps one delivery window within its group's heap limits, on this node and on the share
 * coordinator. Used under the share partition's lock.
 */
final class WindowMemory {
  /**
   * The number of unfinished records that a share partition may always have, even if its group has
   * used up its heap on this node.
   */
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

  /**
   * Sets the share coordinator's limit on unfinished records, or none if empty. The next {@link
   * #updateAccountingAndLimits} applies it.
   */
  void setStorableRecords(OptionalInt records) {
    storableRecords = records.isPresent() ? records.getAsInt() : Long.MAX_VALUE;
  }

  /**
   * Charges the window's unfinished records to its group's heap, and updates the window's limits
   * from the heap that is left.
   */
  void updateAccountingAndLimits(DeliveryWindow window) {
    long records = window.unfinishedRecords();
    boolean hasGrown = records > chargedRecords;
    charge(records);
    affordableRecords = Math.max(RESERVED_RECORDS, records + memory.freeRecords(group));
    if (hasGrown && affordableRecords == records) {
      memory.refused();
    }
    window.setHeapLimits(affordableRecords, storableRecords);
  }

  void release() {
    charge(0);
  }

  private void charge(long records) {
    memory.add(group, (records - chargedRecords) * QueueMemory.RECORD_BYTES);
    chargedRecords = records;
  }

  /**
   * Returns the lower of the leader's and the share coordinator's heap limits on unfinished records
   * if it is below the wanted number, and otherwise empty.
   */
  Optional<HeapLimit> limitBelow(long wantedRecords) {
    long records = Math.min(affordableRecords, storableRecords);
    return records >= wantedRecords
        ? Optional.empty()
        : Optional.of(new HeapLimit((int) records, storableRecords < affordableRecords));
  }
}
