package io.barnabas.quorum.ratis.storage;

import io.barnabas.quorum.QuorumLogger;
import io.barnabas.world.Disk;
import io.barnabas.world.DiskFile;
import io.barnabas.world.DiskFile.DiskFullException;
import io.barnabas.world.World;
import io.barnabas.world.WorldThread;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Disk space that is reserved for the quorum's files: a file that is removed when the disk is full.
 * The cluster can then still move leaderships and delete topics. For one thread at a time.
 */
public final class DiskReserve {
  private static final String NAME = "reserve";
  private static final int MAX_BYTES = 8 << 20;

  /** The reserved space is at most the disk's size divided by this number. */
  private static final long PART_OF_DISK = 128;

  /** The reserve file is only written if at least this many times its size is free. */
  private static final int AMPLE_FACTOR = 4;

  /**
   * If the reserve is already released, the quorum resumes once a test write of the reserve's size
   * divided by this number succeeds.
   */
  private static final int PART_TO_CONTINUE = 8;

  private static final int CHUNK_BYTES = 64 << 10;
  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

  /**
   * The interval between attempts to write the reserve file. It is also the delay after startup,
   * which has more urgent writes.
   */
  private static final long REPLENISH_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final World world;
  private final Disk disk;
  private final Path directory;
  private final Path file;
  private long retryAtNanos;
  private long replenishAtNanos;
  private @Nullable WorldThread writer;
  private volatile boolean isWriting;
  private volatile boolean isReserved;

  public DiskReserve(World world, Path directory) {
    this.world = world;
    this.directory = directory;
    disk = world.disk();
    file = directory.resolve(NAME);
    retryAtNanos = world.clock().nanoTime();
    replenishAtNanos = retryAtNanos + REPLENISH_NANOS;
  }

  /**
   * Releases the reserve after a write has failed for lack of space. If it was released before,
   * tries a write instead, because the free space of a file system says nothing about a quota.
   *
   * @return whether the failed write is worth repeating now; true at most once a second
   */
  public boolean makeSpace() throws IOException {
    long nowNanos = world.clock().nanoTime();
    if (nowNanos - retryAtNanos < 0) {
      return false;
    }
    retryAtNanos = nowNanos + RETRY_NANOS;
    replenishAtNanos = nowNanos + REPLENISH_NANOS;
    awaitWriter();
    isReserved = false;
    if (disk.exists(file)) {
      QuorumLogger.LOG.warn(
          "The disk of {} is full: the quorum releases its reserved space", directory);
    } else if (!tryWriteReserveFile(reserveSizeBytes() / PART_TO_CONTINUE)) {
      return false;
    }
    disk.delete(file);
    return true;
  }

  /**
   * Starts writing the reserve file if it is not known to be complete and an attempt is due. A
   * separate thread writes it, because the calling supervisor must stay able to detect a hung disk.
   */
  public void replenish() {
    long nowNanos = world.clock().nanoTime();
    if (!isReserved && !isWriting && nowNanos - replenishAtNanos >= 0) {
      replenishAtNanos = nowNanos + REPLENISH_NANOS;
      isWriting = true;
      writer = world.threads().startPlatform("barnabas-quorum-reserve", this::reserve);
    }
  }

  /** Waits until the file is not being written. */
  public void awaitWriter() {
    if (writer != null) {
      writer.join();
    }
  }

  private void reserve() {
    try {
      long bytes = reserveSizeBytes();
      isReserved =
          (disk.exists(file) && disk.size(file) >= bytes)
              || (disk.usableBytes(directory) >= AMPLE_FACTOR * bytes
                  && tryWriteReserveFile(bytes));
    } catch (IOException e) {
      QuorumLogger.LOG.warn("No disk space could be reserved in {}: {}", directory, e.toString());
    } finally {
      isWriting = false;
    }
  }

  private long reserveSizeBytes() throws IOException {
    return Math.min(MAX_BYTES, disk.totalBytes(directory) / PART_OF_DISK);
  }

  /**
   * Extends the reserve file to the given size with incompressible data, and fsyncs it. Returns
   * false, and deletes the file, if the disk is too full.
   */
  private boolean tryWriteReserveFile(long bytes) throws IOException {
    ByteBuffer chunk = ByteBuffer.allocate(CHUNK_BYTES);
    long noise = 1;
    try (DiskFile out = disk.openForAppend(file)) {
      while (out.size() < bytes) {
        // Xorshift, because a file system that compresses would store a pattern in little space.
        for (chunk.clear(); chunk.hasRemaining(); chunk.putLong(noise)) {
          noise ^= noise << 13;
          noise ^= noise >>> 7;
          noise ^= noise << 17;
        }
        out.append(chunk.flip());
      }
      out.fsync();
      return true;
    } catch (IOException e) {
      if (!DiskFullException.isCauseOf(e)) {
        throw e;
      }
      if (disk.exists(file)) {
        disk.delete(file);
      }
      return false;
    }
  }
}
