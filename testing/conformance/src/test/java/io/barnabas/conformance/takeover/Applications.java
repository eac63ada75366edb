package io.barnabas.conformance.takeover;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.harness.ClassPaths;
import io.barnabas.harness.ClientAccess;
import io.barnabas.harness.Configs;
import io.barnabas.harness.JavaProcess;
import io.barnabas.harness.KafkaRelease;
import io.barnabas.harness.RawClient;
import io.barnabas.harness.Reads;
import io.barnabas.harness.TakeoverCluster;
import io.barnabas.harness.Until;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.ProducerState;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.GroupProtocol;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/**
 * Clients that begin on Kafka and stay open through a takeover, and all that they leave in the
 * cluster: compacted and old-format topics, transactions, groups, users, ACLs, quotas and a token.
 */
final class Applications implements AutoCloseable {
  static final String ORDERS = "orders";
  static final String PROFILES = "profiles";
  static final String LEGACY = "legacy";
  static final String PAYMENTS = "payments";
  static final String OFFSETS = "__consumer_offsets";
  private static final String RECEIPTS = "receipts";
  private static final String BUSY_GROUP = "busy";
  private static final int SEGMENT_BYTES = 1 << 20;
  private static final int COMMIT_BYTES = 30_000;
  private static final int KAFKAS_ID_BLOCK = 1_000;
  private static final int PROFILE_BYTES = 200_000;
  private static final Duration POLL = Duration.ofMillis(200);

  private final TakeoverCluster cluster;
  private final KafkaRelease release;
  private final ClientAccess access;
  private final Admin admin;
  private final Rights rights;
  private final KafkaProducer<byte[], byte[]> producer;
  private final KafkaProducer<byte[], byte[]> transactional;
  private final Map<String, KafkaConsumer<byte[], byte[]>> members = new TreeMap<>();
  private Optional<KafkaShareConsumer<byte[], byte[]>> worker = Optional.empty();
  private Optional<LastBatch> lastBatch = Optional.empty();
  private int orders;

  Applications(TakeoverCluster cluster, KafkaRelease release) {
    this.cluster = cluster;
    this.release = release;
    access = cluster.clients();
    admin = access.admin();
    rights = new Rights(cluster, release);
    // It keeps its metadata, so that it can send while no broker runs.
    producer =
        access.producer(
            Map.of(
                "delivery.timeout.ms",
                "600000",
                "linger.ms",
                "0",
                "metadata.recovery.strategy",
                "none"));
    transactional =
        access.producer(
            Map.of(
                "transactional.id",
                "till",
                "transaction.timeout.ms",
                "600000",
                "max.block.ms",
                "120000"));
  }

  /** Starts Kafka with the settings that these applications need, and further ones. */
  static TakeoverCluster startKafka(
      KafkaRelease release, int size, Path directory, Map<String, String> more)
      throws IOException, InterruptedException {
    Map<String, String> settings = new HashMap<>(more);
    settings.putAll(Rights.settings(release));
    settings.put("auto.create.topics.enable", "false");
    settings.put("log.cleaner.backoff.ms", "100");
    settings.put("log.cleaner.dedupe.buffer.size", "8000000");
    settings.put("offsets.topic.segment.bytes", Integer.toString(SEGMENT_BYTES));
    settings.put("offset.metadata.max.bytes", Integer.toString(COMMIT_BYTES));
    boolean isDynamic = release == KafkaRelease.KRAFT_4_4 && size > 1;
    var cluster =
        new TakeoverCluster(
            new TakeoverCluster.Layout(
                release, size, isDynamic, TakeoverCluster.SMALL_JVM, settings),
            launcher(),
            directory);
    try {
      cluster.startKafka(cluster.ids());
      return cluster;
    } catch (IOException e) {
      cluster.close();
      throw e;
    }
  }

  static List<String> launcher() {
    return JavaProcess.command(
        List.of(
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            "-Xmx512m",
            "--enable-native-access=ALL-UNNAMED",
            "--sun-misc-unsafe-memory-access=allow"),
        ClassPaths.ofBuild().barnabasForTakeover(),
        "io.barnabas.cli.Main",
        List.of());
  }

  Admin admin() {
    return admin;
  }

