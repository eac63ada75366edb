package io.barnabas.admin.balance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.admin.balance.ReassignmentClient.Assignment;
import io.barnabas.balancer.plan.BalancePlan;
import io.barnabas.balancer.plan.BalancePlan.Move;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.PartitionReassignment;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidReplicaAssignmentException;
import org.apache.kafka.common.errors.PreferredLeaderNotAvailableException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.junit.jupiter.api.Test;

class BalanceExecutionTest {
  private static final TopicPartition P0 = new TopicPartition("t", 0);
  private static final TopicPartition P1 = new TopicPartition("t", 1);
  private static final TopicPartition U0 = new TopicPartition("u", 0);
  private static final Assignment ON_FIRST = new Assignment(Set.of(1), Set.of(1), true);
  private static final Assignment OFFLINE = new Assignment(Set.of(1), Set.of(), false);

  private final FakeCluster cluster = new FakeCluster();
  private final List<String> told = new ArrayList<>();

  /** Moves take some looks; what is asked of it is noted, and its settings can be seen. */
  private static final class FakeCluster implements ReassignmentClient {
    private final Map<TopicPartition, PartitionReassignment> moving = new HashMap<>();
    private final Map<TopicPartition, Throwable> unelected = new HashMap<>();
    private final Map<Integer, Map<TopicPartition, Long>> sizes = new HashMap<>();
    private final Map<String, String> settings = new TreeMap<>();
    private final List<String> asked = new ArrayList<>();
    private final Set<TopicPartition> refused = new HashSet<>();
    private boolean listingTimesOut;
    private int looks = 1;
    private int paused;
    private boolean brokersTimeOutWhileMoving;
    private final Map<TopicPartition, Set<Integer>> arrived = new HashMap<>();

    /** What the metadata shows in place of a completed move, for so many pauses. */
    private final Map<TopicPartition, Assignment> shown = new HashMap<>();

    /** What the metadata lacks, for as many pauses. */
    private final Set<TopicPartition> missing = new HashSet<>();

    private int pausesUntilThirdIsFenced = Integer.MAX_VALUE;
    private int shownPauses = Integer.MAX_VALUE;
    private int pausesUntilDeletion = Integer.MAX_VALUE;

    @Override
    public Map<TopicPartition, Assignment> assignments(Set<TopicPartition> of) {
      Map<TopicPartition, Assignment> some = new HashMap<>();
      for (TopicPartition id : of) {
        Set<Integer> replicas = arrived.getOrDefault(id, Set.of(1));
        some.put(id, shown.getOrDefault(id, new Assignment(replicas, replicas, true)));
      }
      some.keySet().removeAll(missing);
      return pausesUntilDeletion > 0 ? some : Map.of();
    }

    @Override
    public void move(Map<TopicPartition, List<Integer>> targets) {
      assertThat(moving).isEmpty();
      if (pausesUntilDeletion <= 0) {
        throw new UnknownTopicOrPartitionException();
      }
      asked.add("move " + new TreeMap<>(named(targets)) + " with " + settings);
      targets.forEach(
          (id, to) -> moving.put(id, new PartitionReassignment(to, List.of(), List.of())));
      paused = 0;
      if (moving.keySet().removeAll(refused)) {
        throw new InvalidReplicaAssignmentException("refused");
      }
    }

    private static Map<String, List<Integer>> named(Map<TopicPartition, List<Integer>> targets) {
      Map<String, List<Integer>> named = new HashMap<>();
      targets.forEach((id, to) -> named.put(id.toString(), to));
      return named;
    }

    @Override
    public Map<TopicPartition, PartitionReassignment> ongoingReassignments(Set<TopicPartition> of) {
      if (listingTimesOut) {
        throw new TimeoutException("no response");
      }
      Map<TopicPartition, PartitionReassignment> some = new HashMap<>(moving);
      some.keySet().retainAll(of);
      return some;
    }

    @Override
    public Map<TopicPartition, Throwable> electPreferred(Set<TopicPartition> of) {
      asked.add("elect " + of);
      return unelected;
    }

    @Override
    public List<Integer> unfencedBrokers() {
      if (brokersTimeOutWhileMoving && !moving.isEmpty()) {
        throw new TimeoutException("no response");
      }
      return pausesUntilThirdIsFenced > 0 ? List.of(1, 2, 3) : List.of(1, 2);
    }

