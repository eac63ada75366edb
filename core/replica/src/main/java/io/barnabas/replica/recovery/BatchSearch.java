package io.barnabas.replica.recovery;

import io.barnabas.log.LogDirectory;
import io.barnabas.log.recovery.BatchSource;
import io.barnabas.log.recovery.LogRepair;
import io.barnabas.log.recovery.OffsetRange;
import io.barnabas.log.recovery.ReadableBatches;
import io.barnabas.log.recovery.Reliance;
import io.barnabas.log.recovery.ReplicaLog;
import io.barnabas.log.segment.LogCondition;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord.BrokerImage;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.recovery.ReplicaHealth;
import io.barnabas.replica.link.RecoveryLinks;
import io.barnabas.world.DiskFile.DiskFullException;
import io.barnabas.world.Signal;
import io.barnabas.world.World;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Searches other replicas for the batches that a damaged log lacks. The search runs in rounds on a
 * worker, because it reads segments and waits for other nodes. A round that ends without a certain
 * result is followed by another, which keeps what was copied so far.
 *
 * <p>{@link #compare} is for one thread at a time. {@link #cancel} and {@link #summary} are for any
 * thread.
 */
final class BatchSearch {
  private static final Logger LOG = LoggerFactory.getLogger(BatchSearch.class);

  /** The requests have shorter time limits of their own. */
  private static final long MAX_WAIT_NANOS = TimeUnit.MINUTES.toNanos(1);

  /** After so many failed rounds, a replica that has another way to go on takes that one. */
  private static final int MAX_FAILED_ROUNDS = 3;

  /**
   * What the searches of a node share.
   *
   * @param wake makes the node decide about a topic's replicas again; must not block
   */
  record Context(
      World world,
      int nodeId,
      RecoveryLinks links,
      Supplier<ClusterImage> images,
      DiskWorkers workers,
      Consumer<Uuid> wake) {}

  /** The facts that the result of a round depends on. */
  private record Basis(int leaderEpoch, List<Integer> replicas, Reliance reliance) {}

  private record Round(Basis basis, CompletableFuture<OtherLogs> result) {}

  private final Context node;
  private final LogDirectory directory;
  private final TopicIdPartition id;
  private final ReplicaHealth health;
  private final LogCondition condition;
  private final Optional<LogRepair> repair;
  private final Signal signal;

  private volatile Optional<ReplicaLog> summary;
  private volatile Optional<String> problem = Optional.empty();
  private volatile boolean hasFailed;

  // For the thread that calls compare.
  private Optional<Round> round = Optional.empty();
  private OtherLogs undecided = OtherLogs.NOT_COMPARED;

  // For the worker.
  private int failedRounds;
  private List<OffsetRange> missingAtFailure = List.of();

  /**
   * Of each broker that has supplied all it can, whether it has further batches in the holes. It is
   * not asked again until it restarts, because each request makes it scan a segment.
   */
  private final Map<BrokerStart, Boolean> exhausted = new HashMap<>();

  private record BrokerStart(int broker, long epoch) {}

  /**
   * Starts no round yet.
   *
   * @param repair empty if the log will be copied again in any case
   */
  BatchSearch(
      Context node,
      LogDirectory directory,
      TopicIdPartition id,
      ReplicaHealth health,
      LogCondition condition,
      Optional<LogRepair> repair) {
    this.node = node;
    this.directory = directory;
    this.id = id;
    this.health = health;
    this.condition = condition;
    this.repair = repair;
    signal = new Signal(node.world());
    summary = repair.map(it -> it.summary(condition));
  }

  /** The health of the replica for which the search was begun. */
  ReplicaHealth health() {
    return health;
  }

  /** The repair with all that was copied. Only for use after a round that has a final result. */
  LogRepair repair() {
    return repair.orElseThrow();
  }

  /** What the replica's own files have. */
  Optional<ReplicaLog> summary() {
    return summary;
  }

  /** What the last round is waiting for, as a sentence for the operator. */
  Optional<String> problem() {
    return problem;
  }

  /** Whether the last round could not read all that the running replicas have. */
  boolean hasFailed() {
    return hasFailed;
  }

  /** Ends the present round soon. */
  void cancel() {
    signal.close();
  }

  /** The result so far. Starts a round unless one is running or has a final result. */
  OtherLogs compare(PartitionImage known, Reliance reliance) {
    Basis basis = new Basis(known.leaderEpoch(), known.replicas(), reliance);
    if (round.isPresent() && !round.get().result().isDone()) {
      return undecided;
    }
    if (round.filter(last -> last.basis().equals(basis)).isEmpty()) {
      undecided = OtherLogs.NOT_COMPARED;
    } else if (round.get().result().state() == Future.State.SUCCESS) {
      OtherLogs result = round.get().result().resultNow();
      if (isFinal(result)) {
        return result;
      }
      undecided = result;
    }
    OtherLogs before = undecided;
    // A worker with a full queue refuses the round, and the caller's next attempt repeats it.
    CompletableFuture<OtherLogs> next =
        node.workers().submit(directory, () -> search(known, reliance));
    round = Optional.of(new Round(basis, next));
    var _ =
        next.thenAccept(others -> {
          if (others != before) {
            node.wake().accept(id.topicId());
          }
        });
    return undecided;
  }

  private boolean isFinal(OtherLogs result) {
    return result == OtherLogs.HAVE_THEM
        || result == OtherLogs.LACK_THEM
        || (result == OtherLogs.MAY_HAVE_THEM && health == ReplicaHealth.LOSS_ACCEPTED);
  }

  /** One round, on the worker. */
  private OtherLogs search(PartitionImage known, Reliance reliance) {
    boolean isFollower =
        health == ReplicaHealth.SUPERSEDED
            || (health == ReplicaHealth.CORRUPT && reliance != Reliance.SOLE);
    try {
      if (repair.isPresent()) {
        repair.get().survey(this::checkNotCancelled);
        summary = Optional.of(repair.get().summary(condition));
      }
      return isFollower ? askLeader(known) : askAll(known);
    } catch (DiskFullException e) {
      problem = Optional.of("Its repair needs free disk space");
      return OtherLogs.NOT_COMPARED;
    } catch (CancellationException e) {
      throw e;
    } catch (IOException | RuntimeException e) {
      Optional<String> now = Optional.of("Its repair has failed: " + e.getMessage());
      if (!now.equals(problem)) {
        LOG.warn("The repair of {} has failed, and is tried again", id.topicPartition(), e);
      }
      problem = now;
      return isFollower ? afterFollowersFailure(known) : afterFailure();
    }
  }

  /** An operator's election does not wait for a repair that keeps failing. */
  private OtherLogs afterFailure() {
    hasFailed = true;
    return health == ReplicaHealth.LOSS_ACCEPTED && !isFailingForGood()
        ? OtherLogs.NOT_COMPARED
        : OtherLogs.MAY_HAVE_THEM;
  }

  /** Counts a failed round. One that has copied something before it failed does not count. */
  private boolean isFailingForGood() {
    List<OffsetRange> missing = repair.map(LogRepair::missing).orElse(List.of());
    failedRounds = missing.equals(missingAtFailure) ? failedRounds + 1 : 1;
    missingAtFailure = missing;
    return failedRounds >= MAX_FAILED_ROUNDS;
  }

  private OtherLogs askLeader(PartitionImage known) throws IOException {
    if (!isServed(known)) {
      return OtherLogs.MAY_HAVE_THEM;
    }
    if (health == ReplicaHealth.CORRUPT
        && condition != LogCondition.OUTDATED
        && repair.isPresent()
        && !repair.get().hasFoundNothing()) {
      repair.get().fetchFrom(new PeerFiles(known.leader()), /* extendsEnd= */ false);
      if (repair.get().missing().isEmpty()) {
        return OtherLogs.HAVE_THEM;
      }
    }
    // The leader may have found its own log corrupt meanwhile, and would then need these files.
    return isServed(known) ? OtherLogs.LACK_THEM : OtherLogs.MAY_HAVE_THEM;
  }

  /** A leader of an earlier release supplies no batches, but its log can still be copied. */
  private OtherLogs afterFollowersFailure(PartitionImage known) {
    return isServed(known) && isFailingForGood() ? OtherLogs.LACK_THEM : OtherLogs.MAY_HAVE_THEM;
  }

  private boolean isServed(PartitionImage known) {
    return known.leader() != PartitionImage.NO_LEADER
        && signal
            .await(node.links().logEnds().ask(known.leader(), id), MAX_WAIT_NANOS)
            .flatMap(log -> log)
            .filter(ReplicaLog::isIntact)
            .isPresent();
  }

  private OtherLogs askAll(PartitionImage known) throws DiskFullException {
    ClusterImage image = node.images().get();
    List<BrokerImage> brokers =
        known.replicas().stream()
            .filter(each -> each != node.nodeId())
            .flatMap(each -> image.broker(each).stream())
            .toList();
    if (condition == LogCondition.OUTDATED && health == ReplicaHealth.CORRUPT) {
      // The controller elects the follower that has proved the loss.
      return brokers.isEmpty() ? OtherLogs.LACK_THEM : OtherLogs.MAY_HAVE_THEM;
    }
    List<String> awaited = new ArrayList<>();
    if (repair().hasOldFormat()) {
      awaited.add("Kafka can read them from these files");
    }
    hasFailed = false;
    for (BrokerImage broker : brokers) {
      try {
        if (broker.fenced()) {
          awaited.add("node %s is not running".formatted(broker.id()));
        } else if (fetchFrom(broker)) {
          awaited.add(
              "node %s has other records at these offsets, or later ones".formatted(broker.id()));
        }
      } catch (DiskFullException e) {
        throw e;
      } catch (IOException e) {
        hasFailed = true;
        awaited.add("node %s could not be read (%s)".formatted(broker.id(), e.getMessage()));
      }
    }
    problem =
        Optional.of(awaited)
            .filter(it -> !it.isEmpty())
            .map(it -> "The records may exist elsewhere: " + String.join("; ", it));
    if (repair().missing().isEmpty() && !repair().hasOldFormat()) {
      return OtherLogs.HAVE_THEM;
    } else if (hasFailed) {
      return afterFailure();
    }
    return awaited.isEmpty() ? OtherLogs.LACK_THEM : OtherLogs.MAY_HAVE_THEM;
  }

  /** As {@link LogRepair#fetchFrom}. */
  private boolean fetchFrom(BrokerImage broker) throws IOException {
    BrokerStart start = new BrokerStart(broker.id(), broker.epoch());
    Boolean hasOthers = exhausted.get(start);
    if (hasOthers == null) {
      hasOthers = repair().fetchFrom(new PeerFiles(broker.id()), /* extendsEnd= */ true);
      exhausted.put(start, hasOthers);
    }
    return hasOthers;
  }

  private void checkNotCancelled() {
    if (signal.isClosed()) {
      throw new CancellationException("The repair of %s was cancelled".formatted(id));
    }
  }

  /** Waits for each response of another broker. */
  private final class PeerFiles implements BatchSource {
    private final int broker;

    PeerFiles(int broker) {
      this.broker = broker;
    }

    @Override
    public Optional<ReadableBatches> find(OffsetRange offsets) throws IOException {
      return await(node.links().batches().find(broker, id, offsets));
    }

    @Override
    public ByteBuffer read(ReadableBatches batches, int skippedBytes, int sizeBytes)
        throws IOException {
      return await(node.links().batches().read(broker, id, batches, skippedBytes, sizeBytes));
    }

    private <T> T await(CompletableFuture<T> response) throws IOException {
      Optional<T> result = signal.await(response, MAX_WAIT_NANOS);
      checkNotCancelled();
      return result.orElseThrow(() ->
          new IOException(
              response.state() == Future.State.FAILED
                  ? response.exceptionNow().getMessage()
                  : "it did not respond"));
    }
  }
}
