package io.barnabas.conformance;

import static org.apache.kafka.common.acl.AclOperation.ALTER;
import static org.apache.kafka.common.acl.AclOperation.ALTER_CONFIGS;
import static org.apache.kafka.common.acl.AclOperation.CREATE;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE_CONFIGS;
import static org.apache.kafka.common.acl.AclOperation.READ;
import static org.apache.kafka.common.acl.AclOperation.WRITE;
import static org.apache.kafka.common.resource.ResourceType.GROUP;
import static org.apache.kafka.common.resource.ResourceType.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.errors.GroupAuthorizationException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Kafka Streams, Kafka Connect and MirrorMaker 2 work with the rules of {@code barnabas acls grant}
 * and the rules for their topics. The nodes refuse them nothing, and their users can do no more.
 */
@Tag("soak")
class LeastPrivilegeTest {
  private static final String COUNTER = "counter";
  private static final String CONNECTOR = "connector";
  private static final String MIRROR = "mirror";

  /** A topic and a group for which no user has a rule. */
  private static final String FOREIGN = "foreign";

  private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
  private static final TopicPartition COPY = new TopicPartition("old.orders", 0);
  private static final String BILLING = "billing";
  private static final String RETENTION = "retention.ms";

  private static final Duration LIMIT = Duration.ofMinutes(4);
  private static final Path TARGET = Path.of("target");

  private static SecuredNode node;

  @TempDir Path directory = TARGET;

