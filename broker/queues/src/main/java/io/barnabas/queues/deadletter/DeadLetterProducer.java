package io.barnabas.queues.deadletter;

import io.barnabas.api.Futures;
import io.barnabas.api.pipeline.InternalClient;
import io.barnabas.control.FutureFailures;
import io.barnabas.net.peers.PeerLimits;
import io.barnabas.world.World;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.errors.NetworkException;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;

/**
 * Produces dead letters one batch at a time with acks=all. If the target is on another broker, the
 * ACLs and quotas of the nodes' principal apply.
 */
final class DeadLetterProducer implements AutoCloseable {
  /**
   * The Produce version for dead letters. It identifies topics by ID, so a topic that was recreated
   * without opting in to dead letters receives none.
   */
  private static final short VERSION = 13;

  private static final int REPLICATION_TIMEOUT_MS = 10_000;
  private static final int NETWORK_TIMEOUT_MS = 2_000;

  private final World world;
  private final InternalClient.Brokers brokers;

  /**
   * The time until which the target broker throttles this producer. It extends the next request's
   * timeout, because a premature timeout would cause duplicates.
   */
  private long throttledUntilNanos;

  DeadLetterProducer(World world, InternalClient client) {
    this.world = world;
    brokers = client.toBrokers("barnabas-dead-letters-", PeerLimits.forControl());
    throttledUntilNanos = world.clock().nanoTime();
  }

  /**
   * Produces a batch of dead letters and waits for its acknowledgement. Throws an ApiException with
   * advice for the operator if it fails.
   */
  void send(DeadLetterTopics.Target target, MemoryRecords batch) {
    ProduceRequestData request =
        new ProduceRequestData().setAcks((short) -1).setTimeoutMs(REPLICATION_TIMEOUT_MS);
    PartitionProduceData data =
        new PartitionProduceData().setIndex(target.id().partition()).setRecords(batch);
    request
        .topicData()
        .add(
            new TopicProduceData()
                .setTopicId(target.id().topicId())
                .setPartitionData(List.of(data)));
    ProduceResponseData response = exchange(target, request);
    long throttleMs = Math.max(remainingThrottleMs(), response.throttleTimeMs());
    throttledUntilNanos = world.clock().nanoTime() + TimeUnit.MILLISECONDS.toNanos(throttleMs);
    Errors error =
        Errors.forCode(
            response.responses().iterator().next().partitionResponses().getFirst().errorCode());
    if (error != Errors.NONE) {
      throw error.exception(
          "The write of dead letters to %s failed with %s. %s"
              .formatted(target.id().topicPartition(), error, advice(error)));
    }
  }

  private ProduceResponseData exchange(DeadLetterTopics.Target target, ProduceRequestData request) {
    int timeoutMs = REPLICATION_TIMEOUT_MS + NETWORK_TIMEOUT_MS + remainingThrottleMs();
    CompletableFuture<ApiMessage> response =
        brokers.send(target.leader(), ApiKeys.PRODUCE, VERSION, request, timeoutMs);
    try {
      return (ProduceResponseData) Futures.within(world, timeoutMs, response).join();
    } catch (CompletionException e) {
      throw new NetworkException(
          ("Broker %s did not respond to the write of dead letters to %s (%s). Check that"
                  + " it is reachable.")
              .formatted(
                  target.leader(),
                  target.id().topicPartition(),
                  FutureFailures.cause(e).getMessage()),
          e);
    }
  }

  private int remainingThrottleMs() {
    return (int)
        Math.max(0, TimeUnit.NANOSECONDS.toMillis(throttledUntilNanos - world.clock().nanoTime()));
  }

  private static String advice(Errors error) {
    return switch (error) {
      case TOPIC_AUTHORIZATION_FAILED ->
          "Add the nodes' principal to super.users, or allow it to write to the topic.";
      case MESSAGE_TOO_LARGE, RECORD_LIST_TOO_LARGE -> "Raise the topic's max.message.bytes.";
      case INVALID_RECORD ->
          "A dead letter may have no key: set the topic's cleanup.policy=delete.";
      case INVALID_TIMESTAMP ->
          "Check the brokers' clocks and the topic's message.timestamp settings.";
      default -> "If this lasts, check the partition's leader, its ISR and their disks.";
    };
  }

  /** Closes the producer's connections. Any thread may call this. */
  @Override
  public void close() {
    brokers.close();
  }
}
