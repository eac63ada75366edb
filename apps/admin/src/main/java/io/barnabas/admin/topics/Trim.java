package io.barnabas.admin.topics;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.Blocking;
import io.barnabas.admin.PerName;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.common.TopicPartition;

/** The deletion of the oldest records of partitions, planned or executed. */
public record Trim(boolean isExecuted, List<OffsetTarget> partitions) {
  /**
   * Finds the first offset that stays in each partition. Deletes nothing.
   *
   * @param choices as {@link PartitionChoice} parses them
   */
  public static Trim plan(
      Admin admin, List<String> choices, LogPosition before, boolean allowsInternal) {
    Set<TopicPartition> chosen = PartitionChoice.read(admin, choices);
    if (!allowsInternal) {
      Topics.refuseInternal(chosen.stream().map(TopicPartition::topic).toList());
    }
    List<OffsetTarget> targets =
        OffsetTarget.read(admin, new OffsetReset.To(before), chosen, Map.of());
    if (before instanceof LogPosition.Offset(long offset)) {
      targets.stream()
          .collect(
              Collectors.toMap(
                  it -> it.id().topic(),
                  it -> it,
                  BinaryOperator.maxBy(Comparator.comparingLong(OffsetTarget::end)),
                  TreeMap::new))
          .values()
          .forEach(longest -> checkWithin(offset, longest));
    }
    return new Trim(false, targets);
  }

  /**
   * Throws if the offset is beyond the end of a topic's longest chosen partition, so that a
   * mistyped offset, or a time in milliseconds, does not delete all records.
   */
  private static void checkWithin(long offset, OffsetTarget target) {
    if (offset > target.end()) {
      throw new AdminException(
          ("%s ends at offset %s, and no chosen partition of its topic is longer, so nothing is"
                  + " deleted. Check the offset %s, or give a time such as 2026-11-21T13:00:00Z.")
              .formatted(target.id(), target.end(), offset));
    }
  }

  /**
   * Throws if a partition ends before the offset, and would therefore lose even its newest records.
   * It is for callers that delete without a confirmed preview, where the offset may have been meant
   * for another partition.
   */
  public void requireReachedByAll(long offset) {
    for (OffsetTarget each : partitions) {
      if (offset > each.end() && each.start() < each.end()) {
        throw new AdminException(
            ("%s ends at offset %s and would lose all its records, so nothing is deleted. Name the"
                    + " partitions to trim, as in %s:0,2.")
                .formatted(each.id(), each.end(), each.id().topic()));
      }
    }
  }

  /** Deletes the records. A failure names each partition that was not trimmed. */
  public Trim execute(Admin admin) {
    Map<TopicPartition, RecordsToDelete> asked = new HashMap<>();
    partitions.forEach(each -> asked.put(each.id(), RecordsToDelete.beforeOffset(each.then())));
    var byName =
        admin.deleteRecords(asked).lowWatermarks().entrySet().stream()
            .collect(Collectors.toMap(each -> each.getKey().toString(), Map.Entry::getValue));
    PerName.run(
        partitions.stream().map(each -> each.id().toString()).toList(),
        name -> Blocking.await(byName, name));
    return new Trim(true, partitions);
  }
}
