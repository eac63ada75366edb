package io.barnabas.harness.released;

import io.barnabas.harness.ClientAccess;
import io.barnabas.harness.Configs;
import io.barnabas.harness.Until;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.GroupProtocol;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Some of everything that a node keeps, and how it looks to clients. */
public final class SampleData {
  private static final int PARTITIONS = 2;
  private static final int RECORDS = 40;
  private static final Map<String, String> TOPICS =
      Map.of("plain", "delete", "compacted", "compact", "deleted", "delete");

  /** Has no record that compaction can remove, after {@link #writeCleaned}. */
  private static final String CLEANED = "cleaned";

  /** Is written by {@link #writeLast}. */
  public static final String LAST = "last";

  private static final Set<String> READ =
      Set.of(
          "plain",
          "compacted",
          CLEANED,
          LAST,
          SampleTiering.TOPIC,
          SampleMirror.TOPIC,
          SampleQueue.JOBS,
          SampleQueue.DEAD_LETTERS);
  private static final Duration POLL = Duration.ofMillis(100);

  private SampleData() {}

  /** Nodes without an authorizer let only a client of this name look after ACLs. */
  private static Map<String, Object> adminSettings(String bootstrapServers) {
    return Map.of("bootstrap.servers", bootstrapServers, "client.id", "barnabas-acls");
  }

  /** Writes it to a new cluster whose nodes each get a replica of each partition. */
  public static void write(String bootstrapServers, int nodes)
      throws IOException, InterruptedException, ExecutionException {
    try (Admin admin = Admin.create(adminSettings(bootstrapServers))) {
      List<NewTopic> topics = new ArrayList<>();
      TOPICS.forEach((name, policy) ->
          topics.add(
              new NewTopic(name, PARTITIONS, (short) nodes)
                  .configs(Map.of("cleanup.policy", policy, "segment.bytes", "1048576"))));
      admin.createTopics(topics).all().get();
      admin.deleteTopics(List.of("deleted")).all().get();
      for (String codec : List.of("none", "gzip", "lz4")) {
        produce(bootstrapServers, codec);
      }
      for (GroupProtocol protocol : GroupProtocol.values()) {
        commit(bootstrapServers, protocol);
      }
      Configs.set(admin, ConfigResource.Type.BROKER, "", Map.of("message.max.bytes", "2000000"));
      secure(admin);
    }
  }

  private static void produce(String bootstrapServers, String codec)
      throws InterruptedException, ExecutionException {
    Map<String, Object> config =
        Map.of("bootstrap.servers", bootstrapServers, "compression.type", codec);
    try (KafkaProducer<String, String> producer =
        new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
      for (int i = 0; i < RECORDS; i++) {
        for (String topic : List.of("plain", "compacted")) {
          String value = codec + " " + i;
          producer.send(new ProducerRecord<>(topic, i % PARTITIONS, "key-" + i, value)).get();
        }
      }
    }
  }

  private static void commit(String bootstrapServers, GroupProtocol protocol)
      throws IOException, InterruptedException {
    try (var consumer =
        ClientAccess.open(bootstrapServers)
            .member("group-" + protocol.name(), protocol, Map.of())) {
      consumer.subscribe(List.of("plain"));
      int[] read = {0};
      Until.holds(
          "the group reads",
          () -> {
            read[0] += consumer.poll(POLL).count();
            return read[0] >= 3 * RECORDS;
          });
      consumer.commitSync();
    }
  }

