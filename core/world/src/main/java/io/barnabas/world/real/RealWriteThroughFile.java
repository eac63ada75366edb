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

/** A file of fixed length on the machine's disks. */
final class RealWriteThroughFile implements WriteThroughFile {
  /** Each such piece goes to the disk by itself, so that other writes get their turn between. */
  private static final int ZEROS_BYTES = 512 << 10;

  /** Looked up by name, because the compiler warns about a class that some JDKs lack. */
  private static final Optional<OpenOption> DIRECT = direct();

  private final FileChannel channel;
  private final ShortSlices slices;

  /**
   * Whether {@code O_DSYNC} is not known to flush the drive's cache. On macOS only {@code
   * F_FULLFSYNC} does, which the JDK uses for an fsync.
   */
  private final boolean fsyncsEachWrite;

  private RealWriteThroughFile(FileChannel channel, ShortSlices slices, boolean fsyncsEachWrite) {
    this.slices = slices;
    this.fsyncsEachWrite = fsyncsEachWrite;
    this.channel = channel;
  }

  private static Optional<OpenOption> direct() {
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
    // A crash leaves no file that is too short: it has another name until it is complete.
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

  /**
   * Opens a file for direct writes, or for synchronous ones where its file system has no others.
   */
  static WriteThroughFile open(Path path, ShortSlices slices) throws IOException {
    return open(path, slices, System.getProperty("os.name", ""));
  }

  /** The same on an operating system of this name. */
  static WriteThroughFile open(Path path, ShortSlices slices, String system) throws IOException {
    return new RealWriteThroughFile(channel(path), slices, !system.equals("Linux"));
  }

  private static FileChannel channel(Path path) throws IOException {
    return canBeDirect(path, Files::getFileStore)
        ? openDirect(path)
        : FileChannel.open(path, WRITE, DSYNC);
  }

  /** Whether the file system's blocks are known to fit. */
  static boolean canBeDirect(Path path, RealDiskSpace.Lookup lookup) {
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
