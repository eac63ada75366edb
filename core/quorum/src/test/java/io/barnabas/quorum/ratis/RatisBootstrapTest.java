package io.barnabas.quorum.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.quorum.InitialState;
import io.barnabas.quorum.QuorumMember;
import io.barnabas.quorum.ratis.config.ExistingData;
import io.barnabas.quorum.ratis.config.RatisOptions;
import io.barnabas.quorum.ratis.rpc.MembershipMessage;
import io.barnabas.quorum.ratis.rpc.MembershipMessage.Kind;
import io.barnabas.quorum.ratis.rpc.MembershipMessage.MembershipQuery;
import io.barnabas.quorum.ratis.rpc.MembershipRpc;
import io.barnabas.quorum.ratis.rpc.MembershipStatus;
import io.barnabas.quorum.ratis.storage.ClusterFile;
import io.barnabas.quorum.ratis.storage.ClusterIds;
import io.barnabas.quorum.ratis.storage.LogEnd;
import io.barnabas.world.real.RealWorld;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(600)
@Tag("slow")
class RatisBootstrapTest {
  @TempDir Path root;

  @Test
  void nothingIsBootstrappedUntilAllVotersAreThere() throws IOException {
    for (List<Integer> order :
        List.of(List.of(1, 2, 3), List.of(3, 2, 1), List.of(2, 3, 1), List.of(4, 1, 3, 2))) {
      Path directory = root.resolve("order" + order.get(0) + order.get(1));
      try (TestNodes nodes = new TestNodes(directory, TestNodes.tuning(), 3, 1)) {
        List<RatisQuorum> opened = new ArrayList<>();
        for (int node : order) {
          assertThat(opened).allSatisfy(quorum -> assertThat(quorum.bootstrapped()).isNotDone());
          opened.add(nodes.open(node));
        }
        List<UUID> ids =
            opened.stream().map(RatisQuorum::bootstrapped).map(CompletableFuture::join).toList();
        assertThat(ids).containsOnly(ids.getFirst());
        for (int i = 0; i < order.size(); i++) {
          nodes.started(order.get(i), opened.get(i));
        }
        nodes.commit("first");
        for (int node : order) {
          nodes.get(node).witness().await(seen -> seen.entries().equals(List.of("first")));
        }
      }
    }
  }

  /** The metadata directories of all voters are new, as if their disks were not mounted. */
  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void nothingIsBootstrappedWhileAVoterHasPartitions(int withPartitions) throws IOException {
    UUID clusterId = new UUID(7, 7);
    try (TestNodes nodes = new TestNodes(root, TestNodes.tuning(), 2, 0)) {
      IntFunction<RatisOptions> options =
          node ->
              nodes.options(
                  node,
                  clusterId,
                  node == withPartitions
                      ? ExistingData.none().withOrphansIn(Path.of("second"))
                      : ExistingData.none());
      RatisOptions first = options.apply(1);
      try (RatisQuorum second = RatisQuorum.open(RealWorld.create(), options.apply(2));
          MembershipRpc rpc = new MembershipRpc(nodes.world.clock(), first)) {
        Bootstrap bootstrap = new Bootstrap(first, first.self(), rpc);
        MembershipQuery greeting =
            new MembershipQuery(Kind.GREET, Optional.empty(), first.self(), false);
        Bootstrap.Round round =
            bootstrap.bootstrapIfAllAgree(
                bootstrap
                    .discovery()
                    .queryControllersWithLongTimeout(greeting, first.voters())
                    .join(),
                Optional.empty());
        assertThat(round.obstacle()).contains("node %s has partitions".formatted(withPartitions));
        assertThat(RatisQuorum.hasClusterFile(first.directory())).isFalse();
        assertThat(second.bootstrapped()).isNotDone();
      }
    }
  }

  /** The other voter's partitions show that the cluster has grown since this copy was made. */
  @Test
  void nothingIsBootstrappedWhileABrokerAsksForAnEarlierCluster() throws IOException {
    try (TestNodes nodes = new TestNodes(root, TestNodes.tuning(), 2, 1)) {
      RatisOptions first = nodes.options(1);
      try (RatisQuorum _ = nodes.open(2);
          MembershipRpc rpc = new MembershipRpc(nodes.world.clock(), first)) {
        MembershipQuery ofBroker =
            new MembershipQuery(
                Kind.GREET, Optional.of(new UUID(7, 7)), nodes.options(3).self(), false);
        rpc.sendRequest(TestNodes.HOST, nodes.options(2).port(), ofBroker, 60_000).join();
        Bootstrap.Round round =
            new Bootstrap(first, first.self(), rpc).discoverOrBootstrapCluster(Optional::empty);
        assertThat(round.cluster()).isEmpty();
        assertThat(round.obstacle()).contains("node 3 belongs to the cluster");
      }
    }
  }

