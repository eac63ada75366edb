package io.barnabas.admin.explain.group;

import io.barnabas.admin.clients.ClientView;
import io.barnabas.admin.explain.Finding;
import io.barnabas.admin.explain.Severity;
import io.barnabas.admin.explain.ShellCommand;
import io.barnabas.admin.groups.GroupView;
import io.barnabas.admin.groups.GroupWords;
import io.barnabas.admin.transactions.HeldUpPartition;
import io.barnabas.admin.transactions.TransactionSummary;
import io.barnabas.admin.units.Amounts;
import io.barnabas.reports.clients.Refusal;
import io.barnabas.reports.groups.GroupReport;
import io.barnabas.reports.groups.GroupThresholds;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.common.GroupState;

/** Why the consumers of a group get no records. */
final class DeliveryFindings {
  /**
   * A refusal is reported for this long. A client that has not repeated the request by then has
   * stopped.
   */
  private static final long RECENT_MS = 120_000;

  private DeliveryFindings() {}

  /**
   * Returns the findings about what keeps records from the group: ACL denials, partitions without a
   * leader, and open transactions. Each of them explains any lag.
   */
  static List<Finding> obstacles(GroupEvidence evidence) {
    GroupView group = evidence.group();
    List<Finding> findings = new ArrayList<>();
    findings.addAll(
        denials(
            evidence.clients(),
            it -> it.topic().filter(name -> subscribes(group, name)).isPresent(),
            evidence.nowMs()));
    unavailablePartitionsFinding(group).ifPresent(findings::add);
    group.transactions().stream()
        .filter(it -> it.openForMs().orElse(0) >= GroupWords.LONG_TRANSACTION_MS)
        .filter(it -> it.holdsUp().stream().anyMatch(held -> mayWaitAt(evidence, held)))
        .forEach(it -> findings.add(heldByTransactionFinding(it)));
    pendingOffsetsFinding(evidence).ifPresent(findings::add);
    return findings;
  }

  private static Set<String> missingTopics(GroupView group) {
    return new TreeSet<>(group.report().map(GroupReport::missingTopics).orElse(Set.of()));
  }

  private static boolean subscribes(GroupView group, String topic) {
    return OffsetFindings.groupReadsTopic(group, topic) || missingTopics(group).contains(topic);
  }

  /** The recent refusals of clients that may not join a group, or not commit for it. */
  static List<Finding> groupDenials(String group, List<ClientView> clients, long nowMs) {
    return denials(clients, it -> deniedGroup(it).equals(Optional.of(group)), nowMs);
  }

  /**
   * Returns the IDs of the groups for which the ACLs have recently denied a client a join or a
   * commit.
   */
  static Stream<String> deniedGroups(List<ClientView> clients, long nowMs) {
    return clients.stream()
        .flatMap(client -> client.refusals().stream())
        .filter(it -> it.denial().isPresent() && nowMs - it.lastMs() < RECENT_MS)
        .flatMap(it -> deniedGroup(it).stream());
  }

  private static Optional<String> deniedGroup(Refusal refusal) {
    return refusal
        .resource()
        .filter(it -> it.type().equals("GROUP") && !refusal.api().matches(".*(Describe|Delete).*"))
        .map(Refusal.Resource::name);
  }

  private static List<Finding> denials(
      List<ClientView> clients, Predicate<Refusal> isOfGroup, long nowMs) {
    return clients.stream()
        .flatMap(client ->
            client.refusals().stream()
                .filter(it -> it.denial().isPresent() && !it.api().equals("Produce"))
                .filter(it -> nowMs - it.lastMs() < RECENT_MS && isOfGroup.test(it))
                .limit(1)
                .map(refusal -> denialFinding(client, refusal)))
        .limit(3)
        .toList();
  }

  private static Finding denialFinding(ClientView client, Refusal refusal) {
    Refusal.Resource resource = refusal.resource().orElseThrow();
    return Finding.of(
            GroupProblem.CONSUMER_NOT_AUTHORIZED,
            "The client %s at %s gets %s."
                .formatted(client.key().clientId(), client.key().host(), refusal.error()))
        .since(refusal.firstMs())
        .because(
            "The ACLs do not allow %s the operation %s on the %s %s."
                .formatted(
                    client.key().principal(),
                    refusal.denial().orElseThrow().operation(),
                    resource.type().toLowerCase(Locale.ROOT),
                    resource.name()))
        .step("See the deciding ACL.", ShellCommand.of("explain client", client.key().clientId()));
  }

