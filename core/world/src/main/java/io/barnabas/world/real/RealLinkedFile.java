package io.barnabas.world.real;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Optional;

/**
 * A file with several hard links, such as a segment that was taken over from Kafka. It must be
 * copied before a write, which would otherwise change the data under the other names too.
 *
 * @param key the file's identity (its inode), which distinguishes it from a later file with the
 *     same name
 */
record RealLinkedFile(Path path, Object key) {
  /**
   * Creates a hard link to a file. If the file system has no hard links or does not count them, it
   * copies the file and fsyncs the copy instead.
   */
  static Path create(Path existing, Path link) throws IOException {
    if (tryLink(existing, link)) {
      if (findIfHardLinked(link).isPresent()) {
        return link;
      }
      // The file system does not report link counts, so a later write would change both files
      // unnoticed.
      Files.delete(link);
    }
    Files.copy(existing, link, StandardCopyOption.COPY_ATTRIBUTES);
    fsync(link);
    return link;
  }

  /**
   * Returns whether {@link #create} would make a hard link to this file instead of a copy, by
   * trying a temporary link.
   */
  static boolean canHardLink(Path existing) throws IOException {
    Path trial = existing.resolveSibling(existing.getFileName() + ".link.tmp");
    Files.deleteIfExists(trial);
    try {
      return tryLink(existing, trial) && findIfHardLinked(trial).isPresent();
    } finally {
      Files.deleteIfExists(trial);
    }
  }

  private static boolean tryLink(Path existing, Path link) throws IOException {
    try {
      Files.createLink(link, existing.toRealPath());
      return true;
    } catch (FileAlreadyExistsException | NoSuchFileException e) {
      throw e;
    } catch (FileSystemException | UnsupportedOperationException _) {
      // The caller falls back to a copy, which reports the error if it is not specific to hard
      // links.
      return false;
    }
  }

  /**
   * Returns the file at a path if it has several hard links. The result is empty if it has one
   * name, does not exist, or is on a file system without link counts.
   */
  static Optional<RealLinkedFile> findIfHardLinked(Path path) throws IOException {
    try {
      return path.getFileSystem().supportedFileAttributeViews().contains("unix")
              && (int) Files.getAttribute(path, "unix:nlink") > 1
          ? Optional.of(new RealLinkedFile(path, keyOf(path)))
          : Optional.empty();
    } catch (NoSuchFileException _) {
      return Optional.empty();
    }
  }

  private static Object keyOf(Path path) throws IOException {
    return Files.readAttributes(path, BasicFileAttributes.class).fileKey();
  }

  /**
   * Replaces this hard link by a private copy of the file, atomically and durably.
   *
   * @param bytes how many bytes from the start of the file are copied
   * @return the copy, open for reading and writing
   */
  FileChannel replaceByCopy(FileChannel linked, long bytes) throws IOException {
    if (!key.equals(keyOf(path))) {
      throw new IOException(path + " was replaced while it was open");
    }
    Path temporary = path.resolveSibling(path.getFileName() + ".copy.tmp");
    Files.deleteIfExists(temporary);
    try {
      copy(linked, bytes, temporary);
      Files.move(temporary, path, ATOMIC_MOVE);
    } finally {
      Files.deleteIfExists(temporary);
    }
    fsync(path.toAbsolutePath().resolveSibling(""));
    return FileChannel.open(path, READ, WRITE);
  }

  private void copy(FileChannel linked, long bytes, Path to) throws IOException {
    try (FileChannel copy = FileChannel.open(to, WRITE, CREATE_NEW)) {
      for (long done = 0; done < bytes; ) {
        long more = linked.transferTo(done, bytes - done, copy);
        if (more <= 0) {
          throw new IOException(path + " was truncated by another program");
        }
        done += more;
      }
      copy.force(false);
    }
  }

  private static void fsync(Path path) throws IOException {
    try (FileChannel channel = FileChannel.open(path, READ)) {
      channel.force(true);
    }
  }
}
