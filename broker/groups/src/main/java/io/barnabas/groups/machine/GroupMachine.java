package io.barnabas.groups.machine;

import io.barnabas.coordinator.Bytes;
import io.barnabas.coordinator.CoordinatorDecision;
import io.barnabas.coordinator.CoordinatorRecord;
import io.barnabas.coordinator.HeapGrowth;
import io.barnabas.coordinator.NamedTopic;
import io.barnabas.coordinator.Producer;
import io.barnabas.coordinator.StateMachine;
import io.barnabas.groups.classic.ClassicJoins;
import io.barnabas.groups.classic.ClassicMembers;
import io.barnabas.groups.classic.ClassicRebalance;
import io.barnabas.groups.consumer.ConsumerGroup;
import io.barnabas.groups.consumer.ConsumerHeartbeats;
import io.barnabas.groups.consumer.ConsumerLimits;
import io.barnabas.groups.consumer.ConsumerMembership;
import io.barnabas.groups.consumer.GroupDowngrade;
import io.barnabas.groups.consumer.MixedJoins;
import io.barnabas.groups.consumer.MixedMembers;
import io.barnabas.groups.epoch.Membership;
import io.barnabas.groups.history.GroupHistories;
import io.barnabas.groups.history.GroupHistory;
import io.barnabas.groups.history.HistoryRecords;
import io.barnabas.groups.offset.DeletedTopics;
import io.barnabas.groups.offset.OffsetManager;
import io.barnabas.groups.state.ClassicGroup;
import io.barnabas.groups.state.ClassicRecords;
import io.barnabas.groups.state.Group;
import io.barnabas.groups.state.GroupBytes;
import io.barnabas.groups.state.GroupCommand;
import io.barnabas.groups.state.GroupLimits;
import io.barnabas.groups.state.GroupStep;
import io.barnabas.groups.state.GroupTimer;
import io.barnabas.groups.state.GroupsState;
import io.barnabas.groups.state.OffsetRecords;
import io.barnabas.groups.state.RecordKey;
import io.barnabas.groups.streams.StreamsHeartbeats;
import io.barnabas.groups.streams.StreamsLimits;
import io.barnabas.groups.streams.StreamsMembership;
import io.barnabas.groups.streams.StreamsResult;
import io.barnabas.groups.streams.TopologyDescriptions;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.ErrorMessages;
import io.barnabas.metadata.Features;
import io.barnabas.metadata.ReleaseLevels;
import io.barnabas.reports.groups.GroupCause;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import org.apache.kafka.common.protocol.Errors;

/**
 * The state machine for the groups and offsets in one partition of {@code __consumer_offsets}. It
 * is stateless itself: each method maps a state and an input to a new state or a decision.
 */
public final class GroupMachine implements StateMachine<GroupsState, GroupCommand, GroupTimer> {
  private final GroupLimits limits;
  private final long historyBudgetBytes;
  private final StreamsHeartbeats streams;
  private final Optional<GroupExtension> extension;
  private final ClassicRebalance rebalance;
  private final ClassicJoins joining;
  private final ClassicMembers members;
  private final OffsetManager offsets;
  private final GroupDowngrade downgrade;
  private final ConsumerMembership consumers;
  private final ConsumerHeartbeats heartbeats;
  private final MixedJoins mixedJoining;
  private final MixedMembers mixedMembers;

  /**
   * The membership logic for each type of group that has epochs. Each ignores groups of other
   * types.
   */
  private final List<Membership<?, ?, ?>> memberships;

  /**
   * Creates a state machine with an optional further group type and a heap budget for group
   * histories.
   *
   * @param historyBudgetBytes the budget for each partition; see {@link GroupHistories}
   */
  public GroupMachine(
      GroupLimits limits,
      ConsumerLimits consumerLimits,
      StreamsLimits streamsLimits,
      Optional<GroupExtension> extension,
      long historyBudgetBytes) {
    this.historyBudgetBytes = historyBudgetBytes;
    this.limits = limits;
    this.extension = extension;
    rebalance = new ClassicRebalance(limits);
    joining = new ClassicJoins(limits, rebalance);
    members = new ClassicMembers(rebalance);
    offsets = new OffsetManager(limits);
    downgrade = new GroupDowngrade(limits, consumerLimits, rebalance);
    consumers = new ConsumerMembership(consumerLimits, downgrade);
    heartbeats = new ConsumerHeartbeats(consumerLimits, consumers);
    mixedJoining = new MixedJoins(limits, consumerLimits, consumers);
    mixedMembers = new MixedMembers(consumers);
    StreamsMembership applications = new StreamsMembership(streamsLimits);
    streams = new StreamsHeartbeats(streamsLimits, applications);
    memberships =
        extension
            .map(it -> List.of(consumers, applications, it.membership()))
            .orElse(List.of(consumers, applications));
  }

