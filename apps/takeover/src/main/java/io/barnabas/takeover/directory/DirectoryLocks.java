package io.barnabas.takeover.directory;

import io.barnabas.world.Disk;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Holds the lock files of a node's data directories. Kafka's brokers and Barnabas's nodes lock the
 * same files.
 */
public final class DirectoryLocks implements Closeable {
  static final String FILE = ".lock";

  private final Disk disk;
  private final List<Closeable> held = new ArrayList<>();

  /** The lock files that Kafka did not leave, and that are therefore removed at the end. */
  private final Set<Path> added = new HashSet<>();

  private DirectoryLocks(Disk disk) {
    this.disk = disk;
  }

  /** Returns whether a process holds the lock of any of the data directories. Creates no file. */
  public static boolean isAnyHeld(Disk disk, List<Path> directories) throws IOException {
    for (Path directory : directories) {
      Path file = directory.resolve(FILE);
      if (disk.exists(file)) {
        Optional<Closeable> lock = disk.tryLock(file);
        if (lock.isEmpty()) {
          return true;
        }
        lock.get().close();
      }
    }
    return false;
  }

  /** Locks each of the data directories that exists, and throws if one is in use. */
  public static DirectoryLocks lockAll(Disk disk, List<Path> directories) throws IOException {
    DirectoryLocks locks = new DirectoryLocks(disk);
    try {
      for (Path directory : directories) {
        if (disk.isDirectory(directory)) {
          locks.add(directory);
        }
      }
      return locks;
    } catch (IOException e) {
      locks.close();
      throw e;
    }
  }

  private void add(Path directory) throws IOException {
    Path file = directory.resolve(FILE);
    boolean exists = disk.exists(file);
    held.add(
        disk.tryLock(file)
            .orElseThrow(() ->
                new IOException(
                    directory + " is in use. Stop its Kafka broker or Barnabas node first")));
    if (!exists) {
      added.add(file);
    }
  }

  boolean hadLockFile(Path directory) {
    return !added.contains(directory.resolve(FILE));
  }

  void deleteLockFileOnClose(Path directory) {
    added.add(directory.resolve(FILE));
  }

  @Override
  public void close() throws IOException {
    try {
      for (Path file : added) {
        disk.delete(file);
      }
    } finally {
      for (Closeable lock : held) {
        lock.close();
      }
    }
  }
}
