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
   * The first pause before asking again while the coordinator still ends the producer's previous
   * transaction. It doubles with each try. As a rule there is no pause: the coordinator keeps the
   * request until the markers are written, unless they are slow.
   */
  private static final long FIRST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

  private static final long MAX_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  /** How long the verifier keeps asking. After that the producer must send its records again. */
  private static final long PATIENCE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private final World world;
  private final CoordinatorLink link;
  private final Map<Integer, VerificationQueue> nodes = new ConcurrentHashMap<>();

  public TransactionVerifier(World world, CoordinatorLink link) {
    this.world = world;
    this.link = link;
  }

  /**
   * Asks the coordinator of a transaction.
   *
   * @return the errors of the partitions that are not in the transaction, as the coordinator names
   *     them; NETWORK_EXCEPTION if it did not respond, COORDINATOR_NOT_AVAILABLE if there is none.
   *     Ends in a bounded time and never fails. Any thread completes it, so callbacks must not
   *     block
   */
  public CompletableFuture<Map<TopicPartition, Errors>> verify(VerificationRequest request) {
    if (Utils.utf8Length(request.transactionalId()) > Short.MAX_VALUE) {
      // No producer has such an id, and no request can bring it to the coordinator.
      return CompletableFuture.completedFuture(request.all(Errors.INVALID_PRODUCER_ID_MAPPING));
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
        ? CompletableFuture.completedFuture(request.all(Errors.COORDINATOR_NOT_AVAILABLE))
        : nodes
            .computeIfAbsent(node.getAsInt(), id -> new VerificationQueue(id, link))
            .ask(request);
  }
}
