package io.barnabas.quorum.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.quorum.InitialState;
import io.barnabas.quorum.Leadership;
import io.barnabas.quorum.QuorumMember;
import io.barnabas.quorum.QuorumStatus;
import io.barnabas.quorum.SingleNodeOptions;
import io.barnabas.quorum.SingleNodeQuorum;
import io.barnabas.quorum.StoredEntries;
import io.barnabas.quorum.ratis.LostMajority.State;
import io.barnabas.quorum.ratis.config.ExistingData;
import io.barnabas.quorum.ratis.config.RatisOptions;
import io.barnabas.quorum.ratis.rpc.MembershipRpc;
import io.barnabas.quorum.ratis.storage.ClusterFile;
import io.barnabas.quorum.ratis.storage.ClusterIds;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A cluster that begins again with what one of its nodes has. */
@Timeout(600)
@Tag("slow")
class RebootstrapTest {
  @TempDir Path root;

  private static InitialState origin(TestNodes nodes, StoredEntries stored) throws IOException {
    Witness witness = new Witness(nodes.world);
    stored.replay(witness);
    int last = witness.seen().entries().size();
    return new InitialState(last, last + 1, witness.snapshot());
  }

  private static ExistingData heritage(TestNodes nodes) {
    return new ExistingData(Optional.empty(), stored -> origin(nodes, stored));
  }

  /** A node that was its whole cluster, with some entries. */
  private ExistingData alone(TestNodes nodes, int node, List<String> entries) throws IOException {
    Path directory = root.resolve("alone" + node);
    QuorumMember self = new QuorumMember(node, nodes.directoryId(node), TestNodes.HOST, 1);
    try (SingleNodeQuorum quorum =
        SingleNodeQuorum.open(nodes.world, self, directory, SingleNodeOptions.defaults())) {
      quorum.start(new Witness(nodes.world));
      for (int i = 0; i < entries.size(); i++) {
        assertThat(quorum.propose(i, entries.get(i).getBytes(StandardCharsets.UTF_8)).join())
            .isTrue();
      }
    }
    return new ExistingData(
        Optional.of(origin(nodes, SingleNodeQuorum.storedEntries(nodes.world, directory))),
        stored -> origin(nodes, stored));
  }

  private static void awaitVoters(TestNodes nodes, Integer... expected) {
    while (true) {
      QuorumStatus status = nodes.get(nodes.awaitActive()).quorum().status();
      List<Integer> voters = status.voters().stream().map(each -> each.member().nodeId()).toList();
      if (voters.equals(List.of(expected))) {
        return;
      }
      nodes.world.threads().sleep(10_000_000);
    }
  }

  private static void awaitEntries(TestNodes nodes, List<String> entries, int... all) {
    for (int node : all) {
      nodes.get(node).witness().await(seen -> seen.entries().equals(entries));
    }
  }

  private static void growToThree(TestNodes nodes, UUID clusterId, ExistingData alone)
      throws IOException {
    RatisQuorum first = RatisQuorum.open(nodes.world, nodes.options(1, clusterId, alone));
    RatisQuorum second = nodes.open(2);
    RatisQuorum third = nodes.open(3);
    nodes.started(1, first);
    nodes.started(2, second);
    nodes.started(3, third);
  }

  @Test
  void anOldCopyFromWhenANodeWasStandaloneDoesNotRebootstrapItsCluster() throws IOException {
    UUID clusterId = new UUID(7, 1);
    try (TestNodes nodes = new TestNodes(root, TestNodes.tuning(), 3, 0)) {
      ExistingData alone = alone(nodes, 1, List.of("a"));
      growToThree(nodes, clusterId, alone);
      awaitVoters(nodes, 1, 2, 3);
      nodes.stop(1, 2, 3);
      delete(nodes.directory(1));
      RatisOptions old = nodes.options(1, clusterId, alone);
      try (MembershipRpc rpc = new MembershipRpc(nodes.world.clock(), old)) {
        Bootstrap.Round unheard =
            new Bootstrap(old, old.self(), rpc).discoverOrBootstrapCluster(Optional::empty);
        assertThat(unheard.cluster()).isEmpty();
        assertThat(unheard.obstacle()).contains("2@", "3@", "do not respond");
      }
      nodes.start(2, 3);
      try (RatisQuorum first = RatisQuorum.open(nodes.world, old)) {
        assertThatThrownBy(() -> first.bootstrapped().join())
            .hasMessageContaining("is an old copy");
      }
      assertThat(nodes.directory(1)).doesNotExist();
    }
  }

