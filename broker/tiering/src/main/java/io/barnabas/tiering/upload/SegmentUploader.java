package io.barnabas.tiering.upload;

import io.barnabas.log.tiered.Upload;
import io.barnabas.log.tiered.UploadBacklog;
import io.barnabas.metadata.RemoteSegmentsTopic;
import io.barnabas.replica.Replica;
import io.barnabas.replica.remote.TieredRange;
import io.barnabas.tiering.format.RemoteSegment;
import io.barnabas.tiering.format.SegmentId;
import io.barnabas.tiering.s3.StoreSettings;
import io.barnabas.tiering.state.LogKey;
import io.barnabas.tiering.state.LogSummary;
import io.barnabas.tiering.state.Namespaces;
import io.barnabas.tiering.state.SegmentClient;
import io.barnabas.tiering.state.SegmentCommand;
import io.barnabas.tiering.state.StoreAccess;
import io.barnabas.tiering.state.StoreFailures;
import io.barnabas.tiering.state.TieringNode;
import io.barnabas.world.Clock;
import io.barnabas.world.Monitor;
import io.barnabas.world.Signal;
import io.barnabas.world.TokenBucket;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.errors.FencedStateEpochException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/**
 * Adds a segment to a tiered log, or removes one. Objects are written before their commit, and
 * deleted after that of the new log start, so an interruption leaves only orphans. Thread-safe.
 */
final class SegmentUploader {
  private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final TieringNode node;
  private final SegmentClient client;
  private final CountedObjects objects;
  private final StoreAccess store;
  private final Signal stopped;
  private final Clock clock;
  private final TokenBucket rate;
  private final Monitor reserving;

  SegmentUploader(
      TieringNode node,
      SegmentClient client,
      CountedObjects objects,
      StoreAccess store,
      Signal stopped) {
    this.node = node;
    this.client = client;
    this.objects = objects;
    this.store = store;
    this.stopped = stopped;
    clock = node.world().clock();
    reserving = node.world().threads().newMonitor();
    rate =
        new TokenBucket(
            new TokenBucket.Terms(SECOND_NANOS, TimeUnit.DAYS.toNanos(1)), clock.nanoTime());
  }

  /**
   * Commits a command at the coordinator, and passes the resulting range of remote offsets to the
   * replica.
   */
  void commit(LedPartition partition, SegmentCommand command) throws IOException {
    TieredRange range = StoreFailures.await(partition.submit(client, command));
    if (!partition.replica().tiering().applyRange(partition.leaderEpoch(), range)) {
      throw new IOException("the local log does not continue the remote segments");
    }
  }

  /**
   * Raises the committed log start to the local one if retention has deleted local segments while
   * none was remote, so that the sweep knows those records as deleted.
   */
  void raiseStartToLocalStart(LedPartition partition) throws IOException {
    long localStart = partition.replica().log().view().logStartOffset();
    TieredRange range = partition.summary().orElseThrow().range();
    if (range.isEmpty() && localStart > range.endOffset()) {
      commit(
          partition,
          new SegmentCommand.RaiseStart(partition.key(), partition.leaderEpoch(), localStart));
    }
  }

  /**
   * Deletes a partition's oldest remote segment if it is past retention, and returns whether it
   * did.
   */
  boolean expireOldest(LedPartition partition) throws IOException {
    Replica replica = partition.replica();
    Optional<RemoteSegment> expired =
        TieringPolicy.of(node, replica)
            .oldestSegmentIfExpired(
                partition.summary().orElseThrow(),
                minBytesNotUploaded(replica),
                clock.wallTimeMillis());
    if (expired.isEmpty() || !store.allowsDeletions()) {
      return false;
    }
    RemoteSegment oldest = expired.get();
    commit(
        partition,
        new SegmentCommand.RaiseStart(
            partition.key(), partition.leaderEpoch(), oldest.endOffset()));
    // A restored segment's objects belong to the cluster that uploaded them.
    if (oldest.id().namespace().equals(namespace())) {
      objects.delete(oldest.id(), oldest.sizeBytes());
    }
    return true;
  }