    @Override
    public void alter(Map<ConfigResource, Collection<AlterConfigOp>> changes) {
      changes.forEach((resource, ops) -> {
        if (resource.type() == ConfigResource.Type.BROKER) {
          assertThat(unfencedBrokers()).contains(Integer.valueOf(resource.name()));
        }
        assertThat(ops).extracting(op -> op.configEntry().name()).doesNotHaveDuplicates();
        for (AlterConfigOp op : ops) {
          String name = resource.name() + "/" + op.configEntry().name();
          String value = op.configEntry().value();
          switch (op.opType()) {
            case SET -> settings.put(name, value);
            case DELETE -> settings.remove(name);
            case APPEND -> settings.merge(name, value, (a, b) -> a + "," + b);
            default -> throw new AssertionError(op.toString());
          }
        }
      });
    }

    @Override
    public Map<Integer, Map<TopicPartition, Long>> sizes(Set<Integer> nodes) {
      assertThat(nodes).isSubsetOf(unfencedBrokers());
      Map<Integer, Map<TopicPartition, Long>> some = new HashMap<>(sizes);
      some.keySet().retainAll(nodes);
      return some;
    }

    @Override
    public void sleepBetweenPolls() {
      if (++paused == looks) {
        moving.forEach(
            (id, way) -> arrived.put(id, Set.copyOf(BalanceExecution.targetReplicas(way))));
        moving.clear();
      }
      pausesUntilDeletion--;
      pausesUntilThirdIsFenced--;
      if (--shownPauses == 0) {
        shown.clear();
        missing.clear();
      }
    }
  }

  private void run(
      long rate, int atOnce, Map<TopicPartition, PartitionReassignment> moving, Move... moves) {
    new BalanceExecution(cluster, new Throttle(cluster, rate), told::add)
        .move(new MoveExecutor.Round(List.of(moves), moving), (id, _) -> !id.equals(U0), atOnce);
  }

  private static Move move(TopicPartition id, List<Integer> from, List<Integer> to) {
    return new Move(id, from, to, BalancePlan.Goal.REPLICAS, -1, List.of("because"), 0);
  }

  @Test
  void movesAreLimitedFromBeforeTheyBeginUntilAllHaveArrived() {
    run(
        1_000,
        1,
        Map.of(),
        move(P0, List.of(1, 2), List.of(2, 3)),
        move(P1, List.of(2), List.of(1)));
    String both =
        "%1$s/follower.replication.throttled.rate=1000,"
            + " %1$s/leader.replication.throttled.rate=1000";
    String rates = both.formatted(1) + ", " + both.formatted(2);
    assertThat(cluster.asked)
        .containsExactly(
            "move {t-0=[2, 3]} with {%s, %s, %s, %s}"
                .formatted(
                    rates,
                    both.formatted(3),
                    "t/follower.replication.throttled.replicas=0:3",
                    "t/leader.replication.throttled.replicas=0:1,0:2"),
            "elect [t-0]",
            "move {t-1=[1]} with {%s, %s, %s, %s}"
                .formatted(
                    rates,
                    both.formatted(3),
                    "t/follower.replication.throttled.replicas=0:3,1:1",
                    "t/leader.replication.throttled.replicas=0:1,0:2,1:2"),
            "elect [t-1]");
    assertThat(cluster.settings).isEmpty();
    assertThat(told).containsExactly("t-0 is reassigned (1 of 2)", "t-1 is reassigned (2 of 2)");
  }

  @Test
  void aFencedBrokerIsNeitherThrottledNorAskedForSizes() {
    cluster.pausesUntilThirdIsFenced = 0;
    cluster.looks = 10;
    run(1_000, 1, Map.of(), move(P0, List.of(1, 3), List.of(1, 2)));
    assertThat(cluster.asked.getFirst())
        .contains("1/leader.replication.throttled.rate", "2/follower.replication.throttled.rate");
    assertThat(told).hasSize(2).endsWith("t-0 is reassigned (1 of 1)");
    assertThat(cluster.settings).isEmpty();
  }

  @Test
  void aFailedProgressReportLeavesNoThrottleBehind() {
    cluster.brokersTimeOutWhileMoving = true;
    cluster.looks = 10;
    run(1_000, 1, Map.of(), move(P0, List.of(1, 3), List.of(1, 2)));
    assertThat(told)
        .containsExactly(
            "The progress is unknown: the brokers could not be listed.",
            "t-0 is reassigned (1 of 1)");
    assertThat(cluster.settings).isEmpty();
  }

