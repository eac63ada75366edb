package io.barnabas.groups.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.coordinator.Bytes;
import io.barnabas.coordinator.CoordinatorDecision;
import io.barnabas.coordinator.CoordinatorRecord;
import io.barnabas.coordinator.Effect;
import io.barnabas.coordinator.NamedTopic;
import io.barnabas.coordinator.OpenTransaction;
import io.barnabas.coordinator.Producer;
import io.barnabas.groups.consumer.ConsumerGroup;
import io.barnabas.groups.consumer.ConsumerLimits;
import io.barnabas.groups.consumer.OwnedPartitions;
import io.barnabas.groups.state.ClassicGroup;
import io.barnabas.groups.state.ClassicGroup.State;
import io.barnabas.groups.state.CommittedOffset;
import io.barnabas.groups.state.Group;
import io.barnabas.groups.state.GroupCommand;
import io.barnabas.groups.state.GroupLimits;
import io.barnabas.groups.state.GroupTimer;
import io.barnabas.groups.state.GroupsState;
import io.barnabas.groups.state.OffsetRecords;
import io.barnabas.groups.streams.StreamsGroup;
import io.barnabas.groups.streams.StreamsLimits;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Features;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.ReleaseLevels;
import io.barnabas.metadata.settings.GroupBounds;
import io.barnabas.reports.groups.GroupEvent;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/**
 * Runs the state machine by hand: with a clock that goes only when it is told to, timers, responses
 * and the records that were written. Every command must get exactly one response, and what is
 * replayed from the records must be the same as what was decided.
 */
public final class MachineDriver {
  private final GroupMachine machine;
  private final Map<GroupTimer, Long> timers = new LinkedHashMap<>();

  /** What each record of the log does to the state. */
  private final List<UnaryOperator<GroupsState>> log = new ArrayList<>();

  private final Map<Long, Object> responses = new HashMap<>();
  private final Set<Long> pending = new HashSet<>();
  private final Set<String> deleted = new HashSet<>();
  private final List<String> logged = new ArrayList<>();
  private ClusterImage image = Topics.NONE;
  private GroupsState state;
  private long nowMs = 1_000_000;
  private long nextWaiter;

  /** As Kafka has them, but that nobody waits for a new assignment. */
  public static final ConsumerLimits CONSUMERS =
      consumers(0, ConsumerLimits.Migration.BIDIRECTIONAL);

  /** As Kafka has them, but for ten members at most. */
  public static final StreamsLimits STREAMS =
      new StreamsLimits(45_000, 5_000, 1_000, 3_000, 0, 10, GroupBounds.DEFAULTS.streams());

  public static ConsumerLimits consumers(
      int assignmentIntervalMs, ConsumerLimits.Migration migration) {
    return new ConsumerLimits(
        45_000,
        45_000,
        60_000,
        5_000,
        5_000,
        15_000,
        assignmentIntervalMs,
        10,
        List.of("uniform", "range"),
        migration,
        600_000);
  }

  public MachineDriver(GroupLimits limits) {
    this(limits, CONSUMERS);
  }

  public MachineDriver(GroupLimits limits, ConsumerLimits consumers) {
    machine = new GroupMachine(limits, consumers, STREAMS, Optional.empty(), Long.MAX_VALUE);
    state = machine.initial();
    take(machine.onLoaded(state, ClusterImage.empty("c"), nowMs));
  }

  /** Raises {@code barnabas.version} to the level at which histories have records. */
  public MachineDriver storingHistories() {
    change(before ->
        before.apply(
            List.of(new MetadataRecord.FeatureLevelSet(Features.RELEASE, ReleaseLevels.HISTORY))));
    return this;
  }

  /** A group's events, oldest first. */
  public List<GroupEvent> events(String group) {
    return state.histories().of(group).events();
  }

  public GroupsState state() {
    return state;
  }

  /** The lines that the decisions had logged. */
  public List<String> logged() {
    return List.copyOf(logged);
  }

  public long nowMs() {
    return nowMs;
  }

  /** Asks, and returns the number by which the response is found. */
  public long ask(GroupCommand command) {
    long waiter = nextWaiter++;
    pending.add(waiter);
    if (command instanceof GroupCommand.Commit commit) {
      commit.request().topics().forEach(topic -> exists(topic.name(), topic.topicId()));
    }
    take(machine.decide(state, command, waiter, image, nowMs));
    return waiter;
  }

  /** What tests commit for is there, until they delete it. */
  private void exists(String name, Uuid id) {
    if (image.topicByName(name).isEmpty() && !deleted.contains(name)) {
      Uuid known = id.equals(Uuid.ZERO_UUID) ? Topics.id(name) : id;
      image = image.apply(List.of(new MetadataRecord.TopicCreated(name, known)));
    }
  }

  /** Deletes a topic, and tells of that unless nobody coordinates the groups. */
  public void delete(String topic, boolean isTold) {
    NamedTopic gone = new NamedTopic(topic, image.topicByName(topic).orElseThrow().id());
    deleted.add(topic);
    image = image.apply(List.of(new MetadataRecord.TopicDeleted(gone.id())));
    if (isTold) {
      take(machine.onTopicsDeleted(state, Set.of(gone), nowMs));
    }
  }

  /** Creates a topic, perhaps once more. */
  public void create(String topic, Uuid id) {
    image = image.apply(List.of(new MetadataRecord.TopicCreated(topic, id)));
  }

  /** Changes the cluster's topics or settings. */
  public void change(UnaryOperator<ClusterImage> change) {
    image = change.apply(image);
  }

