package io.barnabas.admin.explain.group;

import io.barnabas.admin.ErrorMessages;
import io.barnabas.admin.explain.Finding;
import io.barnabas.admin.explain.Severity;
import io.barnabas.admin.explain.ShellCommand;
import io.barnabas.admin.groups.GroupView;
import io.barnabas.admin.groups.GroupWords;
import io.barnabas.admin.queues.DeadLetterTopic;
import io.barnabas.admin.queues.QueueView;
import io.barnabas.admin.units.Amounts;
import io.barnabas.reports.groups.GroupThresholds;
import io.barnabas.reports.queues.QueuePartition;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;

/** Explains why the records of a share group are waiting, redelivered or discarded. */
final class QueueFindings {
  /**
   * The time after which an unfinished record counts as slow. It is the default duration of a
   * record lock.
   */
  private static final long SLOW_MS = 30_000;

  private final GroupEvidence evidence;
  private final QueueView queue;
  private final String group;

  private QueueFindings(GroupEvidence evidence, QueueView queue) {
    this.evidence = evidence;
    this.queue = queue;
    group = evidence.group().group();
  }

  static List<Finding> of(GroupEvidence evidence, QueueView queue) {
    return new QueueFindings(evidence, queue).all();
  }

  private List<Finding> all() {
    return Stream.of(
            partitionsMatching(it -> it.problem().isPresent() && it.pendingDeadLetters() > 0)
                .map(this::failingDeadLetters),
            partitionsMatching(it -> it.problem().isPresent() && it.pendingDeadLetters() == 0)
                .map(QueueFindings::failingState),
            partitionsMatching(QueuePartition::isBlocked).map(this::windowFullFinding),
            partitionsMatching(it -> it.isHeldByTimestamp(evidence.nowMs()))
                .map(this::heldByTimestamp)
                .or(() -> partitionsMatching(this::isDelayed).map(this::delayed)),
            partitionsMatching(this::hasUnfetchedRecords).map(this::unfetchedRecordsFinding),
            partitionsMatching(it -> it.discarded() > 0).map(this::discarded),
            partitionsMatching(this::hasSlowRecord).map(all -> slowRecord(all.getFirst())),
            deadLetters())
        .flatMap(Optional::stream)
        .toList();
  }

  /** Returns the loaded share partitions that match the predicate, or empty if none does. */
  private Optional<List<QueuePartition>> partitionsMatching(Predicate<QueuePartition> matches) {
    List<QueuePartition> found =
        queue.partitions().stream().flatMap(it -> it.loaded().stream()).filter(matches).toList();
    return found.isEmpty() ? Optional.empty() : Optional.of(found);
  }

  private Finding failingDeadLetters(List<QueuePartition> partitions) {
    long pending = partitions.stream().mapToLong(QueuePartition::pendingDeadLetters).sum();
    return Finding.of(
            GroupProblem.DEAD_LETTERS_FAILING,
            "%s of %s cannot be written."
                .formatted(Amounts.count(pending, "dead letter"), names(partitions)))
        .because(problem(partitions))
        .step(
            "Remove the cause. The leader keeps the records and retries by itself.",
            ShellCommand.of("groups config get", group).flag("--own"));
  }

  private static Finding failingState(List<QueuePartition> partitions) {
    return Finding.of(
            GroupProblem.SHARE_STATE_FAILING,
            "The group's state in %s cannot be stored, so its members get no records there."
                .formatted(names(partitions)))
        .because(problem(partitions))
        .step(
            "Check the topic that stores it.",
            ShellCommand.of("explain topic", Topic.SHARE_GROUP_STATE_TOPIC_NAME));
  }

