package io.barnabas.log.recovery;

import io.barnabas.log.disk.AtomicFiles;
import io.barnabas.log.disk.NotWrittenException;
import io.barnabas.log.disk.ReservedSpace;
import io.barnabas.log.segment.Segment;
import io.barnabas.log.segment.SegmentFiles;
import io.barnabas.world.Disk;
import io.barnabas.world.DiskFile;
import io.barnabas.world.DiskFile.DiskFullException;
import io.barnabas.world.TooManyFilesException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes one set-aside folder, with the bytes that one event removes from a log and the reason for
 * that. Not thread-safe.
 */
public final class SetAsideFiles {
  private static final Logger LOG = LoggerFactory.getLogger(SetAsideFiles.class);

  /** The name of the file in a set-aside folder that explains why the folder exists. */
  public static final String REASON = "reason.txt";

  /**
   * The name of a marker file which states that a set-aside folder stands for acknowledged records
   * that the partition no longer serves. It has the topic ID on each of two lines, and is deleted
   * when an operator accepts the loss.
   */
  public static final String UNACCEPTED_LOSS = "unaccepted-loss";

  /**
   * The name of the file that lists the skipped offsets which consumers must not pass until the
   * loss is accepted. Every loss of a repair has this file, even if it lists nothing.
   */
  public static final String UNREADABLE_OFFSETS = "unreadable-offsets";

  /**
   * The maximum number of offset ranges in the {@code unreadable-offsets} file. If a loss has more,
   * the last range extends over all the others, so that consumers pass none of them.
   */
  public static final int MAX_UNREADABLE_RANGES = 10_000;

  private static final int CHUNK_BYTES = 1 << 20;

  /** Creates the writer of a new set-aside folder for a partition, given the reason. */
  public interface Factory {
    SetAsideFiles forReason(String reason) throws IOException;
  }

  /** A byte range in a segment file, whose end is exclusive. */
  record Range(int from, int to) {}

  /** A callback that is notified when a set-aside folder is complete. */
  public interface Listener {
    void onFolderComplete(Path folder) throws IOException;
  }

  private final Disk disk;
  private final ReservedSpace reserve;
  private final Path folder;
  private final String reason;
  private final Listener listener;

  /**
   * The lost offsets at which consumers' reads fail until the loss is accepted. Empty unless a
   * repair skips offsets.
   */
  private final Optional<List<OffsetRange>> unreadable;

  /**
   * The ID of the topic that loses acknowledged records, or empty if the folder reports no loss.
   */
  private final Optional<Uuid> losingTopic;

  /**
   * Creates the writer, without writing anything.
   *
   * @param folder the path of the set-aside folder, which must not exist
   */
  public SetAsideFiles(
      Disk disk, ReservedSpace reserve, Path folder, String reason, Listener listener) {
    this(disk, reserve, folder, reason, listener, Optional.empty(), Optional.empty());
  }

  private SetAsideFiles(
      Disk disk,
      ReservedSpace reserve,
      Path folder,
      String reason,
      Listener listener,
      Optional<Uuid> losingTopic,
      Optional<List<OffsetRange>> unreadable) {
    this.unreadable = unreadable;
    this.disk = disk;
    this.reserve = reserve;
    this.folder = folder;
    this.reason = reason;
    this.listener = listener;
    this.losingTopic = losingTopic;
  }

  /**
   * Returns a copy that marks the folder as an unaccepted loss of a topic, by also writing {@link
   * #UNACCEPTED_LOSS}.
   */
  public SetAsideFiles asLossOf(Uuid topicId) {
    return new SetAsideFiles(
        disk, reserve, folder, reason, listener, Optional.of(topicId), unreadable);
  }

  /**
   * Returns a copy that also records the offsets which consumers must not pass, if the folder
   * stands for a loss.
   *
   * @param offsets ranges that are sorted by their first offsets
   */
  public SetAsideFiles withUnreadable(List<OffsetRange> offsets) {
    return new SetAsideFiles(
        disk,
        reserve,
        folder,
        reason,
        listener,
        losingTopic,
        Optional.of(joinedBeyondLimit(offsets)));
  }

  private static List<OffsetRange> joinedBeyondLimit(List<OffsetRange> ranges) {
    if (ranges.size() <= MAX_UNREADABLE_RANGES) {
      return ranges;
    }
    int last = MAX_UNREADABLE_RANGES - 1;
    long end = ranges.stream().mapToLong(OffsetRange::toOffset).max().orElseThrow();
    OffsetRange rest = new OffsetRange(ranges.get(last).fromOffset(), end);
    return Stream.concat(ranges.stream().limit(last), Stream.of(rest)).toList();
  }

  public Path folder() {
    return folder;
  }

