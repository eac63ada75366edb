package io.barnabas.clusters.simulation.invariants;

import io.barnabas.metadata.PartitionImage;
import io.barnabas.replica.isr.Role;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/** The open replicas of one partition, and the invariants between them. */
final class WatchedPartition {
  /** The injected fault that may have removed records from a replica before it was opened. */
  enum Loss {
    NONE,
    /** A power loss, in a topic that acknowledges records before it fsyncs them. */
    UNFLUSHED_END,
    /** Damage to any of its files. */
    DAMAGE
  }

  /** How far a replica has been checked. */
  private static final class Progress {
    final WatchedReplica replica;
    final Loss loss;

    /** Whether the controller may count it as in sync only because of its state before the loss. */
    boolean isExcused;

    /** Damage to closed segments shows only when they are read. They end at this offset. */
    long unreadEnd;

    /** Its batches below this offset are committed ones. */
    long agreedEnd;

    /** It has all committed batches below this offset. */
    long completeEnd;

    /** Its leader epoch when its batches were last compared with the committed ones. */
    int comparedInEpoch;

    Progress(WatchedReplica replica, Loss loss) {
      this.replica = replica;
      this.loss = loss;
      comparedInEpoch = replica.role().leaderEpoch();
      isExcused = loss != Loss.NONE;
      unreadEnd = loss == Loss.DAMAGE ? Long.MAX_VALUE : 0;
    }
  }

  private final BooleanSupplier acceptsLosses;
  private final Map<Integer, Progress> replicas = new TreeMap<>();
  private final List<CommittedLog> committed = new ArrayList<>(List.of(new CommittedLog(0)));
  private Optional<PartitionImage> metadata = Optional.empty();

  /** A node can act on a change of the metadata a moment before the change is reported here. */
  private int newestPartitionEpoch;

  /** Whether a fault may have shortened any replica, also one that is closed now. */
  private boolean mayHaveShortened;

  /** Compaction may have removed batches below this offset. It never changes an active segment. */
  private long compactableEnd;

  /**
   * Has no replica yet.
   *
   * @param acceptsLosses whether the topic's user has accepted that injected faults lose records
   */
  WatchedPartition(BooleanSupplier acceptsLosses) {
    this.acceptsLosses = acceptsLosses;
  }

  void opened(WatchedReplica replica, Loss loss) {
    replicas.put(replica.node(), new Progress(replica, loss));
    mayHaveShortened |= loss != Loss.NONE;
  }

  void closed(WatchedReplica replica) {
    replicas.values().removeIf(each -> each.replica.equals(replica));
  }

  /** Notes that the replica's present files are the reason why it is in the ISR. */
  void joinedIsr(int node) {
    Progress progress = replicas.get(node);
    if (progress != null) {
      progress.isExcused = false;
    }
  }

  /** Notes that the leaders from an epoch on need not have the records committed before it. */
  void mayLoseRecordsIn(int leaderEpoch) {
    committed.add(new CommittedLog(leaderEpoch));
    for (Progress each : replicas.values()) {
      each.agreedEnd = 0;
      each.completeEnd = 0;
    }
  }

  void changed(PartitionImage newer) {
    if (metadata.filter(older -> replacesShortened(older, newer)).isPresent()) {
      mayLoseRecordsIn(newer.leaderEpoch());
    }
    metadata = Optional.of(newer);
    checkInSync();
  }

  /**
   * Whether a replica that was out of sync has won a comparison, because accepted faults had
   * shortened the candidates that reported. It has more records than they, but need not have all. A
   * candidate that has continued such a shortened log is closed once a follower proves the loss.
   */
  private boolean replacesShortened(PartitionImage older, PartitionImage newer) {
    List<Integer> candidates = Stream.concat(older.isr().stream(), older.elr().stream()).toList();
    Progress winner = replicas.get(newer.leader());
    return winner != null
        && older.leader() == PartitionImage.NO_LEADER
        && !candidates.contains(newer.leader())
        && acceptsLosses.getAsBoolean()
        && ((mayHaveShortened && candidates.stream().anyMatch(older::needsRepair))
            || candidates.stream()
                .map(replicas::get)
                .filter(Objects::nonNull)
                .anyMatch(each -> each.loss != Loss.NONE && logEnd(each) < logEnd(winner)));
  }

  /** Asks the log, because the files of a replica that has just opened are not read yet. */
  private static long logEnd(Progress progress) {
    return progress.replica.replica().log().view().logEndOffset();
  }

  void changed(WatchedReplica replica, WatchedReplica.Change change) {
    Progress progress = replicas.get(replica.node());
    if (progress == null) {
      return;
    }
    long activeBase = replica.stored().state().segments().getLast().baseOffset;
    if (change == WatchedReplica.Change.REWRITTEN) {
      progress.agreedEnd = 0;
      progress.completeEnd = 0;
      progress.unreadEnd = Math.min(progress.unreadEnd, activeBase);
    }
    if (replica.replica().log().config().isCompacted()) {
      compactableEnd = Math.max(compactableEnd, activeBase);
    }
    newestPartitionEpoch = Math.max(newestPartitionEpoch, replica.role().partitionEpoch());
    if (replica.role() instanceof Role.Leader && progress.loss != Loss.NONE) {
      checkLeaderAfterLoss(progress);
    }
    if (!(isLeadersLossUnknown() && acceptsLosses.getAsBoolean())) {
      checkAgreement(progress);
    }
    checkInSync();
  }

