package io.barnabas.replica;

import io.barnabas.log.LogView;
import io.barnabas.log.PartitionLog;
import io.barnabas.log.batch.BatchFormat;
import io.barnabas.log.batch.MirroredBatches;
import io.barnabas.log.batch.Origin;
import io.barnabas.log.partition.AppendContext;
import io.barnabas.log.partition.Appended;
import io.barnabas.log.partition.TransactionEnd;
import io.barnabas.log.producer.ActiveProducer;
import io.barnabas.log.segment.LeaderEpoch;
import io.barnabas.metadata.MirrorTopic.Phase;
import io.barnabas.replica.isr.Role;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;

/**
 * A replica as the target of a mirror. Its changes throw an {@link ApiException} unless this node
 * leads in the given epoch. One platform thread at a time may make them.
 */
public final class MirrorReplica {
  private final Replica replica;
  private final PartitionLog log;

  MirrorReplica(Replica replica) {
    this.replica = replica;
    log = replica.log();
  }

  /** Whether the topic refuses producers, in any role of this node. */
  public boolean isMirrored() {
    return replica.replication().mode().isMirrored();
  }

  /** Whether this node leads, and takes batches from neither the source nor producers. */
  public boolean isSealed() {
    return replica.isLeader() && isIn(Phase.SEALED);
  }

  private boolean isIn(Phase phase) {
    return replica.replication().mode().mirrorPhase().equals(Optional.of(phase));
  }

  private Role.Leader leader(int leaderEpoch, Phase phase) {
    Role.Leader leader = replica.roles().leader(OptionalInt.of(leaderEpoch));
    if (!isIn(phase)) {
      throw ReplicaErrors.notLeader(log.id());
    }
    return leader;
  }

  /** The leader epoch in the last copied batch, if the log knows one. */
  public OptionalInt lastSourceEpoch() {
    int epoch = log.latestEpoch().value();
    return epoch < 0 ? OptionalInt.empty() : OptionalInt.of(epoch);
  }

  /**
   * Appends whole batches of the source at their own offsets. The caller then calls {@link
   * AppendTicket#makeSafe}.
   *
   * @throws ApiException also as {@link MirroredBatches#prepare}, and as an append with acks=all
   */
  public AppendTicket append(ByteBuffer batches, int leaderEpoch) {
    return replica.write(
        leader(leaderEpoch, Phase.COPYING), Acks.ALL, _ -> write(batches, leaderEpoch));
  }

  private Appended write(ByteBuffer fetched, int leaderEpoch) throws IOException {
    LogView view = log.view();
    long end = view.logEndOffset();
    ByteBuffer batches =
        MirroredBatches.prepare(
            fetched, end, log.latestEpoch().value(), LeaderEpoch.firstOfEra(leaderEpoch));
    AppendContext context = AppendContext.unflushed(leaderEpoch, Origin.FOLLOWER);
    int at = batches.position();
    boolean startsInsideBatch =
        view.logStartOffset() == end
            && batches.hasRemaining()
            && BatchFormat.baseOffset(batches, at) < end
            && BatchFormat.lastOffset(batches, at) >= end;
    if (startsInsideBatch) {
      restartAt(BatchFormat.baseOffset(batches, at), leaderEpoch);
    }
    return log.append(batches, context);
  }

  /** Drops all records, and continues at an offset above the log end. */
  public void startAt(long offset, int leaderEpoch) {
    leader(leaderEpoch, Phase.COPYING);
    try {
      if (offset > log.view().logEndOffset()) {
        restartAt(offset, leaderEpoch);
      }
    } catch (IOException e) {
      throw ReplicaErrors.storage(log.id(), e);
    }
  }

  private void restartAt(long offset, int leaderEpoch) throws IOException {
    // Also noted beforehand, because the log shows its new end while it still writes to the disk.
    replica.replication().appended();
    log.truncateFullyAndStartAt(offset, leaderEpoch);
    replica.replication().truncated();
    // The log end has moved, so idle followers lag from now on, not since their last fetch.
    replica.replication().appended();
    replica.replication().wakeListeners();
  }

  /**
   * Raises the log start toward the source's, at most to the last stable offset. Does not wait, so
   * the caller repeats it while the start is lower.
   */
  public void raiseStart(long sourceLogStart, int leaderEpoch) {
    replica.roles().leader(OptionalInt.of(leaderEpoch));
    // A restarted or new replica may not know a transaction below its log start. As the leader, it
    // would not abort that at a promotion, and the others would keep it open forever.
    long start = Math.min(sourceLogStart, replica.lastStableOffset());
    if (!isMirrored() || start <= replica.view().logStartOffset()) {
      return;
    }
    if (replica.tiering().isEnabled()) {
      replica.tiering().raiseStartSoon(leaderEpoch, start);
    } else {
      log.raiseStart(start);
      replica.replication().wakeListeners();
    }
  }

  /** The producers with an open transaction, the oldest first. */
  public List<ActiveProducer> openTransactions() {
    return log.producers().stream()
        .filter(producer -> producer.currentTxnStartOffset() >= 0)
        .sorted(Comparator.comparingLong(ActiveProducer::currentTxnStartOffset))
        .toList();
  }

  /** Aborts the open transactions of a sealed partition, and returns them. */
  public List<ActiveProducer> abortOpenTransactions(int leaderEpoch) {
    Role.Leader leader = leader(leaderEpoch, Phase.SEALED);
    List<ActiveProducer> open = openTransactions();
    for (ActiveProducer each : open) {
      TransactionEnd abort =
          new TransactionEnd(
              each.producerId(),
              each.producerEpoch(),
              Math.max(0, each.coordinatorEpoch()),
              false,
              0);
      replica.write(leader, Acks.ALL, epoch -> log.endTransaction(abort, epoch)).makeSafe();
    }
    return open;
  }

  /**
   * The offset behind the copied records, once this sealed leader's whole log is replicated and has
   * no open transaction.
   */
  public OptionalLong sealedEnd() {
    if (!isSealed()) {
      return OptionalLong.empty();
    }
    // The change of role fences the last append of the copying epoch.
    int leaderEpoch = replica.replication().roleAfterChange().leaderEpoch();
    long end = log.view().logEndOffset();
    if (replica.highWatermark() < end || !openTransactions().isEmpty()) {
      return OptionalLong.empty();
    }
    long markers = log.endOffsetForEpoch(LeaderEpoch.firstOfEra(leaderEpoch) - 1).endOffset();
    return isSealed() && replica.leadsIn(leaderEpoch) && end == log.view().logEndOffset()
        ? OptionalLong.of(markers < 0 ? end : markers)
        : OptionalLong.empty();
  }
}