  @Test
  void aClusterOfOneNodeGrowsAndGoesOnWithoutIt() throws IOException {
    UUID clusterId = new UUID(7, 2);
    try (TestNodes nodes = new TestNodes(root, TestNodes.tuning(), 3, 0)) {
      List<String> entries = new ArrayList<>(List.of("a", "b", "c"));
      growToThree(nodes, clusterId, alone(nodes, 1, entries));
      nodes.commit("first");
      entries.add("first");
      Leadership leadership = nodes.get(1).quorum().leadership();
      assertThat(leadership.epoch()).as("later than all of the node alone").isGreaterThan(4);
      assertThat(nodes.get(1).quorum().clusterId()).isEqualTo(clusterId);
      awaitVoters(nodes, 1, 2, 3);
      awaitEntries(nodes, entries, 1, 2, 3);
      // A vote that is taken away stays away, also from a new disk.
      RatisMembershipTest.remove(nodes, 3);
      nodes.stop(3);
      nodes.loseDisk(3);
      nodes.start(3);
      assertThat(ClusterFile.read(nodes.directory(3)).orElseThrow().invited()).isEmpty();
      nodes.commit("second");
      entries.add("second");
      awaitEntries(nodes, entries, 1, 2, 3);
      awaitVoters(nodes, 1, 2);
    }
  }

  @Test
  void twoClustersOfOneNodeNeverBecomeOne() throws IOException {
    try (TestNodes nodes = new TestNodes(root, TestNodes.tuning(), 2, 0);
        Forwarder way = new Forwarder(nodes.world, nodes.options(1).port())) {
      nodes.nameOnly(1);
      RatisOptions ours = nodes.options(1, new UUID(7, 3), alone(nodes, 1, List.of("ours")));
      RatisQuorum first = RatisQuorum.open(nodes.world, ours);
      nodes.started(1, first);
      nodes.nameOnly(1, 2);
      nodes.advertise(1, way.port());
      respondLate(nodes, way);
      assertThatThrownBy(
              () -> {
                try (RatisQuorum second =
                    RatisQuorum.open(
                        nodes.world,
                        nodes.options(2, new UUID(7, 4), alone(nodes, 2, List.of("theirs"))))) {
                  second.bootstrapped().join();
                }
              })
          .hasMessageContaining("two clusters cannot become one")
          .hasMessageContaining(ClusterIds.text(first.clusterId()));
      assertThat(nodes.directory(2)).doesNotExist();
    }
  }

  /** What comes of it if a node that starts with its directory asks the others once. */
  private static Bootstrap.Round ask(TestNodes nodes, int node) throws IOException {
    RatisOptions options = nodes.options(node).with(heritage(nodes));
    try (MembershipRpc rpc = new MembershipRpc(nodes.world.clock(), options)) {
      Bootstrap bootstrap = new Bootstrap(options, options.self(), rpc);
      ClusterFile own = bootstrap.readClusterFile().orElseThrow();
      Rejoin returning = new Rejoin(nodes.world.clock(), options, options.self(), rpc, bootstrap);
      returning.loadStoredLog(own);
      return returning.tryRejoin(own);
    }
  }

  private static String obstacle(TestNodes nodes, int node) throws IOException {
    Bootstrap.Round round = ask(nodes, node);
    assertThat(round.cluster()).isEmpty();
    return round.obstacle();
  }

  /** As a machine that has too much to do. */
  private static void respondLate(TestNodes nodes, Forwarder way) {
    way.hold(true);
    var _ = nodes.world.clock().schedule(1_500_000_000, () -> way.hold(false));
  }

