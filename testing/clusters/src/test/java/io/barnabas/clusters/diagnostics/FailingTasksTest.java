package io.barnabas.clusters.diagnostics;

import static io.barnabas.balancer.control.BalancerDeclarations.BALANCER;
import static io.barnabas.clusters.diagnostics.TaskFaults.LIMIT_MS;
import static io.barnabas.clusters.diagnostics.TaskFaults.configure;
import static io.barnabas.clusters.diagnostics.TaskFaults.createOnFourthNode;
import static io.barnabas.clusters.diagnostics.TaskFaults.disk;
import static io.barnabas.clusters.diagnostics.TaskFaults.fails;
import static io.barnabas.clusters.diagnostics.TaskFaults.leader;
import static io.barnabas.clusters.diagnostics.TaskFaults.recovers;
import static io.barnabas.clusters.diagnostics.TaskFaults.run;
import static io.barnabas.clusters.diagnostics.TaskFaults.sleep;
import static io.barnabas.control.ControlDeclarations.CONTROLLER_REGISTRATION;
import static io.barnabas.control.ControlDeclarations.FENCING;
import static io.barnabas.control.ControlDeclarations.FINALIZATION;
import static io.barnabas.control.ControlDeclarations.PREFERRED_LEADERS;
import static io.barnabas.coordinator.CoordinatorDeclarations.COORDINATOR_LOADS;
import static io.barnabas.mirror.control.MirrorDeclarations.MIRRORS;
import static io.barnabas.net.NetworkDeclarations.CERTIFICATES;
import static io.barnabas.queues.settings.QueueDeclarations.SHARE_STATE_CHANGES;
import static io.barnabas.records.fetch.RecordsDeclarations.DIRECTORY_REPORTS;
import static io.barnabas.replica.manager.ReplicaDeclarations.DIRECTORY_MOVES;
import static io.barnabas.replica.manager.ReplicaDeclarations.REPLICA_CHANGES;
import static io.barnabas.schemas.state.SchemaDeclarations.SCHEMAS;
import static io.barnabas.security.settings.SecurityDeclarations.TOKEN_EXPIRY;
import static io.barnabas.server.tasks.ServerDeclarations.AUDIT_TOPIC;
import static io.barnabas.server.tasks.ServerDeclarations.HOST_LOOKUPS;
import static io.barnabas.transactions.state.TransactionDeclarations.HANGING_TRANSACTIONS;
import static io.barnabas.transactions.state.TransactionDeclarations.TRANSACTION_MARKERS;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.api.simulated.Requests;
import io.barnabas.api.simulated.TestClient;
import io.barnabas.clusters.fixtures.MirroredPair;
import io.barnabas.clusters.fixtures.RefusingQuorum;
import io.barnabas.clusters.fixtures.SimulatedCluster;
import io.barnabas.clusters.fixtures.TransactionalClient;
import io.barnabas.metadata.DelegationTokenImage;
import io.barnabas.metadata.Features;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.mirror.commands.MirrorRequest;
import io.barnabas.world.simulated.DiskOperation;
import io.barnabas.world.simulated.fixtures.Certificates;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.AlterReplicaLogDirsRequestData;
import org.apache.kafka.common.message.AlterReplicaLogDirsRequestData.AlterReplicaLogDir;
import org.apache.kafka.common.message.AlterReplicaLogDirsRequestData.AlterReplicaLogDirTopic;
import org.apache.kafka.common.message.AlterReplicaLogDirsResponseData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The background tasks that take long to fail, each through what it uses. The commands' {@code
 * TaskFaultsTest} has the others, and shows that a failing task reaches the operator.
 */
@Tag("soak")
class FailingTasksTest {
  private static final Map<String, String> TWO_DIRECTORIES = Map.of("log.dirs", "/data,/more");

  private static final Map<String, String> COMPACTED = Map.of("cleanup.policy", "compact");

  @Test
  void aDeadBrokerCannotBeFenced() {
    run(
        3,
        Map.of(),
        cluster -> {
          cluster.refuseMetadata(true);
          cluster.crash(cluster.other());
          fails(FENCING, cluster, RefusingQuorum.REASON);
          cluster.refuseMetadata(false);
          recovers(cluster, 5);
        });
  }

