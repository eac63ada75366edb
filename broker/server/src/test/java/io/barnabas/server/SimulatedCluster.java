package io.barnabas.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.net.tls.TlsEngines;
import io.barnabas.net.tls.TlsNetwork;
import io.barnabas.quorum.QuorumMember;
import io.barnabas.quorum.simulated.SimulatedQuorum;
import io.barnabas.quorum.simulated.SimulatedQuorumOptions;
import io.barnabas.settings.NodeSettings;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedMachine;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import io.barnabas.world.simulated.filesystem.CrashMode;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;

/** Nodes 1, 2 and so on of a cluster, on the machines n1, n2 and so on of a simulated world. */
final class SimulatedCluster {
  static final String ID = "iyTk3ZqORyeKZjkWMZsPDg";

  static final String OTHER_ID = "c291cmNlLWNsdXN0ZXItMQ";
  private static final int OTHER_FIRST_ID = 11;
  private static final long MILLISECOND_NANOS = 1_000_000;
  private static final int PORT = 9092;
  private static final int QUORUM_PORT = 9093;
  private static final int NODE_PORT = 9094;

  private final SimulatedWorld world;
  private final SimulatedQuorum quorum;
  private final int firstId;
  private final int count;
  private final boolean ownListener;
  private final Map<String, String> inFile;
  private final Map<Integer, CompletableFuture<Node>> nodes = new HashMap<>();
  private final Map<Integer, NodeWatch> watches = new HashMap<>();
  private boolean refusesMetadata;

  /** For tests that need the world's disks or network; {@link #run} is for the others. */
  SimulatedCluster(SimulatedWorld world, int count) {
    this(world, count, false, Map.of());
  }

  SimulatedCluster(
      SimulatedWorld world, int count, boolean ownListener, Map<String, String> inFile) {
    this(world, 1, count, ownListener, inFile);
  }

  private SimulatedCluster(
      SimulatedWorld world,
      int firstId,
      int count,
      boolean ownListener,
      Map<String, String> inFile) {
    this.world = world;
    this.firstId = firstId;
    this.count = count;
    this.ownListener = ownListener;
    this.inFile = new HashMap<>(inFile);
    List<QuorumMember> voters = all().stream().map(SimulatedCluster::member).toList();
    quorum = new SimulatedQuorum(world, SimulatedQuorumOptions.defaults(), voters);
  }

  private static QuorumMember member(int id) {
    return new QuorumMember(id, new UUID(id, id), machine(id), QUORUM_PORT);
  }

  /** The part of a test that uses a started cluster. */
  interface Body {
    void run(SimulatedCluster cluster) throws Exception;
  }

  /** Starts all nodes in a world of their own, and runs a test there. */
  static void run(long seed, int count, Body body) {
    run(seed, count, Map.of(), body);
  }

  /** Runs a test with these settings in the nodes' files. {id} in a value is the node's id. */
  static void run(long seed, int count, Map<String, String> inFile, Body body) {
    run(seed, count, false, inFile, body);
  }

  /**
   * Runs a test with these settings in the nodes' files.
   *
   * @param ownListener whether nodes have a listener of their own, NODES
   */
  static void run(
      long seed, int count, boolean ownListener, Map<String, String> inFile, Body body) {
    SimulatedWorld world = new SimulatedWorld(seed, SimulationOptions.defaults());
    RunEnd end =
        world.run(
            () -> {
              SimulatedCluster cluster = new SimulatedCluster(world, count, ownListener, inFile);
              cluster.startAll();
              body.run(cluster);
            });
    assertThat(end).isEqualTo(RunEnd.FINISHED);
  }

  /** Starts a second cluster in the same world, with the nodes 11, 12 and so on. */
  SimulatedCluster startOther(int nodeCount, Map<String, String> settings) {
    SimulatedCluster other =
        new SimulatedCluster(world, OTHER_FIRST_ID, nodeCount, false, settings);
    other.startAll();
    return other;
  }

  String bootstrapServers() {
    return all().stream().map(id -> machine(id) + ":" + PORT).collect(Collectors.joining(","));
  }

