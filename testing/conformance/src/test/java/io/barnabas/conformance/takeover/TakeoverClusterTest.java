package io.barnabas.conformance.takeover;

import static io.barnabas.harness.TakeoverCluster.succeeded;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.harness.BrokerProcess;
import io.barnabas.harness.Configs;
import io.barnabas.harness.Directories;
import io.barnabas.harness.KafkaRelease;
import io.barnabas.harness.TakeoverCluster;
import io.barnabas.harness.Until;
import io.barnabas.takeover.directory.KafkaDirectory;
import io.barnabas.takeover.plan.Plan;
import io.barnabas.world.real.RealWorld;
import io.barnabas.world.simulated.filesystem.CrashMode;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Three nodes of each release are taken over after a stop, and after a crash. */
@Tag("soak")
class TakeoverClusterTest {
  private static final List<Integer> ALL = List.of(1, 2, 3);
  private static final String MOVING = "moving";
  private static final int MOVED_RECORDS = 5;
  private static final int CRASH_STRIDE = 13;
  private static final String THROTTLE = "follower.replication.throttled.rate";

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path directory;

  /** Node 3 stops early, so its metadata and its replicas are stale. */
  @ParameterizedTest
  @EnumSource
  void aClusterThatStopsInTurnKeepsEverything(KafkaRelease release) throws Exception {
    Map<String, String> settings =
        Map.of(
            "controlled.shutdown.enable",
            "" + release.hasZooKeeper(),
            "controller.quorum.election.timeout.ms",
            "2000",
            "metadata.log.max.record.bytes.between.snapshots",
            "4000");
    try (TakeoverCluster cluster = startKafka(release, settings);
        Applications applications = new Applications(cluster, release)) {
      applications.begin();
      Map<String, Object> before = applications.describe();
      Uuid recreated = leaveWorkUnderWay(cluster, applications, release);
      cluster.stopInTurn();
      var sentAcross = applications.sendOrders(3);
      Map<Integer, Map<String, String>> kafkas = digests(cluster);

      assertThat(succeeded(cluster.takeover("check", 3))).contains("There is no obstacle");
      cluster.plan(3);
      assertThat(Files.getPosixFilePermissions(cluster.planFile()))
          .isEqualTo(PosixFilePermissions.fromString("rw-------"));
      assertRefusals(cluster, release);
      Interruptions.assertApplyGoesOnAndUndoGoesBack(
          SimulatedCopy.settingsIn(cluster.settings(1)),
          Plan.read(RealWorld.create().disk(), cluster.planFile()),
          CrashMode.LOSE_UNFLUSHED,
          CRASH_STRIDE);
      succeeded(cluster.takeover("apply", 1));
      succeeded(cluster.takeover("apply", 2));
      TakenOverFiles.assertCompactionIsNoLoss(cluster, 1);
      assertAForgottenNodeHoldsTheClusterUp(cluster);
      assertThat(succeeded(cluster.takeover("apply", 3)).contains("recreated-0 is left out"))
          .as("the stale folder, which only KRaft leaves")
          .isEqualTo(!release.hasZooKeeper());
      cluster.launchBarnabas(3);
      applications.assertRights();
      cluster.awaitReady(ALL);

      for (var sent : sentAcross) {
        sent.get();
      }
      assertThat(withoutOrders(applications.describe())).isEqualTo(withoutOrders(before));
      applications.assertTheyGoOn();
      assertTheWorkEnds(cluster, applications, recreated);
      List<String> status =
          List.of("cluster", "status", "-b", cluster.clients().bootstrapServers());
      Until.holds(
          "the status names all nodes",
          () -> cluster.command(status).output().contains("files are kept on nodes 1, 2 and 3"));
      assertNoErrors(cluster);
      cluster.killAll();
      cluster.startBarnabas(ALL);
      assertThat(withoutOrders(applications.describe()))
          .containsEntry("records of profiles", before.get("records of profiles"));
      TakenOverFiles.assertOldFormatsAgree(cluster, release);
      TakenOverFiles.replaceLinkedSegments(cluster, applications);
      assertNoErrors(cluster);

      undo(cluster, kafkas);
      cluster.startKafka(ALL);
      try (Applications restarted = new Applications(cluster, release)) {
        Until.holds(
            "Kafka serves", () -> cluster.clients().areInSync(List.of(Applications.ORDERS)));
        assertThat(before).containsAllEntriesOf(restarted.describe());
      }
    }
  }

