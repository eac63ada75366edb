package io.barnabas.tiering.backup;

import io.barnabas.coordinator.CoordinatorRecord;
import io.barnabas.coordinator.FieldReader;
import io.barnabas.coordinator.FieldWriter;
import io.barnabas.coordinator.runtime.Coordinator;
import io.barnabas.tiering.format.RemoteSegment;
import io.barnabas.tiering.format.SegmentId;
import io.barnabas.tiering.format.SegmentObjects;
import io.barnabas.tiering.state.LogKey;
import io.barnabas.tiering.state.SegmentRecords;
import io.barnabas.tiering.state.TieredLog;
import io.barnabas.tiering.state.TieredLogs;
import io.barnabas.tiering.upload.UploadIds;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.Uuid;

/**
 * A cluster's list of remote segments as it was last backed up. Segments may have been uploaded and
 * deleted since, so the objects in the bucket decide. The backup adds the log start offsets and the
 * segments in other namespaces, and saves reading most manifests.
 *
 * @param lists the partitions of {@code __remote_segments} whose backups the bucket has
 */
record SegmentsBackup(Backups backups, String namespace, TieredLogs copied, Set<Integer> lists) {

  private static final Comparator<SegmentId> UPLOAD_ORDER =
      Comparator.comparingInt(SegmentId::leaderEpoch)
          .thenComparingLong(SegmentId::baseOffset)
          .thenComparingLong(SegmentId::uploadId);

  /**
   * The segments of a partition, oldest first and without gaps.
   *
   * @param isCutOff whether older segments lie before a missing one
   */
  record Chain(long startOffset, List<RemoteSegment> segments, boolean isCutOff) {
    Optional<RemoteSegment> last() {
      return segments.reversed().stream().findFirst();
    }

    long endOffset() {
      return last().map(RemoteSegment::endOffset).orElse(startOffset);
    }
  }

  static byte[] encode(TieredLogs logs) {
    FieldWriter out = new FieldWriter();
    SegmentRecords.forEach(
        logs, record -> out.compactBytes(record.key()).compactBytes(record.value().orElseThrow()));
    return out.written().array();
  }

  static SegmentsBackup read(Backups backups, String namespace) throws IOException {
    TieredLogs logs = TieredLogs.EMPTY;
    Set<Integer> lists = new HashSet<>();
    for (String key : backups.newestKeys(namespace, Backups.SEGMENTS)) {
      lists.add(Integer.parseInt(Backups.nameIn(key).substring(Backups.SEGMENTS.length())));
      ByteBuffer bytes = ByteBuffer.wrap(backups.read(key));
      FieldReader in = new FieldReader(bytes, 0, 0);
      while (bytes.hasRemaining()) {
        logs =
            SegmentRecords.replay(logs, new CoordinatorRecord(in.bytes(), Optional.of(in.bytes())));
      }
    }
    return new SegmentsBackup(backups, namespace, logs, lists);
  }

  /**
   * Whether the bucket lacks the copy that would list a partition's segments.
   *
   * @param listCount how many copies there should be. If that is unknown, any gap among them counts
   */
  boolean lacksListOf(LogKey key, Optional<Integer> listCount) {
    return listCount
        .map(count -> !lists.contains(Coordinator.partitionOf(key.coordinatorKey(), count)))
        .orElseGet(() -> lists.isEmpty() || Collections.max(lists) >= lists.size());
  }

  /**
   * Lists a partition's uploads in the bucket and chains them into a log. The result also tells
   * which segments are missing.
   */
  MissingSegments inspect(LogKey key) throws IOException {
    TieredLog log = copied.newest(key.topicId(), key.partition());
    Map<SegmentId, FoundUpload> found = uploads(log, key.topicId(), key.partition());
    return new MissingSegments(key, log, found, chain(key, log, completeUploads(found)));
  }

  /** A partition's complete uploads in one namespace, in the order in which they were written. */
  static List<SegmentId> completeUploadsIn(Backups backups, String namespace, LogKey key)
      throws IOException {
    SegmentsBackup none = new SegmentsBackup(backups, namespace, TieredLogs.EMPTY, Set.of());
    return completeUploads(none.uploads(none.copied.get(key), key.topicId(), key.partition()));
  }