  private static Optional<Finding> unavailablePartitionsFinding(GroupView group) {
    List<GroupView.Partition> offline =
        group.partitions().stream().filter(it -> it.end().isEmpty()).toList();
    return offline.stream()
        .findFirst()
        .map(first ->
            Finding.of(
                    GroupProblem.PARTITION_UNAVAILABLE,
                    "No leader responds for %s."
                        .formatted(
                            Amounts.abbreviatedList(
                                offline.stream().map(GroupView.Partition::id).toList())))
                .step(
                    "See why.",
                    ShellCommand.of(
                        "explain partition", first.id().topic(), first.id().partition())));
  }

  /**
   * Returns whether the group may be waiting at the partition's last stable offset. A consumer that
   * has already passed that offset uses read_uncommitted, and is not held up.
   */
  private static boolean mayWaitAt(GroupEvidence evidence, HeldUpPartition held) {
    long stable = held.producer().currentTransactionStartOffset().orElse(Long.MAX_VALUE);
    return evidence
        .partition(held.id())
        .filter(it -> it.committed().orElse(0) <= stable)
        .filter(
            it -> evidence.lastFetchOfOwner(it).map(at -> at.last().offset()).orElse(0L) <= stable)
        .isPresent();
  }

  /**
   * Returns the severity of an open transaction by its age. A young one is only a note, since some
   * producers keep each transaction open for many seconds.
   */
  private static Severity severityOfOpenTransaction(long openForMs) {
    return openForMs < GroupThresholds.TRANSACTION_MS ? Severity.NOTE : Severity.WARNING;
  }

  private static Finding heldByTransactionFinding(TransactionSummary transaction) {
    Finding finding =
        Finding.of(
                GroupProblem.HELD_BY_TRANSACTION,
                GroupWords.describeBlockingTransaction(transaction))
            .withSeverity(severityOfOpenTransaction(transaction.openForMs().orElse(0)))
            .since(transaction.sinceMs())
            .because(
                "These consumers read no further than the first record of an open transaction.");
    return transaction
        .transaction()
        .map(id ->
            finding
                .step(
                    "Look at its producer and its timeout.",
                    ShellCommand.of("transactions describe", id))
                .step(
                    "If the producer is gone, abort it.",
                    ShellCommand.of("transactions abort", id)))
        .orElseGet(
            () -> finding.step("See whether it hangs.", ShellCommand.of("transactions list")));
  }

  private static Optional<Finding> pendingOffsetsFinding(GroupEvidence evidence) {
    List<GroupReport.Commit> pending =
        evidence.group().partitions().stream()
            .flatMap(each -> evidence.commit(each).stream())
            .filter(it ->
                it.pendingSinceMs().orElse(evidence.nowMs())
                    <= evidence.nowMs() - GroupWords.LONG_TRANSACTION_MS)
            .toList();
    if (pending.isEmpty()) {
      return Optional.empty();
    }
    long sinceMs =
        pending.stream().flatMapToLong(it -> it.pendingSinceMs().stream()).min().orElseThrow();
    return Optional.of(
        Finding.of(
                GroupProblem.PENDING_OFFSETS,
                "An open transaction has committed offsets for %s."
                    .formatted(
                        Amounts.abbreviatedList(
                            pending.stream()
                                .map(it -> it.topic() + "-" + it.partition())
                                .toList())))
            .withSeverity(severityOfOpenTransaction(evidence.nowMs() - sinceMs))
            .since(sinceMs)
            .because(
                "A member that is assigned these partitions waits until the transaction ends"
                    + " (UNSTABLE_OFFSET_COMMIT).")
            .step("Find the transaction.", ShellCommand.of("transactions list")));
  }

