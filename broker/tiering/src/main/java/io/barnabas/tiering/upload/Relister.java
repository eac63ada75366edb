package io.barnabas.tiering.upload;

import io.barnabas.replica.Replica;
import io.barnabas.replica.remote.TieredRange;
import io.barnabas.reports.tiering.RelistRequest;
import io.barnabas.tiering.format.RemoteSegment;
import io.barnabas.tiering.state.LogSummary;
import io.barnabas.tiering.state.SegmentClient;
import io.barnabas.tiering.state.SegmentCommand;
import io.barnabas.tiering.state.StoreFailures;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Gatherers;

/**
 * Adds a partition's segments to {@code __remote_segments} again after that topic has lost their
 * entries. It only fills offsets below the leader's local log, so it never replaces a record. It
 * runs on the uploader thread that has the partition, so no upload or expiry comes between its
 * steps, and each step can be repeated.
 */
record Relister(SegmentUploader uploader, SegmentClient client, UploadFinder finder) {
  private static final int SEGMENTS_PER_COMMAND = 200;

  RelistRequest.Outcome relist(LedPartition partition) throws IOException {
    // An idle leader has not noticed a loss yet.
    uploader.commit(partition, partition.claimCommand());
    uploader.raiseStartToLocalStart(partition);
    long localStart = partition.replica().log().view().logStartOffset();
    TieredRange range = partition.summary().orElseThrow().range();
    List<RemoteSegment> newer = List.of();
    if (!range.isEmpty() && range.endOffset() < localStart) {
      List<RemoteSegment> found = finder.find(partition.key(), range.endOffset(), localStart);
      newer = chain(found, localStart, last -> continuesInLog(last, localStart, partition));
      if (newer.isEmpty() || newer.getFirst().baseOffset() != range.endOffset()) {
        return outcome(partition, 0, localStart, true);
      }
      for (List<RemoteSegment> some : splitForCommands(newer)) {
        long session = partition.summary().orElseThrow().session();
        uploader.commit(partition, new SegmentCommand.Append(partition.key(), session, some));
      }
    }
    return relistOlder(partition, newer.size());
  }

  private RelistRequest.Outcome relistOlder(LedPartition partition, int listed) throws IOException {
    LogSummary log = partition.summary().orElseThrow();
    long start = log.range().startOffset();
    List<RemoteSegment> found =
        log.mayLackOlder() ? finder.find(partition.key(), 0, start) : List.of();
    List<RemoteSegment> older =
        log.range().isEmpty()
            ? chain(found, start, last -> continuesInLog(last, start, partition))
            : chain(found, start, _ -> true).stream().map(each -> each.truncatedTo(start)).toList();
    // The command also tells the sweep that no entry is missing above the log start, so it is sent
    // even if empty.
    for (List<RemoteSegment> some :
        older.isEmpty() ? List.of(older) : splitForCommands(older).reversed()) {
      var command = new SegmentCommand.Relist(partition.key(), partition.leaderEpoch(), some);
      partition.replaceSummary(StoreFailures.await(client.submit(command)));
    }
    long newStart = older.isEmpty() ? start : older.getFirst().baseOffset();
    boolean hasGap = found.stream().anyMatch(each -> each.baseOffset() < newStart);
    return outcome(partition, listed + older.size(), newStart, hasGap);
  }

  /**
   * Selects a gapless sequence of uploads by walking back from an offset for as long as an upload
   * has the preceding record. Of several candidates, the one written last is used. Returns the
   * oldest first, and only the last may end beyond the offset.
   */
  static List<RemoteSegment> chain(
      List<RemoteSegment> uploads, long offset, Predicate<RemoteSegment> mayBeLast) {
    Deque<RemoteSegment> chain = new ArrayDeque<>();
    long next = offset;
    for (RemoteSegment upload : uploads.reversed()) {
      if (upload.baseOffset() < next
          && upload.endOffset() >= next
          && (!chain.isEmpty() || mayBeLast.test(upload))) {
        chain.addFirst(chain.isEmpty() ? upload : upload.truncatedTo(next));
        next = upload.baseOffset();
      }
    }
    return List.copyOf(chain);
  }

  /**
   * Returns whether an upload may be the last listed segment: it ends at the given offset, or the
   * local log has its last batch. A replica that lacks the last listed batch would be truncated
   * fully.
   */
  private static boolean continuesInLog(RemoteSegment last, long offset, LedPartition partition) {
    Replica replica = partition.replica();
    return last.endOffset() == offset
        || (last.endOffset() <= replica.highWatermark()
            && replica.log().epochOf(last.endOffset() - 1).value() == last.lastEpoch());
  }

  private static List<List<RemoteSegment>> splitForCommands(List<RemoteSegment> segments) {
    return segments.stream().gather(Gatherers.windowFixed(SEGMENTS_PER_COMMAND)).toList();
  }

  private static RelistRequest.Outcome outcome(
      LedPartition partition, int segments, long startOffset, boolean hasGap) {
    return new RelistRequest.Outcome(
        partition.replica().id().topic(),
        partition.key().partition(),
        segments,
        startOffset,
        hasGap);
  }
}
