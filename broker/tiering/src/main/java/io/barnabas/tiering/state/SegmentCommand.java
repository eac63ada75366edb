package io.barnabas.tiering.state;

import io.barnabas.tiering.format.RemoteSegment;
import java.util.List;

/** A command that changes one partition's list of remote segments, its {@link TieredLog}. */
public sealed interface SegmentCommand {
  LogKey key();

  /**
   * Begins a leader's session. No upload that began earlier can be committed afterwards.
   *
   * @param knownEnd the end offset that this leader has last learned; -1 at its first claim
   */
  record Claim(LogKey key, int leaderEpoch, long localStart, long knownEnd)
      implements SegmentCommand {}

  /**
   * Adds completely uploaded segments to a partition's list. The first must begin at the list's end
   * offset.
   */
  record Append(LogKey key, long session, List<RemoteSegment> segments) implements SegmentCommand {}

  /**
   * Raises a tiered partition's log start, which deletes the records below the offset. It may lie
   * above the end of the remote segments.
   */
  record RaiseStart(LogKey key, int leaderEpoch, long offset) implements SegmentCommand {}

  /**
   * Commits segments before the first listed one, and lowers the log start to them. It also states
   * that no entry is missing from the log start on, so it may have no segments.
   */
  record Relist(LogKey key, int leaderEpoch, List<RemoteSegment> segments)
      implements SegmentCommand {}

  /**
   * Ends the current upload session of the partition's present generation, so that no upload begun
   * earlier can be committed. The leader epoch stays the same.
   */
  record Fence(LogKey key) implements SegmentCommand {}

  /** Records that a topic, which the metadata lacks, was seen to be deleted. */
  record MarkDeleted(LogKey key) implements SegmentCommand {}

  /**
   * Writes a limited number of tombstones for a partition's expired segments, or for all its
   * entries if it is deleted or no longer tiered.
   */
  record Purge(LogKey key) implements SegmentCommand {}
}
