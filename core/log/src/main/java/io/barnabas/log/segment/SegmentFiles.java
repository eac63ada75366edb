package io.barnabas.log.segment;

import io.barnabas.world.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Deletes and renames the files that belong to a segment, in an order that is safe in a crash. */
public final class SegmentFiles {
  /**
   * The suffix of the file with the checksums of a segment's index files. Kafka's index formats
   * have no place for them.
   */
  static final String CHECKSUMS = ".checksums";

  /**
   * The suffixes of a segment's files, in the order of their removal. The offset index is removed
   * before the batches, because an index without batches proves a loss. The transaction index is
   * removed after them, because batches without it would seem to have no aborted records.
   */
  private static final List<String> SEGMENT_SUFFIXES =
      List.of(".index", ".timeindex", CHECKSUMS, ".log", ".txnindex");

  private static final List<String> INDEX_SUFFIXES = List.of(".index", ".timeindex", CHECKSUMS);

  private SegmentFiles() {}

  /** Deletes all files of a segment without a delay, one after the other. */
  public static void delete(Disk disk, Path folder, long baseOffset) throws IOException {
    for (String suffix : SEGMENT_SUFFIXES) {
      disk.delete(folder.resolve(Segment.name(baseOffset, suffix)));
    }
  }

  /**
   * Deletes a segment's offset index, time index and checksum files, unless they are empty. Returns
   * whether any file was deleted.
   */
  public static boolean deleteIndexes(Disk disk, Path folder, long baseOffset) throws IOException {
    boolean removed = false;
    for (String suffix : INDEX_SUFFIXES) {
      Path path = folder.resolve(Segment.name(baseOffset, suffix));
      if (disk.exists(path) && disk.size(path) > 0) {
        disk.delete(path);
        removed = true;
      }
    }
    return removed;
  }

  /**
   * Renames a segment's files with the suffix {@code .deleted}, so that they can be removed later.
   */
  public static void markDeleted(Disk disk, Path folder, long baseOffset) throws IOException {
    markDeleted(disk, folder, baseOffset, SEGMENT_SUFFIXES);
  }

  /**
   * Renames the files of a segment that compaction replaces with the suffix {@code .deleted}. Its
   * transaction index stays, because that already belongs to the new segment.
   */
  static void markReplaced(Disk disk, Path folder, long baseOffset) throws IOException {
    markDeleted(disk, folder, baseOffset, List.of(".index", ".timeindex", CHECKSUMS, ".log"));
  }

  private static void markDeleted(Disk disk, Path folder, long baseOffset, List<String> suffixes)
      throws IOException {
    for (String suffix : suffixes) {
      Path path = folder.resolve(Segment.name(baseOffset, suffix));
      if (disk.exists(path)) {
        disk.rename(path, folder.resolve(Segment.name(baseOffset, suffix + ".deleted")));
      }
    }
  }

  /** Deletes the files of a segment that {@link #markDeleted} has renamed. */
  public static void removeDeleted(Disk disk, Path folder, long baseOffset) throws IOException {
    for (String suffix : SEGMENT_SUFFIXES) {
      disk.delete(folder.resolve(Segment.name(baseOffset, suffix + ".deleted")));
    }
  }

  /** Deletes the producer snapshots in a folder whose offsets are below the given offset. */
  public static void deleteSnapshotsBelow(Disk disk, Path folder, long offset) throws IOException {
    String first = Segment.name(offset, ".snapshot");
    for (Path name : disk.list(folder)) {
      if (name.toString().endsWith(".snapshot") && name.toString().compareTo(first) < 0) {
        disk.delete(folder.resolve(name));
      }
    }
  }
}
