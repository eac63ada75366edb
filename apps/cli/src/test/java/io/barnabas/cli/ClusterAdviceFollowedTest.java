package io.barnabas.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.admin.balance.BrokerRemoval;
import io.barnabas.admin.balance.MoveExecutor;
import io.barnabas.admin.client.Reports;
import io.barnabas.admin.explain.ClusterCause;
import io.barnabas.admin.explain.TopicCause;
import io.barnabas.admin.explain.balancer.BalancerCause;
import io.barnabas.cli.Operator.Advice;
import io.barnabas.world.simulated.fixtures.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.function.Consumer;
import org.apache.kafka.clients.admin.Admin;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Follows the advice of the findings about brokers, replicas, the quorum and the balancer. */
@Tag("soak")
class ClusterAdviceFollowedTest {
  private static final String REMOVE = "cluster remove-broker";
  private static final String ELECT = "cluster elect-leaders";

  @RegisterExtension private final Operator operator = new Operator();
  @TempDir private Path directory = Path.of("target");

  private BrokerSet start(int brokers) throws Exception {
    return BrokerSet.start(directory, brokers, Map.of("auto.leader.rebalance.enable", "false"));
  }

  private String produce(String line) throws IOException {
    return "produce t " + Files.writeString(directory.resolve("line"), line + "\n");
  }

  /** A topic with a record, and with replicas on each broker. */
  private Terminal withTopic(BrokerSet cluster, int replicas) throws IOException {
    Terminal terminal = cluster.terminal();
    terminal.output(
        "topics create t --partitions 6 --replicas %s -c min.insync.replicas=1"
            .formatted(replicas));
    terminal.output(produce("kept"));
    return terminal;
  }

  private static void isWellWithTheRecord(Terminal terminal) {
    terminal.await(0, "cluster status");
    assertThat(terminal.output("consume t --from beginning --max 1")).isEqualTo("kept\n");
  }

  @Test
  @Follows(cause = "BROKER_FENCED", command = REMOVE, in = "BrokerStates")
  void aLostBrokerIsRemoved() throws Exception {
    try (BrokerSet cluster = start(3)) {
      Terminal terminal = withTopic(cluster, 2);
      cluster.stop(3);
      Advice advice = operator.sees(terminal, "cluster", TopicCause.BROKER_FENCED);
      terminal.await(3, "explain cluster", "Node 3 is down or unreachable");

      advice.follow(REMOVE);

      advice.isResolved();
      isWellWithTheRecord(terminal);
    }
  }

  @Test
  @Follows(cause = "BALANCER_STALLED", command = REMOVE, in = "BalancerText")
  @Follows(cause = "BROKER_FENCED", command = REMOVE, in = "ClusterAdvice")
  void brokersThatAreTooManyForTheBalancerAreRemoved() throws Exception {
    Map<String, String> settings =
        Map.of("balancer.check.interval.ms", "1000", "balancer.heal.after.ms", "1000");
    try (BrokerSet cluster = BrokerSet.start(directory, 5, settings)) {
      Terminal terminal = withTopic(cluster, 3);
      // The balancer would replace the first broker before the second has stopped.
      terminal.output("cluster balance pause");
      cluster.stop(4);
      cluster.stop(5);
      terminal.output("cluster balance resume");
      Advice stalled = operator.sees(terminal, "cluster", BalancerCause.BALANCER_STALLED);
      stalled.filling("NODE", 4).follow(REMOVE);
      stalled.isResolved();

      Advice fenced = operator.sees(terminal, "cluster", TopicCause.BROKER_FENCED);
      fenced.ofStatus().filling("NODE", 5).follow(REMOVE);
      fenced.isResolved();
      isWellWithTheRecord(terminal);
    }
  }

  @Test
  void withoutASpareBrokerTheAdviceIsAReplacementAndNeverFewerReplicas() throws Exception {
    try (BrokerSet cluster = start(3)) {
      Terminal terminal = withTopic(cluster, 3);
      assertThat(terminal.errors(1, "cluster drain 3"))
          .contains("cluster maintenance")
          .doesNotContain("fewer replicas");
      cluster.stop(3);
      Advice advice = operator.sees(terminal, "cluster", TopicCause.BROKER_FENCED);
      assertThat(advice.commands()).isEmpty();
      terminal.await(3, "cluster status", "the same settings and an empty directory");

      cluster.start(3, Map.of("log.dirs", directory.resolve("empty").toString()));

      advice.isResolved();
      isWellWithTheRecord(terminal);
    }
  }

