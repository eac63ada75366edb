package io.barnabas.clusters.simulation.tools;

import io.barnabas.clusters.simulation.Client;
import io.barnabas.clusters.simulation.ClusterRun;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.EndTxnResponseData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.common.utils.internals.ProducerIdAndEpoch;
import org.jspecify.annotations.Nullable;

/** An idempotent or a transactional producer, which keeps its acknowledged writes. */
public final class SimpleProducer {
  private static final int KEYS = 4;

  /** The first record of an acknowledged batch. */
  public record Write(TopicPartition partition, long offset, String value) {}

  private ClusterRun run;
  private final Client client;
  private final @Nullable String transactionalId;
  private final List<Write> acknowledged = new ArrayList<>();
  private final Map<TopicPartition, Integer> sequences = new HashMap<>();

  /** A batch is sent again until it is acknowledged. */
  private final Map<TopicPartition, SimpleRecord[]> pending = new HashMap<>();

  private Optional<ProducerIdAndEpoch> identity = Optional.empty();
  private int written;

  public SimpleProducer(ClusterRun run, String name, boolean isTransactional) {
    this.run = run;
    client = new Client(run, name);
    transactionalId = isTransactional ? name : null;
  }

  /**
   * Goes on in another cluster with its id, as a running producer does that follows its address.
   */
  public void moveTo(ClusterRun other) {
    run = other;
    acknowledged.clear();
  }

  public String name() {
    return client.name();
  }

  /** It must have one. */
  public long id() {
    return identity.orElseThrow().producerId;
  }

  public List<Write> acknowledged() {
    return acknowledged;
  }

  /** Gets a producer id unless it has one. That aborts a transaction whose end is not known. */
  public boolean initialize() {
    if (identity.isEmpty()) {
      var request =
          new InitProducerIdRequestData()
              .setTransactionalId(transactionalId)
              .setTransactionTimeoutMs(60_000);
      become(
          client
              .ask(coordinator(), ApiKeys.INIT_PRODUCER_ID, 5, request)
              .map(InitProducerIdResponseData.class::cast)
              .filter(response -> response.errorCode() == 0)
              .map(response ->
                  new ProducerIdAndEpoch(response.producerId(), response.producerEpoch())));
    }
    return identity.isPresent();
  }

  private int coordinator() {
    int leader = run.coordinator(Topic.TRANSACTION_STATE_TOPIC_NAME, client.name());
    if (leader < 0 && transactionalId != null) {
      var request =
          new FindCoordinatorRequestData()
              .setKeyType(CoordinatorType.TRANSACTION.id())
              .setCoordinatorKeys(List.of(transactionalId));
      var _ = client.ask(client.anyNode(), ApiKeys.FIND_COORDINATOR, 4, request);
    }
    return leader < 0 ? client.anyNode() : leader;
  }

  private void become(Optional<ProducerIdAndEpoch> next) {
    identity = next;
    sequences.clear();
    pending.clear();
  }

  /** Tries to end the open transaction. Returns whether that is confirmed. */
  public boolean endTransaction(boolean commits) {
    become(
        identity
            .map(self ->
                new EndTxnRequestData()
                    .setTransactionalId(transactionalId)
                    .setProducerId(self.producerId)
                    .setProducerEpoch(self.epoch)
                    .setCommitted(commits))
            .flatMap(request -> client.ask(coordinator(), ApiKeys.END_TXN, 5, request))
            .map(EndTxnResponseData.class::cast)
            .filter(response -> response.errorCode() == 0)
            .map(response ->
                new ProducerIdAndEpoch(response.producerId(), response.producerEpoch())));
    return identity.isPresent();
  }

  /** Returns whether no transaction is open any more. */
  public boolean finish() {
    return transactionalId == null || endTransaction(true) || initialize();
  }

  /** Sends one batch. Returns whether it was acknowledged. */
  public boolean write(TopicPartition partition) {
    if (!initialize()) {
      return false;
    }
    ProducerIdAndEpoch self = identity.orElseThrow();
    SimpleRecord[] records = pending.computeIfAbsent(partition, _ -> records());
    MemoryRecords batch =
        MemoryRecords.withRecords(
            RecordBatch.MAGIC_VALUE_V2,
            0,
            Compression.NONE,
            TimestampType.CREATE_TIME,
            self.producerId,
            self.epoch,
            sequences.getOrDefault(partition, 0),
            RecordBatch.NO_PARTITION_LEADER_EPOCH,
            transactionalId != null,
            records);
    var topic = new TopicProduceData().setName(partition.topic());
    topic
        .partitionData()
        .add(new PartitionProduceData().setIndex(partition.partition()).setRecords(batch));
    var request =
        new ProduceRequestData()
            .setTransactionalId(transactionalId)
            .setAcks((short) -1)
            .setTimeoutMs(Client.TIMEOUT_MS);
    request.topicData().add(topic);
    Optional<PartitionProduceResponse> result =
        run.leader(partition.topic(), partition.partition())
            .flatMap(node -> client.ask(node, ApiKeys.PRODUCE, 12, request))
            .map(response ->
                ((ProduceResponseData) response)
                    .responses()
                    .iterator()
                    .next()
                    .partitionResponses()
                    .getFirst())
            .filter(response -> response.errorCode() == 0);
    if (result.isPresent()) {
      acknowledged.add(
          new Write(partition, result.get().baseOffset(), Utils.utf8(records[0].value())));
      sequences.merge(partition, records.length, Integer::sum);
      pending.remove(partition);
    }
    return result.isPresent();
  }

  private SimpleRecord[] records() {
    long nowMs = client.machine().clock().wallTimeMillis();
    SimpleRecord[] records = new SimpleRecord[1 + run.below(3)];
    Arrays.setAll(
        records,
        _ ->
            new SimpleRecord(
                nowMs,
                Utils.utf8(client.name() + "-key-" + written % KEYS),
                Utils.utf8(client.name() + "-" + written++)));
    Arrays.stream(records).forEach(it -> run.history().announce(Utils.utf8(it.value())));
    return records;
  }
}
