package io.barnabas.log.inspect;

import io.barnabas.log.disk.MalformedFileException;
import io.barnabas.log.segment.EpochCache;
import io.barnabas.log.segment.TransactionCheckpoint;
import io.barnabas.log.segment.TransactionIndex;
import io.barnabas.log.segment.TransactionIndex.Checksum;
import io.barnabas.world.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Verifies a log's files offline, against their checksums and against each other, and reports each
 * corruption as it is found. Not thread-safe.
 */
public final class Inspection {
  private final Disk disk;
  private final Consumer<Corruption> listener;
  private long files;
  private long batches;
  private long records;
  private long bytes;
  private long damaged;

  /** The offset after the last valid batch of the segment that was inspected last. */
  private long endOffset;

  /** The expected checksums of the current folder's transaction indexes, by segment base offset. */
  private Map<Long, Checksum> checksums = Map.of();

  /**
   * Whether corruption of the current segment's transaction index has been reported, so that it is
   * not reported again.
   */
  private boolean isIndexReported;

  /** Creates an inspection that reports each corruption to the listener. */
  public Inspection(Disk disk, Consumer<Corruption> listener) {
    this.disk = disk;
    this.listener = listener;
  }

  /**
   * The totals of an inspection.
   *
   * @param batches the number of valid batches
   * @param records the number of records in those batches, according to their headers
   * @param bytes the total size of the segments
   * @param damaged the number of reported corruptions
   */
  public record Totals(long files, long batches, long records, long bytes, long damaged) {}

  public Totals totals() {
    return new Totals(files, batches, records, bytes, damaged);
  }

  private void reportCorruption(Corruption damage) {
    damaged++;
    isIndexReported |= damage.file().toString().endsWith(TransactionIndex.SUFFIX);
    listener.accept(damage);
  }

  /** Inspects all log files in a folder, but not those in its subfolders. */
  public void inspectFolder(Path folder) throws IOException {
    NavigableSet<Long> logs = new TreeSet<>();
    List<Path> others = new ArrayList<>();
    for (Path name : disk.list(folder)) {
      Path file = folder.resolve(name);
      Optional<FileKind> kind = FileKind.of(file);
      if (kind.isPresent() && kind.get() == FileKind.BATCHES) {
        logs.add(FileKind.baseOffset(file).orElseThrow());
      } else if (kind.isPresent()) {
        others.add(file);
      }
    }
    try (AbortCheck aborts = abortCheck(folder, others)) {
      inspectSegments(folder, logs, aborts);
    }
    for (Path file : others) {
      FileKind kind = FileKind.of(file).orElseThrow();
      if (!kind.isOfSegment()) {
        inspectSmallFile(file, kind);
      } else if (!logs.contains(FileKind.baseOffset(file).orElseThrow())) {
        reportMissingSegment(file);
      }
    }
  }

  private void inspectSegments(Path folder, NavigableSet<Long> logs, AbortCheck aborts)
      throws IOException {
    boolean isKafkas = wasWrittenByKafka(folder);
    checksums = checksumsIn(folder);
    int lastEpoch = -1;
    for (long base : logs) {
      Long next = logs.higher(base);
      lastEpoch =
          inspectSegment(folder, base, next == null ? Long.MAX_VALUE : next, lastEpoch, aborts);
      if (next != null && endOffset < next && !isKafkas) {
        Path log = path(folder, base, ".log");
        String what = "is not followed by the next offsets: a file is gone";
        reportCorruption(new Corruption(log, disk.size(log), -1, endOffset, next - 1, what));
      }
    }
  }

  private AbortCheck abortCheck(Path folder, List<Path> files) throws IOException {
    long newestSnapshot =
        files.stream()
            .filter(file -> FileKind.of(file).orElseThrow() == FileKind.PRODUCERS)
            .mapToLong(file -> FileKind.baseOffset(file).orElse(0))
            .reduce(0, Math::max);
    Path starts = folder.toAbsolutePath().resolveSibling("log-start-offset-checkpoint");
    long start = 0;
    try {
      if (newestSnapshot > 0 && disk.exists(starts)) {
        start =
            SmallFiles.readOffsetCheckpoint(disk, starts).stream()
                .filter(noted -> folder.endsWith(noted.partition().toString()))
                .mapToLong(SmallFiles.PartitionOffset::offset)
                .reduce(0, Math::max);
      }
    } catch (CorruptFileException e) {
      // The inspection of the data directory reports the corrupt checkpoint. Without it, any record
      // may have been deleted.
      start = Long.MAX_VALUE;
    }
    return new AbortCheck(disk, this::reportCorruption, start, newestSnapshot);
  }