  @Test
  void tooFewReplicasForCommitsAreWarnedOfAndExplained() throws Exception {
    try (BrokerSet cluster = start(3)) {
      Terminal terminal = withTopic(cluster, 3);
      terminal.output("consume t --group g --from beginning --max 1");
      terminal.output("topics config set __consumer_offsets min.insync.replicas=2");
      assertThat(terminal.errors(0, "topics replicas __consumer_offsets 3"))
          .doesNotContain("refuses");
      assertThat(terminal.errors(0, "topics replicas __consumer_offsets 2"))
          .contains("min.insync.replicas=2", "refuses offset commits");

      cluster.stop(2);
      cluster.stop(3);
      terminal.await(3, "explain cluster", "cannot commit their offsets");
    }
  }

  private Terminal withUnregisteredBroker(BrokerSet cluster) throws IOException {
    Terminal terminal = withTopic(cluster, 2);
    cluster.stop(3);
    terminal.await(0, "cluster unregister 3");
    return terminal;
  }

  @Test
  @Follows(cause = "BROKER_UNREGISTERED", command = REMOVE, in = "ClusterAdvice")
  void theReplicasOfAnUnregisteredBrokerAreReplaced() throws Exception {
    try (BrokerSet cluster = start(3)) {
      Terminal terminal = withUnregisteredBroker(cluster);
      Advice advice = operator.sees(terminal, "cluster", TopicCause.BROKER_UNREGISTERED);
      advice.follow(REMOVE);
      advice.isResolved();
      isWellWithTheRecord(terminal);
    }
  }

  @Test
  @Follows(cause = "BROKER_UNREGISTERED", command = REMOVE, in = "Diagnosis")
  void aTopicGetsRidOfAnUnregisteredBroker() throws Exception {
    try (BrokerSet cluster = start(3)) {
      Terminal terminal = withUnregisteredBroker(cluster);
      Advice advice = operator.sees(terminal, "topic t", TopicCause.BROKER_UNREGISTERED);
      advice.follow(REMOVE);
      advice.isResolved();
      isWellWithTheRecord(terminal);
    }
  }

  @Test
  @Follows(cause = "BROKER_CORDONED", command = "cluster config unset", in = "SettingFindings")
  @Follows(cause = "BROKER_CORDONED", command = REMOVE, in = "SettingFindings")
  void aDrainedBrokerIsUsedAgainOrRemoved() throws Exception {
    try (BrokerSet cluster = start(2)) {
      Terminal terminal = withTopic(cluster, 1);
      assertThat(terminal.output("cluster drain 2")).contains("stays cordoned", REMOVE + " 2");
      Advice advice = operator.sees(terminal, "cluster", ClusterCause.BROKER_CORDONED);
      advice.follow("cluster config unset");
      advice.isResolved();

      terminal.output("cluster drain 2");
      advice = operator.sees(terminal, "node 2", ClusterCause.BROKER_CORDONED);
      cluster.stop(2);
      advice.follow(REMOVE);
      isWellWithTheRecord(terminal);
    }
  }

  @Test
  @Follows(cause = "SETTING_OVERRIDDEN", command = "cluster config set", in = "SettingFindings")
  void anEditedSettingThatTheClusterOverridesIsPutIntoEffect() throws Exception {
    String name = "unclean.leader.election.enable";
    try (BrokerSet cluster = BrokerSet.start(directory, 1, Map.of(name, "true"))) {
      cluster.stop(1);
      cluster.start(1, Map.of(name, "false"));
      Advice advice = operator.sees(cluster.terminal(), "cluster", ClusterCause.SETTING_OVERRIDDEN);
      assertThat(advice.finding().what())
          .isEqualTo(name + " is true, although the settings of node 1 say false.");
      advice.follow("cluster config set");
      advice.isResolved();
    }
  }

