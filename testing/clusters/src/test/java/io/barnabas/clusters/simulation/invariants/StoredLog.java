package io.barnabas.clusters.simulation.invariants;

import io.barnabas.log.batch.BatchFormat;
import io.barnabas.log.partition.LogState;
import io.barnabas.log.segment.Segment;
import io.barnabas.world.simulated.SimulatedDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;

/**
 * The batches in the segment files of one open log. Each byte is read once, and as the node wrote
 * it: a bit that a fault has flipped is no mistake of the node until the node acts on it.
 */
final class StoredLog {
  /** The part of a segment that has been read. */
  private static final class ReadSegment {
    final List<StoredBatch> batches = new ArrayList<>();
    int sizeBytes;
  }

  private final SimulatedDisk disk;
  private IdentityHashMap<Segment, ReadSegment> segments = new IdentityHashMap<>();
  private List<StoredBatch> batches = new ArrayList<>();
  private LogState state;

  StoredLog(SimulatedDisk disk, LogState opened) {
    this.disk = disk;
    state = new LogState(List.of(), opened.startOffset(), opened.startOffset(), 0);
  }

  /** The log's state at the last {@link #read}. */
  LogState state() {
    return state;
  }

  /** The batches from the one that contains the log start offset. */
  List<StoredBatch> batches() {
    return batches;
  }

  /** The batches that have an offset or later ones. */
  List<StoredBatch> from(long offset) {
    int low = 0;
    int high = batches.size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (batches.get(middle).lastOffset() < offset) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return batches.subList(low, batches.size());
  }

  Optional<StoredBatch> at(long offset) {
    List<StoredBatch> later = from(offset);
    return later.isEmpty() || later.getFirst().baseOffset() > offset
        ? Optional.empty()
        : Optional.of(later.getFirst());
  }

  /** Whether the log has only grown since the last {@link #read}, perhaps by new segments. */
  boolean isContinuedBy(LogState next) {
    int known = state.segments().size();
    return known > 0
        && next.startOffset() == state.startOffset()
        && next.segments().size() >= known
        && next.segments().subList(0, known).equals(state.segments());
  }

  void read(LogState next) throws IOException {
    int first = state.segments().size() - 1;
    boolean isContinued = isContinuedBy(next);
    IdentityHashMap<Segment, ReadSegment> known = segments;
    if (!isContinued) {
      first = 0;
      segments = new IdentityHashMap<>();
      batches = new ArrayList<>();
    }
    for (int i = first; i < next.segments().size(); i++) {
      Segment segment = next.segments().get(i);
      ReadSegment read = known.getOrDefault(segment, new ReadSegment());
      segments.put(segment, read);
      int before = isContinued ? read.batches.size() : 0;
      readUpTo(segment, read, next.bytesOf(i));
      for (StoredBatch batch : read.batches.subList(before, read.batches.size())) {
        if (batch.lastOffset() >= next.startOffset()) {
          batches.add(batch);
        }
      }
    }
    state = next;
  }

  /** Stops at bytes that are no whole batch. The batches that should be there count as missing. */
  private void readUpTo(Segment segment, ReadSegment read, int sizeBytes) throws IOException {
    ByteBuffer bytes;
    try {
      bytes =
          ByteBuffer.wrap(disk.contentAsWritten(segment.path(".log"), read.sizeBytes, sizeBytes));
    } catch (NoSuchFileException e) {
      return;
    }
    for (int at = 0; bytes.limit() - at >= BatchFormat.HEADER_BYTES; ) {
      int size = BatchFormat.size(bytes, at);
      if (size < BatchFormat.HEADER_BYTES
          || size > bytes.limit() - at
          || !BatchFormat.isChecksumValid(bytes, at)) {
        return;
      }
      read.batches.add(StoredBatch.of(bytes.slice(at, size)));
      read.sizeBytes += size;
      at += size;
    }
  }
}