  /**
   * Returns whether Apache Kafka wrote the folder last, by the same rule as recovery. Kafka's
   * compaction leaves gaps between segments.
   */
  private boolean wasWrittenByKafka(Path folder) throws IOException {
    try {
      return EpochCache.load(disk, folder.resolve(EpochCache.FILE))
          .filter(EpochCache::wasWrittenByKafka)
          .isPresent();
    } catch (MalformedFileException e) {
      // The inspection of the checkpoint file itself reports this corruption.
      return false;
    }
  }

  /**
   * Returns the expected checksums of a folder's transaction indexes. There are none if Kafka wrote
   * the folder last, because Kafka does not update them.
   */
  private Map<Long, Checksum> checksumsIn(Path folder) throws IOException {
    return wasWrittenByKafka(folder)
        ? Map.of()
        : TransactionCheckpoint.read(disk, folder).checksums();
  }

  private void reportMissingSegment(Path file) {
    String name = String.valueOf(file.getFileName());
    Path log = file.resolveSibling(name.substring(0, name.indexOf('.')) + ".log");
    long base = FileKind.baseOffset(file).orElseThrow();
    reportCorruption(new Corruption(log, 0, -1, base, -1, "is gone, as " + name + " says"));
  }

  /**
   * Inspects one file. A segment is inspected together with its indexes, and an index together with
   * its segment.
   */
  public void inspectFile(Path file) throws IOException {
    FileKind kind =
        FileKind.of(file)
            .orElseThrow(() -> new IllegalArgumentException(file + " is no file of a log"));
    if (!kind.isOfSegment()) {
      inspectSmallFile(file, kind);
      return;
    }
    Path folder = file.toAbsolutePath().getParent();
    long base = FileKind.baseOffset(file).orElseThrow();
    Path inFolder = file.getParent() == null ? Path.of("") : file.getParent();
    if (folder == null || !disk.exists(path(inFolder, base, ".log"))) {
      reportMissingSegment(file);
    } else {
      checksums = checksumsIn(inFolder);
      // Without the earlier segments, it is unknown which transactions have records, so the markers
      // are not checked.
      try (AbortCheck none = new AbortCheck(disk, this::reportCorruption, 0, 0)) {
        inspectSegment(inFolder, base, Long.MAX_VALUE, -1, none);
      }
    }
  }

  private static Path path(Path folder, long base, String suffix) {
    return folder.resolve(String.format(java.util.Locale.ROOT, "%020d%s", base, suffix));
  }

  private void inspectSmallFile(Path file, FileKind kind) throws IOException {
    files++;
    try {
      switch (kind) {
        case PRODUCERS -> inspectProducerSnapshot(file);
        case LEADER_EPOCHS -> SmallFiles.readLeaderEpochs(disk, file);
        case OFFSETS -> SmallFiles.readOffsetCheckpoint(disk, file);
        case PROPERTIES -> inspectProperties(file);
        case JOURNAL -> {
          // Journal files are skipped: only recovery can tell a torn round from an overwritten
          // round.
        }
        default -> throw new IllegalArgumentException(file + " is of a segment");
      }
    } catch (CorruptFileException e) {
      reportCorruption(e.damage());
    }
  }

  private void inspectProducerSnapshot(Path file) throws IOException {
    long offset = FileKind.baseOffset(file).orElseThrow();
    for (SmallFiles.Producer producer : SmallFiles.readProducerSnapshot(disk, file)) {
      if (producer.lastOffset() >= offset) {
        reportCorruption(
            Corruption.of(
                file,
                0,
                "has producer %s at offset %s, which its name excludes"
                    .formatted(producer.producerId(), producer.lastOffset())));
        return;
      }
    }
  }

  private void inspectProperties(Path file) throws IOException {
    boolean isOfPartition = file.endsWith("partition.metadata");
    String wanted = isOfPartition ? "topic_id" : "cluster.id";
    String value = SmallFiles.readProperties(disk, file).get(wanted);
    if (value == null || (isOfPartition && !value.matches("[A-Za-z0-9_-]{22}"))) {
      reportCorruption(Corruption.of(file, 0, "has no " + wanted));
    }
  }

