package io.barnabas.queues.state;

import io.barnabas.coordinator.CoordinatorDecision;
import io.barnabas.coordinator.CoordinatorRecord;
import io.barnabas.coordinator.Effect;
import io.barnabas.coordinator.HeapGrowth;
import io.barnabas.coordinator.NamedTopic;
import io.barnabas.coordinator.Producer;
import io.barnabas.coordinator.StateMachine;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.queues.state.ShareStateCommand.Delete;
import io.barnabas.queues.state.ShareStateCommand.Initialize;
import io.barnabas.queues.state.ShareStateCommand.Read;
import io.barnabas.queues.state.ShareStateCommand.Write;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;

/**
 * The share partitions of one partition of {@code __share_group_state}. Every successful command
 * appends a record, even if it changes nothing: its replication proves that this node still leads.
 */
public final class ShareStateMachine
    implements StateMachine<ShareStates, ShareStateCommand, ShareStateMachine.Timer> {
  /** The topic's max.message.bytes. Any snapshot fits into it. */
  public static final int MAX_MESSAGE_BYTES = 1_048_588;

  /**
   * The limit for the stored ranges of one share partition. It allows for a leader's 10,000
   * unfinished records with a finished range after each.
   */
  static final int MAX_RANGES = 25_000;

  /** The state machine's only timer, which runs the next step of a checkpoint. */
  public enum Timer {
    CHECKPOINT
  }

  private record Change(ShareStates states, CoordinatorRecord record) {}

  private final int updatesPerSnapshot;
  private final Checkpoints checkpoints;

  public ShareStateMachine(int updatesPerSnapshot, long pruneIntervalMs) {
    this.updatesPerSnapshot = updatesPerSnapshot;
    checkpoints = new Checkpoints(pruneIntervalMs);
  }

  /**
   * Checks that a key names a group and an existing partition.
   *
   * @throws ApiException INVALID_REQUEST or UNKNOWN_TOPIC_OR_PARTITION
   */
  public static void checkKey(SharePartitionKey key, ClusterImage image) {
    checkForm(key);
    if (image.partition(key.topicId(), key.partition()).isEmpty()) {
      throw Errors.UNKNOWN_TOPIC_OR_PARTITION.exception();
    }
  }

  private static void checkForm(SharePartitionKey key) {
    require(!key.group().isEmpty(), "The group id is empty.");
    require(key.partition() >= 0, "The partition is negative.");
  }

  private static void require(boolean condition, String message) {
    if (!condition) {
      throw Errors.INVALID_REQUEST.exception(message);
    }
  }

  @Override
  public ShareStates initial() {
    return ShareStates.EMPTY;
  }

  @Override
  public ShareStates replay(ShareStates states, CoordinatorRecord record) {
    return ShareStateRecords.replay(states, record);
  }

  /**
   * Ignores a transactional record, because {@code __share_group_state} takes no part in
   * transactions.
   */
  @Override
  public ShareStates replay(ShareStates states, CoordinatorRecord record, Producer producer) {
    return states;
  }

  @Override
  public ShareStates onTransactionEnded(ShareStates states, Producer producer, boolean commits) {
    return states;
  }

  @Override
  public CoordinatorDecision<ShareStates, Timer> onLoaded(
      ShareStates states, ClusterImage image, long nowMs) {
    return forgetDeletedTopicsInMemory(states, topicId -> image.topicById(topicId).isEmpty());
  }

  @Override
  public CoordinatorDecision<ShareStates, Timer> onTopicsDeleted(
      ShareStates states, Set<NamedTopic> topics, long nowMs) {
    Set<Uuid> ids = topics.stream().map(NamedTopic::id).collect(Collectors.toSet());
    return forgetDeletedTopicsInMemory(states, ids::contains);
  }

  /**
   * Drops the share partitions of deleted topics from memory. No tombstones are needed, because
   * each load drops them again until a checkpoint omits them.
   */
  private CoordinatorDecision<ShareStates, Timer> forgetDeletedTopicsInMemory(
      ShareStates states, Predicate<Uuid> isDeleted) {
    ShareStates rest = states;
    for (SharePartitionKey key : states.partitions().keySet()) {
      if (isDeleted.test(key.topicId())) {
        rest = rest.without(key);
      }
    }
    return rest.changes() == 0
        ? CoordinatorDecision.nothing(rest)
        : new CoordinatorDecision<>(List.of(), rest, List.of(checkpoints.schedule(rest)));
  }

  @Override
  public CoordinatorDecision<ShareStates, Timer> onTimerExpired(
      ShareStates states, Timer timer, long nowMs) {
    return checkpoints.nextSlice(states, nowMs);
  }

  @Override
  public CoordinatorDecision<ShareStates, Timer> decide(
      ShareStates states, ShareStateCommand command, long waiter, ClusterImage image, long nowMs) {
    try {
      Change change = change(states, command, image, nowMs);
      ShareStates after = change.states();
      ShareStateResult result =
          command instanceof Read ? resultOfRead(after, command.key()) : ShareStateResult.DONE;
      return new CoordinatorDecision<>(
          List.of(change.record()),
          after,
          List.of(new Effect.Response<>(waiter, result), checkpoints.schedule(after)));
    } catch (ApiException e) {
      ShareStateResult result = ShareStateResult.refused(e);
      return new CoordinatorDecision<>(
          List.of(), states, List.of(new Effect.Response<>(waiter, result)));
    }
  }

  private static ShareStateResult resultOfRead(ShareStates states, SharePartitionKey key) {
    return new ShareStateResult(
        ApiError.NONE,
        states
            .find(key)
            .map(state ->
                new StoredState(state.stateEpoch(), state.startOffset(), state.ranges().list())));
  }

  private Change change(
      ShareStates states, ShareStateCommand command, ClusterImage image, long nowMs) {
    SharePartitionKey key = command.key();
    if (command instanceof Delete) {
      checkForm(key);
    } else {
      checkKey(key, image);
    }
    return switch (command) {
      case Initialize initialize -> initialize(states, initialize, nowMs);
      case Read read ->
          leadershipConfirmingUpdate(
              states,
              key,
              stateForLeaderEpoch(states, key, read.leaderEpoch()),
              read.leaderEpoch());
      case Write write -> write(states, key, write.write(), nowMs);
      case Delete delete ->
          states
              .find(key)
              .filter(state -> state.stateEpoch() > delete.stateEpoch())
              .map(newer -> leadershipConfirmingUpdate(states, key, newer, newer.leaderEpoch()))
              .orElseGet(() -> new Change(states.without(key), ShareStateRecords.tombstone(key)));
    };
  }

  private static Change initialize(ShareStates states, Initialize command, long nowMs) {
    require(command.stateEpoch() >= 0, "The state epoch is negative.");
    require(command.startOffset() >= -1, "The start offset is below -1.");
    SharePartitionState old = states.find(command.key()).orElse(SharePartitionState.ABSENT);
    if (old.stateEpoch() > command.stateEpoch()) {
      throw Errors.FENCED_STATE_EPOCH.exception();
    }
    if (old.stateEpoch() == command.stateEpoch()) {
      return leadershipConfirmingUpdate(states, command.key(), old, old.leaderEpoch());
    }
    return snapshot(
        states, command.key(), old.reset(command.stateEpoch(), command.startOffset()), nowMs);
  }

  private Change write(ShareStates states, SharePartitionKey key, StateWrite write, long nowMs) {
    require(write.stateEpoch() >= 0, "The state epoch is negative.");
    for (StateRange range : write.ranges()) {
      require(
          range.firstOffset() >= 0
              && range.firstOffset() <= range.lastOffset()
              && range.lastOffset() < Long.MAX_VALUE
              && range.deliveryCount() >= 0,
          "A state batch has invalid offsets or a negative delivery count.");
    }
    SharePartitionState old = stateForLeaderEpoch(states, key, write.leaderEpoch());
    if (old.stateEpoch() != write.stateEpoch()) {
      throw Errors.FENCED_STATE_EPOCH.exception();
    }
    SharePartitionState state =
        old.updated(write.leaderEpoch(), write.startOffset(), write.ranges());
    require(state.ranges().size() <= MAX_RANGES, "The share partition has too many state batches.");
    // A large state has fewer snapshots, so that they cost at most one range per write.
    boolean isSnapshotDue = state.updates() > Math.max(updatesPerSnapshot, state.ranges().size());
    return isSnapshotDue || write.ranges().size() > MAX_RANGES
        ? snapshot(states, key, state, nowMs)
        : new Change(states.with(key, state), ShareStateRecords.update(key, state, write.ranges()));
  }

  /**
   * Returns a share partition's state for a leader with the given epoch. Throws if the partition is
   * not initialized or a newer leader has fenced that epoch.
   */
  private static SharePartitionState stateForLeaderEpoch(
      ShareStates states, SharePartitionKey key, int leaderEpoch) {
    require(leaderEpoch >= 0, "The leader epoch is negative.");
    SharePartitionState state =
        states.find(key).orElseThrow(ShareStateResult.NOT_INITIALIZED::exception);
    if (state.leaderEpoch() > leaderEpoch) {
      throw Errors.FENCED_LEADER_EPOCH.exception();
    }
    return state;
  }

  /**
   * Builds an update record that changes at most the leader epoch. Its replication proves that this
   * node is still the coordinator.
   */
  private static Change leadershipConfirmingUpdate(
      ShareStates states, SharePartitionKey key, SharePartitionState old, int leaderEpoch) {
    SharePartitionState state = old.updated(leaderEpoch, old.startOffset(), List.of());
    return new Change(states.with(key, state), ShareStateRecords.update(key, state, List.of()));
  }

  private static Change snapshot(
      ShareStates states, SharePartitionKey key, SharePartitionState changed, long nowMs) {
    SharePartitionState state = changed.snapshotted();
    return new Change(states.with(key, state), ShareStateRecords.snapshot(key, state, nowMs));
  }

  @Override
  public long bytes(ShareStates states) {
    return states.bytes();
  }

  /**
   * Returns by how much a command has grown the state, marking only initializations as refusable at
   * the heap limit. Refusing writes would keep a queue from draining, so {@link StateHeapBudget}
   * bounds those instead.
   */
  @Override
  public HeapGrowth growth(ShareStateCommand command, ShareStates before, ShareStates after) {
    long bytes = after.bytes() - before.bytes();
    if (bytes <= 0) {
      return HeapGrowth.NONE;
    }
    boolean isNew = command instanceof Initialize;
    return new HeapGrowth(bytes, isNew, isNew);
  }
}