  @Test
  void aBrokerThatIsFencedDuringTheMoveIsNamedAndAloneKeepsItsThrottle() {
    cluster.pausesUntilThirdIsFenced = 1;
    run(1_000, 1, Map.of(), move(P0, List.of(1, 3), List.of(1, 2)));
    assertThat(told.getLast())
        .startsWith("Node 3 is fenced, and may keep a throttle.")
        .contains("--node 3");
    assertThat(cluster.settings)
        .containsOnlyKeys(
            "3/leader.replication.throttled.rate", "3/follower.replication.throttled.rate");
  }

  @Test
  void partitionsMoveInBatchesOfTheGivenSize() {
    cluster.unelected.put(P1, new PreferredLeaderNotAvailableException("it is not there"));
    run(
        0,
        2,
        Map.of(),
        move(P0, List.of(1), List.of(2)),
        move(P1, List.of(1), List.of(3)),
        move(U0, List.of(1), List.of(2)));
    assertThat(cluster.asked)
        .filteredOn(one -> one.startsWith("move"))
        .containsExactly("move {t-0=[2], t-1=[3]} with {}", "move {u-0=[2]} with {}");
    assertThat(told)
        .contains(
            "t-1 is not led by its preferred leader: it is not there"
                + " (PREFERRED_LEADER_NOT_AVAILABLE).");
  }

  @Test
  void runningMovesAreAwaitedAndTheirThrottlesRemoved() {
    PartitionReassignment way = new PartitionReassignment(List.of(1, 2, 3), List.of(3), List.of(1));
    cluster.moving.put(U0, way);
    cluster.settings.put("1/leader.replication.throttled.rate", "7");
    cluster.settings.put("3/follower.replication.throttled.rate", "7");
    cluster.settings.put("u/leader.replication.throttled.replicas", "0:1,0:2");
    run(0, 10, Map.of(U0, way), move(P0, List.of(1), List.of(2)));
    // Not before the other one had arrived, as the fake would say.
    assertThat(cluster.asked).hasSize(2).first().asString().startsWith("move {t-0=[2]}");
    assertThat(told).startsWith("u-0 is reassigned (1 of 1)");
    assertThat(cluster.settings).isEmpty();
  }

  @Test
  void aCancelledMoveFailsAndLeavesNoThrottle() {
    cluster.shown.put(P0, ON_FIRST);
    assertThatThrownBy(() -> run(1_000, 1, Map.of(), toSecond(P0), toSecond(P1)))
        .hasMessageContaining("t-0 was cancelled");
    assertThat(told).noneMatch(line -> line.contains("is reassigned"));
    assertThat(cluster.asked).singleElement().asString().startsWith("move {t-0=[2]}");
    assertThat(cluster.settings).isEmpty();
  }

  @Test
  void aRefusedMoveLeavesNoThrottle() {
    cluster.refused.add(P1);
    assertThatThrownBy(() -> run(1_000, 1, Map.of(), toSecond(P0), toSecond(P1)))
        .isInstanceOf(InvalidReplicaAssignmentException.class);
    assertThat(cluster.settings).isEmpty();
  }

  @Test
  void theAcceptedPartOfARefusedBatchKeepsItsThrottle() {
    cluster.refused.add(P1);
    assertThatThrownBy(() -> run(1_000, 2, Map.of(), toSecond(P0), toSecond(P1)))
        .isInstanceOf(InvalidReplicaAssignmentException.class);
    assertThrottleIsKeptAndReported();
  }

  @Test
  void movesWhoseStateIsUnknownKeepTheirThrottle() {
    cluster.listingTimesOut = true;
    assertThatThrownBy(() -> run(1_000, 1, Map.of(), toSecond(P0)))
        .isInstanceOf(TimeoutException.class);
    assertThrottleIsKeptAndReported();
  }

  private void assertThrottleIsKeptAndReported() {
    assertThat(cluster.settings)
        .containsKeys(
            "1/leader.replication.throttled.rate", "2/follower.replication.throttled.rate");
    assertThat(told)
        .singleElement()
        .asString()
        .contains("barnabas cluster config unset leader.replication.throttled.rate", "1, 2");
  }

  @Test
  void aNewReplicaOutsideTheIsrDoesNotCompleteAMove() {
    cluster.shown.put(P0, new Assignment(Set.of(1, 2), Set.of(1), true));
    assertThatThrownBy(() -> run(0, 1, Map.of(), move(P0, List.of(1), List.of(1, 2))))
        .hasMessageContaining("t-0 was cancelled");
  }

