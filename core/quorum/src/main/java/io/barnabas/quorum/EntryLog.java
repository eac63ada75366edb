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
 * The file of the entries since a snapshot. Each frame is fsynced before the next is written, so
 * only the last can be torn; a bad frame with a whole one behind it was damaged later. So that this
 * can be told of the last one, too, there is one without entries behind it while no node runs,
 * unless one died. For one thread.
 */
final class EntryLog implements Closeable {
  private static final Logger LOG = LoggerFactory.getLogger(EntryLog.class);

  private final Path path;
  private final DiskFile file;
  private long lastIndex;
  private long sizeBytes;

  /** Whether it is not known that all of it is on disk. */
  private boolean isUnflushed;

  private EntryLog(Path path, DiskFile file, long lastIndex) {
    this.path = path;
    this.file = file;
    this.lastIndex = lastIndex;
  }

  /**
   * A new, empty one that survives a power loss; its first entry will have this index.
   *
   * @throws NotAppendedException if it could not be made, and there is none now
   */
  static EntryLog create(Disk disk, Path directory, long firstIndex) throws IOException {
    Path path = directory.resolve(QuorumFileNames.entries(firstIndex));
    EntryLog log = new EntryLog(path, make(disk, path), firstIndex - 1);
    try {
      disk.fsyncDirectory(directory);
      return log;
    } catch (IOException e) {
      log.close();
      throw e;
    }
  }

  private static DiskFile make(Disk disk, Path path) throws IOException {
    try {
      return disk.openForAppend(path);
    } catch (DiskFullException | TooManyFilesException e) {
      // An empty file of this name would hide the entries in the one before it.
      disk.delete(path);
      throw new NotAppendedException(path + " could not be made: " + e.getMessage(), e);
    }
  }

  /** One that is there; {@link #recover} must come next. */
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
    for (Optional<EntryFrame> frame = at(position); frame.isPresent(); frame = at(position)) {
      if (frame.get().firstIndex() != lastIndex + 1) {
        throw new IOException(isBegunAnew(frame.get().firstIndex()));
      }
      lastIndex = frame.get().lastIndex();
      lastFrame = position;
      position += frame.get().sizeBytes();
      end = frame.get().entries().isEmpty() ? end : position;
    }
    refuseIfMoreFollows(position);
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

  private String isBegunAnew(long next) {
    return next == 1
        ? "%s was begun anew by a release that did not find it: see 'barnabas strays --help'"
            .formatted(path)
        : "%s goes from entry %s to %s".formatted(path, lastIndex, next);
  }

  private void refuseIfMoreFollows(long position) throws IOException {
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

  /** The frame at a position; empty at the end, or if it is not whole. */
  private Optional<EntryFrame> at(long position) throws IOException {
    ByteBuffer header = read(position, EntryFrame.HEADER_BYTES);
    Optional<Integer> length = EntryFrame.length(header, file.size() - position);
    return length.isEmpty() ? Optional.empty() : EntryFrame.decode(read(position, length.get()));
  }

  private ByteBuffer read(long position, int length) throws IOException {
    ByteBuffer target = ByteBuffer.allocate(length);
    file.read(target, position);
    return target.flip();
  }

  /** Tells of all entries after this index. */
  void replay(long afterIndex, CommitListener listener) throws IOException {
    long position = 0;
    while (position < sizeBytes) {
      EntryFrame frame =
          at(position).orElseThrow(() -> new IOException(path + " changed while it was read"));
      for (int i = 0; i < frame.entries().size(); i++) {
        if (frame.firstIndex() + i > afterIndex) {
          listener.committed(frame.firstIndex() + i, frame.entries().get(i));
        }
      }
      position += frame.sizeBytes();
    }
  }

  /**
   * Appends entries as one frame; they are not safe before {@link #fsync}.
   *
   * @throws NotAppendedException if the file is as it was, and can be appended to again
   * @throws IOException if it is not known how the file is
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

  /** Notes behind the last entry that it is on disk, if it is and there is space. */
  void end() {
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
