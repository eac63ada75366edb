package io.barnabas.log.recovery;

import io.barnabas.log.batch.BatchCursor;
import io.barnabas.log.recovery.SetAsideFiles.Range;
import io.barnabas.log.segment.Segment;
import io.barnabas.world.Disk;
import io.barnabas.world.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * Offers the readable batches in a partition's folder to other replicas for their repair. It reads
 * the files directly, so that even a corrupt log can supply what another log lacks. The receiver
 * verifies the batches, because the files of an open log may change meanwhile.
 *
 * @param highWatermark this replica's high watermark
 * @param isSetAside whether the replica has set the folder aside in order to copy its log again
 */
public record FolderBatches(
    Disk disk, Path folder, KnownBatches known, long highWatermark, boolean isSetAside)
    implements BatchSource {
  /**
   * The maximum size of the batches that one search returns, which limits the time of the search.
   */
  private static final int MAX_STRETCH_BYTES = 64 << 20;

  @Override
  public Optional<ReadableBatches> find(OffsetRange offsets) throws IOException {
    NavigableMap<Long, Path> files = FolderListing.segmentsIn(disk, folder);
    // The scan begins in the segment of the preceding batch, whose leader epoch the receiver
    // compares.
    long first = Objects.requireNonNullElse(files.floorKey(offsets.fromOffset() - 1), 0L);
    SegmentScanner scanner = new SegmentScanner(disk, known);
    for (Map.Entry<Long, Path> file : files.tailMap(first, true).entrySet()) {
      Search search = new Search(file.getKey(), offsets);
      long next = Objects.requireNonNullElse(files.higherKey(file.getKey()), Long.MAX_VALUE);
      int position = positionBefore(file.getKey(), offsets.fromOffset());
      if (!scanner.scan(file.getValue(), file.getKey(), position, next, search)
          || search.found.isPresent()) {
        return search.found;
      }
    }
    return Optional.empty();
  }

  /**
   * Returns the position of a batch that ends below an offset, according to the segment's offset
   * index, or else 0. A scan from the beginning could exceed a request's timeout. The index may be
   * missing or wrong, so its entry is checked against the batch.
   */
  private int positionBefore(long baseOffset, long offset) throws IOException {
    Path indexFile = folder.resolve(Segment.name(baseOffset, ".index"));
    if (offset <= baseOffset || !disk.exists(indexFile)) {
      return 0;
    }
    int position = 0;
    long lastOffset = -1;
    ByteBuffer entries = Disk.read(disk, indexFile);
    while (entries.remaining() >= 2 * Integer.BYTES) {
      long indexedOffset = baseOffset + entries.getInt();
      int indexedPosition = entries.getInt();
      if (indexedOffset < offset && indexedPosition > position) {
        position = indexedPosition;
        lastOffset = indexedOffset;
      }
    }
    try (DiskFile file = disk.openForRead(folder.resolve(Segment.name(baseOffset, ".log")))) {
      BatchCursor batch = new BatchCursor(file, position, Math.toIntExact(file.size()));
      return batch.advance() && batch.lastOffset() == lastOffset && batch.isChecksumValid()
          ? position
          : 0;
    }
  }

  @Override
  public ByteBuffer read(ReadableBatches batches, int skippedBytes, int sizeBytes)
      throws IOException {
    try (DiskFile file =
        disk.openForRead(folder.resolve(Segment.name(batches.segmentBaseOffset(), ".log")))) {
      ByteBuffer bytes = ByteBuffer.allocate(sizeBytes);
      file.read(bytes, (long) batches.position() + skippedBytes);
      return bytes.flip();
    }
  }

  /**
   * Collects the first stretch of readable batches in one segment that lies within the requested
   * offsets.
   */
  private final class Search implements SegmentScanner.Visitor {
    private final long segmentBaseOffset;
    private final OffsetRange offsets;
    private Optional<ReadableBatches> found = Optional.empty();

    Search(long segmentBaseOffset, OffsetRange offsets) {
      this.segmentBaseOffset = segmentBaseOffset;
      this.offsets = offsets;
    }

    @Override
    public boolean onReadableBatch(BatchCursor batch, long fromOffset, OptionalInt epochBefore) {
      if (batch.lastOffset() < offsets.fromOffset()) {
        return true;
      }
      boolean isWithin = batch.lastOffset() < offsets.toOffset();
      if (found.isPresent()) {
        return isWithin && extend(found.get(), batch);
      }
      long from = Math.min(batch.baseOffset(), Math.max(fromOffset, offsets.fromOffset()));
      if (isWithin || (batch.baseOffset() >= offsets.toOffset() && from < offsets.toOffset())) {
        found =
            Optional.of(
                new ReadableBatches(
                    segmentBaseOffset,
                    batch.position(),
                    isWithin ? batch.size() : 0,
                    from,
                    isWithin ? batch.lastOffset() + 1 : offsets.toOffset(),
                    batch.leaderEpoch(),
                    batch.lastOffset(),
                    epochBefore,
                    isSetAside,
                    batch.lastOffset() < highWatermark,
                    List.of()));
      }
      return isWithin;
    }

    private boolean extend(ReadableBatches run, BatchCursor batch) {
      if (batch.leaderEpoch() != run.leaderEpoch()
          || (run.isCommitted() && batch.lastOffset() >= highWatermark)
          || batch.size() > MAX_STRETCH_BYTES - run.sizeBytes()) {
        return false;
      }
      found =
          Optional.of(
              new ReadableBatches(
                  segmentBaseOffset,
                  run.position(),
                  run.sizeBytes() + batch.size(),
                  run.fromOffset(),
                  batch.lastOffset() + 1,
                  run.leaderEpoch(),
                  batch.lastOffset(),
                  run.epochBefore(),
                  isSetAside,
                  run.isCommitted(),
                  List.of()));
      return true;
    }

    @Override
    public boolean onUnreadableBytes(Range bytes) {
      return found.isEmpty();
    }
  }
}