  /**
   * Durably creates the set-aside folder with its reason file.
   *
   * @throws NotWrittenException if the disk is full or too many files are open. What was written is
   *     then removed with {@link #cancel}
   */
  public void createFolder() throws IOException {
    write(() -> {});
  }

  /**
   * Like {@link #createFolder}, with another write that may use the reserved disk space. That write
   * is repeated if the disk was full.
   */
  public void createFolderAnd(ReservedSpace.Writing writing) throws IOException {
    write(writing);
  }

  /**
   * Durably creates the set-aside folder, with a copy of a segment's tail from a position on as a
   * segment of its own.
   *
   * @param offset the offset at which that tail begins
   */
  public void createFolderWithTail(Segment segment, int position, long offset) throws IOException {
    createFolderWithRanges(segment, List.of(new Range(position, segment.size())), offset);
  }

  /**
   * Durably creates the set-aside folder, with a copy of some byte ranges of a segment in one file.
   */
  void createFolderWithRanges(Segment segment, List<Range> parts, long offset) throws IOException {
    long bytes = parts.stream().mapToLong(part -> part.to - part.from).sum();
    write(() -> {
      // A copy that fills the disk would make the appends of other logs fail.
      if (bytes > disk.usableBytes(folder)) {
        throw new DiskFullException("No space left on device");
      }
      if (bytes > 0) {
        copy(disk, segment, parts, folder.resolve(Segment.name(offset, ".log")));
      }
    });
  }

  /** Copies byte ranges of a segment into a new file, and fsyncs that file. */
  static void copy(Disk disk, Segment segment, List<Range> parts, Path target) throws IOException {
    ByteBuffer chunk = ByteBuffer.allocate(Math.min(CHUNK_BYTES, segment.size()));
    // An earlier attempt may have left a part of the copy.
    disk.delete(target);
    try (DiskFile file = disk.openForAppend(target)) {
      for (Range part : parts) {
        for (long at = part.from; at < part.to; at += CHUNK_BYTES) {
          segment.file.read(chunk.clear().limit((int) Math.min(CHUNK_BYTES, part.to - at)), at);
          file.append(chunk.flip());
        }
      }
      file.fsync();
    }
  }

  private void write(ReservedSpace.Writing writing) throws IOException {
    reserve.writeUsingReserveIfFull(() -> {
      try {
        disk.createDirectories(folder);
        writing.run();
        AtomicFiles.replace(disk, folder.resolve(REASON), reason + "\n");
        if (losingTopic.isPresent() && unreadable.isPresent()) {
          AtomicFiles.replace(
              disk,
              folder.resolve(UNREADABLE_OFFSETS),
              unreadable.get().stream().map(range -> range + "\n").collect(Collectors.joining()));
        }
        if (losingTopic.isPresent()) {
          AtomicFiles.replace(
              disk, folder.resolve(UNACCEPTED_LOSS), (losingTopic.get() + "\n").repeat(2));
        }
      } catch (DiskFullException | TooManyFilesException | NotWrittenException e) {
        cancel();
        throw e instanceof NotWrittenException same ? same : new NotWrittenException(folder, e);
      }
    });
  }

  /**
   * Moves a whole segment from a log's folder into the set-aside folder, and deletes its indexes.
   */
  public void moveSegment(Path from, long baseOffset) throws IOException {
    SegmentFiles.deleteIndexes(disk, from, baseOffset);
    move(from.resolve(Segment.name(baseOffset, ".log")));
    SegmentFiles.delete(disk, from, baseOffset);
  }

  public void move(Path file) throws IOException {
    disk.rename(file, folder.resolve(file.getFileName()));
  }

  /**
   * Moves a file so that no later change can reach the disk before this one.
   *
   * @param original the path whose file name it gets in the set-aside folder
   */
  public void moveDurably(Path file, Path original) throws IOException {
    disk.rename(file, folder.resolve(original.getFileName()));
    disk.fsyncDirectory(folder);
    disk.fsyncDirectory(file.resolveSibling(""));
  }

  /**
   * Makes the moved files durable in the set-aside folder, and notifies the listener. Must precede
   * the fsync of the folder that the files came from.
   */
  public void finish() throws IOException {
    disk.fsyncDirectory(folder);
    listener.onFolderComplete(folder);
  }

  /**
   * Deletes the set-aside folder, which must contain only copies. If too many files are open to
   * list it, the copies stay, but they report no loss.
   */
  public void cancel() throws IOException {
    if (disk.exists(folder)) {
      disk.delete(folder.resolve(UNACCEPTED_LOSS));
    }
    try {
      Disk.deleteWithFiles(disk, folder);
    } catch (TooManyFilesException e) {
      LOG.warn("{} is not needed, but could not be removed: {}", folder, e.getMessage());
    }
  }
}