  @BeforeAll
  static void start() throws Exception {
    node = SecuredNode.start(List.of(COUNTER, CONNECTOR, MIRROR), Map.of());
    fill(node, FOREIGN, "a secret");
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  @Test
  void streams() throws Exception {
    node.grant(COUNTER, "streams", "app");
    node.allow(COUNTER, TOPIC, "words", READ);
    node.allow(COUNTER, TOPIC, "counts", WRITE);
    fill(node, "words", "one two");
    fill(node, "counts");
    List<String> arguments =
        new ArrayList<>(
            List.of(node.bootstrapServers(), "app", "words", "counts", directory.toString()));
    arguments.add("processing.guarantee=exactly_once_v2");
    arguments.addAll(node.loginLines(COUNTER, ""));
    try (Frameworks counting =
        Frameworks.start(
            "io.barnabas.frameworks.WordCount",
            arguments,
            TARGET.resolve("word-count-secured.log"))) {
      read(node, "counts", 2, counting);
    }
    hadJustEnoughAcls(node, COUNTER, "words");
  }

  @Test
  void connect() throws Exception {
    node.grant(CONNECTOR, "connect");
    node.allow(CONNECTOR, TOPIC, "lines", READ, WRITE);
    fill(node, "lines");
    List<String> lines = List.of("one", "two", "three");
    Path from = Files.write(directory.resolve("from.txt"), lines);
    Path to = Files.createFile(directory.resolve("to.txt"));
    List<String> settings =
        new ArrayList<>(List.of("group.id=connect-cluster", "exactly.once.source.support=enabled"));
    for (String client : List.of("", "producer.", "consumer.", "admin.")) {
      settings.addAll(node.loginLines(CONNECTOR, client));
    }
    try (ConnectWorker worker = ConnectWorker.start("secured", "connect", 1, settings);
        Admin admin = admin(node)) {
      worker.createSource(from, "lines");
      worker.createSink("lines", to);
      Await.until(
          "the sink has committed all lines",
          LIMIT.toMillis(),
          () -> {
            worker.check();
            return committed(admin, "connect-sink-lines", new TopicPartition("lines", 0))
                >= lines.size();
          });
    }
    assertThat(Files.readAllLines(to)).isEqualTo(lines);
    hadJustEnoughAcls(node, CONNECTOR, "lines");
  }

  @Test
  void mirrorMaker() throws Exception {
    try (SecuredNode target = SecuredNode.start(List.of(MIRROR), Map.of());
        Admin atSource = admin(node);
        Admin atTarget = admin(target)) {
      node.grant(MIRROR, "mirror-source", "new");
      node.allow(MIRROR, TOPIC, ORDERS.topic(), READ, DESCRIBE_CONFIGS);
      node.allow(MIRROR, GROUP, BILLING, DESCRIBE);
      target.grant(MIRROR, "mirror-target", "old");
      target.allow(MIRROR, TOPIC, COPY.topic(), CREATE, WRITE, ALTER, ALTER_CONFIGS, READ);
      target.allow(MIRROR, GROUP, BILLING, READ);
      fill(target, FOREIGN, "a secret");
      fill(node, ORDERS.topic(), "a", "b", "c", "d", "e");
      // The copies get other offsets than the originals.
      atSource.deleteRecords(Map.of(ORDERS, RecordsToDelete.beforeOffset(2))).all().get();
      atSource
          .alterConsumerGroupOffsets(BILLING, Map.of(ORDERS, new OffsetAndMetadata(5)))
          .all()
          .get();
      try (Frameworks mirror = startMirrorMaker(target)) {
        assertThat(read(target, COPY.topic(), 3, mirror)).containsExactly("c", "d", "e");
        await("the offset is translated", mirror, () -> committed(atTarget, BILLING, COPY) == 3);
        assertThat(read(target, "old.checkpoints.internal", 1, mirror).getFirst())
            .contains(BILLING, COPY.topic());
        read(target, "heartbeats", 1, mirror);
        read(target, "old.heartbeats", 1, mirror);
        changesOfTheTopicAreCopied(atSource, atTarget, mirror);
      }
      assertThat(atTarget.listTopics().names().get()).doesNotContain("old." + FOREIGN);
      hadJustEnoughAcls(node, MIRROR, ORDERS.topic());
      hadJustEnoughAcls(target, MIRROR, COPY.topic());
    }
  }

  private Frameworks startMirrorMaker(SecuredNode target) throws IOException {
    List<String> settings = new ArrayList<>(ConnectWorker.storeSettings(1));
    settings.addAll(node.loginLines(MIRROR, "old."));
    settings.addAll(target.loginLines(MIRROR, "new."));
    settings.add(
        """
        clusters=old,new
        old->new.enabled=true
        sync.group.offsets.enabled=true
        sync.topic.acls.enabled=false
        offset.lag.max=0
        replication.factor=1
        checkpoints.topic.replication.factor=1
        heartbeats.topic.replication.factor=1
        offset-syncs.topic.replication.factor=1
        emit.checkpoints.interval.seconds=1
        refresh.topics.interval.seconds=1
        sync.group.offsets.interval.seconds=1
        sync.topic.configs.interval.seconds=1
        plugin.discovery=service_load
        old.plugin.discovery=service_load
        new.plugin.discovery=service_load
        """);
    return Frameworks.start(
        "org.apache.kafka.connect.mirror.MirrorMaker",
        List.of(Files.write(directory.resolve("mirror.properties"), settings).toString()),
        TARGET.resolve("mirror-maker-secured.log"));
  }

  private static void changesOfTheTopicAreCopied(Admin atSource, Admin atTarget, Frameworks mirror)
      throws Exception {
    ConfigResource original = new ConfigResource(ConfigResource.Type.TOPIC, ORDERS.topic());
    ConfigResource copy = new ConfigResource(ConfigResource.Type.TOPIC, COPY.topic());
    String retentionMs = "123456789";
    AlterConfigOp change =
        new AlterConfigOp(new ConfigEntry(RETENTION, retentionMs), AlterConfigOp.OpType.SET);
    atSource.incrementalAlterConfigs(Map.of(original, List.of(change))).all().get();
    atSource.createPartitions(Map.of(ORDERS.topic(), NewPartitions.increaseTo(2))).all().get();
    await(
        "the copy has the new setting",
        mirror,
        () ->
            atTarget.describeConfigs(List.of(copy)).all().get().values().stream()
                .anyMatch(settings -> settings.get(RETENTION).value().equals(retentionMs)));
    await(
        "the copy has the new partition",
        mirror,
        () ->
            atTarget.describeTopics(List.of(COPY.topic())).allTopicNames().get().values().stream()
                .anyMatch(topic -> topic.partitions().size() == 2));
  }

  /**
   * Checks that the node has allowed all of the program's requests, and refuses the user others.
   *
   * @param topic a topic with which the program has worked
   */
  private static void hadJustEnoughAcls(SecuredNode at, String user, String topic)
      throws IOException {
    assertThat(at.refusals(user)).isEmpty();
    try (Admin admin = Admin.create(at.login(user));
        KafkaProducer<String, String> producer = producer(at, user);
        KafkaConsumer<String, String> consumer = consumer(at, user, FOREIGN)) {
      assertThatThrownBy(() -> consumer.poll(LIMIT))
          .isInstanceOf(TopicAuthorizationException.class);
      assertThatThrownBy(() -> producer.send(new ProducerRecord<>(FOREIGN, "forged")).get())
          .hasCauseInstanceOf(TopicAuthorizationException.class);
      assertThatThrownBy(() -> admin.createTopics(List.of(newTopic("more"))).all().get())
          .hasCauseInstanceOf(TopicAuthorizationException.class);
      assertThatThrownBy(() -> admin.deleteTopics(List.of(topic)).all().get())
          .hasCauseInstanceOf(TopicAuthorizationException.class);
      assertThatThrownBy(() -> admin.listConsumerGroupOffsets(FOREIGN).all().get())
          .hasCauseInstanceOf(GroupAuthorizationException.class);
      assertThatThrownBy(() -> admin.deleteAcls(List.of(AclBindingFilter.ANY)).all().get())
          .hasCauseInstanceOf(ClusterAuthorizationException.class);
    }
    // Shows that the first check would have seen a refusal.
    assertThat(at.refusals(user)).contains("DELETE the TOPIC " + topic);
  }

  /** Creates a topic with these values. */
  private static void fill(SecuredNode at, String topic, String... values) throws Exception {
    try (Admin admin = admin(at);
        KafkaProducer<String, String> producer = producer(at, SecuredNode.SUPER_USER)) {
      admin.createTopics(List.of(newTopic(topic))).all().get();
      for (String value : values) {
        producer.send(new ProducerRecord<>(topic, value)).get();
      }
    }
  }

  /** Waits until a program has written so many records, and returns each one's key and value. */
  private static List<String> read(SecuredNode at, String topic, int count, Frameworks program)
      throws Exception {
    List<String> records = new ArrayList<>();
    try (KafkaConsumer<String, String> consumer = consumer(at, SecuredNode.SUPER_USER, topic)) {
      await(
          topic + " has its records",
          program,
          () -> {
            consumer
                .poll(Duration.ofMillis(200))
                .forEach(each -> records.add(Objects.toString(each.key(), "") + each.value()));
            return records.size() >= count;
          });
    }
    return records;
  }

  /** A group's committed offset; -1 if it has none. */
  private static long committed(Admin admin, String group, TopicPartition partition)
      throws Exception {
    OffsetAndMetadata committed =
        admin.listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata().get().get(partition);
    return committed == null ? -1 : committed.offset();
  }

  private static void await(String what, Frameworks program, Await.Condition condition)
      throws Exception {
    Await.until(
        what,
        LIMIT.toMillis(),
        () -> {
          program.check();
          return condition.holds();
        });
  }

  private static NewTopic newTopic(String name) {
    return new NewTopic(name, 1, (short) 1);
  }

  private static Admin admin(SecuredNode at) {
    return Admin.create(at.login(SecuredNode.SUPER_USER));
  }

  private static KafkaProducer<String, String> producer(SecuredNode at, String user) {
    return new KafkaProducer<>(at.login(user), new StringSerializer(), new StringSerializer());
  }

  /** Reads committed records from the start. It creates no topic: the programs must do that. */
  private static KafkaConsumer<String, String> consumer(SecuredNode at, String user, String topic) {
    Map<String, Object> settings = new HashMap<>(at.login(user));
    settings.put("auto.offset.reset", "earliest");
    settings.put("isolation.level", "read_committed");
    settings.put("allow.auto.create.topics", "false");
    KafkaConsumer<String, String> consumer =
        new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
    consumer.assign(List.of(new TopicPartition(topic, 0)));
    return consumer;
  }
}
