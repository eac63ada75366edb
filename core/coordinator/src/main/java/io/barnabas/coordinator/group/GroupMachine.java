package io.barnabas.coordinator.group;

import io.barnabas.coordinator.Bytes;
import io.barnabas.coordinator.CoordinatorDecision;
import io.barnabas.coordinator.CoordinatorRecord;
import io.barnabas.coordinator.HeapGrowth;
import io.barnabas.coordinator.NamedTopic;
import io.barnabas.coordinator.Producer;
import io.barnabas.coordinator.StateMachine;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.ErrorMessages;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.Errors;

/** The groups of one partition of {@code __consumer_offsets}. Has no state of its own. */
public final class GroupMachine implements StateMachine<GroupsState, GroupCommand, GroupTimer> {
  private final GroupLimits limits;
  private final ConsumerLimits consumerLimits;
  private final StreamsLimits streamsLimits;
  private final StreamsHeartbeats streams;
  private final Rebalance rebalance;
  private final Joining joining;
  private final ClassicMembers members;
  private final Offsets offsets;
  private final Downgrade downgrade;
  private final ConsumerMembers consumers;
  private final ConsumerHeartbeats heartbeats;
  private final MixedJoining mixedJoining;
  private final MixedMembers mixedMembers;

  /** With these limits. */
  public GroupMachine(
      GroupLimits limits, ConsumerLimits consumerLimits, StreamsLimits streamsLimits) {
    this.limits = limits;
    this.streamsLimits = streamsLimits;
    streams = new StreamsHeartbeats(streamsLimits);
    this.consumerLimits = consumerLimits;
    rebalance = new Rebalance(limits);
    joining = new Joining(limits, rebalance);
    members = new ClassicMembers(rebalance);
    offsets = new Offsets(limits);
    downgrade = new Downgrade(limits, consumerLimits, rebalance);
    consumers = new ConsumerMembers(downgrade);
    ConsumerEpochs epochs =
        new ConsumerEpochs(new ConsumerTargets(consumerLimits), new RegexTopics(consumerLimits));
    heartbeats =
        new ConsumerHeartbeats(consumerLimits, epochs, consumers, new Upgrade(consumerLimits));
    mixedJoining = new MixedJoining(limits, consumerLimits, epochs);
    mixedMembers = new MixedMembers(consumers);
  }

  @Override
  public GroupsState initial() {
    return GroupsState.EMPTY;
  }

  @Override
  public GroupsState replay(GroupsState state, CoordinatorRecord record, Producer producer) {
    // Only offsets are committed in transactions. All else counts at once, as with Kafka.
    return RecordKey.decode(record.key()) instanceof RecordKey.OfOffset(String group, var partition)
            && record.value().isPresent()
        ? state.withPending(
            group, partition, OffsetRecords.decode(record.value().get()), producer.id())
        : replay(state, record);
  }