  @Test
  void aCancelledMoveOfAnotherRunMattersOnlyIfThePlanReliesOnIt() {
    PartitionReassignment way = new PartitionReassignment(List.of(2, 1), List.of(2), List.of(1));
    cluster.shown.putAll(Map.of(U0, ON_FIRST, P0, ON_FIRST));
    run(0, 1, Map.of(U0, way));
    assertThat(told).noneMatch(line -> line.contains("is reassigned"));
    assertThatThrownBy(() -> run(0, 1, Map.of(P0, way))).hasMessageContaining("t-0 was cancelled");
  }

  @Test
  void laggingMetadataIsNoCancellation() {
    cluster.shown.put(P0, ON_FIRST);
    cluster.shownPauses = 5;
    run(0, 1, Map.of(), toSecond(P0));
    assertThat(told).containsExactly("t-0 is reassigned (1 of 1)");
  }

  @Test
  void aPartitionWithoutALeaderGetsNoEmptyReplicaAndHoldsUpNoOther() {
    cluster.shown.put(P0, OFFLINE);
    assertThatThrownBy(() -> run(1_000, 2, Map.of(), toSecond(P0), toSecond(P1)))
        .hasMessageContaining("t-0 has no leader");
    assertThat(cluster.arrived).containsOnlyKeys(P1);
    assertThat(cluster.settings).isEmpty();
  }

  @Test
  void aPartitionMovesOnceItsLeaderIsBack() {
    cluster.shown.put(P0, OFFLINE);
    cluster.shownPauses = 100;
    run(0, 2, Map.of(), toSecond(P0), toSecond(P1));
    assertThat(told)
        .containsExactly(
            "t-1 is reassigned (1 of 2)",
            "Waiting for a leader of t-0.",
            "t-0 is reassigned (2 of 2)");
  }

  @Test
  void theWaitForALeaderEndsWithItsTopic() {
    cluster.shown.put(P0, OFFLINE);
    cluster.pausesUntilDeletion = 3;
    assertThatThrownBy(() -> run(1_000, 1, Map.of(), toSecond(P0), toSecond(U0)))
        .satisfies(_ -> assertThat(cluster.settings).isEmpty())
        .hasMessageStartingWith("t-0 was not found");
    assertThat((long) cluster.paused).isEqualTo(3 + 10_000 / ReassignmentClient.PAUSE_MS);
  }

  @Test
  void aPartitionThatALaggingBrokerDoesNotKnowIsMoved() {
    cluster.missing.add(P1);
    cluster.shownPauses = 3;
    run(0, 1, Map.of(), toSecond(P1));
    assertThat(told).containsExactly("t-1 is reassigned (1 of 1)");
  }

  @Test
  void noMoveOfABatchBeginsIfOneTopicIsDeleted() {
    cluster.missing.add(P0);
    assertThatThrownBy(() -> run(0, 2, Map.of(), toSecond(U0), toSecond(P0)))
        .hasMessageStartingWith("t-0 was not found");
    assertThat(cluster.asked).isEmpty();
  }

  @Test
  void aTopicThatIsDeletedBeforeItsMoveLeavesNoThrottle() {
    cluster.missing.add(P0);
    assertThatThrownBy(() -> run(1_000, 1, Map.of(), toSecond(U0), toSecond(P0)))
        .satisfies(_ -> assertThat(cluster.settings).isEmpty())
        .hasMessageStartingWith("t-0 was not found");
  }

  @Test
  void aMoveEndsWithItsTopic() {
    cluster.pausesUntilDeletion = 1;
    run(0, 1, Map.of(), toSecond(P0));
    assertThat(told).containsExactly("t-0 does not exist any more (1 of 1)");
  }

  private static Move toSecond(TopicPartition id) {
    return move(id, List.of(1), List.of(2));
  }

  @Test
  void progressShowsTheCopiedBytes() {
    cluster.looks = 20;
    cluster.sizes.put(1, Map.of(P0, 3L << 20, P1, 1L << 20));
    cluster.sizes.put(3, Map.of(P0, 1L << 20));
    run(0, 2, Map.of(), move(P0, List.of(1), List.of(2, 3)), move(P1, List.of(1), List.of(1)));
    assertThat(told)
        .containsExactly(
            "1.0 MiB of 6.0 MiB copied, 2 partitions under way",
            "1.0 MiB of 6.0 MiB copied, 2 partitions under way",
            "t-0 is reassigned (1 of 2)",
            "t-1 is reassigned (2 of 2)");
  }
}
