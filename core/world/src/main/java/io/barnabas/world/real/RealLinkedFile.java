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
 * A file with several hard links, such as a segment that was taken over from Kafka. A write to it
 * would change the other names' data, too.
 *
 * @param key tells the file from one that takes its name later
 */
record RealLinkedFile(Path path, Object key) {
  /** Links a file. Where that is not possible or safe, copies it and fsyncs the copy. */
  static Path create(Path existing, Path link) throws IOException {
    if (tryLink(existing, link)) {
      if (at(link).isPresent()) {
        return link;
      }
      // The file system does not count names, so a write would reach both.
      Files.delete(link);
    }
    Files.copy(existing, link, StandardCopyOption.COPY_ATTRIBUTES);
    fsync(link);
    return link;
  }

  /** Whether {@link #create} would link this file, and not copy it. */
  static boolean isPossible(Path existing) throws IOException {
    Path trial = existing.resolveSibling(existing.getFileName() + ".link.tmp");
    Files.deleteIfExists(trial);
    try {
      return tryLink(existing, trial) && at(trial).isPresent();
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
      // The copy fails too, unless only links are the obstacle.
      return false;
    }
  }

  /** Empty if the file has only this name or does not exist, and where names are not counted. */
  static Optional<RealLinkedFile> at(Path path) throws IOException {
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
   * Replaces the link by a file of its own, durably and in one step.
   *
   * @param bytes how many of the first bytes are copied
   * @return the new file, open for reading and writing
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
