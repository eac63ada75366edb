package io.barnabas.harness;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.barnabas.world.simulated.fixtures.FreePorts;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;

/**
 * Nodes on 127.0.0.1 that run Apache Kafka first, and then Barnabas with the same directories and
 * ports. Node n has {@code node-n} with its settings and its {@code data}, and a listener each
 * without authentication and with SCRAM. For one thread.
 */
public final class TakeoverCluster implements Closeable {
  /** Its last character has bits that an ID does not need, as in many compose files. */
  private static final String KRAFT_CLUSTER_ID = "takeover0cluster0id0Qk";

  /** For a Kafka whose speed does not matter. */
  public static final List<String> SMALL_JVM = OldKafka.JVM;

  private static final int COMMAND_SECONDS = 600;

  /**
   * What Kafka runs as.
   *
   * @param hasDynamicQuorum whether the controllers know each other by bootstrap servers, which
   *     needs Kafka 3.9
   * @param settings of every node; {@code {home}} in them is its directory
   */
  public record Layout(
      KafkaRelease release,
      int size,
      boolean hasDynamicQuorum,
      List<String> jvmOptions,
      Map<String, String> settings) {}

  private record Ports(int plain, int sasl, int controller) {}

  private final Layout layout;
  private final List<String> launcher;
  private final Path directory;
  private final Map<Integer, Ports> ports = new TreeMap<>();
  private final Map<Integer, BrokerProcess> nodes = new TreeMap<>();
  private final int zooKeeperPort = FreePorts.one();
  private Optional<ChildProcess> zooKeeper = Optional.empty();
  private int launches;

  /**
   * Writes the settings, and formats the directories.
   *
   * @param launcher of Barnabas
   * @param directory empty or absent
   */
  public TakeoverCluster(Layout layout, List<String> launcher, Path directory)
      throws IOException, InterruptedException {
    this.layout = layout;
    this.launcher = List.copyOf(launcher);
    this.directory = Files.createDirectories(directory).toAbsolutePath();
    for (int id = 1; id <= layout.size(); id++) {
      List<Integer> three = FreePorts.several(3);
      ports.put(id, new Ports(three.get(0), three.get(1), three.get(2)));
    }
    for (int id : ids()) {
      writeSettings(id);
    }
    if (!layout.release().hasZooKeeper()) {
      format();
    }
  }

  private void writeSettings(int id) throws IOException {
    Ports own = Objects.requireNonNull(ports.get(id));
    Map<String, String> all = new TreeMap<>();
    String listeners =
        "PLAINTEXT://127.0.0.1:%s,SASL_PLAINTEXT://127.0.0.1:%s".formatted(own.plain(), own.sasl());
    all.put("log.dirs", data(id).toString());
    all.put("sasl.enabled.mechanisms", ClientAccess.SCRAM);
    all.put(
        "listener.name.sasl_plaintext.scram-sha-512.sasl.jaas.config",
        ClientAccess.scramJaas("node"));
    all.put("group.initial.rebalance.delay.ms", "0");
    for (String topic :
        List.of("offsets.topic", "transaction.state.log", "share.coordinator.state.topic")) {
      all.put(topic + ".replication.factor", Integer.toString(layout.size()));
      all.put(topic + ".num.partitions", "1");
    }
    all.put("transaction.state.log.min.isr", "1");
    all.put("share.coordinator.state.topic.min.isr", "1");
    if (layout.release().hasZooKeeper()) {
      all.put("broker.id", Integer.toString(id));
      all.put("zookeeper.connect", "127.0.0.1:%s/kafka".formatted(zooKeeperPort));
      all.put("zookeeper.connection.timeout.ms", "60000");
    } else {
      listeners += ",CONTROLLER://127.0.0.1:" + own.controller();
      all.put("node.id", Integer.toString(id));
      all.put("process.roles", "broker,controller");
      all.put("controller.listener.names", "CONTROLLER");
      all.put(
          "listener.security.protocol.map",
          "PLAINTEXT:PLAINTEXT,SASL_PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT");
      if (layout.hasDynamicQuorum()) {
        all.put(
            "controller.quorum.bootstrap.servers",
            each((_, its) -> "127.0.0.1:" + its.controller()));
      } else {
        all.put("controller.quorum.voters", voters());
      }
    }
    all.put("listeners", listeners);
    layout
        .settings()
        .forEach((name, value) -> all.put(name, value.replace("{home}", home(id).toString())));
    List<String> lines = new ArrayList<>();
    all.forEach((name, value) -> lines.add(name + "=" + value));
    Files.createDirectories(home(id));
    Files.write(home(id).resolve("server.properties"), lines);
    if (layout.release().hasZooKeeper() && layout.size() > 1) {
      lines.add("controller.quorum.voters=" + voters());
    }
    Files.write(settings(id), lines);
  }

