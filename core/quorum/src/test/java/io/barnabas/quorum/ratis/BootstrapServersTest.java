package io.barnabas.quorum.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.quorum.InitialState;
import io.barnabas.quorum.QuorumStatus;
import io.barnabas.quorum.ratis.config.ExistingData;
import io.barnabas.quorum.ratis.config.RatisOptions;
import io.barnabas.quorum.ratis.config.RatisOptions.Roles;
import io.barnabas.quorum.ratis.config.RatisOptions.Voter;
import io.barnabas.quorum.ratis.rpc.MembershipMessage.Kind;
import io.barnabas.quorum.ratis.rpc.MembershipMessage.MembershipQuery;
import io.barnabas.quorum.ratis.rpc.MembershipRpc;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The settings name the controllers by their addresses alone. */
@Timeout(value = 600, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class BootstrapServersTest {
  private static final Roles BROKER = new Roles(true, false, false);
  private static final Roles COMBINED = new Roles(true, true, false);
  private static final Roles JOINING = new Roles(true, true, true);

  @TempDir Path root;

  @Test
  void theServersBecomeTheVotersAndAMajorityOfThemRestarts() throws IOException {
    try (TestNodes nodes = new TestNodes(root, TestNodes.tuning(), 3, 1)) {
      start(
          nodes,
          List.of(
              options(nodes, 1, COMBINED, 1, 2, 3),
              options(nodes, 2, COMBINED, 1, 2, 3),
              options(nodes, 3, COMBINED, 1, 2),
              options(nodes, 4, BROKER, 1, 2, 3)));
      nodes.commit("first");
      nodes.get(4).witness().await(seen -> seen.entries().contains("first"));
      assertThat(voters(nodes)).containsExactly(1, 2, 3);

      nodes.stop(4, 1, 2, 3);
      start(
          nodes,
          List.of(
              options(nodes, 2, COMBINED, 1, 2, 3),
              options(nodes, 3, COMBINED, 1, 2),
              options(nodes, 4, BROKER, 1, 2, 3)));
      nodes.commit("second");
      nodes.get(4).witness().await(seen -> seen.entries().equals(List.of("first", "second")));
    }
  }

  @Test
  void aControllerThatIsNoServerVotesOnlyIfItJoinsByItself() throws IOException {
    try (TestNodes nodes = new TestNodes(root, TestNodes.tuning(), 3, 0)) {
      start(
          nodes,
          List.of(
              options(nodes, 1, COMBINED, 1),
              options(nodes, 2, COMBINED, 1),
              options(nodes, 3, JOINING, 1)));
      nodes.commit("first");
      nodes.get(2).witness().await(seen -> seen.entries().contains("first"));
      while (voters(nodes).size() < 2) {
        nodes.world.threads().sleep(2_000_000);
      }
      assertThat(voters(nodes)).containsExactly(1, 3);
    }
  }

  @Test
  void noClusterBeginsWhileAServerIsSilent() throws IOException {
    try (TestNodes nodes = new TestNodes(root, TestNodes.tuning(), 2, 0)) {
      RatisOptions first = options(nodes, 1, COMBINED, 2);
      try (MembershipRpc rpc = new MembershipRpc(nodes.world.clock(), first)) {
        Bootstrap.Round round =
            new Bootstrap(first, first.self(), rpc).discoverOrBootstrapCluster(Optional::empty);
        assertThat(round.cluster()).isEmpty();
        assertThat(round.obstacle())
            .contains("[127.0.0.1:" + nodes.options(2).port() + "] do not respond");
      }
    }
  }

  @Test
  void aVoterThatHasNotReachedAllServersIsNotSaidToHaveOtherSettings() throws IOException {
    try (TestNodes nodes = new TestNodes(root, TestNodes.tuning(), 2, 0)) {
      RatisOptions first = options(nodes, 1, COMBINED, 2);
      try (RatisQuorum _ = RatisQuorum.open(nodes.world, options(nodes, 2, COMBINED, 1, 2));
          MembershipRpc rpc = new MembershipRpc(nodes.world.clock(), first)) {
        // Node 1 does not listen, so node 2 knows only itself.
        Bootstrap bootstrap = new Bootstrap(first, first.self(), rpc);
        MembershipQuery greeting =
            new MembershipQuery(Kind.GREET, Optional.empty(), first.self(), false);
        var responses =
            bootstrap.discovery().queryControllersWithLongTimeout(greeting, List.of()).join();
        assertThat(bootstrap.bootstrapIfAllAgree(responses, Optional.empty()).obstacle())
            .contains("has not reached the controllers [1] yet");
      }
    }
  }

  @Test
  void aTakeoverSaysHowToBeginWithoutAVoter() throws IOException {
    try (TestNodes nodes = new TestNodes(root, TestNodes.tuning(), 2, 0)) {
      var plan = new ExistingData.Plan(7, new InitialState(1, 1, new byte[0]));
      RatisOptions first =
          nodes.options(1, new UUID(7, 7), ExistingData.none().withTakeoverPlan(plan));
      try (MembershipRpc rpc = new MembershipRpc(nodes.world.clock(), first)) {
        assertThat(
                new Bootstrap(first, first.self(), rpc)
                    .discoverOrBootstrapCluster(Optional::empty)
                    .obstacle())
            .contains("do not respond yet", "name only the others in controller.quorum.voters");
      }
    }
  }

  @Test
  void anEmptyControllerBeginsNoClusterWhileABrokerAsksForAnEarlierOne() throws IOException {
    try (TestNodes nodes = new TestNodes(root, TestNodes.tuning(), 1, 1)) {
      RatisOptions options = nodes.options(1).with(new Roles(false, true, false));
      ManualClock clock = new ManualClock();
      EarlierCluster earlier = new EarlierCluster(clock, options);
      earlier.markPortOpen();
      try (MembershipRpc rpc = new MembershipRpc(nodes.world.clock(), options)) {
        Bootstrap bootstrap = new Bootstrap(options, options.self(), rpc);
        assertThat(bootstrap.discoverOrBootstrapCluster(earlier::objectionToNewCluster).obstacle())
            .contains("listens for brokers");

        earlier.recordRequest(
            new MembershipQuery(
                Kind.GREET, Optional.of(new UUID(7, 7)), nodes.options(2).self(), false));
        clock.advance(5_000_000_000L);
        assertThat(bootstrap.discoverOrBootstrapCluster(earlier::objectionToNewCluster).obstacle())
            .contains("node 2 belongs to the cluster");
        assertThat(RatisQuorum.hasClusterFile(options.directory())).isFalse();

        clock.advance(5_000_000_000L);
        assertThat(bootstrap.discoverOrBootstrapCluster(earlier::objectionToNewCluster).cluster())
            .isPresent();
      }
    }
  }

  /** Behind a load balancer, each controller could reach itself and bootstrap its own cluster. */
  @Test
  void noClusterBeginsOnANodeThatReachesOnlyItselfAtAnAddressOfOthers() throws IOException {
    try (TestNodes nodes = new TestNodes(root, TestNodes.tuning(), 2, 0);
        RatisQuorum _ = nodes.open(1)) {
      Voter balancer = Voter.bootstrapServer(TestNodes.HOST, nodes.options(1).port());
      nodes.changePort(1);
      RatisOptions behind = nodes.options(1, List.of(balancer)).with(COMBINED);
      try (MembershipRpc rpc = new MembershipRpc(nodes.world.clock(), behind)) {
        Bootstrap bootstrap = new Bootstrap(behind, behind.self(), rpc);
        Bootstrap.Round round = bootstrap.discoverOrBootstrapCluster(Optional::empty);
        while (!bootstrap.discovery().unidentifiedBootstrapServers().isEmpty()) {
          round = bootstrap.discoverOrBootstrapCluster(Optional::empty);
        }
        assertThat(round.cluster()).isEmpty();
        assertThat(round.obstacle()).contains("may lead to other controllers");
      }
    }
  }

  @Test
  @Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void theOnlyServerHearsOfItsClusterAfterItLostItsDisk() throws IOException {
    try (TestNodes nodes = new TestNodes(root, TestNodes.tuning(), 3, 0)) {
      start(nodes, IntStream.of(1, 2, 3).mapToObj(id -> options(nodes, id, JOINING, 1)).toList());
      while (voters(nodes).size() < 3) {
        nodes.world.threads().sleep(2_000_000);
      }
      nodes.stop(1);
      nodes.loseDisk(1);
      nodes.commit("without it");

      RatisOptions empty = options(nodes, 1, COMBINED, 1);
      assertThat(new EarlierCluster(new ManualClock(), empty).objectionToNewCluster()).isPresent();
      // A silent second server keeps it listening, however slow this machine is.
      nodes.addNode(4);
      try (RatisQuorum _ = RatisQuorum.open(nodes.world, options(nodes, 1, COMBINED, 1, 4));
          MembershipRpc rpc = new MembershipRpc(nodes.world.clock(), empty)) {
        MembershipQuery greeting =
            new MembershipQuery(Kind.GREET, Optional.empty(), empty.self(), false);
        while (!rpc.sendRequest(TestNodes.HOST, empty.port(), greeting, 60_000)
            .join()
            .refusal()
            .contains("belongs to the cluster")) {
          nodes.world.threads().sleep(20_000_000);
        }
      }
    }
  }

  private static List<Integer> voters(TestNodes nodes) {
    return nodes.get(nodes.awaitActive()).quorum().status().voters().stream()
        .map(QuorumStatus.Progress::member)
        .map(member -> member.nodeId())
        .toList();
  }

  private static void start(TestNodes nodes, List<RatisOptions> all) throws IOException {
    List<RatisQuorum> opened = new ArrayList<>();
    for (RatisOptions options : all) {
      opened.add(RatisQuorum.open(nodes.world, options));
    }
    for (int i = 0; i < all.size(); i++) {
      nodes.started(all.get(i).nodeId(), opened.get(i));
    }
  }

  private static RatisOptions options(TestNodes nodes, int node, Roles roles, int... servers) {
    return nodes
        .options(
            node,
            IntStream.of(servers)
                .mapToObj(
                    server -> Voter.bootstrapServer(TestNodes.HOST, nodes.options(server).port()))
                .toList())
        .with(roles);
  }
}
