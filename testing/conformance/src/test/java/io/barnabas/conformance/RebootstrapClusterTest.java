package io.barnabas.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.harness.BrokerProcess;
import io.barnabas.harness.ClassPaths;
import io.barnabas.harness.ClusterProcess;
import io.barnabas.harness.JavaProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A cluster that begins again with what one of its nodes has. */
@Tag("soak")
class RebootstrapClusterTest {
  private static final long PATIENCE_MS = 120_000;
  private static final String TOPIC = "ledger";

  @TempDir Path directory = Path.of("target");

  private static List<String> launcher() throws IOException {
    String classPath = ClassPaths.ofBuild().barnabas();
    return JavaProcess.command(
        StartCache.options(classPath, "-Xmx256m"), classPath, "io.barnabas.cli.Main", List.of());
  }

  private static List<String> values(String name, int count) {
    return IntStream.range(0, count).mapToObj(i -> name + i).toList();
  }

  private static void produce(String servers, List<String> values) throws Exception {
    Map<String, Object> config = Map.of("bootstrap.servers", servers, "acks", "all");
    List<Future<RecordMetadata>> sent = new ArrayList<>();
    try (KafkaProducer<String, String> producer =
        new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
      for (String value : values) {
        sent.add(producer.send(new ProducerRecord<>(TOPIC, 0, "key", value)));
      }
    }
    for (Future<RecordMetadata> one : sent) {
      one.get();
    }
  }

  private static List<String> read(String servers) {
    TopicPartition partition = new TopicPartition(TOPIC, 0);
    List<String> values = new ArrayList<>();
    try (KafkaConsumer<String, String> consumer =
        new KafkaConsumer<>(
            Map.of("bootstrap.servers", servers),
            new StringDeserializer(),
            new StringDeserializer())) {
      consumer.assign(List.of(partition));
      consumer.seekToBeginning(List.of(partition));
      long end = Objects.requireNonNull(consumer.endOffsets(List.of(partition)).get(partition));
      while (consumer.position(partition) < end) {
        consumer.poll(Duration.ofSeconds(1)).forEach(record -> values.add(record.value()));
      }
    }
    return values;
  }

