package io.barnabas.cli.client;

import io.barnabas.admin.ErrorMessages;
import io.barnabas.admin.client.AdminClients;
import io.barnabas.admin.client.Deadline;
import io.barnabas.admin.client.NodeClient;
import io.barnabas.admin.client.Reports;
import io.barnabas.admin.cluster.NodeProbe;
import io.barnabas.admin.explain.ShellCommand;
import io.barnabas.admin.topics.ReplicaProbe;
import io.barnabas.cli.text.Output;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.consumer.ShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * Holds the {@code --bootstrap} and {@code --client-config} options, and creates Kafka clients for
 * the cluster that they name.
 */
public final class ClientFactory {
  public static final String DEFAULT_CLIENT_ID = "barnabas-cli";

  private static final int REQUEST_LIMIT_MS = 5_000;
  private static final int CALL_LIMIT_MS = 10_000;
  private static final String REQUEST_LIMIT = "request.timeout.ms";
  private static final String CALL_LIMIT = "default.api.timeout.ms";

  /**
   * Settings that are removed before a share consumer is created. A share consumer rejects them,
   * but the client settings file may have them for ordinary consumers.
   */
  private static final List<String> NOT_FOR_SHARE_CONSUMERS =
      List.of(
          "auto.offset.reset",
          "enable.auto.commit",
          "group.instance.id",
          "group.protocol",
          "group.remote.assignor",
          "heartbeat.interval.ms",
          "interceptor.classes",
          "isolation.level",
          "partition.assignment.strategy",
          "session.timeout.ms");

  @Option(
      names = {"-b", "--bootstrap", "--bootstrap-server"},
      paramLabel = "HOST:PORT",
      description = {
        "The bootstrap servers, separated by commas.",
        "Default: $BARNABAS_BOOTSTRAP, else bootstrap.servers in the"
            + " --client-config file, else 127.0.0.1:9092."
      })
  private @Nullable String bootstrap;

  @Option(
      names = {"--client-config", "--command-config"},
      paramLabel = "FILE",
      description = {
        "A properties file with settings of Kafka's Java clients or of librdkafka.",
        "Default: $BARNABAS_CLIENT_CONFIG."
      })
  private @Nullable Path clientConfig;

  private final Map<String, String> failedHandshakes = new ConcurrentSkipListMap<>();

  private boolean isSecondCluster;

  private @Nullable ClientFile file;

  /**
   * Creates a factory for a second cluster, such as a mirror's source. It ignores {@code
   * BARNABAS_CLIENT_CONFIG}.
   */
  public static ClientFactory of(String bootstrap, Optional<Path> clientConfig) {
    ClientFactory factory = new ClientFactory();
    factory.isSecondCluster = true;
    factory.bootstrap = bootstrap;
    factory.clientConfig = clientConfig.orElse(null);
    return factory;
  }

  /**
   * Returns the settings of the {@code --client-config} file under the Java clients' names, and
   * prints any warnings about them.
   */
  public Map<String, String> settings(Output out) {
    file().warnings().forEach(out::warn);
    return file().settings();
  }

  /** The addresses as {@code host:port}, with commas between them. */
  public String servers() {
    return String.join(",", addresses().all());
  }

  /**
   * Returns the parsed {@code --client-config} file. It is read only once, because it may be a
   * pipe.
   */
  ClientFile file() {
    if (file == null) {
      file =
          Optional.ofNullable(clientConfig)
              .or(this::defaultFile)
              .map(ClientFile::read)
              .orElse(ClientFile.NONE);
    }
    return file;
  }

  /**
   * Returns the file that {@code BARNABAS_CLIENT_CONFIG} names. Returns empty for a second cluster,
   * which must not get the credentials of the first.
   */
  private Optional<Path> defaultFile() {
    return fileOfEnvironment().filter(_ -> !isSecondCluster);
  }

  /** The file that {@code BARNABAS_CLIENT_CONFIG} names. */
  public static Optional<Path> fileOfEnvironment() {
    return unlessBlank(System.getenv("BARNABAS_CLIENT_CONFIG")).map(Path::of);
  }

  private Addresses addresses() {
    String text =
        Optional.ofNullable(bootstrap)
            .or(() -> unlessBlank(System.getenv("BARNABAS_BOOTSTRAP")))
            .or(() -> unlessBlank(file().settings().get("bootstrap.servers")))
            .orElse("127.0.0.1:9092");
    return Addresses.parse(text, file().protocol());
  }

