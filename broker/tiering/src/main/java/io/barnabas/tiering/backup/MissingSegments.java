package io.barnabas.tiering.backup;

import io.barnabas.tiering.backup.SegmentsBackup.Chain;
import io.barnabas.tiering.format.RemoteSegment;
import io.barnabas.tiering.format.SegmentId;
import io.barnabas.tiering.state.LogKey;
import io.barnabas.tiering.state.TieredLog;
import io.barnabas.tiering.upload.TotalRetention;
import io.barnabas.tiering.upload.UploadIds;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/**
 * Compares the segments that a restore has chained with those that the source is known to have had.
 *
 * @param copied the partition's list in the source's last backup
 */
record MissingSegments(
    LogKey key, TieredLog copied, Map<SegmentId, FoundUpload> found, Chain chain) {
  /**
   * The approximate number of local segments that were not uploaded, which the source's retention
   * by size also counted.
   */
  private static final int UNKNOWN_SEGMENTS = 2;

  /** Whether the bucket has neither an entry nor a complete upload of the partition. */
  boolean isUnknown() {
    return copied.head().leaderEpoch() < 0 && chain.segments().isEmpty();
  }

  /**
   * Returns sentences for the operator on which of a partition's records could not be restored, or
   * none if it is complete.
   */
  List<String> describeMissing(TopicPartition partition, TotalRetention retention, long nowMs) {
    List<String> sentences = new ArrayList<>();
    long start = chain.startOffset();
    if (chain.isCutOff() || lacksOlderSegments(retention, nowMs)) {
      sentences.add(
          "%s is NOT restored below offset %s: objects of the segment before it are missing."
              .formatted(partition, start));
    } else if (start > 0 && copied.head().leaderEpoch() < 0) {
      sentences.add(
          "%s is NOT restored below offset %s: no backup tells where it began."
              .formatted(partition, start));
    }
    if (listedSegments().anyMatch(it -> it.endOffset() > chain.endOffset())
        || brokenUploads().anyMatch(id -> id.baseOffset() >= chain.endOffset())) {
      sentences.add(
          ("%s is NOT restored from offset %s on: objects of later segments are missing. New"
                  + " records reuse those offsets.")
              .formatted(partition, chain.endOffset()));
    }
    return sentences;
  }

  /**
   * Returns whether segments before the restored ones are missing that retention does not explain.
   * A segment that may have expired is not missing. If its records are still in the bucket, as
   * after an interrupted deletion, it must have expired for certain.
   */
  private boolean lacksOlderSegments(TotalRetention retention, long nowMs) {
    long largestBytes =
        Stream.concat(listedSegments(), chain.segments().stream())
            .mapToLong(RemoteSegment::sizeBytes)
            .max()
            .orElse(0);
    long newerBytes = chain.segments().stream().mapToLong(RemoteSegment::sizeBytes).sum();
    long unknownBytes = UNKNOWN_SEGMENTS * largestBytes;
    return listedSegments()
            .filter(it -> it.endOffset() <= chain.startOffset())
            .anyMatch(it -> {
              boolean hasLog = found.getOrDefault(it.id(), FoundUpload.NOTHING).hasLog();
              return !retention.hasExpired(it, newerBytes + (hasLog ? 0 : unknownBytes), nowMs);
            })
        || brokenUploads()
            .map(SegmentId::baseOffset)
            .anyMatch(base -> base >= copied.range().endOffset() && base < chain.startOffset());
  }

  private Stream<RemoteSegment> listedSegments() {
    return copied.segments().stream().filter(it -> UploadIds.mayBelongTo(key, it.id()));
  }

  private Stream<SegmentId> brokenUploads() {
    return found.entrySet().stream()
        .filter(each -> each.getValue().isBroken() && UploadIds.mayBelongTo(key, each.getKey()))
        .map(Map.Entry::getKey);
  }
}
