package io.barnabas.conformance.takeover;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.harness.ClassPaths;
import io.barnabas.harness.ClientAccess;
import io.barnabas.harness.Configs;
import io.barnabas.harness.JavaProcess;
import io.barnabas.harness.KafkaRelease;
import io.barnabas.harness.Reads;
import io.barnabas.harness.TakeoverCluster;
import io.barnabas.harness.Until;
import java.io.IOException;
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
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.GroupProtocol;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.token.delegation.DelegationToken;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.jspecify.annotations.Nullable;

/**
 * Clients that begin on Kafka and stay open through a takeover, and all that they leave in the
 * cluster: compacted and old-format topics, transactions, groups, users, ACLs, quotas and a token.
 */
final class Applications implements AutoCloseable {
  static final String ORDERS = "orders";
  static final String PROFILES = "profiles";
  static final String LEGACY = "legacy";
  private static final String PAYMENTS = "payments";
  private static final String DENIED = "orders-denied";
  private static final String USER = "alice";
  private static final int PROFILE_BYTES = 200_000;
  private static final Duration POLL = Duration.ofMillis(200);

  private final TakeoverCluster cluster;
  private final KafkaRelease release;
  private final ClientAccess access;
  private final Admin admin;
  private final KafkaProducer<byte[], byte[]> producer;
  private final KafkaProducer<byte[], byte[]> transactional;
  private final Map<String, KafkaConsumer<byte[], byte[]>> members = new TreeMap<>();
  private Optional<KafkaShareConsumer<byte[], byte[]>> worker = Optional.empty();
  private Optional<DelegationToken> token = Optional.empty();
  private int orders;

  Applications(TakeoverCluster cluster, KafkaRelease release) {
    this.cluster = cluster;
    this.release = release;
    access = cluster.clients();
    admin = access.admin();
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
    settings.put(
        "authorizer.class.name",
        release.hasZooKeeper()
            ? "kafka.security.authorizer.AclAuthorizer"
            : "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
    settings.put("super.users", "User:ANONYMOUS");
    settings.put("auto.create.topics.enable", "false");
    settings.put("log.cleaner.backoff.ms", "100");
    settings.put("log.cleaner.dedupe.buffer.size", "8000000");
    if (release != KafkaRelease.KRAFT_3_3) {
      settings.put("delegation.token.secret.key", "a key of the tests");
    }
    List<String> launcher =
        JavaProcess.command(
            List.of(
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-Xmx512m",
                "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow"),
            ClassPaths.ofBuild().barnabasForTakeover(),
            "io.barnabas.cli.Main",
            List.of());
    boolean isDynamic = release == KafkaRelease.KRAFT_4_4 && size > 1;
    var cluster =
        new TakeoverCluster(
            new TakeoverCluster.Layout(
                release, size, isDynamic, TakeoverCluster.SMALL_JVM, settings),
            launcher,
            directory);
    try {
      cluster.startKafka(cluster.ids());
      return cluster;
    } catch (IOException e) {
      cluster.close();
      throw e;
    }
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
    createTopic(PAYMENTS, Map.of());
    createTopic(DENIED, Map.of());
    createTopic(
        PROFILES,
        Map.of(
            "cleanup.policy",
            "compact",
            "segment.bytes",
            "1048576",
            "min.cleanable.dirty.ratio",
            "0.01"));
    secure();
    writeProfiles();
    if (release == KafkaRelease.ZOOKEEPER_2_8) {
      writeLegacy();
    }
    joinGroups();
    transactional.initTransactions();
    pay("committed").commitTransaction();
    pay("aborted").abortTransaction();
    pay("open");
    order(3);
    admin
        .deleteRecords(Map.of(new TopicPartition(ORDERS, 0), RecordsToDelete.beforeOffset(2)))
        .all()
        .get();
    Until.holds("Kafka has compacted", () -> read(PROFILES).size() < 12);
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
  }

  private void secure() throws Exception {
    admin
        .createAcls(
            List.of(
                acl("ord", PatternType.PREFIXED, AclPermissionType.ALLOW),
                acl(DENIED, PatternType.LITERAL, AclPermissionType.DENY)))
        .all()
        .get();
    Map<String, @Nullable String> anyClient =
        new HashMap<>(Map.of(ClientQuotaEntity.USER, "CN=a b"));
    anyClient.put(ClientQuotaEntity.CLIENT_ID, null);
    var rate = List.of(new ClientQuotaAlteration.Op("producer_byte_rate", 5_000_000.0));
    admin
        .alterClientQuotas(
            List.of(new ClientQuotaAlteration(new ClientQuotaEntity(anyClient), rate)))
        .all()
        .get();
    Configs.set(admin, ConfigResource.Type.BROKER, "", Map.of("log.retention.ms", "172800000"));
    if (release != KafkaRelease.KRAFT_3_3) {
      var scram = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_512, 4096);
      admin
          .alterUserScramCredentials(
              List.of(new UserScramCredentialUpsertion(USER, scram, ClientAccess.passwordOf(USER))))
          .all()
          .get();
      Until.holds("the user has a token", this::createToken);
    }
  }

  private boolean createToken() throws InterruptedException, ExecutionException {
    try (Admin own = asUser().admin()) {
      token = Optional.of(own.createDelegationToken().delegationToken().get());
      return true;
    }
  }

  private static AclBinding acl(String topic, PatternType pattern, AclPermissionType permission) {
    return new AclBinding(
        new ResourcePattern(ResourceType.TOPIC, topic, pattern),
        new AccessControlEntry("User:" + USER, "*", AclOperation.WRITE, permission));
  }

  private ClientAccess asUser() {
    return ClientAccess.withLogin(
        cluster.saslServers(), ClientAccess.SCRAM, USER, ClientAccess.passwordOf(USER));
  }

  /** Each segment has five records, and keeps only its first, so compaction leaves gaps. */
  private void writeProfiles() throws Exception {
    for (int i = 0; i < 16; i++) {
      String key = i % 5 == 0 ? "cold-" + i : "hot";
      producer
          .send(new ProducerRecord<>(PROFILES, key.getBytes(UTF_8), new byte[PROFILE_BYTES]))
          .get();
    }
  }

  /** Batches of v0, v1 and v2 in one segment, compressed and not. */
  private void writeLegacy() throws Exception {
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
    for (String group : members.keySet()) {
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

  /** The clients that ran on Kafka go on exactly, and users have the rights that they had. */
  void assertTheyGoOn() throws Exception {
    assertRights();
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
    TopicPartition partition = new TopicPartition(ORDERS, 0);
    assertThat(
            admin
                .describeProducers(List.of(partition))
                .partitionResult(partition)
                .get()
                .activeProducers())
        .as("the producer that ran on Kafka, and one with an ID of its own")
        .hasSize(2);
  }

  private void assertRights() throws Exception {
    if (token.isEmpty()) {
      return;
    }
    String jaas =
        ("org.apache.kafka.common.security.scram.ScramLoginModule required"
                + " username=\"%s\" password=\"%s\" tokenauth=true;")
            .formatted(token.get().tokenInfo().tokenId(), token.get().hmacAsBase64String());
    createTopic("ordinary", Map.of());
    for (Map<String, String> login :
        List.of(Map.<String, String>of(), Map.of("sasl.jaas.config", jaas))) {
      try (var own = asUser().producer(login)) {
        own.send(record("ordinary", "allowed by a prefix")).get();
        for (String topic : List.of(DENIED, PAYMENTS)) {
          assertThatThrownBy(() -> own.send(record(topic, "denied")).get())
              .hasCauseInstanceOf(TopicAuthorizationException.class);
        }
      }
    }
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
