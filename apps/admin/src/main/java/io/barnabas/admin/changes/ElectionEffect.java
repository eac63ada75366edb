package io.barnabas.admin.changes;

import io.barnabas.admin.changes.Effect.Part;
import io.barnabas.admin.units.Amounts;
import io.barnabas.reports.replicas.ElectionPreviewReport.Partition;
import io.barnabas.reports.replicas.ElectionPreviewReport.Replica;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Turns the preview of unclean elections into an effect that can be compared. */
public final class ElectionEffect {
  private ElectionEffect() {}

  /**
   * Returns the effect of electing leaders for offline partitions.
   *
   * @param waiting the previews of these partitions; empty if the cluster gave none
   */
  public static Effect of(Optional<List<Partition>> waiting) {
    return new Effect(
        waiting
            .map(all -> all.stream().flatMap(it -> parts(it).stream()).toList())
            .orElse(List.of(Part.of("There is no preview of what would be lost."))));
  }

  private static List<Part> parts(Partition partition) {
    List<Part> parts = new ArrayList<>(List.of(Part.of("It is offline.")));
    partition.chosenReplica().map(ElectionEffect::loss).ifPresent(parts::add);
    for (Replica each : partition.replicas()) {
      if (each.isEligible() && each.lostOffsets().isEmpty()) {
        parts.add(Part.of("More acknowledged records may be on node %s.".formatted(each.node())));
      }
    }
    return parts.stream()
        .map(it -> it.about(partition.topic() + "-" + partition.partition()))
        .toList();
  }

  private static Part loss(Replica chosen) {
    String takes = "The election takes node " + chosen.node();
    if (chosen.lostOffsets().isEmpty()) {
      return Part.of(takes + ", and may lose all records.");
    }
    long lost = chosen.lostOffsets().getAsLong();
    return Part.atMost(
        takes, "%s, and loses %s.".formatted(takes, Amounts.count(lost, "offset")), lost);
  }
}
