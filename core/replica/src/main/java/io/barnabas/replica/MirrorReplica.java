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
import io.barnabas.replica.remote.TieredRange;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;

/**
 * The operations that a mirror performs on a replica of its target topic. Methods that change the
 * log throw an {@link ApiException} unless this node leads the partition in the given leader epoch.
 * Only one platform thread at a time may call them.
 */
public final class MirrorReplica {
  private final Replica replica;
  private final PartitionLog log;

  MirrorReplica(Replica replica) {
    this.replica = replica;
    log = replica.log();
  }

  /**
   * Whether the topic is a mirror that has not been promoted, and so refuses producers. It does not
   * matter whether this node leads.
   */
  public boolean isMirrored() {
    return replica.replication().mode().isMirrored();
  }

  /**
   * Whether this node leads the partition and the mirror is sealed for its promotion. A sealed
   * partition accepts batches from neither the source nor producers.
   */
  public boolean isSealed() {
    return replica.isLeader() && isInPhase(Phase.SEALED);
  }

  private boolean isInPhase(Phase phase) {
    return replica.replication().mode().mirrorPhase().equals(Optional.of(phase));
  }

  private Role.Leader requireLeaderInPhase(int leaderEpoch, Phase phase) {
    Role.Leader leader = replica.roleChecks().requireLeader(OptionalInt.of(leaderEpoch));
    if (!isInPhase(phase)) {
      throw ReplicaErrors.notLeader(log.id());
    }
    return leader;
  }

  /**
   * Returns the source cluster's leader epoch in the last copied batch, if the partition still has
   * that batch. It may be only in tiered storage, and the local log then has no epoch.
   */
  public OptionalInt lastSourceEpoch() {
    int epoch = log.latestEpoch().value();
    TieredRange tiered = replica.tiering().range();
    if (epoch < 0 && !tiered.isEmpty() && tiered.endOffset() == log.view().logEndOffset()) {
      epoch = tiered.lastEpoch();
    }
    return epoch < 0 ? OptionalInt.empty() : OptionalInt.of(epoch);
  }

  /**
   * Returns an offset below which no copied batch has a later leader epoch of the source than the
   * given one. That is the end of the epoch, unless the end may be among the tiered records, whose
   * epochs the local log does not keep. Then it is the partition's log start offset.
   */
  public long knownEndOfSourceEpoch(int epoch) {
    long logEnd = log.view().logEndOffset();
    if (lastSourceEpoch().orElse(-1) <= epoch) {
      return logEnd;
    }
    // This is read first, because local retention may remove epochs at any time.
    long end = log.endOffsetForEpoch(epoch).endOffset();
    long localStart = log.view().logStartOffset();
    int firstLocalEpoch = log.epochOf(localStart).value();
    long start = replica.tiering().startOffset(localStart);
    if (start < localStart && (firstLocalEpoch < 0 || firstLocalEpoch > epoch)) {
      return start;
    }
    return end < 0 ? logEnd : end;
  }

  /**
   * Appends whole batches from the source cluster at their original offsets. The caller must then
   * start the flush with {@link AppendTicket#startFlushAndReplication}.
   *
   * @throws ApiException if {@link MirroredBatches#prepareForAppend} refuses the batches, or for
   *     any reason for which an append with acks=all is refused
   */
  public AppendTicket append(ByteBuffer batches, int leaderEpoch) {
    return replica.write(
        requireLeaderInPhase(leaderEpoch, Phase.COPYING),
        Acks.ALL,
        _ -> write(batches, leaderEpoch));
  }

