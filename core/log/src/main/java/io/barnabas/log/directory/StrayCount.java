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
 * Counts the stray folders of a data directory, and notices when the operator removes them. Only
 * the housekeeper's thread may count. The other methods are thread-safe.
 */
public final class StrayCount {
  private static final Logger LOG = LoggerFactory.getLogger(StrayCount.class);
  private static final int MAX_NAMED = 3;

  /**
   * The number and total size of the stray folders, whose partitions the metadata did not assign to
   * this node at startup.
   *
   * @param some the first few folders, by name
   */
  public record Strays(int folders, long bytes, List<Path> some) {}

  private final Disk disk;
  private final PartitionFolders folders;
  private final AtomicBoolean mayHaveMore = new AtomicBoolean(true);
  private volatile Strays lastCount = new Strays(0, 0, List.of());

  public StrayCount(Disk disk, Path directory) {
    this.disk = disk;
    folders = new PartitionFolders(disk, directory);
  }

  public void onStrayAdded() {
    mayHaveMore.set(true);
  }

  /** Returns the stray folders as of the last count. */
  public Strays lastCount() {
    return lastCount;
  }

  /**
   * Updates the count of stray folders. It does not read the disk if there were none and none was
   * added.
   */
  public void recount() throws IOException {
    boolean isNew = mayHaveMore.getAndSet(false);
    if (!isNew && lastCount.folders() == 0) {
      return;
    }
    try {
      List<Path> found = folders.listStrayFolders();
      if (isNew || found.size() != lastCount.folders()) {
        lastCount =
            new Strays(found.size(), totalBytes(found), found.stream().limit(MAX_NAMED).toList());
      }
    } catch (IOException e) {
      mayHaveMore.set(true);
      throw e;
    }
  }

  private long totalBytes(List<Path> strays) throws IOException {
    long bytes = 0;
    for (Path folder : strays) {
      try {
        for (Path name : disk.list(folder)) {
          bytes += disk.size(folder.resolve(name));
        }
      } catch (NoSuchFileException | NotDirectoryException | AccessDeniedException e) {
        // The folder is being removed, or belongs to another user. That must not fail the data
        // directory.
        LOG.info("The size of {} is not known: {}", folder, e.toString());
      }
    }
    return bytes;
  }
}
