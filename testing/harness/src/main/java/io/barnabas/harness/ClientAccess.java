package io.barnabas.harness;

import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.GroupProtocol;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * How a client reaches a cluster: the addresses, the protocol and the credentials, as its settings.
 */
public record ClientAccess(Map<String, String> settings) {
  private static final Duration SILENCE_LIMIT = Duration.ofMinutes(1);
  public static final String SCRAM = "SCRAM-SHA-512";
  public static final String PLAIN = "PLAIN";

  public ClientAccess {
    settings = Map.copyOf(settings);
  }

  /** Without TLS and without authentication. */
  public static ClientAccess open(String bootstrapServers) {
    return new ClientAccess(Map.of("bootstrap.servers", bootstrapServers));
  }

  /** With authentication and without TLS. */
  public static ClientAccess withLogin(
      String bootstrapServers, String mechanism, String user, String password) {
    return new ClientAccess(
        Map.of(
            "bootstrap.servers",
            bootstrapServers,
            "security.protocol",
            "SASL_PLAINTEXT",
            "sasl.mechanism",
            mechanism,
            "sasl.jaas.config",
            jaas(mechanism, user, password, "")));
  }

  /** A node's sasl.jaas.config with its own user of SCRAM. */
  public static String scramJaas(String user) {
    return jaas(SCRAM, user, passwordOf(user), "");
  }

  /**
   * A node's sasl.jaas.config with these users of PLAIN. The node authenticates as the first one.
   */
  public static String plainJaas(List<String> users) {
    String options =
        users.stream()
            .map(user -> " user_%s=\"%s\"".formatted(user, passwordOf(user)))
            .collect(Collectors.joining());
    return jaas(PLAIN, users.getFirst(), passwordOf(users.getFirst()), options);
  }

  private static String jaas(String mechanism, String user, String password, String options) {
    String module = mechanism.equals(PLAIN) ? "plain.PlainLoginModule" : "scram.ScramLoginModule";
    return "org.apache.kafka.common.security.%s required username=\"%s\" password=\"%s\"%s;"
        .formatted(module, user, password, options);
  }

  /** The password that a user has in all scenarios. */
  public static String passwordOf(String user) {
    return user + "-secret";
  }

  /** The same credentials over TLS. */
  public ClientAccess overTls(TlsStores trusted) {
    Map<String, String> all = new HashMap<>(settings);
    all.putAll(trusted.trusting());
    all.put("security.protocol", "SASL_SSL");
    return new ClientAccess(all);
  }

  /** A new map with these settings and further ones. */
  public Map<String, Object> with(Map<String, ?> more) {
    Map<String, Object> all = new HashMap<>(settings);
    all.putAll(more);
    return all;
  }

  public String bootstrapServers() {
    return settings.getOrDefault("bootstrap.servers", "");
  }

  public Admin admin() {
    return Admin.create(with(Map.of()));
  }

  /** A producer with further settings, which the caller closes. */
  public KafkaProducer<byte[], byte[]> producer(Map<String, ?> more) {
    return new KafkaProducer<>(with(more), new ByteArraySerializer(), new ByteArraySerializer());
  }

  /** A consumer with further settings, which the caller closes. */
  public KafkaConsumer<byte[], byte[]> consumer(Map<String, ?> more) {
    return new KafkaConsumer<>(
        with(more), new ByteArrayDeserializer(), new ByteArrayDeserializer());
  }

  /** A consumer of a group that commits by hand. Without an offset it reads from the start. */
  public KafkaConsumer<byte[], byte[]> member(
      String group, GroupProtocol protocol, Map<String, ?> more) {
    Map<String, Object> all = new HashMap<>(more);
    all.put("group.id", group);
    all.put("group.protocol", protocol.name());
    all.put("enable.auto.commit", "false");
    all.putIfAbsent("auto.offset.reset", "earliest");
    return consumer(all);
  }

  /** Creates a topic. */
  public void createTopic(NewTopic topic) throws IOException, InterruptedException {
    try (Admin admin = admin()) {
      admin.createTopics(List.of(topic)).all().get();
    } catch (ExecutionException e) {
      throw new IOException("no topic " + topic.name(), e);
    }
  }

  /** The partitions of these topics, as the cluster describes them now. */
  public List<TopicPartitionInfo> partitions(List<String> topics)
      throws InterruptedException, ExecutionException {
    try (Admin admin = admin()) {
      return admin.describeTopics(topics).allTopicNames().get().values().stream()
          .flatMap(topic -> topic.partitions().stream())
          .toList();
    }
  }

  /** Whether all replicas of these topics are in the ISR. */
  public boolean areInSync(List<String> topics) throws InterruptedException, ExecutionException {
    return partitions(topics).stream()
        .allMatch(each -> each.isr().size() == each.replicas().size());
  }

  /** Reads a partition from offset 0 to its end. */
  public void readAll(TopicPartition partition, Consumer<ConsumerRecord<byte[], byte[]>> reader)
      throws IOException {
    try (KafkaConsumer<byte[], byte[]> consumer = consumer(Map.of("enable.auto.commit", "false"))) {
      consumer.assign(List.of(partition));
      consumer.seek(partition, 0);
      Reads.upTo(consumer, consumer.endOffsets(List.of(partition)), SILENCE_LIMIT, reader);
    }
  }
}
