package io.barnabas.world.real;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.barnabas.world.Disk;
import io.barnabas.world.DiskFile;
import io.barnabas.world.TooManyFilesException;
import io.barnabas.world.WriteThroughFile;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Implements {@link Disk} with the machine's file systems. */
final class RealDisk implements Disk {
  private final Carriers carriers = Carriers.ofProcess();
  private final ShortSlices slices = new ShortSlices();
  private final SharedFsyncs directories = new SharedFsyncs(this::fsyncNow);

  @Override
  public DiskFile openForRead(Path path) throws IOException {
    return open(path, Optional.empty(), READ);
  }

  @Override
  public DiskFile openForAppend(Path path) throws IOException {
    return open(
        path,
        callDetectingFileLimits(path, () -> RealLinkedFile.findIfHardLinked(path)),
        READ,
        WRITE,
        CREATE);
  }

  private <T> T callDetectingFileLimits(Path path, Carriers.FileCall<T> opening)
      throws IOException {
    try {
      return carriers.run(opening);
    } catch (FileSystemException e) {
      String reason = e.getReason();
      if (reason == null) {
        // The exception's class names the reason, so it is neither of the two limits.
        throw e;
      }
      // The order matters: RealErrors must open files to recognise a full disk, which fails
      // while too many are open.
      boolean isTooManyOpen = RealErrors.isTooManyOpen(reason);
      throw isTooManyOpen || RealErrors.isDiskFull(reason)
          ? new TooManyFilesException(path, reason, !isTooManyOpen)
          : e;
    }
  }

  private DiskFile open(Path path, Optional<RealLinkedFile> linked, OpenOption... options)
      throws IOException {
    FileChannel channel = callDetectingFileLimits(path, () -> FileChannel.open(path, options));
    try {
      return new RealDiskFile(path, channel, linked, carriersFor(path), slices);
    } catch (IOException e) {
      channel.close();
      throw e;
    }
  }

  private Carriers carriersFor(Path openFile) throws IOException {
    try {
      return carriers.forDevice(device(openFile));
    } catch (NoSuchFileException e) {
      // The file was renamed or deleted after it had been opened, and stays usable.
      return carriers;
    }
  }

  @Override
  public WriteThroughFile openWriteThrough(Path path, int bytes) throws IOException {
    if (!exists(path)) {
      callDetectingFileLimits(
          path,
          () -> {
            RealWriteThroughFile.create(path, bytes);
            return path;
          });
      fsyncDirectory(path.toAbsolutePath().resolveSibling(""));
    }
    return callDetectingFileLimits(path, () -> RealWriteThroughFile.open(path, slices));
  }

  @Override
  public void createDirectories(Path path) throws IOException {
    Path directory = path.toAbsolutePath();
    if (isDirectory(directory)) {
      return;
    }
    Path parent = directory.getParent();
    if (parent != null) {
      createDirectories(parent);
    }
    try {
      callDetectingFileLimits(directory, () -> Files.createDirectory(directory));
    } catch (FileAlreadyExistsException e) {
      if (!isDirectory(directory)) {
        throw e;
      }
    }
    if (parent != null) {
      fsyncDirectory(parent);
    }
  }

  @Override
  public List<Path> list(Path directory) throws IOException {
    return callDetectingFileLimits(
        directory,
        () -> {
          try (Stream<Path> entries = Files.list(directory)) {
            return entries.map(Path::getFileName).sorted().toList();
          } catch (UncheckedIOException e) {
            throw e.getCause();
          }
        });
  }

  @Override
  public boolean exists(Path path) throws IOException {
    return attributes(path).isPresent();
  }

  @Override
  public boolean isDirectory(Path path) throws IOException {
    return attributes(path).filter(BasicFileAttributes::isDirectory).isPresent();
  }

  @Override
  public boolean isSymbolicLink(Path path) throws IOException {
    return carriers.run(() -> Files.isSymbolicLink(path));
  }

  @Override
  public Path realPath(Path path) throws IOException {
    Path absolute = path.toAbsolutePath();
    Path parent = absolute.getParent();
    return parent == null || exists(absolute)
        ? carriers.run(absolute::toRealPath)
        : realPath(parent).resolve(absolute.getFileName()).normalize();
  }