  /** Fills the cluster. A transaction stays open, and each group has records left to read. */
  void begin() throws Exception {
    Until.holds(
        "all brokers are there",
        () -> admin.describeCluster().nodes().get().size() == cluster.ids().size());
    createTopic(ORDERS, Map.of("retention.ms", "86400000", "segment.ms", "1"));
    for (String topic : List.of(PAYMENTS, RECEIPTS, Rights.ALLOWED, Rights.DENIED)) {
      createTopic(topic, Map.of());
    }
    createTopic(
        PROFILES,
        Map.of(
            "cleanup.policy",
            "compact",
            "segment.bytes",
            Integer.toString(SEGMENT_BYTES),
            "min.compaction.lag.ms",
            "3600000",
            "min.cleanable.dirty.ratio",
            "0.01"));
    rights.grant(admin);
    Configs.set(admin, ConfigResource.Type.BROKER, "", Map.of("log.retention.ms", "172800000"));
    writeProfiles();
    // Only now, because a second compaction would merge the empty segment away.
    Configs.set(admin, ConfigResource.Type.TOPIC, PROFILES, Map.of("min.compaction.lag.ms", "0"));
    if (release == KafkaRelease.ZOOKEEPER_2_8) {
      writeLegacy();
    }
    joinGroups();
    commitOften();
    write(RECEIPTS, "first");
    write(RECEIPTS, "last");
    lastBatch = Optional.of(LastBatch.in(cluster, RECEIPTS));
    transactional.initTransactions();
    pay("committed").commitTransaction();
    pay("aborted").abortTransaction();
    pay("open");
    order(3);
    admin
        .deleteRecords(Map.of(new TopicPartition(ORDERS, 0), RecordsToDelete.beforeOffset(2)))
        .all()
        .get();
    for (int id : cluster.ids()) {
      Segments profiles = Segments.of(cluster, id, PROFILES);
      Until.holds("Kafka has emptied a segment", profiles::hasEmptySecond);
      Until.holds("Kafka has compacted the profiles", profiles::hasGap);
      Until.holds("Kafka has compacted the offsets", Segments.of(cluster, id, OFFSETS)::hasGap);
    }
  }

  void createTopic(String name, Map<String, String> settings) throws Exception {
    create(new NewTopic(name, Map.of(0, cluster.ids())).configs(settings));
  }

  void create(NewTopic topic) throws Exception {
    admin.createTopics(List.of(topic)).all().get();
    Until.holds(
        topic.name() + " is led",
        () ->
            !admin
                .listOffsets(Map.of(new TopicPartition(topic.name(), 0), OffsetSpec.latest()))
                .all()
                .get()
                .isEmpty());
    awaitReplicas(topic.name(), Objects.requireNonNull(topic.replicasAssignments().get(0)));
  }

  /** Waits for every broker's metadata, because a client's next request may go to any of them. */
  void awaitReplicas(String topic, List<Integer> replicas) throws Exception {
    Until.holds(
        "all brokers have %s on %s".formatted(topic, replicas),
        () -> {
          for (Node broker : admin.describeCluster().nodes().get()) {
            if (!replicasSeenBy(broker, topic).equals(replicas)) {
              return false;
            }
          }
          return true;
        });
  }

  private static List<Integer> replicasSeenBy(Node broker, String topic) throws IOException {
    var request =
        new MetadataRequestData()
            .setTopics(List.of(new MetadataRequestData.MetadataRequestTopic().setName(topic)))
            .setAllowAutoTopicCreation(false);
    try (RawClient client =
        RawClient.connect(new InetSocketAddress(broker.host(), broker.port()))) {
      return client.call(ApiKeys.METADATA, 9, request, MetadataResponseData.class).topics().stream()
          .flatMap(each -> each.partitions().stream())
          .flatMap(partition -> partition.replicaNodes().stream())
          .toList();
    }
  }

  /** Each segment has five records. Compaction leaves gaps, and nothing of the second. */
  void writeProfiles() throws Exception {
    for (int i = 0; i < 16; i++) {
      String key = i % 5 == 0 && i != 5 ? "cold-" + i : "hot";
      producer
          .send(new ProducerRecord<>(PROFILES, key.getBytes(UTF_8), new byte[PROFILE_BYTES]))
          .get();
    }
  }

