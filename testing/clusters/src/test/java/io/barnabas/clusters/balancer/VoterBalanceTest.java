package io.barnabas.clusters.balancer;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.clusters.fixtures.SimulatedCluster;
import io.barnabas.control.Controller;
import io.barnabas.metadata.BalancerChange;
import io.barnabas.metadata.BalancerImage.Mark;
import io.barnabas.metadata.Decision;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.quorum.QuorumMember;
import io.barnabas.quorum.QuorumStatus;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Three voters, and spare controllers that are brokers too. */
@Tag("slow")
class VoterBalanceTest {
  private static final int SOON_MS = 30_000;

  private static void startSpare(SimulatedCluster cluster, int id) {
    cluster.change("process.roles", "broker,controller");
    cluster.change("controller.listener.names", "CONTROLLER");
    cluster.change(
        "controller.quorum.voters", "1@n1:9093,2@n2:9093,3@n3:9093,%s@n%s:9093".formatted(id, id));
    cluster.begin(id).join();
  }

  private static void startIn(SimulatedCluster cluster, int id, String rack) {
    cluster.change("broker.rack", rack);
    if (id > 3) {
      startSpare(cluster, id);
    } else {
      cluster.stop(id);
      cluster.begin(id).join();
    }
  }

  private static List<QuorumMember> voters(SimulatedCluster cluster) {
    return cluster.parts(cluster.controller()).controller().quorumStatus().voters().stream()
        .map(QuorumStatus.Progress::member)
        .toList();
  }

  private static QuorumMember voter(SimulatedCluster cluster, int id) {
    return voters(cluster).stream().filter(it -> it.nodeId() == id).findFirst().orElseThrow();
  }

  /** Asks as a node that joins by itself does: it is refused until it has caught up. */
  private static void add(SimulatedCluster cluster, QuorumMember member) {
    Controller active = cluster.parts(cluster.controller()).controller();
    cluster.await(
        "it has joined",
        SOON_MS,
        () -> active.addVoter(member).handle((_, refusal) -> refusal == null).join());
  }

  private static void remove(SimulatedCluster cluster, int id) {
    UUID directory = voter(cluster, id).directoryId();
    cluster.parts(cluster.controller()).controller().removeVoter(id, directory).join();
  }

  private static void assertVotersStay(SimulatedCluster cluster, Integer... ids) {
    BalancerTest.sleep(cluster, 15_000);
    assertThat(voters(cluster)).extracting(QuorumMember::nodeId).containsExactlyInAnyOrder(ids);
  }

  private static void awaitVoters(SimulatedCluster cluster, Integer... ids) {
    cluster.await(
        "the voters are " + List.of(ids),
        SOON_MS,
        () ->
            voters(cluster).stream()
                .map(QuorumMember::nodeId)
                .collect(Collectors.toSet())
                .equals(Set.of(ids)));
  }

  @Test
  void aNodeWithConflictingMetadataKeepsItsVoteAndItsReplicas() {
    SimulatedCluster.run(
        1,
        3,
        BalancerTest.QUICK,
        cluster -> {
          Uuid topic = cluster.createTopic("t", 3, 3);
          startSpare(cluster, 4);
          int first = cluster.controller();
          int away = first % 3 + 1;
          cluster.crash(away);
          cluster.reportConflicts(away);
          long replicas = BalancerTest.count(cluster, topic, it -> it.replicas().contains(away));

          assertVotersStay(cluster, 1, 2, 3);
          assertThat(BalancerTest.count(cluster, topic, it -> it.replicas().contains(away)))
              .isPositive()
              .isEqualTo(replicas);

          cluster.reportConflicts();
          awaitVoters(cluster, first, 6 - first - away, 4);
          cluster.await(
              "its replicas are replaced",
              SOON_MS,
              () -> BalancerTest.count(cluster, topic, it -> it.replicas().contains(away)) == 0);
        });
  }

  @ParameterizedTest(name = "it joins by itself: {0}")
  @ValueSource(booleans = {false, true})
  void aReplacedVoterThatReturnsTakesItsPlaceAgain(boolean joinsByItself) {
    SimulatedCluster.run(
        1,
        3,
        BalancerTest.QUICK,
        cluster -> {
          startSpare(cluster, 4);
          int first = cluster.controller();
          int lost = first % 3 + 1;
          int second = 6 - first - lost;
          QuorumMember member = voter(cluster, lost);
          cluster.crash(lost);
          awaitVoters(cluster, first, second, 4);
          cluster.await("another is elected", SOON_MS, () -> cluster.quorum().elect(second));
          BalancerTest.sleep(cluster, 2_000);
          cluster.begin(lost).join();
          if (joinsByItself) {
            add(cluster, member);
          }
          awaitVoters(cluster, 1, 2, 3);
        });
  }

