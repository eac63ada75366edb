package io.barnabas.queues.state;

import io.barnabas.coordinator.CoordinatorDecision;
import io.barnabas.coordinator.CoordinatorRecord;
import io.barnabas.coordinator.Effect;
import io.barnabas.queues.state.ShareStateMachine.Timer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Keeps the log short. A checkpoint writes a snapshot of every share partition, in slices between
 * the commands, and then deletes the log before the first slice. Only changes lead to a checkpoint.
 *
 * @param intervalMs the longest time from a change to the next checkpoint
 */
record Checkpoints(long intervalMs) {
  /**
   * After this many changes a checkpoint starts early, to limit the records that a failover must
   * replay.
   */
  static final int MAX_CHANGES = 100_000;

  /**
   * An early checkpoint also requires one change for every this many bytes of state, so that
   * checkpoints of a large state remain a small part of the work.
   */
  private static final int STATE_BYTES_PER_CHANGE = 100;

  private static final int SLICE_BYTES = 256 * 1024;
  private static final int SLICE_PAUSE_MS = 10;

  /**
   * Returns the timer effect that must follow each change of the state. It schedules the next
   * checkpoint after the interval, or at once after very many changes.
   */
  Effect<Timer> schedule(ShareStates states) {
    // The timer is set only once, because each further setting would put it off.
    boolean isDue =
        states.changes() > 0
            && states.changes() % MAX_CHANGES == 0
            && states.changes() >= states.bytes() / STATE_BYTES_PER_CHANGE;
    return isDue
        ? new Effect.SetTimer<>(Timer.CHECKPOINT, 0)
        : new Effect.StartTimer<>(Timer.CHECKPOINT, intervalMs);
  }

  /**
   * Writes the next slice of a checkpoint's snapshots, beginning or ending the checkpoint as
   * needed. A share partition that is added meanwhile needs none, because its first record is a
   * snapshot.
   */
  CoordinatorDecision<ShareStates, Timer> nextSlice(ShareStates before, long nowMs) {
    List<Effect<Timer>> effects = new ArrayList<>();
    var left = before.partitions();
    if (before.checkpointCursor().isPresent()) {
      left = left.tailMap(before.checkpointCursor().get(), true);
    } else {
      effects.add(new Effect.BeginCheckpoint<>());
    }
    List<CoordinatorRecord> records = new ArrayList<>();
    ShareStates states = before;
    long bytes = 0;
    for (var entry : left.entrySet()) {
      SharePartitionState state = entry.getValue().snapshotted();
      CoordinatorRecord record = ShareStateRecords.snapshot(entry.getKey(), state, nowMs);
      bytes += record.maxBytes();
      if (bytes > SLICE_BYTES && !records.isEmpty()) {
        effects.add(new Effect.SetTimer<>(Timer.CHECKPOINT, SLICE_PAUSE_MS));
        return new CoordinatorDecision<>(
            records, states.checkpointedUpTo(Optional.of(entry.getKey())), effects);
      }
      records.add(record);
      states = states.with(entry.getKey(), state);
    }
    effects.add(new Effect.EndCheckpoint<>());
    return new CoordinatorDecision<>(records, states.checkpointedUpTo(Optional.empty()), effects);
  }
}