  private TakeoverCluster startKafka(KafkaRelease release, Map<String, String> more)
      throws Exception {
    Map<String, String> settings = new TreeMap<>(more);
    settings.put("log.retention.check.interval.ms", "1000");
    return Applications.startKafka(release, 3, directory, settings);
  }

  private static Map<String, Object> withoutOrders(Map<String, Object> described) {
    Map<String, Object> rest = new TreeMap<>(described);
    rest.remove("records of orders");
    return rest;
  }

  /**
   * Leaves a reassignment, a deletion and a commit that all wait for node 3.
   *
   * @return the ID of a topic that was recreated while node 3 kept the old folder
   */
  private static Uuid leaveWorkUnderWay(
      TakeoverCluster cluster, Applications applications, KafkaRelease release) throws Exception {
    Admin admin = applications.admin();
    applications.create(new NewTopic(MOVING, Map.of(0, List.of(1))));
    beginSlowMove(applications);
    applications.createTopic("half-committed", Map.of("min.insync.replicas", "3"));
    for (String topic : List.of("deleted", "recreated")) {
      applications.createTopic(topic, Map.of("retention.bytes", "123456789"));
      applications.write(topic, "gone");
    }
    var producer = cluster.clients().producer(Map.of("transactional.id", "half"));
    try {
      producer.initTransactions();
      producer.beginTransaction();
      producer.send(Applications.record("half-committed", "decided")).get();
      if (release.hasZooKeeper()) {
        // ZooKeeper's controller deletes a topic only while all its brokers run.
        recreate(applications);
      }
      cluster.node(3).stop();
      Until.holds("node 3 has left", () -> admin.describeCluster().nodes().get().size() == 2);
      Until.holds(
          "its replica has left the ISR",
          () -> !cluster.clients().areInSync(List.of("half-committed")));
      // A commit that meets the coordinator's new epoch is retried until its marker is written.
      admin.fenceProducers(List.of("probe")).all().get();
      producer.commitTransaction();
      assertThat(applications.values("half-committed")).as("without its marker").isEmpty();
    } finally {
      // It would wait for such a commit for ever.
      producer.close(Duration.ZERO);
    }
    if (!release.hasZooKeeper()) {
      recreate(applications);
    }
    var _ = admin.deleteTopics(List.of("deleted"));
    if (release.hasZooKeeper()) {
      Until.holds(
          "the deletion is noted",
          () -> cluster.takeover("check", 1).output().contains("was being deleted"));
      assertThat(cluster.takeover("plan", 3).output()).contains("[1, 2] are still registered");
    } else {
      Until.holds(
          "the topic is deleted", () -> !admin.listTopics().names().get().contains("deleted"));
    }
    assertThat(admin.listPartitionReassignments().reassignments().get()).hasSize(1);
    return idOf(admin, "recreated");
  }

  private static void beginSlowMove(Applications applications) throws Exception {
    Admin admin = applications.admin();
    Configs.set(admin, ConfigResource.Type.BROKER, "3", Map.of(THROTTLE, "1"));
    Configs.set(
        admin,
        ConfigResource.Type.TOPIC,
        MOVING,
        Map.of("follower.replication.throttled.replicas", "*"));
    for (int i = 0; i < MOVED_RECORDS; i++) {
      applications.write(MOVING, "x".repeat(400_000));
    }
    var target = Optional.of(new NewPartitionReassignment(List.of(3)));
    admin.alterPartitionReassignments(Map.of(new TopicPartition(MOVING, 0), target)).all().get();
  }

