package io.barnabas.api.verification;

import io.barnabas.world.World;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.Utils;

/**
 * Asks coordinators whether partitions are in transactions, before the first record of a
 * transaction is appended to them. Thread-safe; never waits.
 */
public final class TransactionVerifier {
  /**
   * The first backoff after CONCURRENT_TRANSACTIONS, which means that the producer's previous
   * transaction is still ending. It doubles with each retry. Retries are rare, because the
   * coordinator holds the request until the markers are written, unless they are slow.
   */
  private static final long FIRST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

  private static final long MAX_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  /**
   * How long the verifier retries after CONCURRENT_TRANSACTIONS. After that, the producer gets the
   * error and sends its records again.
   */
  private static final long PATIENCE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private final World world;
  private final CoordinatorLink link;
  private final Map<Integer, VerificationQueue> nodes = new ConcurrentHashMap<>();

  public TransactionVerifier(World world, CoordinatorLink link) {
    this.world = world;
    this.link = link;
  }

  /**
   * Asks a transaction's coordinator whether the partitions belong to it. The future never fails
   * and completes within a bounded time, on any thread, so callbacks must not block.
   *
   * @return the coordinator's errors for the partitions that are not confirmed; NETWORK_EXCEPTION
   *     if it did not respond, and COORDINATOR_NOT_AVAILABLE if there is none
   */
  public CompletableFuture<Map<TopicPartition, Errors>> verify(VerificationRequest request) {
    if (Utils.utf8Length(request.transactionalId()) > Short.MAX_VALUE) {
      // A transactional ID this long cannot be registered, or even be encoded in the request.
      return CompletableFuture.completedFuture(
          request.errorForAllPartitions(Errors.INVALID_PRODUCER_ID_MAPPING));
    }
    long deadlineNanos = world.clock().nanoTime() + PATIENCE_NANOS;
    return ask(request, deadlineNanos, FIRST_PAUSE_NANOS);
  }

  private CompletableFuture<Map<TopicPartition, Errors>> ask(
      VerificationRequest request, long deadlineNanos, long pauseNanos) {
    return ask(request)
        .thenCompose(errors ->
            request.adds()
                    && errors.containsValue(Errors.CONCURRENT_TRANSACTIONS)
                    && world.clock().nanoTime() + pauseNanos < deadlineNanos
                ? pause(pauseNanos)
                    .thenCompose(
                        _ -> ask(request, deadlineNanos, Math.min(2 * pauseNanos, MAX_PAUSE_NANOS)))
                : CompletableFuture.completedFuture(errors));
  }

  private CompletableFuture<Void> pause(long nanos) {
    CompletableFuture<Void> over = new CompletableFuture<>();
    world.clock().schedule(nanos, () -> over.complete(null));
    return over;
  }

  private CompletableFuture<Map<TopicPartition, Errors>> ask(VerificationRequest request) {
    OptionalInt node = link.coordinator(request.transactionalId());
    return node.isEmpty()
        ? CompletableFuture.completedFuture(
            request.errorForAllPartitions(Errors.COORDINATOR_NOT_AVAILABLE))
        : nodes
            .computeIfAbsent(node.getAsInt(), id -> new VerificationQueue(id, link))
            .ask(request);
  }
}