  @Test
  @Follows(cause = "SINGLE_REPLICA", command = "topics replicas", in = "ClusterAdvice")
  void aTopicWithOneReplicaSurvivesAStopAfterwards() throws Exception {
    try (BrokerSet cluster = start(3)) {
      Terminal terminal = cluster.terminal();
      terminal.output("topics create t --replicas 1");
      Advice advice = operator.sees(terminal, "cluster", ClusterCause.SINGLE_REPLICA);
      advice.follow("topics replicas");
      advice.isResolved();
      cluster.stop(3);
      terminal.output(produce("accepted"));
    }
  }

  @Test
  @Follows(cause = "LEADER_SHUT_DOWN", command = ELECT, in = "LeaderFindings")
  @Follows(cause = "LEADERS_ON_ONE_NODE", command = ELECT, in = "StabilityFindings")
  void thePreferredLeadersReturnAfterARestart() throws Exception {
    try (BrokerSet cluster = start(2)) {
      Terminal terminal = cluster.terminal();
      terminal.output("topics create t --partitions 12 --replicas 2");
      restartBroker2(cluster);
      Advice ofTopic = operator.sees(terminal, "topic t", TopicCause.LEADER_SHUT_DOWN);
      ofTopic.follow(ELECT);
      ofTopic.isResolved();

      restartBroker2(cluster);
      Advice ofCluster = operator.sees(terminal, "cluster", ClusterCause.LEADERS_ON_ONE_NODE);
      ofCluster.follow(ELECT);
      ofCluster.isResolved();
    }
  }

  private static void restartBroker2(BrokerSet cluster) throws Exception {
    cluster.stop(2);
    cluster.start(2, Map.of());
    cluster.terminal().await(0, "cluster status");
  }

  @Test
  @Follows(
      cause = "HIGH_WATERMARK_STOPPED",
      command = "topics config set",
      in = "HighWatermarkFindings")
  void recordsAboveAStoppedHighWatermarkBecomeReadable() throws Exception {
    try (BrokerSet cluster = start(2)) {
      Terminal terminal = cluster.terminal();
      terminal.output("topics create t --replicas 2 -c min.insync.replicas=2");
      cluster.stop(2);
      terminal.output(produce("kept") + " --acks leader");
      Advice advice = operator.sees(terminal, "topic t", TopicCause.HIGH_WATERMARK_STOPPED);
      advice.follow("topics config set");
      advice.isResolved();
      assertThat(terminal.output("consume t --from beginning --max 1")).isEqualTo("kept\n");
    }
  }

  @Test
  @Follows(cause = "FOLLOWER_THROTTLED", command = "cluster config unset", in = "Diagnosis")
  void aThrottleOfAllNodesIsLifted() throws Exception {
    liftsTheThrottle("");
  }

  @Test
  @Follows(cause = "FOLLOWER_THROTTLED", command = "cluster config unset", in = "Diagnosis")
  void aThrottleOfOneNodeIsLifted() throws Exception {
    liftsTheThrottle(" --node 2");
  }

  private void liftsTheThrottle(String scope) throws Exception {
    try (BrokerSet cluster = start(2)) {
      Terminal terminal = cluster.terminal();
      terminal.output(
          "topics create t --replicas 2 -c follower.replication.throttled.replicas=*"
              + " -c min.insync.replicas=1");
      terminal.output("cluster config set follower.replication.throttled.rate=1000" + scope);
      cluster.stop(2);
      terminal.output(produce(("x".repeat(100_000) + "\n").repeat(50)));
      cluster.start(2, Map.of());
      Advice advice = operator.sees(terminal, "topic t", TopicCause.FOLLOWER_THROTTLED);
      advice.follow("cluster config unset follower.replication.throttled.rate --node");
      advice.follow("cluster config unset");
      advice.isResolved();
      terminal.await(0, "cluster status");
    }
  }

