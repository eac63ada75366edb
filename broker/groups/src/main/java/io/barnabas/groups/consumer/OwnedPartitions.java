package io.barnabas.groups.consumer;

import io.barnabas.groups.assignor.PartitionId;
import java.util.Optional;
import java.util.Set;

/**
 * The partitions that a member of a consumer group is known to own. Lasts as long as the
 * leadership.
 *
 * <p>A response may be lost, or the member may be busy with an older one, and may still take the
 * partitions that this one gave it. So the member has given partitions up only in these cases:
 *
 * <ul>
 *   <li>It has heard that it must give them up, which shows in how it reports, and has reported
 *       since then without them.
 *   <li>It has reported in a way after which it takes nothing from earlier responses.
 *   <li>It lacks partitions that it reported before. Only a response that it has heard can have
 *       taken them away.
 * </ul>
 *
 * <p>One gap is left, as in Apache Kafka: a full report leaves out partitions that the member is
 * still taking over.
 *
 * @param owned the partitions in the last report since the member was told to give some up; empty
 *     if there was no report since
 * @param had the partitions in the last report before that
 * @param hasHeard whether the member has heard which partitions it must give up
 * @param isFinal whether the member takes nothing from earlier responses
 */
public record OwnedPartitions(
    Optional<Set<PartitionId>> owned, Set<PartitionId> had, boolean hasHeard, boolean isFinal) {
  /** There was no report yet. */
  public static final OwnedPartitions NONE =
      new OwnedPartitions(Optional.empty(), Set.of(), false, false);

  /** The member owns only these partitions, and takes nothing from earlier responses. */
  static OwnedPartitions only(Set<PartitionId> owned) {
    return new OwnedPartitions(Optional.of(owned), Set.of(), true, true);
  }

  /** The state after a report. A member leaves out fields if it has heard the last response. */
  OwnedPartitions then(Optional<Set<PartitionId>> says, boolean saysAll) {
    return new OwnedPartitions(says.or(this::owned), had, hasHeard || !saysAll, false);
  }

  /** After the member was told to give up more, which earlier reports do not reflect. */
  OwnedPartitions unheard() {
    return new OwnedPartitions(Optional.empty(), owned.orElse(had), false, false);
  }

  private boolean lacks(Set<PartitionId> partitions) {
    return owned.isPresent() && partitions.stream().noneMatch(owned.get()::contains);
  }

  /** Whether the member has given up the partitions that it was told to give up. */
  boolean hasGivenUp(Set<PartitionId> partitions) {
    return (hasHeard || had.containsAll(partitions)) && lacks(partitions);
  }

  /**
   * Whether the member reports without a partition that it was given, and may not have heard of
   * that partition. If it were told to give the partition up, its assignment would equal its
   * report, and it would never report again.
   */
  boolean mayNotKnowOf(PartitionId partition) {
    return !hasHeard && lacks(Set.of(partition));
  }

  /** Whether the member owns none of these, and takes none because of earlier responses. */
  boolean neverHas(Set<PartitionId> partitions) {
    return isFinal && lacks(partitions);
  }
}