  /**
   * Inspects a segment with its indexes, and returns its last leader epoch. {@code epochBefore} is
   * the last leader epoch of the previous segment.
   */
  private int inspectSegment(
      Path folder, long base, long nextBase, int epochBefore, AbortCheck aborts)
      throws IOException {
    int lastEpoch;
    Path log = path(folder, base, ".log");
    Path offsets = path(folder, base, ".index");
    Path times = path(folder, base, ".timeindex");
    Path aborted = path(folder, base, ".txnindex");
    isIndexReported = false;
    aborts.beginSegment(aborted);
    try (BatchReader reader = BatchReader.open(disk, log);
        SegmentChecks checks =
            new SegmentChecks(readEpochs(folder.resolve(EpochCache.FILE)), epochBefore)) {
      files++;
      bytes += reader.sizeBytes();
      if (disk.exists(offsets)) {
        files++;
        checks.add(
            new IndexCheck.OfOffsets(
                offsets, IndexReader.offsets(disk, offsets), this::reportCorruption));
      }
      if (disk.exists(times)) {
        files++;
        checks.add(
            new IndexCheck.OfTimes(times, IndexReader.times(disk, times), this::reportCorruption));
      }
      endOffset = base;
      inspectBatches(log, reader, checks, aborts, nextBase);
      lastEpoch = checks.lastEpoch();
    }
    if (disk.exists(aborted)) {
      files++;
      if (!isIndexReported) {
        inspectTransactionIndex(aborted, base, nextBase);
      }
    }
    return lastEpoch;
  }

  private void inspectBatches(
      Path log, BatchReader reader, SegmentChecks checks, AbortCheck aborts, long nextBase)
      throws IOException {
    boolean hasPassed = false;
    for (SegmentRegion piece = reader.next().orElse(null);
        piece != null;
        piece = reader.next().orElse(null)) {
      switch (piece) {
        case Corruption damage -> {
          reportCorruption(damage);
          checks.skipCorruptRegion(damage);
          aborts.skipCorruptRegion();
          // The end offset is unknown, unless a valid batch follows.
          endOffset = Long.MAX_VALUE;
        }
        case BatchHeader batch -> {
          batches++;
          records += batch.count();
          endOffset = batch.lastOffset() + 1;
          checks.checkBatch(log, batch, this::reportCorruption);
          aborts.checkBatch(batch, reader);
          if (batch.lastOffset() >= nextBase && !hasPassed) {
            hasPassed = true;
            String what = "is a batch with offsets that the next file begins with";
            reportCorruption(
                new Corruption(
                    log, batch.position(), batch.sizeBytes(), nextBase, batch.lastOffset(), what));
          }
        }
      }
    }
    if (disk.size(log) <= reader.sizeBytes()) {
      checks.checkRemainingEntries();
    }
    // If the file has grown, a node is writing to it, and its indexes may have later entries.
  }

  /**
   * Reads a leader epoch checkpoint. Returns an empty list if the file is missing or corrupt, which
   * is reported when that file is inspected.
   */
  private List<SmallFiles.EpochStart> readEpochs(Path file) throws IOException {
    try {
      return disk.exists(file) ? SmallFiles.readLeaderEpochs(disk, file) : List.of();
    } catch (CorruptFileException e) {
      return List.of();
    }
  }

  private void inspectTransactionIndex(Path file, long base, long nextBase) throws IOException {
    long last = -1;
    try (IndexReader<IndexEntry.OfAborted> reader = IndexReader.aborted(disk, file)) {
      for (var entry = reader.next(); entry.isPresent(); entry = reader.next()) {
        IndexEntry.OfAborted aborted = entry.get();
        if (aborted.lastOffset() <= last
            || aborted.lastOffset() < base
            || aborted.lastOffset() >= nextBase
            || aborted.firstOffset() > aborted.lastOffset()) {
          reportCorruption(
              Corruption.of(
                  file,
                  aborted.at(),
                  "is a transaction at the offsets %s to %s, which cannot be one of these"
                      .formatted(aborted.firstOffset(), aborted.lastOffset())));
          return;
        }
        last = aborted.lastOffset();
      }
      Checksum noted = checksums.getOrDefault(base, Checksum.NONE);
      if (!reader.firstEntriesMatchChecksum(noted.entries(), noted.crc())) {
        reportCorruption(
            Corruption.of(
                file,
                0,
                "does not match its checksum in %s (a restart rebuilds the file)"
                    .formatted(TransactionCheckpoint.FILE)));
      }
    } catch (CorruptFileException e) {
      reportCorruption(e.damage());
    }
  }
}
