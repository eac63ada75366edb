package io.barnabas.tiering.backup;

import io.barnabas.metadata.RemoteSegmentsTopic;
import io.barnabas.tiering.format.CorruptObjectException;
import io.barnabas.tiering.format.RemoteSegment;
import io.barnabas.tiering.format.SegmentId;
import io.barnabas.tiering.format.SegmentObjects;
import io.barnabas.tiering.state.LogKey;
import io.barnabas.tiering.state.Namespaces;
import io.barnabas.tiering.state.StoreFailures;
import io.barnabas.tiering.state.TieringNode;
import io.barnabas.tiering.upload.UploadFinder;
import io.barnabas.tiering.upload.UploadIds;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds a partition's uploads in the bucket: the cluster's own, and those that it has inherited
 * through a restore.
 */
public record StoredUploads(TieringNode node, Backups backups) implements UploadFinder {
  private static final Logger LOG = LoggerFactory.getLogger(StoredUploads.class);

  @Override
  public List<RemoteSegment> find(LogKey key, long fromOffset, long toOffset) throws IOException {
    String own =
        Namespaces.of(node.image())
            .orElseThrow(() -> new IOException(RemoteSegmentsTopic.NAME + " was deleted"));
    Predicate<SegmentId> isInRange =
        id -> id.baseOffset() >= fromOffset && id.baseOffset() < toOffset;
    List<RemoteSegment> found = new ArrayList<>(restoredSegments(own, key));
    found.removeIf(segment -> !isInRange.test(segment.id()));
    SegmentObjects objects = new SegmentObjects(backups.store());
    for (SegmentId id : SegmentsBackup.completeUploadsIn(backups, own, key)) {
      if (isInRange.test(id) && UploadIds.mayBelongTo(key, id)) {
        try {
          found.add(objects.manifest(id).segment());
        } catch (NoSuchFileException | CorruptObjectException e) {
          LOG.warn("A segment cannot be listed again: {}", StoreFailures.reason(e));
        }
      }
    }
    return found;
  }

  /**
   * Returns the segments that a partition has inherited through a restore. Only a complete restore
   * has recorded where it ended, which is needed because the source may have uploaded more since.
   */
  private List<RemoteSegment> restoredSegments(String own, LogKey key) throws IOException {
    Optional<Ancestry.Adopted> source = Ancestry.of(backups, own).flatMap(Ancestry::adoptable);
    if (source.isEmpty() || key.generation() > 0) {
      return List.of();
    }
    SegmentsBackup backup = SegmentsBackup.read(backups, source.get().namespace());
    return backup.inspect(key).chain().segments().stream()
        .filter(segment -> source.get().covers(segment.id()))
        .toList();
  }
}
