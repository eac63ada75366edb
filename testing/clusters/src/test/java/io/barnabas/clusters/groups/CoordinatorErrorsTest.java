package io.barnabas.clusters.groups;

import static org.apache.kafka.common.protocol.Errors.CONCURRENT_TRANSACTIONS;
import static org.apache.kafka.common.protocol.Errors.COORDINATOR_LOAD_IN_PROGRESS;
import static org.apache.kafka.common.protocol.Errors.COORDINATOR_NOT_AVAILABLE;
import static org.apache.kafka.common.protocol.Errors.NOT_COORDINATOR;
import static org.apache.kafka.common.protocol.Errors.REBALANCE_IN_PROGRESS;
import static org.apache.kafka.common.protocol.Errors.REQUEST_TIMED_OUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.api.simulated.TestClient;
import io.barnabas.clusters.fixtures.SimulatedCluster;
import io.barnabas.clusters.fixtures.TransactionalClient;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.PartitionImage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.requests.AbstractResponse;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A coordinator that has moved, is loading or cannot replicate responds only with errors after
 * which clients try again. Clients do not treat all retriable errors alike: each API has its own
 * cases, and any other error ends the consumer, the producer or the administrator's call.
 */
class CoordinatorErrorsTest {
  private static final int LONG_MS = 60_000;
  private static final Map<String, String> SETTINGS =
      Map.of("offsets.topic.num.partitions", "1", "transaction.state.log.num.partitions", "1");

  /**
   * Returns the errors after which both the Java client 4.4 and librdkafka repeat a request or
   * rejoin. The source of this table is the response handler of each API in these two clients.
   */
  private static Set<Errors> retriedByClients(ApiKeys api) {
    return switch (api) {
      case SYNC_GROUP, HEARTBEAT ->
          Set.of(NOT_COORDINATOR, COORDINATOR_NOT_AVAILABLE, REBALANCE_IN_PROGRESS);
      case LIST_GROUPS, LIST_TRANSACTIONS ->
          Set.of(COORDINATOR_NOT_AVAILABLE, COORDINATOR_LOAD_IN_PROGRESS);
      case OFFSET_COMMIT, TXN_OFFSET_COMMIT ->
          Set.of(
              NOT_COORDINATOR,
              COORDINATOR_NOT_AVAILABLE,
              COORDINATOR_LOAD_IN_PROGRESS,
              REQUEST_TIMED_OUT);
      case INIT_PRODUCER_ID, ADD_PARTITIONS_TO_TXN, ADD_OFFSETS_TO_TXN, END_TXN ->
          Set.of(
              NOT_COORDINATOR,
              COORDINATOR_NOT_AVAILABLE,
              COORDINATOR_LOAD_IN_PROGRESS,
              CONCURRENT_TRANSACTIONS);
      default -> Set.of(NOT_COORDINATOR, COORDINATOR_NOT_AVAILABLE, COORDINATOR_LOAD_IN_PROGRESS);
    };
  }

  @ParameterizedTest
  @ValueSource(strings = {Topic.GROUP_METADATA_TOPIC_NAME, Topic.TRANSACTION_STATE_TOPIC_NAME})
  void clientsRetryEachErrorOfATroubledCoordinator(String topic) {
    SimulatedCluster.run(
        1,
        3,
        SETTINGS,
        cluster -> {
          cluster.createTopic(CoordinatorProbes.TOPIC, 1, 3);
          GroupRequests.awaitCoordinator(cluster);
          new TransactionalClient(cluster, "other").initialise();
          cluster.await(
              "a commit succeeds",
              LONG_MS,
              () -> GroupRequests.commits(cluster, "other", CoordinatorProbes.TOPIC, 0));
          int leader = partition(cluster, topic).leader();
          Map<ApiKeys, Set<Errors>> healthy = errors(cluster, leader, topic);
          Set<Errors> seen = check(errors(cluster, leader % 3 + 1, topic), healthy);
          cluster.silence(leader);
          seen.addAll(check(errors(cluster, leader, topic), healthy));
          cluster.heal(leader);
          seen.addAll(check(errors(cluster, loadingCoordinator(cluster, topic), topic), healthy));
          assertThat(seen)
              .contains(NOT_COORDINATOR, COORDINATOR_NOT_AVAILABLE, COORDINATOR_LOAD_IN_PROGRESS);
        });
  }

