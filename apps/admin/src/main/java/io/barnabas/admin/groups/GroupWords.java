package io.barnabas.admin.groups;

import io.barnabas.admin.queues.QueueView;
import io.barnabas.admin.transactions.TransactionSummary;
import io.barnabas.admin.units.Amounts;
import io.barnabas.reports.groups.GroupReport;
import io.barnabas.reports.groups.LagTrend;
import java.util.Locale;
import java.util.Optional;

/** Sentences about a group, for its description and its explanation. */
public final class GroupWords {
  /**
   * An open transaction is reported as holding up a group only after this time. Shorter ones are
   * normal.
   */
  public static final long LONG_TRANSACTION_MS = 5_000;

  public static final String INCOMPLETE_QUEUE =
      "The numbers of some partitions are missing: a share coordinator did not respond, or a"
          + " leader's report was truncated.";

  private GroupWords() {}

  public static String summary(GroupView group) {
    return "%s: %s, %s%s, %s, lag %s, coordinated by node %s"
        .formatted(
            group.group(),
            group.type(),
            group.state(),
            group.assignor().isEmpty() ? "" : ", " + group.assignor(),
            Amounts.count(group.members().size(), "member"),
            Amounts.count(group.lag()),
            group.coordinator());
  }

  public static String describeUnfinishedRecords(QueueView queue) {
    return "%s waiting%s, and %s in flight.%s"
        .formatted(
            Amounts.countIs(queue.waiting(), "record"),
            queue.backingOff() == 0
                ? ""
                : " (%s in a back-off)".formatted(Amounts.count(queue.backingOff())),
            Amounts.count(queue.inFlight()),
            queue.pendingDeadLetters() == 0
                ? ""
                : " %s not written yet."
                    .formatted(Amounts.countIs(queue.pendingDeadLetters(), "dead letter")));
  }

  public static Optional<String> describeRecordsWithoutCommit(GroupView group) {
    return Optional.of(group.recordsWithoutCommit())
        .filter(records -> records > 0)
        .map(records ->
            "The lag leaves out %s in partitions without a %s offset."
                .formatted(
                    Amounts.count(records, "record"),
                    group.queue().isPresent() ? "start" : "committed"));
  }

  public static String oldestUnread(long lagMs) {
    return "The oldest unread record is %s old.".formatted(Amounts.duration(lagMs));
  }

  public static String trend(LagTrend trend) {
    String course =
        switch (trend.direction()) {
          case GROWING -> "The lag grows";
          case SHRINKING ->
              "The lag shrinks, and is gone in about "
                  + Amounts.duration(trend.catchUpMs().orElse(0));
          case STEADY -> "The lag is steady";
          case UNKNOWN -> "The lag has risen, but it is too early for a trend";
        };
    return "%s: %s over the last %s."
        .formatted(
            course,
            rates(trend.producedPerSecond(), trend.consumedPerSecond()),
            Amounts.duration(trend.overMs()));
  }

  public static String rates(double producedPerSecond, double consumedPerSecond) {
    return String.format(
        Locale.ROOT,
        "%,.1f records/s produced, %,.1f consumed",
        producedPerSecond,
        consumedPerSecond);
  }

  public static String describeBlockingTransaction(TransactionSummary transaction) {
    return "Consumers with isolation.level=read_committed are held up by %s%s: %s."
        .formatted(
            transaction.inWords(),
            transaction.openForMs().isPresent()
                ? ", open for " + Amounts.duration(transaction.openForMs().getAsLong())
                : "",
            Amounts.abbreviatedList(
                transaction.holdsUp().stream()
                    .map(it -> Amounts.count(it.records(), "record") + " in " + it.id())
                    .toList()));
  }

  public static String lastRebalance(GroupRebalance last) {
    String course =
        last.durationMs().isEmpty()
            ? "is still running"
            : "took %s and led to generation %s"
                .formatted(
                    Amounts.seconds(last.durationMs().getAsLong() * 1_000_000), last.generation());
    return "The last rebalance began at %s and %s. %s%s"
        .formatted(
            Amounts.timestampToSecond(last.timeMs()),
            course,
            last.text().endsWith(".") ? last.text() : last.text() + ".",
            last.late().map(late -> " It waited longest for " + late + ".").orElse(""));
  }

  public static String describeAwaitedMember(GroupView.Member member, GroupReport.Awaited awaited) {
    return "The rebalance waits for %s to %s."
        .formatted(
            name(member),
            switch (awaited) {
              case REJOIN -> "rejoin";
              case ASSIGNMENT -> "send the assignment";
              case REVOCATION -> "revoke partitions";
              case UNKNOWN -> "respond";
            });
  }

  public static String name(GroupView.Member member) {
    return "member %s (client %s at %s)".formatted(member.member(), member.client(), member.host());
  }
}
