package io.barnabas.admin.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.admin.cluster.ClusterView.Member;
import io.barnabas.admin.cluster.QuorumView.Controller;
import io.barnabas.admin.cluster.QuorumView.State;
import io.barnabas.metadata.cluster.IntendedVoters;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsResult;
import org.apache.kafka.common.message.DescribeQuorumResponseData;
import org.apache.kafka.common.message.DescribeQuorumResponseData.PartitionData;
import org.apache.kafka.common.message.DescribeQuorumResponseData.ReplicaState;
import org.apache.kafka.common.message.DescribeQuorumResponseData.TopicData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeLogDirsResponse;
import org.junit.jupiter.api.Test;

class ClusterAdviceTest {
  private static final String WAIT =
      "Wait a moment. If it stays so, see the log output of the controllers: 2 of the 3 controllers"
          + " must run.";

  /** Three controllers, of which these cannot be reached. */
  private static QuorumView quorum(State state, Integer... silent) {
    List<Controller> voters =
        IntStream.rangeClosed(1, 3)
            .mapToObj(id ->
                new Controller(
                    id, Optional.empty(), OptionalLong.empty(), List.of(silent).contains(id)))
            .toList();
    OptionalInt leader = state == State.LED ? OptionalInt.of(1) : OptionalInt.empty();
    return new QuorumView(
        state,
        "",
        leader,
        1,
        voters,
        List.of(),
        Optional.empty(),
        IntendedVoters.UNKNOWN,
        Optional.empty(),
        List.of());
  }

  private static Member member(int id, Member.State state) {
    return member(id, state, Optional.empty());
  }

  private static Member member(int id, Member.State state, Optional<BrokerDisks> disks) {
    return new Member(
        id, "h:1", Optional.empty(), true, true, id == 1, state, 0, 0, disks, OptionalLong.empty());
  }

  /** A topic with one partition. */
  private static ClusterView.Topic topic(String name, int replicas) {
    Node node = new Node(1, "h", 1);
    List<Node> nodes = IntStream.range(0, replicas).mapToObj(i -> node).toList();
    return new ClusterView.Topic(
        name, false, List.of(new TopicPartitionInfo(0, node, nodes, nodes)));
  }

