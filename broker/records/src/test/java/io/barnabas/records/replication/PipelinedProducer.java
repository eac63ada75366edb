package io.barnabas.records.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.net.peers.Peers;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

/**
 * An idempotent producer with acks=all and five requests in flight on one connection, like Kafka's
 * own. When one fails, it sends that and all later ones again in order, until all are acknowledged.
 * For one thread.
 */
final class PipelinedProducer {
  private static final int IN_FLIGHT = 5;
  private static final int TIMEOUT_MS = 800;
  private static final int RESPONSE_TIMEOUT_MS = 1_000;

  private record Batch(int sequence, List<String> values) {}

  private record Sent(Batch batch, CompletableFuture<ApiMessage> response) {}

  /** Receives the acknowledged records. */
  interface Acknowledged {
    void at(long offset, List<String> values);
  }

  private final String name;
  private final long producerId;
  private final TopicIdPartition partition;
  private final Peers peers;
  private final Acknowledged acknowledged;
  private final Deque<Batch> unacknowledged = new ArrayDeque<>();
  private int nextSequence;
  private boolean isKnown;

  PipelinedProducer(
      String name,
      long producerId,
      TopicIdPartition partition,
      Peers peers,
      Acknowledged acknowledged) {
    this.name = name;
    this.producerId = producerId;
    this.partition = partition;
    this.peers = peers;
    this.acknowledged = acknowledged;
  }

  /** All records that it ever sent, in order. */
  List<String> sent() {
    List<String> all = new ArrayList<>();
    for (int i = 0; i < nextSequence; i++) {
      all.add(value(i));
    }
    return all;
  }

  private String value(int sequence) {
    return name + "-" + sequence;
  }

  boolean hasAllAcknowledged() {
    return unacknowledged.isEmpty();
  }

  /**
   * Sends to one leader until a request fails or there are no more records.
   *
   * @param recordsOfNext the number of records in the next batch; empty at the end
   */
  void sendTo(InetSocketAddress leader, Supplier<Optional<Integer>> recordsOfNext) {
    Deque<Sent> flight = new ArrayDeque<>();
    unacknowledged.forEach(batch -> flight.add(send(leader, batch)));
    while (true) {
      // A broker that does not know the producer yet cannot notice that its first batch is missing.
      while (flight.size() < (isKnown ? IN_FLIGHT : 1)) {
        Optional<Integer> count = recordsOfNext.get();
        if (count.isEmpty()) {
          break;
        }
        Batch batch = next(count.get());
        unacknowledged.add(batch);
        flight.add(send(leader, batch));
      }
      if (flight.isEmpty()) {
        return;
      }
      if (!isAcknowledged(flight.removeFirst())) {
        // No batch is sent again while another may be under way.
        flight.forEach(sent -> sent.response().handle((reply, failure) -> true).join());
        return;
      }
    }
  }

  private Batch next(int count) {
    List<String> values = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      values.add(value(nextSequence + i));
    }
    Batch batch = new Batch(nextSequence, values);
    nextSequence += count;
    return batch;
  }

  private Sent send(InetSocketAddress leader, Batch batch) {
    SimpleRecord[] records =
        batch.values().stream()
            .map(v -> new SimpleRecord(1_800_000_000_000L, v.getBytes(StandardCharsets.UTF_8)))
            .toArray(SimpleRecord[]::new);
    MemoryRecords stored =
        MemoryRecords.withIdempotentRecords(
            Compression.NONE, producerId, (short) 0, batch.sequence(), records);
    ProduceRequestData request =
        new ProduceRequestData()
            .setAcks((short) -1)
            .setTimeoutMs(TIMEOUT_MS)
            .setTransactionalId(null);
    request
        .topicData()
        .add(
            new TopicProduceData()
                .setTopicId(partition.topicId())
                .setPartitionData(
                    List.of(
                        new PartitionProduceData()
                            .setIndex(partition.partition())
                            .setRecords(stored))));
    return new Sent(
        batch, peers.send(leader, ApiKeys.PRODUCE, (short) 13, request, RESPONSE_TIMEOUT_MS));
  }

  /**
   * Whether the oldest batch in flight is acknowledged. All batches before it are in the log for
   * good.
   */
  private boolean isAcknowledged(Sent oldest) {
    ProduceResponseData reply;
    try {
      reply = (ProduceResponseData) oldest.response().join();
    } catch (CompletionException e) {
      return false;
    }
    PartitionProduceResponse response =
        reply.responses().iterator().next().partitionResponses().getFirst();
    Errors error = Errors.forCode(response.errorCode());
    assertThat(error)
        .as("%s at %s", name, oldest.batch())
        .isNotIn(
            Errors.OUT_OF_ORDER_SEQUENCE_NUMBER,
            Errors.DUPLICATE_SEQUENCE_NUMBER,
            Errors.UNKNOWN_PRODUCER_ID,
            Errors.INVALID_PRODUCER_EPOCH);
    if (error != Errors.NONE) {
      return false;
    }
    acknowledged.at(response.baseOffset(), oldest.batch().values());
    unacknowledged.removeFirst();
    isKnown = true;
    return true;
  }
}
