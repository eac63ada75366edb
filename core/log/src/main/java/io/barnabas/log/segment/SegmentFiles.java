package io.barnabas.log.segment;

import io.barnabas.world.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** A segment's files by their suffixes. */
public final class SegmentFiles {
  /** The checksums of the index files. Kafka's formats have no place for them. */
  static final String CHECKSUMS = ".checksums";

  /**
   * In the order of their removal. The offset index goes before the data: an index without data
   * means that the data was lost. The transaction index goes after the data: data without one would
   * seem to have no aborted records.
   */
  private static final List<String> OF_DATA =
      List.of(".index", ".timeindex", CHECKSUMS, ".log", ".txnindex");

  private static final List<String> OF_INDEXES = List.of(".index", ".timeindex", CHECKSUMS);

  private SegmentFiles() {}

  /** Removes a segment's files now. */
  public static void delete(Disk disk, Path folder, long baseOffset) throws IOException {
    for (String suffix : OF_DATA) {
      disk.delete(folder.resolve(Segment.name(baseOffset, suffix)));
    }
  }

  /** Removes a segment's index files unless they are empty; whether it removed any. */
  public static boolean deleteIndexes(Disk disk, Path folder, long baseOffset) throws IOException {
    boolean removed = false;
    for (String suffix : OF_INDEXES) {
      Path path = folder.resolve(Segment.name(baseOffset, suffix));
      if (disk.exists(path) && disk.size(path) > 0) {
        disk.delete(path);
        removed = true;
      }
    }
    return removed;
  }

  /** Renames a segment's files, to be removed later. */
  public static void markDeleted(Disk disk, Path folder, long baseOffset) throws IOException {
    markDeleted(disk, folder, baseOffset, OF_DATA);
  }

  /** Marks a segment that is replaced. Its transaction index belongs to the new segment already. */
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

  /** Removes the files that {@link #markDeleted} renamed. */
  public static void removeDeleted(Disk disk, Path folder, long baseOffset) throws IOException {
    for (String suffix : OF_DATA) {
      disk.delete(folder.resolve(Segment.name(baseOffset, suffix + ".deleted")));
    }
  }

  /** Removes the producers' snapshots of offsets below another. */
  public static void deleteSnapshotsBelow(Disk disk, Path folder, long offset) throws IOException {
    String first = Segment.name(offset, ".snapshot");
    for (Path name : disk.list(folder)) {
      if (name.toString().endsWith(".snapshot") && name.toString().compareTo(first) < 0) {
        disk.delete(folder.resolve(name));
      }
    }
  }
}
