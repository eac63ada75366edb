package io.barnabas.tiering.upload;

import io.barnabas.log.tiered.Upload;
import io.barnabas.reports.tiering.TieringStats.Traffic;
import io.barnabas.tiering.format.RemoteSegment;
import io.barnabas.tiering.format.SegmentId;
import io.barnabas.tiering.format.SegmentObjects;
import io.barnabas.tiering.s3.TieringDeclarations;
import io.barnabas.tiering.state.StoreFailures;
import io.barnabas.world.RareLog;
import io.barnabas.world.World;
import io.barnabas.world.tasks.TaskStatus;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes and deletes segments, and counts that for the metrics. Thread-safe. */
public final class CountedObjects {
  private static final Logger LOG = LoggerFactory.getLogger(CountedObjects.class);

  private static final String SEGMENTS = "remote segments";

  private record Counts(LongAdder requests, LongAdder bytes, LongAdder errors) {
    Counts() {
      this(new LongAdder(), new LongAdder(), new LongAdder());
    }

    Traffic sums() {
      return new Traffic(requests.sum(), bytes.sum(), errors.sum());
    }
  }

  private final SegmentObjects objects;
  private final RareLog warnings;
  private final TaskStatus status;
  private final Counts copies = new Counts();
  private final Counts deletions = new Counts();

  public CountedObjects(SegmentObjects objects, World world) {
    status = world.tasks().of(TieringDeclarations.REMOTE_DELETIONS);
    warnings = new RareLog(world.clock(), TimeUnit.MINUTES.toNanos(5), 1);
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

  /**
   * Deletes a segment's objects. A failure is logged and left to the next sweep. Callers pass size
   * 0 for an orphan.
   */
  void delete(SegmentId id, long sizeBytes) {
    deletions.requests().increment();
    try {
      objects.delete(id);
      deletions.bytes().add(sizeBytes);
      status.succeeded(SEGMENTS);
    } catch (IOException e) {
      deletions.errors().increment();
      status.failed(SEGMENTS, StoreFailures.reason(e));
      if (warnings.isDue("")) {
        LOG.warn(
            "A remote segment cannot be deleted; the sweep tries again: {}",
            StoreFailures.reason(e));
      }
    }
  }

  /**
   * Clears the report of failed deletions if none failed during a sweep, which retries them all.
   *
   * @param before the counts of deletions when the sweep began
   */
  public void sweepEnded(Traffic before) {
    if (deletions().errors() == before.errors()) {
      status.markNotDue(SEGMENTS);
    }
  }

  public Traffic copies() {
    return copies.sums();
  }

  public Traffic deletions() {
    return deletions.sums();
  }
}