  private Finding windowFullFinding(List<QueuePartition> partitions) {
    QueuePartition first = partitions.getFirst();
    Finding finding =
        Finding.of(
                GroupProblem.WINDOW_FULL,
                "No new records of %s are delivered until earlier ones are finished."
                    .formatted(names(partitions)))
            .because(
                "%s has %s of at most %s in flight, %s in a back-off, and %s."
                    .formatted(
                        id(first),
                        Amounts.count(first.inFlight()),
                        Amounts.count(first.maxInFlight(), "record"),
                        Amounts.count(first.backingOff()),
                        Amounts.count(first.pendingDeadLetters(), "pending dead letter")));
    // Workers that finish their records in time fill the window in any burst.
    boolean stands = partitions.stream().anyMatch(it -> hasNoProgressFor(it, SLOW_MS));
    Finding rated = finding.withSeverity(stands ? Severity.WARNING : Severity.NOTE);
    return first.inFlight() < first.maxInFlight()
        ? finding.step(
            "Find out why the records from offset %s on are not finished."
                .formatted(first.startOffset()),
            consumeOldestCommand(first))
        : rated.step(
            "Acknowledge sooner, add partitions, or raise share.partition.max.record.locks.",
            ShellCommand.of("groups config get", group, "share.partition.max.record.locks"));
  }

  /**
   * Returns whether the coordinator's samples show no finished record in the share partition for at
   * least this duration.
   */
  private boolean hasNoProgressFor(QueuePartition partition, long durationMs) {
    return evidence
        .partition(id(partition))
        .flatMap(evidence::backlog)
        .filter(it ->
            evidence.nowMs() - Math.max(it.sinceMs(), evidence.membersChangedMs()) >= durationMs)
        .isPresent();
  }

  private Finding heldByTimestamp(List<QueuePartition> partitions) {
    QueuePartition first = partitions.getFirst();
    QueuePartition.Delay delay = first.delay().orElseThrow();
    return Finding.of(
            GroupProblem.HELD_BY_TIMESTAMP,
            "%s of %s wait%s behind offset %s, which is not due for another %s.%s"
                .formatted(
                    Amounts.count(recordsBehindDelay(first), "record"),
                    id(first),
                    recordsBehindDelay(first) == 1 ? "s" : "",
                    delay.offset(),
                    Amounts.duration(delay.dueMs() - evidence.nowMs()),
                    partitions.size() == 1
                        ? ""
                        : " Also held up: %s."
                            .formatted(names(partitions.subList(1, partitions.size())))))
        .because(
            ("Its batch has a timestamp in the future, %s. share.delivery.delay.ms counts from"
                    + " there, and later records do not overtake it.")
                .formatted(Amounts.timestampToSecond(delay.timestampMs())))
        .step(
            "Look at the record, and correct its producer's clock.",
            consumeRecordCommand(first, delay.offset()))
        .step(
            "To deliver the records now, turn the delay off for a moment.",
            ShellCommand.of("groups config set", group, "share.delivery.delay.ms=0"))
        .step(
            "To keep it from happening again, let the leader set the timestamps.",
            ShellCommand.of(
                "topics config set", first.topic(), "message.timestamp.type=LogAppendTime"));
  }

  private static long recordsBehindDelay(QueuePartition delayed) {
    return delayed.waiting() - delayed.backingOff() - delayed.delay().orElseThrow().records();
  }

  private boolean isDelayed(QueuePartition partition) {
    return partition.delay().filter(it -> it.dueMs() > evidence.nowMs()).isPresent();
  }

  private Finding delayed(List<QueuePartition> partitions) {
    long dueMs =
        partitions.stream().mapToLong(it -> it.delay().orElseThrow().dueMs()).min().orElseThrow();
    return Finding.of(
        GroupProblem.RECORDS_DELAYED,
        "Records of %s wait out share.delivery.delay.ms. The next is due in %s."
            .formatted(names(partitions), Amounts.duration(dueMs - evidence.nowMs())));
  }

  /**
   * Returns whether a share partition has had deliverable records for a long time, while all
   * members have stopped fetching.
   */
  private boolean hasUnfetchedRecords(QueuePartition partition) {
    List<GroupView.Member> members = evidence.group().members();
    return partition.waiting() > partition.backingOff()
        && partition.inFlight() == 0
        && !isDelayed(partition)
        && hasNoProgressFor(partition, GroupThresholds.STUCK_MS)
        && !members.isEmpty()
        && members.stream().allMatch(evidence::hasStoppedFetching);
  }

