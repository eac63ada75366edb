package io.barnabas.testkit;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A Barnabas cluster on 127.0.0.1, with one child process for each node.
 *
 * <pre>{@code
 * try (var cluster = TestCluster.start(3)) {
 *   cluster.createTopic("orders", 1);
 *   var service = new OrderService(cluster.bootstrapServers());
 *   cluster.leader("orders", 0).kill();
 *   ...
 * }
 * }</pre>
 *
 * <p>Methods return when their effect is visible on all reachable nodes. Otherwise they throw a
 * {@link TestClusterException} after the {@linkplain Builder#timeout timeout}. Thread-safe.
 */
public final class TestCluster implements AutoCloseable {
  private static final int MAX_NODES = 5;
  private static final Duration START_TIMEOUT = Duration.ofMinutes(2);
  private static final Duration EXPLAIN_TIMEOUT = Duration.ofSeconds(30);
  private static final Pattern CREATED_TOPIC = Pattern.compile("(?m)^Create the topic (\\S+)$");

  private final Installation installation;
  private final Workspace workspace;
  private final ClientSecurity security;
  private final Duration timeout;
  private final Ports ports = new Ports();
  private final FaultHistory history = new FaultHistory();
  private final List<TestNode> nodes = new CopyOnWriteArrayList<>();

  private TestCluster(Builder builder) throws IOException {
    installation = Installation.find();
    security = new ClientSecurity(builder.nodes, builder.passwords, builder.hasTls);
    timeout = builder.timeout;
    workspace = new Workspace(Files.createTempDirectory("barnabas-testkit-"));
  }

  /** Starts a cluster of 1 to 5 nodes, and returns when it serves clients. */
  public static TestCluster start(int nodes) {
    return builder().nodes(nodes).start();
  }

  /** Returns a builder for a cluster with topics, settings, TLS or SASL. */
  public static Builder builder() {
    return new Builder();
  }

  private void launch(Builder builder) throws IOException, GeneralSecurityException {
    if (builder.hasTls) {
      security.makeCertificate(installation, workspace);
    }
    Map<String, String> settings = new HashMap<>(security.ofNodes());
    settings.putAll(builder.settings);
    AotCache cache = new AotCache(installation, builder.nodes);
    cache.prepare();
    for (Layout.Member member :
        Layout.write(
            workspace.directory(), builder.nodes, ports, settings, builder.hasSchemaRegistry)) {
      List<String> command =
          installation.java(
              workspace,
              cache.jvmOptions(),
              "io.barnabas.testkit.node.NodeMain",
              member.settings().toString());
      nodes.add(new TestNode(this, workspace, history, member, command));
    }
    ClientClasses.preload();
    awaitJoined(nodes);
    builder.topics.forEach(this::createTopic);
    builder.files.forEach(this::apply);
  }

  /** The value for {@code bootstrap.servers}. */
  public String bootstrapServers() {
    return nodes.stream().map(TestNode::address).collect(Collectors.joining(","));
  }

  /** The value for {@code schema.registry.url}, with one URL for each node. It has no TLS. */
  public String schemaRegistryUrl() {
    return registryUrls()
        .orElseThrow(() -> new IllegalStateException("Start the cluster with schemaRegistry."));
  }

  private Optional<String> registryUrls() {
    return nodes.stream()
        .flatMap(node -> node.member().schemaRegistry().stream())
        .reduce((some, next) -> some + "," + next);
  }

  /** The settings of Confluent's serializers; none if the cluster has no registry. */
  private Map<String, String> serializerConfig(Optional<String> user) {
    Map<String, String> config = new HashMap<>();
    Optional<String> urls = registryUrls();
    if (urls.isPresent()) {
      config.put("schema.registry.url", urls.get());
      user.ifPresent(name -> config.putAll(security.ofSerializers(name)));
    }
    return config;
  }

  /**
   * A new, mutable map with the settings that a client needs to connect, also for TLS, SASL and the
   * schema registry.
   */
  public Map<String, Object> clientConfig() {
    Map<String, Object> config = new HashMap<>(security.ofClients());
    config.put("bootstrap.servers", bootstrapServers());
    config.putAll(serializerConfig(security.firstUser()));
    return config;
  }

  /**
   * Returns a new, mutable map with the settings that a client needs to connect as the given
   * {@linkplain Builder#user user}.
   */
  public Map<String, Object> clientConfig(String user) {
    Map<String, Object> config = clientConfig();
    config.put("sasl.jaas.config", security.login(user));
    config.putAll(serializerConfig(Optional.of(user)));
    return config;
  }

  /** The properties that point Spring Boot at this cluster. {@link BarnabasTest} sets them. */
  public Map<String, String> springProperties() {
    Map<String, String> properties = new TreeMap<>();
    properties.put("spring.kafka.bootstrap-servers", bootstrapServers());
    properties.put("spring.embedded.kafka.brokers", bootstrapServers());
    security
        .ofClients()
        .forEach((name, value) -> properties.put("spring.kafka.properties." + name, value));
    serializerConfig(security.firstUser())
        .forEach((name, value) -> properties.put("spring.kafka.properties." + name, value));
    properties.put(
        "spring.kafka.security.protocol",
        String.valueOf(security.ofClients().get("security.protocol")));
    return properties;
  }

  /** All nodes by id, including those that are down. */
  public List<TestNode> nodes() {
    return List.copyOf(nodes);
  }

  /** The node with an id, from 1. */
  public TestNode node(int id) {
    if (id < 1 || id > nodes.size()) {
      throw new IllegalArgumentException(
          "Node ids are 1 to %s, not %s.".formatted(nodes.size(), id));
    }
    return nodes.get(id - 1);
  }

  /** Creates a topic with up to three replicas. */
  public void createTopic(String name, int partitions) {
    createTopic(name, partitions, Map.of());
  }

  /** Creates a topic with settings of its own, such as {@code cleanup.policy}. */
  public void createTopic(String name, int partitions, Map<String, String> settings) {
    List<Object> words = new ArrayList<>(List.of("create-topic", name, partitions));
    settings.forEach((key, value) -> words.addAll(List.of(key, value)));
    callAny(words.toArray());
    callAll("check-topic", name);
  }

  /**
   * Makes topics, users, ACLs, quotas and schemas match a YAML file, as {@code barnabas apply
   * --allow-data-loss} does.
   */
  public void apply(Path file) {
    List<String> command = installation.java(workspace, List.of(), "io.barnabas.cli.Main", "apply");
    command.addAll(List.of("--bootstrap", reachable().get(0).member().internalAddress()));
    command.addAll(List.of("--allow-data-loss", "--", file.toAbsolutePath().toString()));
    Workspace.Result result = workspace.run(command, startTimeout());
    result.check("apply " + file);
    CREATED_TOPIC
        .matcher(result.output())
        .results()
        .forEach(topic -> callAll("check-topic", topic.group(1)));
  }

  /** The leader of a partition. Waits for one that is not down, paused or isolated. */
  public TestNode leader(String topic, int partition) {
    return node(Integer.parseInt(callAll("leader", topic, partition, ids(reachable()))));
  }

  /**
   * Returns the coordinator of a group. Waits until the group exists and its coordinator is not
   * down, paused or isolated.
   */
  public TestNode coordinator(String group) {
    return node(Integer.parseInt(callAny("coordinator", group, ids(reachable()))));
  }

  /**
   * Returns the coordinator of a transactional ID, even before a producer has used the ID. Waits
   * for a coordinator that is not down, paused or isolated.
   */
  public TestNode transactionCoordinator(String transactionalId) {
    return node(
        Integer.parseInt(callAll("transaction-coordinator", transactionalId, ids(reachable()))));
  }

  /** Makes one of a partition's replicas its leader, once that replica is in the ISR. */
  public void moveLeader(String topic, int partition, TestNode target) {
    callAny("move-leader", topic, partition, target.id());
    callAll("leader", topic, partition, target.id());
  }

  /** Compacts all records of a topic, including those of the active segments. */
  public void compact(String topic) {
    callAll("compact", topic);
    callAll("check-compacted", topic);
  }

  /** Waits until a group is stable with this many members. Other threads must poll them. */
  public void awaitStableGroup(String group, int members) {
    awaitGroup(group, "check-stable", group, members);
  }

  /**
   * Waits until a group has committed all records of its topics that consumers can read.
   * Transaction markers do not count.
   */
  public void awaitNoLag(String group) {
    awaitGroup(group, "check-lag", group);
  }

  private void awaitGroup(String group, Object... words) {
    try {
      callAny(words);
    } catch (TestClusterException e) {
      throw withDiagnosticsOnTimeout(e, () -> explain("group", group));
    }
  }

  /** Waits until every replica of every partition is in the ISR. */
  public void awaitFullIsr() {
    callAll("check-isr", ids(reachable()));
  }

  /** Ends the faults of all nodes, starts those that are down, and waits for full ISRs. */
  public void heal() {
    nodes.forEach(TestNode::endFaults);
    awaitJoined(nodes);
    awaitFullIsr();
  }

  /**
   * The last faults, the output of {@code barnabas explain cluster}, and the end of each node's
   * log.
   */
  public String diagnostics() {
    return history.text() + explain("cluster") + logs();
  }

  private String logs() {
    return nodes.stream()
        .map(node -> "\n" + node + ":\n" + node.member().logTail() + "\n")
        .collect(Collectors.joining());
  }

  String explain(String subject, String... name) {
    Optional<TestNode> asked = nodes.stream().filter(TestNode::isReachable).findFirst();
    if (asked.isEmpty()) {
      return "No node is reachable.\n";
    }
    List<String> command =
        installation.java(workspace, List.of(), "io.barnabas.cli.Main", "explain", subject);
    command.addAll(List.of("--bootstrap", asked.get().member().internalAddress(), "--"));
    command.addAll(List.of(name));
    return "barnabas explain " + subject + ":\n" + workspace.run(command, EXPLAIN_TIMEOUT).output();
  }

  private static TestClusterException withDiagnosticsOnTimeout(
      TestClusterException failure, Supplier<String> more) {
    return failure.getCause() instanceof TimeoutException cause
        ? new TestClusterException(failure.getMessage() + "\n" + more.get(), cause)
        : failure;
  }

  /** Kills the nodes and deletes their files. Safe to repeat. */
  @Override
  public void close() {
    try (ports) {
      workspace.close();
    } catch (IOException e) {
      throw TestClusterException.of(e);
    }
  }

  Duration timeout() {
    return timeout;
  }

  Duration startTimeout() {
    return timeout.compareTo(START_TIMEOUT) > 0 ? timeout : START_TIMEOUT;
  }

  /**
   * Waits until all reachable nodes have joined the cluster. Returns at once if they are not a
   * majority, because no node can join without a quorum.
   */
  void awaitBrokers() {
    List<TestNode> reachable = reachable();
    if (2 * reachable.size() > nodes.size()) {
      awaitJoined(reachable);
    }
  }

  private void awaitJoined(List<TestNode> members) {
    try {
      members.forEach(
          node -> node.nodeProcess().call(startTimeout(), "check-brokers", ids(members)));
    } catch (TestClusterException e) {
      throw withDiagnosticsOnTimeout(e, this::logs);
    }
  }

  private List<TestNode> reachable() {
    List<TestNode> reachable = nodes.stream().filter(TestNode::isReachable).toList();
    if (reachable.isEmpty()) {
      throw new TestClusterException("No node is reachable: " + nodes);
    }
    return reachable;
  }

  private static String ids(List<TestNode> members) {
    return members.stream()
        .map(node -> Integer.toString(node.id()))
        .collect(Collectors.joining(","));
  }

  private String callAny(Object... words) {
    return reachable().get(0).call(words);
  }

  /** Runs a command on each reachable node in turn, and returns the last node's result. */
  private String callAll(Object... words) {
    String result = "";
    for (TestNode node : reachable()) {
      result = node.call(words);
    }
    return result;
  }

  /** Describes a cluster. By default it has one node, no topics, and neither TLS nor SASL. */
  public static final class Builder {
    private final Map<String, Integer> topics = new LinkedHashMap<>();
    private final Map<String, String> settings = new LinkedHashMap<>();
    private final Map<String, String> passwords = new LinkedHashMap<>();
    private final List<Path> files = new ArrayList<>();
    private int nodes = 1;
    private boolean hasTls;
    private boolean hasSchemaRegistry;
    private Duration timeout = Duration.ofMinutes(1);

    private Builder() {}

    /** Sets the number of nodes, 1 to 5. A failover needs three. */
    public Builder nodes(int count) {
      if (count < 1 || count > MAX_NODES) {
        throw new IllegalArgumentException("There can be 1 to %s nodes.".formatted(MAX_NODES));
      }
      nodes = count;
      return this;
    }

    /** Adds a topic. */
    public Builder topic(String name, int partitions) {
      topics.put(name, partitions);
      return this;
    }

    /** {@linkplain TestCluster#apply Applies} a YAML file once the nodes have started. */
    public Builder apply(Path file) {
      files.add(file);
      return this;
    }

    /** Gives all nodes a setting, under Kafka's name. */
    public Builder setting(String name, String value) {
      if (Layout.RESERVED.contains(name)) {
        throw new IllegalArgumentException("The testkit chooses %s itself.".formatted(name));
      }
      settings.put(name, value);
      return this;
    }

    /** Adds a user. Clients must then authenticate with SASL PLAIN. */
    public Builder user(String name, String password) {
      passwords.put(name, password);
      return this;
    }

    /** Has clients connect with TLS. The nodes get a new, self-signed certificate. */
    public Builder tls() {
      hasTls = true;
      return this;
    }

    /** Has each node serve the schema registry, for the same users as its clients. */
    public Builder schemaRegistry() {
      hasSchemaRegistry = true;
      return this;
    }

    /**
     * Sets the timeout of each operation that waits for the cluster, by default one minute. Nodes
     * always get at least two minutes to start.
     */
    public Builder timeout(Duration limit) {
      if (limit.isNegative() || limit.isZero()) {
        throw new IllegalArgumentException("The timeout must be positive.");
      }
      timeout = limit;
      return this;
    }

    /** Starts the cluster, and returns when it serves clients. */
    public TestCluster start() {
      try {
        TestCluster cluster = new TestCluster(this);
        try {
          cluster.launch(this);
          return cluster;
        } catch (IOException | GeneralSecurityException | RuntimeException e) {
          cluster.close();
          throw e;
        }
      } catch (IOException | GeneralSecurityException e) {
        throw TestClusterException.of(e);
      }
    }
  }
}
