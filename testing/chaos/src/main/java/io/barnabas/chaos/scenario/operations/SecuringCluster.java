package io.barnabas.chaos.scenario.operations;

import io.barnabas.chaos.scenario.Report;
import io.barnabas.chaos.scenario.Testbed;
import io.barnabas.chaos.scenario.cluster.LoggedErrors;
import io.barnabas.harness.BrokerProcess;
import io.barnabas.harness.ClientAccess;
import io.barnabas.harness.ClusterProcess;
import io.barnabas.harness.TlsStores;
import io.barnabas.harness.Until;
import io.barnabas.world.simulated.fixtures.FreePorts;
import java.io.IOException;
import java.io.Reader;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Three nodes that begin open, and what an operator does to them in
 * docs/operating/secure-running-cluster.md, "Secure a running cluster". For one thread.
 */
final class SecuringCluster implements AutoCloseable {
  static final int NODES = 3;
  static final String ADMIN = "admin";

  private static final String TLS_MODE = "controller.quorum.tls.mode";
  private static final int LIMIT_SECONDS = 60;

  private final Testbed bed;
  private final Report report;
  private final TlsStores keys;
  private final ClusterProcess nodes;
  private final List<Integer> securedPorts = FreePorts.several(NODES);

  /** How the operator's commands reach the cluster. */
  private ClientAccess operator;

  private SecuringCluster(Testbed bed, Report report, TlsStores keys, ClusterProcess nodes) {
    this.bed = bed;
    this.report = report;
    this.keys = keys;
    this.nodes = nodes;
    operator = open();
  }

  static SecuringCluster start(Testbed bed, Report report) throws Exception {
    TlsStores keys = TlsStores.create(bed.directory().resolve("keys"));
    Map<String, String> settings =
        Map.of("group.initial.rebalance.delay.ms", "0", "offsets.topic.num.partitions", "3");
    return new SecuringCluster(bed, report, keys, bed.startCluster(NODES, settings));
  }

  ClusterProcess nodes() {
    return nodes;
  }

  TlsStores keys() {
    return keys;
  }

  int securedPort(int id) {
    return securedPorts.get(id - 1);
  }

  ClientAccess open() {
    return ClientAccess.open(nodes.bootstrapServers());
  }

  ClientAccess secured(String user) {
    return secured(user, ClientAccess.passwordOf(user));
  }

  ClientAccess secured(String user, String password) {
    String servers =
        securedPorts.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(","));
    return ClientAccess.withLogin(servers, ClientAccess.SCRAM, user, password).overTls(keys);
  }

  /** Step 1: the new listener beside the old one. */
  void addListener(int id, Properties settings) {
    settings.putAll(keys.showing());
    settings.putAll(keys.trusting());
    settings.put("sasl.enabled.mechanisms", ClientAccess.SCRAM);
    settings.put("sasl.mechanism.inter.broker.protocol", ClientAccess.SCRAM);
    settings.put(
        "listener.name.clients.scram-sha-512.sasl.jaas.config", ClientAccess.scramJaas(ADMIN));
    settings.put(
        "listeners", "PLAINTEXT://" + nodes.node(id).bootstrapServers() + "," + newListeners(id));
    settings.put(
        "listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,CLIENTS:SASL_SSL,CONTROLLER:SSL");
    settings.put(TLS_MODE, "allowed");
    settings.put("inter.broker.listener.name", "PLAINTEXT");
    settings.put(
        "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
    settings.put("super.users", "User:admin;User:ANONYMOUS");
  }

  /** Step 2: the nodes move. */
  void moveNode(Properties settings) {
    settings.put("inter.broker.listener.name", "CLIENTS");
    settings.put(TLS_MODE, "preferred");
  }

  /** Step 3: the old ways close. */
  void closeOldWays(int id, Properties settings) {
    settings.put("listeners", newListeners(id));
    settings.put("super.users", "User:admin");
    settings.remove(TLS_MODE);
  }

  private String newListeners(int id) {
    return "CLIENTS://127.0.0.1:%s,CONTROLLER://127.0.0.1:%s"
        .formatted(securedPort(id), nodes.quorumPort(id));
  }

  /** One step's change of a node's settings. */
  interface Edit {
    void apply(int id, Properties settings);
  }

  /** Restarts a node with changed settings, and returns when it leads its partitions again. */
  void restart(int id, Edit edit) throws IOException, InterruptedException {
    BrokerProcess node = nodes.node(id);
    Path file = node.dataDirectory().resolveSibling("node.properties");
    Properties settings = new Properties();
    try (Reader text = Files.newBufferedReader(file)) {
      settings.load(text);
    }
    edit.apply(id, settings);
    write(settings, file);
    if (!node.stop(LIMIT_SECONDS)) {
      report.complain("node %s did not stop within %s s".formatted(id, LIMIT_SECONDS));
    }
    checkOutput(id);
    node.restart();
    Until.holds("cluster status names no problem", () -> run("", "cluster status") == 0);
    command("", "cluster elect-leaders");
  }

  void checkOutput(int id) throws IOException {
    LoggedErrors.of(nodes.node(id)).forEach(line -> report.complain("node " + id + ": " + line));
  }

  /** The operator's commands use the new listener from now on. */
  void moveOperator() {
    operator = secured(ADMIN);
  }

  void createUser(String user) throws IOException, InterruptedException {
    command(ClientAccess.passwordOf(user) + "\n", "users create " + user);
  }

  /** Runs a command of the launcher that must succeed. */
  void command(String input, String words) throws IOException, InterruptedException {
    if (run(input, words) != 0) {
      throw new IOException(words + ": " + Files.readString(commandOutput()));
    }
  }

  private int run(String input, String words) throws IOException, InterruptedException {
    Path config = bed.directory().resolve("operator.properties");
    Properties settings = new Properties();
    settings.putAll(operator.settings());
    write(settings, config);
    // An operator has another machine. Here each command's JVM would take a core for seconds.
    List<String> command = new ArrayList<>(List.of("nice"));
    command.addAll(bed.launcher());
    command.addAll(List.of(words.split(" ", -1)));
    command.addAll(List.of("--client-config", config.toString()));
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .redirectInput(Files.writeString(bed.directory().resolve("input"), input).toFile())
            .redirectErrorStream(true)
            .redirectOutput(commandOutput().toFile());
    builder.environment().put("BARNABAS_BOOTSTRAP", settings.getProperty("bootstrap.servers"));
    Process process = builder.start();
    if (!process.waitFor(LIMIT_SECONDS, TimeUnit.SECONDS)) {
      process.destroyForcibly();
      throw new IOException(words + " did not end within " + LIMIT_SECONDS + " s");
    }
    return process.exitValue();
  }

  private Path commandOutput() {
    return bed.directory().resolve("command.log");
  }

  private static void write(Properties settings, Path file) throws IOException {
    try (Writer text = Files.newBufferedWriter(file)) {
      settings.store(text, null);
    }
  }

  @Override
  public void close() {
    nodes.close();
  }
}
