package io.barnabas.tiering.upload;

import io.barnabas.control.FutureFailures;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.replica.Replica;
import io.barnabas.replica.remote.RemoteLog;
import io.barnabas.replica.remote.RemoteReader;
import io.barnabas.replica.remote.TieredRange;
import io.barnabas.reports.tiering.TieredPartition;
import io.barnabas.tiering.read.StoreReader;
import io.barnabas.tiering.state.LogKey;
import io.barnabas.tiering.state.SegmentClient;
import io.barnabas.tiering.state.SegmentCommand;
import io.barnabas.tiering.state.SegmentSettings;
import io.barnabas.tiering.state.TieringNode;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;
import org.apache.kafka.common.protocol.Errors;

/**
 * The tiered partitions that this node leads. Each is claimed at its coordinator, and then handed
 * to the {@link Uploaders}. Clients wait for the claim, so the one thread that calls {@link
 * #claimAndOfferToUploaders} never waits for the store or for another node. The other methods are
 * thread-safe.
 */
public final class LedPartitions implements RemoteLog {
  private static final long MAX_BACKOFF_NANOS = TimeUnit.SECONDS.toNanos(1);

  /**
   * An action to run on the thread that calls {@link #claimAndOfferToUploaders}, once a response
   * for the partition has arrived.
   */
  private record Step(LedPartition partition, Runnable action) {}

  private final TieringNode node;
  private final SegmentClient client;
  private final StoreReader reader;
  private final Uploaders uploaders;
  private final Runnable wake;
  private final Map<LogKey, LedPartition> partitions = new ConcurrentSkipListMap<>();
  private final Queue<Step> steps = new ConcurrentLinkedQueue<>();

  // Used only by the thread that processes the led partitions.
  private final Set<LedPartition> waiting = new HashSet<>();
  private long pauseNanos;

  /**
   * Creates the object without any partitions.
   *
   * @param wake requests a call of {@link #claimAndOfferToUploaders}
   */
  public LedPartitions(
      TieringNode node,
      SegmentClient client,
      StoreReader reader,
      Uploaders uploaders,
      Runnable wake) {
    this.node = node;
    this.client = client;
    this.reader = reader;
    this.uploaders = uploaders;
    this.wake = wake;
  }

  @Override
  public RemoteReader reader() {
    return reader;
  }

  @Override
  public void requestTieredRange(TopicIdPartition id) {
    wake.run();
  }

  @Override
  public CompletableFuture<TieredRange> raiseLogStart(
      TopicIdPartition id, int leaderEpoch, long offset) {
    LedPartition partition = partitions.get(keyOf(id));
    if (partition == null || partition.leaderEpoch() != leaderEpoch) {
      return CompletableFuture.failedFuture(Errors.NOT_LEADER_OR_FOLLOWER.exception());
    }
    return partition
        .submit(client, new SegmentCommand.RaiseStart(partition.key(), leaderEpoch, offset))
        .exceptionally(failure -> {
          // The log start may have risen nevertheless. The uploaders' next claim shows whether it
          // has.
          throw new NotLeaderOrFollowerException(
              partition.recordFailure(FutureFailures.cause(failure)));
        });
  }

  public List<TieredPartition> reports() {
    return current().stream().map(partition -> partition.report(reader)).toList();
  }

  List<LedPartition> current() {
    return partitions.values().stream().filter(LedPartition::isLed).toList();
  }

  /** Returns the time after which {@link #claimAndOfferToUploaders} must be called again. */
  public long pauseNanos() {
    return pauseNanos;
  }

  /**
   * Updates the set of tiered partitions that this node leads, claims new ones at their
   * coordinators, and offers claimed ones to the uploaders.
   */
  public void claimAndOfferToUploaders() {
    pauseNanos = node.nanosOf(SegmentSettings.TASK_INTERVAL_MS);
    updateLedPartitions();
    for (Step step = steps.poll(); step != null; step = steps.poll()) {
      runStep(step);
    }
    for (LedPartition partition : partitions.values()) {
      if (partition.summary().isPresent() && !partition.replica().tiering().needsRange()) {
        uploaders.offer(partition);
      } else if (!waiting.contains(partition)) {
        claim(partition);
      }
    }
  }

  private LogKey keyOf(TopicIdPartition id) {
    return LogKey.in(node.image(), id.topicId(), id.partition());
  }

  private void updateLedPartitions() {
    partitions.values().removeIf(each -> !each.isLed());
    List<Replica> replicas = node.replicas().all();
    ClusterImage image = node.image();
    for (Replica replica : replicas) {
      OptionalInt epoch = replica.tiering().electedEpoch();
      TopicIdPartition id = replica.id();
      // With another epoch, the image could have another generation than the replica.
      if (epoch.isPresent()
          && image
              .partition(id.topicId(), id.partition())
              .filter(state -> state.leaderEpoch() == epoch.getAsInt())
              .isPresent()) {
        partitions.computeIfAbsent(
            LogKey.in(image, id.topicId(), id.partition()),
            key -> {
              reader.forgetFailures(id);
              return new LedPartition(node.world(), key, replica, epoch.getAsInt());
            });
      }
    }
  }

  private void claim(LedPartition partition) {
    long backoffNanos = partition.backoffNanos(MAX_BACKOFF_NANOS);
    if (backoffNanos > 0) {
      pauseNanos = Math.min(pauseNanos, backoffNanos);
    } else {
      onResponse(
          partition,
          partition.submit(client, partition.claimCommand()),
          range -> applyClaimedRange(partition, range));
    }
  }

  private void applyClaimedRange(LedPartition partition, TieredRange range) {
    Replica replica = partition.replica();
    reader.forget(replica.id());
    if (replica.tiering().applyRange(partition.leaderEpoch(), range)) {
      partition.clearFailures();
      return;
    }
    onResponse(
        partition,
        reader.fetchTieredEnd(replica.id()),
        end -> {
          replica.tiering().applyRangeOrRestartLog(partition.leaderEpoch(), range, end);
          partition.clearFailures();
        });
  }

  private <T> void onResponse(
      LedPartition partition, CompletableFuture<T> response, Consumer<T> next) {
    waiting.add(partition);
    var _ =
        response.whenComplete((_, _) -> {
          steps.add(new Step(partition, () -> next.accept(response.join())));
          wake.run();
        });
  }

  private void runStep(Step step) {
    waiting.remove(step.partition());
    try {
      step.action().run();
    } catch (CompletionException | ApiException e) {
      step.partition().recordFailure(FutureFailures.cause(e));
    }
  }
}