  /**
   * Moves the coordinator while a silent replica keeps its last records from being committed, and
   * returns the successor, which cannot finish loading.
   */
  private static int loadingCoordinator(SimulatedCluster cluster, String topic) throws IOException {
    cluster.await(
        "all replicas are in sync",
        LONG_MS,
        () ->
            partition(cluster, topic).isr().size() == 3
                && Stream.of(1, 2, 3).allMatch(cluster::takesPart));
    int leader = partition(cluster, topic).leader();
    List<Integer> followers =
        partition(cluster, topic).replicas().stream().filter(it -> it != leader).toList();
    cluster.silence(followers.getLast());
    List<TestClient> waiting = send(cluster, leader, probes(topic));
    cluster.stop(leader);
    waiting.forEach(TestClient::close);
    int successor = followers.getFirst();
    cluster.await(
        "the successor knows that it leads",
        LONG_MS,
        () -> partition(cluster.image(successor), topic).leader() == successor);
    return successor;
  }

  /** Checks the errors that a healthy coordinator would not have returned, and returns them. */
  private static Set<Errors> check(
      Map<ApiKeys, Set<Errors>> troubled, Map<ApiKeys, Set<Errors>> healthy) {
    Set<Errors> all = EnumSet.noneOf(Errors.class);
    troubled.forEach((api, errors) -> {
      errors.remove(Errors.NONE);
      errors.removeAll(healthy.getOrDefault(api, Set.of()));
      assertThat(errors).as("the errors of %s", api).isSubsetOf(retriedByClients(api));
      all.addAll(errors);
    });
    return all;
  }

  private static PartitionImage partition(SimulatedCluster cluster, String topic) {
    return partition(cluster.newest(), topic);
  }

  private static PartitionImage partition(ClusterImage image, String topic) {
    return image.partition(image.topicByName(topic).orElseThrow().id(), 0).orElseThrow();
  }

  /** Sends all requests of a coordinator at once, and returns the errors in the responses. */
  private static Map<ApiKeys, Set<Errors>> errors(SimulatedCluster cluster, int node, String topic)
      throws IOException {
    List<CoordinatorProbes.Probe> probes = probes(topic);
    List<TestClient> clients = send(cluster, node, probes);
    Map<ApiKeys, Set<Errors>> errors = new EnumMap<>(ApiKeys.class);
    for (CoordinatorProbes.Probe probe : probes) {
      try (TestClient client = clients.removeFirst()) {
        short version = (short) probe.version();
        ApiMessage response = client.receive(probe.api(), version, ApiMessage.class);
        errors
            .computeIfAbsent(probe.api(), _ -> EnumSet.noneOf(Errors.class))
            .addAll(
                AbstractResponse.parseResponse(
                        probe.api(), MessageUtil.toByteBufferAccessor(response, version), version)
                    .errorCounts()
                    .keySet());
      }
    }
    return errors;
  }

  private static List<CoordinatorProbes.Probe> probes(String topic) {
    return topic.equals(Topic.GROUP_METADATA_TOPIC_NAME)
        ? CoordinatorProbes.ofGroups()
        : CoordinatorProbes.ofTransactions();
  }

  private static List<TestClient> send(
      SimulatedCluster cluster, int node, List<CoordinatorProbes.Probe> probes) throws IOException {
    List<TestClient> clients = new ArrayList<>();
    for (CoordinatorProbes.Probe probe : probes) {
      clients.add(cluster.client(node));
      clients.getLast().send(probe.api(), probe.version(), probe.request());
    }
    return clients;
  }
}
