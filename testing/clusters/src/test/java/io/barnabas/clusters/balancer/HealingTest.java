package io.barnabas.clusters.balancer;

import static io.barnabas.clusters.balancer.BalancerTest.count;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.api.simulated.Requests;
import io.barnabas.api.simulated.TestClient;
import io.barnabas.balancer.moves.BalancerRequest;
import io.barnabas.clusters.fixtures.SimulatedCluster;
import io.barnabas.metadata.BalancerImage.Mark;
import io.barnabas.world.simulated.DiskOperation;
import io.barnabas.world.simulated.fixtures.Certificates;
import io.barnabas.world.simulated.fixtures.NodeLanguage;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Whole nodes replace lost disks and voters, also where they must prove who they are. */
@ExtendWith(NodeLanguage.class)
@Tag("soak")
class HealingTest {
  private static final int SOON_MS = 30_000;

  @TempDir static Path keys;

  private static Map<String, String> quick(Map<String, String> more) {
    Map<String, String> settings = new HashMap<>(BalancerTest.QUICK);
    settings.putAll(more);
    return settings;
  }

  @Test
  void theReplicasOfAFailedDiskAreReplacedAndItsBrokerKeepsTheOthers() {
    SimulatedCluster.run(
        1,
        4,
        quick(Map.of("log.dirs", "/a,/b")),
        cluster -> {
          Uuid topic = cluster.createTopic("t", 8, 3);
          int victim = cluster.other();
          Uuid good = cluster.newest().broker(victim).orElseThrow().directories().getFirst();
          var disk = cluster.world().machine(SimulatedCluster.machine(victim)).disk();
          for (DiskOperation each : DiskOperation.values()) {
            disk.failAlways(each, path -> path.startsWith("/b"));
          }
          cluster.await(
              "all are whole again",
              120_000,
              () ->
                  count(cluster, topic, each -> each.replicas().contains(victim)) == 3
                      && count(cluster, topic, each -> each.isr().size() == 3) == 8);
          assertThat(count(cluster, topic, each -> each.directoryOf(victim).equals(good)))
              .isEqualTo(3);
        });
  }

  private static List<Integer> voters(SimulatedCluster cluster, int asked) {
    return cluster.parts(asked).controller().quorumStatus().voters().stream()
        .map(voter -> voter.member().nodeId())
        .toList();
  }

  /** The spare is no broker, so a third of the brokers stay away. */
  @Test
  void aSpareControllerGetsTheVoteOfALostOneAlthoughTheActiveControllerChanges() {
    SimulatedCluster.run(
        2,
        3,
        BalancerTest.QUICK,
        cluster -> {
          cluster.createTopic("t", 3, 3);
          cluster.change("process.roles", "controller");
          cluster.change("listeners", "PLAINTEXT://:9092,CONTROLLER://n4:9093");
          cluster.change("controller.listener.names", "CONTROLLER");
          cluster.change("controller.quorum.voters", "1@n1:9093,2@n2:9093,3@n3:9093,4@n4:9093");
          cluster.begin(4).join();
          int first = cluster.controller();
          int lost = cluster.other();
          int second = 6 - first - lost;
          cluster.crash(lost);
          cluster.await(
              "it is marked",
              SOON_MS,
              () -> cluster.newest().balancer().has(Mark.Kind.VOTER_LOST, lost));

          BalancerTest.ask(cluster, first, new BalancerRequest.Pause());
          BalancerTest.sleep(cluster, 2_000);
          assertThat(voters(cluster, first)).containsExactlyInAnyOrder(1, 2, 3);
          BalancerTest.ask(cluster, first, new BalancerRequest.Resume());

          cluster.await("it is removed", SOON_MS, () -> !voters(cluster, first).contains(lost));
          cluster.await("another is elected", SOON_MS, () -> cluster.quorum().elect(second));
          assertThat(voters(cluster, second)).containsExactlyInAnyOrder(first, second);
          cluster.await(
              "it is over",
              SOON_MS,
              () -> cluster.newest().balancer().nodesMarked(Mark.Kind.VOTER_LOST).isEmpty());
          assertThat(voters(cluster, second)).containsExactlyInAnyOrder(first, second, 4);
        });
  }

  /** The certificates name the machines n1 to n3, so host names are not compared. */
  private static Map<String, String> secured(String protocol, String superUsers) throws Exception {
    Map<String, String> settings = quick(new Certificates(keys).showing("node"));
    settings.putAll(new Certificates(keys).trustingIn("node"));
    settings.put("ssl.endpoint.identification.algorithm", "");
    settings.put(
        "listener.security.protocol.map",
        "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,NODES:" + protocol);
    settings.put(
        "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
    settings.put("super.users", superUsers);
    return settings;
  }

  @Test
  void aNewBrokerIsFilledWithTlsSaslAndAcls() throws Exception {
    Map<String, String> settings = secured("SASL_SSL", "User:node;User:ANONYMOUS");
    settings.put("sasl.enabled.mechanisms", "PLAIN");
    settings.put("sasl.mechanism.inter.broker.protocol", "PLAIN");
    settings.put(
        "listener.name.nodes.plain.sasl.jaas.config",
        "org.apache.kafka.common.security.plain.PlainLoginModule required username=node"
            + " password=good user_node=good;");
    SimulatedCluster.run(
        3,
        3,
        true,
        settings,
        cluster -> {
          Uuid topic = cluster.createTopic("t", 4, 3);
          cluster.begin(4).join();
          cluster.await(
              "it leads", SOON_MS, () -> count(cluster, topic, each -> each.leader() == 4) == 1);
        });
  }

  @Test
  void aLostBrokerIsReplacedWhereNodesMayNotDescribeEachOthersDisks() throws Exception {
    Map<String, String> settings = secured("SSL", "User:ANONYMOUS");
    settings.put("ssl.client.auth", "required");
    settings.put("allow.everyone.if.no.acl.found", "true");
    SimulatedCluster.run(
        4,
        4,
        true,
        settings,
        cluster -> {
          Uuid topic = cluster.createTopic("t", 4, 3);
          try (TestClient admin = cluster.client(cluster.controller())) {
            Requests.allow(admin, "User:CN=node", AclOperation.CLUSTER_ACTION);
          }
          int lost = cluster.other();
          cluster.crash(lost);
          cluster.await(
              "all are whole again",
              SOON_MS,
              () ->
                  count(cluster, topic, it -> it.isr().size() == 3 && !it.replicas().contains(lost))
                      == 4);
        });
  }
}
