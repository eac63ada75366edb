package io.barnabas.tiering.state;

import io.barnabas.tiering.format.RemoteSegment;
import java.util.List;

/** A change of one {@link TieredLog}. */
public sealed interface SegmentCommand {
  LogKey key();

  /**
   * Begins a leader's session. No upload that began earlier can be committed afterwards.
   *
   * @param knownEnd the end offset that this leader has last learned; -1 at its first claim
   */
  record Claim(LogKey key, int leaderEpoch, long localStart, long knownEnd)
      implements SegmentCommand {}

  /** Commits segments whose objects are complete. The first must begin at the log's end. */
  record Append(LogKey key, long session, List<RemoteSegment> segments) implements SegmentCommand {}

  /** Deletes the records below an offset, which may lie above the log's end. */
  record RaiseStart(LogKey key, int leaderEpoch, long offset) implements SegmentCommand {}

  /**
   * Commits segments before the first listed one, and lowers the log start to them. It also states
   * that no entry is missing from the log start on, so it may have no segments.
   */
  record Relist(LogKey key, int leaderEpoch, List<RemoteSegment> segments)
      implements SegmentCommand {}

  /** Ends the session of the partition's present generation, and leaves its leader. */
  record Fence(LogKey key) implements SegmentCommand {}

  /** Records that a topic, which the metadata lacks, was seen to be deleted. */
  record MarkDeleted(LogKey key) implements SegmentCommand {}

  /** Writes some of the tombstones for expired segments, or for a key that is not live. */
  record Purge(LogKey key) implements SegmentCommand {}
}
