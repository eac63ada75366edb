package io.barnabas.conformance.takeover;

import static org.apache.kafka.common.IsolationLevel.READ_COMMITTED;
import static org.apache.kafka.common.IsolationLevel.READ_UNCOMMITTED;

import io.barnabas.harness.Offsets;
import io.barnabas.harness.RawClient;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.utils.Utils;

/**
 * All that a cluster serves of one {@link History}. Each replica is read, because replicas are
 * compacted differently, and any of them may lead.
 *
 * @param groupOffsets those that the history's group has committed
 * @param records by the brokers of the replicas
 */
record Served(Bounds bounds, Map<TopicPartition, Long> groupOffsets, Map<Integer, Read> records) {
  /** The last version that names topics. */
  private static final int FETCH_VERSION = 12;

  private static final int FETCH_BYTES = 1 << 20;

  record Bounds(long logStartOffset, long lastStableOffset, long logEndOffset) {}

  /** The offset, timestamp, key and value of each record, for both isolation levels. */
  record Read(List<String> uncommitted, List<String> committed) {}

  /** Waits until all replicas of a history's topic are in the ISR, and reads them. */
  static Served of(Admin admin, String name) throws Exception {
    AtomicReference<Served> served = new AtomicReference<>();
    History.retry(
        "all replicas serve " + name,
        () -> {
          served.set(read(admin, name));
          return true;
        });
    return Objects.requireNonNull(served.get());
  }

  static TopicPartitionInfo describe(Admin admin, String topic) throws Exception {
    return Objects.requireNonNull(
            admin.describeTopics(List.of(topic)).allTopicNames().get().get(topic))
        .partitions()
        .getFirst();
  }

  private static Served read(Admin admin, String name) throws Exception {
    TopicPartitionInfo state = describe(admin, name);
    if (state.isr().size() < state.replicas().size()
        || state.replicas().stream().anyMatch(Node::isEmpty)) {
      throw new IOException("not all replicas are in sync: " + state);
    }
    TopicPartition partition = new TopicPartition(name, 0);
    // The end comes first: a new leader refuses it until its high watermark is up to date.
    long end = offset(admin, partition, OffsetSpec.latest(), READ_UNCOMMITTED);
    Bounds bounds =
        new Bounds(
            offset(admin, partition, OffsetSpec.earliest(), READ_UNCOMMITTED),
            offset(admin, partition, OffsetSpec.latest(), READ_COMMITTED),
            end);
    Map<Integer, Read> records = new TreeMap<>();
    for (Node replica : state.replicas()) {
      try (var client = RawClient.connect(new InetSocketAddress(replica.host(), replica.port()))) {
        records.put(
            replica.id(),
            new Read(
                records(client, name, bounds, READ_UNCOMMITTED),
                records(client, name, bounds, READ_COMMITTED)));
      }
    }
    return new Served(bounds, Offsets.committed(admin, name), records);
  }

  private static long offset(
      Admin admin, TopicPartition partition, OffsetSpec kind, IsolationLevel isolation)
      throws Exception {
    return Objects.requireNonNull(
        Offsets.of(admin, List.of(partition), kind, isolation).get(partition));
  }

  /** Reads as a consumer does, until the broker returns no more batches. */
  private static List<String> records(
      RawClient client, String topic, Bounds bounds, IsolationLevel isolation) throws IOException {
    List<String> records = new ArrayList<>();
    long position = bounds.logStartOffset();
    while (true) {
      FetchResponseData.PartitionData response = fetch(client, topic, position, isolation);
      if (response.highWatermark() < bounds.logEndOffset()) {
        throw new IOException("the high watermark is still " + response.highWatermark());
      }
      long from = position;
      var aborted =
          new ArrayList<>(
              Objects.requireNonNullElse(
                  response.abortedTransactions(), List.<FetchResponseData.AbortedTransaction>of()));
      for (RecordBatch batch : FetchResponse.recordsOrFail(response).batches()) {
        if (isVisible(batch, aborted)) {
          for (Record each : batch) {
            if (each.offset() >= from) {
              records.add(text(each));
            }
          }
        }
        position = batch.nextOffset();
      }
      if (position == from) {
        return records;
      }
    }
  }

  /** Whether a batch has records for the application. A marker ends an aborted transaction. */
  private static boolean isVisible(
      RecordBatch batch, List<FetchResponseData.AbortedTransaction> aborted) {
    var begun =
        aborted.stream()
            .filter(it -> it.producerId() == batch.producerId())
            .filter(it -> it.firstOffset() <= batch.lastOffset())
            .toList();
    if (batch.isControlBatch()) {
      for (Record marker : batch) {
        if (ControlRecordType.parse(marker.key()) == ControlRecordType.ABORT) {
          aborted.removeAll(begun);
        }
      }
      return false;
    }
    return !batch.isTransactional() || begun.isEmpty();
  }

  private static String text(Record record) {
    String value = record.hasValue() ? Utils.utf8(record.value()) : "tombstone";
    return "%s at %s: %s=%s"
        .formatted(record.offset(), record.timestamp(), Utils.utf8(record.key()), value);
  }

  private static FetchResponseData.PartitionData fetch(
      RawClient client, String topic, long offset, IsolationLevel isolation) throws IOException {
    var partition =
        new FetchRequestData.FetchPartition()
            .setFetchOffset(offset)
            .setPartitionMaxBytes(FETCH_BYTES);
    var request =
        new FetchRequestData()
            .setIsolationLevel(isolation.id())
            .setTopics(
                List.of(
                    new FetchRequestData.FetchTopic()
                        .setTopic(topic)
                        .setPartitions(List.of(partition))));
    var response =
        client
            .call(ApiKeys.FETCH, FETCH_VERSION, request, FetchResponseData.class)
            .responses()
            .getFirst()
            .partitions()
            .getFirst();
    if (response.errorCode() != Errors.NONE.code()) {
      throw new IOException(
          "a fetch from offset %s: %s".formatted(offset, Errors.forCode(response.errorCode())));
    }
    return response;
  }
}
