package io.barnabas.admin.changes;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.InvalidArgumentException;
import io.barnabas.admin.changes.Effect.Part;
import io.barnabas.admin.groups.GroupReset;
import io.barnabas.admin.topics.OffsetReset;
import io.barnabas.admin.topics.OffsetTarget;
import io.barnabas.admin.topics.Topics;
import io.barnabas.admin.units.Amounts;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/**
 * A reset of a group's offsets.
 *
 * @param warnings sentences that name the partitions in which the wanted position was clamped
 */
public record OffsetsChange(String group, List<Move> partitions, List<String> warnings) {
  /** The old and the new committed offset in one partition; see {@link GroupReset.Partition}. */
  public record Move(
      String topic,
      Uuid topicId,
      int partition,
      OptionalLong committed,
      long then,
      long end,
      long skipped,
      long repeated) {}

  /**
   * Previews a reset of a group's offsets, without committing; see {@link GroupReset#plan}. If no
   * partitions are chosen, a reset to a position covers all partitions of the group's topics, while
   * a shift covers only those with a committed offset.
   */
  public static OffsetsChange plan(
      Admin admin, String group, List<String> choices, OffsetReset reset) {
    GroupReset plan = GroupReset.plan(admin, group, choices, "the field 'topics'", reset);
    List<GroupReset.Partition> planned = plan.partitions();
    if (choices.isEmpty() && reset instanceof OffsetReset.To) {
      return plan(
          admin, group, planned.stream().map(it -> it.id().topic()).distinct().toList(), reset);
    }
    Map<String, TopicDescription> topics = new HashMap<>();
    return new OffsetsChange(
        group,
        planned.stream()
            .map(each -> move(each, describe(admin, topics, each.id().topic()).topicId()))
            .toList(),
        plan.warnings());
  }

  private static Move move(GroupReset.Partition planned, Uuid topicId) {
    return new Move(
        planned.id().topic(),
        topicId,
        planned.id().partition(),
        planned.committed(),
        planned.then(),
        planned.end(),
        planned.skipped(),
        planned.repeated());
  }

  /**
   * Commits the previewed offsets.
   *
   * @throws AdminException if a topic was recreated, or the group has members, or its offsets have
   *     changed since the preview, or a new offset is no longer in its log
   */
  public void confirm(Admin admin) {
    if (partitions.isEmpty() || partitions.stream().anyMatch(move -> move.then() < 0)) {
      throw new InvalidArgumentException("Confirm a reset with the partitions of its preview.");
    }
    Map<String, TopicDescription> topics = new HashMap<>();
    partitions.forEach(it -> Topics.requireSame(describe(admin, topics, it.topic()), it.topicId()));
    GroupReset reset =
        GroupReset.ifUnchanged(
            admin, group, partitions.stream().map(OffsetsChange::planned).toList());
    planAgain(admin).effect().requireCoveredBy(effect());
    var _ = reset.execute(admin);
  }

  /** Previews the same new offsets against the present logs. */
  private OffsetsChange planAgain(Admin admin) {
    Map<TopicPartition, Move> shown = new HashMap<>();
    partitions.forEach(move -> shown.put(planned(move).id(), move));
    List<Move> moves = new ArrayList<>();
    for (OffsetTarget log : OffsetTarget.bounds(admin, shown.keySet())) {
      Move move = Objects.requireNonNull(shown.get(log.id()));
      if (move.then() < log.start() || move.then() > log.end()) {
        // A consumer would continue where its auto.offset.reset says, and might skip all records.
        throw new AdminException(
            "The log of %s has changed meanwhile, and no longer has offset %s: start again."
                .formatted(log.id(), move.then()));
      }
      OffsetTarget target = new OffsetTarget(log.id(), log.start(), move.then(), log.end());
      moves.add(move(GroupReset.Partition.of(target, move.committed()), move.topicId()));
    }
    return new OffsetsChange(group, moves, warnings);
  }

  private Effect effect() {
    long skipped = partitions.stream().mapToLong(Move::skipped).sum();
    long repeated = partitions.stream().mapToLong(Move::repeated).sum();
    return new Effect(
        List.of(
            Part.atMost(
                "skipped",
                "The group skips up to %s.".formatted(Amounts.count(skipped, "record")),
                skipped),
            Part.atMost(
                "repeated",
                "The group reads up to %s again.".formatted(Amounts.count(repeated, "record")),
                repeated)));
  }

  private static GroupReset.Partition planned(Move move) {
    TopicPartition id = new TopicPartition(move.topic(), move.partition());
    return new GroupReset.Partition(
        id, move.committed(), move.then(), move.end(), move.skipped(), move.repeated());
  }

  private static TopicDescription describe(
      Admin admin, Map<String, TopicDescription> known, String topic) {
    return known.computeIfAbsent(topic, name -> Topics.describe(admin, name));
  }
}
