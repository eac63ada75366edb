package io.barnabas.log.segment;

import io.barnabas.world.FileRegion;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/** Whole batches of a log, in order. Keeps their files open until it is closed. Thread-safe. */
public final class LogSlice implements AutoCloseable {
  /** An aborted transaction counts as so many bytes of a fetch. Unlike batches, it takes heap. */
  public static final int BYTES_PER_ABORTED = 1_024;

  public static final LogSlice EMPTY = new LogSlice(List.of(), List.of(), false).with(List.of());

  /** There are batches, but the first one exceeds the limit. */
  public static final LogSlice NO_ROOM = EMPTY.asCut();

  /** There are batches, but they have yet to arrive from tiered storage. */
  public static final LogSlice PENDING = EMPTY.with(List.of());

  private final List<FileRegion> regions;
  private final int sizeBytes;
  private final List<Segment> held;
  private final Runnable release;
  private final boolean cut;
  private final Optional<List<AbortedTransaction>> aborted;
  private final AtomicBoolean closed = new AtomicBoolean();

  public LogSlice(List<FileRegion> regions, List<Segment> held, boolean cut) {
    this(regions, held, () -> {}, cut, Optional.empty());
  }

  private LogSlice(
      List<FileRegion> regions,
      List<Segment> held,
      Runnable release,
      boolean cut,
      Optional<List<AbortedTransaction>> aborted) {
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

  /** Batches from tiered storage. They count as cut, so that no fetch waits for more. */
  public static LogSlice ofRemote(
      List<FileRegion> regions, List<AbortedTransaction> aborted, Runnable release) {
    return new LogSlice(regions, List.of(), release, true, Optional.of(aborted));
  }

  /** The same batches with their aborted transactions. The result takes the open files over. */
  public LogSlice with(List<AbortedTransaction> transactions) {
    return new LogSlice(regions, held, release, cut, Optional.of(transactions));
  }

  /** The same batches, with more behind them. The result takes the open files over. */
  public LogSlice asCut() {
    return new LogSlice(regions, held, release, true, aborted);
  }

  /** The segment of the last batch. There must be one. */
  public Segment lastSegment() {
    return held.getLast();
  }

  /** The stretches, in the order of their offsets. */
  public List<FileRegion> regions() {
    return regions;
  }

  /** The length of all regions; 0 if there was no batch to read. */
  public int sizeBytes() {
    return sizeBytes;
  }

  /** How much of a fetch's limit of bytes the slice uses up. */
  public int chargedBytes() {
    long ofAborted = (long) BYTES_PER_ABORTED * aborted.map(List::size).orElse(0);
    return Math.clamp(ofAborted, sizeBytes, Integer.MAX_VALUE);
  }

  /** Whether there were more batches than the bytes allowed. */
  public boolean isCut() {
    return cut;
  }

  /**
   * The aborted transactions that may have records here, and perhaps some just behind, in the order
   * of their markers in each segment. Consumers that read committed records skip theirs.
   *
   * @throws IllegalStateException unless the slice is from {@code PartitionLog.readCommitted}
   */
  public List<AbortedTransaction> abortedTransactions() {
    return aborted.orElseThrow(() -> new IllegalStateException("not read as committed"));
  }

  /** Releases the files. May be called again. */
  @Override
  public void close() {
    if (closed.compareAndSet(false, true)) {
      held.forEach(Segment::release);
      release.run();
    }
  }
}
