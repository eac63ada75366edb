package io.barnabas.quorum.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.quorum.QuorumMember;
import io.barnabas.quorum.QuorumStatus;
import io.barnabas.quorum.ratis.config.RatisOptions;
import io.barnabas.quorum.ratis.rpc.MembershipMessage.Comparison;
import io.barnabas.quorum.ratis.rpc.MembershipMessage.Response;
import io.barnabas.quorum.ratis.rpc.MembershipRpc;
import io.barnabas.quorum.ratis.rpc.VoterAddresses;
import io.barnabas.quorum.ratis.storage.ClusterFile;
import io.barnabas.quorum.ratis.storage.LogEnd;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Voters come back with their disks at other addresses. */
@Timeout(value = 600, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class MovedVotersTest {
  private static final int OBSERVER = 4;

  @TempDir Path root;

  @Test
  void allNodesMoveAtOnce() throws IOException {
    try (TestNodes nodes = new TestNodes(root, TestNodes.tuning(), 3, 1)) {
      nodes.start(1, 2, 3, OBSERVER);
      commitAndRead(nodes, "before", 1, 2, 3, OBSERVER);
      nodes.stop(OBSERVER, 1, 2, 3);
      List.of(1, 2, 3, OBSERVER).forEach(nodes::changePort);
      nodes.nameOnly(1, 2, 3);
      nodes.start(1, 2, 3, OBSERVER);
      commitAndRead(nodes, "after", 1, 2, 3, OBSERVER);
      int leader = nodes.awaitActive();
      assertThat(nodes.get(leader).quorum().status().voters())
          .extracting(QuorumStatus.Progress::member)
          .containsExactly(
              nodes.options(1).self(), nodes.options(2).self(), nodes.options(3).self());
      nodes.stop(leader);
      commitAndRead(nodes, "from the next leader", OBSERVER);
      assertThat(nodes.get(OBSERVER).witness().seen().entries())
          .containsExactly("before", "after", "from the next leader");
    }
  }

  @Test
  void oneVoterMovesWhileTheOthersRunWithTheirOldSettings() throws IOException {
    try (TestNodes nodes = new TestNodes(root, TestNodes.tuning(), 3, 0)) {
      nodes.start(1, 2, 3);
      commitAndRead(nodes, "before", 1, 2, 3);
      nodes.stop(3);
      nodes.changePort(3);
      nodes.nameOnly(1, 2, 3);
      nodes.start(3);
      commitAndRead(nodes, "after", 3);
      nodes.stop(1);
      commitAndRead(nodes, "with its vote", 2, 3);
    }
  }

  @Test
  void aCopyOfADiskTakesAVotersPlaceOnlyOnceThatVoterIsSilent() throws IOException {
    try (TestNodes nodes = new TestNodes(root, TestNodes.tuning(), 3, 0)) {
      VoterAddresses addresses = new VoterAddresses(nodes.options(1));
      QuorumMember original = nodes.options(2).self();
      nodes.changePort(2);
      QuorumMember copy = nodes.options(2).self();
      List<QuorumMember> voters = List.of(original);
      Response runs =
          new Response(
              Optional.empty(),
              original,
              false,
              LogEnd.NONE,
              voters,
              List.of(),
              "",
              Optional.empty(),
              Comparison.NONE);

      addresses.recordAddressFromRequest(copy, voters);
      addresses.confirmMovedVoters(voters, _ -> CompletableFuture.completedFuture(runs));
      assertThat(addresses.withCurrentAddress(original)).isEqualTo(original);

      addresses.recordAddressFromRequest(copy, voters);
      addresses.confirmMovedVoters(
          voters, _ -> CompletableFuture.failedFuture(new IOException("refused")));
      assertThat(addresses.withCurrentAddress(original)).isEqualTo(copy);
    }
  }

  @Test
  void aCopyOfAVotersDiskDoesNotTakePartWhileThatVoterRuns() throws IOException {
    try (TestNodes nodes = new TestNodes(root, TestNodes.tuning(), 3, 0);
        TestNodes copies = new TestNodes(root.resolve("copies"), TestNodes.tuning(), 3, 0)) {
      nodes.start(1, 2, 3);
      commitAndRead(nodes, "before", 1, 2, 3);
      nodes.stop(3);
      Files.createDirectories(root.resolve("copies"));
      RatisBootstrapTest.copy(nodes.directory(3), copies.directory(3));
      nodes.start(3);
      commitAndRead(nodes, "after", 3);
      while (nodes.awaitActive() == 3) {
        boolean _ = nodes.get(3).quorum().transferLeadership();
      }

      RatisOptions copy = copies.options(3, nodes.options(3).voters());
      try (MembershipRpc rpc = new MembershipRpc(nodes.world.clock(), copy)) {
        Bootstrap bootstrap = new Bootstrap(copy, copy.self(), rpc);
        Rejoin rejoin = new Rejoin(nodes.world.clock(), copy, copy.self(), rpc, bootstrap);
        ClusterFile own = bootstrap.readClusterFile().orElseThrow();
        rejoin.loadStoredLog(own);
        Bootstrap.Round round = rejoin.tryRejoin(own);
        while (round.cluster().isEmpty() && !round.obstacle().contains("copy of")) {
          round = rejoin.tryRejoin(own);
        }
        assertThat(round.cluster()).isEmpty();
        assertThat(round.obstacle()).contains(":" + nodes.options(3).port(), "stop one of them");

        nodes.stop(3);
        while (round.cluster().isEmpty()) {
          round = rejoin.tryRejoin(bootstrap.readClusterFile().orElseThrow());
        }
        assertThat(round.cluster().get().voters())
            .as("it joins as a new member, because it lacks the original's votes")
            .extracting(QuorumMember::nodeId)
            .containsExactlyInAnyOrder(1, 2);
      }
    }
  }

  private static void commitAndRead(TestNodes nodes, String entry, int... readers)
      throws IOException {
    nodes.commit(entry);
    for (int reader : readers) {
      nodes.get(reader).witness().await(seen -> seen.entries().contains(entry));
      assertThat(nodes.readIndex(reader)).isPositive();
    }
  }
}
