package io.barnabas.reports.mirror;

import java.util.Optional;
import org.apache.kafka.common.Uuid;

/**
 * A copying or sealed partition, as its leader sees it.
 *
 * @param lastStableOffset empty if the leader is of an earlier release
 * @param sealedEndOffset the end of the copied records, once the partition is sealed, has no open
 *     transaction and is wholly replicated
 * @param copy empty while the leader has no fetcher for it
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
   * What the fetcher knows.
   *
   * @param sourceStartOffset as of the last response; -1 before the first
   * @param sourceEndOffset the source's high watermark, likewise
   * @param sourceEpoch the highest leader epoch in the fetched batches, appended or not; -1 if none
   * @param copiedBytes by this leader
   * @param error why the last fetch failed
   * @param mayLackTombstones whether this leader has found gaps after a long lag
   * @param stop the active controller reads it here, and stores it in the metadata
   * @param gap the leader skips it once the active controller has stored it in the metadata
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

  /** The offsets from the end of the copy up to the source's log start offset. */
  public record Gap(long startOffset, long endOffset) {}

  /** The fields of the metadata's {@code MirrorStop}. */
  public record Stop(String reason, long offset, long sourceOffset) {}

  /** The offsets that are readable at the source and not here; empty if that is not known. */
  public Optional<Long> lagRecords() {
    return copy.filter(each -> each.sourceEndOffset() >= 0)
        .map(each -> Math.max(0, each.sourceEndOffset() - highWatermark));
  }
}
