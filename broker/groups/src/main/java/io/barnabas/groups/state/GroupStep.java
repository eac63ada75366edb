package io.barnabas.groups.state;

import io.barnabas.coordinator.CoordinatorDecision;
import io.barnabas.coordinator.CoordinatorRecord;
import io.barnabas.coordinator.Effect;
import io.barnabas.coordinator.NamedTopic;
import io.barnabas.coordinator.OpenTransaction;
import io.barnabas.groups.history.GroupHistory;
import io.barnabas.groups.history.HistoryRecords;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.pcollections.PMap;
import org.pcollections.PSet;

/** A decision while it is being made. For one thread; ends with {@link #decision}. */
public final class GroupStep {
  /** Few enough for a topic that takes small batches only; all else waits for the next turn. */
  private static final long MAX_UNASKED_BYTES = 16 * 1024;

  private final long nowMs;
  private final List<CoordinatorRecord> records = new ArrayList<>();
  private final List<Effect<GroupTimer>> effects = new ArrayList<>();
  private Optional<OpenTransaction> transaction = Optional.empty();

  /** A history has one record in a step, however many events the step adds. */
  private Map<String, CoordinatorRecord> histories = Map.of();

  private GroupsState state;
  private long bytes;

  public GroupStep(GroupsState state, long nowMs) {
    this.state = state;
    this.nowMs = nowMs;
  }

  public long nowMs() {
    return nowMs;
  }

  public GroupsState state() {
    return state;
  }

  /** Whether work that no client asked for must go on in the next batch. */
  public boolean isFull() {
    return bytes >= MAX_UNASKED_BYTES;
  }

  private void add(CoordinatorRecord record) {
    records.add(record);
    bytes += record.maxBytes();
  }

  public CoordinatorDecision<GroupsState, GroupTimer> decision() {
    List<CoordinatorRecord> all =
        histories.isEmpty()
            ? records
            : Stream.concat(records.stream(), histories.values().stream()).toList();
    return new CoordinatorDecision<>(all, transaction, state, effects);
  }

  /** Ends the step with the response to a heartbeat, or with its refusal. */
  public CoordinatorDecision<GroupsState, GroupTimer> heartbeat(
      long waiter, Supplier<Object> decide, Function<ApiException, Object> refusal) {
    return refusable(waiter, () -> respond(waiter, decide.get()), refusal);
  }

  /** Ends the step with a change whose refusal returns the {@code Errors}. */
  public CoordinatorDecision<GroupsState, GroupTimer> change(long waiter, Runnable decide) {
    return refusable(waiter, decide, Errors::forException);
  }

  /** A refused command changes nothing. */
  private CoordinatorDecision<GroupsState, GroupTimer> refusable(
      long waiter, Runnable decide, Function<ApiException, Object> refusal) {
    GroupsState before = state;
    try {
      decide.run();
      return decision();
    } catch (ApiException e) {
      GroupStep refused = new GroupStep(before, nowMs);
      refused.respond(waiter, refusal.apply(e));
      return refused.decision();
    }
  }

  /** Records the events of a group. Not for a step in a transaction. */
  public EventRecorder history(String group) {
    return new EventRecorder(this, group);
  }

  void keep(String group, GroupHistory history) {
    state = state.with(state.histories().with(group, history));
  }

  void store(String group, GroupHistory history) {
    keep(group, history);
    if (state.histories().isStored()) {
      histories = histories.isEmpty() ? new LinkedHashMap<>() : histories;
      CoordinatorRecord record = HistoryRecords.of(group, history);
      CoordinatorRecord replaced = histories.put(group, record);
      bytes += record.maxBytes() - (replaced == null ? 0 : replaced.maxBytes());
    }
  }

  void log(Supplier<String> line) {
    effects.add(new Effect.Log<>(GroupHistory.class, line));
  }

  /** Keeps a change that need not outlast the leadership. */
  public void keep(Group group) {
    state = state.with(group);
  }

  public void store(ClassicGroup group) {
    state = state.with(group);
    add(ClassicRecords.of(group));
  }

  /** Keeps a changed group, and appends the record of the change. */
  public <G extends Group> G write(G changed, CoordinatorRecord record) {
    state = state.with(changed);
    add(record);
    return changed;
  }