  @Override
  public GroupsState initial() {
    return GroupsState.EMPTY;
  }

  @Override
  public GroupsState replay(GroupsState state, CoordinatorRecord record, Producer producer) {
    // Only offsets are transactional. Other records take effect at once, as in Kafka.
    return RecordKey.decode(record.key()) instanceof RecordKey.OfOffset(String group, var partition)
            && record.value().isPresent()
        ? state.withPending(
            group, partition, OffsetRecords.decode(record.value().get()), producer.id())
        : replay(state, record);
  }

  @Override
  public GroupsState onTransactionEnded(GroupsState state, Producer producer, boolean commits) {
    return state.withTransactionEnded(producer.id(), commits);
  }

  @Override
  public GroupsState replay(GroupsState state, CoordinatorRecord record) {
    Optional<Bytes> value = record.value();
    return switch (RecordKey.decode(record.key())) {
      case RecordKey.OfOffset(String group, var partition) ->
          value
              .map(bytes -> state.with(group, partition, OffsetRecords.decode(bytes)))
              .orElseGet(() -> state.without(group, partition));
      case RecordKey.OfGroup(String group) ->
          value
              .map(bytes -> state.with(ClassicRecords.decode(group, bytes)))
              .orElseGet(() -> withoutClassic(state, group));
      case RecordKey.Other key when key.type() == HistoryRecords.KEY_TYPE ->
          state.with(
              state
                  .histories()
                  .with(
                      key.fields().string(),
                      value.map(HistoryRecords::decode).orElse(GroupHistory.NONE)));
      case RecordKey.Other key -> {
        GroupsState next = state;
        for (Membership<?, ?, ?> each : memberships) {
          next = each.records().replay(next, key, value);
        }
        yield next;
      }
    };
  }

  private static GroupsState withoutClassic(GroupsState state, String group) {
    return state.classic(group).isEmpty() ? state : state.without(group);
  }

  /**
   * Records in the state the history budget and whether the feature level allows history records,
   * because timers fire without a metadata image.
   */
  private GroupsState withHistoryLimits(GroupsState state, ClusterImage image) {
    boolean isStored = Features.release(image) >= ReleaseLevels.HISTORY;
    GroupHistories now = state.histories();
    return now.isStored() == isStored && now.budgetBytes() == historyBudgetBytes
        ? state
        : state.with(now.withLimits(historyBudgetBytes, isStored));
  }

  /**
   * Starts the timers after the coordinator has loaded a partition. Every member gets a full
   * session timeout from now.
   */
  @Override
  public CoordinatorDecision<GroupsState, GroupTimer> onLoaded(
      GroupsState state, ClusterImage image, long nowMs) {
    GroupStep step = new GroupStep(withHistoryLimits(state, image), nowMs);
    for (Group group : state.groups().values()) {
      if (group instanceof ClassicGroup classic) {
        rebalance.resume(step, classic);
      }
      memberships.forEach(each -> each.startTimers(step, group.id(), image));
    }
    step.setTimer(new GroupTimer.Expiry(), limits.expiryIntervalMs());
    DeletedTopics.scheduleCleanupAfterLoad(step, image);
    extension.ifPresent(it -> it.loaded(step, image));
    return step.decision();
  }

  @Override
  public CoordinatorDecision<GroupsState, GroupTimer> onTopicsDeleted(
      GroupsState state, Set<NamedTopic> topics, long nowMs) {
    GroupStep step = new GroupStep(state, nowMs);
    DeletedTopics.onTopicsDeleted(step, topics);
    extension.ifPresent(it -> it.topicsDeleted(step, topics));
    return step.decision();
  }

