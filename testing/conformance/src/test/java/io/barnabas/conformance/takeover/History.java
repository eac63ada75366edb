package io.barnabas.conformance.takeover;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.barnabas.harness.Configs;
import io.barnabas.harness.Offsets;
import io.barnabas.harness.TakeoverCluster;
import io.barnabas.harness.Until;
import io.barnabas.log.disk.AtomicFiles;
import io.barnabas.world.real.RealWorld;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;

/**
 * Random steps on one partition of a running Kafka, with a group and producers of its own. The seed
 * decides the steps. Kafka's timing decides where segments end, and how far each replica is
 * compacted. For one thread at a time.
 */
final class History implements AutoCloseable {
  private static final String POLICY = "cleanup.policy";
  private static final String LAG = "min.compaction.lag.ms";
  private static final String TOMBSTONE_RETENTION = "delete.retention.ms";
  private static final String ONE_DAY_MS = "86400000";
  private static final String PATIENCE_MS = "240000";
  private static final int TRANSACTIONAL_PRODUCERS = 2;
  private static final int POLL_MS = 200;

  /** An open transaction can leave the cleaner nothing to do, so the wait for it is limited. */
  private static final int CLEANER_POLLS = 15;

  private final TakeoverCluster cluster;
  private final Admin admin;
  private final Random random;
  private final String name;
  private final TopicPartition partition;
  private final KafkaProducer<byte[], byte[]> plain;
  private final ConsumerGroupMetadata group;
  private final Map<Integer, KafkaProducer<byte[], byte[]>> transactional = new HashMap<>();
  private final Set<Integer> open = new HashSet<>();
  private final List<String> steps = new ArrayList<>();
  private List<Integer> replicas;
  private String policy = "compact";
  private long trimmedBelow;
  private int written;

  History(TakeoverCluster cluster, Admin admin, long seed) {
    this.cluster = cluster;
    this.admin = admin;
    random = random(seed);
    name = "history" + seed;
    partition = new TopicPartition(name, 0);
    replicas = someOf(cluster.ids());
    plain = producer(Map.of("compression.type", oneOf("none", "gzip")));
    try (var consumer = cluster.clients().consumer(Map.of("group.id", name))) {
      group = consumer.groupMetadata();
    }
  }

  /** Consecutive seeds of {@link Random} begin with nearly the same numbers, so they are spread. */
  static Random random(long seed) {
    return new Random(seed * 0x9E3779B97F4A7C15L);
  }

  /** Of the topic and of the group. */
  String name() {
    return name;
  }

  List<Integer> replicas() {
    return replicas;
  }

  /** Creates the topic. Its segments are tiny, and nothing is compacted until a step says so. */
  void begin() throws Exception {
    Map<String, String> settings = new HashMap<>();
    settings.put(POLICY, policy);
    settings.put(LAG, ONE_DAY_MS);
    settings.put("segment.ms", oneOf("1", "1", "300"));
    // The cleaner merges only as many segments as fit one index, and leaves gaps between those.
    settings.putAll(
        oneOf(
            Map.of("segment.index.bytes", "24", "index.interval.bytes", "1000000"),
            Map.of("segment.index.bytes", "48", "index.interval.bytes", "1000000"),
            Map.of("index.interval.bytes", "100")));
    steps.add("create on %s with %s".formatted(replicas, settings));
    admin
        .createTopics(List.of(new NewTopic(name, Map.of(0, replicas)).configs(settings)))
        .all()
        .get();
  }

  /** Takes some steps, unless the partition has no replica on the running brokers. */
  void run(int count, List<Integer> running) throws Exception {
    steps.add("brokers " + running);
    for (int i = 0; i < count && !Collections.disjoint(replicas, running); i++) {
      switch (random.nextInt(16)) {
        case 0, 1, 2 -> write();
        case 3, 4, 5, 6, 7 -> transact(random.nextInt(TRANSACTIONAL_PRODUCERS));
        case 8, 9, 10 -> compact(running);
        case 11 -> setPolicy(oneOf("delete", "delete", "compact,delete"));
        case 12, 13 -> move(running);
        case 14 -> trim(oneOf(0.2, 0.5, 0.8));
        default -> commitOffset();
      }
    }
    // Retention leaves the log of an idle topic without any record.
    if (random.nextInt(5) == 0 && !Collections.disjoint(replicas, running)) {
      trim(1);
    }
  }

