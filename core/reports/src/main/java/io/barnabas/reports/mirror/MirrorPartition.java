package io.barnabas.reports.mirror;

import java.util.Optional;
import org.apache.kafka.common.Uuid;

/**
 * A mirrored partition that is still read-only (copying or sealed), as its leader sees it.
 *
 * @param lastStableOffset empty if the leader runs an earlier release
 * @param sealedEndOffset the end of the copied records, once the partition is sealed, has no open
 *     transaction and is fully replicated
 * @param copy the state of the copying; empty while the leader has no fetcher for the partition
 */
public record MirrorPartition(
    String topic,
    Uuid topicId,
    int partition,
    int leaderEpoch,
    long logStartOffset,
    long highWatermark,
    long logEndOffset,
    boolean hasOpenTransaction,
    Optional<Long> lastStableOffset,
    Optional<Long> sealedEndOffset,
    Optional<Copy> copy) {
  /**
   * The state of the fetcher that copies a partition from a mirror's source.
   *
   * @param sourceStartOffset the source's log start offset in the last response; -1 before the
   *     first
   * @param sourceEndOffset the source's high watermark in the last response; -1 before the first
   * @param sourceEpoch the highest leader epoch in the fetched batches, appended or not; -1 if none
   * @param copiedBytes the bytes that this leader has copied
   * @param error why the last fetch failed
   * @param mayLackTombstones whether this leader has found gaps in the offsets after a long lag
   * @param stop why the copying has stopped. The active controller reads it here, and stores it in
   *     the metadata
   * @param gap deleted offsets, which the leader skips once the active controller has stored them
   *     in the metadata
   */
  public record Copy(
      long sourceStartOffset,
      long sourceEndOffset,
      int sourceEpoch,
      long lagMs,
      long copiedBytes,
      Optional<String> error,
      boolean mayLackTombstones,
      Optional<Stop> stop,
      Optional<Gap> gap) {}

  /**
   * The offsets that the source deleted before they were copied: from the end of the copy up to the
   * source's log start offset.
   */
  public record Gap(long startOffset, long endOffset) {}

  /**
   * Why the copying of a partition has stopped, with the same fields as the metadata's {@code
   * MirrorStop}.
   */
  public record Stop(String reason, long offset, long sourceOffset) {}

  /**
   * Returns the number of offsets that are readable at the source but not yet in the copy; empty if
   * that is not known.
   */
  public Optional<Long> lagRecords() {
    return copy.filter(each -> each.sourceEndOffset() >= 0)
        .map(each -> Math.max(0, each.sourceEndOffset() - highWatermark));
  }
}
