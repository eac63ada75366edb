package io.barnabas.conformance;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.harness.RawClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.GetTelemetrySubscriptionsRequestData;
import org.apache.kafka.common.message.GetTelemetrySubscriptionsResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.PushTelemetryRequestData;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.RequestUtils;

/** Loads for the shares that running work fills. None needs a full node to accept a producer. */
record HeapLoads(SmallNode small) {
  private static final String COMPACTED = "compacted";
  private static final String EXPORTED = "exported";

  /** Their map takes more than the reserved part of 128 MiB. */
  private static final int KEYS = 130_000;

  private static final int KEYS_PER_BATCH = 10_000;

  /** Creates topics and configs, while the node has capacity. */
  void prepare() throws Exception {
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", small.node.bootstrapServers()))) {
      NewTopic compacted =
          new NewTopic(COMPACTED, 1, (short) 1)
              .configs(Map.of("cleanup.policy", "compact", "segment.ms", "60000"));
      admin.createTopics(List.of(compacted, new NewTopic(EXPORTED, 1, (short) 1))).all().get();
      admin
          .incrementalAlterConfigs(
              Map.of(
                  new ConfigResource(ConfigResource.Type.BROKER, ""),
                  List.of(
                      set("log.cleaner.io.max.bytes.per.second", "2000"),
                      set("log.cleaner.backoff.ms", "500")),
                  new ConfigResource(ConfigResource.Type.TOPIC, LongRequests.TOPIC),
                  List.of(set("index.interval.bytes", "1")),
                  new ConfigResource(ConfigResource.Type.CLIENT_METRICS, "all"),
                  List.of(set("metrics", "*"))))
          .all()
          .get();
    }
    for (int i = 0; i < 100; i++) {
      write(EXPORTED, new SimpleRecord(System.currentTimeMillis(), new byte[100_000]));
    }
  }

  static AlterConfigOp set(String name, String value) {
    return new AlterConfigOp(new ConfigEntry(name, value), AlterConfigOp.OpType.SET);
  }

  void write(String topic, SimpleRecord... records) throws IOException {
    var data = new ProduceRequestData.TopicProduceData().setName(topic);
    MemoryRecords batch = MemoryRecords.withRecords(Compression.NONE, records);
    data.partitionData().add(new ProduceRequestData.PartitionProduceData().setRecords(batch));
    ProduceRequestData request = new ProduceRequestData().setAcks((short) 1).setTimeoutMs(60_000);
    request.topicData().add(data);
    assertThat(small.errors(request)).isEmpty();
  }

  /** The slow cleaner keeps its map for many minutes. */
  void startCompaction() throws IOException {
    long nowMs = System.currentTimeMillis();
    for (int first = 0; first < KEYS; first += KEYS_PER_BATCH) {
      write(
          COMPACTED,
          IntStream.range(first, first + KEYS_PER_BATCH)
              .mapToObj(key -> keyed(nowMs, key))
              .toArray(SimpleRecord[]::new));
    }
    write(COMPACTED, keyed(nowMs + 120_000, 0));
  }

  private static SimpleRecord keyed(long timestampMs, int key) {
    return new SimpleRecord(timestampMs, Integer.toString(key).getBytes(US_ASCII), new byte[1]);
  }

  /** Adds an index entry to each partition. */
  void growIndexes() throws IOException {
    assertThat(small.errors(LongRequests.produce(null, Requests.batch("v")))).isEmpty();
  }

  /** As a new client. */
  void pushMetrics() throws IOException {
    var given =
        (GetTelemetrySubscriptionsResponseData)
            small.call(new GetTelemetrySubscriptionsRequestData());
    byte[] oneEmptyResource = {0x0a, 0};
    ApiMessage push =
        new PushTelemetryRequestData()
            .setClientInstanceId(given.clientInstanceId())
            .setSubscriptionId(given.subscriptionId())
            .setMetrics(ByteBuffer.wrap(oneEmptyResource));
    assertThat(small.errors(push)).isEmpty();
  }

  /** The ids alone are larger than the table of clients. */
  void nameClients() throws IOException {
    try (RawClient client = RawClient.connect(small.node.address())) {
      for (int i = 0; i < 3_000; i++) {
        RequestHeaderData header =
            new RequestHeaderData()
                .setRequestApiKey(ApiKeys.API_VERSIONS.id)
                .setClientId(i + "c".repeat(500));
        ByteBuffer request =
            RequestUtils.serialize(header, (short) 1, new ApiVersionsRequestData(), (short) 0);
        int bytes = request.remaining();
        client.sendBytes(
            ByteBuffer.allocate(Integer.BYTES + bytes).putInt(bytes).put(request).flip());
        assertThat(client.receiveFrame()).isPresent();
      }
    }
  }

  /** The node parses the request up to its limit, and closes the connection. */
  void sendTooLong(ApiMessage request) throws IOException {
    ApiKeys api = ApiKeys.forId(request.apiKey());
    try (RawClient client = RawClient.connect(small.node.address())) {
      client.send(api, SmallNode.version(api), request);
      assertThat(client.receiveFrame()).as("the response to " + api).isEmpty();
    }
  }

  /** The export keeps its heap while its client reads nothing, for half a minute. */
  Socket startExport() throws IOException {
    Socket socket = new Socket();
    socket.setReceiveBufferSize(4_096);
    socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), small.consolePort));
    String request =
        """
        GET /api/v1/topics/%s/records/export HTTP/1.1\r
        Host: 127.0.0.1:%s\r
        X-Barnabas-Request: 1\r
        \r
        """
            .formatted(EXPORTED, small.consolePort);
    socket.getOutputStream().write(request.getBytes(US_ASCII));
    assertThat(new String(socket.getInputStream().readNBytes(12), US_ASCII)).endsWith(" 200");
    return socket;
  }
}
