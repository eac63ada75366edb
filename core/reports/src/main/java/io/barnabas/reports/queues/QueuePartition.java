package io.barnabas.reports.queues;

import io.barnabas.reports.groups.Patience;
import java.util.Optional;

/**
 * A share group's progress in one partition. The counters of redeliveries, dead letters and
 * discarded records begin when the leader loads the share partition.
 *
 * @param startOffset all records before it are finished
 * @param waiting the records that no member holds and that are not finished
 * @param inFlight the records that members hold
 * @param backingOff those of the waiting records that wait out a back-off
 * @param pendingDeadLetters the records whose dead letter is not acknowledged yet
 * @param discarded the records that were archived without a dead letter
 * @param members those whose share session has the partition
 * @param full whether a bound stops new deliveries
 * @param oldestHolder the member that holds the record at the start offset
 * @param oldestDeliveryCount of the record at the start offset
 * @param heapLimit present while it holds back records that members could get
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
   * A batch that waits out share.delivery.delay.ms, and all later records with it.
   *
   * @param timestampMs its highest timestamp, from which the delay counts
   */
  public record Delay(long offset, long records, long timestampMs, long dueMs) {}

  /** Whether records are held up or lost, so that the group is worth an examination. */
  public boolean needsLook(long nowMs) {
    return problem.isPresent()
        || heapLimit.isPresent()
        || discarded > 0
        || isBlocked()
        || isHeldByTimestamp(nowMs);
  }

  /** Whether members wait for records that a bound keeps from them. */
  public boolean isBlocked() {
    return full && members > 0 && waiting > 0;
  }

  /** Whether other records wait behind a batch whose timestamp is well in the future. */
  public boolean isHeldByTimestamp(long nowMs) {
    return delay
        .filter(it -> it.timestampMs() - nowMs >= Patience.STUCK_MS)
        .filter(it -> waiting - backingOff > it.records())
        .isPresent();
  }
}
