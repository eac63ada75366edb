package io.barnabas.quorum;

import io.barnabas.world.Disk;
import io.barnabas.world.DiskFile;
import io.barnabas.world.DiskFile.DiskFullException;
import io.barnabas.world.TooManyFilesException;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file with a standalone node's metadata log entries since its last snapshot. Not thread-safe.
 *
 * <p>Each frame of entries is fsynced before the next is written, so only the last frame can be
 * torn. An invalid frame followed by a valid one is therefore corruption. A clean shutdown appends
 * an empty frame, so that corruption of the last real frame can be detected too.
 */
final class EntryLog implements Closeable {
  private static final Logger LOG = LoggerFactory.getLogger(EntryLog.class);

  private final Path path;
  private final DiskFile file;
  private long lastIndex;
  private long sizeBytes;

  /**
   * Whether a write has begun since the last successful fsync, so that the file may not be
   * completely durable.
   */
  private boolean isUnflushed;

  private EntryLog(Path path, DiskFile file, long lastIndex) {
    this.path = path;
    this.file = file;
    this.lastIndex = lastIndex;
  }

  /**
   * Durably creates an empty log file whose first entry will have the given index.
   *
   * @throws NotAppendedException if the disk is full or too many files are open; no file exists
   *     then
   */
  static EntryLog create(Disk disk, Path directory, long firstIndex) throws IOException {
    Path path = directory.resolve(QuorumFileNames.logFileName(firstIndex));
    EntryLog log = new EntryLog(path, createFile(disk, path), firstIndex - 1);
    try {
      disk.fsyncDirectory(directory);
      return log;
    } catch (IOException e) {
      log.close();
      throw e;
    }
  }

  private static DiskFile createFile(Disk disk, Path path) throws IOException {
    try {
      return disk.openForAppend(path);
    } catch (DiskFullException | TooManyFilesException e) {
      // An empty file with this name would hide the entries in the previous log file, so it is
      // deleted.
      disk.delete(path);
      throw new NotAppendedException(path + " could not be made: " + e.getMessage(), e);
    }
  }

  /** Opens an existing log file. The caller must call {@link #recover} before using it. */
  static EntryLog open(Disk disk, Path path, long firstIndex) throws IOException {
    return new EntryLog(path, disk.openForAppend(path), firstIndex - 1);
  }

  /**
   * Checks all frames, truncates a torn last one, and fsyncs the rest.
   *
   * @throws IOException if a frame that had been fsynced is damaged
   */
  void recover() throws IOException {
    long position = 0;
    long end = 0;
    long lastFrame = 0;
    for (Optional<EntryFrame> frame = readFrameAt(position);
        frame.isPresent();
        frame = readFrameAt(position)) {
      if (frame.get().firstIndex() != lastIndex + 1) {
        throw new IOException(indexGapMessage(frame.get().firstIndex()));
      }
      lastIndex = frame.get().lastIndex();
      lastFrame = position;
      position += frame.get().sizeBytes();
      end = frame.get().entries().isEmpty() ? end : position;
    }
    failIfValidFrameFollows(position);
    if (position < file.size()) {
      LOG.warn(
          "Truncated {} from {} to {} bytes: the rest is not a valid entry",
          path,
          file.size(),
          end);
    }
    file.truncate(end);
    // Of a killed process the last frame may be there whole and yet not fsynced. If its fsync has
    // failed, a second one would succeed without writing it.
    if (lastFrame < end) {
      file.rewrite(lastFrame);
    }
    file.fsync();
    sizeBytes = end;
  }

  private String indexGapMessage(long next) {
    return next == 1
        ? "%s was begun anew by a release that did not find it: see 'barnabas strays --help'"
            .formatted(path)
        : "%s goes from entry %s to %s".formatted(path, lastIndex, next);
  }

  private void failIfValidFrameFollows(long position) throws IOException {
    ByteBuffer rest = ByteBuffer.allocate(Math.toIntExact(file.size() - position));
    file.read(rest, position);
    rest.flip();
    while (rest.remaining() > EntryFrame.HEADER_BYTES) {
      rest.get();
      Optional<EntryFrame> later = EntryFrame.decode(rest);
      if (later.isPresent() && later.get().firstIndex() > lastIndex) {
        throw new IOException(
            ("%s is corrupt at byte %s: entry %s cannot be read, which was on disk;"
                    + " restore it from a backup")
                .formatted(path, position, lastIndex + 1));
      }
    }
  }

  /**
   * Reads the frame at a file position. Returns empty at the end of the file, or if the frame is
   * incomplete or corrupt.
   */
  private Optional<EntryFrame> readFrameAt(long position) throws IOException {
    ByteBuffer header = read(position, EntryFrame.HEADER_BYTES);
    Optional<Integer> length = EntryFrame.length(header, file.size() - position);
    return length.isEmpty() ? Optional.empty() : EntryFrame.decode(read(position, length.get()));
  }

  private ByteBuffer read(long position, int length) throws IOException {
    ByteBuffer target = ByteBuffer.allocate(length);
    file.read(target, position);
    return target.flip();
  }

  /** Passes all entries after the given index to the listener, in order. */
  void replay(long afterIndex, CommitListener listener) throws IOException {
    long position = 0;
    while (position < sizeBytes) {
      EntryFrame frame =
          readFrameAt(position)
              .orElseThrow(() -> new IOException(path + " changed while it was read"));
      for (int i = 0; i < frame.entries().size(); i++) {
        if (frame.firstIndex() + i > afterIndex) {
          listener.committed(frame.firstIndex() + i, frame.entries().get(i));
        }
      }
      position += frame.sizeBytes();
    }
  }

  /**
   * Appends entries as one frame. They are not durable before {@link #fsync}.
   *
   * @throws NotAppendedException if the disk is full; the file is unchanged and remains usable
   * @throws IOException if the file's state is unknown
   */
  void append(List<byte[]> entries) throws IOException {
    EntryFrame frame = new EntryFrame(lastIndex + 1, entries);
    isUnflushed = true;
    try {
      file.append(frame.encode());
    } catch (DiskFullException e) {
      file.truncate(sizeBytes);
      throw new NotAppendedException("The entry could not be written: " + e.getMessage(), e);
    }
    sizeBytes += frame.sizeBytes();
    lastIndex = frame.lastIndex();
  }

  void fsync() throws IOException {
    file.fsync();
    isUnflushed = false;
  }

  /**
   * Appends an empty frame at shutdown, which marks all earlier entries as durable. Does nothing if
   * the last write was not fsynced, and only logs a failure.
   */
  void appendShutdownMarker() {
    if (isUnflushed) {
      return;
    }
    try {
      file.append(new EntryFrame(lastIndex + 1, List.of()).encode());
    } catch (IOException e) {
      LOG.warn(
          "If the last entry in {} is corrupt, the next restart cannot detect that: {}",
          path,
          e.getMessage());
    }
  }

  long lastIndex() {
    return lastIndex;
  }

  long sizeBytes() {
    return sizeBytes;
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
