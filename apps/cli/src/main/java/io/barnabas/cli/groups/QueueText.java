package io.barnabas.cli.groups;

import io.barnabas.admin.groups.GroupWords;
import io.barnabas.admin.queues.QueueView;
import io.barnabas.admin.units.Amounts;
import io.barnabas.cli.text.Output;
import io.barnabas.cli.text.Table;
import io.barnabas.reports.queues.QueuePartition;

/** Prints the delivery state of a share group's partitions as human-readable text. */
final class QueueText {
  private QueueText() {}

  static void print(Output out, QueueView queue) {
    Table table =
        new Table(
            "TOPIC",
            ">PARTITION",
            ">WAITING",
            ">IN FLIGHT",
            ">REDELIVERED",
            ">DEAD LETTERS",
            ">OLDEST",
            ">AGE");
    for (QueueView.Partition each : queue.partitions()) {
      table.add(
          each.id().topic(),
          each.id().partition(),
          each.waiting(),
          each.loaded().map(it -> Amounts.count(it.inFlight())),
          each.loaded().map(it -> Amounts.count(it.redelivered())),
          each.loaded().map(it -> Amounts.count(it.deadLetters())),
          each.oldestOffset(),
          each.oldestAgeMs().stream().mapToObj(Amounts::duration).findFirst());
    }
    if (!queue.partitions().isEmpty()) {
      out.line(table);
    }
    out.line(GroupWords.describeUnfinishedRecords(queue));
    queue.deadLetterTopic().ifPresent(topic -> out.line("Dead letters go to " + topic + "."));
    queue
        .waitingDeadLetters()
        .ifPresent(it -> out.line(Amounts.countIs(it, "dead letter") + " waiting for a redrive."));
    if (queue.discarded() > 0) {
      out.line(
          "The group has discarded %s without a dead letter."
              .formatted(Amounts.count(queue.discarded(), "record")));
    }
    queue.partitions().stream()
        .flatMap(each -> each.loaded().flatMap(QueuePartition::problem).stream())
        .distinct()
        .forEach(out::line);
    if (!queue.isComplete()) {
      out.line(GroupWords.INCOMPLETE_QUEUE);
    }
  }
}
