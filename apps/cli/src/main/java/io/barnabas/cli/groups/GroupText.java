package io.barnabas.cli.groups;

import io.barnabas.admin.client.MissingNode;
import io.barnabas.admin.groups.GroupView;
import io.barnabas.admin.groups.GroupWords;
import io.barnabas.admin.transactions.TransactionSummary;
import io.barnabas.admin.units.Amounts;
import io.barnabas.cli.text.Output;
import io.barnabas.cli.text.Table;
import io.barnabas.reports.groups.GroupReport;
import io.barnabas.reports.groups.LagTrend;
import java.util.Optional;
import java.util.OptionalLong;

/** Prints the description of a group as human-readable text. */
final class GroupText {
  private GroupText() {}

  static void print(Output out, GroupView group, boolean withMembers) {
    out.line(GroupWords.summary(group));
    if (withMembers && !group.members().isEmpty()) {
      out.line(members(group));
    }
    if (group.queue().isPresent()) {
      QueueText.print(out, group.queue().get());
    } else if (!group.partitions().isEmpty()) {
      out.line(partitions(group));
    }
    GroupWords.describeRecordsWithoutCommit(group).ifPresent(out::line);
    if (group.lagMs().orElse(0) > 0 && group.queue().isEmpty()) {
      out.line(GroupWords.oldestUnread(group.lagMs().getAsLong()));
    }
    group
        .trend()
        .filter(trend -> trend.direction() != LagTrend.Direction.STEADY)
        .ifPresent(trend -> out.line(GroupWords.trend(trend)));
    for (TransactionSummary transaction : group.transactions()) {
      // A transaction of unknown age counts as long: its coordinator does not respond, so it may
      // not end soon.
      if (transaction.openForMs().orElse(Long.MAX_VALUE) >= GroupWords.LONG_TRANSACTION_MS) {
        out.line(GroupWords.describeBlockingTransaction(transaction));
      }
    }
    group.rebalances().stream().findFirst().ifPresent(it -> out.line(GroupWords.lastRebalance(it)));
    for (GroupView.Member member : group.members()) {
      member
          .awaited()
          .ifPresent(awaited -> out.line(GroupWords.describeAwaitedMember(member, awaited)));
    }
    // Kafka and older Barnabas releases do not support the report query, which is not worth a
    // warning.
    group.missing().stream()
        .filter(node -> node.reason() != MissingNode.Reason.TOO_OLD)
        .forEach(node -> out.line(node.message()));
  }

  private static Table members(GroupView group) {
    Table table =
        new Table("MEMBER", "INSTANCE", "CLIENT", "HOST", ">EPOCH", "OWNS", "HEARTBEAT", "COMMIT");
    for (GroupView.Member each : group.members()) {
      table.add(
          each.member(),
          each.instance(),
          each.client(),
          each.host(),
          each.epoch(),
          each.owns().isEmpty() ? "-" : each.owns(),
          ago(group, each.lastHeartbeatMs()),
          ago(group, each.lastCommitMs()));
    }
    return table;
  }

  private static Optional<String> ago(GroupView group, OptionalLong timeMs) {
    return group
        .report()
        .filter(_ -> timeMs.isPresent())
        .map(GroupReport::timeMs)
        .map(nowMs -> Amounts.duration(nowMs - timeMs.getAsLong()) + " ago");
  }

  private static Table partitions(GroupView group) {
    Table table = new Table("TOPIC", ">PARTITION", ">COMMITTED", ">END", ">LAG", "MEMBER");
    for (GroupView.Partition each : group.partitions()) {
      table.add(
          each.id().topic(),
          each.id().partition(),
          each.committed(),
          each.end(),
          each.lag(),
          each.member());
    }
    return table;
  }
}
