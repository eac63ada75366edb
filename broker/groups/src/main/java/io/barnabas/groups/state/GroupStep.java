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

/**
 * Collects the state changes, records, responses and timers of one decision of the group state
 * machine. It is used by one thread, and finished with {@link #decision}.
 */
public final class GroupStep {
  /**
   * The size limit for the records of background work, such as expiry, in one step. It is small
   * enough for a topic with a low batch size limit.
   */
  private static final long MAX_BACKGROUND_BYTES = 16 * 1024;

  private final long nowMs;
  private final List<CoordinatorRecord> records = new ArrayList<>();
  private final List<Effect<GroupTimer>> effects = new ArrayList<>();
  private Optional<OpenTransaction> transaction = Optional.empty();

  /**
   * The history record to append for each changed group. There is only one per group, however many
   * events the step adds.
   */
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

  /**
   * Returns whether the step has so many record bytes that background work, such as expiry, must
   * continue in a later batch.
   */
  public boolean isFull() {
    return bytes >= MAX_BACKGROUND_BYTES;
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

  /**
   * Runs a heartbeat's logic and returns the decision with its response. If the logic throws an
   * ApiException, all changes are discarded and the response is the refusal.
   */
  public CoordinatorDecision<GroupsState, GroupTimer> decideHeartbeat(
      long waiter, Supplier<Object> decide, Function<ApiException, Object> refusal) {
    return decideOrRefuse(waiter, () -> respond(waiter, decide.get()), refusal);
  }

  /**
   * Runs a change and returns the decision. If the change throws an ApiException, it is discarded
   * and the response is the matching {@code Errors} value.
   */
  public CoordinatorDecision<GroupsState, GroupTimer> decideChange(long waiter, Runnable decide) {
    return decideOrRefuse(waiter, decide, Errors::forException);
  }

  /**
   * Runs a command's logic and returns the decision. If the logic throws an ApiException, returns a
   * decision that changes nothing and responds with the refusal.
   */
  private CoordinatorDecision<GroupsState, GroupTimer> decideOrRefuse(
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

  /**
   * Returns the recorder that adds events to a group's history. It must not be used in a step with
   * transactional records.
   */
  public EventRecorder history(String group) {
    return new EventRecorder(this, group);
  }

  void updateInMemory(String group, GroupHistory history) {
    state = state.with(state.histories().with(group, history));
  }

  void store(String group, GroupHistory history) {
    updateInMemory(group, history);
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

  /**
   * Updates the group in memory without writing a record, so the change is lost when the
   * coordinator changes.
   */
  public void updateInMemory(Group group) {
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

  public void updateInMemory(GroupsState.Extension changed) {
    state = state.with(changed);
  }

  public void write(GroupsState.Extension changed, CoordinatorRecord record) {
    updateInMemory(changed);
    add(record);
  }

  /**
   * Deletes a group with tombstones and cancels its rebalance timers. Its committed offsets remain.
   */
  public void delete(String group) {
    Group known = state.groups().get(group);
    if (known != null) {
      state = state.without(group);
      known.tombstones().forEach(this::add);
      cancelTimer(new GroupTimer.Join(group));
      cancelTimer(new GroupTimer.InitialRebalanceDelay(group));
      cancelTimer(new GroupTimer.Sync(group));
    }
  }

  /**
   * Stores a committed offset in the state and appends its record.
   *
   * @param release the level of {@code barnabas.version}, which determines the record format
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
  public void storeInTransaction(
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

  /**
   * Appends a new record for an existing committed offset, in the oldest format that can hold it,
   * so that the same nodes can read it.
   */
  public void storeAgain(String group, TopicPartition partition, CommittedOffset offset) {
    store(group, partition, offset, OffsetRecords.minFeatureLevelFor(offset));
  }

  public void delete(String group, TopicPartition partition) {
    state = state.without(group, partition);
    add(OffsetRecords.tombstone(group, partition));
  }

  /** Sets, in memory only, the deleted topics whose offsets remain to be deleted. */
  public void setDeletedTopics(PSet<NamedTopic> topics) {
    state = state.withDeleted(topics);
  }

  /** Sets, in memory only, the names of deleted topics whose partitions consumers still hold. */
  public void keepHeldNames(PMap<Uuid, String> names) {
    state = state.withHeldNames(names);
  }

  public void respond(long waiter, Object response) {
    effects.add(new Effect.Response<>(waiter, response));
  }

  /** Fails the member's waiting JoinGroup request with the error, if it has one. */
  public void refuseJoin(ClassicMember member, String memberId, Errors error) {
    if (member.awaitsJoin()) {
      respond(member.joinWaiter(), refusedJoin(memberId, error));
    }
  }

  /** Fails the member's waiting SyncGroup request with the error, if it has one. */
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

  /** Starts a timer, or restarts it if it is already running. */
  public void setTimer(GroupTimer timer, long delayMs) {
    effects.add(new Effect.SetTimer<>(timer, delayMs));
  }

  /** Sets a timer, unless it runs. */
  public void setTimerIfAbsent(GroupTimer timer, long delayMs) {
    effects.add(new Effect.StartTimer<>(timer, delayMs));
  }

  public void cancelTimer(GroupTimer timer) {
    effects.add(new Effect.CancelTimer<>(timer));
  }

  /**
   * Cancels a member's timers for revoking, rejoining and syncing. Its session timer keeps running.
   */
  public void cancelDeadlines(String group, String member) {
    cancelTimer(new GroupTimer.Revoke(group, member));
    cancelTimer(new GroupTimer.Rejoin(group, member));
    cancelTimer(new GroupTimer.Resync(group, member));
  }

  /** Restarts a classic member's session timer. */
  public void restartSessionTimer(ClassicGroup group, ClassicMember member) {
    setTimer(new GroupTimer.Session(group.id(), member.id()), member.sessionTimeoutMs());
  }
}