  @Test
  void anOldMajorityWaitsForTheLateResponseOfTheNewBootstrap() throws IOException {
    try (TestNodes nodes = new TestNodes(root, TestNodes.tuning(), 3, 0);
        Forwarder way = new Forwarder(nodes.world, nodes.options(3).port())) {
      nodes.advertise(3, way.port());
      nodes.start(1, 2, 3);
      nodes.commit("a");
      awaitEntries(nodes, List.of("a"), 1, 2, 3);
      nodes.stop(1, 2, 3);
      lost(nodes, 3).rebootstrap();
      nodes.start(3);
      respondLate(nodes, way);
      try (RatisQuorum _ = nodes.open(2)) {
        ClusterFile joined = ask(nodes, 1).cluster().orElseThrow();
        assertThat(joined.generation().number()).isEqualTo(1);
      }
    }
  }

  private static LostMajority lost(TestNodes nodes, int node) throws IOException {
    return LostMajority.read(nodes.world, nodes.options(node).with(heritage(nodes))).orElseThrow();
  }

  @Test
  void oneNodeBringsAClusterBackAndTheOthersJoinWithOldAndNewDisks() throws IOException {
    try (TestNodes nodes = new TestNodes(root, TestNodes.tuning(), 3, 0)) {
      nodes.start(1, 2, 3);
      List<String> entries = new ArrayList<>(nodes.commitAll("a", 5));
      awaitEntries(nodes, entries, 1, 2, 3);
      nodes.stop(1);
      assertThat(lost(nodes, 1).probeOtherVoters())
          .extracting(LostMajority.Other::state)
          .containsOnly(State.RUNNING);
      nodes.stop(2, 3);
      UUID oldDisk = nodes.directoryId(2);
      nodes.loseDisk(3);
      try (RatisQuorum _ = nodes.open(3)) {
        assertThat(lost(nodes, 1).probeOtherVoters())
            .extracting(LostMajority.Other::state)
            .containsExactly(State.SILENT, State.EMPTY);
      }
      assertThat(lost(nodes, 1).rebootstrap()).isEqualTo(1);
      // The old controller starts while the new bootstrap's only node is down: it waits for it.
      assertThat(obstacle(nodes, 2)).contains("these are not ready yet", "1@", "3@");
      RatisQuorum second = nodes.open(2);
      nodes.start(1);
      nodes.commit("b");
      entries.add("b");
      nodes.started(2, second);
      nodes.start(3);
      awaitVoters(nodes, 1, 2, 3);
      awaitEntries(nodes, entries, 1, 2, 3);
      assertThat(nodes.directoryId(2)).isEqualTo(oldDisk);
      nodes.stop(1);
      nodes.commit("c");
      entries.add("c");
      nodes.start(1);
      awaitEntries(nodes, entries, 1, 2, 3);
    }
  }

  @Test
  void anOnlyVoterWhoseLeadershipEndsWhileItGetsCompanyLeadsAgain() throws IOException {
    try (TestNodes nodes = new TestNodes(root, TestNodes.tuning(), 2, 0)) {
      nodes.start(1, 2);
      nodes.commit("a");
      awaitEntries(nodes, List.of("a"), 1, 2);
      nodes.stop(1, 2);
      lost(nodes, 1).rebootstrap();
      AtomicBoolean begun = new AtomicBoolean();
      CodeInjectionForTesting.put(
          "RaftServerImpl.appendEntries",
          (local, remote, request) ->
              isTaken(local, (AppendEntriesRequestProto) request[1], begun));
      nodes.start(1, 2);
      nodes
          .get(1)
          .witness()
          .await(seen -> begun.get() && seen.leaderships().getLast().leaderId().isEmpty());
      CodeInjectionForTesting.remove("RaftServerImpl.appendEntries");
      nodes.get(1).witness().await(Witness.Seen::active);
      awaitVoters(nodes, 1, 2);
      nodes.commit("b");
      awaitEntries(nodes, List.of("a", "b"), 1, 2);
    } finally {
      CodeInjectionForTesting.remove("RaftServerImpl.appendEntries");
    }
  }

  /** The second node takes nothing from the change on that gives it a vote. */
  private static boolean isTaken(
      Object local, AppendEntriesRequestProto request, AtomicBoolean begun) {
    if (local.toString().startsWith("2-")) {
      if (request.getEntriesList().stream()
          .anyMatch(entry -> entry.getConfigurationEntry().getPeersCount() == 2)) {
        begun.set(true);
      }
      if (begun.get()) {
        throw new IllegalStateException("Not taken");
      }
    }
    return true;
  }