  @Test
  @Follows(cause = "NOT_A_VOTER", command = "cluster add-controller", in = "ClusterAdvice")
  @Follows(cause = "TOO_FEW_VOTERS", command = "cluster add-controller", in = "ClusterAdvice")
  void controllersWithoutAVoteBecomeVoters() throws Exception {
    try (BrokerSet cluster = start(1)) {
      String second = "127.0.0.1:" + FreePorts.one();
      String both = cluster.controllerAddress() + "," + second;
      cluster.stop(0);
      cluster.start(0, controller(cluster.controllerAddress(), both));
      Advice missing = operator.sees(cluster.terminal(), "cluster", ClusterCause.TOO_FEW_VOTERS);
      cluster.start(5, controller(second, both));
      var _ = operator.sees(cluster.terminal(), "cluster", ClusterCause.NOT_A_VOTER);
      missing.filling("NODE", 5).follow("cluster add-controller");
      missing.isResolved();

      cluster.start(6, controller("127.0.0.1:" + FreePorts.one(), both));
      Advice advice = operator.sees(cluster.terminal(), "cluster", ClusterCause.NOT_A_VOTER);
      advice.follow("cluster add-controller");
      advice.isResolved();
    }
  }

  private static Map<String, String> controller(String address, String bootstrapServers) {
    return Map.of(
        "controller.quorum.voters",
        "",
        "controller.quorum.bootstrap.servers",
        bootstrapServers,
        "process.roles",
        "controller",
        "listeners",
        "CONTROLLER://" + address);
  }

  @Test
  @Follows(cause = "MAINTENANCE", command = "cluster maintenance", in = "BalancerFindings")
  @Follows(cause = "BALANCER_PAUSED", command = "cluster balance resume", in = "BalancerText")
  void aMaintenanceAndAPauseAreEnded() throws Exception {
    try (BrokerSet cluster = start(2)) {
      Terminal terminal = withTopic(cluster, 2);
      terminal.output("cluster maintenance 2 on");
      terminal.output("cluster balance pause");

      Advice maintenance = operator.sees(terminal, "cluster", BalancerCause.MAINTENANCE);
      maintenance.follow("cluster maintenance");
      maintenance.isResolved();
      Advice pause = operator.sees(terminal, "cluster", BalancerCause.BALANCER_PAUSED);
      pause.follow("cluster balance resume");
      pause.isResolved();
    }
  }

  @Test
  @Follows(cause = "BALANCER_STALLED", command = "cluster config set", in = "BalancerText")
  @Follows(cause = "BALANCER_MOVES", command = "cluster balance pause", in = "BalancerFindings")
  void aBalancerThatOnlyProposesIsLetActAndPaused() throws Exception {
    Map<String, String> settings =
        Map.of(
            "balancer.mode",
            "propose",
            "balancer.settle.ms",
            "1000",
            "balancer.check.interval.ms",
            "1000",
            "balancer.heal.after.ms",
            "1000");
    try (BrokerSet cluster = BrokerSet.start(directory, 3, settings)) {
      Terminal terminal = withTopic(cluster, 2);
      // The throttle keeps the moves running until the operator has seen them.
      terminal.output("cluster config set balancer.throttle.bytes.per.second=10000");
      for (int partition = 0; partition < 3; partition++) {
        terminal.output(
            produce(("x".repeat(100_000) + "\n").repeat(40)) + " --partition " + partition);
      }
      cluster.stop(3);
      Advice stalled = operator.sees(terminal, "cluster", BalancerCause.BALANCER_STALLED);
      stalled.follow("cluster config set");

      operator
          .sees(terminal, "cluster", BalancerCause.BALANCER_MOVES)
          .follow("cluster balance pause");
      Advice paused = operator.sees(terminal, "cluster", BalancerCause.BALANCER_PAUSED);
      paused.follow("cluster balance resume");

      stalled.isResolved();
      paused.isResolved();
      terminal.await(3, "cluster status", "being reassigned", "remove-broker NODE");
    }
  }

  @Test
  void aBrokerIsCordonedWhileItsRemovalWaits() throws Exception {
    try (BrokerSet cluster = start(2)) {
      Terminal terminal = withTopic(cluster, 1);
      Properties config = new Properties();
      config.setProperty("bootstrap.servers", cluster.node(1).address());
      Consumer<String> operatorReads =
          line -> {
            if (line.startsWith("Stop node 2")) {
              terminal.output("cluster ready-to-remove 2");
              cluster.stop(2);
            }
          };
      try (Admin admin = Admin.create(config);
          Reports reports = new Reports(config)) {
        MoveExecutor executor = new MoveExecutor(admin, reports, 1L << 30, 10, operatorReads);
        assertThat(BrokerRemoval.run(executor, 2, List.of(2)).movedPartitions()).isEqualTo(3);
      }
    }
  }
}