  private static List<SegmentId> completeUploads(Map<SegmentId, FoundUpload> found) {
    return found.entrySet().stream()
        .filter(each -> each.getValue().isComplete())
        .map(Map.Entry::getKey)
        .sorted(UPLOAD_ORDER)
        .toList();
  }

  /**
   * Builds a partition's gapless sequence of segments by walking back from the newest upload. Each
   * upload began at the committed end offset, and of the uploads that end there, the committed one
   * has the highest leader epoch.
   */
  private Chain chain(LogKey key, TieredLog log, List<SegmentId> complete) throws IOException {
    long startOffset = log.range().startOffset();
    Deque<RemoteSegment> chain = new ArrayDeque<>();
    List<RemoteSegment> older = new ArrayList<>();
    long lowestEnd = Long.MAX_VALUE;
    for (SegmentId id : complete.reversed()) {
      if (!chain.isEmpty() && id.baseOffset() >= chain.getFirst().baseOffset()) {
        continue;
      }
      Optional<RemoteSegment> known = log.segment(id);
      RemoteSegment segment =
          known.isPresent()
              ? known.get()
              : new SegmentObjects(backups.store()).manifest(id).segment();
      if (known.isEmpty()
          && log.head().mayHaveSkipped(id.baseOffset())
          && UploadIds.mayBelongTo(key, id)
          && log.head().firstOffset() == log.head().startOffset()) {
        // The list has lost entries, and restarted at a local log start, perhaps inside this
        // segment.
        startOffset = Math.min(startOffset, id.baseOffset());
        segment = chain.isEmpty() ? segment : segment.truncatedTo(chain.getFirst().baseOffset());
      }
      if (segment.endOffset() > startOffset && (known.isPresent() || !isWithin(segment, log))) {
        lowestEnd = Math.min(lowestEnd, segment.endOffset());
        if (chain.isEmpty() || segment.endOffset() == chain.getFirst().baseOffset()) {
          chain.addFirst(segment);
          older.clear();
        } else if (known.isPresent() || UploadIds.mayBelongTo(key, id)) {
          older.add(segment);
        }
      }
    }
    // If the list lost entries after this backup, uploads may have restarted inside a segment.
    for (RemoteSegment segment : older) {
      long next = chain.getFirst().baseOffset();
      if (Math.max(startOffset, segment.baseOffset()) < next && segment.endOffset() >= next) {
        chain.addFirst(segment.truncatedTo(next));
      }
    }
    return new Chain(
        chain.isEmpty()
            ? log.range().endOffset()
            : Math.max(startOffset, chain.getFirst().baseOffset()),
        List.copyOf(chain),
        !chain.isEmpty() && lowestEnd < chain.getFirst().baseOffset());
  }

  /**
   * Returns whether the backed-up list already covers a segment's offsets, with other segments and
   * perhaps other records.
   */
  private static boolean isWithin(RemoteSegment segment, TieredLog log) {
    return segment.baseOffset() >= log.range().startOffset()
        && segment.endOffset() <= log.range().endOffset();
  }

  /** The uploads in the source's namespace, and the listed ones in others. */
  private Map<SegmentId, FoundUpload> uploads(TieredLog log, Uuid topicId, int partition)
      throws IOException {
    Set<String> namespaces = new TreeSet<>(Set.of(namespace));
    log.segments().forEach(segment -> namespaces.add(segment.id().namespace()));
    Map<SegmentId, FoundUpload> found = new HashMap<>();
    for (String each : namespaces) {
      backups.forEachKey(
          SegmentId.prefix(each, topicId, partition),
          key ->
              SegmentId.parse(key)
                  .ifPresent(id ->
                      found.put(id, found.getOrDefault(id, FoundUpload.NOTHING).with(id, key))));
    }
    found.keySet().removeIf(id -> !id.namespace().equals(namespace) && log.segment(id).isEmpty());
    return found;
  }
}