  /**
   * Returns the findings on why members get no records although nothing blocks them: missing
   * topics, members without partitions, or no new records.
   */
  static List<Finding> nothingToRead(GroupEvidence evidence) {
    GroupView group = evidence.group();
    List<Finding> findings = new ArrayList<>();
    if (!missingTopics(group).isEmpty()) {
      findings.add(
          Finding.of(
                  GroupProblem.TOPIC_MISSING,
                  "The group subscribes to topics that do not exist: %s."
                      .formatted(Amounts.abbreviatedList(List.copyOf(missingTopics(group)))))
              // Kafka Streams subscribes to its own topics before it creates them.
              .withSeverity(
                  evidence.nowMs() - evidence.membersChangedMs() < GroupThresholds.REBALANCE_MS
                      ? Severity.NOTE
                      : Severity.WARNING)
              .step("Check the names, or create the topics.", ShellCommand.of("topics list")));
    }
    if (group.state() == GroupState.STABLE && !group.partitions().isEmpty()) {
      if (group.queue().isEmpty()) {
        idleMembers(group).ifPresent(findings::add);
      }
      membersAtEndFinding(evidence).ifPresent(findings::add);
    }
    return findings;
  }

  private static Optional<Finding> idleMembers(GroupView group) {
    List<String> idle =
        group.members().stream().filter(it -> it.owns().isEmpty()).map(GroupWords::name).toList();
    if (idle.isEmpty()) {
      return Optional.empty();
    }
    long owned = group.partitions().stream().filter(it -> it.member().isPresent()).count();
    Finding finding =
        Finding.of(
            GroupProblem.IDLE_MEMBERS,
            "No partition is assigned to %s.".formatted(Amounts.abbreviatedList(idle)));
    return Optional.of(
        owned < group.members().size()
            ? finding
                .because(
                    "Each partition has one owner, and the group has %s for %s."
                        .formatted(
                            Amounts.count(owned, "partition"),
                            Amounts.count(group.members().size(), "member")))
                .step("Add partitions, or use another group.id if each consumer needs all records.")
            : finding.because(
                "The assignor %s gave all partitions to other members."
                    .formatted(group.assignor())));
  }

  private static Optional<Finding> membersAtEndFinding(GroupEvidence evidence) {
    GroupView group = evidence.group();
    List<GroupView.Partition> uncommitted =
        group.partitions().stream()
            .filter(it -> it.committed().isEmpty() && it.start().orElse(0) < it.end().orElse(0))
            .filter(it ->
                evidence
                    .lastFetchOfOwner(it)
                    .filter(at -> at.last().offset() >= it.end().orElse(0))
                    .isPresent())
            .toList();
    String reread = "To read the earlier records, stop the members and reset the group.";
    ShellCommand reset = ShellCommand.of("groups reset", group.group()).option("--to", "beginning");
    if (!uncommitted.isEmpty()) {
      return Optional.of(
          Finding.of(
                  GroupProblem.STARTED_AT_END,
                  "The group has no committed offset for %s, and its members are at the end."
                      .formatted(
                          Amounts.abbreviatedList(
                              uncommitted.stream().map(GroupView.Partition::id).toList())))
              .because(
                  "Either they have not committed what they got, or they skipped it: with"
                      + " auto.offset.reset=latest, the default, a consumer without a committed"
                      + " offset gets only records that arrive after its start.")
              .step(
                  "If they have skipped records that they need, stop them and reset the group.",
                  reset.option("--topic", uncommitted.getFirst().id().topic())));
    }
    long records =
        group.partitions().stream()
            .mapToLong(it -> it.end().orElse(0) - it.start().orElse(0))
            .sum();
    boolean isIdle = group.trend().filter(trend -> trend.producedPerSecond() > 0).isEmpty();
    boolean isKnown = group.partitions().stream().allMatch(it -> it.end().isPresent());
    if (group.lag() + group.recordsWithoutCommit() > 0 || !isIdle || !isKnown) {
      return Optional.empty();
    }
    Finding finding = Finding.of(GroupProblem.CAUGHT_UP, "The members wait for new records.");
    return Optional.of(
        records == 0
            ? finding.because("The group's topics are empty.")
            : finding
                .because(
                    group.queue().isPresent()
                        ? "The group has finished all records, or it started at the end with"
                            + " share.auto.offset.reset=latest."
                        : "The committed offsets are at the end. The group has read everything, or"
                            + " it started at the end with auto.offset.reset=latest.")
                .step(reread, reset));
  }
}
