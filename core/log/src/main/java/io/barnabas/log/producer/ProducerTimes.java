package io.barnabas.log.producer;

import io.barnabas.log.disk.ChecksummedFile;
import io.barnabas.log.disk.NotWrittenException;
import io.barnabas.world.Disk;
import io.barnabas.world.DiskFile;
import io.barnabas.world.DiskFile.DiskFullException;
import io.barnabas.world.TooManyFilesException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * When the node last saw each producer of a log, so that a restart does not renew their lifetimes.
 * Snapshots and batches have only the clients' timestamps, which may be old. Immutable.
 */
public final class ProducerTimes {
  public static final String FILE = "producer-times";
  private static final int HEADER_BYTES = Long.BYTES + Integer.BYTES;
  private static final int ENTRY_BYTES = 2 * Long.BYTES;

  private final long endOffset;
  private final int lastEpoch;
  private final long[] ids;
  private final long[] timesMs;

  private ProducerTimes(long endOffset, int lastEpoch, int count) {
    this.endOffset = endOffset;
    this.lastEpoch = lastEpoch;
    ids = new long[count];
    timesMs = new long[count];
  }

  /** The producers are in the order of their ids. */
  static ProducerTimes of(List<Producer> producers, long endOffset, int lastEpoch) {
    ProducerTimes times = new ProducerTimes(endOffset, lastEpoch, producers.size());
    for (int i = 0; i < producers.size(); i++) {
      times.ids[i] = producers.get(i).id;
      times.timesMs[i] = producers.get(i).lastSeenMs();
    }
    return times;
  }

  /** The end of the log when the times were taken. */
  public long endOffset() {
    return endOffset;
  }

  /** The leader epoch of the log's last record then. It tells that log from a truncated one. */
  public int lastEpoch() {
    return lastEpoch;
  }

  /** Empty if the producer was forgotten, or had not written yet. */
  OptionalLong lastSeenMs(long producerId) {
    int place = Arrays.binarySearch(ids, producerId);
    return place < 0 ? OptionalLong.empty() : OptionalLong.of(timesMs[place]);
  }

  /** Reads a folder's file; empty if it is missing or corrupt. */
  public static Optional<ProducerTimes> read(Disk disk, Path folder) throws IOException {
    return ChecksummedFile.read(disk, folder.resolve(FILE))
        .filter(file -> file.remaining() % ENTRY_BYTES == HEADER_BYTES)
        .map(ProducerTimes::decode);
  }

  private static ProducerTimes decode(ByteBuffer file) {
    int count = file.remaining() / ENTRY_BYTES;
    ProducerTimes times = new ProducerTimes(file.getLong(), file.getInt(), count);
    file.asLongBuffer().get(times.ids).get(times.timesMs);
    return times;
  }

  /**
   * Replaces a folder's file, without an fsync. If a power loss takes it, the producers only stay
   * known for longer.
   *
   * @throws NotWrittenException if the disk is full, or too many files are open
   */
  public void write(Disk disk, Path folder) throws IOException {
    ByteBuffer content = ChecksummedFile.allocate(HEADER_BYTES + ENTRY_BYTES * ids.length);
    content.putLong(endOffset).putInt(lastEpoch).asLongBuffer().put(ids).put(timesMs);
    content.position(HEADER_BYTES + ENTRY_BYTES * ids.length);
    Path path = folder.resolve(FILE);
    try {
      disk.delete(path);
      try (DiskFile file = disk.openForAppend(path)) {
        file.append(ChecksummedFile.complete(content));
      }
    } catch (DiskFullException | TooManyFilesException e) {
      throw new NotWrittenException(path, e);
    }
  }
}