  private void write() throws Exception {
    steps.add("write");
    for (int i = random.nextInt(4); i >= 0; i--) {
      send(plain);
    }
  }

  /** Sends a few records, mostly as one batch. Most keys repeat, and some values are tombstones. */
  private void send(KafkaProducer<byte[], byte[]> producer) throws Exception {
    List<Future<?>> sent = new ArrayList<>();
    for (int i = random.nextInt(3); i >= 0; i--) {
      written++;
      String key = random.nextInt(5) == 0 ? "once" + written : "key" + random.nextInt(3);
      byte[] value = random.nextInt(8) == 0 ? null : ("value" + written).getBytes(UTF_8);
      sent.add(producer.send(new ProducerRecord<>(name, 0, key.getBytes(UTF_8), value)));
    }
    for (Future<?> each : sent) {
      each.get();
    }
  }

  /** Writes in a transaction, and commits it, aborts it or leaves it open. */
  private void transact(int number) throws Exception {
    var producer = transactional.computeIfAbsent(number, this::transactionalProducer);
    if (open.add(number)) {
      producer.beginTransaction();
    }
    send(producer);
    if (random.nextInt(3) == 0) {
      producer.sendOffsetsToTransaction(Map.of(partition, new OffsetAndMetadata(written)), group);
    }
    String end = oneOf("commit", "commit", "abort", "abort", "leave open");
    steps.add(end + " " + number);
    if (end.equals("commit")) {
      producer.commitTransaction();
      open.remove(number);
    } else if (end.equals("abort")) {
      producer.abortTransaction();
      open.remove(number);
    }
  }

  private KafkaProducer<byte[], byte[]> transactionalProducer(int number) {
    var producer =
        producer(
            Map.of("transactional.id", name + "-" + number, "transaction.timeout.ms", ONE_DAY_MS));
    producer.initTransactions();
    return producer;
  }

  private KafkaProducer<byte[], byte[]> producer(Map<String, String> more) {
    Map<String, String> settings = new HashMap<>(more);
    settings.put("max.block.ms", PATIENCE_MS);
    settings.put("delivery.timeout.ms", PATIENCE_MS);
    return cluster.clients().producer(settings);
  }

  /** Lets the cleaners work for a moment. A replica that is added later stays as it was copied. */
  private void compact(List<Integer> running) throws Exception {
    if (!policy.contains("compact")) {
      setPolicy(oneOf("compact", "compact,delete"));
    }
    // A stopped replica that misses a marker would keep its transaction open for ever.
    boolean dropsMarkers = random.nextBoolean() && running.containsAll(replicas);
    steps.add(dropsMarkers ? "compact without tombstones" : "compact");
    write();
    int broker = replicas.stream().filter(running::contains).findFirst().orElseThrow();
    long before = checkpointed(broker, "cleaner-offset-checkpoint");
    set(Map.of(LAG, "0", TOMBSTONE_RETENTION, dropsMarkers ? "0" : ONE_DAY_MS));
    for (int i = 0;
        i < CLEANER_POLLS && checkpointed(broker, "cleaner-offset-checkpoint") == before;
        i++) {
      Thread.sleep(POLL_MS);
    }
    set(Map.of(LAG, ONE_DAY_MS));
  }

  private void setPolicy(String next) throws Exception {
    steps.add("policy " + next);
    policy = next;
    set(Map.of(POLICY, policy));
  }

  private void set(Map<String, String> settings) throws Exception {
    retry(
        "the settings are changed",
        () -> {
          Configs.set(admin, ConfigResource.Type.TOPIC, name, settings);
          return true;
        });
  }

  /** A replica on a stopped broker stays, so that it is behind when Kafka stops. */
  private void move(List<Integer> running) throws Exception {
    List<Integer> stopped = replicas.stream().filter(id -> !running.contains(id)).toList();
    // Kafka completes no move that leaves fewer replicas while one of them is out of sync.
    List<Integer> chosen = stopped.isEmpty() || replicas.size() == 2 ? someOf(running) : running;
    replicas = Stream.concat(chosen.stream(), stopped.stream()).toList();
    steps.add("move to " + replicas);
    reassign(admin, name, replicas, running);
  }

