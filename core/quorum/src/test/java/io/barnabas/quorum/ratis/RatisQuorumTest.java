package io.barnabas.quorum.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.quorum.ratis.config.RatisTuning;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServerRpcWithProxy;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(600)
@Tag("slow")
class RatisQuorumTest {
  @TempDir Path root;

  @Test
  void threeNodesAgree() throws IOException {
    try (TestNodes nodes = new TestNodes(root, TestNodes.tuning(), 3, 0)) {
      nodes.start(1, 2, 3);
      List<String> entries = nodes.commitAll("a", 50);
      for (int node = 1; node <= 3; node++) {
        assertThat(nodes.get(node).witness().await(seen -> seen.entries().size() >= 50).entries())
            .isEqualTo(entries);
        assertThat(nodes.readIndex(node)).isEqualTo(50);
      }
      // The nodes share their counters. A follower has taken and confirmed each entry.
      for (String way : List.of("quorum-request", "quorum-answer")) {
        long messages = nodes.world.counters().count(way + "s").sum();
        assertThat(messages).isGreaterThanOrEqualTo(50);
        assertThat(nodes.world.counters().count(way + "-bytes").sum()).isGreaterThan(messages);
      }
    }
  }

  @Test
  void anotherNodeGoesOnWhenTheLeaderStops() throws IOException {
    try (TestNodes nodes = new TestNodes(root, TestNodes.tuning(), 3, 0)) {
      nodes.start(1, 2, 3);
      List<String> entries = new ArrayList<>(nodes.commitAll("a", 20));
      int leader = nodes.awaitActive();
      nodes.stop(leader);
      entries.addAll(nodes.commitAll("b", 20));
      for (int node = 1; node <= 3; node++) {
        if (node != leader) {
          assertThat(nodes.get(node).witness().await(seen -> seen.entries().size() >= 40).entries())
              .isEqualTo(entries);
        }
      }
      nodes.start(leader);
      assertThat(nodes.get(leader).witness().await(seen -> seen.entries().size() >= 40).entries())
          .isEqualTo(entries);
    }
  }

  @Test
  void allThatWasCommittedIsThereAfterARestartOfAll() throws IOException {
    try (TestNodes nodes = new TestNodes(root, TestNodes.manySnapshots(), 3, 0)) {
      nodes.start(3, 1, 2);
      var clusterId = nodes.get(1).quorum().clusterId();
      List<String> entries = new ArrayList<>(nodes.commitAll("a", 60));
      nodes.stop(1, 2, 3);
      nodes.start(2, 3, 1);
      assertThat(nodes.get(2).quorum().clusterId()).isEqualTo(clusterId);
      entries.addAll(nodes.commitAll("b", 1));
      for (int node = 1; node <= 3; node++) {
        Witness.Seen seen = nodes.get(node).witness().await(now -> now.entries().size() >= 61);
        assertThat(seen.entries()).isEqualTo(entries);
        assertThat(seen.snapshotsLoaded()).isPositive();
      }
    }
  }

  /** gRPC by itself would let a voter call one that was away again after up to two minutes. */
  @Test
  @SuppressWarnings("ReferenceEquality") // A new connection has a new proxy.
  void aRestartedMemberIsCalledOverANewConnection() throws IOException {
    RatisTuning silent = new RatisTuning(600_000, 600_000, 20_000, 20 << 20, 10_000, 1 << 20);
    try (TestNodes nodes = new TestNodes(root, silent, 2, 0)) {
      nodes.start(1, 2);
      RaftServerRpcWithProxy<?, ?> calls =
          (RaftServerRpcWithProxy<?, ?>) nodes.get(1).quorum().node().server().getServerRpc();
      RaftPeerId other = RaftPeerId.valueOf("2-" + nodes.directoryId(2));
      nodes.stop(2);
      Object before = calls.getProxies().getProxy(other);
      nodes.start(2);
      while (calls.getProxies().getProxy(other) == before) {
        nodes.world.threads().sleep(1_000_000);
      }
    }
  }
}
