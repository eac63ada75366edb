package io.barnabas.transactions;

import io.barnabas.api.Futures;
import io.barnabas.api.Handler;
import io.barnabas.coordinator.Producer;
import io.barnabas.net.Access;
import io.barnabas.net.Call;
import io.barnabas.transactions.state.ProducerResult;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/**
 * InitProducerId, versions 0 to 5: gives a producer its id and epoch.
 *
 * <ul>
 *   <li>2: compact encoding
 *   <li>3: a producer may give the id and epoch that it has (KIP-360)
 *   <li>4: PRODUCER_FENCED may be returned
 *   <li>5: TRANSACTION_ABORTABLE may be returned
 * </ul>
 *
 * A producer without a transactional id always gets a new id with epoch 0, as from Kafka. Such
 * producers raise their epoch themselves, and ask again when the epochs have run out. An id without
 * an epoch, or an epoch without an id, is INVALID_REQUEST. While the controller gives no ids, the
 * response is COORDINATOR_LOAD_IN_PROGRESS, and producers ask again.
 *
 * <p>With a transactional id, the coordinator first aborts the transaction that an earlier producer
 * left open. Kafka has the client ask again meanwhile. Here the response waits for the markers for
 * a moment. A producer that brings the epoch of a transaction that timed out gets the next one.
 * Version 6, with two-phase commits, is not served. Kafka does not serve it by default either.
 */
final class InitProducerIdHandler extends Handler<InitProducerIdRequestData> {
  private static final short FIRST_EPOCH = 0;
  private static final int FIRST_WITH_FENCED = 4;

  @FunctionalInterface
  interface TransactionalProducers {
    CompletableFuture<ProducerResult> initialise(
        String id, int timeoutMs, Optional<Producer> has, String user);
  }

  private final ProducerIds ids;
  private final TransactionalProducers transactional;

  InitProducerIdHandler(ProducerIds ids, TransactionalProducers transactional) {
    super(ApiKeys.INIT_PRODUCER_ID, 0, 5);
    this.ids = ids;
    this.transactional = transactional;
  }

  @Override
  public void handle(InitProducerIdRequestData request, Call call) {
    boolean hasId = request.producerId() != RecordBatch.NO_PRODUCER_ID;
    boolean hasEpoch = request.producerEpoch() != RecordBatch.NO_PRODUCER_EPOCH;
    String transactionalId = request.transactionalId();
    Errors forbidden = authorizationError(call.access(), transactionalId);
    if (forbidden != Errors.NONE) {
      call.respond(refusal(forbidden));
    } else if (hasId != hasEpoch || (transactionalId != null && !isValid(transactionalId))) {
      call.respond(refusal(Errors.INVALID_REQUEST));
    } else if (transactionalId == null) {
      ids.next(id ->
          call.respond(
              id.isPresent()
                  ? toResponse(new Producer(id.getAsLong(), FIRST_EPOCH))
                  : refusal(Errors.COORDINATOR_LOAD_IN_PROGRESS)));
    } else {
      Optional<Producer> has =
          hasId
              ? Optional.of(new Producer(request.producerId(), request.producerEpoch()))
              : Optional.empty();
      boolean knowsFenced = call.version() >= FIRST_WITH_FENCED;
      Futures.respond(
          call,
          transactional.initialise(
              transactionalId, request.transactionTimeoutMs(), has, call.client().heapLimitKey()),
          decided ->
              toResponse(decided.producer())
                  .setErrorCode(Transactions.errorForClient(decided.error(), knowsFenced).code()),
          error -> refusal(Transactions.errorForClient(error, knowsFenced)));
    }
  }

  /**
   * Authorizes InitProducerId, and returns the error or NONE. A transactional ID needs WRITE on it;
   * an idempotent producer needs IDEMPOTENT_WRITE on the cluster or WRITE on some topic.
   */
  private static Errors authorizationError(Access access, @Nullable String transactionalId) {
    if (transactionalId != null) {
      return access.allows(AclOperation.WRITE, ResourceType.TRANSACTIONAL_ID, transactionalId)
          ? Errors.NONE
          : Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED;
    }
    return access.allowsInListing(
                AclOperation.IDEMPOTENT_WRITE, ResourceType.CLUSTER, Resource.CLUSTER_NAME)
            || access.allowsOnAnyResource(AclOperation.WRITE, ResourceType.TOPIC)
        ? Errors.NONE
        : Errors.CLUSTER_AUTHORIZATION_FAILED;
  }

  /**
   * Returns whether a transactional ID is not empty and fits the 16-bit length field of Kafka's
   * record format.
   */
  private static boolean isValid(String transactionalId) {
    return !transactionalId.isEmpty() && Utils.utf8Length(transactionalId) <= Short.MAX_VALUE;
  }

  private static InitProducerIdResponseData toResponse(Producer producer) {
    return new InitProducerIdResponseData()
        .setProducerId(producer.id())
        .setProducerEpoch(producer.epoch());
  }

  private static InitProducerIdResponseData refusal(Errors error) {
    return toResponse(ProducerResult.refusal(error).producer()).setErrorCode(error.code());
  }
}
