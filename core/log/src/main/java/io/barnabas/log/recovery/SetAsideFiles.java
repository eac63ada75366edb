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
import org.apache.kafka.common.Uuid;

/** Fills a folder with the bytes that leave a log at one time. For one thread. */
public final class SetAsideFiles {
  /** A file in the folder with a sentence that says why it exists. */
  public static final String REASON = "reason.txt";

  /**
   * A file that marks the folder as standing for acknowledged records that the partition no longer
   * serves. It has the topic's ID on each of two lines, and is deleted when an operator accepts the
   * loss.
   */
  public static final String UNACCEPTED_LOSS = "unaccepted-loss";

  /** A file with the skipped offsets that consumers must not pass before the loss is accepted. */
  public static final String UNREADABLE_OFFSETS = "unreadable-offsets";

  /** Keeps that file short. Consumers pass any further gaps, and the status still reports them. */
  private static final int MAX_UNREADABLE_RANGES = 10;

  private static final int CHUNK_BYTES = 1 << 20;

  /** Names a new folder for a partition's files. */
  public interface Keeper {
    SetAsideFiles forReason(String reason) throws IOException;
  }

  /** Positions in a segment's file. */
  record Range(int from, int to) {}

  /** Is notified of a folder when it is complete. */
  public interface Listener {
    void complete(Path folder) throws IOException;
  }

  private final Disk disk;
  private final ReservedSpace reserve;
  private final Path folder;
  private final String reason;
  private final Listener listener;

  /** The offsets whose reads fail until the loss is accepted. */
  private final List<OffsetRange> unreadable;

  /** The topic that loses acknowledged records. Empty if the folder is only a note. */
  private final Optional<Uuid> losingTopic;

  /**
   * Writes nothing yet.
   *
   * @param folder does not exist
   */
  public SetAsideFiles(
      Disk disk, ReservedSpace reserve, Path folder, String reason, Listener listener) {
    this(disk, reserve, folder, reason, listener, Optional.empty(), List.of());
  }

  private SetAsideFiles(
      Disk disk,
      ReservedSpace reserve,
      Path folder,
      String reason,
      Listener listener,
      Optional<Uuid> losingTopic,
      List<OffsetRange> unreadable) {
    this.unreadable = unreadable;
    this.disk = disk;
    this.reserve = reserve;
    this.folder = folder;
    this.reason = reason;
    this.listener = listener;
    this.losingTopic = losingTopic;
  }

  /** Returns a copy whose {@code begin} methods also write {@link #UNACCEPTED_LOSS}. */
  public SetAsideFiles asLossOf(Uuid topicId) {
    return new SetAsideFiles(
        disk, reserve, folder, reason, listener, Optional.of(topicId), unreadable);
  }

  /** Returns a copy that also writes {@link #UNREADABLE_OFFSETS}, if it stands for a loss. */
  public SetAsideFiles withUnreadable(List<OffsetRange> offsets) {
    return new SetAsideFiles(
        disk,
        reserve,
        folder,
        reason,
        listener,
        losingTopic,
        offsets.stream().limit(MAX_UNREADABLE_RANGES).toList());
  }

  public Path folder() {
    return folder;
  }

  /**
   * Makes the folder with its reason, durably.
   *
   * @throws NotWrittenException if the disk is full: there is no folder
   */
  public void begin() throws IOException {
    write(() -> {});
  }

  /**
   * Like {@link #begin}, with a copy of a segment's end, which is a segment of its own there.
   *
   * @param offset at which that end begins
   */
  public void beginWithEnd(Segment segment, int position, long offset) throws IOException {
    beginWith(segment, List.of(new Range(position, segment.size())), offset);
  }

  /** The same with some parts of a segment, one after the other. */
  void beginWith(Segment segment, List<Range> parts, long offset) throws IOException {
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

  /** Writes some parts of a segment to a new file, and fsyncs that. */
  static void copy(Disk disk, Segment segment, List<Range> parts, Path target) throws IOException {
    ByteBuffer chunk = ByteBuffer.allocate(Math.min(CHUNK_BYTES, segment.size()));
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
    reserve.write(() -> {
      try {
        disk.createDirectories(folder);
        writing.run();
        AtomicFiles.replace(disk, folder.resolve(REASON), reason + "\n");
        if (losingTopic.isPresent() && !unreadable.isEmpty()) {
          AtomicFiles.replace(
              disk,
              folder.resolve(UNREADABLE_OFFSETS),
              unreadable.stream().map(range -> range + "\n").collect(Collectors.joining()));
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

  /** Takes a whole segment out of a log's folder, and removes its indexes. */
  public void moveSegment(Path from, long baseOffset) throws IOException {
    SegmentFiles.deleteIndexes(disk, from, baseOffset);
    move(from.resolve(Segment.name(baseOffset, ".log")));
    SegmentFiles.delete(disk, from, baseOffset);
  }

  public void move(Path file) throws IOException {
    disk.rename(file, folder.resolve(file.getFileName()));
  }

  /** Makes the moves durable. Must come before the fsync of the folder that the files have left. */
  public void finish() throws IOException {
    disk.fsyncDirectory(folder);
    listener.complete(folder);
  }

  /** Removes the folder. It must have nothing but copies. */
  public void cancel() throws IOException {
    Disk.deleteWithFiles(disk, folder);
  }
}