  static String machine(int id) {
    return "n" + id;
  }

  SimulatedWorld world() {
    return world;
  }

  SimulatedQuorum quorum() {
    return quorum;
  }

  /** While true, the metadata cannot be changed, although a controller is active. */
  void refuseMetadata(boolean refuses) {
    refusesMetadata = refuses;
  }

  /** Changes a setting in the files of all nodes, which counts for those that start later. */
  void change(String setting, String value) {
    inFile.put(setting, value);
  }

  /** Begins to start or restart a node. A node beyond the initial ones is only a broker. */
  CompletableFuture<Node> begin(int id) {
    SimulatedMachine machine = world.machine(machine(id));
    if (machine.isCrashed()) {
      machine = world.restart(machine(id));
    }
    SimulatedMachine on = machine;
    CompletableFuture<Node> started = new CompletableFuture<>();
    nodes.put(id, started);
    NodeWatch watch = new NodeWatch();
    watches.put(id, watch);
    on.threads()
        .startPlatform(
            "start-" + id,
            () -> {
              try {
                started.complete(
                    Node.start(
                        on,
                        settings(id),
                        (w, settings, identity) ->
                            new QuorumFactory.Opened(
                                new RefusingQuorum(
                                    quorum.open(on, member(id)), () -> refusesMetadata),
                                firstId == 1 ? ID : OTHER_ID),
                        watch));
              } catch (Exception e) {
                started.completeExceptionally(e);
              }
            });
    return started;
  }

  private NodeSettings settings(int id) throws Exception {
    Map<String, String> settings = new TreeMap<>();
    settings.put("node.id", Integer.toString(id));
    String own = ownListener ? ",NODES://%s:" + NODE_PORT : "";
    settings.put(
        "listeners",
        "PLAINTEXT://:%s,CONTROLLER://:%s%s".formatted(PORT, QUORUM_PORT, own.formatted("")));
    settings.put(
        "advertised.listeners",
        "PLAINTEXT://%s:%s%s".formatted(machine(id), PORT, own.formatted(machine(id))));
    if (ownListener) {
      settings.put("inter.broker.listener.name", "NODES");
      settings.put(
          "listener.security.protocol.map",
          "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,NODES:PLAINTEXT");
    }
    settings.put("log.dirs", "/data");
    if (id >= firstId + count) {
      settings.put("process.roles", "broker");
      // Voters would connect to this address, if the quorum were not in memory.
      settings.put(
          "listeners",
          "PLAINTEXT://:%s,CONTROLLER://127.0.0.1:%s%s"
              .formatted(PORT, QUORUM_PORT, own.formatted("")));
    }
    settings.put(
        "controller.quorum.voters",
        all().stream()
            .map(each -> "%s@%s:%s".formatted(each, machine(each), QUORUM_PORT))
            .collect(Collectors.joining(",")));
    inFile.forEach(
        (name, value) -> settings.put(name, value.replace("{id}", Integer.toString(id))));
    return NodeCatalog.SETTINGS.parse(settings);
  }

  /** Starts all nodes, and waits until each knows that all have joined. */
  void startAll() {
    List<CompletableFuture<Node>> started = new ArrayList<>();
    for (int id : all()) {
      started.add(begin(id));
    }
    started.forEach(CompletableFuture::join);
    await("all take part", 10_000, () -> all().stream().allMatch(id -> takesPart(id)));
  }

  private List<Integer> all() {
    return IntStream.range(firstId, firstId + count).boxed().toList();
  }

  /** Whether all running nodes have a broker as unfenced. */
  boolean takesPart(int broker) {
    return running().stream()
        .allMatch(id -> image(id).broker(broker).filter(each -> !each.fenced()).isPresent());
  }

  /** Whether all other running nodes have a broker as fenced. */
  boolean isFenced(int broker) {
    return running().stream()
        .filter(id -> id != broker)
        .allMatch(id -> image(id).broker(broker).filter(each -> each.fenced()).isPresent());
  }

  private List<Integer> running() {
    return all().stream()
        .filter(id -> started(id).filter(CompletableFuture::isDone).isPresent())
        .toList();
  }

