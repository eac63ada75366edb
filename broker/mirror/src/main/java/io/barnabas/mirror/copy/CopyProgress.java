package io.barnabas.mirror.copy;

import io.barnabas.log.LogView;
import io.barnabas.metadata.MirrorStop;
import io.barnabas.mirror.source.SourceBroker;
import io.barnabas.replica.Replica;
import io.barnabas.reports.mirror.MirrorPartition;
import io.barnabas.world.Clock;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.jspecify.annotations.Nullable;

/** How far a partition's copy is behind its source. Thread-safe, and never waits for a disk. */
final class CopyProgress {
  /**
   * How long a response of the source counts as current. A source that has been silent for longer
   * may have records that this node does not know of.
   */
  private static final long FRESH_MS = 4L * SourceBroker.MAX_WAIT_MS;

  private final Clock clock;
  private final Replica replica;
  private final AtomicLong copiedBytes = new AtomicLong();
  private volatile long sourceStart = -1;
  private volatile long sourceEnd = -1;
  private volatile int sourceEpoch = -1;
  private volatile boolean beginsAtZero;
  private volatile long newestTimestampMs = -1;

  /** The source's high watermark at some time. */
  private record Sample(long endOffset, long nanos) {}

  private final long beganNanos;
  private final boolean hasInheritedRecords;

  /** The last sample of the source's end offset that the local high watermark has reached. */
  private volatile @Nullable Sample reached;

  private volatile @Nullable Sample awaited;

  CopyProgress(Clock clock, Replica replica) {
    this.clock = clock;
    this.replica = replica;
    beganNanos = clock.nanoTime();
    LogView view = replica.view();
    hasInheritedRecords = view.logStartOffset() < view.logEndOffset();
  }

  long sourceStart() {
    return sourceStart;
  }

  long sourceEnd() {
    return sourceEnd;
  }

  int sourceEpoch() {
    return sourceEpoch;
  }

  void setSourceStart(long offset) {
    sourceStart = offset;
  }

  void setSourceEnd(long offset) {
    sourceEnd = offset;
    if (offset == 0) {
      beginAtZero();
    }
  }

  /**
   * Records that the source partition was empty, so that the copy must include every record from
   * offset 0.
   */
  void beginAtZero() {
    beginsAtZero = true;
  }

  /**
   * Returns whether the copy's first offset is fixed. Until then, the copy begins wherever the
   * source's log starts.
   */
  boolean hasBegun() {
    return beginsAtZero || replica.view().logEndOffset() > 0;
  }

  void setSourceEpoch(int epoch) {
    sourceEpoch = epoch;
  }

  void recordCopiedBytes(int bytes, long timestampMs) {
    copiedBytes.addAndGet(bytes);
    newestTimestampMs = timestampMs;
  }

  /**
   * Records that the source's end offset is still the last one seen at this time, and updates the
   * samples from which the lag in time is computed.
   */
  void confirmSourceEnd(long nowNanos) {
    long endOffset = sourceEnd;
    long highWatermark = replica.highWatermark();
    Sample next = awaited;
    if (endOffset < 0) {
      return;
    }
    if (highWatermark >= endOffset) {
      reached = new Sample(endOffset, nowNanos);
      awaited = null;
    } else if (next == null || highWatermark >= next.endOffset()) {
      if (next != null) {
        reached = next;
      }
      awaited = new Sample(endOffset, nowNanos);
    }
  }

  /**
   * Returns the copy's lag in time: how long ago the source last had no more than is now readable
   * locally. During the first copy of old records, it is estimated from their timestamps.
   */
  private long lagMs() {
    Sample last = reached;
    long timestampMs = newestTimestampMs;
    if (last == null && timestampMs >= 0) {
      return Math.max(0, clock.wallTimeMillis() - timestampMs);
    }
    long sinceMs = behindForMs();
    return last != null && replica.highWatermark() >= sourceEnd && sinceMs < FRESH_MS ? 0 : sinceMs;
  }

  /** For how long this leader has not had all that the source had. */
  private long behindForMs() {
    Sample last = reached;
    return TimeUnit.NANOSECONDS.toMillis(
        clock.nanoTime() - (last == null ? beganNanos : last.nanos()));
  }

  /**
   * Whether the copy may have been behind for longer than this. A leader that has taken over a log,
   * and has not caught up since, does not know when the copy was last complete. It only knows that
   * the missing records were written after those that it has.
   */
  boolean mayBeBehindForLongerThan(long limitMs) {
    if (behindForMs() > limitMs) {
      return true;
    }
    if (reached != null || !hasInheritedRecords) {
      return false;
    }
    try {
      long newestMs = replica.log().maxTimestamp(replica.view().logEndOffset()).timestampMs();
      return clock.wallTimeMillis() - newestMs > limitMs;
    } catch (IOException e) {
      throw new KafkaStorageException("The newest timestamp of the copy cannot be read", e);
    }
  }

  MirrorPartition.Copy report(
      Optional<String> error,
      boolean mayLackTombstones,
      Optional<MirrorStop> stop,
      Optional<MirrorPartition.Gap> gap) {
    return new MirrorPartition.Copy(
        sourceStart,
        sourceEnd,
        sourceEpoch,
        lagMs(),
        copiedBytes.get(),
        error,
        mayLackTombstones,
        stop.map(each ->
            new MirrorPartition.Stop(each.reason().name(), each.offset(), each.sourceOffset())),
        gap);
  }
}
