package io.barnabas.world.real;

import static java.nio.file.StandardOpenOption.DSYNC;
import static java.nio.file.StandardOpenOption.WRITE;

import io.barnabas.world.WriteThroughFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;

/**
 * Implements {@link WriteThroughFile} with {@code O_DSYNC}, and with direct I/O where the file
 * system supports it.
 */
final class RealWriteThroughFile implements WriteThroughFile {
  /**
   * The size of the writes that fill a new file with zeros. Each goes to the disk separately, so
   * that other writes can run between them.
   */
  private static final int ZEROS_BYTES = 512 << 10;

  /**
   * The JDK's option for direct I/O, or empty if this JDK lacks it. It is looked up by name,
   * because the compiler warns about a direct reference to that class.
   */
  private static final Optional<OpenOption> DIRECT = findDirectIoOption();

  private final FileChannel channel;
  private final ShortSlices slices;

  /**
   * Whether each write is followed by an fsync, because {@code O_DSYNC} is not known to flush the
   * drive's cache on this operating system. On macOS only {@code F_FULLFSYNC} does, which the JDK
   * uses for an fsync.
   */
  private final boolean fsyncsEachWrite;

  private RealWriteThroughFile(FileChannel channel, ShortSlices slices, boolean fsyncsEachWrite) {
    this.slices = slices;
    this.fsyncsEachWrite = fsyncsEachWrite;
    this.channel = channel;
  }

  private static Optional<OpenOption> findDirectIoOption() {
    try {
      Object[] options = Class.forName("com.sun.nio.file.ExtendedOpenOption").getEnumConstants();
      return Arrays.stream(options)
          .filter(option -> option.toString().equals("DIRECT"))
          .map(OpenOption.class::cast)
          .findFirst();
    } catch (ClassNotFoundException _) {
      return Optional.empty();
    }
  }

  /**
   * Creates a file full of zeros. They are written rather than reserved: the first write to a
   * reserved block would have to change the file's metadata, too.
   */
  static void create(Path path, int bytes) throws IOException {
    // The file has a temporary name until it is complete, so a crash never leaves a file that is
    // too short.
    Path unfinished = path.resolveSibling(path.getFileName() + ".tmp");
    Files.deleteIfExists(unfinished);
    try (FileChannel created = channel(Files.createFile(unfinished))) {
      ByteBuffer zeros = WriteThroughFile.newBuffer(Math.min(ZEROS_BYTES, bytes));
      for (int left = bytes; left > 0; ) {
        left -= created.write(zeros.clear().limit(Math.min(zeros.capacity(), left)));
      }
      created.force(true);
    } catch (IOException e) {
      Files.deleteIfExists(unfinished);
      throw e;
    }
    Files.move(unfinished, path);
  }

  /** Opens a file for synchronous writes, with direct I/O if its file system supports that. */
  static WriteThroughFile open(Path path, ShortSlices slices) throws IOException {
    return open(path, slices, System.getProperty("os.name", ""));
  }

  /**
   * Opens a file for synchronous writes as if on the named operating system. On any system but
   * Linux, each write is followed by an fsync.
   */
  static WriteThroughFile open(Path path, ShortSlices slices, String system) throws IOException {
    return new RealWriteThroughFile(channel(path), slices, !system.equals("Linux"));
  }

  private static FileChannel channel(Path path) throws IOException {
    return supportsDirectIo(path, Files::getFileStore)
        ? openDirect(path)
        : FileChannel.open(path, WRITE, DSYNC);
  }

  /**
   * Returns whether direct I/O can be tried on a path: the JDK supports it, and the file system's
   * block size divides the alignment of the writes.
   */
  static boolean supportsDirectIo(Path path, RealDiskSpace.Lookup lookup) {
    try {
      return DIRECT.isPresent() && BLOCK_BYTES % lookup.find(path).getBlockSize() == 0;
    } catch (UnsupportedOperationException | IOException _) {
      return false;
    }
  }

  private static FileChannel openDirect(Path path) throws IOException {
    try {
      return FileChannel.open(path, WRITE, DSYNC, DIRECT.orElseThrow());
    } catch (UnsupportedOperationException | FileSystemException _) {
      // If direct writes were not the reason, the second attempt fails, too.
      return FileChannel.open(path, WRITE, DSYNC);
    }
  }

  @Override
  public void write(ByteBuffer source, long position) throws IOException {
    slices.beforeFsync();
    long at = position;
    while (source.hasRemaining()) {
      at += channel.write(source, at);
    }
    if (fsyncsEachWrite) {
      channel.force(false);
    }
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }
}