  public void keep(GroupsState.Extension changed) {
    state = state.with(changed);
  }

  public void write(GroupsState.Extension changed, CoordinatorRecord record) {
    keep(changed);
    add(record);
  }

  /** Forgets a group for good; its offsets stay. */
  public void forget(String group) {
    Group known = state.groups().get(group);
    if (known != null) {
      state = state.without(group);
      known.tombstones().forEach(this::add);
      cancel(new GroupTimer.Join(group));
      cancel(new GroupTimer.Gather(group));
      cancel(new GroupTimer.Sync(group));
    }
  }

  /**
   * Keeps an offset for good.
   *
   * @param release the level of {@code barnabas.version}
   */
  public void store(String group, TopicPartition partition, CommittedOffset offset, short release) {
    CoordinatorRecord record = OffsetRecords.of(group, partition, offset, release);
    // An old layout may lack some fields of the offset.
    state = state.with(group, partition, OffsetRecords.decode(record.value().orElseThrow()));
    add(record);
  }

  /**
   * Stores an offset that counts if its transaction commits. All records of the step are in this
   * transaction.
   */
  public void storeIn(
      OpenTransaction open,
      String group,
      TopicPartition partition,
      CommittedOffset offset,
      short release) {
    CoordinatorRecord record = OffsetRecords.of(group, partition, offset, release);
    state =
        state.withPending(
            group,
            partition,
            OffsetRecords.decode(record.value().orElseThrow()),
            open.producer().id());
    transaction = Optional.of(open);
    add(record);
  }

  /** Keeps an offset for good as it is, in a new record that the same nodes can read. */
  public void storeAgain(String group, TopicPartition partition, CommittedOffset offset) {
    store(group, partition, offset, OffsetRecords.release(offset));
  }

  public void forget(String group, TopicPartition partition) {
    state = state.without(group, partition);
    add(OffsetRecords.gone(group, partition));
  }

  /** Notes the topics whose offsets are still to be forgotten. */
  public void keepDeleted(PSet<NamedTopic> topics) {
    state = state.withDeleted(topics);
  }

  /** Keeps in mind how deleted topics were called that consumers have not given up. */
  public void keepHeldNames(PMap<Uuid, String> names) {
    state = state.withHeldNames(names);
  }

  public void respond(long waiter, Object response) {
    effects.add(new Effect.Response<>(waiter, response));
  }

  /** Responds to a member that joins, if it waits. */
  public void refuseJoin(ClassicMember member, String memberId, Errors error) {
    if (member.awaitsJoin()) {
      respond(member.joinWaiter(), refusedJoin(memberId, error));
    }
  }

  /** Responds to a member that waits for its assignment, if it does. */
  public void refuseSync(ClassicMember member, Errors error) {
    if (member.awaitsSync()) {
      respond(member.syncWaiter(), new SyncGroupResponseData().setErrorCode(error.code()));
    }
  }

  public static JoinGroupResponseData refusedJoin(String memberId, Errors error) {
    return new JoinGroupResponseData()
        .setMemberId(memberId)
        .setErrorCode(error.code())
        .setGenerationId(-1)
        .setProtocolName(null)
        .setProtocolType(null)
        .setLeader("");
  }

  /** Sets a timer, in place of the same one. */
  public void timer(GroupTimer timer, long delayMs) {
    effects.add(new Effect.SetTimer<>(timer, delayMs));
  }

  /** Sets a timer, unless it runs. */
  public void timerIfNone(GroupTimer timer, long delayMs) {
    effects.add(new Effect.StartTimer<>(timer, delayMs));
  }

  public void cancel(GroupTimer timer) {
    effects.add(new Effect.CancelTimer<>(timer));
  }

  /** Cancels the deadlines that a member has in a rebalance by epochs. Its session goes on. */
  public void cancelDeadlines(String group, String member) {
    cancel(new GroupTimer.Revoke(group, member));
    cancel(new GroupTimer.Rejoin(group, member));
    cancel(new GroupTimer.Resync(group, member));
  }

  /** A member has been heard of, and may be silent for as long as it said from now on. */
  public void heard(ClassicGroup group, ClassicMember member) {
    timer(new GroupTimer.Session(group.id(), member.id()), member.sessionTimeoutMs());
  }
}