  private String each(BiFunction<Integer, Ports, String> text) {
    return ports.entrySet().stream()
        .map(node -> text.apply(node.getKey(), node.getValue()))
        .collect(Collectors.joining(","));
  }

  private String voters() {
    return each((id, its) -> id + "@127.0.0.1:" + its.controller());
  }

  private void format() throws IOException, InterruptedException {
    String controllers =
        each((id, its) -> "%s@127.0.0.1:%s:%s".formatted(id, its.controller(), Uuid.randomUuid()));
    for (int id : ids()) {
      List<String> arguments =
          new ArrayList<>(
              List.of(
                  "format",
                  "-t",
                  KRAFT_CLUSTER_ID,
                  "-c",
                  home(id).resolve("server.properties").toString()));
      if (layout.hasDynamicQuorum()) {
        arguments.addAll(List.of("--initial-controllers", controllers));
      }
      succeeded(
          JavaProcess.run(
              layout.release().classPath(),
              "kafka.tools.StorageTool",
              arguments,
              home(id).resolve("format.log").toFile()));
    }
  }

  public List<Integer> ids() {
    return List.copyOf(ports.keySet());
  }

  public Path home(int id) {
    return directory.resolve("node-" + id);
  }

  public Path data(int id) {
    return home(id).resolve("data");
  }

  /** Kafka's file, with the voters added for a cluster that had ZooKeeper. */
  public Path settings(int id) {
    return home(id).resolve("barnabas.properties");
  }

  public Path zooKeeperData() {
    return directory.resolve("zookeeper");
  }

  public Path planFile() {
    return directory.resolve("takeover.plan");
  }

  public ClientAccess clients() {
    return ClientAccess.open(each((_, its) -> "127.0.0.1:" + its.plain()));
  }

  /** The listeners with SCRAM. */
  public String saslServers() {
    return each((_, its) -> "127.0.0.1:" + its.sasl());
  }

  /** The process that was launched last for a node. */
  public BrokerProcess node(int id) {
    return Objects.requireNonNull(nodes.get(id), "a node that has been launched");
  }

  /** Launches Kafka on a node, and ZooKeeper if that is needed, without waiting. */
  public BrokerProcess launchKafka(int id) throws IOException, InterruptedException {
    KafkaRelease release = layout.release();
    if (release.hasZooKeeper() && zooKeeper.isEmpty()) {
      zooKeeper = Optional.of(OldKafka.zooKeeper(release.classPath(), directory, zooKeeperPort));
    }
    return launch(
        id,
        JavaProcess.command(
            layout.jvmOptions(),
            release.classPath(),
            "kafka.Kafka",
            List.of(home(id).resolve("server.properties").toString())),
        release.hasZooKeeper()
            ? "[KafkaServer id=%s] started".formatted(id)
            : BrokerProcess.KAFKA_READY);
  }

  /** Launches Barnabas on a node, without waiting. */
  public BrokerProcess launchBarnabas(int id, String... options) throws IOException {
    List<String> command = new ArrayList<>(launcher);
    command.add("start");
    command.addAll(List.of(options));
    command.add(settings(id).toString());
    return launch(id, command, BrokerProcess.BARNABAS_READY);
  }

  private BrokerProcess launch(int id, List<String> command, String readyMark) throws IOException {
    Path output = Files.createDirectories(home(id).resolve("run-" + ++launches));
    var address =
        new InetSocketAddress(
            InetAddress.getLoopbackAddress(), Objects.requireNonNull(ports.get(id)).plain());
    Optional.ofNullable(nodes.get(id)).ifPresent(BrokerProcess::close);
    nodes.put(id, BrokerProcess.launched(address, output, command, readyMark));
    return node(id);
  }