  private Appended write(ByteBuffer fetched, int leaderEpoch) throws IOException {
    LogView view = log.view();
    long end = view.logEndOffset();
    ByteBuffer batches =
        MirroredBatches.prepareForAppend(
            fetched, end, lastSourceEpoch().orElse(-1), LeaderEpoch.firstOfEra(leaderEpoch));
    AppendContext context = AppendContext.unflushed(leaderEpoch, Origin.FOLLOWER);
    int at = batches.position();
    boolean startsInsideBatch =
        view.logStartOffset() == end
            && batches.hasRemaining()
            && BatchFormat.baseOffset(batches, at) < end
            && BatchFormat.lastOffset(batches, at) >= end;
    if (startsInsideBatch) {
      truncateFullyAndStartAt(BatchFormat.baseOffset(batches, at), leaderEpoch);
    }
    return log.append(batches, context);
  }

  /**
   * Deletes all records and lets the log continue at the given offset. Does nothing unless that
   * offset is above the log end offset.
   */
  public void skipToOffset(long offset, int leaderEpoch) {
    requireLeaderInPhase(leaderEpoch, Phase.COPYING);
    try {
      if (offset > log.view().logEndOffset()) {
        truncateFullyAndStartAt(offset, leaderEpoch);
      }
    } catch (IOException e) {
      throw ReplicaErrors.storageFailure(log.id(), e);
    }
  }

  private void truncateFullyAndStartAt(long offset, int leaderEpoch) throws IOException {
    // Followers' progress is updated before the truncation too, because the log shows its new end
    // while it is still writing to the disk.
    replica.replication().onAppended();
    log.truncateFullyAndStartAt(offset, leaderEpoch);
    replica.replication().onTruncated();
    // The log end offset has moved, so idle followers lag from now on, and not since their last
    // fetch.
    replica.replication().onAppended();
    replica.replication().wakeListeners();
  }

  /**
   * Raises the log start offset toward that of the source partition, but not beyond the last stable
   * offset. For a tiered topic the change is asynchronous, so the caller repeats the call while the
   * start is too low.
   */
  public void raiseLogStart(long sourceLogStart, int leaderEpoch) {
    replica.roleChecks().requireLeader(OptionalInt.of(leaderEpoch));
    // A restarted or new replica may not know of an open transaction below its log start offset. As
    // the leader it would not abort that transaction at a promotion, and the other replicas would
    // keep it open forever.
    long start = Math.min(sourceLogStart, replica.lastStableOffset());
    if (!isMirrored() || start <= replica.view().logStartOffset()) {
      return;
    }
    if (replica.tiering().isEnabled()) {
      replica.tiering().raiseLogStartInBackground(leaderEpoch, start);
    } else {
      log.raiseStartOffset(start);
      replica.replication().wakeListeners();
    }
  }

  /**
   * Returns the producers that have an open transaction in this partition, the oldest transaction
   * first.
   */
  public List<ActiveProducer> openTransactions() {
    return log.producers().stream()
        .filter(producer -> producer.currentTxnStartOffset() >= 0)
        .sorted(Comparator.comparingLong(ActiveProducer::currentTxnStartOffset))
        .toList();
  }

  /**
   * Writes abort markers for all open transactions of a sealed partition, and returns their
   * producers.
   */
  public List<ActiveProducer> abortOpenTransactions(int leaderEpoch) {
    Role.Leader leader = requireLeaderInPhase(leaderEpoch, Phase.SEALED);
    List<ActiveProducer> open = openTransactions();
    for (ActiveProducer each : open) {
      TransactionEnd abort =
          new TransactionEnd(
              each.producerId(),
              each.producerEpoch(),
              Math.max(0, each.coordinatorEpoch()),
              false,
              0);
      replica
          .write(leader, Acks.ALL, epoch -> log.endTransaction(abort, epoch))
          .startFlushAndReplication();
    }
    return open;
  }

  /**
   * Returns the offset after the last record that was copied from the source, not counting the
   * promotion's abort markers. It is empty unless this node leads the sealed partition, the whole
   * log is replicated, and no transaction is open.
   */
  public OptionalLong sealedEndOffset() {
    if (!isSealed()) {
      return OptionalLong.empty();
    }
    // Waiting for a role change in progress ensures that no append of the copying epoch can follow.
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
