package io.barnabas.conformance;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.harness.BrokerProcess;
import io.barnabas.harness.ClassPaths;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.LogDirDescription;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionReplica;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ArgumentsSource;

/** A broker with two data directories, and Kafka's own clients and tools for them. */
@ParameterizedClass(name = "{0}")
@ArgumentsSource(WantedSubjects.Kinds.class)
class LogDirectoriesTest {
  private static final long LIMIT_MS = 180_000;
  private static final int PARTITIONS = 6;
  private static final int RECORDS = 500;
  private static final String REASSIGN =
      "org.apache.kafka.tools.reassign.ReassignPartitionsCommand";

  private final SubjectKind kind;
  @TempDir Path directory = Path.of("target");

  LogDirectoriesTest(SubjectKind kind) {
    this.kind = kind;
  }

  private String place(String name) {
    return directory.resolve(name).toAbsolutePath().toString();
  }

  private BrokerProcess start() throws Exception {
    ClassPaths classPaths = ClassPaths.ofBuild();
    Map<String, String> settings = Map.of("log.dirs", place("a") + "," + place("b"));
    return switch (kind) {
      case APACHE_KAFKA ->
          BrokerProcess.kafka(classPaths, directory.resolve("node"), Subject.KAFKA_JVM, settings);
      case BARNABAS ->
          BrokerProcess.barnabas(
              classPaths,
              directory.resolve("node"),
              StartCache.options(classPaths.barnabas(), "-Xmx256m"),
              settings);
    };
  }

  /** Which partitions of a topic are in which directory; those on their way there have a star. */
  private static Map<String, Set<String>> places(Admin admin, String topic) throws Exception {
    Map<String, Set<String>> places = new TreeMap<>();
    described(admin)
        .forEach((path, described) -> {
          Set<String> found = new TreeSet<>();
          described
              .replicaInfos()
              .forEach((partition, info) -> {
                if (partition.topic().equals(topic)) {
                  found.add(partition.partition() + (info.isFuture() ? "*" : ""));
                }
              });
          places.put(Path.of(path).getFileName().toString(), found);
        });
    return places;
  }

  /** Which partitions of the topic "t" are in a directory. */
  private static Set<String> at(Admin admin, String directory) throws Exception {
    return requireNonNull(places(admin, "t").get(directory));
  }

  private static Map<String, LogDirDescription> described(Admin admin) throws Exception {
    return requireNonNull(admin.describeLogDirs(List.of(1)).allDescriptions().get().get(1));
  }

  private static String result(Admin admin, String topic, int partition, String path)
      throws InterruptedException {
    TopicPartitionReplica replica = new TopicPartitionReplica(topic, partition, 1);
    try {
      requireNonNull(admin.alterReplicaLogDirs(Map.of(replica, path)).values().get(replica)).get();
      return "moves";
    } catch (ExecutionException e) {
      return requireNonNull(e.getCause()).getClass().getSimpleName();
    }
  }

