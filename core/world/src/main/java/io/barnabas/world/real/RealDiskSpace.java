package io.barnabas.world.real;

import java.io.File;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Path;

/**
 * The free and total space of a file system.
 *
 * @param usableBytes the bytes that this process may still write
 */
record RealDiskSpace(long usableBytes, long totalBytes) {

  /** Finds the file system of a path. */
  interface Lookup {
    FileStore find(Path path) throws IOException;
  }

  /**
   * Returns the free and total space of the file system that contains a path.
   *
   * @param lookup normally {@code Files.getFileStore}. That fails if no mount point above the path
   *     is visible, as in a chroot whose root is an ordinary directory. The sizes then come from
   *     {@link File}.
   */
  static RealDiskSpace of(Path path, Lookup lookup) throws IOException {
    try {
      FileStore store = lookup.find(path);
      return new RealDiskSpace(store.getUsableSpace(), store.getTotalSpace());
    } catch (IOException e) {
      File file = path.toFile();
      long totalBytes = file.getTotalSpace();
      if (totalBytes == 0) {
        throw e;
      }
      return new RealDiskSpace(file.getUsableSpace(), totalBytes);
    }
  }
}
