package io.barnabas.api.verification;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData.AddPartitionsToTxnResult;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData.AddPartitionsToTxnTopicResult;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Batches the transaction verifications for one coordinator node. Several requests may be in
 * flight, because a coordinator holds a request while a producer's previous transaction ends.
 * Further verifications wait and are sent together. The queue is small, because each client
 * connection has at most one verification.
 */
final class VerificationQueue {
  private static final Logger LOG = LoggerFactory.getLogger(VerificationQueue.class);

  /** The most verifications in one request. Their transactional IDs must all differ. */
  private static final int MAX_PER_REQUEST = 1_000;

  /**
   * The most requests in flight to one coordinator: half of what a node reads from a connection
   * before it must respond.
   */
  private static final int MAX_IN_FLIGHT = 16;

  private record Asked(
      VerificationRequest verification, CompletableFuture<Map<TopicPartition, Errors>> response) {}

  private final int node;
  private final CoordinatorLink link;
  private final ReentrantLock lock = new ReentrantLock();

  // The queue and the count of requests in flight are guarded by lock.
  private final List<Asked> waiting = new ArrayList<>();
  private int underWay;

  VerificationQueue(int node, CoordinatorLink link) {
    this.node = node;
    this.link = link;
  }

  /**
   * Queues a verification, and returns the errors of the partitions that are not confirmed. The
   * future never fails.
   */
  CompletableFuture<Map<TopicPartition, Errors>> ask(VerificationRequest verification) {
    Asked asked = new Asked(verification, new CompletableFuture<>());
    lock.lock();
    try {
      waiting.add(asked);
    } finally {
      lock.unlock();
    }
    sendNext(false);
    return asked.response();
  }

  /**
   * Sends the waiting verifications in one request, unless too many requests are in flight.
   *
   * @param done true if this call reports that an earlier request has finished
   */
  private void sendNext(boolean done) {
    Map<String, Asked> next = new LinkedHashMap<>();
    lock.lock();
    try {
      underWay -= done ? 1 : 0;
      if (underWay == MAX_IN_FLIGHT || waiting.isEmpty()) {
        return;
      }
      underWay++;
      for (Iterator<Asked> each = waiting.iterator();
          each.hasNext() && next.size() < MAX_PER_REQUEST; ) {
        Asked asked = each.next();
        if (next.putIfAbsent(asked.verification().transactionalId(), asked) == null) {
          each.remove();
        }
      }
    } finally {
      lock.unlock();
    }
    send(next);
  }

  private void send(Map<String, Asked> asked) {
    AddPartitionsToTxnRequestData.AddPartitionsToTxnTransactionCollection transactions =
        new AddPartitionsToTxnRequestData.AddPartitionsToTxnTransactionCollection(asked.size());
    asked.values().forEach(each -> transactions.add(each.verification().toRequestEntry()));
    CompletableFuture<AddPartitionsToTxnResponseData> _ =
        ask(new AddPartitionsToTxnRequestData().setTransactions(transactions))
            .whenComplete((reply, failure) -> {
              try {
                asked.values().forEach(each -> respond(each, reply, failure));
              } finally {
                sendNext(true);
              }
            });
  }

  /**
   * Sends a request to the coordinator. An unexpected exception becomes a failed future, so that
   * later verifications are still sent.
   */
  private CompletableFuture<AddPartitionsToTxnResponseData> ask(
      AddPartitionsToTxnRequestData request) {
    try {
      return link.ask(node, request);
    } catch (RuntimeException e) {
      LOG.error("A defect: node {} cannot be asked about transactions", node, e);
      return CompletableFuture.failedFuture(e);
    }
  }

  private void respond(
      Asked asked, @Nullable AddPartitionsToTxnResponseData reply, @Nullable Throwable failure) {
    VerificationRequest verification = asked.verification();
    Map<TopicPartition, Errors> errors =
        verification.errorForAllPartitions(Errors.NETWORK_EXCEPTION);
    if (reply == null) {
      LOG.debug("Node {} did not respond to {}", node, verification, failure);
    } else if (reply.errorCode() != Errors.NONE.code()) {
      errors = verification.errorForAllPartitions(Errors.forCode(reply.errorCode()));
    } else {
      AddPartitionsToTxnResult result =
          reply.resultsByTransaction().find(verification.transactionalId());
      errors = result == null ? errors : errors(result);
    }
    asked.response().complete(errors);
  }

  private static Map<TopicPartition, Errors> errors(AddPartitionsToTxnResult result) {
    Map<TopicPartition, Errors> errors = new HashMap<>();
    for (AddPartitionsToTxnTopicResult topic : result.topicResults()) {
      for (AddPartitionsToTxnResponseData.AddPartitionsToTxnPartitionResult partition :
          topic.resultsByPartition()) {
        if (partition.partitionErrorCode() != Errors.NONE.code()) {
          errors.put(
              new TopicPartition(topic.name(), partition.partitionIndex()),
              Errors.forCode(partition.partitionErrorCode()));
        }
      }
    }
    return errors;
  }
}