  private static Optional<String> unlessBlank(@Nullable String text) {
    return Optional.ofNullable(text).filter(each -> !each.isBlank());
  }

  private Addresses.Found awaitBroker() {
    return addresses().awaitBroker(file().protocol().endsWith("SSL"));
  }

  public Admin admin() {
    return admin(adminConfig());
  }

  /** Creates an admin client with the given {@code client.id}. The caller must close it. */
  public Admin admin(String clientId) {
    Properties config = adminConfig();
    config.put("client.id", clientId);
    return admin(config);
  }

  /**
   * Creates an admin client with Kafka's own time limits, unless the settings file has others. A
   * request for hundreds of topics can outlast the short limits of the other commands.
   */
  public Admin bulkAdmin(String clientId) {
    boolean hasLimits =
        Stream.of(REQUEST_LIMIT, CALL_LIMIT).anyMatch(file().settings()::containsKey);
    Properties config = hasLimits ? adminConfig() : config();
    config.put("client.id", clientId);
    return admin(config);
  }

  private Admin admin(Properties config) {
    return AdminClients.create(
        config,
        (node, failure) -> {
          // A bootstrap server has a negative ID, because its real one is not known yet.
          String name =
              node.id() < 0
                  ? "The node at " + node.host() + ":" + node.port()
                  : "Node " + node.id();
          failedHandshakes.put(name, ErrorMessages.of(failure));
        });
  }

  /**
   * Returns one warning for each node with which an admin client's TLS or SASL handshake has
   * failed.
   */
  List<String> failedHandshakes() {
    return failedHandshakes.entrySet().stream()
        .map(each -> "%s cannot be asked. %s".formatted(each.getKey(), each.getValue()))
        .toList();
  }

  /**
   * Finds a bootstrap node that accepts connections, and returns a client that sends its requests
   * to that node.
   */
  public NodeProbe probeReachableNode() {
    Deadline deadline = Deadline.ofThisProcess();
    List<String> left = new ArrayList<>(addresses().all());
    while (true) {
      Addresses.Found found = new Addresses(left).awaitBroker(file().protocol().endsWith("SSL"));
      NodeProbe probe =
          new NodeProbe(
              found.address(), found.port().orElseThrow(), configWithoutBrokerCheck(), deadline);
      // With TLS or SASL, only a handshake shows whether a node is usable.
      if (left.size() == 1
          || file().protocol().equals("PLAINTEXT")
          || probe.tryConnect(Addresses.CONNECT_LIMIT_MS)) {
        return probe;
      }
      probe.close();
      left.remove(found.index());
    }
  }

  /**
   * Returns the address of a reachable bootstrap broker as a Kafka {@code Node}, with a placeholder
   * ID that no real node has.
   */
  public Node anyBroker() {
    InetSocketAddress address = awaitBroker().address();
    return new Node(Integer.MAX_VALUE, address.getHostString(), address.getPort());
  }

  /** Creates a client that sends requests directly to specific nodes. The caller must close it. */
  public NodeClient nodeClient() {
    return new NodeClient(configWithoutBrokerCheck(), true);
  }

  /**
   * Creates a client with the given {@code client.id} that sends requests directly to specific
   * nodes. The caller must close it.
   */
  public NodeClient nodeClient(String clientId) {
    Properties config = configWithoutBrokerCheck();
    config.put("client.id", clientId);
    return new NodeClient(config, true);
  }

  /**
   * Creates a client that queries each node for the state of its replicas. The caller must close
   * it.
   */
  public ReplicaProbe replicaProbe() {
    return new ReplicaProbe(adminConfig());
  }

  /** Creates a client that queries nodes for their diagnostic reports. The caller must close it. */
  public Reports reports() {
    return new Reports(adminConfig());
  }

  /** Creates a client for reports with the given {@code client.id}. The caller must close it. */
  public Reports reports(String clientId) {
    Properties config = adminConfig();
    config.put("client.id", clientId);
    return new Reports(config);
  }

  /**
   * Creates a client for the nodes' diagnostic reports without first checking that a broker is
   * reachable, for commands that may never use it.
   */
  public Reports reportsWithoutBrokerCheck() {
    return new Reports(configWithoutBrokerCheck());
  }

