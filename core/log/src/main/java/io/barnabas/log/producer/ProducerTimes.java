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
 * The time at which the node last saw each producer of a log. It is saved so that a restart does
 * not renew the producers' lifetimes, because snapshots and batches have only the clients'
 * timestamps, which may be old. Immutable.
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

  /** Captures the last-seen times of producers, which must be sorted by ID. */
  static ProducerTimes of(List<Producer> producers, long endOffset, int lastEpoch) {
    ProducerTimes times = new ProducerTimes(endOffset, lastEpoch, producers.size());
    for (int i = 0; i < producers.size(); i++) {
      times.ids[i] = producers.get(i).id;
      times.timesMs[i] = producers.get(i).lastSeenMs();
    }
    return times;
  }

  /** Returns the log end offset at which these times were captured. */
  public long endOffset() {
    return endOffset;
  }

  /**
   * Returns the leader epoch of the log's last record when these times were captured. It reveals
   * whether the log has been truncated and rewritten since.
   */
  public int lastEpoch() {
    return lastEpoch;
  }

  /** Returns when a producer was last seen, or empty if it had expired or had not written yet. */
  OptionalLong lastSeenMs(long producerId) {
    int place = Arrays.binarySearch(ids, producerId);
    return place < 0 ? OptionalLong.empty() : OptionalLong.of(timesMs[place]);
  }

  /** Reads the {@code producer-times} file of a log's folder. Empty if it is missing or corrupt. */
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
   * Replaces the {@code producer-times} file of a log's folder, without an fsync. If a power
   * failure loses the file, producers merely expire later.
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
        file.append(ChecksummedFile.appendChecksum(content));
      }
    } catch (DiskFullException | TooManyFilesException e) {
      throw new NotWrittenException(path, e);
    }
  }
}