  private static void awaitVoters(String servers, Integer... expected) throws Exception {
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", servers))) {
      Await.until(
          "voters " + List.of(expected),
          PATIENCE_MS,
          () ->
              admin.describeMetadataQuorum().quorumInfo().get().voters().stream()
                  .map(QuorumInfo.ReplicaState::replicaId)
                  .sorted()
                  .toList()
                  .equals(List.of(expected)));
    }
  }

  private static void awaitInSync(String servers, int count) throws Exception {
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", servers))) {
      Await.until(
          count + " replicas in sync",
          PATIENCE_MS,
          () ->
              Objects.requireNonNull(
                          admin.describeTopics(List.of(TOPIC)).allTopicNames().get().get(TOPIC))
                      .partitions()
                      .getFirst()
                      .isr()
                      .size()
                  == count);
    }
  }

  private CommandLine.Result recover(int node, String... arguments) throws Exception {
    List<String> all = new ArrayList<>(List.of("cluster", "recover", "-c"));
    all.add(directory.resolve("node-" + node).resolve("node.properties").toString());
    all.addAll(List.of(arguments));
    return CommandLine.runProcess(directory, new byte[0], all);
  }

  @Test
  void oneOfThreeControllersBringsTheClusterBack() throws Exception {
    try (ClusterProcess cluster =
        ClusterProcess.barnabas(
            launcher(), directory, 3, Map.of("default.replication.factor", "3"))) {
      String servers = cluster.bootstrapServers();
      try (Admin admin = Admin.create(Map.of("bootstrap.servers", servers))) {
        admin.createTopics(List.of(new NewTopic(TOPIC, 1, (short) 3))).all().get();
      }
      List<String> records = new ArrayList<>(values("before", 1_000));
      produce(servers, records);
      awaitInSync(servers, 3);
      assertThat(recover(3).errors()).contains("still runs: stop it first.");
      cluster.node(3).stop();
      CommandLine.Result refused = recover(3, "--give-up", "1,2");
      assertThat(refused.exitCode()).isEqualTo(1);
      assertThat(refused.errors()).contains("can be reached, and may have newer metadata: 1@");
      // Of the other two disks one is lost for good, the other one comes back later.
      cluster.node(1).kill();
      cluster.node(2).kill();
      delete(cluster.node(1).dataDirectory());

      CommandLine.Result looked = recover(3);
      assertThat(looked.output())
          .contains("last change", "cannot be reached", "Nothing was changed", "--give-up 1,2.");
      CommandLine.Result recovered = recover(3, "--give-up", "1,2");
      assertThat(recovered.exitCode()).isZero();
      assertThat(recovered.output())
          .contains("has a new quorum with the metadata of node 3 (generation 1)");

      cluster.node(2).relaunch();
      Thread.sleep(3_000);
      assertThat(cluster.node(2).isReady()).as("the old one serves nothing").isFalse();
      cluster.node(3).restart();
      assertThat(read(cluster.node(3).bootstrapServers())).isEqualTo(records);
      cluster.node(2).awaitReady();
      cluster.node(1).restart();
      awaitVoters(servers, 1, 2, 3);
      awaitInSync(servers, 3);
      produce(servers, values("after", 100));
      records.addAll(values("after", 100));
      // The cluster does not depend on the one that brought it back.
      cluster.node(3).stop();
      produce(servers, values("without", 100));
      records.addAll(values("without", 100));
      assertThat(read(servers)).isEqualTo(records);
    }
  }

  @Test
  void aStandaloneNodeGetsCompanyLater() throws Exception {
    List<String> records = new ArrayList<>(values("alone", 1_000));
    String clusterId;
    try (BrokerProcess standalone =
        BrokerProcess.barnabas(launcher(), directory.resolve("node-1"), Map.of())) {
      produce(standalone.bootstrapServers(), records);
      clusterId = clusterId(standalone.bootstrapServers());
    }
    try (ClusterProcess cluster = ClusterProcess.barnabas(launcher(), directory, 3, Map.of())) {
      String servers = cluster.bootstrapServers();
      assertThat(clusterId(servers)).isEqualTo(clusterId);
      assertThat(read(servers)).isEqualTo(records);
      awaitVoters(servers, 1, 2, 3);
      produce(servers, values("together", 100));
      records.addAll(values("together", 100));
      cluster.node(2).stop();
      cluster.node(1).stop();
      cluster.node(2).relaunch();
      cluster.node(1).restart();
      cluster.node(2).awaitReady();
      assertThat(read(servers)).isEqualTo(records);
    }
  }

  /** The only controller's disk is lost, and its copy is from before the brokers' last records. */
  @Test
  void olderMetadataDoesNotSayWhichReplicaHasTheNewestRecords() throws Exception {
    try (ClusterProcess cluster =
        ClusterProcess.barnabas(launcher(), directory, 1, Map.of("process.roles", "controller"))) {
      cluster.launch(2, Map.of("process.roles", "broker")).awaitReady();
      cluster.launch(3, Map.of("process.roles", "broker")).awaitReady();
      String servers =
          cluster.node(2).bootstrapServers() + "," + cluster.node(3).bootstrapServers();
      try (Admin admin = Admin.create(Map.of("bootstrap.servers", servers))) {
        NewTopic topic = new NewTopic(TOPIC, Map.of(0, List.of(2, 3)));
        admin.createTopics(List.of(topic.configs(Map.of("min.insync.replicas", "1")))).all().get();
      }
      List<String> records = new ArrayList<>(values("before", 100));
      produce(servers, records);
      Path data = cluster.node(1).dataDirectory();
      Path copy = directory.resolve("copy");
      cluster.node(1).stop();
      copy(data, copy);
      cluster.node(1).restart();
      // The copy says that node 2 is in the ISR, and it is preferred.
      cluster.node(2).stop();
      produce(servers, values("after", 100));
      records.addAll(values("after", 100));
      cluster.node(3).stop();
      cluster.node(1).stop();
      delete(data);
      copy(copy, data);
      List<String> restore = List.of("restore", data.toString());
      assertThat(CommandLine.runProcess(directory, new byte[0], restore).exitCode()).isZero();
      cluster.node(1).relaunch();
      cluster.node(2).relaunch();
      cluster.node(3).restart();
      awaitInSync(servers, 2);
      assertThat(read(servers)).isEqualTo(records);
    }
  }

  /** Follows the advice for a node whose metadata the others have lost. */
  @Test
  void theOnlyIntactNodeBringsBackWhatAnOlderCopyHasLost() throws Exception {
    try (ClusterProcess cluster = ClusterProcess.barnabas(launcher(), directory, 3, Map.of())) {
      String servers = cluster.bootstrapServers();
      Path data = cluster.node(1).dataDirectory();
      Path copy = directory.resolve("copy");
      cluster.node(3).stop();
      cluster.node(1).stop();
      copy(data, copy);
      cluster.node(1).restart();
      try (Admin admin = Admin.create(Map.of("bootstrap.servers", servers))) {
        admin.createTopics(List.of(new NewTopic(TOPIC, Map.of(0, List.of(1, 2))))).all().get();
      }
      List<String> records = values("late", 100);
      produce(servers, records);
      cluster.node(1).kill();
      cluster.node(2).kill();
      delete(data);
      copy(copy, data);
      cluster.node(1).relaunch();
      cluster.node(3).restart();
      cluster.node(1).awaitReady();
      cluster.node(2).relaunch();

      String first = cluster.node(1).bootstrapServers();
      String advice = "run 'barnabas cluster recover' on node 2";
      Await.until(
          "the conflict is reported",
          PATIENCE_MS,
          () ->
              run("cluster", "status", "-b", first).output().contains("that the others have lost"));
      for (CommandLine.Result result :
          List.of(run("cluster", "status", "-b", first), run("explain", "cluster", "-b", first))) {
        assertThat(result.exitCode()).isNotZero();
        assertThat(result.output())
            .containsIgnoringWhitespaces(advice, "barnabas restore")
            .doesNotContain("remove-broker");
      }

      for (int node : List.of(2, 1, 3)) {
        cluster.node(node).stop();
      }
      assertThat(recover(2, "--give-up", "1,3").exitCode()).isZero();
      cluster.node(2).restart();
      cluster.node(1).restart();
      cluster.node(3).restart();
      awaitVoters(servers, 1, 2, 3);
      awaitInSync(servers, 2);
      assertThat(read(servers)).isEqualTo(records);
    }
  }

  private CommandLine.Result run(String... arguments) throws Exception {
    return CommandLine.runProcess(directory, new byte[0], List.of(arguments));
  }

  private static void copy(Path from, Path to) throws IOException {
    try (Stream<Path> paths = Files.walk(from)) {
      for (Path path : paths.toList()) {
        Files.copy(path, to.resolve(from.relativize(path).toString()));
      }
    }
  }

  private static String clusterId(String servers) throws Exception {
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", servers))) {
      return admin.describeCluster().clusterId().get();
    }
  }

  private static void delete(Path folder) throws IOException {
    try (Stream<Path> paths = Files.walk(folder)) {
      for (Path path : paths.toList().reversed()) {
        Files.delete(path);
      }
    }
  }
}
