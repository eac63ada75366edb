package io.barnabas.quorum.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.quorum.InitialState;
import io.barnabas.quorum.QuorumStatus;
import io.barnabas.quorum.ratis.config.ExistingData;
import io.barnabas.quorum.ratis.config.RatisOptions;
import io.barnabas.quorum.ratis.rpc.MembershipRpc;
import io.barnabas.quorum.ratis.storage.ClusterFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Votes that nodes get back once they have joined a cluster that was re-bootstrapped. */
@Timeout(600)
@Tag("slow")
class PromisedVoteTest {
  @TempDir Path root;

  private static LostMajority lost(TestNodes nodes, int node) throws IOException {
    ExistingData heritage =
        new ExistingData(Optional.empty(), stored -> new InitialState(0, 1, new byte[0]));
    return LostMajority.read(nodes.world, nodes.options(node).with(heritage)).orElseThrow();
  }

  /** The promise may be years old: the node is no controller any more. */
  @Test
  void aNodeThatDoesNotNameItselfAsAVoterGetsNoVote() throws IOException {
    try (TestNodes nodes = new TestNodes(root, TestNodes.tuning(), 2, 0)) {
      nodes.start(1, 2);
      nodes.awaitActive();
      nodes.stop(1, 2);
      lost(nodes, 1).rebootstrap();
      nodes.nameOnly(1);
      nodes.start(1, 2);
      QuorumStatus status;
      do {
        status = nodes.get(nodes.awaitActive()).quorum().status();
      } while (status.listeners().isEmpty() && status.voters().size() == 1);
      nodes.commitAll("a", 200);
      assertThat(nodes.get(1).quorum().status().voters()).hasSize(1);
    }
  }

  /** With a voter's election timer, it could block the change that gives it a vote again. */
  @Test
  void aNodeThatJoinsALaterBootstrapKnowsThatItHasNoVoteThere() throws IOException {
    try (TestNodes nodes = new TestNodes(root, TestNodes.tuning(), 2, 0)) {
      nodes.start(1, 2);
      nodes.awaitActive();
      nodes.stop(1, 2);
      lost(nodes, 1).rebootstrap();
      nodes.start(1);
      nodes.awaitActive();
      RatisOptions options = nodes.options(2);
      try (MembershipRpc rpc = new MembershipRpc(nodes.world.clock(), options)) {
        Bootstrap bootstrap = new Bootstrap(options, options.self(), rpc);
        ClusterFile own = bootstrap.readClusterFile().orElseThrow();
        Rejoin returning = new Rejoin(nodes.world.clock(), options, options.self(), rpc, bootstrap);
        returning.loadStoredLog(own);
        assertThat(returning.voters(own)).hasSize(2);
        ClusterFile joined = returning.tryRejoin(own).cluster().orElseThrow();
        assertThat(returning.voters(joined)).containsExactly(nodes.options(1).self());
      }
    }
  }

  /** As the release before promised votes does: it does nothing, and says that it is done. */
  @Test
  void aLeaderThatGivesNoVoteIsNamedAsTheReason() throws IOException {
    try (TestNodes nodes = new TestNodes(root, TestNodes.tuning(), 2, 0)) {
      nodes.start(1, 2);
      int follower = 3 - nodes.awaitActive();
      RatisOptions options = nodes.options(follower);
      ClusterFile cluster = ClusterFile.read(options.directory()).orElseThrow();
      try (MembershipRpc rpc = new MembershipRpc(nodes.world.clock(), options)) {
        Bootstrap bootstrap = new Bootstrap(options, options.self(), rpc);
        MembershipTasks tasks =
            new MembershipTasks(nodes.world, options, options.self(), rpc, bootstrap);
        Optional<String> refusal;
        do {
          refusal = tasks.pollJoinRequest(cluster, null, true, true);
          nodes.world.threads().sleep(1_000_000);
        } while (refusal.isEmpty());
        assertThat(refusal.get()).contains("runs an older release");
      }
    }
  }

  @Test
  void aRecoverySucceedsWhereTheEarlierFilesCannotBeMoved() throws IOException {
    try (TestNodes nodes = new TestNodes(root, TestNodes.tuning(), 2, 0)) {
      nodes.start(1, 2);
      nodes.awaitActive();
      nodes.stop(1, 2);
      Files.writeString(nodes.directory(1).resolve("set-aside"), "No folder");
      assertThat(lost(nodes, 1).rebootstrap()).isEqualTo(1);
      assertThat(ClusterFile.read(nodes.directory(1)).orElseThrow().voters())
          .isEqualTo(List.of(nodes.options(1).self()));
    }
  }
}
