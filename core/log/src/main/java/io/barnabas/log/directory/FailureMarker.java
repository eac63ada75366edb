package io.barnabas.log.directory;

import io.barnabas.world.Disk;
import java.io.IOException;
import java.nio.file.Path;

/**
 * A file that exists from a failure of the directory until its next clean stop. After a failed
 * fsync the bytes are readable in the page cache, but the system may never write them to disk. A
 * recovery that finds the file therefore rewrites the end of each log first.
 *
 * <p>The file is not fsynced: a power loss that takes it takes the page cache, too.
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

  /** Whether the file existed at the start. */
  public boolean isFound() {
    return found;
  }

  public void set() throws IOException {
    disk.openForAppend(file).close();
  }

  /** Removes the file, once all logs are on disk. */
  public void clear() throws IOException {
    disk.delete(file);
  }
}