  @Override
  public GroupsState ended(GroupsState state, Producer producer, boolean commits) {
    return state.ended(producer.id(), commits);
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
              .map(bytes -> state.with(GroupRecords.decode(group, bytes)))
              .orElseGet(() -> withoutClassic(state, group));
      case RecordKey.OfConsumers(String group) -> ConsumerReplay.epoch(state, group, value);
      case RecordKey.OfMember(String group, String member) ->
          ConsumerReplay.member(state, group, member, value);
      case RecordKey.OfTargetEpoch(String group) -> ConsumerReplay.targetEpoch(state, group, value);
      case RecordKey.OfTarget(String group, String member) ->
          ConsumerReplay.target(state, group, member, value);
      case RecordKey.OfCurrent(String group, String member) ->
          ConsumerReplay.current(state, group, member, value);
      case RecordKey.OfRegex(String group, String regex) ->
          ConsumerReplay.regex(state, group, regex, value);
      case RecordKey.OfStreams key -> StreamsReplay.of(state, key, value);
      case RecordKey.Unknown _ -> state;
    };
  }

  private static GroupsState withoutClassic(GroupsState state, String group) {
    return state.classic(group).isEmpty() ? state : state.without(group);
  }

  /** Each member may be silent for its whole session from now on. */
  @Override
  public CoordinatorDecision<GroupsState, GroupTimer> loaded(
      GroupsState state, ClusterImage image, long nowMs) {
    Step step = new Step(state, nowMs);
    for (Group group : state.groups().values()) {
      switch (group) {
        case ClassicGroup classic ->
            classic.members().values().forEach(member -> step.heard(classic, member));
        case ConsumerGroup consumer -> {
          ConsumerSettings settings = ConsumerSettings.of(image, consumer.id(), consumerLimits);
          consumer.members().values().forEach(member -> expect(step, consumer, member, settings));
        }
        case StreamsGroup application -> {
          StreamsSettings settings = StreamsSettings.of(image, group.id(), streamsLimits);
          application
              .members()
              .values()
              .forEach(member -> StreamsMembers.expect(step, group.id(), member, settings));
        }
      }
    }
    step.timer(new GroupTimer.Expiry(), limits.expiryIntervalMs());
    DeletedTopics.look(step, image);
    return step.decision();
  }

  private static void expect(
      Step step, ConsumerGroup group, ConsumerMember member, ConsumerSettings settings) {
    int sessionMs =
        member
            .metadata()
            .classic()
            .map(MemberMetadata.Classic::sessionTimeoutMs)
            .orElse(settings.sessionTimeoutMs());
    step.timer(new GroupTimer.Session(group.id(), member.id()), sessionMs);
    if (member.current().state() == CurrentAssignment.State.UNREVOKED) {
      step.timer(
          new GroupTimer.Revoke(group.id(), member.id()), member.metadata().rebalanceTimeoutMs());
    }
  }

  @Override
  public CoordinatorDecision<GroupsState, GroupTimer> deleted(
      GroupsState state, Set<NamedTopic> topics, long nowMs) {
    Step step = new Step(state, nowMs);
    DeletedTopics.deleted(step, topics);
    return step.decision();
  }

  @Override
  public CoordinatorDecision<GroupsState, GroupTimer> decide(
      GroupsState state, GroupCommand command, long waiter, ClusterImage image, long nowMs) {
    Step step = new Step(state, nowMs);
    switch (command) {
      case GroupCommand.Join join -> join(step, join, waiter);
      case GroupCommand.Sync sync ->
          state
              .consumers(sync.request().groupId())
              .ifPresentOrElse(
                  group -> mixedMembers.sync(step, group, sync.request(), sync.image(), waiter),
                  () -> members.sync(step, sync.request(), waiter));
      case GroupCommand.Heartbeat beat ->
          state
              .consumers(beat.request().groupId())
              .ifPresentOrElse(
                  group -> mixedMembers.heartbeat(step, group, beat.request(), waiter),
                  () -> members.heartbeat(step, beat.request(), waiter));
      case GroupCommand.ConsumerHeartbeat beat -> {
        return heartbeat(step, beat, waiter);
      }
      case GroupCommand.StreamsHeartbeat beat -> {
        return heartbeat(step, beat, waiter, image);
      }
      case GroupCommand.Leave leave ->
          state
              .consumers(leave.request().groupId())
              .ifPresentOrElse(
                  group -> mixedMembers.leave(step, leave.request(), group, waiter),
                  () -> members.leave(step, leave, waiter));
      case GroupCommand.Commit commit -> offsets.commit(step, commit, image, waiter);
      case GroupCommand.DeleteOffsets delete -> offsets.delete(step, delete.request(), waiter);
      case GroupCommand.DeleteGroup delete -> offsets.deleteGroup(step, delete.group(), waiter);
    }
    return step.decision();
  }

  private void join(Step step, GroupCommand.Join join, long waiter) {
    String id = join.request().groupId();
    Optional<ConsumerGroup> consumer = step.state().consumers(id);
    if (consumer.isPresent() && !consumer.get().isVacant()) {
      mixedJoining.decide(step, consumer.get(), join, waiter);
      // A static member that spoke the consumer protocol may have been the last one.
      step.state()
          .consumers(id)
          .filter(downgrade::isDue)
          .ifPresent(group -> downgrade.carryOut(step, group));
      return;
    }
    if (step.state().streams(id).filter(group -> !group.isVacant()).isPresent()) {
      step.answer(waiter, Step.refusedJoin("", Errors.INCONSISTENT_GROUP_PROTOCOL));
      return;
    }
    step.forgetUnlessClassic(id);
    joining.decide(step, join, waiter);
  }

  /** A refused heartbeat changes nothing. */
  private CoordinatorDecision<GroupsState, GroupTimer> heartbeat(
      Step step, GroupCommand.ConsumerHeartbeat beat, long waiter) {
    GroupsState before = step.state();
    try {
      heartbeats.decide(step, beat, waiter);
      return step.decision();
    } catch (ApiException e) {
      Step refusal = new Step(before, step.nowMs());
      refusal.answer(
          waiter,
          new ConsumerGroupHeartbeatResponseData()
              .setErrorCode(Errors.forException(e).code())
              .setErrorMessage(e.getMessage()));
      return refusal.decision();
    }
  }

  /** As above. */
  private CoordinatorDecision<GroupsState, GroupTimer> heartbeat(
      Step step, GroupCommand.StreamsHeartbeat beat, long waiter, ClusterImage image) {
    GroupsState before = step.state();
    try {
      step.answer(waiter, streams.decide(step, beat, image));
      return step.decision();
    } catch (ApiException e) {
      Step refusal = new Step(before, step.nowMs());
      refusal.answer(
          waiter, StreamsAnswer.refusal(Errors.forException(e), ErrorMessages.messageOf(e)));
      return refusal.decision();
    }
  }

  @Override
  public CoordinatorDecision<GroupsState, GroupTimer> expired(
      GroupsState state, GroupTimer timer, long nowMs) {
    Step step = new Step(state, nowMs);
    switch (timer) {
      case GroupTimer.Session(String id, String member) -> {
        ifClassic(step, id, (s, group) -> rebalance.sessionTimedOut(s, group, member));
        ifConsumers(step, id, (s, group) -> consumers.timedOut(s, group, member));
        state.streams(id).ifPresent(group -> StreamsMembers.remove(step, group, member));
      }
      case GroupTimer.Join(String id) -> ifClassic(step, id, rebalance::joinTimedOut);
      case GroupTimer.Gather(String id) -> ifClassic(step, id, rebalance::gathered);
      case GroupTimer.Sync(String id) -> ifClassic(step, id, rebalance::syncTimedOut);
      case GroupTimer.Revoke(String id, String member) -> {
        ifConsumers(step, id, (s, group) -> consumers.revokeTimedOut(s, group, member));
        state.streams(id).ifPresent(group -> StreamsMembers.revokeTimedOut(step, group, member));
      }
      case GroupTimer.Rejoin(String id, String member) ->
          ifConsumers(step, id, (s, group) -> consumers.timedOut(s, group, member));
      case GroupTimer.Resync(String id, String member) ->
          ifConsumers(step, id, (s, group) -> consumers.timedOut(s, group, member));
      case GroupTimer.Forget _ -> DeletedTopics.forget(step);
      case GroupTimer.Adopt adopt -> DeletedTopics.adopt(step, adopt);
      case GroupTimer.Expiry _ -> {
        offsets.expire(step);
        DeletedTopics.forgetNames(step);
      }
    }
    return step.decision();
  }

  private static void ifClassic(Step step, String id, BiConsumer<Step, ClassicGroup> action) {
    step.state().classic(id).ifPresent(group -> action.accept(step, group));
  }

  private static void ifConsumers(Step step, String id, BiConsumer<Step, ConsumerGroup> action) {
    step.state().consumers(id).ifPresent(group -> action.accept(step, group));
  }

  @Override
  public long bytes(GroupsState state) {
    return GroupBytes.of(state);
  }

  @Override
  public HeapGrowth growth(GroupCommand command, GroupsState before, GroupsState after) {
    return GroupBytes.growth(command, before, after);
  }

  @Override
  public long backlogBytes(GroupCommand command) {
    return GroupBytes.inBacklog(command);
  }
}
