package io.barnabas.tiering.state;

import io.barnabas.coordinator.CoordinatorDecision;
import io.barnabas.coordinator.CoordinatorRecord;
import io.barnabas.coordinator.Effect;
import io.barnabas.coordinator.HeapGrowth;
import io.barnabas.coordinator.NamedTopic;
import io.barnabas.coordinator.Producer;
import io.barnabas.coordinator.StateMachine;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.replica.remote.TieredRange;
import io.barnabas.tiering.format.RemoteSegment;
import io.barnabas.tiering.state.SegmentCommand.Append;
import io.barnabas.tiering.state.SegmentCommand.Claim;
import io.barnabas.tiering.state.SegmentCommand.Fence;
import io.barnabas.tiering.state.SegmentCommand.MarkDeleted;
import io.barnabas.tiering.state.SegmentCommand.Purge;
import io.barnabas.tiering.state.SegmentCommand.RaiseStart;
import io.barnabas.tiering.state.SegmentCommand.Relist;
import io.barnabas.tiering.state.TieredLog.Head;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.protocol.Errors;

/**
 * The state machine of the coordinator of remote segments, which decides which uploads are
 * committed. The response to a command is the {@link TieredLog} after it, or an {@link
 * ApiException}. Claims and fences always append a record, whose replication proves that this node
 * is still the coordinator. There are no timers.
 */
final class SegmentMachine implements StateMachine<TieredLogs, SegmentCommand, Object> {
  /** The maximum number of tombstones that one command writes, so that they fit into one batch. */
  private static final int MAX_TOMBSTONES = 2_000;

  @Override
  public CoordinatorDecision<TieredLogs, Object> decide(
      TieredLogs logs, SegmentCommand command, long waiter, ClusterImage image, long nowMs) {
    LogKey named = command.key();
    LogKey key =
        command instanceof Fence ? LogKey.in(image, named.topicId(), named.partition()) : named;
    try {
      List<CoordinatorRecord> records =
          switch (command) {
            case Claim claim -> claim(requireTiered(logs, key, image), claim);
            case Append append -> append(requireTiered(logs, key, image), append);
            case RaiseStart raise -> raiseStart(requireTiered(logs, key, image), raise);
            case Relist relist -> relist(requireTiered(logs, key, image), relist);
            case Fence _ -> fence(key, logs.get(key));
            case MarkDeleted _ -> markDeleted(key, logs.get(key), image);
            case Purge _ -> purge(key, logs.get(key), key.isLiveIn(image));
          };
      TieredLogs after = logs;
      for (CoordinatorRecord record : records) {
        after = replay(after, record);
      }
      return new CoordinatorDecision<>(
          records, after, List.of(new Effect.Response<>(waiter, after.get(key))));
    } catch (ApiException e) {
      return new CoordinatorDecision<>(List.of(), logs, List.of(new Effect.Response<>(waiter, e)));
    }
  }

  private static TieredLog requireTiered(TieredLogs logs, LogKey key, ClusterImage image) {
    if (!key.isLiveIn(image)) {
      throw Errors.UNKNOWN_TOPIC_OR_PARTITION.exception("The partition is not tiered.");
    }
    return logs.get(key);
  }

  private static List<CoordinatorRecord> claim(TieredLog log, Claim claim) {
    Head head = log.head();
    checkEpoch(head, claim.leaderEpoch());
    long endOffset = log.range().endOffset();
    // What a leader has deleted beyond an end that it knew was not meant to stay in the bucket.
    boolean agrees = claim.leaderEpoch() == head.leaderEpoch() && claim.knownEnd() == endOffset;
    if (head.leaderEpoch() < 0 || (claim.localStart() > endOffset && !agrees)) {
      head = head.withFirst(claim.localStart());
    }
    return List.of(SegmentRecords.of(claim.key(), head.inNextSession(claim.leaderEpoch())));
  }

  private static void checkEpoch(Head head, int leaderEpoch) {
    if (leaderEpoch < head.leaderEpoch()) {
      throw Errors.FENCED_LEADER_EPOCH.exception("The partition has a newer leader.");
    }
  }

  private static void checkSession(Head head, long session) {
    if (session != head.session()) {
      throw Errors.FENCED_STATE_EPOCH.exception("A sweep or a new leader has voided the upload.");
    }
  }

  private static List<CoordinatorRecord> append(TieredLog before, Append append) {
    checkSession(before.head(), append.session());
    List<CoordinatorRecord> records = new ArrayList<>();
    TieredLog log = before;
    for (RemoteSegment segment : append.segments()) {
      TieredRange range = log.range();
      // The log start may have moved into the segment, or beyond it, during its upload.
      // It never jumps to a segment: this list may have lost the entries in between.
      boolean follows =
          range.isEmpty()
              ? segment.baseOffset() <= range.endOffset()
              : segment.baseOffset() == range.endOffset();
      if (!follows
          || segment.endOffset() <= segment.baseOffset()
          || !Namespaces.isValid(segment.id().namespace())) {
        throw Errors.INVALID_REQUEST.exception("The segment does not continue the tiered log.");
      }
      log = log.with(segment);
      records.add(SegmentRecords.of(append.key(), segment));
    }
    return records;
  }

