package io.barnabas.log.directory;

import io.barnabas.world.Disk;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Counts the strays of a data directory, and notices when the operator removes them. Only the
 * housekeeper's thread may count; the rest is thread-safe.
 */
public final class StrayCount {
  private static final Logger LOG = LoggerFactory.getLogger(StrayCount.class);
  private static final int MOST_NAMED = 3;

  /**
   * The folders of partitions that the cluster did not have on this node when it started.
   *
   * @param some the first by name
   */
  public record Strays(int folders, long bytes, List<Path> some) {}

  private final Disk disk;
  private final PartitionFolders folders;
  private final AtomicBoolean mayHaveMore = new AtomicBoolean(true);
  private volatile Strays last = new Strays(0, 0, List.of());

  /** Reads nothing yet. */
  public StrayCount(Disk disk, Path directory) {
    this.disk = disk;
    folders = new PartitionFolders(disk, directory);
  }

  public void added() {
    mayHaveMore.set(true);
  }

  /** As of the last count. */
  public Strays last() {
    return last;
  }

  /** Leaves the disk alone while there are none. */
  public void count() throws IOException {
    boolean isNew = mayHaveMore.getAndSet(false);
    if (!isNew && last.folders() == 0) {
      return;
    }
    try {
      List<Path> found = folders.strays();
      if (isNew || found.size() != last.folders()) {
        last = new Strays(found.size(), bytes(found), found.stream().limit(MOST_NAMED).toList());
      }
    } catch (IOException e) {
      mayHaveMore.set(true);
      throw e;
    }
  }

  private long bytes(List<Path> strays) throws IOException {
    long bytes = 0;
    for (Path folder : strays) {
      try {
        for (Path name : disk.list(folder)) {
          bytes += disk.size(folder.resolve(name));
        }
      } catch (NoSuchFileException | NotDirectoryException | AccessDeniedException e) {
        // It is being removed, or is not the node's own. That must not fail the data directory.
        LOG.info("The size of {} is not known: {}", folder, e.toString());
      }
    }
    return bytes;
  }
}
