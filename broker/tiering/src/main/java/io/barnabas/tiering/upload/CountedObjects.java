package io.barnabas.tiering.upload;

import io.barnabas.log.tiered.Upload;
import io.barnabas.reports.tiering.TieringStats.Traffic;
import io.barnabas.tiering.format.RemoteSegment;
import io.barnabas.tiering.format.SegmentId;
import io.barnabas.tiering.format.SegmentObjects;
import java.io.IOException;
import java.util.concurrent.atomic.LongAdder;

/** Writes and deletes segments, and counts that for the metrics. Thread-safe. */
public final class CountedObjects {
  private record Counts(LongAdder requests, LongAdder bytes, LongAdder errors) {
    Counts() {
      this(new LongAdder(), new LongAdder(), new LongAdder());
    }

    Traffic sums() {
      return new Traffic(requests.sum(), bytes.sum(), errors.sum());
    }
  }

  private final SegmentObjects objects;
  private final Counts copies = new Counts();
  private final Counts deletions = new Counts();

  public CountedObjects(SegmentObjects objects) {
    this.objects = objects;
  }

  RemoteSegment write(SegmentId id, Upload upload) throws IOException {
    copies.requests().increment();
    try {
      RemoteSegment segment = objects.write(id, upload);
      copies.bytes().add(segment.sizeBytes());
      return segment;
    } catch (IOException e) {
      copies.errors().increment();
      throw e;
    }
  }

  /** The size of an orphan is not known, and counts as 0. */
  void delete(SegmentId id, long sizeBytes) throws IOException {
    deletions.requests().increment();
    try {
      objects.delete(id);
      deletions.bytes().add(sizeBytes);
    } catch (IOException e) {
      deletions.errors().increment();
      throw e;
    }
  }

  public Traffic copies() {
    return copies.sums();
  }

  public Traffic deletions() {
    return deletions.sums();
  }
}