  @Override
  public Path mountPoint(Path path) throws IOException {
    Path top = realPath(path);
    for (Path parent = top.getParent(); parent != null; parent = top.getParent()) {
      if (exists(top) && !device(top).equals(device(parent))) {
        break;
      }
      top = parent;
    }
    return top;
  }

  private Object device(Path path) throws IOException {
    return carriers.run(() -> Files.getAttribute(path, "unix:dev"));
  }

  @Override
  public boolean isWritable(Path path) throws IOException {
    return carriers.run(() -> Files.isWritable(path));
  }

  /**
   * Returns a file's attributes, or empty if the path does not exist. It throws after an I/O error,
   * which {@link Files#exists} would report as a missing file.
   */
  private Optional<BasicFileAttributes> attributes(Path path) throws IOException {
    try {
      return Optional.of(carriers.run(() -> Files.readAttributes(path, BasicFileAttributes.class)));
    } catch (NoSuchFileException e) {
      return Optional.empty();
    } catch (FileSystemException e) {
      // A parent that is not a directory (ENOTDIR) has no exception class of its own.
      Path parent = path.getParent();
      if (parent != null && !isDirectory(parent)) {
        return Optional.empty();
      }
      throw e;
    }
  }

  @Override
  public long size(Path path) throws IOException {
    return carriers.run(() -> Files.size(path));
  }

  @Override
  public long lastModifiedMillis(Path path) throws IOException {
    return carriers.run(() -> Files.getLastModifiedTime(path)).toMillis();
  }

  @Override
  public void setLastModifiedMillis(Path path, long millis) throws IOException {
    // The JDK opens the file for this.
    var _ =
        callDetectingFileLimits(
            path, () -> Files.setLastModifiedTime(path, FileTime.fromMillis(millis)));
  }

  @Override
  public void rename(Path from, Path to) throws IOException {
    carriers.run(() -> Files.move(from, to, ATOMIC_MOVE));
  }

  @Override
  public void link(Path existing, Path link) throws IOException {
    carriers.run(() -> RealLinkedFile.create(existing, link));
  }

  @Override
  public boolean canHardLink(Path existing) throws IOException {
    return carriers.run(() -> RealLinkedFile.canHardLink(existing));
  }

  @Override
  public void delete(Path path) throws IOException {
    carriers.run(() -> Files.deleteIfExists(path));
  }

  @Override
  public void fsyncDirectory(Path directory) throws IOException {
    directories.fsync(directory);
  }

  private void fsyncNow(Path directory) throws IOException {
    try (FileChannel channel = channelOfDirectory(directory)) {
      channel.force(true);
    }
  }

  private FileChannel channelOfDirectory(Path directory) throws IOException {
    return callDetectingFileLimits(directory, () -> FileChannel.open(directory, READ));
  }

  @Override
  public OpenDirectory openDirectory(Path directory) throws IOException {
    FileChannel channel = channelOfDirectory(directory);
    return new OpenDirectory() {
      @Override
      public void fsync() throws IOException {
        directories.fsync(directory, _ -> channel.force(true));
      }

      @Override
      public void close() throws IOException {
        channel.close();
      }
    };
  }

  @Override
  public long usableBytes(Path path) throws IOException {
    return space(path).usableBytes();
  }

  @Override
  public long totalBytes(Path path) throws IOException {
    return space(path).totalBytes();
  }

  private RealDiskSpace space(Path path) throws IOException {
    return carriers.run(() -> RealDiskSpace.of(path, Files::getFileStore));
  }

  @Override
  public boolean canLoadLibrariesFrom(Path directory) {
    Path probe = directory.resolve("barnabas-" + ProcessHandle.current().pid() + ".probe");
    try {
      Files.deleteIfExists(probe);
      Files.createFile(probe);
      try {
        // On a file system that is mounted noexec, no file is reported as executable.
        return probe.toFile().setExecutable(true) && Files.isExecutable(probe);
      } finally {
        Files.delete(probe);
      }
    } catch (IOException e) {
      return false;
    }
  }

  @Override
  public Optional<Closeable> tryLock(Path path) throws IOException {
    return RealFileLock.tryLock(path).map(Closeable.class::cast);
  }
}
