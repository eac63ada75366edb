package io.barnabas.cli.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.cli.client.ClusterView.Member;
import io.barnabas.cli.client.QuorumView.Controller;
import io.barnabas.cli.client.QuorumView.State;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsResult;
import org.apache.kafka.common.message.DescribeQuorumResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeLogDirsResponse;
import org.junit.jupiter.api.Test;

class ClusterAdviceTest {
  private static final String WAIT =
      "Wait a moment. If it stays so, see the log output of the controllers.";

  /** Three controllers, of which these cannot be reached. */
  private static QuorumView quorum(State state, Integer... silent) {
    List<Controller> voters =
        IntStream.rangeClosed(1, 3)
            .mapToObj(
                id ->
                    new Controller(
                        id, Optional.empty(), OptionalLong.empty(), List.of(silent).contains(id)))
            .toList();
    OptionalInt leader = state == State.LED ? OptionalInt.of(1) : OptionalInt.empty();
    return new QuorumView(state, "", leader, 1, voters, List.of(), Optional.empty());
  }

  private static Member member(int id, Member.State state) {
    return member(id, state, Optional.empty());
  }

  private static Member member(int id, Member.State state, Optional<Disks> disks) {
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
        "id", List.of(topic), OptionalInt.of(0), quorum, quorum.leader(), List.of(members));
  }

  @Test
  void aRefusalOfTheAccessRulesIsNoSilence() {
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
              "If their disks are lost for good, 'barnabas cluster recover --help' says how to go"
                  + " on without them.");
    }
  }

  @Test
  void whereEnoughControllersRunTimeHelps() {
    for (State state : List.of(State.LEADERLESS, State.STARTING)) {
      assertThat(ClusterAdvice.of(quorum(state, 3))).containsExactly(WAIT);
    }
    assertThat(ClusterAdvice.of(quorum(State.NO_CLUSTER))).containsExactly(WAIT);
  }

  @Test
  void failedAndFullDisksAreNamed() {
    DescribeLogDirsResponseData answer =
        new DescribeLogDirsResponseData()
            .setResults(
                List.of(
                    disk("/failed", -1, -1).setErrorCode(Errors.KAFKA_STORAGE_ERROR.code()),
                    disk("/full", 65L << 20, 1L << 40),
                    disk("/small", 3L << 20, 64L << 20),
                    disk("/unknown", -1, -1)));
    Member member =
        member(1, Member.State.OK, Optional.of(Disks.of(new DescribeLogDirsResponse(answer))));
    assertThat(ClusterAdvice.of(view(quorum(State.LED), topic("t", 2), member)))
        .containsExactly(
            "Replace the failed disk of /failed on node 1, and restart the node.",
            "Make room on the full disk of /full on node 1: lower the retention,"
                + " or delete topics.");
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
        .containsExactly("Start node 2 again, or see its log output if it runs.");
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
            WAIT,
            "This machine gets no answer from node 2. See the log output there, and restart a node"
                + " that hangs.");
  }

  @Test
  void brokersThatAreKnownToBeAwayAreNotAsked() {
    List<Node> brokers =
        IntStream.rangeClosed(1, 4).mapToObj(id -> new Node(id, "h", id, null, id == 4)).toList();
    assertThat(ClusterView.worthAsking(brokers, quorum(State.LEADERLESS, 2, 3)))
        .extracting(Node::id)
        .containsExactly(1);
    // An active controller fences a broker that is away, so the others may still serve clients.
    assertThat(ClusterView.worthAsking(brokers, quorum(State.LED, 3)))
        .extracting(Node::id)
        .containsExactly(1, 2, 3);
  }

  @Test
  void topicsOfANodeThatWasAloneAreNamedOnceItHasCompany() {
    QuorumView quorum = quorum(State.LED);
    Member first = member(1, Member.State.OK);
    Member second = member(2, Member.State.OK);
    assertThat(ClusterAdvice.of(view(quorum, topic("t", 1), first))).isEmpty();
    assertThat(ClusterAdvice.of(view(quorum, topic("t", 2), first, second))).isEmpty();
    assertThat(ClusterAdvice.of(view(quorum, topic("t", 1), first, second)))
        .containsExactly(
            "Give 1 topic a second replica, with 'barnabas topics replicas': a single replica"
                + " is lost with its disk (t).");
  }
}
