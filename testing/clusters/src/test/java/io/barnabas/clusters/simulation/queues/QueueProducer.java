package io.barnabas.clusters.simulation.queues;

import io.barnabas.clusters.simulation.Client;
import io.barnabas.clusters.simulation.queues.QueueLogs.Position;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.EndTxnResponseData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.common.utils.internals.ProducerIdAndEpoch;

/** Fills a queue. It sends no batch twice, so each value is in the topic at most once. */
final class QueueProducer {
  private final QueueCluster run;
  private final Client client;
  private final Map<Position, String> acknowledged = new LinkedHashMap<>();
  private int written;

  /** Empty at first, and while the outcome of the last transaction is unknown. */
  private Optional<ProducerIdAndEpoch> identity = Optional.empty();

  QueueProducer(QueueCluster run, String name) {
    this.run = run;
    client = new Client(run, name);
  }

  Map<Position, String> acknowledged() {
    return acknowledged;
  }

  /** Writes a batch whose timestamps are in the past. Returns whether it was acknowledged. */
  boolean write(int partition, int count, int ageMs) {
    Compression compression = run.below(10) == 0 ? Compression.gzip().build() : Compression.NONE;
    return send(
        new ProduceRequestData(),
        partition,
        MemoryRecords.withRecords(compression, records(count, ageMs)));
  }

  /** Tries a transaction of one batch, with another producer's batch before its marker. */
  void transact(int partition, int count, boolean commits) {
    if (!endOpenTransaction()) {
      return;
    }
    ProducerIdAndEpoch self = identity.orElseThrow();
    identity = Optional.empty();
    MemoryRecords batch =
        MemoryRecords.withTransactionalRecords(
            Compression.NONE, self.producerId, self.epoch, 0, records(count, 0));
    if (send(new ProduceRequestData().setTransactionalId(client.name()), partition, batch)
        && write(partition, 1, 0)) {
      var end =
          new EndTxnRequestData()
              .setTransactionalId(client.name())
              .setProducerId(self.producerId)
              .setProducerEpoch(self.epoch)
              .setCommitted(commits);
      identity =
          run.askLeader(
                  client, Topic.TRANSACTION_STATE_TOPIC_NAME, 0, end, EndTxnResponseData.class)
              .filter(response -> response.errorCode() == 0)
              .map(
                  response ->
                      new ProducerIdAndEpoch(response.producerId(), response.producerEpoch()));
    }
  }

  /** Returns whether no transaction is open any more. */
  boolean endOpenTransaction() {
    if (identity.isEmpty()) {
      var init =
          new InitProducerIdRequestData()
              .setTransactionalId(client.name())
              .setTransactionTimeoutMs(60_000);
      identity =
          run.askLeader(
                  client,
                  Topic.TRANSACTION_STATE_TOPIC_NAME,
                  0,
                  init,
                  InitProducerIdResponseData.class)
              .filter(response -> response.errorCode() == 0)
              .map(
                  response ->
                      new ProducerIdAndEpoch(response.producerId(), response.producerEpoch()));
    }
    return identity.isPresent();
  }

  private SimpleRecord[] records(int count, int ageMs) {
    long timestampMs = client.machine().clock().wallTimeMillis() - ageMs;
    SimpleRecord[] records = new SimpleRecord[count];
    Arrays.setAll(records, _ -> new SimpleRecord(timestampMs, Utils.utf8("job-" + written++)));
    return records;
  }

  private boolean send(ProduceRequestData request, int partition, MemoryRecords batch) {
    var topic = new TopicProduceData().setTopicId(run.jobs());
    topic.partitionData().add(new PartitionProduceData().setIndex(partition).setRecords(batch));
    request.setAcks((short) -1).setTimeoutMs(Client.TIMEOUT_MS).topicData().add(topic);
    Optional<Long> baseOffset =
        run.askLeader(client, QueueCluster.JOBS, partition, request, ProduceResponseData.class)
            .map(response -> response.responses().iterator().next().partitionResponses().getFirst())
            .filter(response -> response.errorCode() == 0)
            .map(response -> response.baseOffset());
    if (baseOffset.isPresent()) {
      for (Record record : batch.records()) {
        acknowledged.put(
            new Position(partition, baseOffset.get() + record.offset()), QueueLogs.value(record));
      }
    }
    return baseOffset.isPresent();
  }
}
