package io.barnabas.groups.state;

import io.barnabas.coordinator.NamedTopic;
import io.barnabas.groups.history.GroupHistories;
import io.barnabas.groups.state.PendingOffsets.OffsetKey;
import io.barnabas.groups.state.PendingOffsets.Pending;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.pcollections.HashTreePMap;
import org.pcollections.HashTreePSet;
import org.pcollections.PMap;
import org.pcollections.PSet;

/**
 * The state of all groups and offsets in one partition of {@code __consumer_offsets}. Immutable,
 * with cheap updates.
 *
 * @param groups the groups that have or had members
 * @param pending the offsets of open transactions
 * @param deleted the deleted topics whose offsets remain to be deleted; kept only in memory
 * @param heldNames the names of deleted topics whose partitions consumers still hold, by topic ID;
 *     kept only in memory
 */
public record GroupsState(
    PMap<String, Group> groups,
    CommittedOffsets offsets,
    PendingOffsets pending,
    PSet<NamedTopic> deleted,
    PMap<Uuid, String> heldNames,
    GroupHistories histories,
    Optional<Extension> extension) {
  /** What the {@code GroupExtension} keeps besides its groups. Immutable. */
  public interface Extension {}

  public static final GroupsState EMPTY =
      new GroupsState(
          HashTreePMap.empty(),
          CommittedOffsets.NONE,
          PendingOffsets.NONE,
          HashTreePSet.empty(),
          HashTreePMap.empty(),
          GroupHistories.NONE,
          Optional.empty());

  /**
   * Returns the group with this ID, if it exists. A group that only has offsets is returned as an
   * empty classic group.
   */
  public Optional<Group> group(String id) {
    Group known = groups.get(id);
    if (known == null && (offsets.groups().contains(id) || pending.groups().contains(id))) {
      return Optional.of(ClassicGroup.empty(id));
    }
    return Optional.ofNullable(known);
  }

  /** The classic group with this id. A group that has nothing but offsets counts as classic. */
  public Optional<ClassicGroup> classic(String id) {
    return group(id).filter(ClassicGroup.class::isInstance).map(ClassicGroup.class::cast);
  }

  /** The group with this id, if it has had members and is of this type. */
  public <G extends Group> Optional<G> group(String id, Class<G> type) {
    return Optional.ofNullable(groups.get(id)).filter(type::isInstance).map(type::cast);
  }

  public Set<String> ids() {
    Set<String> ids = new HashSet<>(groups.keySet());
    ids.addAll(offsets.groups());
    ids.addAll(pending.groups());
    return ids;
  }

  public GroupsState with(Group group) {
    return new GroupsState(
        groups.plus(group.id(), group), offsets, pending, deleted, heldNames, histories, extension);
  }

  public GroupsState without(String group) {
    return new GroupsState(
        groups.minus(group), offsets, pending, deleted, heldNames, histories, extension);
  }

  /**
   * Returns the state with a non-transactional offset commit applied. It supersedes the partition's
   * earlier offsets, including those of open transactions.
   */
  public GroupsState with(String group, TopicPartition partition, CommittedOffset offset) {
    return new GroupsState(
        groups,
        offsets.with(group, partition, offset),
        pending.withSuperseded(new OffsetKey(group, partition), Long.MAX_VALUE),
        deleted,
        heldNames,
        histories,
        extension);
  }

  /** Returns the state without the group's committed and pending offsets for the partition. */
  public GroupsState without(String group, TopicPartition partition) {
    return new GroupsState(
        groups,
        offsets.without(group, partition),
        pending.without(new OffsetKey(group, partition)),
        deleted,
        heldNames,
        histories,
        extension);
  }

  /**
   * Returns the state with a pending offset, which takes effect if the producer's transaction
   * commits.
   */
  public GroupsState withPending(
      String group, TopicPartition partition, CommittedOffset offset, long producerId) {
    return new GroupsState(
        groups,
        offsets,
        pending.with(producerId, new OffsetKey(group, partition), offset),
        deleted,
        heldNames,
        histories,
        extension);
  }

  /**
   * Returns the state after a producer's transaction ends: its pending offsets become committed
   * offsets on commit, and are dropped on abort.
   */
  public GroupsState withTransactionEnded(long producerId, boolean commits) {
    CommittedOffsets committed = offsets;
    PendingOffsets left = pending;
    for (OffsetKey place : pending.of(producerId)) {
      Optional<Pending> counts = commits ? left.find(producerId, place) : Optional.empty();
      left = left.without(producerId, place);
      if (counts.isPresent()) {
        CommittedOffset offset = counts.get().offset().orElseThrow();
        committed = committed.with(place.group(), place.partition(), offset);
        left = left.withSuperseded(place, counts.get().number());
      }
    }
    return new GroupsState(groups, committed, left, deleted, heldNames, histories, extension);
  }

  public GroupsState with(GroupHistories changed) {
    return new GroupsState(groups, offsets, pending, deleted, heldNames, changed, extension);
  }

  public GroupsState with(Extension changed) {
    return new GroupsState(
        groups, offsets, pending, deleted, heldNames, histories, Optional.of(changed));
  }

  GroupsState withDeleted(PSet<NamedTopic> topics) {
    return new GroupsState(groups, offsets, pending, topics, heldNames, histories, extension);
  }

  GroupsState withHeldNames(PMap<Uuid, String> names) {
    return new GroupsState(groups, offsets, pending, deleted, names, histories, extension);
  }
}
