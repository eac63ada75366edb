package io.barnabas.log.directory;

import io.barnabas.world.Disk;
import java.io.IOException;
import java.nio.file.Path;

/**
 * A marker file that exists from a failure of the data directory until its next clean shutdown.
 * After a failed fsync, bytes are readable in the page cache although they may never reach the
 * disk. A recovery that finds the marker therefore first rewrites the tail of each log.
 *
 * <p>The marker is not fsynced, because a power failure that loses it also empties the page cache.
 */
public final class FailureMarker {
  private final Disk disk;
  private final Path file;
  private final boolean found;

  public FailureMarker(Disk disk, Path directory) throws IOException {
    this.disk = disk;
    file = directory.resolve("failed");
    found = disk.exists(file);
  }

  /** Returns whether the failure marker existed when the data directory was opened. */
  public boolean existedAtStartup() {
    return found;
  }

  public void set() throws IOException {
    disk.openForAppend(file).close();
  }

  /** Deletes the failure marker. All logs must have been fsynced. */
  public void clear() throws IOException {
    disk.delete(file);
  }
}
