package io.barnabas.log.segment;

import io.barnabas.world.FileRegion;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The result of a read: consecutive whole batches of a log, as file regions. It keeps their files
 * open until it is closed. Thread-safe.
 */
public final class LogSlice implements AutoCloseable {
  /**
   * The number of bytes that each aborted transaction counts towards a fetch's limit. Unlike
   * batches, which are sent from their files, it uses heap.
   */
  public static final int BYTES_PER_ABORTED = 1_024;

  public static final LogSlice EMPTY =
      new LogSlice(List.of(), List.of(), false).withAbortedTransactions(List.of());

  /** The empty result of a read for which batches exist, but the first exceeds the byte limit. */
  public static final LogSlice NO_ROOM = EMPTY.asCut();

  /** The empty result of a read whose batches have not arrived from tiered storage yet. */
  public static final LogSlice PENDING = EMPTY.withAbortedTransactions(List.of());

  private final List<FileRegion> regions;
  private final int sizeBytes;
  private final List<Segment> held;
  private final Runnable release;
  private final boolean cut;
  private final boolean wasCold;
  private final Optional<List<AbortedTransaction>> aborted;
  private final AtomicBoolean closed = new AtomicBoolean();

  public LogSlice(List<FileRegion> regions, List<Segment> held, boolean cut) {
    this(regions, held, () -> {}, cut, Optional.empty(), false);
  }

  private LogSlice(
      List<FileRegion> regions,
      List<Segment> held,
      Runnable release,
      boolean cut,
      Optional<List<AbortedTransaction>> aborted,
      boolean wasCold) {
    this.wasCold = wasCold;
    this.regions = List.copyOf(regions);
    this.held = List.copyOf(held);
    this.release = release;
    this.cut = cut;
    this.aborted = aborted;
    int bytes = 0;
    for (FileRegion region : regions) {
      bytes += region.length();
    }
    sizeBytes = bytes;
  }

  /**
   * Creates a slice of batches from tiered storage. It counts as cut short, so that a fetch does
   * not wait for more bytes.
   */
  public static LogSlice ofRemote(
      List<FileRegion> regions, List<AbortedTransaction> aborted, Runnable release) {
    return new LogSlice(regions, List.of(), release, true, Optional.of(aborted), false);
  }

  /**
   * Returns a slice of the same batches together with their aborted transactions. The result takes
   * over the open files.
   */
  public LogSlice withAbortedTransactions(List<AbortedTransaction> transactions) {
    return new LogSlice(regions, held, release, cut, Optional.of(transactions), wasCold);
  }

  /**
   * Returns a slice of the same batches that is marked as cut short, because more batches follow.
   * The result takes over the open files.
   */
  public LogSlice asCut() {
    return new LogSlice(regions, held, release, true, aborted, wasCold);
  }

  /**
   * Returns a slice of the same batches that is marked as loaded from the disk. The result takes
   * over the open files.
   */
  public LogSlice asCold() {
    return new LogSlice(regions, held, release, cut, aborted, true);
  }

  /** Returns whether the read had to wait, because the batches were not in the page cache. */
  public boolean wasCold() {
    return wasCold;
  }

  /** Returns whether the slice has batches from the local log, as opposed to tiered storage. */
  public boolean hasLocalBatches() {
    return sizeBytes > 0 && !held.isEmpty();
  }

  /** Returns the segment that contains the slice's last batch. The slice must not be empty. */
  public Segment lastSegment() {
    return held.getLast();
  }

  /**
   * Returns the offset after the slice's last batch, which it reads from the file. The slice must
   * be open, not empty, and of the local log.
   */
  public long readNextOffset() throws IOException {
    FileRegion last = regions.getLast();
    int start = Math.toIntExact(last.position());
    return lastSegment().readOffsetAfterBatches(start, start + last.length());
  }

  /** Returns the file regions that contain the batches, in offset order. */
  public List<FileRegion> regions() {
    return regions;
  }

  /** Returns the total size of the batches, which is 0 if there was none to read. */
  public int sizeBytes() {
    return sizeBytes;
  }

  /**
   * Returns how many bytes the slice counts towards a fetch's limit: its size, or the charge for
   * its aborted transactions if that is higher.
   */
  public int chargedBytes() {
    long ofAborted = (long) BYTES_PER_ABORTED * aborted.map(List::size).orElse(0);
    return Math.clamp(ofAborted, sizeBytes, Integer.MAX_VALUE);
  }

  /** Returns whether more batches were available than the byte limit allowed. */
  public boolean isCut() {
    return cut;
  }

  /**
   * Returns the aborted transactions that may have records in this slice, and possibly some just
   * after it, in the order of their markers in each segment. Consumers with {@code read_committed}
   * skip their records.
   *
   * @throws IllegalStateException unless the slice comes from {@code PartitionLog.readCommitted}
   */
  public List<AbortedTransaction> abortedTransactions() {
    return aborted.orElseThrow(() -> new IllegalStateException("not read as committed"));
  }

  /** Releases the slice's open files. Further calls do nothing. */
  @Override
  public void close() {
    if (closed.compareAndSet(false, true)) {
      held.forEach(Segment::release);
      release.run();
    }
  }
}