  private static void recreate(Applications applications) throws Exception {
    applications.admin().deleteTopics(List.of("recreated")).all().get();
    Until.holds(
        "the topic is created again",
        () -> {
          applications.create(new NewTopic("recreated", Map.of(0, List.of(1, 2, 3))));
          return true;
        });
  }

  private static Uuid idOf(Admin admin, String topic) throws Exception {
    return Objects.requireNonNull(
            admin.describeTopics(List.of(topic)).allTopicNames().get().get(topic))
        .topicId();
  }

  /** Only node 1 has all records of the partition that is moving. */
  private static void assertRefusals(TakeoverCluster cluster, KafkaRelease release)
      throws Exception {
    Path folder = cluster.data(1).resolve(MOVING + "-0");
    Path elsewhere = Files.move(folder, cluster.home(1).resolve("elsewhere"));
    assertThat(cluster.takeover("apply", 1).output())
        .contains("apply with --accept-missing", "Nothing was changed");
    Files.createSymbolicLink(folder, Path.of("../elsewhere"));
    assertThat(cluster.takeover("apply", 1).output())
        .contains("is a symbolic link", "Nothing was changed");
    Files.delete(folder);
    Files.move(elsewhere, folder);
    Path segment = Segments.of(cluster, 1, Applications.ORDERS).middle();
    Files.move(segment, elsewhere);
    assertThat(cluster.takeover("apply", 1).output())
        .contains("orders-0 is corrupt from offset", "--accept-missing", "Nothing was changed");
    Files.move(elsewhere, segment);
    if (release.hasZooKeeper()) {
      Path files = cluster.zooKeeperData().resolve("version-2");
      Path ofEnsemble = Files.writeString(files.resolve("currentEpoch"), "1");
      assertThat(cluster.takeover("plan", 1).output()).contains("Name the files of a majority");
      Files.delete(ofEnsemble);
      Path empty = Files.createFile(files.resolve("log.ffffff"));
      assertThat(cluster.takeover("check", 1).output()).contains("log.ffffff is empty");
      Files.delete(empty);
      Path newer = Files.createDirectory(cluster.data(1).resolve("newer-0"));
      assertThat(cluster.takeover("plan", 1).output()).contains("lack the topics [newer]");
      Files.delete(newer);
    }
  }

  /** Kafka does not start on a node that was taken over, nor Barnabas on one that was not. */
  private static void assertAForgottenNodeHoldsTheClusterUp(TakeoverCluster cluster)
      throws Exception {
    Map<String, String> applied = FileDigests.of(cluster.data(1));
    assertThat(cluster.launchKafka(1).awaitEnd(120)).isPresent().isNotEqualTo(OptionalInt.of(0));
    cluster.stopInTurn();
    assertThat(FileDigests.of(cluster.data(1))).isEqualTo(applied);
    assertThat(cluster.launchBarnabas(3).awaitEnd(120)).hasValue(1);
    cluster.launchBarnabas(2);
    BrokerProcess first = cluster.launchBarnabas(1);
    Until.holds("node 1 waits for node 3", () -> first.output().contains("do not respond yet"));
  }

  private static void assertTheWorkEnds(
      TakeoverCluster cluster, Applications applications, Uuid recreated) throws Exception {
    Admin admin = applications.admin();
    Configs.set(admin, ConfigResource.Type.BROKER, "3", Map.of(THROTTLE, "1000000000"));
    Until.holds(
        "the reassignment has ended",
        () -> admin.listPartitionReassignments().reassignments().get().isEmpty());
    applications.awaitReplicas(MOVING, List.of(3));
    assertThat(applications.read(MOVING)).hasSize(MOVED_RECORDS);
    Until.holds(
        "the commit has its marker",
        () -> applications.values("half-committed").equals(List.of("decided")));
    assertThat(admin.listTopics().names().get()).doesNotContain("deleted");
    assertThat(idOf(admin, "recreated")).isEqualTo(recreated);
    Until.holds(
        "all are in sync",
        () -> cluster.clients().areInSync(List.of("recreated", Applications.ORDERS)));
    assertThat(applications.values("recreated")).isEmpty();
    var settings = new ConfigResource(ConfigResource.Type.TOPIC, "recreated");
    assertThat(admin.describeConfigs(List.of(settings)).all().get())
        .extractingByKey(settings)
        .returns("-1", config -> config.get("retention.bytes").value());
    assertThat(
            admin
                .createTopics(List.of(new NewTopic("new", Optional.empty(), Optional.empty())))
                .replicationFactor("new")
                .get())
        .as("Kafka's default")
        .isEqualTo(1);
  }