  /** Batches of v0, v1 and v2, compressed and not: in one segment, but in many on node 2. */
  private void writeLegacy() throws Exception {
    rollOnNode2(Duration.ofMillis(1));
    createTopic(LEGACY, Map.of("message.format.version", "0.9.0"));
    for (String format : List.of("0.9.0", "0.10.2", "2.8")) {
      Configs.set(
          admin, ConfigResource.Type.TOPIC, LEGACY, Map.of("message.format.version", format));
      for (String codec : List.of("none", "gzip")) {
        try (var old =
            access.producer(
                Map.of(
                    "enable.idempotence",
                    "false",
                    "compression.type",
                    codec,
                    "linger.ms",
                    "1000"))) {
          var sent =
              IntStream.range(0, 3)
                  .mapToObj(i -> old.send(record(LEGACY, format + codec + i)))
                  .toList();
          old.flush();
          for (var each : sent) {
            each.get();
          }
        }
      }
    }
    rollOnNode2(Duration.ofDays(7));
  }

  private void rollOnNode2(Duration age) throws Exception {
    if (cluster.ids().contains(2)) {
      Configs.set(
          admin, ConfigResource.Type.BROKER, "2", Map.of("log.roll.ms", "" + age.toMillis()));
    }
  }

  private void joinGroups() throws Exception {
    members.put("classic", access.member("classic", GroupProtocol.CLASSIC, Map.of()));
    if (release == KafkaRelease.KRAFT_4_4) {
      members.put("consumer", access.member("consumer", GroupProtocol.CONSUMER, Map.of()));
      Configs.set(
          admin, ConfigResource.Type.GROUP, "share", Map.of("share.auto.offset.reset", "earliest"));
      worker =
          Optional.of(
              new KafkaShareConsumer<>(
                  access.with(Map.of("group.id", "share")),
                  new ByteArrayDeserializer(),
                  new ByteArrayDeserializer()));
      worker.get().subscribe(List.of(ORDERS));
    }
    members.values().forEach(member -> member.subscribe(List.of(ORDERS)));
    order(5);
    assertGroupsRead(0);
  }

  /** Fills two segments of the offsets. */
  private void commitOften() throws Exception {
    for (int i = 0; i < 2 * SEGMENT_BYTES / COMMIT_BYTES + 3; i++) {
      var offset = new OffsetAndMetadata(i, "x".repeat(COMMIT_BYTES));
      admin
          .alterConsumerGroupOffsets(BUSY_GROUP, Map.of(new TopicPartition(RECEIPTS, 0), offset))
          .all()
          .get();
    }
  }

  /** Sends orders without waiting, as across a pause. */
  List<Future<RecordMetadata>> sendOrders(int count) {
    return IntStream.range(0, count)
        .mapToObj(_ -> producer.send(record(ORDERS, "order-" + orders++)))
        .toList();
  }

  private void order(int count) throws Exception {
    for (int i = 0; i < count; i++) {
      sendOrders(1).getFirst().get();
    }
  }

  RecordMetadata write(String topic, String value) throws Exception {
    return producer.send(record(topic, value)).get();
  }

  static ProducerRecord<byte[], byte[]> record(String topic, String value) {
    return new ProducerRecord<>(topic, 0, value.getBytes(UTF_8), value.getBytes(UTF_8));
  }

  private KafkaProducer<byte[], byte[]> pay(String value) throws Exception {
    transactional.beginTransaction();
    transactional.send(record(PAYMENTS, value)).get();
    return transactional;
  }

  /** Each group gets the orders from one on, each once, and commits them. */
  private void assertGroupsRead(int from) throws Exception {
    List<String> expected = IntStream.range(from, orders).mapToObj(i -> "order-" + i).toList();
    for (var member : members.entrySet()) {
      assertThat(poll(() -> member.getValue().poll(POLL), expected))
          .as(member.getKey())
          .isEqualTo(expected);
      member.getValue().commitSync();
    }
    if (worker.isPresent()) {
      assertThat(poll(() -> worker.orElseThrow().poll(POLL), expected))
          .as("share")
          .isEqualTo(expected);
      assertThat(worker.get().commitSync().values()).allMatch(Optional::isEmpty);
    }
  }

  private static List<String> poll(
      Supplier<ConsumerRecords<byte[], byte[]>> poll, List<String> expected) throws Exception {
    List<String> values = new ArrayList<>();
    Until.holds(
        "a group reads " + expected,
        () -> {
          poll.get().forEach(record -> values.add(new String(record.value(), UTF_8)));
          return values.contains(expected.getLast());
        });
    return values;
  }

  /** A topic's committed records. */
  List<ConsumerRecord<byte[], byte[]>> read(String topic) throws IOException {
    List<ConsumerRecord<byte[], byte[]>> records = new ArrayList<>();
    try (var consumer =
        access.consumer(Map.of("isolation.level", "read_committed", "fetch.max.wait.ms", "20"))) {
      Reads.topic(consumer, topic, records::add);
    }
    return records;
  }

