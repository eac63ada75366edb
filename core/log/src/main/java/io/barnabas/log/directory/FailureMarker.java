package io.barnabas.log.directory;

import io.barnabas.world.Disk;
import java.io.IOException;
import java.nio.file.Path;

/**
 * A file that exists from a failure of the directory until its next clean stop. After a failed
 * force the bytes are readable in the system's memory, but the system may never write them to disk.
 * A start that finds the file therefore rewrites the end of each log first.
 *
 * <p>The file is not forced: a power loss that takes it takes the system's memory, too.
 */
public final class FailureMarker {
  private final Disk disk;
  private final Path file;
  private final boolean found;

  /** Looks for the file. */
  public FailureMarker(Disk disk, Path directory) {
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
