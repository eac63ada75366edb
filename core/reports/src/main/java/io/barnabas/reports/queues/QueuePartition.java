package io.barnabas.reports.queues;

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
    Optional<String> problem) {}
