package io.barnabas.clusters.corruption;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.api.simulated.Requests.Fetched;
import io.barnabas.api.simulated.TestClient;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsPartition;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsTopic;
import org.apache.kafka.common.message.DeleteRecordsResponseData;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.EndTxnResponseData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.Records;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;
import org.jspecify.annotations.Nullable;

/** Writes to t-0, and remembers what was acknowledged. The topic must have {@link #SEGMENT_MS}. */
final class RecordHistory {
  static final int SEGMENT_MS = 10_000;

  private static final int WAIT_MS = 3_000;

  /** More than the journal takes of one partition. */
  private static final int LARGE_BYTES = 100_000;

  /** So that a segment has index entries. */
  private static final int SMALL_BYTES = 1_500;

  private final DamageRun run;
  private final Uuid topic;
  private final NavigableMap<Long, String> acknowledged = new TreeMap<>();
  private long startOffset;
  private long timestampMs;
  private int written;

  RecordHistory(DamageRun run, Uuid topic) {
    this.run = run;
    this.topic = topic;
    timestampMs = run.world.clock().wallTimeMillis();
  }

  long endOffset() {
    return acknowledged.lastKey() + 1;
  }

  /** The records that a consumer with read_committed must get. */
  List<Fetched> expected() {
    return acknowledged.tailMap(startOffset).entrySet().stream()
        .map(each -> new Fetched(each.getKey(), each.getValue()))
        .toList();
  }

  /** Begins a segment with an aborted transaction, and records for the journal and past it. */
  void writeSegment(TestClient leader) throws Exception {
    timestampMs += 2 * SEGMENT_MS;
    write(leader);
    abort(leader);
    write(leader);
  }

  /** Adds to the active segment. The last record bypasses the journal. */
  void write(TestClient leader) throws IOException {
    for (int i = 0; i < 4; i++) {
      assertThat(tryToWrite(leader, i == 3 ? LARGE_BYTES : SMALL_BYTES)).isEqualTo(Errors.NONE);
    }
  }

  /** Fails if the record gets the offset of an acknowledged one, or a lower one. */
  Errors tryToWrite(TestClient leader, int bytes) throws IOException {
    String value = "record " + written++ + ".";
    MemoryRecords batch =
        MemoryRecords.withIdempotentRecords(
            Compression.NONE, 1_000_000 + written, (short) 0, 0, record(value, bytes));
    PartitionProduceResponse response = produce(leader, batch, null);
    if (response.errorCode() == Errors.NONE.code()) {
      assertThat(acknowledged.tailMap(response.baseOffset()))
          .as("the records from the offset %s on, which is used again", response.baseOffset())
          .isEmpty();
      acknowledged.put(response.baseOffset(), value);
    }
    return Errors.forCode(response.errorCode());
  }

  private SimpleRecord record(String key, int bytes) {
    return new SimpleRecord(timestampMs, key.getBytes(UTF_8), "x".repeat(bytes).getBytes(UTF_8));
  }

  private PartitionProduceResponse produce(
      TestClient leader, MemoryRecords batch, @Nullable String transactionalId) throws IOException {
    ProduceRequestData request =
        new ProduceRequestData()
            .setAcks((short) -1)
            .setTimeoutMs(WAIT_MS)
            .setTransactionalId(transactionalId);
    request
        .topicData()
        .add(
            new TopicProduceData()
                .setName("t")
                .setPartitionData(List.of(new PartitionProduceData().setRecords(batch))));
    return leader
        .call(ApiKeys.PRODUCE, 12, request, ProduceResponseData.class)
        .responses()
        .iterator()
        .next()
        .partitionResponses()
        .getFirst();
  }

