package io.barnabas.queues.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.coordinator.CoordinatorDecision;
import io.barnabas.coordinator.CoordinatorRecord;
import io.barnabas.coordinator.Effect;
import io.barnabas.coordinator.NamedTopic;
import io.barnabas.groups.consumer.ConsumerLimits;
import io.barnabas.groups.machine.GroupMachine;
import io.barnabas.groups.state.GroupCommand;
import io.barnabas.groups.state.GroupLimits;
import io.barnabas.groups.state.GroupTimer;
import io.barnabas.groups.state.GroupsState;
import io.barnabas.groups.streams.StreamsLimits;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Features;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.ReleaseLevels;
import io.barnabas.metadata.settings.GroupBounds;
import io.barnabas.reports.groups.GroupEvent;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.pcollections.TreePSet;

/**
 * Runs the group machine with share groups by hand. Every command must get at most one response,
 * and the records must replay to the state that was decided.
 */
final class ShareGroupDriver {
  private final GroupMachine machine;
  private final Map<GroupTimer, Long> timers = new LinkedHashMap<>();
  private final List<CoordinatorRecord> log = new ArrayList<>();
  private final Map<Long, Object> responses = new HashMap<>();
  private final Set<Long> pending = new HashSet<>();
  private final List<String> logged = new ArrayList<>();
  private ClusterImage image = ClusterImage.empty("c");
  private GroupsState state = GroupsState.EMPTY;
  private long nowMs = 1_000_000;
  private long nextWaiter;

  ShareGroupDriver(GroupLimits limits) {
    var shares =
        new ShareGroupExtension(
            new SimulatedWorld(1, SimulationOptions.defaults()),
            (_, _) -> new ShareLimits(45_000, 5_000, 10),
            new FakeShareStates());
    var consumers =
        new ConsumerLimits(
            45_000,
            45_000,
            60_000,
            5_000,
            5_000,
            15_000,
            0,
            10,
            List.of("uniform"),
            ConsumerLimits.Migration.BIDIRECTIONAL,
            600_000);
    var streams =
        new StreamsLimits(45_000, 5_000, 1_000, 3_000, 0, 10, GroupBounds.DEFAULTS.streams());
    machine = new GroupMachine(limits, consumers, streams, Optional.of(shares), Long.MAX_VALUE);
    take(machine.onLoaded(state, image, nowMs));
    apply(new MetadataRecord.FeatureLevelSet(Features.RELEASE, ReleaseLevels.HISTORY));
  }

  private void apply(MetadataRecord record) {
    image = image.apply(List.of(record));
  }

  /** Creates a topic, or adds partitions to it. */
  void grow(NamedTopic topic, int partitions) {
    if (image.topicById(topic.id()).isEmpty()) {
      apply(new MetadataRecord.TopicCreated(topic.name(), topic.id()));
    }
    for (int i = image.topicById(topic.id()).orElseThrow().partitions().size();
        i < partitions;
        i++) {
      apply(
          new MetadataRecord.PartitionAdded(
              topic.id(), i, new PartitionImage(List.of(1), List.of(1), 1, 0, 0)));
    }
  }

  /** Deletes a topic, and tells the machine unless nobody coordinates the groups. */
  void delete(NamedTopic topic, boolean isTold) {
    apply(new MetadataRecord.TopicDeleted(topic.id()));
    if (isTold) {
      take(machine.onTopicsDeleted(state, Set.of(topic), nowMs));
    }
  }

  GroupsState state() {
    return state;
  }

  List<GroupEvent> events(String group) {
    return state.histories().of(group).events();
  }

  List<String> logged() {
    return List.copyOf(logged);
  }

  /** Returns the number by which the response is found. */
  long ask(GroupCommand command) {
    long waiter = nextWaiter++;
    pending.add(waiter);
    take(machine.decide(state, command, waiter, image, nowMs));
    return waiter;
  }

  <A> Optional<A> response(long waiter, Class<A> type) {
    return Optional.ofNullable(responses.get(waiter)).map(type::cast);
  }

  <A> A requireResponse(long waiter, Class<A> type) {
    return response(waiter, type).orElseThrow(() -> new AssertionError("no response"));
  }

  private void take(CoordinatorDecision<GroupsState, GroupTimer> decision) {
    log.addAll(decision.records());
    state = decision.state();
    for (Effect<GroupTimer> effect : decision.effects()) {
      switch (effect) {
        case Effect.Response<GroupTimer>(long waiter, Object response) -> {
          assertThat(pending.remove(waiter)).as("one response: " + response).isTrue();
          responses.put(waiter, response);
        }
        case Effect.SetTimer<GroupTimer>(GroupTimer key, long delayMs) ->
            timers.put(key, nowMs + delayMs);
        case Effect.StartTimer<GroupTimer>(GroupTimer key, long delayMs) ->
            timers.putIfAbsent(key, nowMs + delayMs);
        case Effect.CancelTimer<GroupTimer>(GroupTimer key) -> timers.remove(key);
        case Effect.Log<GroupTimer> each -> logged.add(each.line().get());
        default -> throw new AssertionError(effect);
      }
    }
  }

  /** Lets time pass, and timers run out in their order. */
  void advance(long millis) {
    long endMs = nowMs + millis;
    while (timers.values().stream().anyMatch(dueMs -> dueMs <= endMs)) {
      GroupTimer next = Collections.min(timers.entrySet(), Map.Entry.comparingByValue()).getKey();
      nowMs = Math.max(nowMs, Objects.requireNonNull(timers.remove(next)));
      take(machine.onTimerExpired(state, next, nowMs));
    }
    nowMs = endMs;
  }

  /** Another node goes on from the records. The commands that waited get no response. */
  void failOver() {
    pending.clear();
    timers.clear();
    take(machine.onLoaded(replayed(), image, nowMs));
  }

  private GroupsState replayed() {
    GroupsState replayed = machine.initial();
    for (CoordinatorRecord record : log) {
      replayed = machine.replay(replayed, record);
    }
    return replayed;
  }

  /** Compares what the records say with what was decided. */
  void checkRecords() {
    GroupsState replayed = replayed();
    assertThat(replayed.offsets()).isEqualTo(state.offsets());
    assertThat(ShareTasks.of(replayed).lastStateEpoch())
        .isEqualTo(ShareTasks.of(state).lastStateEpoch());
    assertThat(ShareReads.all(replayed))
        .containsExactlyInAnyOrderElementsOf(
            ShareReads.all(state).stream().map(it -> it.withWaiters(TreePSet.empty())).toList());
    Set<String> ids = state.histories().byGroup().keySet();
    assertThat(replayed.histories().byGroup().keySet()).isEqualTo(ids);
    ids.forEach(id -> assertThat(replayed.histories().of(id).events()).isEqualTo(events(id)));
  }
}
