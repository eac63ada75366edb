package io.barnabas.reports.queues;

import io.barnabas.reports.groups.GroupThresholds;
import java.util.Optional;

/**
 * A share group's progress in one partition. The counters of redeliveries, dead letters and
 * discarded records begin when the leader loads the share partition.
 *
 * @param startOffset the offset before which all records are finished
 * @param waiting the number of unfinished records that no member holds
 * @param inFlight the number of records that members hold
 * @param backingOff the number of waiting records that are in a back-off
 * @param pendingDeadLetters the number of records whose dead letter is not acknowledged yet
 * @param discarded the number of records that were archived without a dead letter
 * @param members the number of members whose share session has the partition
 * @param full whether a limit stops new deliveries
 * @param oldestHolder the member that holds the record at the start offset
 * @param oldestDeliveryCount the delivery count of the record at the start offset
 * @param heapLimit present while a lack of heap holds back records that members could get
 * @param problem why dead letters or state writes fail
 * @param delay the next batch, if a fetch has found it too young for the delivery delay
 */
public record QueuePartition(
    String group,
    String topic,
    int partition,
    long startOffset,
    long waiting,
    int inFlight,
    int backingOff,
    int pendingDeadLetters,
    long redelivered,
    long deadLetters,
    long discarded,
    int members,
    int maxInFlight,
    boolean full,
    Optional<String> oldestHolder,
    int oldestDeliveryCount,
    Optional<HeapLimit> heapLimit,
    Optional<String> problem,
    Optional<Delay> delay) {

  /**
   * A batch that is held back by share.delivery.delay.ms, which also holds back all later records.
   *
   * @param timestampMs the batch's highest timestamp, from which the delay counts
   */
  public record Delay(long offset, long records, long timestampMs, long dueMs) {}

  /**
   * Returns whether records of this share partition are held up or discarded, so that the group is
   * worth examining.
   */
  public boolean needsAttention(long nowMs) {
    return problem.isPresent()
        || heapLimit.isPresent()
        || discarded > 0
        || isBlocked()
        || isHeldByTimestamp(nowMs);
  }

  /**
   * Returns whether the share partition has members and waiting records, but a limit stops new
   * deliveries.
   */
  public boolean isBlocked() {
    return full && members > 0 && waiting > 0;
  }

  /** Whether other records wait behind a batch whose timestamp is well in the future. */
  public boolean isHeldByTimestamp(long nowMs) {
    return delay
        .filter(it -> it.timestampMs() - nowMs >= GroupThresholds.STUCK_MS)
        .filter(it -> waiting - backingOff > it.records())
        .isPresent();
  }
}