  @Test
  void aCopyOfAStandaloneNodeDoesNotGrowWithAVoterThatHasPartitions() throws IOException {
    UUID clusterId = new UUID(7, 7);
    try (TestNodes nodes = new TestNodes(root, TestNodes.tuning(), 2, 0)) {
      ExistingData alone =
          new ExistingData(
              Optional.of(new InitialState(1, 1, new byte[0])), ExistingData.none().maker());
      RatisOptions first = nodes.options(1, clusterId, alone);
      RatisOptions second =
          nodes.options(2, clusterId, ExistingData.none().withOrphansIn(Path.of("second")));
      try (RatisQuorum _ = RatisQuorum.open(RealWorld.create(), second);
          MembershipRpc rpc = new MembershipRpc(nodes.world.clock(), first)) {
        assertThat(
                new Bootstrap(first, first.self(), rpc)
                    .discoverOrBootstrapCluster(Optional::empty)
                    .obstacle())
            .contains("node 2 has partitions");
        assertThat(RatisQuorum.hasClusterFile(first.directory())).isFalse();
      }
    }
  }

  @Test
  void anInitialVoterThatStopsAtAnyTimeBootstrapsNoSecondCluster() throws IOException {
    try (TestNodes nodes = new TestNodes(root, TestNodes.tuning(), 3, 0)) {
      List<RatisQuorum> opened = new ArrayList<>();
      for (int node = 1; node <= 3; node++) {
        opened.add(nodes.open(node));
      }
      UUID bootstrapped = opened.getFirst().bootstrapped().join();
      // Written down by the first; perhaps not by the others, and Ratis has not heard of it.
      for (RatisQuorum quorum : opened) {
        quorum.close();
      }
      nodes.start(3, 2, 1);
      assertThat(nodes.get(3).quorum().clusterId()).isEqualTo(bootstrapped);
      nodes.commit("first");
      nodes.stop(1, 2, 3);
      nodes.start(1, 2, 3);
      nodes.commit("second");
      assertThat(nodes.get(1).quorum().clusterId()).isEqualTo(bootstrapped);
    }
  }

  @Test
  void aDirectoryOfAnotherClusterIsRefused() throws IOException {
    try (TestNodes other = new TestNodes(root.resolve("other"), TestNodes.tuning(), 1, 0);
        TestNodes nodes = new TestNodes(root.resolve("this"), TestNodes.tuning(), 1, 1)) {
      other.start(1);
      other.commit("theirs");
      nodes.start(1);
      nodes.commit("ours");
      // Node 2 is given the directory of a node 2 that followed the other cluster.
      other.addNode(2);
      other.start(2);
      other.get(2).witness().await(seen -> seen.entries().equals(List.of("theirs")));
      other.stop(2);
      copy(other.directory(2), nodes.directory(2));
      assertThatThrownBy(() -> nodes.start(2))
          .isInstanceOf(IOException.class)
          .hasMessageContaining(ClusterIds.text(other.get(1).quorum().clusterId()))
          .hasMessageContaining(ClusterIds.text(nodes.get(1).quorum().clusterId()))
          .hasMessageContaining("empty as a whole");
    }
  }

  @Test
  void votersThatNameDifferentVotersBootstrapNothing() throws IOException {
    try (TestNodes nodes = new TestNodes(root, TestNodes.tuning(), 2, 1);
        RatisQuorum second = nodes.open(2)) {
      assertThat(second.bootstrapped()).isNotDone();
      nodes.nameOnly(1);
      RatisOptions alone = nodes.options(1);
      nodes.nameOnly(1, 2, 3);
      RatisOptions three = nodes.options(1);
      try (RatisQuorum third = RatisQuorum.open(nodes.world, nodes.options(3));
          MembershipRpc rpc = new MembershipRpc(nodes.world.clock(), three)) {
        Bootstrap.Round round =
            new Bootstrap(three, self(three), rpc).discoverOrBootstrapCluster(Optional::empty);
        assertThat(round.cluster()).isEmpty();
        assertThat(round.obstacle())
            .contains("another controller.quorum.voters ([1, 2]) than this node ([1, 2, 3])");
        assertThat(third.bootstrapped()).isNotDone();
        assertThat(
                new Bootstrap(alone, self(alone), rpc)
                    .discoverOrBootstrapCluster(Optional::empty)
                    .cluster())
            .isPresent();
      }
    }
  }