  @Test
  void replicasAreSpreadAndMoved() throws Exception {
    BrokerProcess broker = start();
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", broker.bootstrapServers()))) {
      admin.createTopics(List.of(new NewTopic("t", PARTITIONS, (short) 1))).all().get();
      Await.until(
          "all are there",
          LIMIT_MS,
          () -> places(admin, "t").values().stream().mapToInt(Set::size).sum() == PARTITIONS);
      assertThat(places(admin, "t")).containsOnlyKeys("a", "b");
      assertThat(places(admin, "t").values()).allMatch(each -> each.size() == PARTITIONS / 2);

      assertThat(result(admin, "t", 0, place("c"))).isEqualTo("LogDirNotFoundException");
      assertThat(result(admin, "t", 77, place("a"))).isEqualTo("UnknownTopicOrPartitionException");
      assertThat(result(admin, "u", 0, place("a"))).isEqualTo("UnknownTopicOrPartitionException");

      produce(broker);
      String from = at(admin, "a").contains("0") ? "a" : "b";
      String to = from.equals("a") ? "b" : "a";
      assertThat(result(admin, "t", 0, place(from))).isEqualTo("moves");
      assertThat(result(admin, "t", 0, place(to))).isEqualTo("moves");
      Await.until(
          "it has moved",
          LIMIT_MS,
          () -> at(admin, to).contains("0") && !at(admin, from).contains("0"));
      assertThat(Files.exists(directory.resolve(to).resolve("t-0"))).isTrue();
      // Apache Kafka takes the old folder away a moment later.
      Await.until(
          "its old folder is gone",
          LIMIT_MS,
          () -> !Files.exists(directory.resolve(from).resolve("t-0")));
      assertThat(read(broker)).isEqualTo(RECORDS);

      Path plan = directory.resolve("plan.json");
      Files.writeString(
          plan,
          """
          {"version": 1, "partitions": [
            {"topic": "t", "partition": 0, "replicas": [1], "log_dirs": ["%s"]}]}
          """
              .formatted(place(from)));
      assertThat(tool(broker, REASSIGN, "--reassignment-json-file", plan.toString(), "--execute"))
          .contains(
              "Successfully started moving log directory to " + place(from) + " for replica t-0");
      Await.until(
          "the tool says that it has moved back",
          LIMIT_MS,
          () ->
              tool(broker, REASSIGN, "--reassignment-json-file", plan.toString(), "--verify")
                  .contains("Reassignment of replica t-0-1 completed successfully."));
      assertThat(at(admin, from)).contains("0");
      assertThat(read(broker)).isEqualTo(RECORDS);
      assertThat(tool(broker, "org.apache.kafka.tools.LogDirsCommand", "--describe"))
          .contains("\"logDir\":\"" + place("a") + "\"", "\"logDir\":\"" + place("b") + "\"");
    } finally {
      broker.stop();
    }
  }

  @Test
  void cordonedDirectoriesTakeNothingNew() throws Exception {
    BrokerProcess broker = start();
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", broker.bootstrapServers()))) {
      cordon(admin, place("a"));
      awaitCordoned(admin, Set.of("a"));
      admin.createTopics(List.of(new NewTopic("t", 3, (short) 1))).all().get();
      Await.until("all are there", LIMIT_MS, () -> at(admin, "b").equals(Set.of("0", "1", "2")));
      assertThat(at(admin, "a")).isEmpty();
      assertThat(result(admin, "t", 0, place("a"))).isEqualTo("InvalidReplicaAssignmentException");
      cordon(admin, "*");
      awaitCordoned(admin, Set.of("a", "b"));
      // The controller hears of it a moment later.
      Await.until(
          "nothing new is taken",
          LIMIT_MS,
          () ->
              refusal(admin, new NewTopic("u", 1, (short) 1)).contains("InvalidReplicationFactor"));
      assertThat(refusal(admin, new NewTopic("u", 1, (short) 1)))
          .isEqualTo(
              "InvalidReplicationFactorException: Unable to replicate the partition 1 time(s): All"
                  + " brokers are currently fenced, or have all their log directories cordoned.");
      assertThat(refusal(admin, new NewTopic("u", Map.of(0, List.of(1)))))
          .isEqualTo(
              "InvalidReplicaAssignmentException: The manual partition assignment includes broker"
                  + " 1, but all its log directories are cordoned.");
      cordon(admin, "");
      awaitCordoned(admin, Set.of());
    } finally {
      broker.stop();
    }
  }

  /** Why a topic cannot be; nothing if it could, and only that is asked. */
  private static String refusal(Admin admin, NewTopic topic) throws InterruptedException {
    try {
      admin.createTopics(List.of(topic), new CreateTopicsOptions().validateOnly(true)).all().get();
      return "";
    } catch (ExecutionException e) {
      Throwable cause = requireNonNull(e.getCause());
      return cause.getClass().getSimpleName() + ": " + cause.getMessage();
    }
  }

  private static void cordon(Admin admin, String directories) throws Exception {
    ConfigEntry entry = new ConfigEntry("cordoned.log.dirs", directories);
    admin
        .incrementalAlterConfigs(
            Map.of(
                new ConfigResource(ConfigResource.Type.BROKER, "1"),
                List.of(new AlterConfigOp(entry, AlterConfigOp.OpType.SET))))
        .all()
        .get();
  }

  private static void awaitCordoned(Admin admin, Set<String> names) throws Exception {
    Await.until(
        names + " are cordoned",
        LIMIT_MS,
        () -> {
          Set<String> cordoned = new TreeSet<>();
          described(admin)
              .forEach((path, described) -> {
                if (described.isCordoned()) {
                  cordoned.add(Path.of(path).getFileName().toString());
                }
              });
          return cordoned.equals(names);
        });
  }

  private static String tool(BrokerProcess broker, String mainClass, String... arguments) {
    List<String> all = new ArrayList<>(List.of("--bootstrap-server", broker.bootstrapServers()));
    all.addAll(List.of(arguments));
    return Tools.run(mainClass, all).output();
  }

  private static void produce(BrokerProcess broker) throws Exception {
    List<Future<RecordMetadata>> sent = new ArrayList<>();
    try (KafkaProducer<String, String> producer =
        new KafkaProducer<>(
            Map.of("bootstrap.servers", broker.bootstrapServers()),
            new StringSerializer(),
            new StringSerializer())) {
      for (int i = 0; i < RECORDS; i++) {
        sent.add(producer.send(new ProducerRecord<>("t", 0, "key", "x".repeat(1_000) + i)));
      }
    }
    for (Future<RecordMetadata> each : sent) {
      each.get();
    }
  }

  /** How many records there are, each at the next offset. */
  private static int read(BrokerProcess broker) {
    TopicPartition partition = new TopicPartition("t", 0);
    int count = 0;
    try (KafkaConsumer<String, String> consumer =
        new KafkaConsumer<>(
            Map.of("bootstrap.servers", broker.bootstrapServers()),
            new StringDeserializer(),
            new StringDeserializer())) {
      consumer.assign(List.of(partition));
      consumer.seekToBeginning(List.of(partition));
      long end = requireNonNull(consumer.endOffsets(List.of(partition)).get(partition));
      while (consumer.position(partition) < end) {
        for (ConsumerRecord<String, String> record : consumer.poll(Duration.ofSeconds(1))) {
          assertThat(record.value()).isEqualTo("x".repeat(1_000) + record.offset());
          count++;
        }
      }
    }
    return count;
  }
}