  private static ClusterView view(QuorumView quorum, ClusterView.Topic topic, Member... members) {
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

  @Test
  void anAclDenialIsReportedAsSuch() {
    DescribeQuorumResponseData refusal =
        new DescribeQuorumResponseData().setErrorCode(Errors.CLUSTER_AUTHORIZATION_FAILED.code());
    assertThatThrownBy(() -> QuorumView.of(refusal))
        .hasMessageContaining("do not let this user describe the cluster");
  }

  @Test
  void controllersThatAreGoneAreToBeStarted() {
    assertThat(ClusterAdvice.of(quorum(State.NO_CLUSTER, 3)))
        .containsExactly(
            "Start node 3, with the same controller.quorum.voters in the settings of all.");
    for (State state : List.of(State.LEADERLESS, State.STARTING)) {
      assertThat(ClusterAdvice.of(quorum(state, 2, 3)))
          .containsExactly(
              "Start nodes 2 and 3 again: 2 of the 3 controllers must run.",
              "If their disks are lost for good, 'barnabas cluster recover --help' says how to"
                  + " recover without them.");
    }
  }

  @Test
  void theAdviceIsToWaitIfAMajorityRuns() {
    for (State state : List.of(State.LEADERLESS, State.STARTING)) {
      assertThat(ClusterAdvice.of(quorum(state, 3))).containsExactly(WAIT);
    }
    assertThat(ClusterAdvice.of(quorum(State.NO_CLUSTER))).containsExactly(WAIT);
  }

  @Test
  void failedAndFullDisksAreNamed() {
    DescribeLogDirsResponseData response =
        new DescribeLogDirsResponseData()
            .setResults(
                List.of(
                    disk("/failed", -1, -1).setErrorCode(Errors.KAFKA_STORAGE_ERROR.code()),
                    disk("/full", 65L << 20, 1L << 40),
                    disk("/small", 3L << 20, 64L << 20),
                    disk("/unknown", -1, -1)));
    Member member =
        member(
            1, Member.State.OK, Optional.of(BrokerDisks.of(new DescribeLogDirsResponse(response))));
    assertThat(ClusterAdvice.of(view(quorum(State.LED), topic("t", 2), member)))
        .containsExactly(
            "Replace the failed disk of /failed on node 1, and restart the node.",
            "Free space on the full disk of /full on node 1: 'barnabas cluster disks --topics'"
                + " shows the largest topics, and 'barnabas topics trim' deletes old records.");
  }

  @Test
  void aFullOrFailedDiskIsNotHealthy() {
    assertThat(withDisks(new BrokerDisks(0, List.of(), List.of())).isHealthy()).isTrue();
    assertThat(withDisks(new BrokerDisks(0, List.of("/failed"), List.of())).isHealthy()).isFalse();
    assertThat(withDisks(new BrokerDisks(0, List.of(), List.of("/full"))).isHealthy()).isFalse();
  }

  @Test
  void aHungDiskIsNotHealthyAndIsNamed() {
    ClusterView view = withDisks(new BrokerDisks(0, List.of(), List.of(), List.of("/data")));
    assertThat(view.isHealthy()).isFalse();
    assertThat(ClusterAdvice.of(view))
        .containsExactly("The disk of /data on node 1 does not respond: check its kernel log.");
  }

  @Test
  void aBrokerThatIsNotFencedAndDoesNotRespondIsNotHealthy() {
    ClusterView view = withLate(List.of(4), reached(1), member(4, Member.State.SILENT));

    assertThat(view.isHealthy()).isFalse();
    assertThat(view.showsNoProblem()).isTrue();
    assertThat(ClusterAdvice.of(view))
        .singleElement()
        .asString()
        .contains("no response from node 4");
  }

  @Test
  void aClusterBehindAPortMappingOrATunnelIsHealthy() {
    Member unreached = member(4, Member.State.SILENT);

    assertThat(withLate(List.of(), reached(1), unreached).isHealthy()).isTrue();
    assertThat(withLate(List.of(1, 4), member(1, Member.State.SILENT), unreached).isHealthy())
        .isTrue();
  }

  @Test
  void aBrokerThatMissesOneOfItsReportsIsNotHealthy() {
    ClusterView view = withLate(List.of(1), reached(1));
    assertThat(view.isHealthy()).isFalse();
    assertThat(ClusterAdvice.of(view))
        .containsExactly("Ask again: node 1 did not report its state in time.");
  }

  private static Member reached(int id) {
    return new Member(
        id,
        "h:" + id,
        Optional.empty(),
        true,
        true,
        true,
        Member.State.OK,
        0,
        0,
        Optional.of(new BrokerDisks(0, List.of(), List.of())),
        OptionalLong.empty());
  }

  private static ClusterView withLate(List<Integer> late, Member... members) {
    return new ClusterView(
        "id",
        List.of(),
        OptionalInt.of(0),
        naming(1, 2, 3),
        OptionalInt.of(1),
        List.of(members),
        0,
        Optional.empty(),
        Optional.empty(),
        ClusterTasks.NONE,
        RecordLosses.NONE,
        0,
        late,
        Map.of());
  }

  private static ClusterView withDisks(BrokerDisks disks) {
    return viewOf(QuorumView.withoutData(State.UNTOLD), disks);
  }

  private static ClusterView viewOf(QuorumView quorum, BrokerDisks disks) {
    Member member = member(1, Member.State.OK, Optional.of(disks));
    return new ClusterView(
        "id",
        List.of(),
        OptionalInt.of(0),
        quorum,
        OptionalInt.of(1),
        List.of(member),
        0,
        Optional.empty(),
        Optional.empty(),
        ClusterTasks.NONE,
        RecordLosses.NONE,
        0,
        List.of(),
        Map.of());
  }

  @Test
  void aVoterThatTheActiveControllerHasNeverHeardIsNotHealthy() {
    PartitionData partition =
        new PartitionData()
            .setLeaderId(1)
            .setCurrentVoters(List.of(heard(1, 50_000), heard(2, 49_900), heard(3, -1)));
    QuorumView quorum =
        QuorumView.of(
            new DescribeQuorumResponseData()
                .setTopics(List.of(new TopicData().setPartitions(List.of(partition)))));
    ClusterView view = viewOf(quorum, new BrokerDisks(0, List.of(), List.of()));
    assertThat(view.isHealthy()).isFalse();
    assertThat(ClusterAdvice.of(view))
        .singleElement()
        .asString()
        .startsWith("The active controller gets no response from node 3.");
  }

  private static ReplicaState heard(int id, long atMs) {
    return new ReplicaState().setReplicaId(id).setLastFetchTimestamp(atMs);
  }

  @Test
  void fewerVotersThanTheFilesNameAreNotHealthy() {
    BrokerDisks disks = new BrokerDisks(0, List.of(), List.of());
    assertThat(viewOf(naming(1, 2, 9), disks).isHealthy()).isTrue();
    ClusterView view = viewOf(naming(1, 2, 3, 4, 5), disks);
    assertThat(view.isHealthy()).isFalse();
    assertThat(ClusterAdvice.of(view))
        .singleElement()
        .asString()
        .startsWith(
            "The quorum has 3 voters, and 1 may fail. But controller.quorum.voters names nodes 1,"
                + " 2, 3, 4 and 5.");
    ClusterView bootstrapped =
        viewOf(intending(new IntendedVoters(List.of(), List.of(), 5)), disks);
    assertThat(bootstrapped.isHealthy()).isFalse();
    assertThat(ClusterAdvice.of(bootstrapped))
        .singleElement()
        .asString()
        .contains("controller.quorum.bootstrap.servers names 5.");
  }

  @Test
  void aSpareControllerIsHealthyWhileItRuns() {
    BrokerDisks disks = new BrokerDisks(0, List.of(), List.of());
    for (List<Integer> named : List.of(List.of(1, 2, 3), List.of(1, 2, 3, 4))) {
      assertThat(viewOf(withFourth(named, false), disks).isHealthy()).isTrue();
      assertThat(ClusterAdvice.of(viewOf(withFourth(named, false), disks))).isEmpty();
      assertThat(viewOf(withFourth(named, true), disks).isHealthy()).isFalse();
    }
    assertThat(viewOf(withFourth(List.of(1, 2, 3, 4, 5), false), disks).isHealthy()).isFalse();
  }

  private static QuorumView withFourth(List<Integer> named, boolean isSilent) {
    return new QuorumView(
        State.LED,
        "",
        OptionalInt.of(1),
        1,
        quorum(State.LED).voters(),
        List.of(new Controller(4, Optional.empty(), OptionalLong.empty(), isSilent)),
        Optional.empty(),
        new IntendedVoters(List.of(1, 2, 3, 4), named, 0),
        Optional.empty(),
        List.of());
  }

  /** The voters 1 to 3, whose files name these. */
  private static QuorumView naming(Integer... named) {
    return intending(new IntendedVoters(List.of(1, 2, 3), List.of(named), 0));
  }

  private static QuorumView intending(IntendedVoters intended) {
    List<Controller> voters = quorum(State.LED).voters();
    return new QuorumView(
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
  }

  private static DescribeLogDirsResult disk(String path, long usableBytes, long totalBytes) {
    return new DescribeLogDirsResult()
        .setLogDir(path)
        .setUsableBytes(usableBytes)
        .setTotalBytes(totalBytes);
  }

  @Test
  void nodesThatAreAwayAreNamedOnce() {
    Member[] members = {member(1, Member.State.OK), member(2, Member.State.FENCED)};
    assertThat(ClusterAdvice.of(view(quorum(State.LED), topic("t", 2), members)))
        .containsExactly(
            "Start node 2 again, or see its log output if it runs. A node that lost its disk starts"
                + " with an empty directory; for one that will not return, run 'barnabas cluster"
                + " remove-broker NODE'. "
                + ClusterAdvice.REMOVAL_NEEDS);
    assertThat(ClusterAdvice.of(view(quorum(State.LEADERLESS, 2, 3), topic("t", 2), members)))
        .hasSize(2)
        .first()
        .asString()
        .startsWith("Start nodes 2 and 3 again");
  }

  @Test
  void frozenNodesAreNamedAlthoughTheAskedNodeStillReachesThem() {
    Member[] members = {
      member(1, Member.State.OK), member(2, Member.State.SILENT), member(3, Member.State.SILENT)
    };
    assertThat(ClusterAdvice.of(view(quorum(State.LEADERLESS, 3), topic("t", 2), members)))
        .containsExactly(
            "Start nodes 2 and 3 again: 2 of the 3 controllers must run.",
            "If their disks are lost for good, 'barnabas cluster recover --help' says how to"
                + " recover without them.",
            "This machine gets no response from node 2. See the log output there, and restart a"
                + " node that hangs.");
  }

  @Test
  void brokersThatAreKnownToBeAwayAreNotAsked() {
    List<Node> brokers =
        IntStream.rangeClosed(1, 4).mapToObj(id -> new Node(id, "h", id, null, id == 4)).toList();
    assertThat(ClusterView.brokersNotKnownDown(brokers, quorum(State.LEADERLESS, 2, 3)))
        .extracting(Node::id)
        .containsExactly(1);
    // An active controller fences a broker that is away, so the others may still serve clients.
    assertThat(ClusterView.brokersNotKnownDown(brokers, quorum(State.LED, 3)))
        .extracting(Node::id)
        .containsExactly(1, 2, 3);
  }

  @Test
  void singleReplicaTopicsAreNamedOnceThereIsASecondBroker() {
    QuorumView quorum = quorum(State.LED);
    Member first = member(1, Member.State.OK);
    Member second = member(2, Member.State.OK);
    assertThat(ClusterAdvice.of(view(quorum, topic("t", 1), first))).isEmpty();
    assertThat(ClusterAdvice.of(view(quorum, topic("t", 2), first, second))).isEmpty();
    assertThat(ClusterAdvice.of(view(quorum, topic("t", 1), first, second)))
        .containsExactly(
            "Give 1 topic a second replica: a single replica is lost with its disk (t)."
                + " Begin with 'barnabas topics replicas t 2'.");
  }
}
