package io.barnabas.world.real;

import java.io.File;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Path;

/**
 * The size of a file system.
 *
 * @param usableBytes the bytes that this process may still write
 */
record RealDiskSpace(long usableBytes, long totalBytes) {

  /** Finds the file system of a path. */
  interface Lookup {
    FileStore find(Path path) throws IOException;
  }

  /**
   * Asks the file system of a path.
   *
   * @param lookup the JDK's. It fails where no mount point above the path is visible, as in a
   *     chroot whose root is an ordinary directory. {@link File} asks without it.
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