  /**
   * Node 1 has records of an old epoch that no other has. Node 2 has a torn end, and lacks a folder
   * and a segment. Only node 3 has all records, and it has lost its recovery points.
   */
  @ParameterizedTest
  @EnumSource
  void afterACrashTheNewestReplicaLeadsAndOnlyCopiesAreTruncated(KafkaRelease release)
      throws Exception {
    try (TakeoverCluster cluster = startKafka(release, Map.of());
        Applications applications = new Applications(cluster, release)) {
      String topic = "ledger";
      List<String> mended = List.of(topic, Applications.ORDERS, Applications.PAYMENTS);
      applications.begin();
      Map<String, Object> before = applications.describe();
      List<String> orders = applications.values(Applications.ORDERS);
      applications.createTopic(topic, Map.of());
      applications.write(topic, "first");
      diverge(cluster, topic);
      awaitLeadersWithoutNode1(cluster, applications.admin(), mended);
      applications.write(topic, "second");
      applications.write(topic, "third");
      cluster.killAll();
      damage(cluster, topic);
      Map<Integer, Map<String, String>> kafkas = digests(cluster);

      assertAnotherPlanHoldsTheClusterUp(cluster);
      succeeded(cluster.takeover("apply", 3));
      TakenOverFiles.assertCompactionIsNoLoss(cluster, 3);
      cluster.launchBarnabas(3);
      cluster.awaitReady(ALL);
      assertThat(applications.write(topic, "fourth").offset()).isEqualTo(3);
      assertThat(applications.values(topic)).containsExactly("first", "second", "third", "fourth");
      Until.holds("all are in sync", () -> cluster.clients().areInSync(mended));
      assertThat(withoutOrders(applications.describe())).isEqualTo(withoutOrders(before));
      // A Kafka that is killed may forget that it has deleted the first orders.
      assertThat(applications.values(Applications.ORDERS)).endsWith(orders.toArray(String[]::new));
      for (String each : mended) {
        TakenOverFiles.assertReplicasAgree(cluster, each);
      }
      applications.assertTheyGoOn();
      assertThat(cluster.node(3).output()).doesNotContain("ERROR");
      if (release == KafkaRelease.KRAFT_3_9 || release == KafkaRelease.KRAFT_4_4) {
        assertAVoterCannotBeginTwice(cluster);
      }
      undo(cluster, kafkas);
    }
  }

  private static void damage(TakeoverCluster cluster, String tornTopic) throws IOException {
    Path segment = Segments.of(cluster, 2, tornTopic).first();
    try (FileChannel torn = FileChannel.open(segment, StandardOpenOption.WRITE)) {
      torn.truncate(torn.size() - 5);
    }
    Directories.delete(Segments.of(cluster, 2, Applications.PAYMENTS).folder());
    for (int id : List.of(1, 2)) {
      Files.delete(Segments.of(cluster, id, Applications.ORDERS).middle());
    }
    // Kafka notes its recovery points only now and then. Node 2 has lost a segment below one.
    long flushed = Segments.of(cluster, 2, Applications.ORDERS).files().lastKey();
    Files.writeString(
        cluster.data(2).resolve(KafkaDirectory.RECOVERY_POINTS),
        "0\n1\n%s 0 %s\n".formatted(Applications.ORDERS, flushed));
    Files.writeString(cluster.data(3).resolve(KafkaDirectory.RECOVERY_POINTS), "");
  }

