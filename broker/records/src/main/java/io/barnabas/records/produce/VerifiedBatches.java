package io.barnabas.records.produce;

import io.barnabas.api.verification.TransactionVerifier;
import io.barnabas.api.verification.VerificationErrors;
import io.barnabas.api.verification.VerificationRequest;
import io.barnabas.log.producer.TransactionStart;
import io.barnabas.log.producer.VerificationGuard;
import io.barnabas.replica.Replica;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.InvalidPidMappingException;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.protocol.Errors;

/**
 * Checks the batches of a Produce request against their transaction. A batch that begins a
 * transaction in its partition needs a confirmation from the transaction's coordinator. For one
 * thread until {@link #verifyWithCoordinator}.
 */
final class VerifiedBatches {
  /** The first version in which the coordinator adds the partitions by itself. */
  private static final int FIRST_THAT_ADDS = 12;

  private static final int FIRST_WITH_ABORTABLE = 11;

  private final String transactionalId;

  /**
   * Translates verification errors for the client's version. An unavailable coordinator becomes
   * NOT_ENOUGH_REPLICAS, which producers retry without looking for another leader.
   */
  private final VerificationErrors told;

  /**
   * The error of each refused batch. The keys compare by identity, because a request may name a
   * partition twice.
   */
  private final IdentityHashMap<PartitionProduceData, ApiException> refused =
      new IdentityHashMap<>();

  private final IdentityHashMap<PartitionProduceData, VerificationGuard> guards =
      new IdentityHashMap<>();
  private final IdentityHashMap<PartitionProduceData, TopicPartition> asked =
      new IdentityHashMap<>();
  private Optional<TransactionStart> producer = Optional.empty();

  /**
   * Whether the request's transactional batches have differing producer IDs or epochs, or lack a
   * producer ID.
   */
  private boolean isMixed;

  VerifiedBatches(String transactionalId, int version) {
    this.transactionalId = transactionalId;
    told =
        new VerificationErrors(
            version >= FIRST_THAT_ADDS,
            version >= FIRST_WITH_ABORTABLE,
            Errors.NOT_ENOUGH_REPLICAS);
  }

  /** Notes a batch that cannot be appended. */
  void refuse(PartitionProduceData batch, ApiException reason) {
    refused.put(batch, reason);
  }

  /**
   * Adds a transactional batch.
   *
   * @throws ApiException if this node does not lead the partition, or knows a newer epoch of the
   *     producer
   */
  void add(PartitionProduceData batch, ByteBuffer records, Replica replica) {
    TransactionStart start = TransactionStart.of(records, told.adds());
    boolean isOfSameProducer =
        producer
            .map(first ->
                first.producerId() == start.producerId()
                    && first.producerEpoch() == start.producerEpoch())
            .orElse(true);
    if (start.producerId() < 0 || !isOfSameProducer) {
      isMixed = true;
      return;
    }
    producer = Optional.of(start);
    if (!replica.isLeader()) {
      // If this node became the leader during the wait, the batch would lack a guard.
      throw new NotLeaderOrFollowerException(
          "This node does not lead " + replica.id().topicPartition());
    }
    VerificationGuard guard = replica.log().beginTransactionVerification(start);
    guards.put(batch, guard);
    if (guard.needsCoordinator()) {
      asked.put(batch, replica.id().topicPartition());
    }
  }

  /**
   * Asks the transaction coordinator to verify or add the partitions in which a batch begins the
   * transaction, and records its errors per batch. The future never fails.
   */
  CompletableFuture<VerifiedBatches> verifyWithCoordinator(TransactionVerifier verifier) {
    if (asked.isEmpty() || isMixed) {
      return CompletableFuture.completedFuture(this);
    }
    TransactionStart of = producer.orElseThrow();
    VerificationRequest request =
        new VerificationRequest(
            transactionalId,
            of.producerId(),
            of.producerEpoch(),
            new HashSet<>(asked.values()),
            told.adds());
    return verifier.verify(request).thenApply(this::applyVerificationErrors);
  }

  private VerifiedBatches applyVerificationErrors(Map<TopicPartition, Errors> errors) {
    asked.forEach((batch, partition) -> {
      Errors error = errors.getOrDefault(partition, Errors.NONE);
      if (error != Errors.NONE) {
        refused.put(batch, told.toClientException(error));
      }
    });
    return this;
  }

  /**
   * Returns the verification guard to pass to a batch's append, or empty for a non-transactional
   * batch.
   *
   * @throws ApiException if the batch was refused
   */
  Optional<VerificationGuard> guard(PartitionProduceData batch) {
    if (isMixed) {
      throw new InvalidPidMappingException(
          "The transactional records of a request must be of one producer");
    }
    ApiException reason = refused.get(batch);
    if (reason != null) {
      throw reason;
    }
    return Optional.ofNullable(guards.get(batch));
  }
}