  @Test
  void aLeadershipCannotReturn() {
    run(
        3,
        Map.of("leader.imbalance.check.interval.seconds", "20"),
        cluster -> {
          int preferred = cluster.other();
          cluster.createTopic(
              Requests.topicOn("t", List.of(preferred, cluster.controller()), Map.of()));
          cluster.stop(preferred);
          cluster.kill(preferred);
          cluster.begin(preferred).join();
          cluster.await(
              "it is in sync",
              LIMIT_MS,
              () -> MirroredPair.partition(cluster, "t").isr().size() == 2);
          cluster.refuseMetadata(true);
          fails(PREFERRED_LEADERS, cluster, RefusingQuorum.REASON);
          cluster.refuseMetadata(false);
          recovers(cluster, 25);
        });
  }

  @Test
  void aLostReplicaCannotBeReplaced() {
    run(
        3,
        Map.of(
            "balancer.mode",
            "on",
            "balancer.heal.after.ms",
            "20000",
            "balancer.check.interval.ms",
            "1000"),
        cluster -> {
          int lost = cluster.other();
          cluster.createTopic(Requests.topicOn("t", List.of(cluster.controller(), lost), Map.of()));
          cluster.crash(lost);
          cluster.await("it is fenced", LIMIT_MS, () -> cluster.isFenced(lost));
          cluster.refuseMetadata(true);
          fails(BALANCER, cluster, RefusingQuorum.REASON);
          cluster.refuseMetadata(false);
          recovers(cluster, 10);
        });
  }

  @Test
  void anExpiredTokenCannotBeRemoved() {
    Map<String, String> settings =
        Map.of(
            "delegation.token.secret.key",
            "secret",
            "delegation.token.expiry.check.interval.ms",
            "2000");
    run(
        1,
        settings,
        cluster -> {
          long endMs = cluster.world().clock().wallTimeMillis() + 5_000;
          var token = new DelegationTokenImage("User:a", "User:a", List.of(), 0, endMs, endMs);
          MirroredPair.apply(
              cluster, new MetadataRecord.DelegationTokenChanged("id", Optional.of(token)));
          cluster.refuseMetadata(true);
          fails(TOKEN_EXPIRY, cluster, RefusingQuorum.REASON);
          cluster.refuseMetadata(false);
          recovers(cluster, 5);
        });
  }

  @Test
  void anUpgradeCannotBeFinalized() {
    run(
        1,
        Map.of("barnabas.version.raise.delay.ms", "30000"),
        cluster -> {
          MirroredPair.apply(
              cluster, new MetadataRecord.FeatureLevelSet(Features.RELEASE, (short) 1));
          cluster.kill(1);
          cluster.startAll();
          cluster.refuseMetadata(true);
          fails(FINALIZATION, cluster, RefusingQuorum.REASON);
          cluster.refuseMetadata(false);
          recovers(cluster, 15);
        });
  }

  @Test
  void aRestartedControllerCannotRegister() {
    run(
        3,
        Map.of(),
        cluster -> {
          int restarted = cluster.other();
          cluster.kill(restarted);
          cluster.await("it is fenced", LIMIT_MS, () -> cluster.isFenced(restarted));
          cluster.refuseMetadata(true);
          var _ = cluster.begin(restarted);
          fails(CONTROLLER_REGISTRATION, cluster, RefusingQuorum.REASON);
          cluster.refuseMetadata(false);
          recovers(cluster, 10);
        });
  }

