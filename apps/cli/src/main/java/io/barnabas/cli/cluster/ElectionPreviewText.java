package io.barnabas.cli.cluster;

import io.barnabas.admin.units.Amounts;
import io.barnabas.cli.text.Output;
import io.barnabas.cli.text.Table;
import io.barnabas.reports.replicas.ElectionPreviewReport.Partition;
import io.barnabas.reports.replicas.ElectionPreviewReport.Replica;
import io.barnabas.reports.replicas.ElectionPreviewReport.State;
import java.util.List;
import java.util.Locale;
import java.util.OptionalLong;
import java.util.function.Predicate;

/** Prints the preview of an unclean election as human-readable text. */
final class ElectionPreviewText {
  private ElectionPreviewText() {}

  /**
   * Prints a table of an offline partition's replicas, which replica an unclean election would
   * choose, and warnings about losses that the table cannot count.
   */
  static void print(Output out, Partition partition) {
    out.line(
        "%s-%s is offline. %s"
            .formatted(
                partition.topic(),
                partition.partition(),
                partition.knownEndOffset().isPresent()
                    ? "Its newest known log end offset is %s."
                        .formatted(partition.knownEndOffset().getAsLong())
                    : "No replica has reported a log."));
    Table table =
        new Table(">NODE", "STATE", "ISR/ELR", ">LAST READABLE", ">UNREADABLE", ">WOULD LOSE");
    for (Replica each : partition.replicas()) {
      table.add(
          each.node(),
          each.state().name().toLowerCase(Locale.ROOT).replace('_', ' '),
          each.isEligible() ? "yes" : "no",
          each.lastReadableOffset().stream().boxed().findFirst(),
          each.unreadableOffsets(),
          each.lostOffsets());
    }
    out.line(table);
    List<Integer> absent = nodes(partition, it -> it.isEligible() && isAbsent(it));
    if (!absent.isEmpty()) {
      out.line(
          ("The full loss is unknown. More acknowledged records may be on %s, in the ISR or the"
                  + " ELR, and an election loses them.")
              .formatted(Amounts.nodes(absent)));
    }
    out.line(
        partition
            .chosenReplica()
            .map(ElectionPreviewText::describeChosenReplica)
            .or(() -> partition.refusal().map("The election would be refused. "::concat))
            .orElse("The election would fail: no replica can lead now."));
    List<Integer> ambiguous = nodes(partition, it -> it.state() == State.AMBIGUOUS_TAIL);
    if (!ambiguous.isEmpty()) {
      out.line(
          "The ambiguous tail on %s is not counted. Its records may have been acknowledged."
              .formatted(Amounts.nodes(ambiguous)));
    }
  }

  private static String describeChosenReplica(Replica replica) {
    String takes = "The election takes node %s".formatted(replica.node());
    OptionalLong lost = replica.lostOffsets();
    if (replica.state() == State.DIRECTORY_GONE) {
      return takes
          + ", which begins with an empty log. All records that no running replica has are lost.";
    } else if (lost.isEmpty()) {
      return takes + ", which has not reported its log. All records may be lost.";
    }
    String offsets = Amounts.count(lost.getAsLong(), "offset");
    return replica.state() == State.CORRUPT
        ? "%s, and loses at most %s of the known log. It first copies what running replicas have."
            .formatted(takes, offsets)
        : "%s, and loses %s of the known log.".formatted(takes, offsets);
  }

  private static boolean isAbsent(Replica replica) {
    return replica.state() == State.NOT_RUNNING || replica.state() == State.SILENT;
  }

  private static List<Integer> nodes(Partition partition, Predicate<Replica> condition) {
    return partition.replicas().stream().filter(condition).map(Replica::node).toList();
  }
}