  public void startKafka(List<Integer> some) throws IOException, InterruptedException {
    for (int id : some) {
      launchKafka(id);
    }
    awaitReady(some);
  }

  public void startBarnabas(List<Integer> some) throws IOException, InterruptedException {
    for (int id : some) {
      launchBarnabas(id);
    }
    awaitReady(some);
  }

  /** Waits for the nodes as they were launched last. */
  public void awaitReady(List<Integer> some) throws IOException, InterruptedException {
    for (int id : some) {
      node(id).awaitReady();
    }
  }

  /**
   * Stops one node after the other, the highest first, and then ZooKeeper. KRaft's last controller
   * has no quorum, and waits for one for up to five minutes unless {@code
   * controlled.shutdown.enable} is false; it is killed after one.
   */
  public void stopInTurn() throws IOException, InterruptedException {
    for (int id : ids().reversed()) {
      node(id).stop();
    }
    stopZooKeeper();
  }

  /** Kills all nodes, and then ZooKeeper. */
  public void killAll() throws IOException, InterruptedException {
    for (int id : ids()) {
      node(id).kill();
    }
    stopZooKeeper();
  }

  /** A killed broker stays registered until its session has expired. */
  private void stopZooKeeper() throws IOException, InterruptedException {
    if (zooKeeper.isPresent()) {
      Until.holds("ZooKeeper has no broker", () -> ephemerals().contains("Ephemerals (0)"));
    }
    killZooKeeper();
  }

  private String ephemerals() throws IOException {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), zooKeeperPort)) {
      socket.getOutputStream().write("dump".getBytes(US_ASCII));
      return new String(socket.getInputStream().readAllBytes(), US_ASCII);
    }
  }

  private void killZooKeeper() {
    zooKeeper.ifPresent(ChildProcess::close);
    zooKeeper = Optional.empty();
  }

  /** Runs a command of Barnabas, whatever its exit code. */
  public JavaProcess.Result command(List<String> arguments)
      throws IOException, InterruptedException {
    List<String> command = Stream.concat(launcher.stream(), arguments.stream()).toList();
    return JavaProcess.run(command, COMMAND_SECONDS, directory.resolve("command.log").toFile());
  }

  /** Runs a step of {@code barnabas takeover} on a node, whatever its exit code. */
  public JavaProcess.Result takeover(String step, int id, String... options)
      throws IOException, InterruptedException {
    List<String> arguments = new ArrayList<>(List.of("takeover", step, settings(id).toString()));
    if (step.equals("plan") || step.equals("apply")) {
      arguments.addAll(List.of("--plan", planFile().toString()));
    }
    if ((step.equals("check") || step.equals("plan")) && layout.release().hasZooKeeper()) {
      arguments.addAll(List.of("--zookeeper-data", zooKeeperData().toString()));
    }
    arguments.addAll(List.of(options));
    return command(arguments);
  }

  /** Makes the plan on a node, from the metadata of all. Returns the command's output. */
  public String plan(int id) throws IOException, InterruptedException {
    String[] copies =
        ids().stream()
            .filter(other -> other != id && !layout.release().hasZooKeeper())
            .flatMap(other -> Stream.of("--controller-data", data(other).toString()))
            .toArray(String[]::new);
    return succeeded(takeover("plan", id, copies));
  }

  /** Plans, applies on all nodes, and starts Barnabas there. */
  public void takeOver() throws IOException, InterruptedException {
    plan(1);
    for (int id : ids()) {
      succeeded(takeover("apply", id));
    }
    startBarnabas(ids());
  }

  /** The output of a command whose exit code must be 0. */
  public static String succeeded(JavaProcess.Result result) throws IOException {
    if (result.exitCode() != 0) {
      throw new IOException(
          "a command ended with %s: %s".formatted(result.exitCode(), result.output()));
    }
    return result.output();
  }

  /** Kills what still runs. */
  @Override
  public void close() {
    for (BrokerProcess node : nodes.values()) {
      ProcessHandle.of(node.pid())
          .filter(_ -> node.isAlive())
          .ifPresent(ProcessHandle::destroyForcibly);
      node.close();
    }
    killZooKeeper();
  }
}