  private Optional<CompletableFuture<Node>> started(int id) {
    return Optional.ofNullable(nodes.get(id));
  }

  private Node node(int id) {
    return started(id).orElseThrow().join();
  }

  /** What a node's console reads. */
  NodeParts parts(int id) {
    return Optional.ofNullable(watches.get(id)).flatMap(NodeWatch::parts).orElseThrow();
  }

  ClusterImage image(int id) {
    return node(id).image();
  }

  /** The newest image among the running nodes. */
  ClusterImage newest() {
    return running().stream()
        .map(this::image)
        .max(Comparator.comparingLong(ClusterImage::version))
        .orElseThrow();
  }

  int controller() {
    OptionalInt[] leader = {OptionalInt.empty()};
    await(
        "a controller is active",
        10_000,
        () -> {
          leader[0] = quorum.leader();
          return leader[0].isPresent();
        });
    return leader[0].getAsInt();
  }

  /** Whether all running nodes have another active controller than this one. */
  boolean hasOtherController(int id) {
    return running().stream().noneMatch(each -> image(each).activeController().id() == id);
  }

  /** One of the nodes that is not the active controller. */
  int other() {
    int controller = controller();
    return all().stream().filter(id -> id != controller).findFirst().orElseThrow();
  }

  void crash(int id) {
    nodes.remove(id);
    world.machine(machine(id)).crash(CrashMode.LOSE_UNFORCED);
  }

  /** Ends a node without warning. Its machine goes on. */
  void kill(int id) {
    kill(id, CrashMode.LOSE_UNFORCED);
  }

  void kill(int id, CrashMode mode) {
    nodes.remove(id);
    world.machine(machine(id)).crash(mode);
    world.restart(machine(id));
  }

  /** Stops a node cleanly, and waits until it has stopped. */
  void stop(int id) {
    CompletableFuture<Void> stopped = new CompletableFuture<>();
    Node node = node(id);
    world
        .machine(machine(id))
        .threads()
        .startPlatform(
            "stop-" + id,
            () -> {
              node.close();
              stopped.complete(null);
            });
    stopped.join();
    nodes.remove(id);
  }

  /** Drops all messages between a node and the others, without closing connections. */
  void silence(int id) {
    others(id).forEach(each -> world.silence(machine(id), machine(each)));
  }

  void heal(int id) {
    others(id).forEach(each -> world.heal(machine(id), machine(each)));
  }

  private List<Integer> others(int id) {
    return all().stream().filter(each -> each != id).toList();
  }

  /** Waits for a condition. Returns the time that took, in milliseconds. */
  long await(String what, long limitMs, BooleanSupplier condition) {
    long begin = world.clock().nanoTime();
    while (!condition.getAsBoolean()) {
      if (world.clock().nanoTime() - begin > limitMs * MILLISECOND_NANOS) {
        throw new AssertionError("Not within %s ms: %s".formatted(limitMs, what));
      }
      world.threads().sleep(MILLISECOND_NANOS);
    }
    return (world.clock().nanoTime() - begin) / MILLISECOND_NANOS;
  }

  /** Creates a topic through the active controller. */
  Uuid createTopic(CreatableTopic topic) throws IOException {
    try (TestClient client = client(controller())) {
      return Requests.createTopic(client, topic);
    }
  }

  /** Creates a topic with this many partitions and replicas of each. */
  Uuid createTopic(String name, int partitions, int replicas) throws IOException {
    return createTopic(Requests.topic(name, partitions, replicas, Map.of()));
  }

  TestClient client(int id) throws IOException {
    return TestClient.connect(world, InetSocketAddress.createUnresolved(machine(id), PORT));
  }

  /** A client that connects as nodes do, to their own listener if they have one. */
  TestClient peer(int id) throws Exception {
    return TestClient.connect(world, InetSocketAddress.createUnresolved(machine(id), NODE_PORT));
  }

  /** The same client over TLS. */
  TestClient peer(int id, TlsEngines engines) throws Exception {
    return TestClient.connect(
        new TlsNetwork(world, engines), InetSocketAddress.createUnresolved(machine(id), NODE_PORT));
  }
}
