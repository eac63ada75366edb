package io.barnabas.tiering.state;

import io.barnabas.replica.remote.TieredRange;
import io.barnabas.tiering.format.RemoteSegment;
import io.barnabas.tiering.format.SegmentId;
import java.util.Collection;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/**
 * The committed segments of one partition. They follow each other without gaps. Immutable.
 *
 * @param stored by end offset, including those below the log start that have no tombstone yet
 * @param storedBytes the sum of their sizes
 */
public record TieredLog(Head head, PSortedMap<Long, RemoteSegment> stored, long storedBytes) {
  static final TieredLog EMPTY =
      new TieredLog(new Head(Long.MAX_VALUE, -1, 0, 0), TreePMap.empty(), 0);

  /**
   * The head record of a partition's list of remote segments: the leader that may change the list,
   * and the log start offset.
   *
   * @param firstOffset the last local log start that a leader had beyond the list's end. Uploads
   *     below it may be missing from the list. -1 once the topic is deleted
   * @param session grows with each claim and fence. An upload can be committed only in the session
   *     in which it began
   */
  public record Head(long firstOffset, int leaderEpoch, long session, long startOffset) {
    Head inNextSession(int epoch) {
      return new Head(firstOffset, epoch, session + 1, startOffset);
    }

    Head withFirst(long offset) {
      return new Head(offset, leaderEpoch, session, startOffset);
    }

    Head asDeleted() {
      return withFirst(-1);
    }

    /** Whether a coordinator has seen the topic's deletion. */
    public boolean isDeleted() {
      return firstOffset < 0;
    }

    /**
     * Returns whether the list may have skipped an offset without any deletion having passed it, so
     * that the log start does not prove that its record was deleted.
     */
    public boolean mayHaveSkipped(long offset) {
      return offset < firstOffset && startOffset <= firstOffset;
    }
  }

  /** Returns the segments that end above the log start offset, oldest first. */
  public Collection<RemoteSegment> segments() {
    return stored.tailMap(head.startOffset(), false).values();
  }

  /** The segments that lie wholly below the log start. */
  Collection<RemoteSegment> expiredSegments() {
    return stored.headMap(head.startOffset(), true).values();
  }

  /**
   * Returns whether {@code __remote_segments} has entries of this partition that need tombstones:
   * expired segments, or anything if the partition is no longer tiered.
   */
  public boolean needsPurge(boolean isLive) {
    return isLive ? !expiredSegments().isEmpty() : !equals(EMPTY);
  }

  public TieredRange range() {
    long start = head.startOffset();
    Map.Entry<Long, RemoteSegment> last = stored.floorEntry(Long.MAX_VALUE);
    return last == null || last.getKey() <= start
        ? new TieredRange(start, start, -1)
        : new TieredRange(start, last.getKey(), last.getValue().lastEpoch());
  }

  /** The segment with this id, if it is committed and has records. */
  public Optional<RemoteSegment> segment(SegmentId id) {
    return first(id.baseOffset(), Long.MIN_VALUE).filter(found -> found.id().equals(id));
  }

  /** The first segment that ends above an offset and has a timestamp that is not below this one. */
  Optional<RemoteSegment> first(long offset, long timestampMs) {
    return segmentsEndingAbove(offset)
        .filter(each -> each.maxTimestampMs() >= timestampMs)
        .findFirst();
  }

  /** The segments that have records and end above an offset, oldest first. */
  public Stream<RemoteSegment> segmentsEndingAbove(long offset) {
    return Stream.iterate(
            stored.higherEntry(Math.max(offset, head.startOffset())),
            Objects::nonNull,
            entry -> stored.higherEntry(entry.getKey()))
        .map(Map.Entry::getValue);
  }

  /** Whether no deletion is known to have set the log start, so that older entries may be lost. */
  boolean mayLackOlder() {
    long start = head.startOffset();
    return start > 0
        && head.mayHaveSkipped(start - 1)
        && segmentsEndingAbove(start).limit(1).allMatch(oldest -> oldest.baseOffset() == start);
  }

  public LogSummary summary() {
    return summary(first(0, Long.MIN_VALUE));
  }

  LogSummary summary(Optional<RemoteSegment> found) {
    Collection<RemoteSegment> expired = expiredSegments();
    long expiredBytes = expired.stream().mapToLong(RemoteSegment::sizeBytes).sum();
    return new LogSummary(
        head.session(),
        range(),
        stored.size() - expired.size(),
        storedBytes - expiredBytes,
        found,
        mayLackOlder());
  }

  TieredLog with(Head changed) {
    return new TieredLog(changed, stored, storedBytes);
  }

  TieredLog with(RemoteSegment segment) {
    long otherBytes = without(segment.endOffset()).storedBytes();
    return new TieredLog(
        head, stored.plus(segment.endOffset(), segment), otherBytes + segment.sizeBytes());
  }

  TieredLog without(long endOffset) {
    RemoteSegment gone = stored.get(endOffset);
    return gone == null
        ? this
        : new TieredLog(head, stored.minus(endOffset), storedBytes - gone.sizeBytes());
  }
}