  private CommittedLog committedIn(int leaderEpoch) {
    CommittedLog found = committed.getFirst();
    for (CommittedLog each : committed) {
      found = each.firstLeaderEpoch() <= leaderEpoch ? each : found;
    }
    return found;
  }

  /**
   * A replica may not know of its loss, and lead until a follower proves it. Unless the user has
   * accepted losses, its high watermark must not pass a lost batch meanwhile.
   */
  private void checkLeaderAfterLoss(Progress leader) {
    WatchedReplica replica = leader.replica;
    int epoch = replica.role().leaderEpoch();
    boolean isAccepted = acceptsLosses.getAsBoolean();
    Optional<StoredBatch> lost =
        firstMissing(
            replica,
            committedIn(epoch),
            isAccepted ? 0 : Math.max(leader.unreadEnd, leader.completeEnd));
    if (lost.isPresent() && isAccepted) {
      mayLoseRecordsIn(epoch);
    } else if (lost.isPresent() && replica.highWatermark() > lost.get().baseOffset()) {
      throw replica.violation("a leader lacks committed records", lost.get().toString());
    }
  }

  /** Commits the new batches below a replica's high watermark, unless they contradict others. */
  private void checkAgreement(Progress progress) {
    WatchedReplica replica = progress.replica;
    CommittedLog own = committedIn(replica.role().leaderEpoch());
    CommittedLog earlier = committedIn(progress.comparedInEpoch);
    progress.comparedInEpoch = replica.role().leaderEpoch();
    boolean leads = replica.role() instanceof Role.Leader;
    for (StoredBatch batch : replica.stored().from(progress.agreedEnd)) {
      if (batch.lastOffset() >= replica.highWatermark()) {
        return;
      }
      progress.agreedEnd = batch.lastOffset() + 1;
      // A follower keeps the records from before an unclean election until it has compared logs.
      if (batch.isEmpty()
          || own.has(batch)
          || (!leads && committed.stream().anyMatch(each -> each.has(batch)))) {
        continue;
      }
      // Between two looks, a replica can raise its high watermark and then learn of an unclean
      // election. The new leader need not have those batches.
      boolean isOlder = batch.header().partitionLeaderEpoch() < own.firstLeaderEpoch();
      CommittedLog log = !leads && isOlder ? earlier : own;
      Optional<StoredBatch> other = log.overlapping(batch);
      if (other.isPresent()) {
        throw replica.violation(
            "replicas differ below the high watermark",
            "it has %s, but another had %s".formatted(batch, other.get()));
      }
      log.add(batch);
    }
  }

  /** A log is not read during its maintenance, so what a new leader has lost may show late. */
  private boolean isLeadersLossUnknown() {
    Progress leader = metadata.map(partition -> replicas.get(partition.leader())).orElse(null);
    return leader != null
        && leader.loss != Loss.NONE
        && leader.replica.role().leaderEpoch() < metadata.orElseThrow().leaderEpoch();
  }

  /** Any replica in the ISR or the ELR may be elected, so each needs all committed batches. */
  private void checkInSync() {
    if (metadata.isEmpty()
        || metadata.get().partitionEpoch() < newestPartitionEpoch
        || isLeadersLossUnknown()) {
      return;
    }
    PartitionImage partition = metadata.get();
    CommittedLog log = committedIn(partition.leaderEpoch());
    for (Progress each : replicas.values()) {
      WatchedReplica replica = each.replica;
      boolean isInSync = partition.isr().contains(replica.node());
      if ((isInSync || partition.elr().contains(replica.node()))
          && replica.isOpen()
          && replica.isRead()) {
        Optional<StoredBatch> missing =
            firstMissing(replica, log, Math.max(each.unreadEnd, each.completeEnd));
        if (missing.isPresent() && !each.isExcused) {
          throw replica.violation(
              "an %s replica lacks committed records".formatted(isInSync ? "in-sync" : "eligible"),
              "%s; the metadata has %s".formatted(missing.get(), partition));
        }
        each.completeEnd = missing.map(StoredBatch::baseOffset).orElse(log.endOffset());
      }
    }
  }

  private Optional<StoredBatch> firstMissing(WatchedReplica replica, CommittedLog log, long from) {
    StoredLog stored = replica.stored();
    long compactedEnd = Math.min(compactableEnd, stored.state().endOffset());
    for (StoredBatch batch : log.from(Math.max(from, stored.state().startOffset()))) {
      Optional<StoredBatch> own = stored.at(batch.lastOffset()).filter(it -> !it.isEmpty());
      if (!own.map(batch::isCopyOf).orElse(batch.lastOffset() < compactedEnd)) {
        return Optional.of(batch);
      }
    }
    return Optional.empty();
  }
}