  /** Creates a topic on the only node, and asks to move it to the other data directory. */
  private static void beginMove(SimulatedCluster cluster, Runnable fault) throws IOException {
    Uuid id = cluster.createTopic("t", 1, 1);
    sleep(cluster, 2_000);
    try (TestClient client = cluster.client(1)) {
      assertThat(Requests.produce(client, id, 0, -1, 1_000)).isEqualTo(Errors.NONE);
    }
    fault.run();
    var target =
        new AlterReplicaLogDir()
            .setPath(disk(cluster, 1).exists(Path.of("/data/t-0")) ? "/more" : "/data");
    target.topics().add(new AlterReplicaLogDirTopic().setName("t").setPartitions(List.of(0)));
    var request = new AlterReplicaLogDirsRequestData();
    request.dirs().add(target);
    var response = MirroredPair.call(cluster, 1, 2, request, AlterReplicaLogDirsResponseData.class);
    assertThat(response.results().getFirst().partitions().getFirst().errorCode()).isZero();
  }

  @Test
  void aReplicaCannotBeCopiedToAnotherDirectory() {
    run(
        1,
        TWO_DIRECTORIES,
        cluster -> {
          Predicate<Path> copies = path -> path.toString().matches(".*-future/.*\\.log");
          beginMove(cluster, () -> disk(cluster, 1).refuseAlways(DiskOperation.APPEND, copies));
          fails(DIRECTORY_MOVES, cluster, "t-0");
          disk(cluster, 1).heal();
          recovers(cluster, 5);
        });
  }

  @Test
  void theControllerDoesNotLearnOfAMovedReplica() {
    run(
        1,
        TWO_DIRECTORIES,
        cluster -> {
          beginMove(cluster, () -> cluster.refuseMetadata(true));
          fails(DIRECTORY_REPORTS, cluster, "");
          cluster.refuseMetadata(false);
          recovers(cluster, 10);
        });
  }

  @Test
  void aReplicaCannotTakeItsNewSettings() {
    run(
        1,
        Map.of(),
        cluster -> {
          cluster.createTopic("t", 1, 1);
          sleep(cluster, 2_000);
          disk(cluster, 1)
              .refuseAlways(
                  DiskOperation.APPEND, path -> path.toString().contains("unforced-topics"));
          configure(cluster, "t", "flush.messages", "1000");
          fails(REPLICA_CHANGES, cluster, "t-0");
          disk(cluster, 1).heal();
          recovers(cluster, 15);
        });
  }

  @Test
  void aCoordinatorCannotReadItsState() {
    run(
        3,
        Map.of(),
        cluster -> {
          var producer = new TransactionalClient(cluster, "p");
          producer.initialise();
          // Only the files of closed segments are closed.
          configure(cluster, Topic.TRANSACTION_STATE_TOPIC_NAME, "segment.ms", "1");
          sleep(cluster, 1_000);
          producer.initialise();
          int first = producer.coordinator();
          sleep(cluster, 100_000);
          List<Integer> others = Stream.of(1, 2, 3).filter(id -> id != first).toList();
          others.forEach(id -> disk(cluster, id).limitOpenFiles(0));
          cluster.crash(first);
          fails(COORDINATOR_LOADS, cluster, "__transaction_state-0");
          others.forEach(id -> disk(cluster, id).limitOpenFiles(Integer.MAX_VALUE));
          recovers(cluster, 65);
        });
  }

  @Test
  void aPartitionTakesNoMarker() {
    run(
        3,
        Map.of(),
        cluster -> {
          var producer = new TransactionalClient(cluster, "confidential");
          producer.initialise();
          createOnFourthNode(cluster, "t", Map.of());
          producer.write("t", 0, "a");
          cluster.crash(4);
          producer.beginToEnd(true);
          fails(TRANSACTION_MARKERS, cluster, "t-0");
          assertThat(TaskFaults.failing(cluster).toString()).doesNotContain("confidential");
          cluster.begin(4).join();
          recovers(cluster, 8);
        });
  }

  @Test
  void withoutCoordinatorsAnIdleTransactionCannotBeChecked() {
    run(
        3,
        Map.of("transaction.max.timeout.ms", "20000"),
        cluster -> {
          cluster.createTopic("t", 1, 3);
          createOnFourthNode(cluster, Topic.TRANSACTION_STATE_TOPIC_NAME, COMPACTED);
          var producer = new TransactionalClient(cluster, "p");
          producer.initialise();
          producer.write("t", 0, "a");
          cluster.crash(4);
          fails(HANGING_TRANSACTIONS, cluster, "__transaction_state");
          cluster.begin(4).join();
          recovers(cluster, 65);
        });
  }

