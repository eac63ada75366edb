package io.barnabas.clusters.groups;

import static io.barnabas.clusters.groups.GroupRequests.ask;
import static io.barnabas.clusters.groups.GroupRequests.commits;
import static io.barnabas.clusters.groups.GroupRequests.coordinator;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.api.simulated.Requests;
import io.barnabas.clusters.fixtures.SimulatedCluster;
import io.barnabas.clusters.fixtures.TransactionalClient;
import io.barnabas.reports.groups.GroupQuery;
import io.barnabas.reports.groups.GroupReport;
import io.barnabas.reports.tags.OperationFields;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Groups commit while transactions are open that outlast several samples of the lag. */
class LagBehindTransactionsTest {
  private static final String TOPIC = "t";
  private static final int TRANSACTIONS = 4;
  private static final int SECONDS_BEFORE_COMMIT = 30;
  private static final int SECONDS_AFTER_COMMIT = 15;
  private static final int TRANSACTION_TIMEOUT_MS = 60_000;

  /** One record each second, and the marker. */
  private static final int TRANSACTION_OFFSETS = SECONDS_BEFORE_COMMIT + SECONDS_AFTER_COMMIT + 1;

  private static final Map<String, String> SETTINGS =
      Map.of(
          "offsets.topic.num.partitions", "1",
          "transaction.state.log.num.partitions", "1",
          "min.insync.replicas", "1",
          "balancer.mode", "off");

  @ParameterizedTest
  @ValueSource(strings = {"leader", "follower", "no replica"})
  void aGroupTrailsOnlyIfItLeavesRecordsThatItCouldRead(String roleOfCoordinator) {
    SimulatedCluster.run(
        1,
        3,
        SETTINGS,
        cluster -> {
          GroupRequests.awaitCoordinator(cluster);
          cluster.createTopic(
              Requests.topicOn(TOPIC, replicas(cluster, roleOfCoordinator), Map.of()));
          TransactionalClient producer = new TransactionalClient(cluster, "producer");
          producer.initialise(TRANSACTION_TIMEOUT_MS);
          for (int number = 0; number < TRANSACTIONS; number++) {
            long lastStableOffset = (long) number * TRANSACTION_OFFSETS;
            writeFor(cluster, producer, SECONDS_BEFORE_COMMIT);
            assertThat(commits(cluster, "keeps-up", TOPIC, lastStableOffset)).isTrue();
            long highWatermark = lastStableOffset + SECONDS_BEFORE_COMMIT;
            assertThat(commits(cluster, "keeps-up-uncommitted", TOPIC, highWatermark)).isTrue();
            assertThat(commits(cluster, "slow", TOPIC, lastStableOffset / 2)).isTrue();
            assertThat(commits(cluster, "slow-uncommitted", TOPIC, lastStableOffset + 1)).isTrue();
            writeFor(cluster, producer, SECONDS_AFTER_COMMIT);
            producer.endTransaction(number % 2 == 0);
          }
          assertThat(List.of("keeps-up", "keeps-up-uncommitted", "slow", "slow-uncommitted"))
              .filteredOn(group -> trails(cluster, group))
              .containsExactly("slow", "slow-uncommitted");
        });
  }

  private static List<Integer> replicas(SimulatedCluster cluster, String roleOfCoordinator) {
    int coordinator = coordinator(cluster);
    int other = coordinator % 3 + 1;
    return switch (roleOfCoordinator) {
      case "leader" -> List.of(coordinator, other);
      case "follower" -> List.of(other, coordinator);
      default -> List.of(other);
    };
  }

  private static void writeFor(
      SimulatedCluster cluster, TransactionalClient producer, int seconds) {
    for (int i = 0; i < seconds; i++) {
      producer.write(TOPIC, 0, "v");
      cluster.world().threads().sleep(TimeUnit.SECONDS.toNanos(1));
    }
  }

  private static boolean trails(SimulatedCluster cluster, String group) {
    GroupQuery query = new GroupQuery(group);
    var request = OperationFields.toDescribeClusterRequest(query);
    var response =
        (DescribeClusterResponseData)
            ask(cluster, coordinator(cluster), ApiKeys.DESCRIBE_CLUSTER, 2, request);
    GroupReport report = OperationFields.response(response, query).orElseThrow();
    return report.commits().getFirst().backlog().orElseThrow().trails();
  }
}