  @ParameterizedTest(name = "the operator removes the returned one: {0}")
  @ValueSource(booleans = {false, true})
  void anOperatorWhoEndsAReplacementOtherwiseHasTheLastWord(boolean removesReturned) {
    Map<String, String> settings = new HashMap<>(BalancerTest.QUICK);
    settings.put("balancer.settle.ms", "5000");
    SimulatedCluster.run(
        5,
        3,
        settings,
        cluster -> {
          startSpare(cluster, 4);
          int first = cluster.controller();
          int lost = first % 3 + 1;
          int second = 6 - first - lost;
          QuorumMember member = voter(cluster, lost);
          cluster.crash(lost);
          awaitVoters(cluster, first, second, 4);
          cluster.begin(lost).join();
          add(cluster, member);
          BalancerTest.sleep(cluster, 1_000);

          remove(cluster, removesReturned ? lost : second);

          assertVotersStay(cluster, first, removesReturned ? second : lost, 4);
        });
  }

  @Test
  void anExchangeAmongFiveWaitsForASpareThatIsSilentInTheMiddleOfIt() {
    SimulatedCluster.run(
        7,
        3,
        BalancerTest.QUICK,
        cluster -> {
          IntStream.rangeClosed(4, 6).forEach(id -> startSpare(cluster, id));
          Controller active = cluster.parts(cluster.controller()).controller();
          active.quorumStatus().listeners().stream()
              .map(QuorumStatus.Progress::member)
              .filter(it -> it.nodeId() != 6)
              .forEach(it -> add(cluster, it));
          awaitVoters(cluster, 1, 2, 3, 4, 5);
          cluster.crash(6);
          BalancerTest.sleep(cluster, 6_000);
          List<MetadataRecord> begun =
              Stream.of(new Mark(Mark.Kind.VOTER_DUE, 6), new Mark(Mark.Kind.VOTER_INTERIM, 5))
                  .map(mark -> new BalancerChange.Marked(mark, true).record())
                  .toList();
          active.submit((_, _) -> new Decision<>(begun, begun.size())).join();
          remove(cluster, 5);
          BalancerTest.sleep(cluster, 2_000);

          cluster.begin(6).join();

          awaitVoters(cluster, 1, 2, 3, 4, 6);
        });
  }

  @Test
  void aFailoverDoesNotPutTheReplacementOff() {
    Map<String, String> settings = new HashMap<>(BalancerTest.QUICK);
    settings.put("balancer.heal.after.ms", "40000");
    SimulatedCluster.run(
        4,
        3,
        settings,
        cluster -> {
          startSpare(cluster, 4);
          int first = cluster.controller();
          int lost = first % 3 + 1;
          int second = 6 - first - lost;
          cluster.crash(lost);
          BalancerTest.sleep(cluster, 35_000);
          cluster.await("another is elected", SOON_MS, () -> cluster.quorum().elect(second));
          awaitVoters(cluster, first, second, 4);
        });
  }

  @Test
  void aSpareInTheLostVotersRackIsPreferred() {
    SimulatedCluster.run(
        2,
        3,
        BalancerTest.QUICK,
        cluster -> {
          List<String> racks = List.of("a", "b", "c", "a", "c");
          IntStream.rangeClosed(1, 5).forEach(id -> startIn(cluster, id, racks.get(id - 1)));
          cluster.crash(3);
          awaitVoters(cluster, 1, 2, 5);
        });
  }

  @Test
  void votersAreSpreadOverRacksWithoutEverBeingFewer() {
    SimulatedCluster.run(
        3,
        3,
        BalancerTest.QUICK,
        cluster -> {
          List<String> racks = List.of("a", "b", "a", "c");
          IntStream.rangeClosed(1, 4).forEach(id -> startIn(cluster, id, racks.get(id - 1)));
          cluster.await(
              "each rack has one voter",
              SOON_MS,
              () -> {
                List<QuorumMember> now = voters(cluster);
                assertThat(now).hasSizeGreaterThan(2);
                return now.stream()
                    .map(it -> racks.get(it.nodeId() - 1))
                    .sorted()
                    .toList()
                    .equals(List.of("a", "b", "c"));
              });
        });
  }
}
