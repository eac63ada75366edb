package io.barnabas.cli.client;

import io.barnabas.cli.PropertiesFile;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that name a cluster. Makes the clients for that cluster. */
final class Cluster {
  private static final int REQUEST_LIMIT_MS = 5_000;
  private static final int CALL_LIMIT_MS = 10_000;

  @Option(
      names = {"-b", "--bootstrap"},
      paramLabel = "HOST:PORT",
      description = {
        "Where the cluster is; several addresses with commas between them.",
        "Default: $BARNABAS_BOOTSTRAP, else 127.0.0.1:9092."
      })
  private String bootstrap = defaultBootstrap();

  @Option(
      names = "--client-config",
      paramLabel = "FILE",
      description = "A properties file with settings of Kafka's Java clients.")
  private @Nullable Path clientConfig;

  private static String defaultBootstrap() {
    String fromEnvironment = System.getenv("BARNABAS_BOOTSTRAP");
    return fromEnvironment == null || fromEnvironment.isBlank()
        ? "127.0.0.1:9092"
        : fromEnvironment;
  }

  /** An admin client, to be closed by the caller. */
  Admin admin() {
    return Admin.create(adminConfig());
  }

  /** An admin client under a name that nodes know, to be closed by the caller. */
  Admin admin(String clientId) {
    Properties config = adminConfig();
    config.put("client.id", clientId);
    return Admin.create(config);
  }

  /** Finds a node that takes connections, and returns a client that asks only this node. */
  AskedNode askedNode() {
    Deadline deadline = Deadline.ofThisProcess();
    Properties config = unchecked();
    Addresses.Found found = Addresses.parse(bootstrap).awaitBroker(speaksTls(config));
    return new AskedNode(found, config, deadline);
  }

  /** A client that asks each node about its replicas, to be closed by the caller. */
  ReplicaProbe replicaProbe() {
    return new ReplicaProbe(adminConfig());
  }

  private Properties adminConfig() {
    Properties config = config();
    config.putIfAbsent("default.api.timeout.ms", Integer.toString(CALL_LIMIT_MS));
    config.putIfAbsent("request.timeout.ms", Integer.toString(REQUEST_LIMIT_MS));
    return config;
  }

  /**
   * A producer of bytes, to be closed by the caller.
   *
   * @param settings by the producer's names
   */
  Producer<byte[], byte[]> producer(Map<String, String> settings) {
    Properties config = config();
    config.putAll(settings);
    return new KafkaProducer<>(config, new ByteArraySerializer(), new ByteArraySerializer());
  }

  /**
   * A consumer of bytes without a group, to be closed by the caller.
   *
   * @param settings by the consumer's names
   */
  Consumer<byte[], byte[]> consumer(Map<String, String> settings) {
    Properties config = config();
    config.putIfAbsent("default.api.timeout.ms", Integer.toString(CALL_LIMIT_MS));
    config.putAll(settings);
    return new KafkaConsumer<>(config, new ByteArrayDeserializer(), new ByteArrayDeserializer());
  }

  /**
   * The clients' settings; refuses at once when no broker is at any of the addresses. Kafka's
   * clients would try for a minute and only say that time ran out.
   */
  private Properties config() {
    Properties config = unchecked();
    Addresses.parse(bootstrap).awaitBroker(speaksTls(config));
    return config;
  }

  /** Whether the clients log in with a password or a token. */
  boolean usesSasl() {
    return protocol(unchecked()).startsWith("SASL");
  }

  private static boolean speaksTls(Properties config) {
    return protocol(config).endsWith("SSL");
  }

  private static String protocol(Properties config) {
    return config.getProperty("security.protocol", "").toUpperCase(Locale.ROOT);
  }

  private Properties unchecked() {
    Properties config = new Properties();
    if (clientConfig != null) {
      config.putAll(PropertiesFile.read(clientConfig));
    }
    config.put("bootstrap.servers", bootstrap);
    config.putIfAbsent("client.id", "barnabas-cli");
    config.putIfAbsent("enable.metrics.push", "false");
    config.putIfAbsent("metric.reporters", "");
    return config;
  }

  /**
   * Waits for the value of a future. The clients' own time limits end the wait.
   *
   * @throws RuntimeException the future's own failure, if it has failed
   */
  static <T> T await(KafkaFuture<T> future) {
    try {
      return future.get();
    } catch (ExecutionException e) {
      throw e.getCause() instanceof RuntimeException cause
          ? cause
          : new IllegalStateException(e.getCause());
    } catch (InterruptedException e) {
      throw new IllegalStateException("the program never interrupts a thread", e);
    }
  }

  /** How long a client may take to close. */
  static Duration closeLimit() {
    return Duration.ofSeconds(2);
  }
}
