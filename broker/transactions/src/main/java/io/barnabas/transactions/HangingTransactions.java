package io.barnabas.transactions;

import io.barnabas.log.partition.TransactionEnd;
import io.barnabas.log.producer.IdleTransaction;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.replica.Replica;
import io.barnabas.replica.manager.Replicas;
import io.barnabas.transactions.state.TransactionDeclarations;
import io.barnabas.world.World;
import io.barnabas.world.concurrent.Alarm;
import io.barnabas.world.concurrent.Defects;
import io.barnabas.world.tasks.TaskStatus;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Aborts transactions in the partitions that this node leads if no coordinator knows them. Nothing
 * else would ever end them, and consumers of committed records would wait for ever.
 *
 * <p>A transaction counts as unknown if its producer has been silent for longer than any
 * transaction may be open, and no coordinator knows it in two checks, a minute apart. No
 * coordinator may change between the checks. So a node that has just lost its role as coordinator,
 * and does not know that yet, causes no abort. A cluster without {@code __transaction_state} has no
 * coordinators, so all its open transactions are unknown.
 */
public final class HangingTransactions implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(HangingTransactions.class);
  private static final int NO_EPOCH = -1;
  private static final long INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

  /**
   * An open transaction in one partition whose producer has been idle for so long that it may be
   * hanging.
   */
  private record Suspect(TopicIdPartition partition, long producerId, long firstOffset) {}

  private final World world;
  private final Replicas replicas;
  private final Supplier<ClusterImage> images;
  private final KnownTransactions known;
  private final BiFunction<Replica, TransactionEnd, CompletableFuture<?>> ender;
  private final long maxTimeoutMs;
  private final Alarm alarm;

  // Only the checking thread uses these fields.
  private Set<Suspect> unknown = Set.of();
  private Optional<Map<Integer, Integer>> coordinators = Optional.empty();

  private HangingTransactions(
      World world, Replicas replicas, Supplier<ClusterImage> images, Coordinators coordinators) {
    this.world = world;
    alarm = new Alarm(world.clock());
    this.replicas = replicas;
    this.images = images;
    known = coordinators.known();
    ender = coordinators.ender();
    maxTimeoutMs = coordinators.maxTimeoutMs();
  }

  /**
   * The functions with which hanging transactions are looked up and aborted.
   *
   * @param ender starts to write a transaction's marker without blocking, and completes when it is
   *     replicated
   * @param maxTimeoutMs the value of transaction.max.timeout.ms, which no healthy transaction
   *     exceeds
   */
  public record Coordinators(
      KnownTransactions known,
      BiFunction<Replica, TransactionEnd, CompletableFuture<?>> ender,
      long maxTimeoutMs) {}

  /** Starts the periodic check for hanging transactions, which first runs after a minute. */
  public static HangingTransactions start(
      World world, Replicas replicas, Supplier<ClusterImage> images, Coordinators coordinators) {
    HangingTransactions started = new HangingTransactions(world, replicas, images, coordinators);
    started.schedule();
    return started;
  }

  private void schedule() {
    alarm.schedule(
        INTERVAL_NANOS, () -> world.threads().startVirtual("hanging-transactions", this::run));
  }

  private void run() {
    TaskStatus status = world.tasks().of(TransactionDeclarations.HANGING_TRANSACTIONS);
    try {
      if (checkAndAbortHanging()) {
        status.succeeded();
      } else {
        status.failed(
            "A partition of %s has no leader.".formatted(Topic.TRANSACTION_STATE_TOPIC_NAME));
      }
    } catch (CompletionException e) {
      status.failed("Not all coordinators respond: " + e.getCause());
      LOG.warn(
          "Idle transactions stay open, because not all coordinators respond: {}",
          String.valueOf(e.getCause()));
      clearSuspects();
    } catch (RuntimeException | Error e) {
      Defects.rethrowIfFatal(e);
      LOG.error("A defect: hanging transactions are not found now", e);
      status.failed(e.toString());
      clearSuspects();
    } finally {
      schedule();
    }
  }

  private void clearSuspects() {
    unknown = Set.of();
  }

  /**
   * Runs one check, aborting the idle transactions that no coordinator has known in two consecutive
   * checks. Returns false if there are idle transactions but a partition of {@code
   * __transaction_state} has no leader.
   */
  private boolean checkAndAbortHanging() {
    Map<Suspect, Supplier<CompletableFuture<?>>> suspects = suspects();
    Optional<Map<Integer, Integer>> before = coordinators();
    if (suspects.isEmpty() || before.isEmpty()) {
      clearSuspects();
      return suspects.isEmpty();
    }
    Set<Long> producers =
        suspects.keySet().stream().map(Suspect::producerId).collect(Collectors.toSet());
    List<KnownTransactions.Known> found = known.transactionsOf(producers).join();
    boolean isSure = before.equals(coordinators()) && before.equals(coordinators);
    Set<Suspect> stillUnknown = new HashSet<>();
    suspects.forEach((suspect, end) -> {
      TopicPartition partition = suspect.partition().topicPartition();
      if (found.stream().anyMatch(each -> each.includes(suspect.producerId(), partition))) {
        return;
      }
      if (isSure && unknown.contains(suspect)) {
        end(suspect, end);
      } else {
        stillUnknown.add(suspect);
      }
    });
    unknown = stillUnknown;
    coordinators = before;
    return true;
  }

  private static void end(Suspect suspect, Supplier<CompletableFuture<?>> end) {
    try {
      var _ = end.get().whenComplete((_, failure) -> report(suspect, failure));
    } catch (ApiException e) {
      report(suspect, e);
    }
  }

  private static void report(Suspect suspect, @Nullable Throwable failure) {
    if (failure == null) {
      LOG.warn(
          "The transaction of producer {}, open in {} since offset {}, was aborted: no coordinator"
              + " knows it",
          suspect.producerId(),
          suspect.partition().topicPartition(),
          suspect.firstOffset());
    } else {
      LOG.info(
          "The transaction of producer {}, open in {} since offset {}, may still hang. Its abort"
              + " ended with {}",
          suspect.producerId(),
          suspect.partition().topicPartition(),
          suspect.firstOffset(),
          Errors.forException(failure));
    }
  }

  /** The transactions that may hang, each with the action that aborts it. */
  private Map<Suspect, Supplier<CompletableFuture<?>>> suspects() {
    Map<Suspect, Supplier<CompletableFuture<?>>> suspects = new HashMap<>();
    for (Replica replica : replicas.all()) {
      if (replica.isLeader()
          && replica.lastStableOffset() < replica.highWatermark()
          && !replica.mirror().isMirrored()) {
        for (IdleTransaction silent : replica.log().idleTransactions(maxTimeoutMs)) {
          suspects.put(
              new Suspect(replica.id(), silent.producerId(), silent.firstOffset()),
              () -> ender.apply(replica, abort(silent)));
        }
      }
    }
    return suspects;
  }

  /**
   * The abort marker, with the epoch of the transaction's records, as an administrator would write
   * it.
   */
  private static TransactionEnd abort(IdleTransaction silent) {
    return new TransactionEnd(
        silent.producerId(),
        silent.producerEpoch(),
        silent.coordinatorEpoch(),
        false,
        1,
        Optional.of(silent.guard()));
  }

  /**
   * Returns the leader epoch of each partition of {@code __transaction_state}, or empty if any has
   * no leader.
   */
  private Optional<Map<Integer, Integer>> coordinators() {
    Map<Integer, Integer> epochs = new HashMap<>();
    images
        .get()
        .topicByName(Topic.TRANSACTION_STATE_TOPIC_NAME)
        .ifPresent(topic ->
            topic
                .partitions()
                .forEach((number, partition) -> epochs.put(number, epochOf(partition))));
    return epochs.containsValue(NO_EPOCH) ? Optional.empty() : Optional.of(epochs);
  }

  private static int epochOf(PartitionImage partition) {
    return partition.leader() == PartitionImage.NO_LEADER ? NO_EPOCH : partition.leaderEpoch();
  }

  @Override
  public void close() {
    alarm.close();
  }
}
