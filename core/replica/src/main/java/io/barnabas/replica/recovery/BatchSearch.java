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
 * Searches other replicas for the batches that a damaged log lacks, and copies them for its repair.
 * The search runs in rounds on a worker thread, because it reads segments and waits for other
 * nodes. A round without a certain result is followed by another, which keeps what was copied so
 * far.
 *
 * <p>Only one thread at a time may call {@link #compare}. Any thread may call {@link #cancel} and
 * {@link #summary}.
 */
final class BatchSearch {
  private static final Logger LOG = LoggerFactory.getLogger(BatchSearch.class);

  /**
   * The longest wait for another broker's response. It is only a safeguard, because the requests
   * have shorter timeouts of their own.
   */
  private static final long MAX_WAIT_NANOS = TimeUnit.MINUTES.toNanos(1);

  /**
   * After this many failed rounds without progress, a follower is copied again instead, and a
   * replica whose loss was accepted is salvaged.
   */
  private static final int MAX_FAILED_ROUNDS = 3;

  /**
   * The objects that all searches of a node share.
   *
   * @param wake makes the node decide about a topic's offline replicas again; it must not block
   */
  record Context(
      World world,
      int nodeId,
      RecoveryLinks links,
      Supplier<ClusterImage> images,
      DiskWorkers workers,
      Consumer<Uuid> wake) {}

  /** The metadata on which a round's result depends. If it changes, the result is discarded. */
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

  // Only the thread that calls compare uses the next two fields.
  private Optional<Round> round = Optional.empty();
  private OtherLogs undecided = OtherLogs.NOT_COMPARED;

  // Only the worker thread uses the following fields.
  private int failedRounds;
  private List<OffsetRange> missingAtFailure = List.of();

  /**
   * The brokers that have supplied all the batches that they can, each with whether it has other,
   * unusable batches at the missing offsets. Such a broker is not asked again until it restarts,
   * because each request makes it scan a segment.
   */
  private final Map<BrokerStart, Boolean> exhausted = new HashMap<>();

  private record BrokerStart(int broker, long epoch) {}

  /**
   * Creates a search, whose first round begins with the first call of {@link #compare}.
   *
   * @param repair collects the copied batches; empty if the whole log will be copied again in any
   *     case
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

  /** Returns the health that the replica had when this search was created. */
  ReplicaHealth health() {
    return health;
  }

  /**
   * Returns the repair with all batches that were copied. Use it only after a round has given a
   * final result.
   */
  LogRepair repair() {
    return repair.orElseThrow();
  }

  /** Returns a summary of what the replica's own files contain; empty if they are not scanned. */
  Optional<ReplicaLog> summary() {
    return summary;
  }

  /** Returns what keeps the search from a final result, as a sentence for the operator. */
  Optional<String> problem() {
    return problem;
  }

  /** Whether the last round has failed to read something that a running replica may have. */
  boolean hasFailed() {
    return hasFailed;
  }

  /** Makes the running round end soon, and all later rounds fail. */
  void cancel() {
    signal.close();
  }

  /**
   * Returns what is known so far about whether other replicas have the missing batches. It starts a
   * new round unless one is running or the result is final.
   */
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
    // If the worker's queue is full, this round fails, and the next call starts another.
    CompletableFuture<OtherLogs> next =
        node.workers().submit(directory, () -> runRound(known, reliance));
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

  /**
   * Runs one round on the worker: it scans the damaged log, and then asks the leader or all other
   * replicas for the missing batches.
   */
  private OtherLogs runRound(PartitionImage known, Reliance reliance) {
    boolean isFollower =
        health == ReplicaHealth.SUPERSEDED
            || (health == ReplicaHealth.CORRUPT && reliance != Reliance.SOLE);
    try {
      if (repair.isPresent()) {
        repair.get().survey(this::checkNotCancelled);
        summary = Optional.of(repair.get().summary(condition));
      }
      return isFollower ? fetchFromLeader(known) : fetchFromAllReplicas(known);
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
      return isFollower ? followerResultAfterFailure(known) : resultAfterFailure();
    }
  }

  /**
   * Returns the result of a round that has failed. After an operator's unclean election the round
   * is retried only a few times, because the partition should not wait for a repair that keeps
   * failing.
   */
  private OtherLogs resultAfterFailure() {
    hasFailed = true;
    return health == ReplicaHealth.LOSS_ACCEPTED && !countFailureAndCheckLimit()
        ? OtherLogs.NOT_COMPARED
        : OtherLogs.MAY_HAVE_THEM;
  }

  /**
   * Counts a failed round, and returns whether the limit is reached. A round that has copied
   * something before it failed restarts the count.
   */
  private boolean countFailureAndCheckLimit() {
    List<OffsetRange> missing = repair.map(LogRepair::missingOffsets).orElse(List.of());
    failedRounds = missing.equals(missingAtFailure) ? failedRounds + 1 : 1;
    missingAtFailure = missing;
    return failedRounds >= MAX_FAILED_ROUNDS;
  }

  private OtherLogs fetchFromLeader(PartitionImage known) throws IOException {
    if (!isLeaderServing(known)) {
      return OtherLogs.MAY_HAVE_THEM;
    }
    if (health == ReplicaHealth.CORRUPT
        && condition != LogCondition.OUTDATED
        && repair.isPresent()
        && !repair.get().hasFoundNothing()) {
      repair.get().fetchFrom(new PeerFiles(known.leader()), /* extendsEnd= */ false);
      if (repair.get().missingOffsets().isEmpty()) {
        return OtherLogs.HAVE_THEM;
      }
    }
    // The leader is checked again, because it may have found its own log corrupt meanwhile, and
    // would then need these files.
    return isLeaderServing(known) ? OtherLogs.LACK_THEM : OtherLogs.MAY_HAVE_THEM;
  }

  /**
   * Returns the result of a follower's failed round. After several failures the follower fetches
   * the log again, which also works with a leader of an earlier release that cannot supply single
   * batches.
   */
  private OtherLogs followerResultAfterFailure(PartitionImage known) {
    return isLeaderServing(known) && countFailureAndCheckLimit()
        ? OtherLogs.LACK_THEM
        : OtherLogs.MAY_HAVE_THEM;
  }

  private boolean isLeaderServing(PartitionImage known) {
    return known.leader() != PartitionImage.NO_LEADER
        && signal
            .await(node.links().logEnds().requestLogSummary(known.leader(), id), MAX_WAIT_NANOS)
            .flatMap(log -> log)
            .filter(ReplicaLog::isIntact)
            .isPresent();
  }

  private OtherLogs fetchFromAllReplicas(PartitionImage known) throws DiskFullException {
    ClusterImage image = node.images().get();
    List<BrokerImage> brokers =
        known.replicas().stream()
            .filter(each -> each != node.nodeId())
            .flatMap(each -> image.broker(each).stream())
            .toList();
    if (condition == LogCondition.OUTDATED && health == ReplicaHealth.CORRUPT) {
      // Nothing is copied, because the controller will elect the follower that has proved the loss.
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
    if (repair().missingOffsets().isEmpty() && !repair().hasOldFormat()) {
      return OtherLogs.HAVE_THEM;
    } else if (hasFailed) {
      return resultAfterFailure();
    }
    return awaited.isEmpty() ? OtherLogs.LACK_THEM : OtherLogs.MAY_HAVE_THEM;
  }

  /**
   * Copies the missing batches that a broker has, unless it was asked since its last restart.
   * Returns whether it has other batches at those offsets that could not be used.
   */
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

  /** Reads another broker's files for a repair, and blocks until each response has arrived. */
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
