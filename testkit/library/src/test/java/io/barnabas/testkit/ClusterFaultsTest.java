package io.barnabas.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class ClusterFaultsTest {
  @Test
  void leadersMoveWithEachFaultAndNoRecordIsLost() throws Exception {
    Path log;
    try (TestCluster cluster = TestCluster.builder().nodes(3).topic("t", 1).start()) {
      log = cluster.node(1).logFile();
      for (TestNode node : cluster.nodes()) {
        cluster.moveLeader("t", 0, node);
        assertThat(cluster.leader("t", 0)).isSameAs(node);
      }
      List<Consumer<TestNode>> faults = List.of(TestNode::isolate, TestNode::pause, TestNode::stop);
      for (Consumer<TestNode> fault : faults) {
        Clients.write(cluster.clientConfig(), "t", "record");
        TestNode old = cluster.leader("t", 0);
        fault.accept(old);
        assertThat(cluster.leader("t", 0)).isNotSameAs(old);
        if (old.isRunning()) {
          cluster.heal();
        }
      }

      cluster.nodes().forEach(TestNode::kill);
      cluster.node(1).restart();
      cluster.heal();
      assertThat(Clients.read(cluster, "t")).hasSameSizeAs(faults);
    }
    assertThat(log.resolveSibling("")).doesNotExist();
    assertThat(ProcessHandle.current().descendants()).isEmpty();
  }

  @Test
  void aFaultOnATransactionsCoordinatorIsHitAlsoAfterAFailover() {
    try (TestCluster cluster = TestCluster.start(3)) {
      TestNode first = cluster.transactionCoordinator("payments");
      beginWithAFault(cluster, first);

      cluster.awaitFullIsr();
      first.kill();
      TestNode next = cluster.transactionCoordinator("payments");

      assertThat(next).isNotSameAs(first);
      beginWithAFault(cluster, next);
    }
  }

  private static void beginWithAFault(TestCluster cluster, TestNode coordinator) {
    coordinator.failNextRequests("InitProducerId", 1, "COORDINATOR_LOAD_IN_PROGRESS");
    Map<String, Object> config = cluster.clientConfig();
    config.put("transactional.id", "payments");
    try (var producer = Clients.producer(config)) {
      producer.initTransactions();
    }
    coordinator.awaitFaultsHit();
  }
}