  /** Such as one that was made while the others could not be reached, and went on. */
  @Test
  void aBootstrapThatWaitsDoesNotOverruleTheControllersThatServe() throws IOException {
    try (TestNodes nodes = new TestNodes(root, TestNodes.tuning(), 3, 0)) {
      nodes.start(1, 2, 3);
      nodes.commit("a");
      awaitEntries(nodes, List.of("a"), 1, 2, 3);
      nodes.stop(3);
      lost(nodes, 3).rebootstrap();
      while (!RatisQuorum.isRestored(nodes.directory(3))) {
        // On a slow machine only one of the others responds in time.
        assertThat(obstacle(nodes, 3)).contains("as it was before it was re-bootstrapped here");
      }
      RatisQuorum third = nodes.open(3);
      nodes.stop(1);
      nodes.start(1);
      nodes.commit("b");
      awaitEntries(nodes, List.of("a", "b"), 1, 2);
      // Nor when all of them have stopped, as after a power failure.
      nodes.stop(1, 2);
      nodes.start(1, 2);
      nodes.commit("c");
      awaitEntries(nodes, List.of("a", "b", "c"), 1, 2);
      assertThat(third.bootstrapped()).isNotDone();
      nodes.stop(1, 2);
      third.close();
      // Only if an operator says so once more.
      lost(nodes, 3).rebootstrap();
      nodes.start(3, 1, 2);
      awaitVoters(nodes, 1, 2, 3);
      nodes.commit("d");
      awaitEntries(nodes, List.of("a", "d"), 1, 2, 3);
    }
  }

  @Test
  void aBootstrapThatServesEndsOnceItMeetsTheControllersThatWentOn() throws IOException {
    try (TestNodes nodes = new TestNodes(root, TestNodes.tuning(), 3, 0);
        Forwarder toFirst = new Forwarder(nodes.world, nodes.options(1).port());
        Forwarder toSecond = new Forwarder(nodes.world, nodes.options(2).port())) {
      nodes.start(1, 2, 3);
      nodes.commit("a");
      awaitEntries(nodes, List.of("a"), 1, 2, 3);
      nodes.stop(3);
      lost(nodes, 3).rebootstrap();
      toFirst.hold(true);
      toSecond.hold(true);
      Witness alone = new Witness(nodes.world);
      try (RatisQuorum third =
          RatisQuorum.open(nodes.world, reaching(nodes.options(3), toFirst, toSecond))) {
        third.start(alone);
        alone.await(Witness.Seen::active);
        nodes.commit("b");
        nodes.stop(1);
        nodes.start(1);
        nodes.commit("c");
        awaitEntries(nodes, List.of("a", "b", "c"), 1, 2);
        assertThat(alone.seen().failures()).isEmpty();
        toFirst.hold(false);
        toSecond.hold(false);
        assertThat(alone.await(seen -> !seen.failures().isEmpty()).failures().getFirst())
            .hasMessageContaining("as it was before it was re-bootstrapped here");
      }
      assertThat(RatisQuorum.isRestored(nodes.directory(3))).isTrue();
    }
  }

  /** The same node, which reaches the first two voters in another way. */
  private static RatisOptions reaching(RatisOptions options, Forwarder first, Forwarder second) {
    return new RatisOptions(
        options.directory(),
        options.nodeId(),
        options.directoryId(),
        options.newClusterId(),
        options.clusterId(),
        options.bindHost(),
        options.bindPort(),
        options.host(),
        options.port(),
        List.of(
            new RatisOptions.Voter(1, TestNodes.HOST, first.port()),
            new RatisOptions.Voter(2, TestNodes.HOST, second.port()),
            new RatisOptions.Voter(3, options.host(), options.port())),
        options.tls(),
        options.tuning());
  }