  /** The response, if there is one yet. */
  public <A> Optional<A> response(long waiter, Class<A> type) {
    return Optional.ofNullable(responses.get(waiter)).map(type::cast);
  }

  /** The response, which must be there. */
  public <A> A requireResponse(long waiter, Class<A> type) {
    return response(waiter, type).orElseThrow(() -> new AssertionError("no response"));
  }

  private void take(CoordinatorDecision<GroupsState, GroupTimer> decision) {
    Optional<Producer> producer = decision.transaction().map(OpenTransaction::producer);
    decision
        .records()
        .forEach(record ->
            log.add(before ->
                producer.isPresent()
                    ? machine.replay(before, record, producer.get())
                    : machine.replay(before, record)));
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
        case Effect.BeginCheckpoint<GroupTimer> _, Effect.EndCheckpoint<GroupTimer> _ ->
            throw new AssertionError("The topic is compacted");
        case Effect.CancelTimer<GroupTimer>(GroupTimer key) -> timers.remove(key);
        case Effect.Log<GroupTimer> each -> logged.add(each.line().get());
      }
    }
  }

  /** Appends a record to the log, as another release may have written it. */
  public void store(CoordinatorRecord record) {
    append(before -> machine.replay(before, record));
  }

  private void append(UnaryOperator<GroupsState> record) {
    log.add(record);
    state = record.apply(state);
  }

  /** Commits an offset in a transaction, as Kafka writes that. */
  public void commitIn(
      long producerId, String group, TopicPartition partition, CommittedOffset offset) {
    CoordinatorRecord record = OffsetRecords.of(group, partition, offset, (short) 1);
    append(before -> machine.replay(before, record, new Producer(producerId, (short) 0)));
  }

  /** Ends a transaction. */
  public void end(long producerId, boolean commits) {
    append(
        before -> machine.onTransactionEnded(before, new Producer(producerId, (short) 1), commits));
  }

  /** Lets time pass, and timers run out in their order. */
  public void advance(long millis) {
    long end = nowMs + millis;
    while (true) {
      Optional<Map.Entry<GroupTimer, Long>> next =
          timers.entrySet().stream().min(Map.Entry.comparingByValue());
      if (next.isEmpty() || next.get().getValue() > end) {
        nowMs = end;
        return;
      }
      nowMs = Math.max(nowMs, next.get().getValue());
      GroupTimer key = next.get().getKey();
      timers.remove(key);
      take(machine.onTimerExpired(state, key, nowMs));
    }
  }

  /** Another node goes on from the records. The commands that waited get no response. */
  public void failOver() {
    failOver(image);
  }

  /** The same, with settings of groups. */
  public void failOver(ClusterImage now) {
    GroupsState replayed = replayed();
    pending.clear();
    timers.clear();
    state = replayed;
    take(machine.onLoaded(state, now, nowMs));
  }

  private GroupsState replayed() {
    GroupsState replayed = machine.initial();
    for (UnaryOperator<GroupsState> record : log) {
      replayed = record.apply(replayed);
    }
    return replayed;
  }

  /** Compares what the records say with what was decided. */
  public void checkRecords() {
    GroupsState replayed = replayed();
    assertThat(replayed.offsets()).isEqualTo(state.offsets());

    if (state.histories().isStored()) {
      assertThat(replayed.histories().byGroup().keySet())
          .isEqualTo(state.histories().byGroup().keySet());
      state
          .histories()
          .byGroup()
          .forEach((id, history) ->
              assertThat(replayed.histories().of(id).events()).isEqualTo(history.events()));
    }
    assertThat(replayed.pending().byGroup().keySet()).isEqualTo(state.pending().byGroup().keySet());
    for (Group group : state.groups().values()) {
      switch (group) {
        case ClassicGroup classic -> {
          if (classic.is(State.STABLE)) {
            assertThat(lasting(replayed.classic(group.id()).orElseThrow()))
                .isEqualTo(lasting(classic));
          }
        }
        case ConsumerGroup consumer ->
            assertThat(lasting(replayed.group(group.id(), ConsumerGroup.class).orElseThrow()))
                .isEqualTo(lasting(consumer));
        case StreamsGroup streams ->
            assertThat(replayed.group(group.id(), StreamsGroup.class))
                .contains(streams.with(StreamsGroup.TransientState.NONE));

        default -> throw new AssertionError("no comparison for " + group.type());
      }
    }
  }

  private static String lasting(ConsumerGroup group) {
    return "%s %s %s %s %s %s %s"
        .formatted(
            group.epoch(),
            group.metadataHash(),
            group.assignmentEpoch(),
            group.core().assignedMs(),
            group.members().values().stream()
                .map(member -> member.with(OwnedPartitions.NONE))
                .toList(),
            new TreeMap<>(group.core().targets()),
            new TreeMap<>(group.regexes()));
  }

  private static String lasting(ClassicGroup group) {
    Map<String, Bytes> assignments = new TreeMap<>();
    group.members().forEach((id, member) -> assignments.put(id, member.assignment()));
    return "%s %s %s %s"
        .formatted(group.generation(), group.protocol(), group.leader(), hashes(assignments));
  }

  private static String hashes(Map<String, Bytes> assignments) {
    StringBuilder text = new StringBuilder();
    assignments.forEach((id, bytes) -> text.append(id).append(bytes.hashCode()));
    return text.toString();
  }

  public ClassicGroup group(String id) {
    return state.classic(id).orElseThrow();
  }

  public ConsumerGroup consumers(String id) {
    return state.group(id, ConsumerGroup.class).orElseThrow();
  }

  public Optional<CommittedOffset> offset(String group, TopicPartition partition) {
    return state.offsets().find(group, partition);
  }
}
