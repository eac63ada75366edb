package io.barnabas.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.admin.balance.BrokerDrain;
import io.barnabas.admin.balance.BrokerRemoval;
import io.barnabas.admin.balance.MoveExecutor;
import io.barnabas.admin.client.Reports;
import io.barnabas.admin.topics.TopicSummary;
import io.barnabas.console.ConsoleSettings;
import io.barnabas.server.Node;
import io.barnabas.world.real.RealWorld;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeTopicsResult;
import org.apache.kafka.clients.admin.ForwardingAdmin;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.ListTopicsResult;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The commands that change the members and replicas of a cluster. Node 1 bootstraps it. */
@Timeout(600)
@Tag("soak")
class MembershipCommandsTest {
  private static final int NODES = 2;

  @TempDir private Path directory = Path.of("none");
  private final List<Integer> quorumPorts = new ArrayList<>();
  private final Map<Integer, Node> nodes = new HashMap<>();
  private Terminal terminal = new Terminal("");

  @BeforeEach
  void start() throws Exception {
    try (ServerSocket one = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        ServerSocket two = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      quorumPorts.addAll(List.of(one.getLocalPort(), two.getLocalPort()));
    }
    terminal = new Terminal("-b 127.0.0.1:" + start(1).addresses().getFirst().getPort());
    start(NODES);
    terminal.await(
        "cluster status", status -> status.contains(" 2 nodes") && !status.contains("fenced"));
  }

  private Node start(int id) throws Exception {
    return start(id, "broker,controller");
  }

  private Node start(int id, String roles) throws Exception {
    String voters =
        id == 1 || roles.equals("broker") ? "" : ",2@127.0.0.1:" + quorumPorts.getLast();
    Node node =
        Node.start(
            RealWorld.create(),
            ConsoleSettings.CATALOG.parse(
                Map.of(
                    "node.id",
                    Integer.toString(id),
                    "process.roles",
                    roles,
                    "listeners",
                    "PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:" + quorumPorts.get(id - 1),
                    "controller.quorum.voters",
                    "1@127.0.0.1:" + quorumPorts.getFirst() + voters,
                    "log.dirs",
                    directory.resolve("node-" + id).toString())));
    nodes.put(id, node);
    assertThat(node.awaitReady()).isTrue();
    return node;
  }

  private void stop(int id) {
    Objects.requireNonNull(nodes.remove(id)).close();
  }

  @AfterEach
  void stop() {
    for (int id = NODES; id >= 1; id--) {
      if (nodes.containsKey(id)) {
        stop(id);
      }
    }
  }

  @Test
  void aControllerGetsAVoteLosesItAndIsForgotten() {
    assertThat(terminal.errors(1, "cluster add-controller 7"))
        .contains("Node 7 is not an observer");
    // The node registers as a controller apart from its registration as a broker.
    terminal.await("cluster add-controller 2", "Node 2 is a voter now.\n"::equals);
    terminal.await("cluster add-controller 2 --json", "{\"node\":2,\"changed\":false}\n"::equals);
    terminal.await("cluster ready-to-stop 2", why -> why.contains("2 of the 2 controllers must"));
    assertThat(terminal.output("cluster remove-controller 2"))
        .isEqualTo("Node 2 is not a voter any more.\nThe quorum has 1 voter, and none may fail.\n");
    terminal.await("cluster ready-to-stop 2", "Node 2 may be stopped now.\n"::equals);
    assertThat(terminal.errors(1, "cluster unregister 2")).contains("Node 2 runs.");
    stop(2);
    terminal.await("cluster status", status -> status.contains("fenced"));
    assertThat(terminal.output("cluster unregister 2")).isEqualTo("Node 2 is unregistered.\n");
    terminal.await("cluster status", status -> status.contains(" 1 node,"));
  }

  @Test
  void aControllerWithoutAVoteIsNotHealthyUntilItIsOnlyABroker() throws Exception {
    terminal.await("cluster status", status -> status.contains("cluster add-controller 2'"));
    assertThat(terminal.run("cluster status").exitCode()).isEqualTo(3);
    stop(2);
    start(2, "broker");
    terminal.await("cluster status --json", status -> status.contains("\"healthy\":true"));
  }

  @Test
  void aRunningControllerIsNotUnregistered() throws Exception {
    stop(2);
    terminal.await("cluster unregister 2", "Node 2 is unregistered.\n"::equals);
    start(2, "controller");
    assertThat(terminal.errors(1, "cluster unregister 2")).contains("Node 2 runs");
  }