  @Test
  void aSecondRecoveryAtAnotherAddressStillHasTheOthersVote() throws IOException {
    try (TestNodes nodes = new TestNodes(root, TestNodes.tuning(), 3, 0)) {
      nodes.start(1, 2, 3);
      nodes.commit("a");
      awaitEntries(nodes, List.of("a"), 1, 2, 3);
      nodes.stop(1, 2, 3);
      assertThat(lost(nodes, 1).rebootstrap()).isEqualTo(1);
      // A bootstrap that was interrupted leaves files.
      Path unfinished = nodes.directory(1).resolve("place-2").resolve("unfinished");
      Files.createDirectories(unfinished);
      nodes.moveTo("localhost", 1);
      assertThat(lost(nodes, 1).rebootstrap()).isEqualTo(2);
      assertThat(unfinished).doesNotExist();
      ClusterFile bootstrapped = ClusterFile.read(nodes.directory(1)).orElseThrow();
      assertThat(bootstrapped.voters()).containsExactly(nodes.options(1).self());
      nodes.start(1, 2, 3);
      awaitVoters(nodes, 1, 2, 3);
      awaitEntries(nodes, List.of("a"), 1, 2, 3);
    }
  }

  @Test
  void ofCopiesFromDifferentTimesTheNewestMetadataCounts() throws IOException {
    try (TestNodes nodes = new TestNodes(root, TestNodes.tuning(), 3, 0)) {
      nodes.start(1, 2, 3);
      List<String> entries = new ArrayList<>(nodes.commitAll("a", 5));
      copyWhileStopped(nodes, 1);
      copyWhileStopped(nodes, 2);
      entries.addAll(nodes.commitAll("b", 5));
      copyWhileStopped(nodes, 3);
      nodes.commitAll("lost", 3);
      nodes.stop(1, 2, 3);
      for (int node = 1; node <= 3; node++) {
        delete(nodes.directory(node));
        restore(nodes, node);
      }
      // Two older copies would be a majority; they wait for the third one.
      RatisQuorum second = nodes.openWith(2, heritage(nodes));
      assertThat(obstacle(nodes, 1)).contains("these did not tell theirs: 3@");
      RatisQuorum first = nodes.openWith(1, heritage(nodes));
      RatisQuorum third = nodes.openWith(3, heritage(nodes));
      nodes.started(3, third);
      nodes.started(1, first);
      nodes.started(2, second);
      awaitVoters(nodes, 1, 2, 3);
      nodes.commit("after");
      entries.add("after");
      awaitEntries(nodes, entries, 1, 2, 3);
    }
  }

  /** Else it would wait for the others again, which were given up. */
  @Test
  void whatWasBootstrappedWithACopyIsNoCopyAnyMore() throws IOException {
    try (TestNodes nodes = new TestNodes(root, TestNodes.tuning(), 3, 0)) {
      nodes.start(1, 2, 3);
      nodes.commit("a");
      awaitEntries(nodes, List.of("a"), 1, 2, 3);
      nodes.stop(1, 2, 3);
      RatisQuorum.declareRestored(nodes.directory(1));
      assertThat(obstacle(nodes, 1)).contains("these did not tell theirs: 2@", "3@");
      assertThat(lost(nodes, 1).rebootstrap()).isEqualTo(1);
      assertThat(ask(nodes, 1).cluster()).isPresent();
    }
  }

  @Test
  void aSingleCopyJoinsTheOthersAnew() throws IOException {
    try (TestNodes nodes = new TestNodes(root, TestNodes.tuning(), 3, 0)) {
      nodes.start(1, 2, 3);
      List<String> entries = new ArrayList<>(nodes.commitAll("a", 3));
      copyWhileStopped(nodes, 2);
      entries.addAll(nodes.commitAll("b", 3));
      nodes.stop(2);
      delete(nodes.directory(2));
      restore(nodes, 2);
      nodes.started(2, nodes.openWith(2, heritage(nodes)));
      awaitEntries(nodes, entries, 1, 2, 3);
      awaitVoters(nodes, 1, 2, 3);
      try (Stream<Path> aside = Files.list(nodes.directory(2).resolve("set-aside"))) {
        assertThat(aside).hasSize(1);
      }
    }
  }

  private void copyWhileStopped(TestNodes nodes, int node) throws IOException {
    nodes.stop(node);
    copy(nodes.directory(node), root.resolve("copy" + node));
    nodes.start(node);
  }

  private void restore(TestNodes nodes, int node) throws IOException {
    copy(root.resolve("copy" + node), nodes.directory(node));
    RatisQuorum.declareRestored(nodes.directory(node));
  }

  private static void copy(Path from, Path to) throws IOException {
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
