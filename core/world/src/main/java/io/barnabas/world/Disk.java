package io.barnabas.world;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Files and directories. Safe for use by any thread.
 *
 * <p>A change survives a crash only once it was fsynced. {@link DiskFile#fsync} fsyncs a file's
 * content. {@link #fsyncDirectory} fsyncs the creation, removal and renaming of the entries in a
 * directory.
 *
 * <p>Methods that open or create a file throw {@link TooManyFilesException} if a limit on files is
 * the only obstacle. Writes to a {@link DiskFile} throw {@link DiskFile.DiskFullException} if they
 * lack space.
 */
public interface Disk {
  DiskFile openForRead(Path path) throws IOException;

  /** Opens a file for reading and appending. Creates an empty one if it does not exist. */
  DiskFile openForAppend(Path path) throws IOException;

  /**
   * Opens a file whose writes are on the disk when they return. If it does not exist, it is created
   * with this length and full of zeros, and survives a crash from then on.
   *
   * @param bytes a multiple of {@link WriteThroughFile#BLOCK_BYTES}
   */
  WriteThroughFile openWriteThrough(Path path, int bytes) throws IOException;

  /** Creates a directory with its missing parents, and fsyncs them. */
  void createDirectories(Path path) throws IOException;

  /**
   * Returns the names of a directory's entries, sorted and without the directory's own path.
   *
   * @throws java.nio.file.NoSuchFileException if the directory does not exist
   */
  List<Path> list(Path directory) throws IOException;

  /**
   * Returns whether a file or directory exists. Unlike {@code Files.exists}, this method and {@link
   * #isDirectory} throw after an I/O error instead of returning false.
   */
  boolean exists(Path path) throws IOException;

  boolean isDirectory(Path path) throws IOException;

  boolean isSymbolicLink(Path path) throws IOException;

  /**
   * Returns the absolute path with all symbolic links resolved. The last elements of the path need
   * not exist, and are then kept as they are. The default implementation is for a disk without
   * symbolic links.
   */
  default Path realPath(Path path) throws IOException {
    return path.toAbsolutePath().normalize();
  }

  /**
   * Returns the mount point of the file system that contains the path, or that would contain it
   * once it is created.
   */
  Path mountPoint(Path path) throws IOException;

  /** Whether this process may write to a file or a directory. */
  boolean isWritable(Path path) throws IOException;

  long size(Path path) throws IOException;

  /** When a file was last changed, in milliseconds since 1970-01-01 UTC. */
  long lastModifiedMillis(Path path) throws IOException;

  /**
   * Sets a file's modification time, in milliseconds since 1970-01-01 UTC. A file that replaces
   * another one can keep its age this way.
   */
  void setLastModifiedMillis(Path path, long millis) throws IOException;

  /** Renames a file or directory atomically. An existing file with the new name is replaced. */
  void rename(Path from, Path to) throws IOException;

  /**
   * Creates a hard link to a file, or a copy if the file system has no hard links. The new name
   * must not exist yet. A write through one name never shows under the other, because a file opened
   * with {@link #openForAppend} is copied before its first change if it has several names.
   */
  void link(Path existing, Path link) throws IOException;

  /**
   * Returns whether {@link #link} would create a hard link to this file instead of a copy. It finds
   * out by creating a temporary link in the file's directory and removing it again.
   */
  boolean canHardLink(Path existing) throws IOException;

  /** Removes a file or an empty directory, if it exists. */
  void delete(Path path) throws IOException;

  /**
   * Fsyncs a directory, so that the earlier creations, removals and renames of its entries survive
   * a crash.
   */
  void fsyncDirectory(Path directory) throws IOException;

  /** Opens a directory for a sequence of changes and fsyncs that must not stop half-way. */
  OpenDirectory openDirectory(Path directory) throws IOException;

  /**
   * A directory that holds its file descriptor until it is closed. Its fsyncs therefore succeed
   * even if the process reaches its limit of open files meanwhile.
   */
  interface OpenDirectory extends Closeable {
    /** Does the same as {@link Disk#fsyncDirectory}. */
    void fsync() throws IOException;
  }

  /** Returns the free space in bytes that this process may use on the file system of the path. */
  long usableBytes(Path path) throws IOException;

  long totalBytes(Path path) throws IOException;

  /**
   * Whether native libraries can be loaded from a directory: it exists, is writable, and is not
   * mounted noexec.
   */
  boolean canLoadLibrariesFrom(Path directory);

  /**
   * Locks a file against other processes and other callers in this process. Creates it if it does
   * not exist. Closing the result, or the end of the process, releases the lock.
   *
   * @return empty if the file is locked already
   */
  Optional<Closeable> tryLock(Path path) throws IOException;

  /** Reads the whole content of a small file into a heap buffer. */
  static ByteBuffer read(Disk disk, Path path) throws IOException {
    try (DiskFile file = disk.openForRead(path)) {
      ByteBuffer content = ByteBuffer.allocate(Math.toIntExact(file.size()));
      file.read(content, 0);
      return content.flip();
    }
  }

  /** Deletes a directory and the files in it, if it exists. */
  static void deleteWithFiles(Disk disk, Path directory) throws IOException {
    if (disk.exists(directory)) {
      for (Path name : disk.list(directory)) {
        disk.delete(directory.resolve(name));
      }
      disk.delete(directory);
    }
  }
}
