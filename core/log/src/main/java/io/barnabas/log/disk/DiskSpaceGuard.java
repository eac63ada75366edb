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
   * The space that records leave free. On a smaller disk it is one part in {@link #RESERVED_PART}.
   */
  private static final long RESERVED_BYTES = 64L << 20;

  private static final long RESERVED_PART = 64;

  /** The pause between two looks at the free space. Other programs may write to the same disk. */
  private static final long LOOK_MS = 1_000;

  private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(LOOK_MS);

  /** The most bytes that are written between two looks. */
  private static final long MOST_BYTES = 64L << 20;

  /**
   * How long a full disk must have space before it takes records again. Each deletion gives it
   * space for a moment.
   */
  private static final long DISTRUST_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final Disk disk;
  private final Clock clock;
  private final Path directory;
  private final Housekeeper housekeeper;
  private final LongSupplier journalledBytes;
  private final AtomicLong granted = new AtomicLong();
  private final AtomicBoolean refuses = new AtomicBoolean();
  private final AtomicBoolean looking = new AtomicBoolean();
  private volatile long lookedNanos;
  private volatile boolean full;
  private volatile long fullUntilNanos;

  /** Looks at the free space at once. */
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
    look();
  }

  /**
   * How many bytes records leave free. Recovery may have to write the records that only the journal
   * has.
   */
  private long reserved() throws IOException {
    long least = Math.min(RESERVED_BYTES, disk.totalBytes(directory) / RESERVED_PART);
    return Math.max(least, journalledBytes.getAsLong());
  }

  /** Whether the disk has much more free space than records must leave. */
  public boolean isAmple() throws IOException {
    return disk.usableBytes(directory) > 4 * reserved();
  }

  /** Whether the disk had no space for records at the last look. Never waits. */
  public boolean isFull() {
    return full;
  }

  /**
   * Looks at the free space. After a refusal clients may send nothing more, and no append would
   * notice new space. So the housekeeper looks again until the disk has had twice the reserved
   * space for a while.
   */
  private void look() {
    looking.set(false);
    boolean isFree;
    try {
      isFree = disk.usableBytes(directory) > (full ? 2 : 1) * reserved();
    } catch (IOException e) {
      // The next write will tell.
      isFree = !full;
    }
    if (!isFree) {
      distrust();
    } else if (full && clock.nanoTime() - fullUntilNanos < 0) {
      lookAgain();
    } else {
      full = false;
    }
  }

  private void distrust() {
    fullUntilNanos = clock.nanoTime() + DISTRUST_NANOS;
    full = true;
    lookAgain();
  }

  private void lookAgain() {
    if (looking.compareAndSet(false, true)) {
      housekeeper.later(LOOK_MS, this::look);
    }
  }

  /**
   * Before compaction writes a copy of records. A copy gets only space that new records do not need
   * soon.
   *
   * @throws NotWrittenException if the disk has too little space
   */
  public void takeForCopy(int bytes) throws IOException {
    if (disk.usableBytes(directory) - bytes <= 2 * reserved()) {
      throw refusal("the disk is almost full");
    }
  }

  /**
   * Before records are written without which no space can be freed. They may take half the reserve.
   *
   * @throws NotWrittenException if the disk has too little space
   */
  public void takeFromReserve(int bytes) throws IOException {
    if (disk.usableBytes(directory) - bytes <= reserved() / 2) {
      throw refusal("the disk is full");
    }
  }

  private NotWrittenException refusal(String why) {
    return new NotWrittenException(
        directory, new FileSystemException(directory.toString(), null, why));
  }

  /**
   * Before new records are written.
   *
   * @throws NotWrittenException if the disk has too little space
   */
  public void take(int bytes) throws NotWrittenException {
    long now = clock.nanoTime();
    if (granted.addAndGet(-bytes) >= 0 && now - lookedNanos < LOOK_NANOS) {
      return;
    }
    lookedNanos = now;
    long free;
    try {
      free = disk.usableBytes(directory) - reserved();
    } catch (IOException e) {
      // Then the write itself will tell.
      return;
    }
    granted.set(Math.clamp(free / 2 - bytes, 0, MOST_BYTES));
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
      distrust();
      throw refusal("the disk is full");
    }
  }
}