  @Override
  public CoordinatorDecision<GroupsState, GroupTimer> decide(
      GroupsState state, GroupCommand command, long waiter, ClusterImage image, long nowMs) {
    GroupStep step =
        new GroupStep(
            state.histories().isStored() ? state : withHistoryLimits(state, image), nowMs);
    switch (command) {
      case GroupCommand.Join join -> join(step, join, waiter);
      case GroupCommand.Sync sync ->
          state
              .group(sync.request().groupId(), ConsumerGroup.class)
              .ifPresentOrElse(
                  group -> mixedMembers.sync(step, group, sync.request(), sync.image(), waiter),
                  () -> members.sync(step, sync.request(), waiter));
      case GroupCommand.Heartbeat beat ->
          state
              .group(beat.request().groupId(), ConsumerGroup.class)
              .ifPresentOrElse(
                  group -> mixedMembers.heartbeat(step, group, beat.request(), image, waiter),
                  () -> members.heartbeat(step, beat.request(), waiter));
      case GroupCommand.ConsumerHeartbeat beat -> {
        return step.decideHeartbeat(
            waiter, () -> heartbeats.decide(step, beat), ConsumerHeartbeats::refusal);
      }
      case GroupCommand.StreamsHeartbeat beat -> {
        return step.decideHeartbeat(
            waiter,
            () -> streams.decide(step, beat, image),
            e -> StreamsResult.refusal(Errors.forException(e), ErrorMessages.messageOf(e)));
      }
      case GroupCommand.UpdateTopologyDescription update ->
          step.respond(waiter, TopologyDescriptions.update(step, update));
      case GroupCommand.Extension other -> {
        return extension.orElseThrow().decide(step, other, waiter, image);
      }
      case GroupCommand.Leave leave ->
          state
              .group(leave.request().groupId(), ConsumerGroup.class)
              .ifPresentOrElse(
                  group -> mixedMembers.leave(step, leave.request(), group, waiter),
                  () -> members.leave(step, leave, waiter));
      case GroupCommand.Commit commit -> offsets.commit(step, commit, image, waiter);
      case GroupCommand.DeleteOffsets delete -> offsets.delete(step, delete, waiter);
      case GroupCommand.DeleteGroup(String id)
          when state
              .group(id, Group.class)
              .filter(it -> !it.supportsCommittedOffsets())
              .isPresent() -> {
        return step.decideChange(
            waiter, () -> extension.orElseThrow().deleteGroup(step, id, waiter));
      }
      case GroupCommand.DeleteGroup delete -> offsets.deleteGroup(step, delete.group(), waiter);
    }
    return step.decision();
  }

  private void join(GroupStep step, GroupCommand.Join join, long waiter) {
    String id = join.request().groupId();
    Optional<ConsumerGroup> consumer = step.state().group(id, ConsumerGroup.class);
    if (consumer.isPresent() && !consumer.get().hasNoMembers()) {
      mixedJoining.decide(step, consumer.get(), join, waiter);
      // The join may have replaced a static member that was the last one to use the consumer
      // protocol.
      step.state()
          .group(id, ConsumerGroup.class)
          .filter(downgrade::isDue)
          .ifPresent(group -> downgrade.downgradeToClassic(step, group));
      return;
    }
    Optional<Group> other = step.state().group(id).filter(it -> !(it instanceof ClassicGroup));
    if (other.isPresent()
        && !(other.get().hasNoMembers() && other.get().supportsCommittedOffsets())) {
      step.respond(waiter, GroupStep.refusedJoin("", Errors.INCONSISTENT_GROUP_PROTOCOL));
      return;
    }
    joining.decide(step, join, waiter);
  }

  @Override
  public CoordinatorDecision<GroupsState, GroupTimer> onTimerExpired(
      GroupsState state, GroupTimer timer, long nowMs) {
    GroupStep step = new GroupStep(state, nowMs);
    switch (timer) {
      case GroupTimer.Session(String id, String member) -> {
        ifClassic(step, id, (s, group) -> rebalance.sessionTimedOut(s, group, member));
        memberships.forEach(
            each -> each.removeTimedOutMember(step, id, member, GroupCause.SESSION_TIMEOUT));
      }
      case GroupTimer.Join(String id) -> ifClassic(step, id, rebalance::joinTimedOut);
      case GroupTimer.InitialRebalanceDelay(String id) ->
          ifClassic(step, id, rebalance::onInitialDelayExpired);
      case GroupTimer.Sync(String id) -> ifClassic(step, id, rebalance::syncTimedOut);
      case GroupTimer.Revoke(String id, String member) ->
          memberships.forEach(each -> each.revokeTimedOut(step, id, member));
      case GroupTimer.Rejoin(String id, String member) ->
          consumers.removeTimedOutMember(step, id, member, GroupCause.REJOIN_TIMEOUT);
      case GroupTimer.Resync(String id, String member) ->
          consumers.removeTimedOutMember(step, id, member, GroupCause.SYNC_TIMEOUT);
      case GroupTimer.Extension other -> extension.orElseThrow().expired(step, other);
      case GroupTimer.DeleteStaleOffsets _ -> DeletedTopics.deleteOffsetsOfDeletedTopics(step);
      case GroupTimer.AddTopicIds adopt -> DeletedTopics.addMissingTopicIds(step, adopt);
      case GroupTimer.Expiry _ -> {
        offsets.expire(step);
        DeletedTopics.forgetNames(step);
      }
    }
    return step.decision();
  }

  private static void ifClassic(
      GroupStep step, String id, BiConsumer<GroupStep, ClassicGroup> action) {
    step.state().classic(id).ifPresent(group -> action.accept(step, group));
  }

  @Override
  public long bytes(GroupsState state) {
    return GroupBytes.of(state);
  }

  @Override
  public long bytesOf(GroupsState state, String name) {
    return GroupBytes.of(state, name);
  }

  @Override
  public HeapGrowth growth(GroupCommand command, GroupsState before, GroupsState after) {
    return GroupBytes.growth(command, before, after);
  }

  @Override
  public long backlogBytes(GroupCommand command) {
    return GroupBytes.waitingRequestBytes(command);
  }
}
