package io.barnabas.queues.state;

import io.barnabas.world.heap.HeapAllowance;
import java.util.Collection;
import java.util.OptionalInt;
import java.util.function.Supplier;

/**
 * Keeps the stored ranges within the share coordinator's heap. The response to a write tells the
 * leader how many of its oldest unfinished records it may deliver. Only those can become further
 * ranges, and they can always be finished, so a queue that is limited still drains.
 */
public final class StateHeapBudget {
  /**
   * The number of records that a share partition may deliver even if its group has used up its part
   * of the coordinator's heap.
   */
  static final int MIN_RECORDS = 8;

  /**
   * The worst-case heap use of one unfinished record: its own range and the finished range after
   * it.
   */
  private static final int RECORD_BYTES = 2 * ShareStates.RANGE_BYTES;

  /**
   * A limit of this many records or more is not sent, because no leader has that many unfinished
   * records.
   */
  private static final int ENOUGH_RECORDS = ShareStateMachine.MAX_RANGES / 2;

  private StateHeapBudget() {}

  /**
   * Returns how many of its oldest unfinished records a share partition may deliver, or empty if it
   * needs no limit. A group gets half of the heap that the others leave, and is limited well before
   * new share partitions are refused.
   *
   * @param states the states of all partitions that this node coordinates
   */
  public static OptionalInt of(
      SharePartitionKey key, HeapAllowance heap, Supplier<Collection<ShareStates>> states) {
    long limitBytes = heap.limitBytes();
    if (freeRecords(limitBytes, heap.usedBytes(), heap.usedBytes()) >= ENOUGH_RECORDS) {
      return OptionalInt.empty();
    }
    long usedBytes = 0;
    long ofGroup = 0;
    long ofPartition = 0;
    for (ShareStates each : states.get()) {
      usedBytes += each.bytes();
      ofGroup += each.rangesOfGroup(key.group());
      ofPartition += each.rangeCount(key);
    }
    long free = freeRecords(limitBytes, usedBytes, ofGroup * ShareStates.RANGE_BYTES);
    if (free == 0) {
      heap.recordRefusal();
    }
    long records = usedBytes >= limitBytes ? 1 : Math.max(MIN_RECORDS, ofPartition / 2 + free);
    return records >= ENOUGH_RECORDS ? OptionalInt.empty() : OptionalInt.of((int) records);
  }

  private static long freeRecords(long limitBytes, long usedBytes, long groupBytes) {
    return Math.max(0, limitBytes / 5 * 3 - usedBytes - groupBytes) / 2 / RECORD_BYTES;
  }
}
