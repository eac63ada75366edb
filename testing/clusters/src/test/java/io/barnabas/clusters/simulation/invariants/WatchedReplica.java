package io.barnabas.clusters.simulation.invariants;

import io.barnabas.log.partition.LogState;
import io.barnabas.log.segment.Segment;
import io.barnabas.replica.Replica;
import io.barnabas.replica.isr.Role;
import io.barnabas.world.simulated.SimulatedMachine;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.internals.Topic;

/** One open replica, and the invariants that need no other replica. */
final class WatchedReplica {
  /** The result of a look at the replica. */
  enum Change {
    NONE,
    /** The role or the high watermark has changed, or batches were appended. */
    ADVANCED,
    /** Batches were removed or replaced, or the log was read for the first time. */
    REWRITTEN
  }

  private final int node;
  private final SimulatedMachine machine;
  private final Replica replica;
  private final LogInternals internals;
  private final StoredLog stored;
  private final BooleanSupplier mayExpireProducers;
  private RebuiltState rebuilt;
  private Role role;
  private long highWatermark;

  /** The log end offset when the log was opened or last truncated. */
  private long loadedEnd;

  /** The transaction indexes are compared from the segment of this offset on, if any are due. */
  private long indexesDueFrom = Long.MAX_VALUE;

  WatchedReplica(
      int node, SimulatedMachine machine, Replica replica, BooleanSupplier mayExpireProducers) {
    this.node = node;
    this.machine = machine;
    this.replica = replica;
    this.mayExpireProducers = mayExpireProducers;
    internals = new LogInternals(replica.log());
    stored = new StoredLog(machine.disk(), internals.state());
    rebuilt = new RebuiltState(0);
    role = replica.replication().role();
    highWatermark = replica.highWatermark();
  }

  int node() {
    return node;
  }

  Replica replica() {
    return replica;
  }

  StoredLog stored() {
    return stored;
  }

  Role role() {
    return role;
  }

  long highWatermark() {
    return highWatermark;
  }

  boolean isOpen() {
    return !machine.isCrashed() && replica.log().isUsable();
  }

  /** Whether {@link #stored} has the log as it is now. */
  @SuppressWarnings("ReferenceEquality") // Each change of a log replaces its state.
  boolean isRead() {
    return stored.state() == internals.state();
  }

  /** Checks what has changed. A change that is half done is checked at a later look. */
  @SuppressWarnings("ReferenceEquality") // Each change of a role replaces the object.
  Change look() throws IOException {
    boolean isSame =
        isRead()
            && highWatermark == replica.highWatermark()
            && role == replica.replication().role();
    if ((isSame && indexesDueFrom == Long.MAX_VALUE) || internals.isChanging() || !isOpen()) {
      return Change.NONE;
    }
    boolean isContinued = stored.isContinuedBy(internals.state());
    if (!isContinued && internals.isInMaintenance()) {
      return Change.NONE;
    }
    if (!isRead()) {
      readLog(isContinued);
    }
    checkIndexes();
    if (isSame) {
      return Change.NONE;
    }
    role = replica.replication().role();
    checkHighWatermark();
    checkStableOffset();
    return isContinued ? Change.ADVANCED : Change.REWRITTEN;
  }

  private void readLog(boolean isContinued) throws IOException {
    LogState before = stored.state();
    LogState now = internals.state();
    int known = isContinued ? stored.batches().size() : 0;
    stored.read(now);
    if (!isContinued) {
      rebuilt = new RebuiltState(now.startOffset());
      indexesDueFrom = 0;
      if (before.segments().isEmpty() || !now.segments().contains(before.segments().getLast())) {
        loadedEnd = now.endOffset();
      }
    }
    List<StoredBatch> all = stored.batches();
    for (StoredBatch batch : all.subList(known, all.size())) {
      rebuilt.add(batch);
      checkEpoch(batch);
      if (batch.marker().isPresent()) {
        indexesDueFrom = Math.min(indexesDueFrom, batch.baseOffset());
      }
    }
    rebuilt.endAt(now.endOffset());
    require(
        "the producer state differs from the log",
        rebuilt.compareProducers(
            internals.producers(),
            mayExpireProducers.getAsBoolean(),
            !Topic.isInternal(replica.id().topic())));
  }

  private void checkEpoch(StoredBatch batch) {
    int noted = replica.log().epochOf(batch.lastOffset()).value();
    if (noted != batch.header().partitionLeaderEpoch()) {
      throw violation(
          "the leader epoch cache differs from the log",
          "it has %s for %s".formatted(noted, batch));
    }
  }

  private void checkIndexes() throws IOException {
    if (indexesDueFrom == Long.MAX_VALUE || internals.isInMaintenance()) {
      return;
    }
    LogState state = stored.state();
    for (int i = state.indexOf(indexesDueFrom); i < state.segments().size(); i++) {
      Segment segment = state.segments().get(i);
      long end = state.endOffsetOf(i);
      require(
          "the aborted transactions differ from the log",
          LogInternals.aborted(segment, machine.disk())
              .flatMap(index -> rebuilt.compareAborted(index, segment.baseOffset, end)));
    }
    indexesDueFrom = Long.MAX_VALUE;
  }

  /**
   * A follower that truncates its log lowers its high watermark in a second step. It must do so
   * before it appends or leads.
   */
  private void checkHighWatermark() {
    long before = highWatermark;
    highWatermark = replica.highWatermark();
    long end = stored.state().endOffset();
    boolean isTruncating =
        end == loadedEnd && highWatermark == before && role instanceof Role.Follower;
    if (highWatermark > end && !isTruncating) {
      throw violation(
          "the high watermark is beyond the log end",
          "%s is above %s".formatted(highWatermark, end));
    }
    long durableEnd = replica.view().acknowledgedEnd();
    if (highWatermark > Math.max(before, durableEnd)) {
      throw violation(
          "the high watermark is beyond the durable log end",
          "it rose to %s, above %s".formatted(highWatermark, durableEnd));
    }
  }

  private void checkStableOffset() {
    require(
        "the last stable offset differs from the log",
        rebuilt.compareStableOffset(
            replica.lastStableOffset(), highWatermark, stored.state().startOffset(), loadedEnd));
  }

  private void require(String rule, Optional<String> difference) {
    if (difference.isPresent()) {
      throw violation(rule, difference.get());
    }
  }

  AssertionError violation(String rule, String detail) {
    return new AssertionError(
        "%s: %s on node %s, which %s and has the offsets %s to %s: %s"
            .formatted(
                rule,
                replica.id().topicPartition(),
                node,
                role.describe(),
                stored.state().startOffset(),
                stored.state().endOffset(),
                detail));
  }
}
