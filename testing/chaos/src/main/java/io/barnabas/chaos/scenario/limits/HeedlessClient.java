package io.barnabas.chaos.scenario.limits;

import io.barnabas.chaos.clients.Repeater;
import io.barnabas.harness.RawClient;
import io.barnabas.harness.RawSasl;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

/**
 * A client that ignores throttle times. On several connections it sends the same request as fast as
 * the node takes it, without waiting for responses. Other threads read and count the responses.
 */
final class HeedlessClient implements ThrottledClient {
  private static final int CONNECTIONS = 4;
  private static final int REQUEST_BYTES = 32 << 10;
  private static final int CORRELATION_ID = 7;
  private static final int TIMEOUT_MS = 60_000;

  /** The last version of Produce and of Fetch that names topics. */
  private static final short VERSION = 12;

  private final ApiKeys api;
  private final ByteBuffer frame;
  private final List<RawClient> connections = new ArrayList<>();
  private final List<Repeater> threads = new ArrayList<>();
  private final AtomicLong bytes = new AtomicLong();

  private HeedlessClient(ApiKeys api, ApiMessage request) {
    this.api = api;
    frame = RawClient.frame(api, VERSION, CORRELATION_ID, request);
  }

  static HeedlessClient writing(InetSocketAddress node, String user, TopicPartition partition)
      throws IOException {
    MemoryRecords records =
        MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(new byte[REQUEST_BYTES]));
    ProduceRequestData request =
        new ProduceRequestData().setAcks((short) -1).setTimeoutMs(TIMEOUT_MS);
    request
        .topicData()
        .add(
            new ProduceRequestData.TopicProduceData()
                .setName(partition.topic())
                .setPartitionData(
                    List.of(
                        new ProduceRequestData.PartitionProduceData()
                            .setIndex(partition.partition())
                            .setRecords(records))));
    return new HeedlessClient(ApiKeys.PRODUCE, request).begin(node, user);
  }

  static HeedlessClient reading(InetSocketAddress node, String user, TopicPartition partition)
      throws IOException {
    FetchRequestData.FetchPartition wanted =
        new FetchRequestData.FetchPartition()
            .setPartition(partition.partition())
            .setPartitionMaxBytes(REQUEST_BYTES);
    FetchRequestData request =
        new FetchRequestData()
            .setTopics(
                List.of(
                    new FetchRequestData.FetchTopic()
                        .setTopic(partition.topic())
                        .setPartitions(List.of(wanted))));
    return new HeedlessClient(ApiKeys.FETCH, request).begin(node, user);
  }

  private HeedlessClient begin(InetSocketAddress node, String user) throws IOException {
    for (int i = 0; i < CONNECTIONS; i++) {
      RawClient connection = RawClient.connect(node);
      connections.add(connection);
      RawSasl.plain(connection, user);
      threads.add(
          new Repeater(user + " sending", Duration.ZERO, () -> connection.sendBytes(frame)));
      threads.add(new Repeater(user + " receiving", Duration.ZERO, () -> receive(connection)));
    }
    return this;
  }

  private void receive(RawClient connection) throws IOException {
    ApiMessage response = connection.receive(api, VERSION, CORRELATION_ID);
    if (response instanceof FetchResponseData fetched) {
      FetchResponseData.PartitionData read = fetched.responses().getFirst().partitions().getFirst();
      check(read.errorCode());
      bytes.addAndGet(read.records().sizeInBytes());
    } else {
      ProduceResponseData produced = (ProduceResponseData) response;
      check(produced.responses().iterator().next().partitionResponses().getFirst().errorCode());
      bytes.addAndGet(REQUEST_BYTES);
    }
  }

  private void check(short error) throws IOException {
    if (error != Errors.NONE.code()) {
      throw new IOException(api + ": " + Errors.forCode(error));
    }
  }

  @Override
  public long bytes() {
    return bytes.get();
  }

  @Override
  public void finish() throws IOException, InterruptedException {
    threads.forEach(Repeater::abandon);
    for (RawClient connection : connections) {
      connection.close();
    }
    for (Repeater thread : threads) {
      thread.finish();
    }
  }
}
