package io.barnabas.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.metadata.Causes;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord.LeaderAndIsr;
import io.barnabas.metadata.MetadataRecord.LeadersChanged;
import io.barnabas.metadata.recovery.IsrTrust;
import io.barnabas.metadata.topic.AlterPartitionReassignments;
import io.barnabas.quorum.Leadership;
import io.barnabas.quorum.QuorumMember;
import io.barnabas.quorum.QuorumStatus;
import io.barnabas.quorum.QuorumStatus.Progress;
import io.barnabas.quorum.simulated.SimulatedQuorum;
import io.barnabas.world.simulated.DelayRange;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import io.barnabas.world.simulated.fixtures.Page;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

/** {@code /in-sync} of a broker that follows one partition, and fetches one batch at a time. */
class CatchUpTest {
  private static final Page CAUGHT_UP =
      new Page(200, "The node serves clients, and has caught up.\n");
  private static final Page BEHIND =
      new Page(503, "Replicas of this node that are not in the ISR yet: 1, such as t-0.\n");
  private static final DelayRange SLOW = DelayRange.ofMicros(100_000, 100_000);
  private static final Map<String, String> LEADER = Map.of("min.insync.replicas", "1");

  private final SimulatedWorld world = new SimulatedWorld(3, SimulationOptions.defaults());
  private final SimulatedQuorum quorum = StartedNode.quorumOf(world, 1);

  /** The body gets node 1, which leads the only replica of the topic. */
  private void withLeader(StartedNode.Body body) {
    StartedNode.Body prepared =
        leader -> {
          assertThat(leader.get("/in-sync").status()).isEqualTo(503);
          leader.complete();
          var _ = leader.parts().controller().submit(StartedNode.newTopic()).join();
          leader.pass(1);
          body.run(leader);
        };
    assertThat(world.run(() -> StartedNode.run(world, quorum, 1, LEADER, prepared)))
        .isEqualTo(RunEnd.FINISHED);
  }

  private void withFollower(StartedNode.Body body) throws Exception {
    Map<String, String> settings =
        Map.of(
            "process.roles", "broker",
            "listeners", "PLAINTEXT://:9092",
            "replica.fetch.max.bytes", "1");
    StartedNode.run(
        world,
        quorum,
        2,
        settings,
        follower -> {
          follower.complete();
          body.run(follower);
        });
  }

  private static void addFollower(StartedNode leader) {
    var both =
        new AlterPartitionReassignments.Target(
            new TopicPartition("t", 0), Optional.of(List.of(1, 2)));
    var _ =
        leader.parts().controller().submit(new AlterPartitionReassignments(List.of(both), true));
    leader.pass(2);
  }

  private static void produce(StartedNode leader) throws Exception {
    for (int i = 0; i < 100; i++) {
      leader.send(StartedNode.produce(0));
    }
  }

  private static List<Integer> isr(StartedNode node) {
    return node.parts().controller().image().partition(StartedNode.TOPIC_ID, 0).orElseThrow().isr();
  }

  @Test
  void aRestartedNodeIsReadyBeforeItIsInSyncAndTheOtherIsBothThroughout() {
    withLeader(leader -> {
      withFollower(_ -> addFollower(leader));
      produce(leader);
      assertThat(leader.get("/in-sync")).isEqualTo(CAUGHT_UP);
      world.slowDown("n1", "n2", SLOW);
      withFollower(follower -> {
        assertThat(follower.get("/ready").status()).isEqualTo(200);
        assertThat(follower.get("/in-sync")).isEqualTo(BEHIND);
        assertThat(leader.get("/in-sync")).isEqualTo(CAUGHT_UP);
        world.heal("n1", "n2");
        follower.pass(5);
        assertThat(isr(leader)).containsExactlyInAnyOrder(1, 2);
        assertThat(follower.get("/in-sync")).isEqualTo(CAUGHT_UP);
      });
    });
  }

  @Test
  void aReplicaThatIsBeingAddedIsNotWaitedFor() {
    withLeader(leader -> {
      produce(leader);
      world.slowDown("n1", "n2", SLOW);
      withFollower(follower -> {
        addFollower(leader);
        assertThat(follower.parts().replicas().all()).hasSize(1);
        assertThat(isr(leader)).containsExactly(1);
        assertThat(follower.get("/in-sync")).isEqualTo(CAUGHT_UP);
      });
    });
  }

  @Test
  void aNodeThatWasNotReadyMustCatchUpAgain() {
    withLeader(leader ->
        withFollower(follower -> {
          addFollower(leader);
          assertThat(follower.get("/in-sync")).isEqualTo(CAUGHT_UP);
          follower.machine().disk().slowDown(DelayRange.ofMicros(20_000_000, 20_000_000));
          produce(leader);
          assertThat(follower.get("/in-sync").status()).isEqualTo(503);
          world.slowDown("n1", "n2", SLOW);
          follower.machine().disk().heal();
          while (follower.get("/ready").status() != 200) {
            follower.pass(1);
          }
          assertThat(follower.get("/in-sync")).isEqualTo(BEHIND);
          world.heal("n1", "n2");
        }));
  }

  @Test
  void aPartitionIsWaitedForOnlyWhileItHasALeaderAndOnlyOnce() {
    withLeader(leader -> {
      withFollower(_ -> addFollower(leader));
      ClusterImage image = leader.parts().controller().image();
      CatchUp second = new CatchUp(ConsoleSettings.CATALOG.parse(Map.of("node.id", "2")));
      assertThat(second.replicasNotYetInIsr(led(image, -1, 1))).isEmpty();
      assertThat(second.replicasNotYetInIsr(led(image, 1, 1))).hasSize(1);
      assertThat(second.replicasNotYetInIsr(led(image, 1, 1, 2))).isEmpty();
      assertThat(second.replicasNotYetInIsr(led(image, 1, 1))).isEmpty();
    });
  }

  private static ClusterImage led(ClusterImage image, int leader, Integer... isr) {
    var state = new LeaderAndIsr(0, leader, List.of(isr), List.of(), 100, 100, IsrTrust.FULL);
    return image.apply(
        List.of(new LeadersChanged(StartedNode.TOPIC_ID, List.of(state), Causes.UNRECORDED)));
  }

  @Test
  void onlyAControllerWhoseFormerDirectoryHasItsVoteWaitsForIt() {
    Progress former = new Progress(new QuorumMember(1, new UUID(0, 1), "n1", 9093), -1, -1, -1);
    Progress self = new Progress(new QuorumMember(1, new UUID(0, 2), "n1", 9093), 7, 9, 9);
    Progress other = new Progress(new QuorumMember(2, new UUID(0, 3), "n2", 9093), -1, -1, -1);
    assertThat(CatchUp.awaitsVote(withVoters(former, other), 1)).isTrue();
    assertThat(CatchUp.awaitsVote(withVoters(self, other), 1)).isFalse();
    assertThat(CatchUp.awaitsVote(withVoters(other), 1)).isFalse();
  }

  private static QuorumStatus withVoters(Progress... voters) {
    return new QuorumStatus(
        Leadership.NONE, 7, List.of(voters), List.of(), QuorumStatus.Own.ofLeader(2));
  }
}