  /**
   * Returns a lower bound on the local bytes that are not uploaded. A backlog that begins inside a
   * segment may include uploaded bytes, which must not count twice.
   */
  private static long minBytesNotUploaded(Replica replica) {
    boolean overlaps =
        replica.log().view().logStartOffset() <= replica.tiering().range().endOffset();
    long doubtfulBytes = overlaps ? replica.log().config().indexIntervalBytes() : 0;
    return Math.max(0, replica.tiering().backlog().totalBytes() - doubtfulBytes);
  }

  /**
   * Uploads and commits a partition's next closed segment if one is due, and returns whether it
   * did.
   */
  boolean uploadNext(LedPartition partition) throws IOException {
    Replica replica = partition.replica();
    UploadBacklog backlog = replica.tiering().backlog();
    long expectedBytes = backlog.closedBytes() / Math.max(1, backlog.closedSegments());
    if (!TieringPolicy.of(node, replica).isUploadDue(backlog, clock.wallTimeMillis())
        || !store.allowsUploads()
        || !awaitRate(expectedBytes)) {
      return false;
    }
    long sentBytes = 0;
    try {
      Optional<Upload> next = replica.tiering().nextUpload(partition.leaderEpoch());
      if (next.isEmpty()) {
        return false;
      }
      // Read before any object exists, so that a sweep that has seen one voids this session.
      LogSummary before = partition.summary().orElseThrow();
      try (Upload upload = next.get()) {
        checkContinues(before.range(), upload);
        SegmentId id = newId(partition, upload);
        // An attempt that fails may have sent all its bytes.
        sentBytes = upload.batches().sizeBytes();
        append(partition, before.session(), objects.write(id, upload));
        return true;
      }
    } finally {
      charge(sentBytes - expectedBytes);
    }
  }

  private SegmentId newId(LedPartition partition, Upload upload) throws IOException {
    LogKey key = partition.key();
    return new SegmentId(
        namespace(),
        key.topicId(),
        key.partition(),
        upload.baseOffset(),
        partition.leaderEpoch(),
        UploadIds.generate(node.world(), key));
  }

  private void append(LedPartition partition, long session, RemoteSegment segment)
      throws IOException {
    try {
      commit(partition, new SegmentCommand.Append(partition.key(), session, List.of(segment)));
    } catch (IOException e) {
      // If these objects were left to the sweep, its fence would void another upload. Those of a
      // deleted topic may come too late for the sweep.
      if (e.getCause() instanceof FencedStateEpochException
          || e.getCause() instanceof UnknownTopicOrPartitionException) {
        objects.delete(segment.id(), segment.sizeBytes());
      }
      throw e;
    }
  }

  private static void checkContinues(TieredRange range, Upload upload) throws IOException {
    if (!range.isEmpty() && upload.baseOffset() > range.endOffset()) {
      throw new IOException(
          ("the remote segments end at offset %s, and the local log starts at %s. Run 'barnabas"
                  + " tiering relist', or delete the records up to and including that start")
              .formatted(range.endOffset(), upload.baseOffset()));
    }
  }

  private String namespace() throws IOException {
    return Namespaces.of(node.image())
        .orElseThrow(() -> new IOException(RemoteSegmentsTopic.NAME + " was deleted"));
  }

  /**
   * Waits until the upload rate limit, which may change meanwhile, allows another upload, and
   * reserves the bytes. Returns false if the node is stopping.
   */
  private boolean awaitRate(long bytes) {
    for (long owedNanos = reserve(bytes); owedNanos > 0; owedNanos = reserve(bytes)) {
      if (!stopped.sleepUnlessClosed(Math.min(owedNanos, SECOND_NANOS))) {
        return false;
      }
    }
    return true;
  }

  /**
   * Returns the nanoseconds to wait for the rate limit. If that is 0, charges the bytes in advance,
   * so that waiting uploads do not all begin at once.
   */
  private long reserve(long bytes) {
    return reserving.locked(() -> {
      long owedNanos = charge(0);
      if (owedNanos == 0) {
        charge(bytes);
      }
      return owedNanos;
    });
  }

  private long charge(long bytes) {
    return rate.take(
        clock.nanoTime(),
        (double) bytes,
        node.settings().get(StoreSettings.COPY_BYTES_PER_SECOND).doubleValue());
  }
}
