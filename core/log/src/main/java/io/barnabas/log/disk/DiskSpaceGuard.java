package io.barnabas.log.disk;

import io.barnabas.world.Clock;
import io.barnabas.world.Disk;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether the disk has space for more records. It refuses them shortly before the disk is
 * full, so that starts, truncations and deletions can still write their small files. Thread-safe.
 */
public final class DiskSpaceGuard {
  private static final Logger LOG = LoggerFactory.getLogger(DiskSpaceGuard.class);

  /**
   * The disk space that records must leave free. On a small disk, only the fraction 1 / {@link
   * #RESERVED_PART} is reserved.
   */
  private static final long RESERVED_BYTES = 64L << 20;

  private static final long RESERVED_PART = 64;

  /**
   * The interval between two checks of the free space. Checks are needed because other programs may
   * write to the same disk.
   */
  private static final long CHECK_INTERVAL_MS = 1_000;

  private static final long CHECK_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(CHECK_INTERVAL_MS);

  /** The maximum number of bytes that are written between two checks of the free space. */
  private static final long MAX_BYTES_BETWEEN_CHECKS = 64L << 20;

  /**
   * How long a full disk must have had free space before it stops being reported as full. Without
   * this delay, each deletion would clear that state for a moment.
   */
  private static final long MIN_FULL_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final Disk disk;
  private final Clock clock;
  private final Path directory;
  private final Housekeeper housekeeper;
  private final LongSupplier journalledBytes;
  private final AtomicLong granted = new AtomicLong();
  private final AtomicBoolean refuses = new AtomicBoolean();
  private final AtomicBoolean isCheckScheduled = new AtomicBoolean();
  private volatile long lastCheckNanos;
  private volatile boolean full;
  private volatile long fullUntilNanos;

  /** Creates the guard, and checks the disk's free space at once. */
  public DiskSpaceGuard(
      Disk disk,
      Clock clock,
      Path directory,
      Housekeeper housekeeper,
      LongSupplier journalledBytes) {
    this.journalledBytes = journalledBytes;
    this.disk = disk;
    this.clock = clock;
    this.directory = directory;
    this.housekeeper = housekeeper;
    checkFreeSpace();
  }

  /**
   * Returns how many bytes of the disk records must leave free. That includes space for the records
   * that a replay of the journal may have to write.
   */
  private long reservedBytes() throws IOException {
    long least = Math.min(RESERVED_BYTES, disk.totalBytes(directory) / RESERVED_PART);
    return Math.max(least, journalledBytes.getAsLong());
  }

  /**
   * Returns whether the disk's free space exceeds four times the amount that records must leave
   * free.
   */
  public boolean hasAmpleSpace() throws IOException {
    return disk.usableBytes(directory) > 4 * reservedBytes();
  }

  /** Returns whether the disk currently counts as too full for records. Never blocks. */
  public boolean isFull() {
    return full;
  }

  /** As {@link #isFull}, but also notices a disk that has filled up since the last append. */
  public boolean checkFull() {
    if (!full) {
      checkFreeSpace();
    }
    return full;
  }

  /**
   * Checks the free space, and updates whether the disk counts as full. After a refusal, clients
   * may stop sending, so no append would notice new space. The housekeeper therefore repeats the
   * check until the disk has had twice the reserved space for a while.
   */
  private void checkFreeSpace() {
    isCheckScheduled.set(false);
    boolean isFree;
    try {
      isFree = disk.usableBytes(directory) > (full ? 2 : 1) * reservedBytes();
    } catch (IOException e) {
      // The state stays as it is. The next write will reveal a real problem.
      isFree = !full;
    }
    if (!isFree) {
      markFull();
    } else if (full && clock.nanoTime() - fullUntilNanos < 0) {
      scheduleCheck();
    } else {
      full = false;
    }
  }

  private void markFull() {
    fullUntilNanos = clock.nanoTime() + MIN_FULL_NANOS;
    full = true;
    scheduleCheck();
  }

  private void scheduleCheck() {
    if (isCheckScheduled.compareAndSet(false, true)) {
      housekeeper.schedule(CHECK_INTERVAL_MS, this::checkFreeSpace);
    }
  }

  /**
   * Checks that the disk has space for compaction to write a copy of records. A copy gets only
   * space that new records will not need soon.
   *
   * @throws NotWrittenException if the disk has too little space
   */
  public void checkSpaceForCompaction(int bytes) throws IOException {
    if (disk.usableBytes(directory) - bytes <= 2 * reservedBytes()) {
      throw noSpaceException("the disk is almost full");
    }
  }

  /**
   * Checks that the disk has space for records that must be written before any space can be freed.
   * They may use half of the reserved space.
   *
   * @throws NotWrittenException if the disk has too little space
   */
  public void checkSpaceInReserve(int bytes) throws IOException {
    if (disk.usableBytes(directory) - bytes <= reservedBytes() / 2) {
      throw noSpaceException("the disk is full");
    }
  }

  private NotWrittenException noSpaceException(String why) {
    return new NotWrittenException(
        directory, new FileSystemException(directory.toString(), null, why));
  }

  /**
   * Checks that the disk has space for new records of this size, and accounts for them. Must be
   * called before they are written.
   *
   * @throws NotWrittenException if the disk has too little space
   */
  public void claimSpaceForRecords(int bytes) throws NotWrittenException {
    long now = clock.nanoTime();
    if (granted.addAndGet(-bytes) >= 0 && now - lastCheckNanos < CHECK_INTERVAL_NANOS) {
      return;
    }
    lastCheckNanos = now;
    long free;
    try {
      free = disk.usableBytes(directory) - reservedBytes();
    } catch (IOException e) {
      // The write itself will reveal a real problem.
      return;
    }
    granted.set(Math.clamp(free / 2 - bytes, 0, MAX_BYTES_BETWEEN_CHECKS));
    boolean isRefused = free < bytes;
    if (refuses.compareAndSet(!isRefused, isRefused)) {
      if (isRefused) {
        LOG.error(
            "The disk of {} is full: it accepts records again once there is free space", directory);
      } else {
        LOG.info("The disk of {} has free space for records again", directory);
      }
    }
    if (isRefused) {
      markFull();
      throw noSpaceException("the disk is full");
    }
  }
}