  /**
   * Appends the user's {@code --bootstrap} and {@code --client-config} options to a suggested
   * command, so that it reaches the same cluster.
   */
  public ShellCommand withConnectionOptions(ShellCommand command) {
    ShellCommand addressed = bootstrap == null ? command : command.option("-b", bootstrap);
    return clientConfig == null ? addressed : addressed.option("--client-config", clientConfig);
  }

  private Properties adminConfig() {
    Properties config = config();
    // The admin client rejects a request.timeout.ms that is greater than default.api.timeout.ms.
    int callMs =
        millisSetting(CALL_LIMIT, Math.max(CALL_LIMIT_MS, millisSetting(REQUEST_LIMIT, 0)));
    config.putIfAbsent(CALL_LIMIT, Integer.toString(callMs));
    config.putIfAbsent(REQUEST_LIMIT, Integer.toString(Math.min(REQUEST_LIMIT_MS, callMs)));
    return config;
  }

  private int millisSetting(String name, int otherwise) {
    String value = file().settings().get(name);
    return value == null
        ? otherwise
        : (Integer) ConfigDef.parseType(name, value, ConfigDef.Type.INT);
  }

  /**
   * A producer of bytes, to be closed by the caller.
   *
   * @param settings by the producer's names
   */
  public Producer<byte[], byte[]> producer(Map<String, String> settings) {
    Properties config = config();
    config.putAll(settings);
    return new KafkaProducer<>(config, new ByteArraySerializer(), new ByteArraySerializer());
  }

  /**
   * A consumer of bytes without a group, to be closed by the caller.
   *
   * @param settings by the consumer's names
   */
  public Consumer<byte[], byte[]> consumer(Map<String, String> settings) {
    Properties config = config();
    config.putIfAbsent(CALL_LIMIT, Integer.toString(CALL_LIMIT_MS));
    config.putAll(settings);
    return new KafkaConsumer<>(config, new ByteArrayDeserializer(), new ByteArrayDeserializer());
  }

  /**
   * Creates a share consumer of byte arrays, without the file's settings that share consumers
   * reject. The caller must close it.
   */
  public ShareConsumer<byte[], byte[]> shareConsumer(Map<String, String> settings) {
    Properties config = config();
    NOT_FOR_SHARE_CONSUMERS.forEach(config::remove);
    config.putIfAbsent(CALL_LIMIT, Integer.toString(CALL_LIMIT_MS));
    config.putAll(settings);
    return new KafkaShareConsumer<>(
        config, new ByteArrayDeserializer(), new ByteArrayDeserializer());
  }

  /**
   * Returns the client settings after checking that a broker is reachable, and throws at once if
   * none is. Kafka's clients would retry for a minute and then report only a timeout.
   */
  private Properties config() {
    awaitBroker();
    return configWithoutBrokerCheck();
  }

  /** Whether the clients resolve references such as {@code ${file:/path:key}}. */
  public boolean hasConfigProviders() {
    return file().settings().containsKey("config.providers");
  }

  /** Whether the settings replace a producer's usual choice of partitions by key. */
  public boolean hasOwnPartitioner() {
    Map<String, String> settings = file().settings();
    return settings.containsKey("partitioner.class")
        || Boolean.parseBoolean(settings.get("partitioner.ignore.keys"));
  }

  /** The clients' {@code security.protocol}. */
  public String securityProtocol() {
    return file().protocol();
  }

  /** Whether the clients authenticate with a password or a token. */
  public boolean usesSasl() {
    return file().protocol().startsWith("SASL");
  }

  private Properties configWithoutBrokerCheck() {
    // Kafka's clients load the classes of their settings from the context class loader. The threads
    // that this one starts inherit it.
    file().classes().ifPresent(Thread.currentThread()::setContextClassLoader);
    Properties config = new Properties();
    config.putAll(file().settings());
    config.put("bootstrap.servers", servers());
    config.putIfAbsent("client.id", DEFAULT_CLIENT_ID);
    config.putIfAbsent("enable.metrics.push", "false");
    config.putIfAbsent("metric.reporters", "");
    return config;
  }

  /** How long a client may take to close. */
  public static Duration closeTimeout() {
    return Duration.ofSeconds(2);
  }
}