  /** Perhaps adds a replica. If Kafka stops next, the new copy was never compacted by itself. */
  void addReplica(List<Integer> running) throws Exception {
    if (random.nextBoolean() && !Collections.disjoint(replicas, running)) {
      replicas = Stream.concat(replicas.stream(), someOf(running).stream()).distinct().toList();
      steps.add("extend to " + replicas);
      reassign(admin, name, replicas, running);
    }
  }

  /** Moves a topic's only partition, and waits until its running replicas are in the ISR. */
  static void reassign(Admin admin, String topic, List<Integer> target, List<Integer> running)
      throws Exception {
    var move =
        Map.of(new TopicPartition(topic, 0), Optional.of(new NewPartitionReassignment(target)));
    retry(
        "the move of %s has begun".formatted(topic),
        () -> {
          admin.alterPartitionReassignments(move).all().get();
          return true;
        });
    retry(
        "%s is on %s".formatted(topic, target),
        () -> {
          var state = Served.describe(admin, topic);
          return state.replicas().stream().map(Node::id).toList().equals(target)
              && state.isr().size() == target.stream().filter(running::contains).count();
        });
  }

  /**
   * Deletes a share of the records below the last stable offset, perhaps up to the middle of a
   * batch.
   */
  private void trim(double share) throws Exception {
    if (!policy.contains("delete")) {
      setPolicy(oneOf("delete", "compact,delete"));
    }
    retry(
        name + " is trimmed",
        () -> {
          var stable =
              Offsets.of(
                  admin, List.of(partition), OffsetSpec.latest(), IsolationLevel.READ_COMMITTED);
          long offset = (long) (share * Objects.requireNonNull(stable.get(partition)));
          admin.deleteRecords(Map.of(partition, RecordsToDelete.beforeOffset(offset))).all().get();
          trimmedBelow = Math.max(trimmedBelow, offset);
          return true;
        });
    steps.add("trim below " + trimmedBelow);
  }

  private void commitOffset() throws Exception {
    steps.add("commit offset " + written);
    var offsets = Map.of(partition, new OffsetAndMetadata(written));
    retry(
        "the offset is committed",
        () -> {
          admin.alterConsumerGroupOffsets(name, offsets).all().get();
          return true;
        });
  }

  /**
   * Waits until the running replicas have stored the log start offset. Otherwise it would depend on
   * the next leader whether deleted records return after a kill.
   */
  void awaitStoredStart(List<Integer> running) throws Exception {
    for (int broker : replicas.stream().filter(running::contains).toList()) {
      retry(
          "broker %s has stored the start of %s".formatted(broker, name),
          () ->
              checkpointed(broker, "log-start-offset-checkpoint") >= trimmedBelow
                  || Segments.of(cluster, broker, name).files().firstKey() >= trimmedBelow);
    }
  }

  private long checkpointed(int broker, String checkpoint) throws IOException {
    Path file = cluster.data(broker).resolve(checkpoint);
    return Files.exists(file) && Files.size(file) > 0
        ? AtomicFiles.readOffsets(RealWorld.create().disk(), file).getOrDefault(partition, 0L)
        : 0;
  }

  /** As {@link Until#holds}, but with longer pauses, because many histories wait at once. */
  static void retry(String what, Callable<Boolean> condition) throws Exception {
    Until.holds(
        what,
        Long.parseLong(PATIENCE_MS),
        () -> {
          Thread.sleep(POLL_MS);
          return condition.call();
        });
  }

  private List<Integer> someOf(List<Integer> brokers) {
    List<Integer> shuffled = new ArrayList<>(brokers);
    Collections.shuffle(shuffled, random);
    return List.copyOf(shuffled.subList(0, Math.min(brokers.size(), oneOf(1, 2, 2, 2, 3))));
  }

  @SafeVarargs
  private <T> T oneOf(T... choices) {
    return choices[random.nextInt(choices.length)];
  }

  @Override
  public String toString() {
    return name + " " + steps;
  }

  /** Closes the producers at once, so that they abort no transaction. */
  @Override
  public void close() {
    plain.close(Duration.ZERO);
    transactional.values().forEach(producer -> producer.close(Duration.ZERO));
  }
}