  @Test
  void aShareGroupGetsNoState() {
    run(
        3,
        Map.of(),
        cluster -> {
          cluster.createTopic("t", 1, 3);
          cluster.createTopic(Topic.GROUP_METADATA_TOPIC_NAME, 1, 3);
          createOnFourthNode(
              cluster,
              Topic.SHARE_GROUP_STATE_TOPIC_NAME,
              Map.of("cleanup.policy", "delete", "retention.ms", "-1"));
          cluster.crash(4);
          sleep(cluster, 5_000);
          var join =
              new ShareGroupHeartbeatRequestData()
                  .setGroupId("workers")
                  .setMemberId(new Uuid(1, 1).toString())
                  .setSubscribedTopicNames(List.of("t"));
          int coordinator = leader(cluster, Topic.GROUP_METADATA_TOPIC_NAME);
          assertThat(
                  MirroredPair.call(
                          cluster, coordinator, 1, join, ShareGroupHeartbeatResponseData.class)
                      .errorCode())
              .isZero();
          fails(SHARE_STATE_CHANGES, cluster, "workers");
          cluster.begin(4).join();
          recovers(cluster, 15);
        });
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aMirrorCannotCreateATopic(boolean isPausedAfterwards) {
    MirroredPair.run(
        1,
        1,
        pair -> {
          pair.create();
          pair.target().refuseMetadata(true);
          pair.source().createTopic("later", 1, 1);
          fails(MIRRORS, pair.target(), "step TOPIC");
          pair.target().refuseMetadata(false);
          if (isPausedAfterwards) {
            pair.direct(new MirrorRequest.Pause(MirroredPair.MIRROR));
          }
          recovers(pair.target(), 10);
        });
  }

  @Test
  void aRenewedKeyStoreIsBroken(@TempDir Path directory) throws Exception {
    Map<String, String> settings = new HashMap<>(new Certificates(directory).showing("n1"));
    settings.put("listeners", "PLAINTEXT://:9092,CONTROLLER://:9093,SSL://:9095");
    settings.put("advertised.listeners", "PLAINTEXT://n1:9092,SSL://n1:9095");
    Path file = Path.of(Objects.requireNonNull(settings.get("ssl.keystore.location")));
    byte[] content = Files.readAllBytes(file);
    run(
        1,
        settings,
        cluster -> {
          Files.writeString(file, "half a file");
          fails(CERTIFICATES, cluster, file.getFileName().toString());
          Files.write(file, content);
          recovers(cluster, 35);
        });
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aHostHasNoAddress(boolean isSettingCorrected) {
    String setting = "max.connections.per.ip.overrides";
    run(
        1,
        Map.of(setting, "later:5"),
        cluster -> {
          fails(HOST_LOOKUPS, cluster, "later");
          if (isSettingCorrected) {
            try (TestClient client = cluster.client(1)) {
              assertThat(Requests.alterBroker(client, "", setting, "n1:50")).isEqualTo(Errors.NONE);
            }
            recovers(cluster, 1);
          } else {
            cluster.world().machine("later");
            recovers(cluster, 65);
          }
        });
  }

  @Test
  void theSchemasAreOffline() {
    run(
        3,
        Map.of("schema.registry.listener", "http://:8081"),
        cluster -> {
          createOnFourthNode(cluster, "_schemas", Map.of());
          cluster.crash(4);
          fails(SCHEMAS, cluster, "_schemas");
          cluster.begin(4).join();
          recovers(cluster, 10);
        });
  }

  @Test
  void theAuditTopicIsOffline() {
    run(
        3,
        Map.of("barnabas.audit.topic", "audit"),
        cluster -> {
          createOnFourthNode(cluster, "audit", Map.of());
          cluster.crash(4);
          cluster.createTopic("t", 1, 1);
          fails(AUDIT_TOPIC, cluster, "audit");
          cluster.begin(4).join();
          recovers(cluster, 10);
        });
  }
}