  private static List<CoordinatorRecord> raiseStart(TieredLog before, RaiseStart raise) {
    checkEpoch(before.head(), raise.leaderEpoch());
    TieredLog log = startingAt(before, raise.offset());
    List<CoordinatorRecord> records = new ArrayList<>();
    records.add(SegmentRecords.of(raise.key(), log.head()));
    records.addAll(tombstones(raise.key(), log.expiredSegments()));
    return records;
  }

  private static TieredLog startingAt(TieredLog log, long offset) {
    Head head = log.head();
    return log.with(
        new Head(
            head.firstOffset(),
            head.leaderEpoch(),
            head.session(),
            Math.max(head.startOffset(), offset)));
  }

  private static List<CoordinatorRecord> relist(TieredLog log, Relist relist) {
    Head head = log.head();
    checkEpoch(head, relist.leaderEpoch());
    if (log.expiredSegments().size() > MAX_TOMBSTONES) {
      throw Errors.INVALID_REQUEST.exception("The next sweep must first purge expired entries.");
    }
    // Expired entries would count again below a lower log start.
    List<CoordinatorRecord> records =
        new ArrayList<>(tombstones(relist.key(), log.expiredSegments()));
    long start = head.startOffset();
    boolean mayEndLater = log.range().isEmpty();
    for (RemoteSegment segment : relist.segments().reversed()) {
      boolean precedes = mayEndLater ? segment.endOffset() >= start : segment.endOffset() == start;
      if (!log.mayLackOlder()
          || !precedes
          || segment.baseOffset() >= start
          || !Namespaces.isValid(segment.id().namespace())) {
        throw Errors.INVALID_REQUEST.exception("The segment does not precede the tiered log.");
      }
      records.add(SegmentRecords.of(relist.key(), segment));
      start = segment.baseOffset();
      mayEndLater = false;
    }
    long firstOffset = Math.min(head.firstOffset(), start);
    records.add(
        SegmentRecords.of(
            relist.key(), new Head(firstOffset, head.leaderEpoch(), head.session() + 1, start)));
    return records;
  }

  private static List<CoordinatorRecord> fence(LogKey key, TieredLog log) {
    Head head = log.head();
    return List.of(
        log.equals(TieredLog.EMPTY)
            ? SegmentRecords.tombstone(key)
            : SegmentRecords.of(key, head.inNextSession(head.leaderEpoch())));
  }

  private static List<CoordinatorRecord> markDeleted(
      LogKey key, TieredLog log, ClusterImage image) {
    return image.topicById(key.topicId()).isPresent()
        ? List.of()
        : List.of(SegmentRecords.of(key, log.head().asDeleted()));
  }

  private static List<CoordinatorRecord> purge(LogKey key, TieredLog log, boolean isLive) {
    if (isLive) {
      return tombstones(key, log.expiredSegments());
    }
    return log.stored().isEmpty()
        ? List.of(SegmentRecords.tombstone(key))
        : tombstones(key, log.stored().values());
  }

  private static List<CoordinatorRecord> tombstones(
      LogKey key, Collection<RemoteSegment> segments) {
    return segments.stream()
        .limit(MAX_TOMBSTONES)
        .map(segment -> SegmentRecords.tombstone(key, segment))
        .toList();
  }

  @Override
  public TieredLogs initial() {
    return TieredLogs.EMPTY;
  }

  @Override
  public TieredLogs replay(TieredLogs logs, CoordinatorRecord record) {
    return SegmentRecords.replay(logs, record);
  }

  /**
   * Ignores a transactional record, because {@code __remote_segments} takes no part in
   * transactions.
   */
  @Override
  public TieredLogs replay(TieredLogs logs, CoordinatorRecord record, Producer producer) {
    return logs;
  }

  @Override
  public TieredLogs onTransactionEnded(TieredLogs logs, Producer producer, boolean commits) {
    return logs;
  }

  @Override
  public CoordinatorDecision<TieredLogs, Object> onLoaded(
      TieredLogs logs, ClusterImage image, long nowMs) {
    return CoordinatorDecision.nothing(logs);
  }

  /** Does nothing when topics are deleted, because the next sweep purges their entries. */
  @Override
  public CoordinatorDecision<TieredLogs, Object> onTopicsDeleted(
      TieredLogs logs, Set<NamedTopic> topics, long nowMs) {
    return CoordinatorDecision.nothing(logs);
  }

  @Override
  public CoordinatorDecision<TieredLogs, Object> onTimerExpired(
      TieredLogs logs, Object timer, long nowMs) {
    return CoordinatorDecision.nothing(logs);
  }

  @Override
  public long bytes(TieredLogs logs) {
    return logs.heapBytes();
  }

  /**
   * Returns how much heap a command adds, and whether it may be refused for that. Only commands
   * that add segments may be refused, because a leader whose claim is refused would serve no
   * client.
   */
  @Override
  public HeapGrowth growth(SegmentCommand command, TieredLogs before, TieredLogs after) {
    return new HeapGrowth(
        bytes(after) - bytes(before),
        false,
        command instanceof Append || command instanceof Relist);
  }
}