  /** Leaves nodes 1 and 2 waiting, and node 3 as Kafka's. */
  private static void assertAnotherPlanHoldsTheClusterUp(TakeoverCluster cluster) throws Exception {
    cluster.plan(1);
    Path other = Files.move(cluster.planFile(), cluster.planFile().resolveSibling("other.plan"));
    cluster.plan(1);
    succeeded(cluster.takeover("apply", 1, "--accept-missing"));
    assertThat(cluster.takeover("apply", 2).output())
        .contains("no folder of its replica payments-0", "Nothing was changed");
    assertThat(succeeded(cluster.takeover("apply", 2, "--accept-missing")))
        .contains("payments-0. The longest of the other logs", "orders-0 is corrupt from offset");
    succeeded(
        cluster.command(
            List.of(
                "takeover", "apply", cluster.settings(3).toString(), "--plan", other.toString())));
    BrokerProcess third = cluster.launchBarnabas(3);
    cluster.launchBarnabas(2);
    BrokerProcess first = cluster.launchBarnabas(1);
    Until.holds("node 1 refuses", () -> first.output().contains("with one plan on all nodes"));
    third.kill();
    assertThat(cluster.takeover("apply", 3).output())
        .contains("To apply another, run 'barnabas takeover undo'");
    succeeded(cluster.takeover("undo", 3));
  }

  /**
   * It would have forgotten its votes. The other releases give a directory no ID, so such a node
   * joins as a new member.
   */
  private static void assertAVoterCannotBeginTwice(TakeoverCluster cluster) throws Exception {
    cluster.node(1).stop();
    succeeded(cluster.takeover("undo", 1, "--accept-loss"));
    succeeded(cluster.takeover("apply", 1, "--accept-missing"));
    assertThat(cluster.launchBarnabas(1).awaitEnd(120)).hasValue(1);
    assertThat(cluster.node(1).output()).contains("has been a voter of the cluster before");
  }

  private static void diverge(TakeoverCluster cluster, String topic) throws Exception {
    try (var producer =
        cluster.clients().producer(Map.of("acks", "1", "enable.idempotence", "false"))) {
      assertThat(producer.partitionsFor(topic).getFirst().leader().id()).isEqualTo(1);
      cluster.node(2).kill();
      cluster.node(3).kill();
      for (int i = 0; i < 5; i++) {
        producer.send(Applications.record(topic, "diverged-" + i)).get();
      }
      cluster.killAll();
    }
    cluster.startKafka(List.of(2, 3));
  }

  /**
   * Kafka fences the killed brokers in any order. If node 1 is the last, only an unclean election
   * gives its partitions a leader.
   */
  private static void awaitLeadersWithoutNode1(
      TakeoverCluster cluster, Admin admin, List<String> topics) throws Exception {
    Until.holds(
        "another node leads",
        () -> {
          List<TopicPartitionInfo> partitions = cluster.clients().partitions(topics);
          if (partitions.stream().anyMatch(it -> it.leader() == null || it.leader().isEmpty())) {
            admin.electLeaders(ElectionType.UNCLEAN, null).partitions().get();
          }
          return partitions.stream()
              .allMatch(
                  it -> it.isr().stream().map(Node::id).sorted().toList().equals(List.of(2, 3)));
        });
  }

  private static Map<Integer, Map<String, String>> digests(TakeoverCluster cluster)
      throws IOException {
    Map<Integer, Map<String, String>> digests = new TreeMap<>();
    for (int id : ALL) {
      digests.put(id, FileDigests.of(cluster.data(id)));
    }
    return digests;
  }

  private static void assertNoErrors(TakeoverCluster cluster) throws IOException {
    for (int id : ALL) {
      assertThat(cluster.node(id).output()).doesNotContain("ERROR", "correct the setting");
    }
  }

  private static void undo(TakeoverCluster cluster, Map<Integer, Map<String, String>> kafkas)
      throws Exception {
    cluster.killAll();
    for (int id : ALL) {
      succeeded(cluster.takeover("undo", id, "--accept-loss"));
    }
    assertThat(digests(cluster)).isEqualTo(kafkas);
  }
}