  @Test
  void aNodeGivesUpOnlyWhenMostVotersAreOfAnotherCluster() throws IOException {
    try (TestNodes nodes = new TestNodes(root, TestNodes.tuning(), 3, 0);
        MembershipRpc rpc = new MembershipRpc(nodes.world.clock(), nodes.options(1))) {
      RatisOptions options = nodes.options(1);
      Bootstrap bootstrap = new Bootstrap(options, self(options), rpc);
      ClusterFile own = new ClusterFile(new UUID(1, 1), self(options), List.of(), true);
      RatisOptions.Voter second = options.voters().get(1);
      RatisOptions.Voter third = options.voters().get(2);
      assertThat(bootstrap.checkForOtherClusters(own, Map.of())).isEmpty();
      assertThat(bootstrap.checkForOtherClusters(own, Map.of(second, of(new UUID(1, 1), options))))
          .isEmpty();
      assertThat(bootstrap.checkForOtherClusters(own, Map.of(second, of(new UUID(2, 2), options))))
          .hasValueSatisfying(text -> assertThat(text).contains(ClusterIds.text(new UUID(2, 2))));
      assertThatThrownBy(() ->
              bootstrap.checkForOtherClusters(
                  own,
                  Map.of(second, of(new UUID(2, 2), options), third, of(new UUID(2, 2), options))))
          .isInstanceOf(IOException.class)
          .hasMessageContaining("empty as a whole");
    }
  }

  private static MembershipMessage.Response of(UUID clusterId, RatisOptions options) {
    return new MembershipMessage.Response(
        Optional.of(clusterId),
        self(options),
        false,
        LogEnd.NONE,
        List.of(),
        List.of(),
        "",
        Optional.of(MembershipStatus.assumedForOldRelease(clusterId)),
        MembershipMessage.Comparison.NONE);
  }

  private static QuorumMember self(RatisOptions options) {
    return new QuorumMember(
        options.nodeId(), options.directoryId(), options.host(), options.port());
  }

  @Test
  void anotherNodesDirectoryIsRefusedBeforeAnythingStarts() throws IOException {
    try (TestNodes nodes = new TestNodes(root, TestNodes.tuning(), 1, 1)) {
      nodes.start(1);
      nodes.stop(1);
      copy(nodes.directory(1), nodes.directory(2));
      assertThatThrownBy(() -> nodes.open(2))
          .isInstanceOf(IOException.class)
          .hasMessageContaining("belongs to node 1")
          .hasMessageContaining("this is node 2");
    }
  }

  @Test
  void aPortThatIsTakenLeavesNoTrace() throws IOException {
    try (TestNodes nodes = new TestNodes(root, TestNodes.tuning(), 1, 0)) {
      RatisQuorum first = nodes.open(1);
      first.bootstrapped().join();
      nodes.loseDisk(1);
      assertThatThrownBy(() -> nodes.open(1))
          .isInstanceOf(IOException.class)
          .hasMessageContaining("port " + nodes.options(1).port());
      assertThat(nodes.directory(1)).doesNotExist();
      first.close();
    }
  }

  @Test
  void anOldCopyOfADirectoryCatchesUpAndDisagreesWithNobody() throws IOException {
    try (TestNodes nodes = new TestNodes(root, TestNodes.manySnapshots(), 3, 0)) {
      nodes.start(1, 2, 3);
      List<String> entries = new ArrayList<>(nodes.commitAll("a", 15));
      int old = nodes.awaitActive() == 1 ? 2 : 1;
      nodes.stop(old);
      Path copy = root.resolve("copy");
      copy(nodes.directory(old), copy);
      nodes.start(old);
      entries.addAll(nodes.commitAll("b", 80));
      nodes.get(old).witness().await(seen -> seen.entries().size() == 95);
      nodes.stop(old);
      delete(nodes.directory(old));
      copy(copy, nodes.directory(old));
      nodes.start(old);
      entries.addAll(nodes.commitAll("c", 5));
      for (int node = 1; node <= 3; node++) {
        assertThat(nodes.get(node).witness().await(seen -> seen.entries().size() >= 100).entries())
            .isEqualTo(entries);
        assertThat(nodes.get(node).witness().seen().failures()).isEmpty();
      }
    }
  }

  @Test
  void aVoterWhoseLogIsGoneDoesNotVoteAgain() throws IOException {
    try (TestNodes nodes = new TestNodes(root, TestNodes.tuning(), 1, 0)) {
      nodes.start(1);
      nodes.commit("first");
      Path log = nodes.directory(1).resolve(nodes.get(1).quorum().clusterId().toString());
      nodes.stop(1);
      assertThat(RatisQuorum.hasClusterFile(nodes.directory(1))).isTrue();
      delete(log.resolve("current"));
      assertThatThrownBy(() -> nodes.start(1))
          .isInstanceOf(IOException.class)
          .hasMessageContaining(log + " is gone")
          .hasMessageContaining("empty the whole data directory " + root + ",");
      assertThat(log.resolve("current")).doesNotExist();
    }
  }

  static void copy(Path from, Path to) throws IOException {
    try (Stream<Path> paths = Files.walk(from)) {
      for (Path path : paths.toList()) {
        Files.copy(path, to.resolve(from.relativize(path).toString()));
      }
    }
  }

  private static void delete(Path directory) throws IOException {
    try (Stream<Path> paths = Files.walk(directory)) {
      for (Path path : paths.toList().reversed()) {
        Files.delete(path);
      }
    }
  }
}
