package io.barnabas.log.disk;

import io.barnabas.world.Disk;
import io.barnabas.world.DiskFile;
import io.barnabas.world.DiskFile.DiskFullException;
import io.barnabas.world.TooManyFilesException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reserves 8 MiB of disk space in a file, which is deleted when the disk is full. Startup,
 * truncation and deletion can then still write their small files. Thread-safe.
 */
public final class ReservedSpace {
  private static final Logger LOG = LoggerFactory.getLogger(ReservedSpace.class);
  private static final String FILE = "reserve";
  private static final int BYTES = 8 << 20;

  /** The divisor that limits the reserve on a small disk: at most 1/128 of the disk is reserved. */
  private static final long PART = 128;

  private static final int CHUNK_BYTES = 64 << 10;

  private final Disk disk;
  private final Path directory;
  private final Path file;
  private final ReentrantLock lock = new ReentrantLock();

  public ReservedSpace(Disk disk, Path directory) {
    this.disk = disk;
    this.directory = directory;
    file = directory.resolve(FILE);
  }

  private long reserveBytes() throws IOException {
    return Math.min(BYTES, disk.totalBytes(directory) / PART);
  }

  /**
   * Releases the reserved space at startup if the disk's free space is smaller than the reserve.
   */
  public void releaseIfDiskIsFull() throws IOException {
    if (disk.usableBytes(directory) < reserveBytes()) {
      var _ = release();
    }
  }

  /** A write that only replaces whole files, and can therefore be repeated safely. */
  @FunctionalInterface
  public interface Writing {
    void run() throws IOException;
  }

  /**
   * Runs a write that startup, a truncation or a deletion needs. If the disk is full, releases the
   * reserved space and retries once.
   */
  public void writeUsingReserveIfFull(Writing writing) throws IOException {
    try {
      writing.run();
    } catch (NotWrittenException e) {
      if (!isForLackOfSpace(e) || !release()) {
        throw e;
      }
      writing.run();
    }
  }

  /** Returns whether a write was refused for a full disk, and not for too many open files. */
  public static boolean isForLackOfSpace(NotWrittenException e) {
    return !(e.getCause() instanceof TooManyFilesException many) || many.isDiskFull();
  }

  /** Releases the reserved space by deleting its file. Returns false if it was already released. */
  public boolean release() throws IOException {
    lock.lock();
    try {
      if (!disk.exists(file)) {
        return false;
      }
      disk.delete(file);
      LOG.warn("The disk of {} is full: the node releases its reserved space", directory);
      return true;
    } finally {
      lock.unlock();
    }
  }

  /**
   * Creates the file that reserves the space, unless it exists. Call this only while the disk has
   * ample space.
   *
   * @throws NotWrittenException if the disk has too little space
   */
  public void replenish() throws IOException {
    lock.lock();
    try {
      if (!disk.exists(file)) {
        createReserveFile();
      }
    } finally {
      lock.unlock();
    }
  }

  private void createReserveFile() throws IOException {
    ByteBuffer chunk = ByteBuffer.allocate(CHUNK_BYTES);
    long noise = 1;
    try (DiskFile made = disk.openForAppend(file)) {
      for (long left = reserveBytes(); left > 0; left -= CHUNK_BYTES) {
        // The file gets pseudo-random bytes (xorshift), because a file system that compresses or
        // deduplicates would reserve little space for a pattern.
        for (chunk.clear(); chunk.hasRemaining(); chunk.putLong(noise)) {
          noise ^= noise << 13;
          noise ^= noise >>> 7;
          noise ^= noise << 17;
        }
        made.append(chunk.flip().limit((int) Math.min(left, CHUNK_BYTES)));
      }
      made.fsync();
    } catch (DiskFullException | TooManyFilesException e) {
      disk.delete(file);
      throw new NotWrittenException(file, e);
    }
  }
}