  private Finding unfetchedRecordsFinding(List<QueuePartition> partitions) {
    return Finding.of(
            GroupProblem.PARTITION_STUCK,
            "Records of %s are ready, but no member takes them.".formatted(names(partitions)))
        .because("The members send heartbeats, but none has taken a record for more than a minute.")
        .step("Read the consumers' logs. Their processing may be blocked.");
  }

  private Finding discarded(List<QueuePartition> partitions) {
    Finding finding =
        Finding.of(
                GroupProblem.RECORDS_DISCARDED,
                "The group has discarded %s of %s."
                    .formatted(Amounts.count(queue.discarded(), "record"), names(partitions)))
            .because(
                "Without a dead letter topic, a record is discarded when it is rejected, reaches"
                    + " the delivery limit or expires.");
    if (queue.deadLetterTopic().isPresent()) {
      return finding.withSeverity(Severity.NOTE);
    }
    String topic = "dlq." + partitions.getFirst().topic();
    return finding
        .step(
            "Create a dead letter topic.",
            ShellCommand.of("topics create", topic)
                .option("-c", "errors.deadletterqueue.group.enable=true"))
        .step(
            "Give it to the group.",
            ShellCommand.of("groups config set", group, DeadLetterTopic.SETTING + "=" + topic));
  }

  /**
   * Returns whether the oldest unfinished record is held by a member, and either was redelivered or
   * is old while later records were finished. Age alone is not enough, because all records in a
   * backlog are old.
   */
  private boolean hasSlowRecord(QueuePartition partition) {
    boolean isOldAndOvertaken =
        evidence
            .partition(id(partition))
            .filter(it -> it.lagMs().orElse(0) >= SLOW_MS)
            .filter(it ->
                it.end().orElse(0) - partition.startOffset() - it.lag().orElse(0)
                    > partition.inFlight())
            .isPresent();
    return partition.oldestHolder().isPresent()
        && (partition.oldestDeliveryCount() > 1 || isOldAndOvertaken);
  }

  private Finding slowRecord(QueuePartition partition) {
    String holder = partition.oldestHolder().orElseThrow();
    String name =
        evidence.group().members().stream()
            .filter(it -> it.member().equals(holder))
            .map(GroupWords::name)
            .findFirst()
            .orElse("member " + holder);
    return Finding.of(
            GroupProblem.SLOW_RECORD,
            "The record at offset %s of %s takes longer than others."
                .formatted(partition.startOffset(), id(partition)))
        .because(
            "It is held by %s, in delivery %s.".formatted(name, partition.oldestDeliveryCount()))
        .step("Look at the record.", consumeOldestCommand(partition))
        .step(
            "If its work outlasts the lock, renew the lock or raise"
                + " share.record.lock.duration.ms.");
  }

  /**
   * Reports the stored dead letters, or if those are unknown, the ones that leaders have counted.
   */
  private Optional<Finding> deadLetters() {
    OptionalLong waiting = queue.waitingDeadLetters();
    long count = waiting.orElse(queue.deadLetters());
    String what =
        waiting.isPresent()
            ? "%s waiting for a redrive in %s."
                .formatted(
                    Amounts.countIs(count, "dead letter"), queue.deadLetterTopic().orElseThrow())
            : "The group has written at least %s.".formatted(Amounts.count(count, "dead letter"));
    return Optional.of(
            Finding.of(GroupProblem.DEAD_LETTERS_WRITTEN, what)
                .step("See which can be sent back.", ShellCommand.of("groups redrive", group)))
        .filter(_ -> count > 0);
  }

  private static ShellCommand consumeOldestCommand(QueuePartition partition) {
    return consumeRecordCommand(partition, partition.startOffset());
  }

  private static ShellCommand consumeRecordCommand(QueuePartition partition, long offset) {
    return StuckFindings.consumeRecordCommand(id(partition), offset);
  }

  private static String problem(List<QueuePartition> partitions) {
    return ErrorMessages.sentence(partitions.getFirst().problem().orElseThrow());
  }

  private static String names(List<QueuePartition> partitions) {
    return Amounts.abbreviatedList(partitions.stream().map(QueueFindings::id).toList());
  }

  private static TopicPartition id(QueuePartition partition) {
    return new TopicPartition(partition.topic(), partition.partition());
  }
}