  private static void secure(Admin admin) throws InterruptedException, ExecutionException {
    admin
        .createAcls(
            List.of(
                new AclBinding(
                    new ResourcePattern(ResourceType.TOPIC, "pl", PatternType.PREFIXED),
                    new AccessControlEntry(
                        "User:ann", "*", AclOperation.READ, AclPermissionType.ALLOW))))
        .all()
        .get();
    admin
        .alterClientQuotas(
            List.of(
                new ClientQuotaAlteration(
                    new ClientQuotaEntity(Map.of("user", "ann")),
                    List.of(new ClientQuotaAlteration.Op("producer_byte_rate", 1e6)))))
        .all()
        .get();
    admin
        .alterUserScramCredentials(
            List.of(
                new UserScramCredentialUpsertion(
                    "ann",
                    new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4096),
                    "not a secret")))
        .all()
        .get();
  }

  /** Writes a topic, and waits until compaction has removed the first value of its key. */
  static void writeCleaned(String bootstrapServers, int nodes)
      throws IOException, InterruptedException, ExecutionException {
    Map<String, String> soon =
        Map.of("cleanup.policy", "compact", "segment.ms", "1", "min.cleanable.dirty.ratio", "0.01");
    writeKeys(bootstrapServers, nodes, CLEANED, soon, List.of("twice", "twice", "once", "end"));
    Until.holds("the topic is compacted", () -> records(bootstrapServers, CLEANED, 1).size() == 3);
  }

  /** Writes a topic of one partition. Right after that, only a journal has it on disk. */
  static void writeLast(String bootstrapServers, int nodes)
      throws InterruptedException, ExecutionException {
    writeKeys(bootstrapServers, nodes, LAST, Map.of("retention.ms", "-1"), List.of("a", "b", "c"));
  }

  /** Creates a topic of one partition, with a record for each key. */
  static void writeKeys(
      String bootstrapServers,
      int nodes,
      String topic,
      Map<String, String> settings,
      List<String> keys)
      throws InterruptedException, ExecutionException {
    try (Admin admin = Admin.create(adminSettings(bootstrapServers))) {
      NewTopic wanted = new NewTopic(topic, 1, (short) nodes).configs(settings);
      admin.createTopics(List.of(wanted)).all().get();
    }
    append(bootstrapServers, topic, keys);
  }

  /** Appends a batch for each key. */
  static void append(String bootstrapServers, String topic, List<String> keys)
      throws InterruptedException, ExecutionException {
    Map<String, Object> config = Map.of("bootstrap.servers", bootstrapServers);
    try (KafkaProducer<String, String> producer =
        new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
      for (int i = 0; i < keys.size(); i++) {
        producer.send(new ProducerRecord<>(topic, keys.get(i), "value " + i)).get();
      }
    }
  }

  /** Writes records to a topic of their own until a condition holds. */
  public static void writeUntil(String bootstrapServers, int nodes, Callable<Boolean> condition)
      throws IOException, InterruptedException, ExecutionException {
    String topic = "later";
    try (Admin admin = Admin.create(adminSettings(bootstrapServers))) {
      admin.createTopics(List.of(new NewTopic(topic, 1, (short) nodes))).all().get();
    }
    Map<String, Object> config = Map.of("bootstrap.servers", bootstrapServers);
    try (KafkaProducer<String, String> producer =
        new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
      Until.holds(
          "the records have their effect",
          () -> {
            producer.send(new ProducerRecord<>(topic, "a record")).get();
            return condition.call();
          });
    }
  }

  /** What clients see of it, in lines that are the same as long as nothing of it changes. */
  public static List<String> describe(String bootstrapServers)
      throws IOException, InterruptedException, ExecutionException {
    Set<String> lines = new TreeSet<>();
    try (Admin admin = Admin.create(adminSettings(bootstrapServers))) {
      Collection<TopicDescription> topics =
          admin.describeTopics(admin.listTopics().names().get()).allTopicNames().get().values();
      for (TopicDescription topic : topics) {
        int partitions = topic.partitions().size();
        lines.add("topic %s %s %s".formatted(topic.name(), topic.topicId(), partitions));
        lines.addAll(settings(admin, new ConfigResource(ConfigResource.Type.TOPIC, topic.name())));
        lines.addAll(records(bootstrapServers, topic.name(), partitions));
      }
      lines.addAll(settings(admin, new ConfigResource(ConfigResource.Type.BROKER, "")));
      for (GroupProtocol protocol : GroupProtocol.values()) {
        String group = "group-" + protocol.name();
        admin
            .listConsumerGroupOffsets(group)
            .partitionsToOffsetAndMetadata()
            .get()
            .forEach((partition, offset) -> lines.add(group + " " + partition + " " + offset));
      }
      admin.describeAcls(AclBindingFilter.ANY).values().get().forEach(acl -> lines.add("" + acl));
      lines.add("quotas " + admin.describeClientQuotas(ClientQuotaFilter.all()).entities().get());
      lines.add("credentials " + admin.describeUserScramCredentials().all().get());
    }
    return List.copyOf(lines);
  }

  private static List<String> settings(Admin admin, ConfigResource resource)
      throws InterruptedException, ExecutionException {
    return admin.describeConfigs(List.of(resource)).all().get().values().stream()
        .flatMap(config -> config.entries().stream())
        .filter(entry ->
            entry.source() == ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG
                || entry.source() == ConfigEntry.ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG)
        .filter(entry -> resource.type() == ConfigResource.Type.TOPIC || !entry.isDefault())
        .map(entry -> "setting %s %s=%s".formatted(resource, entry.name(), entry.value()))
        .sorted()
        .toList();
  }

  /** Compaction may have begun: of each key only the last record stays for sure. */
  static List<String> records(String bootstrapServers, String topic, int partitions)
      throws IOException, InterruptedException {
    Map<String, String> last = new TreeMap<>();
    if (!READ.contains(topic)) {
      return List.of();
    }
    Map<String, Object> config =
        Map.of(
            "bootstrap.servers", bootstrapServers,
            "enable.auto.commit", "false",
            "fetch.max.wait.ms", "10");
    try (KafkaConsumer<String, String> consumer =
        new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
      for (int number = 0; number < partitions; number++) {
        TopicPartition partition = new TopicPartition(topic, number);
        consumer.assign(List.of(partition));
        consumer.seekToBeginning(List.of(partition));
        long end = consumer.endOffsets(List.of(partition)).getOrDefault(partition, 0L);
        Until.holds(
            partition + " is read",
            () -> {
              for (ConsumerRecord<String, String> record : consumer.poll(POLL)) {
                String place = topic.equals("compacted") ? "" : record.offset() + " ";
                last.put(partition + " " + place + record.key(), record.value());
              }
              return consumer.position(partition) >= end;
            });
      }
    }
    return last.entrySet().stream().map(each -> each.getKey() + " " + each.getValue()).toList();
  }
}