  private void abort(TestClient leader) throws Exception {
    String id = "aborts-" + written;
    FindCoordinatorRequestData find =
        new FindCoordinatorRequestData().setKeyType(CoordinatorType.TRANSACTION.id()).setKey(id);
    var found =
        run.awaitNoError(
            () -> leader.call(ApiKeys.FIND_COORDINATOR, 3, find, FindCoordinatorResponseData.class),
            FindCoordinatorResponseData::errorCode);
    try (TestClient coordinator = run.client(found.nodeId())) {
      InitProducerIdRequestData init =
          new InitProducerIdRequestData().setTransactionalId(id).setTransactionTimeoutMs(60_000);
      var producer =
          run.awaitNoError(
              () ->
                  coordinator.call(
                      ApiKeys.INIT_PRODUCER_ID, 5, init, InitProducerIdResponseData.class),
              InitProducerIdResponseData::errorCode);
      MemoryRecords batch =
          MemoryRecords.withTransactionalRecords(
              Compression.NONE,
              producer.producerId(),
              producer.producerEpoch(),
              0,
              record("aborted", SMALL_BYTES));
      assertThat(produce(leader, batch, id).errorCode()).isZero();
      EndTxnRequestData end =
          new EndTxnRequestData()
              .setTransactionalId(id)
              .setProducerId(producer.producerId())
              .setProducerEpoch(producer.producerEpoch());
      assertThat(coordinator.call(ApiKeys.END_TXN, 5, end, EndTxnResponseData.class).errorCode())
          .isZero();
    }
    run.await("the marker is written", () -> read(leader, endOffset() + 2).isPresent());
  }

  void deleteFirstRecord(TestClient leader) throws IOException {
    DeleteRecordsTopic first =
        new DeleteRecordsTopic()
            .setName("t")
            .setPartitions(List.of(new DeleteRecordsPartition().setOffset(++startOffset)));
    DeleteRecordsRequestData request =
        new DeleteRecordsRequestData().setTimeoutMs(WAIT_MS).setTopics(List.of(first));
    DeleteRecordsResponseData response =
        leader.call(ApiKeys.DELETE_RECORDS, 2, request, DeleteRecordsResponseData.class);
    assertThat(response.topics().find("t").partitions().find(0).errorCode()).isZero();
  }

  /**
   * The keys that a consumer with read_committed gets from a node, from that node's log start on.
   * Empty if the node responds with an error, or its high watermark is below an offset.
   */
  Optional<List<Fetched>> read(TestClient node, long leastEndOffset) throws IOException {
    PartitionData part = fetch(node, startOffset);
    long offset = part.errorCode() == Errors.NONE.code() ? part.logStartOffset() : startOffset;
    List<Fetched> all = new ArrayList<>();
    while (true) {
      part = fetch(node, offset);
      if (part.errorCode() != Errors.NONE.code() || part.lastStableOffset() < leastEndOffset) {
        return Optional.empty();
      }
      if (part.records().sizeInBytes() == 0) {
        return Optional.of(all);
      }
      for (RecordBatch batch : ((Records) part.records()).batches()) {
        batch.ensureValid();
        boolean isAborted =
            part.abortedTransactions().stream()
                .anyMatch(it -> it.producerId() == batch.producerId());
        if (!isAborted && !batch.isControlBatch()) {
          batch.forEach(it -> all.add(new Fetched(it.offset(), UTF_8.decode(it.key()).toString())));
        }
        offset = batch.nextOffset();
      }
    }
  }

  private PartitionData fetch(TestClient node, long offset) throws IOException {
    FetchPartition from = new FetchPartition().setFetchOffset(offset).setPartitionMaxBytes(1 << 20);
    FetchRequestData request =
        new FetchRequestData()
            .setIsolationLevel((byte) 1)
            .setSessionEpoch(-1)
            .setTopics(List.of(new FetchTopic().setTopicId(topic).setPartitions(List.of(from))));
    return node.call(ApiKeys.FETCH, 17, request, FetchResponseData.class)
        .responses()
        .getFirst()
        .partitions()
        .getFirst();
  }
}