  @Test
  void aTopicGetsMoreReplicasAndFewerAndThenABrokerIsRemoved() {
    terminal.output("topics create t --partitions 2 --replicas 1");
    changeReplicas(2);
    assertThat(terminal.output("cluster elect-unclean t:1"))
        .isEqualTo("t-1 has a leader already.\n");
    changeReplicas(1);
    changeReplicas(2);
    stop(2);
    terminal.await("cluster status", status -> status.contains("fenced"));
    changeReplicas(1);
    assertThat(terminal.output("cluster remove-broker 2")).endsWith("Node 2 is unregistered.\n");
  }

  @Test
  void aDrainedBrokerStaysEmptyUntilItIsRemovedAndItsSuccessorTakesReplicas() throws Exception {
    terminal.output("topics create t --partitions 2 --replicas 1");
    terminal.await(
        3, "cluster ready-to-remove --from-node 2", "Node 2 has 1 replica.", "cluster drain 2 -b");
    assertThat(terminal.errors(1, "cluster drain 1 2")).contains("no other broker");
    assertThat(terminal.errors(1, "cluster drain 7")).contains("has no broker 7");
    assertThat(terminal.errors(2, "cluster drain")).contains("--from-node");
    assertThat(terminal.output("cluster disks")).doesNotContain("cordoned");

    assertThat(terminal.output("cluster drain 2")).contains("1 broker is drained.\n");
    terminal.await(0, "cluster ready-to-remove 2 --json", "\"nodes\":[2]");
    terminal.output("cluster drain --from-node 2");
    terminal.output("topics create u --partitions 2 --replicas 1");
    terminal.output("cluster ready-to-remove 2");

    stop(2);
    assertThat(terminal.output("cluster remove-broker --from-node 2"))
        .endsWith("Node 2 is unregistered.\n");
    assertThat(terminal.output("cluster remove-broker --from-node 2")).isEmpty();
    start(2);
    terminal.await(3, "cluster ready-to-remove 2", "Node 2 is not cordoned");
  }

  @Test
  void aTopicThatIsCreatedDuringARemovalLeavesTheBrokerBeforeItStops() {
    Iterator<String> late = List.of("t --partitions 2 --replicas 1").iterator();
    BrokerRemoval removal =
        removeSecond(line -> {
          late.forEachRemaining(this::createTopic);
          if (line.startsWith("Stop node 2")) {
            stop(2);
          }
        });
    assertThat(removal.movedPartitions()).isOne();
    terminal.await(0, "cluster status", " 1 node,");
  }

  @Test
  void aBrokerThatGetsAReplicaJustBeforeItStopsStaysRegistered() {
    Consumer<String> operator =
        line -> {
          if (line.startsWith("Stop node 2")) {
            createTopic("t --replicas 2");
            stop(2);
          }
        };
    assertThatThrownBy(() -> removeSecond(listingStaleTopicsOnce(), operator))
        .hasMessageContaining("no other broker for a replica of t-0");
    terminal.await(3, "cluster status", " 2 nodes");
  }

  @Test
  void aBrokerThatIsStartedAgainToGiveUpAReplicaMustStopAgain() {
    Iterator<String> late = List.of("t --partitions 2 --replicas 1").iterator();
    BrokerRemoval removal =
        removeSecond(line -> {
          if (line.startsWith("Stop node 2")) {
            late.forEachRemaining(this::createTopic);
            stop(2);
          } else if (!nodes.containsKey(2)) {
            assertThatNoException().isThrownBy(() -> start(2));
          }
        });
    assertThat(removal.movedPartitions()).isOne();
    assertThat(nodes).containsOnlyKeys(1);
    terminal.await(0, "cluster status", " 1 node,");
  }

  @Test
  void anUnregisteredBrokerThatIsStartedToGiveUpAReplicaIsUnregisteredAgain() {
    createTopic("t --partitions 2 --replicas 1");
    stop(2);
    terminal.await("cluster unregister 2", "Node 2 is unregistered.\n"::equals);
    terminal.await(3, "cluster status", " 1 node,");
    BrokerRemoval removal =
        removeSecond(line -> {
          if (line.startsWith("Stop node 2")) {
            stop(2);
          } else if (!nodes.containsKey(2)) {
            assertThatNoException().isThrownBy(() -> start(2));
            awaitOnEachNode(status -> status.contains(" 2 nodes") && !status.contains("fenced"));
            terminal.output("cluster elect-unclean t");
          }
        });
    assertThat(removal.movedPartitions()).isOne();
    terminal.await(0, "cluster status", " 1 node,");
  }

  @Test
  void aTopicThatALaggingBrokerDoesNotKnowStillKeepsItsBrokers() {
    createTopic("t --replicas 2");
    try (Admin admin = findingNoTopic(2);
        Reports reports = new Reports(clientConfig())) {
      assertThat(BrokerDrain.check(admin, reports, List.of(2)).reasons())
          .containsExactly("Node 2 has 1 replica.");
    }
  }