  List<String> values(String topic) throws IOException {
    return read(topic).stream().map(record -> new String(record.value(), UTF_8)).toList();
  }

  /** What clients see of the cluster, and must see again after a takeover or an undo. */
  Map<String, Object> describe() throws Exception {
    Map<String, Object> seen = new TreeMap<>();
    seen.put("cluster", admin.describeCluster().clusterId().get());
    for (String topic : List.of(ORDERS, PAYMENTS, PROFILES, LEGACY)) {
      if (!topic.equals(LEGACY) || release == KafkaRelease.ZOOKEEPER_2_8) {
        describe(topic, seen);
      }
    }
    seen.put("acls", Set.copyOf(admin.describeAcls(AclBindingFilter.ANY).values().get()));
    seen.put("quotas", admin.describeClientQuotas(ClientQuotaFilter.all()).entities().get());
    for (String group : Stream.concat(members.keySet().stream(), Stream.of(BUSY_GROUP)).toList()) {
      seen.put(
          "offsets of " + group,
          admin.listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata().get());
    }
    return seen;
  }

  private void describe(String topic, Map<String, Object> seen) throws Exception {
    Map<String, String> newest = new TreeMap<>();
    for (var record : read(topic)) {
      newest.put(
          new String(record.key(), UTF_8),
          "%s at %s, %s bytes"
              .formatted(record.offset(), record.timestamp(), record.value().length));
    }
    seen.put("records of " + topic, newest);
    TopicDescription described =
        admin.describeTopics(List.of(topic)).allTopicNames().get().get(topic);
    seen.put("id of " + topic, Objects.requireNonNull(described).topicId());
    seen.put(
        "replicas of " + topic,
        described.partitions().getFirst().replicas().stream().map(Node::id).toList());
    ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
    Config config =
        Objects.requireNonNull(admin.describeConfigs(List.of(resource)).all().get().get(resource));
    for (String name :
        List.of(
            "retention.ms",
            "segment.ms",
            "segment.bytes",
            "cleanup.policy",
            "min.insync.replicas")) {
      seen.put(name + " of " + topic, config.get(name).value());
    }
  }

  /** The clients that ran on Kafka go on exactly. */
  void assertTheyGoOn() throws Exception {
    assertThat(values(RECEIPTS)).containsExactly("first", "last");
    assertThat(lastBatch.orElseThrow().retry(access)).as("its offset in Kafka").isEqualTo(1);
    assertThat(write(RECEIPTS, "next").offset()).as("behind no duplicate").isEqualTo(2);
    order(2);
    assertGroupsRead(5);
    assertThat(values(PAYMENTS)).containsExactly("committed");
    transactional.send(record(PAYMENTS, "closed")).get();
    transactional.commitTransaction();
    pay("aborted again").abortTransaction();
    pay("next").commitTransaction();
    Until.holds("the last transaction is visible", () -> values(PAYMENTS).contains("next"));
    assertThat(values(PAYMENTS)).containsExactly("committed", "open", "closed", "next");
    try (var newcomer = access.producer(Map.of())) {
      newcomer.send(record(ORDERS, "newcomer")).get();
    }
    long kafkas = lastBatch.orElseThrow().batch().producerId();
    long endOfBlock = (kafkas / KAFKAS_ID_BLOCK + 1) * KAFKAS_ID_BLOCK;
    TopicPartition partition = new TopicPartition(ORDERS, 0);
    assertThat(
            admin
                .describeProducers(List.of(partition))
                .partitionResult(partition)
                .get()
                .activeProducers())
        .as("the producer that ran on Kafka, and one with an ID that Kafka had not reserved")
        .extracting(ProducerState::producerId)
        .satisfiesExactlyInAnyOrder(
            id -> assertThat(id).isEqualTo(kafkas),
            id -> assertThat(id).isGreaterThanOrEqualTo(endOfBlock));
  }

  /** Waits for the nodes, so that these are among their first requests. */
  void assertRights() throws Exception {
    rights.assertEnforced();
  }

  @Override
  public void close() {
    producer.close(Duration.ZERO);
    transactional.close(Duration.ZERO);
    members.values().forEach(member -> member.close(CloseOptions.timeout(Duration.ZERO)));
    worker.ifPresent(each -> each.close(Duration.ZERO));
    admin.close(Duration.ZERO);
  }
}
