package io.barnabas.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.api.StartupException;
import io.barnabas.metadata.topic.CreateTopics;
import io.barnabas.metadata.topic.PartitionQuota;
import io.barnabas.metadata.topic.TopicDefaults;
import io.barnabas.quorum.QuorumMember;
import io.barnabas.quorum.simulated.SimulatedQuorum;
import io.barnabas.quorum.simulated.SimulatedQuorumOptions;
import io.barnabas.server.Node;
import io.barnabas.server.NodeParts;
import io.barnabas.server.NodeWatch;
import io.barnabas.server.QuorumFactory;
import io.barnabas.settings.NodeSettings;
import io.barnabas.world.Connection;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedMachine;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import io.barnabas.world.simulated.fixtures.Page;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;

/** A node with its console in the simulated world. Its quorum opens only when the test says so. */
record StartedNode(
    SimulatedWorld world,
    int id,
    SimulatedMachine machine,
    NodeWatch watch,
    CompletableFuture<Void> quorum,
    CompletableFuture<Node> node) {
  /** The id of the topic of {@link #newTopic}. */
  static final Uuid TOPIC_ID = new Uuid(1, 7);

  private static final String CLUSTER_ID = "iyTk3ZqORyeKZjkWMZsPDg";
  private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);

  interface Body {
    void run(StartedNode node) throws Exception;
  }

  /** Runs a test with a standalone node. */
  static void run(long seed, Body body) {
    run(seed, Map.of(), body);
  }

  /** Runs a test with a standalone node that has more settings. */
  static void run(long seed, Map<String, String> more, Body body) {
    SimulatedWorld world = new SimulatedWorld(seed, SimulationOptions.defaults());
    assertThat(world.run(() -> run(world, quorumOf(world, 1), 1, more, body)))
        .isEqualTo(RunEnd.FINISHED);
  }

  /** A quorum of the nodes from 1 on. */
  static SimulatedQuorum quorumOf(SimulatedWorld world, int voters) {
    return new SimulatedQuorum(
        world,
        SimulatedQuorumOptions.defaults(),
        IntStream.rangeClosed(1, voters).mapToObj(StartedNode::member).toList());
  }

  /** Starts a node, runs the body and stops the node. */
  static void run(
      SimulatedWorld world, SimulatedQuorum all, int id, Map<String, String> more, Body body)
      throws Exception {
    SimulatedMachine machine = world.machine("n" + id);
    NodeSettings settings = settings(id, more);
    StartedNode started =
        new StartedNode(
            world,
            id,
            machine,
            new NodeWatch(),
            new CompletableFuture<>(),
            new CompletableFuture<>());
    try (Console _ = Console.start(machine, settings, started.watch())) {
      machine.threads().startPlatform("start", () -> started.start(settings, all));
      body.run(started);
      started.quorum().complete(null);
      started.node().join().close();
    }
  }

  private void start(NodeSettings settings, SimulatedQuorum all) {
    QuorumFactory quorums =
        (w, s, identity) -> {
          quorum.join();
          return new QuorumFactory.Opened(all.open(machine, member(id)), CLUSTER_ID);
        };
    try {
      node.complete(Node.start(machine, settings, quorums, watch));
    } catch (StartupException e) {
      node.completeExceptionally(e);
    }
  }

  private static QuorumMember member(int id) {
    return new QuorumMember(id, new UUID(1, id), "n" + id, 9093);
  }

  private static NodeSettings settings(int id, Map<String, String> more) throws Exception {
    Map<String, String> all = new TreeMap<>();
    all.put("node.id", String.valueOf(id));
    all.put("listeners", "PLAINTEXT://:9092,CONTROLLER://:9093");
    all.put("advertised.listeners", "PLAINTEXT://n" + id + ":9092");
    all.put("controller.quorum.voters", "1@n1:9093");
    all.put("log.dirs", "/data");
    all.put("http.listener", "http://:9404");
    all.putAll(more);
    return ConsoleSettings.CATALOG.parse(all);
  }

  /** Creates the topic "t" with one partition and one replica. */
  static CreateTopics newTopic() {
    return new CreateTopics(
        List.of(new CreateTopics.NewTopic("t", 1, 1, List.of(), Map.of())),
        false,
        new TopicDefaults(1, 1, Map.of()),
        () -> TOPIC_ID,
        PartitionQuota.UNLIMITED);
  }

  /** One record for the topic of {@link #newTopic}, with acks=all. */
  static ProduceRequestData produce(int partition) {
    MemoryRecords records =
        MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(new byte[1]));
    ProduceRequestData request = new ProduceRequestData().setAcks((short) -1).setTimeoutMs(5_000);
    request
        .topicData()
        .add(
            new TopicProduceData()
                .setTopicId(TOPIC_ID)
                .setPartitionData(
                    List.of(new PartitionProduceData().setIndex(partition).setRecords(records))));
    return request;
  }

  Page get(String path) throws Exception {
    return Page.get(world, InetSocketAddress.createUnresolved("n" + id, 9404), path);
  }

  /** The values of the metrics, by name and labels. Fails if the page has one twice. */
  Map<String, String> samples() throws Exception {
    return get("/metrics")
        .body()
        .lines()
        .filter(line -> !line.startsWith("#"))
        .collect(
            Collectors.toMap(
                line -> line.substring(0, line.lastIndexOf(' ')),
                line -> line.substring(line.lastIndexOf(' ') + 1)));
  }

  /** The value of one sample. Fails if the page lacks it. */
  double value(String sample) throws Exception {
    Map<String, String> page = samples();
    assertThat(page).containsKey(sample);
    return Double.parseDouble(page.getOrDefault(sample, ""));
  }

  Connection connect() throws Exception {
    return world
        .network()
        .connect(InetSocketAddress.createUnresolved("n" + id, 9092), SECOND_NANOS);
  }

  /** Writes a request in its newest version as the client "c". */
  static void write(Connection connection, ApiMessage request) throws Exception {
    ApiKeys api = ApiKeys.forId(request.apiKey());
    RequestHeader header = new RequestHeader(api, api.latestVersion(false), "c", 1);
    ByteBuffer bytes =
        RequestUtils.serialize(header.data(), header.headerVersion(), request, header.apiVersion());
    connection.write(ByteBuffer.allocate(Integer.BYTES).putInt(0, bytes.remaining()));
    connection.write(bytes);
  }

  /** Sends a request on a connection of its own, and waits for the response. */
  void send(ApiMessage request) throws Exception {
    try (Connection connection = connect()) {
      write(connection, request);
      assertThat(connection.read(ByteBuffer.allocate(Integer.BYTES))).isPositive();
    }
  }

  /** Lets simulated time pass. */
  void pass(int seconds) {
    world.threads().sleep(seconds * SECOND_NANOS);
  }

  NodeParts parts() {
    return watch.parts().orElseThrow();
  }

  /** Waits until the node is ready. */
  void complete() throws Exception {
    quorum.complete(null);
    assertThat(node.join().awaitReady()).isTrue();
  }
}