  @Test
  void aTopicThatIsDeletedAfterItWasListedIsLeftOut() {
    createTopic("t --replicas 2");
    try (Admin admin = findingNoTopic(Integer.MAX_VALUE);
        Reports reports = new Reports(clientConfig())) {
      assertThat(TopicSummary.list(admin, true)).isEmpty();
      // Only the client pretends that the topic is deleted. The cluster metadata still has it.
      assertThat(BrokerDrain.check(admin, reports, List.of(2)).reasons())
          .singleElement()
          .asString()
          .startsWith("Node 2 has 1 replica of topics that you may not describe.");
    }
  }

  /** Runs what {@code remove-broker} runs. It waits while the operator reacts to a line. */
  private BrokerRemoval removeSecond(Consumer<String> operator) {
    return removeSecond(Admin.create(clientConfig()), operator);
  }

  /** The cordon is ended at once, so that new topics get replicas on the leaving broker. */
  private BrokerRemoval removeSecond(Admin admin, Consumer<String> reaction) {
    Iterator<String> once = List.of("cluster config unset --node 2 cordoned.log.dirs").iterator();
    Consumer<String> operator =
        line -> {
          if (once.hasNext() && nodes.containsKey(2)) {
            terminal.output(once.next());
          }
          reaction.accept(line);
        };
    try (admin;
        Reports reports = new Reports(clientConfig())) {
      return BrokerRemoval.run(new MoveExecutor(admin, reports, 0, 1, operator), 2, List.of(2));
    }
  }

  private Properties clientConfig() {
    int port = Objects.requireNonNull(nodes.get(1)).addresses().getFirst().getPort();
    Properties config = new Properties();
    config.setProperty("bootstrap.servers", "127.0.0.1:" + port);
    return config;
  }

  /** A client whose second listing after node 2 has stopped shows the topics of the beginning. */
  private Admin listingStaleTopicsOnce() {
    return new ForwardingAdmin(Utils.propsToMap(clientConfig())) {
      private final List<ListTopicsResult> listings = new ArrayList<>();
      private int sinceStop;

      @Override
      public ListTopicsResult listTopics(ListTopicsOptions options) {
        listings.add(super.listTopics(options));
        return !nodes.containsKey(2) && ++sinceStop == 2 ? listings.getFirst() : listings.getLast();
      }
    };
  }

  /** A client whose first descriptions come from a broker that knows no topic. */
  private Admin findingNoTopic(int times) {
    return new ForwardingAdmin(Utils.propsToMap(clientConfig())) {
      private int requests;

      @Override
      public DescribeTopicsResult describeTopics(Collection<String> names) {
        return super.describeTopics(requests++ < times ? List.of("unknown") : names);
      }
    };
  }

  private void createTopic(String arguments) {
    terminal.output("topics create " + arguments);
    awaitOnEachNode(status -> status.contains(" 1 topic,"));
  }

  /** A command may ask any node, so each node must know the last change first. */
  private void changeReplicas(int count) {
    awaitOnEachNode(status -> status.contains(" 1 topic,"));
    assertThat(terminal.output("topics replicas t " + count)).contains("t has " + count + " repl");
    awaitOnEachNode(status -> status.contains("a second replica") == (count == 1));
  }

  private void awaitOnEachNode(Predicate<String> wanted) {
    for (Node node : nodes.values()) {
      new Terminal("-b 127.0.0.1:" + node.addresses().getFirst().getPort())
          .await("cluster status", wanted);
    }
  }

  @Test
  void theReplicasOfAnUnregisteredBrokerAreStillLookedAfter() {
    terminal.output("topics create t --replicas 2");
    stop(2);
    terminal.await("cluster status", status -> status.contains("fenced"));
    terminal.output("cluster unregister 2");
    terminal.await("cluster status", status -> status.contains("cluster remove-broker 2'"));
    assertThat(terminal.errors(1, "cluster remove-broker 2"))
        .contains("no other broker for a replica of t-0");
    assertThat(terminal.errors(1, "cluster remove-broker 7")).contains("has no broker 7");
  }

  @Test
  void aPartitionWithoutARunningReplicaGetsNoLeaderEvenByAnUncleanElection() {
    terminal.output("topics create t --partitions 2 --replicas 1");
    stop(2);
    terminal.await("cluster status", status -> status.contains("1 partition without leader"));
    Terminal.Result result = terminal.run("cluster elect-unclean t");
    assertThat(result.exitCode()).isOne();
    assertThat(result.output()).containsPattern("t-[01] has a leader already");
    assertThat(result.errors()).containsPattern("t-[01]: .*ELIGIBLE_LEADERS_NOT_AVAILABLE");
  }
}
