package io.barnabas.admin.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.admin.cluster.ClusterView.Member;
import io.barnabas.admin.cluster.QuorumView.Controller;
import io.barnabas.admin.cluster.QuorumView.State;
import io.barnabas.admin.cluster.StopCheck.Harm;
import io.barnabas.metadata.cluster.IntendedVoters;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartitionInfo;
import org.junit.jupiter.api.Test;

class StopCheckTest {
  private static final int STOPPED = 2;
  private static final Map<String, Integer> TWO_IN_SYNC = Map.of("t", 2);

  private static Member member(int id, Member.State state) {
    return new Member(
        id,
        "h:1",
        Optional.empty(),
        true,
        true,
        id == 1,
        state,
        0,
        0,
        Optional.empty(),
        state == Member.State.OK ? OptionalLong.of(0) : OptionalLong.empty());
  }

  private static List<Node> nodes(Integer... ids) {
    return Stream.of(ids).map(id -> new Node(id, "h", 1)).toList();
  }

  private static ClusterView view(List<Node> replicas, List<Node> isr, Member... members) {
    return view(IntendedVoters.UNKNOWN, replicas, isr, members);
  }

  private static ClusterView view(
      IntendedVoters intended, List<Node> replicas, List<Node> isr, Member... members) {
    List<Controller> voters =
        Stream.of(members)
            .map(each -> new Controller(each.id(), Optional.empty(), OptionalLong.of(1), false))
            .toList();
    QuorumView quorum =
        new QuorumView(
            State.LED,
            "",
            OptionalInt.of(1),
            1,
            voters,
            List.of(),
            Optional.empty(),
            intended,
            Optional.empty(),
            List.of());
    ClusterView.Topic topic =
        new ClusterView.Topic(
            "t", false, List.of(new TopicPartitionInfo(0, isr.getFirst(), replicas, isr)));
    return new ClusterView(
        "id",
        List.of(topic),
        OptionalInt.of(0),
        quorum,
        quorum.leader(),
        List.of(members),
        0,
        Optional.empty(),
        Optional.empty(),
        ClusterTasks.NONE,
        RecordLosses.NONE,
        0,
        List.of(),
        Map.of());
  }

  private static ClusterView three(List<Node> replicas, List<Node> isr, Member.State third) {
    return view(
        replicas,
        isr,
        member(1, Member.State.OK),
        member(STOPPED, Member.State.OK),
        member(3, third));
  }

  @Test
  void aNodeOfAWholeClusterMayBeStopped() {
    ClusterView view = three(nodes(1, 2, 3), nodes(1, 2, 3), Member.State.OK);
    assertThat(StopCheck.obstacles(view, STOPPED, TWO_IN_SYNC, Harm.ANY)).isEmpty();
  }

  @Test
  void partitionsThatNeedTheNodeAreNamed() {
    ClusterView late = three(nodes(1, 2, 3), nodes(1, 2), Member.State.OK);
    assertThat(StopCheck.obstacles(late, STOPPED, TWO_IN_SYNC, Harm.ANY))
        .containsExactly(
            "1 partition (t-0) would refuse producers with acks=all, because the ISR would be below"
                + " min.insync.replicas.");
    assertThat(StopCheck.obstacles(late, 3, TWO_IN_SYNC, Harm.ANY)).isEmpty();
    ClusterView single = three(nodes(2), nodes(2), Member.State.OK);
    assertThat(StopCheck.obstacles(single, STOPPED, Map.of(), Harm.ANY))
        .containsExactly(
            "1 partition (t-0) would have no leader, because no other replica is in the ISR.");
  }

  @Test
  void aNodeMayNotStopWhileAnotherIsDown() {
    ClusterView view = three(nodes(1, 2), nodes(1, 2), Member.State.FENCED);
    assertThat(StopCheck.obstacles(view, STOPPED, Map.of(), Harm.ANY))
        .containsExactly(
            "The cluster is already missing node 3.",
            "2 of the 3 controllers must run, and only 1 would.");
  }

  @Test
  void aStandaloneNodeIsNeeded() {
    ClusterView view = view(nodes(2), nodes(2), member(STOPPED, Member.State.OK));
    assertThat(StopCheck.obstacles(view, STOPPED, Map.of(), Harm.ANY))
        .containsExactly(
            "It is the only controller.",
            "1 partition (t-0) would have no leader, because no other replica is in the ISR.");
  }

  private static List<String> avoidable(ClusterView view) {
    return StopCheck.obstacles(view, STOPPED, TWO_IN_SYNC, Harm.AVOIDABLE);
  }

  @Test
  void harmThatNoWaitWouldPreventIsNotAvoidable() {
    assertThat(avoidable(view(nodes(2), nodes(2), member(STOPPED, Member.State.OK)))).isEmpty();
    assertThat(avoidable(three(nodes(1, 2), nodes(1, 2), Member.State.OK))).isEmpty();
    assertThat(avoidable(three(nodes(1, 2, 3), nodes(1), Member.State.OK))).isEmpty();
  }

  @Test
  void harmFromAnotherNodesAbsenceIsAvoidable() {
    assertThat(avoidable(three(nodes(1, 2, 3), nodes(1, 2), Member.State.OK)))
        .singleElement()
        .asString()
        .contains("would refuse producers");
    assertThat(avoidable(three(nodes(1, 2), nodes(2), Member.State.OK)))
        .singleElement()
        .asString()
        .contains("would have no leader");
    assertThat(avoidable(three(nodes(1, 2), nodes(1, 2), Member.State.FENCED)))
        .containsExactly("2 of the 3 controllers must run, and only 1 would.");
  }

  @Test
  void twoVotersWaitForAThirdOnlyIfOneIsIntended() {
    Member[] two = {member(1, Member.State.OK), member(STOPPED, Member.State.OK)};
    assertThat(avoidable(view(nodes(1), nodes(1), two))).isEmpty();
    IntendedVoters three = new IntendedVoters(List.of(1, 2, 3), List.of(1, 2, 3), 0);
    assertThat(avoidable(view(three, nodes(1), nodes(1), two)))
        .containsExactly("2 of the 2 controllers must run, and only 1 would.");
  }

  @Test
  void aSilentNodeCountsOnlyForItsOwnPartitions() {
    Member[] five =
        Stream.of(1, 2, 3, 4, 5)
            .map(id -> member(id, id == 5 ? Member.State.SILENT : Member.State.OK))
            .toArray(Member[]::new);
    assertThat(avoidable(view(nodes(1, 2, 3), nodes(1, 2, 3), five))).isEmpty();
    assertThat(avoidable(view(nodes(1, 2, 5), nodes(1, 2, 5), five))).hasSize(1);
  }
}
