package io.barnabas.log.journal;

import io.barnabas.log.disk.NotWrittenException;
import io.barnabas.log.segment.Segment;
import io.barnabas.world.Disk;
import io.barnabas.world.DiskFile;
import io.barnabas.world.DiskFile.DiskFullException;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Copies bytes from the journal back into their segments during a replay, and fsyncs those. Entries
 * that are adjacent in a segment share one write. Not thread-safe.
 */
final class ReplayWriter {
  private static final int BUFFER_BYTES = 128 << 10;

  private final Disk disk;
  private final List<DiskFile> journal;
  private final ByteBuffer buffer = ByteBuffer.allocateDirect(BUFFER_BYTES);
  private final boolean rewrites;

  /** A buffer for the segment's existing bytes, which are compared with the bytes to be written. */
  private final ByteBuffer present;

  private Path path = Path.of("");

  /** The position in the segment at which the write buffer's bytes belong. */
  private long bufferPosition;

  /**
   * Whether the current log has conflicted with a possibly stale entry. No further such entries are
   * written to it.
   */
  private boolean hasConflict;

  /**
   * Creates a writer that reads from the journal's files, which must stay open.
   *
   * @param rewrites whether to write even the bytes that a segment already has. That is safe after
   *     a failed fsync that left no marker, but it can use disk space
   */
  ReplayWriter(Disk disk, List<DiskFile> journal, boolean rewrites) {
    this.rewrites = rewrites;
    present = ByteBuffer.allocate(rewrites ? 0 : BUFFER_BYTES);
    this.disk = disk;
    this.journal = journal;
  }

  /**
   * Writes the replayed bytes into the segments of one log, which are given by their base offsets.
   *
   * @return the segment files whose bytes and names are now durable
   */
  List<Path> write(Path folder, Map<Long, ReplayedBytes> segments) throws IOException {
    List<Path> fsynced = new ArrayList<>(1);
    hasConflict = false;
    for (Map.Entry<Long, ReplayedBytes> segment : segments.entrySet()) {
      path = folder.resolve(Segment.name(segment.getKey(), ".log"));
      if (disk.exists(path) || mayRecreateSegment(folder, segment.getKey(), segment.getValue())) {
        boolean isFollowed =
            segment.getValue().hasPossiblyStaleEntries()
                && (Collections.max(segments.keySet()) > segment.getKey()
                    || segmentNames(folder)
                        .anyMatch(name -> name.compareTo(path.getFileName()) > 0));
        try (DiskFile file = disk.openForAppend(path)) {
          write(segment.getValue(), file, isFollowed);
          file.fsync();
        }
        fsynced.add(path);
      }
    }
    if (!fsynced.isEmpty()) {
      disk.fsyncDirectory(folder);
    }
    return fsynced;
  }

  /**
   * Returns whether a segment that a power failure has removed may be recreated. It may not if all
   * earlier segments are gone too: the log would seem to begin there, and its replica would never
   * fetch the earlier records.
   */
  private boolean mayRecreateSegment(Path folder, long baseOffset, ReplayedBytes bytes)
      throws IOException {
    return bytes.hasSegmentStart()
        && (baseOffset == 0
            || segmentNames(folder).anyMatch(name -> name.compareTo(path.getFileName()) < 0));
  }

  private Stream<Path> segmentNames(Path folder) throws IOException {
    return disk.list(folder).stream().filter(name -> name.toString().endsWith(".log"));
  }

  /**
   * Writes the replayed bytes of one segment.
   *
   * @param isFollowed whether a later segment may begin where this segment was truncated. Possibly
   *     stale bytes must not extend it then
   */
  private void write(ReplayedBytes bytes, DiskFile file, boolean isFollowed) throws IOException {
    bufferPosition = 0;
    for (int i = 0; i < bytes.count(); i++) {
      ReplayedBytes.Piece piece = bytes.get(i);
      if (piece.mayBeStale() || piece.position() != bufferPosition + buffer.position()) {
        writeBuffer(file);
        if (!mayWritePiece(piece, file, isFollowed)) {
          continue;
        }
        bufferPosition = piece.position();
      }
      for (int done = 0; done < piece.length(); ) {
        if (!buffer.hasRemaining()) {
          writeBuffer(file);
        }
        done += read(piece, done, buffer);
      }
    }
    writeBuffer(file);
  }

  private boolean mayWritePiece(ReplayedBytes.Piece piece, DiskFile file, boolean isFollowed)
      throws IOException {
    boolean overlaps = isFollowed && (long) piece.position() + piece.length() > file.size();
    if (piece.mayBeStale() && (hasConflict || overlaps || conflictsWithSegment(piece, file))) {
      hasConflict = true;
      return false;
    }
    // A gap before an entry was never fsynced, so no record after it was acknowledged.
    return piece.position() <= file.size();
  }

  /**
   * Returns whether the segment has different bytes where a journal entry belongs. Zeros do not
   * count, because a file has them where its pages did not reach the disk.
   */
  private boolean conflictsWithSegment(ReplayedBytes.Piece piece, DiskFile file)
      throws IOException {
    ByteBuffer journalled = ByteBuffer.allocate(piece.length());
    ByteBuffer found = ByteBuffer.allocate(piece.length());
    read(piece, 0, journalled);
    file.read(found, piece.position());
    for (int i = 0; i < found.position(); i++) {
      if (found.get(i) != 0 && found.get(i) != journalled.get(i)) {
        return true;
      }
    }
    return false;
  }

  /**
   * Reads as much of the rest of a journal entry as fits into the target buffer, and returns the
   * number of bytes.
   */
  private int read(ReplayedBytes.Piece piece, int done, ByteBuffer target) throws IOException {
    int length = Math.min(piece.length() - done, target.remaining());
    ByteBuffer part = target.slice(target.position(), length);
    if (journal.get(piece.file()).read(part, (long) piece.from() + done) < length) {
      throw new EOFException("A file of the journal has become shorter during its replay");
    }
    target.position(target.position() + length);
    return length;
  }

  private void writeBuffer(DiskFile file) throws IOException {
    int length = buffer.position();
    if (length > 0) {
      buffer.flip().position(rewrites ? 0 : matchingPrefixLength(file));
      if (buffer.hasRemaining()) {
        overwrite(file);
      }
      buffer.clear();
      bufferPosition += length;
    }
  }

  /** Returns how many of the write buffer's leading bytes the segment already has. */
  private int matchingPrefixLength(DiskFile file) throws IOException {
    file.read(present.clear().limit(buffer.limit()), bufferPosition);
    int differing = buffer.mismatch(present.flip());
    return differing < 0 ? buffer.limit() : differing;
  }

  private void overwrite(DiskFile file) throws IOException {
    try {
      file.overwrite(buffer, bufferPosition + buffer.position());
    } catch (DiskFullException e) {
      throw new NotWrittenException(path, e);
    }
  }
}
