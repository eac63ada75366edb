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
   * The names in a directory, sorted.
   *
   * @throws java.nio.file.NoSuchFileException if the directory does not exist
   */
  List<Path> list(Path directory) throws IOException;

  /** Throws if it cannot tell, as after an I/O error. So does {@link #isDirectory}. */
  boolean exists(Path path) throws IOException;

  boolean isDirectory(Path path) throws IOException;

  boolean isSymbolicLink(Path path) throws IOException;

  /**
   * The absolute path without symbolic links. The end of the path need not exist, and then stays as
   * it is. The default is for a disk without links.
   */
  default Path realPath(Path path) throws IOException {
    return path.toAbsolutePath().normalize();
  }

  /** The top directory of the file system that a path is on, or would be created on. */
  Path mountPoint(Path path) throws IOException;

  /** Whether this process may write to a file or a directory. */
  boolean isWritable(Path path) throws IOException;

  long size(Path path) throws IOException;

  /** When a file was last changed, in milliseconds since 1970-01-01 UTC. */
  long lastModifiedMillis(Path path) throws IOException;

  /** Sets that time, for a file that replaces another one and keeps its age. */
  void setLastModifiedMillis(Path path, long millis) throws IOException;

  /** Renames a file or directory in one step. Replaces a file with the new name. */
  void rename(Path from, Path to) throws IOException;

  /**
   * Gives a file a second name, which must be free. That takes no space where the file system has
   * hard links; elsewhere the file is copied. A change through one name never shows under the
   * other: {@link #openForAppend} copies such a file before its first change.
   */
  void link(Path existing, Path link) throws IOException;

  /** Whether {@link #link} would not copy a file. Tries that beside it, and removes the link. */
  boolean canHardLink(Path existing) throws IOException;

  /** Removes a file or an empty directory, if it exists. */
  void delete(Path path) throws IOException;

  /** Makes the present names in a directory survive a crash. */
  void fsyncDirectory(Path directory) throws IOException;

  /** The bytes that can still be written to the disk of this path. */
  long usableBytes(Path path) throws IOException;

  long totalBytes(Path path) throws IOException;

  /**
   * Whether native libraries can be loaded from a directory: it exists, is writable, and is not
   * mounted noexec.
   */
  boolean takesLibraries(Path directory);

  /**
   * Locks a file against other processes and other callers in this process. Creates it if it does
   * not exist. Closing the result, or the end of the process, releases the lock.
   *
   * @return empty if the file is locked already
   */
  Optional<Closeable> tryLock(Path path) throws IOException;

  /** The whole content of a small file. */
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
