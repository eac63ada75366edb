package io.barnabas.clusters.transactions;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.api.simulated.Requests;
import io.barnabas.api.simulated.TestClient;
import io.barnabas.clusters.fixtures.SimulatedCluster;
import io.barnabas.clusters.fixtures.StableReads;
import io.barnabas.clusters.fixtures.TransactionalClient;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData;
import org.apache.kafka.common.message.FetchResponseData.AbortedTransaction;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/** Transactions on three whole nodes: restarts, expiry, producer ids and reads from followers. */
class TransactionsInAClusterTest {
  private static final int LONG_MS = 60_000;
  private static final String ID = "producer";
  private static final Map<String, String> SETTINGS =
      Map.of(
          "auto.leader.rebalance.enable", "false",
          "transaction.state.log.num.partitions", "1",
          "transactional.id.expiration.ms", "30000",
          "transaction.remove.expired.transaction.cleanup.interval.ms", "1000");

  private interface Body {
    void run(SimulatedCluster cluster, Uuid topic, TransactionalClient producer) throws Exception;
  }

  private static void run(Body body) {
    SimulatedCluster.run(
        1,
        3,
        SETTINGS,
        cluster -> {
          Uuid topic = cluster.createTopic("t", 1, 3);
          TransactionalClient producer = new TransactionalClient(cluster, ID);
          producer.initialise();
          body.run(cluster, topic, producer);
        });
  }

  private static void restartAll(SimulatedCluster cluster) {
    List.of(1, 2, 3).forEach(cluster::kill);
    cluster.startAll();
  }

  /** Right after a restart the high watermark may be behind, so the end is named. */
  private static List<String> committedUpTo(SimulatedCluster cluster, Uuid topic, long end)
      throws IOException {
    cluster.await(
        "the marker is replicated", LONG_MS, () -> StableReads.isStableAt(cluster, topic, end));
    return StableReads.committed(StableReads.fetch(cluster, topic, 0));
  }

  @Test
  void aTransactionGoesOnAfterARestartOfAllNodes() {
    run((cluster, topic, producer) -> {
      producer.write("t", 0, "before");
      restartAll(cluster);
      producer.write("t", 0, "after");
      producer.endTransaction(true);
      assertThat(committedUpTo(cluster, topic, 3)).containsExactly("before", "after");
    });
  }

  @Test
  void anAbandonedTransactionTimesOutAfterARestartOfAllNodes() {
    run((cluster, topic, producer) -> {
      producer.write("t", 0, "abandoned");
      restartAll(cluster);
      assertThat(committedUpTo(cluster, topic, 2)).isEmpty();
      assertThat(StableReads.fetch(cluster, topic, 0).abortedTransactions()).hasSize(1);
    });
  }

  /** The former coordinator's last state of the id is older than the time of expiry. */
  @Test
  void anIdExpiresOnlyAtTheNodeThatLeads() {
    run((cluster, topic, producer) -> {
      int former = producer.coordinator();
      cluster.silence(former);
      cluster.await("the others notice", LONG_MS, () -> cluster.isFenced(former));
      cluster.heal(former);
      cluster.await("the node is back", LONG_MS, () -> cluster.takesPart(former));
      for (int i = 0; i < 4; i++) {
        producer.write("t", 0, "v");
        producer.endTransaction(true);
        cluster.world().threads().sleep(TimeUnit.SECONDS.toNanos(10));
      }
      assertThat(describe(cluster, former)).isEqualTo(Errors.NOT_COORDINATOR);
      assertThat(describe(cluster, producer.coordinator())).isEqualTo(Errors.NONE);
      cluster.world().threads().sleep(TimeUnit.SECONDS.toNanos(25));
      assertThat(describe(cluster, producer.coordinator()))
          .isEqualTo(Errors.TRANSACTIONAL_ID_NOT_FOUND);
    });
  }

  private static Errors describe(SimulatedCluster cluster, int node) throws IOException {
    DescribeTransactionsRequestData request =
        new DescribeTransactionsRequestData().setTransactionalIds(List.of(ID));
    try (TestClient client = cluster.client(node)) {
      DescribeTransactionsResponseData response =
          client.call(
              ApiKeys.DESCRIBE_TRANSACTIONS, 0, request, DescribeTransactionsResponseData.class);
      return Errors.forCode(response.transactionStates().getFirst().errorCode());
    }
  }

  @Test
  void producerIdsComeAgainAfterATimeWithoutAQuorumAndAfterARestart() {
    SimulatedCluster.run(
        1,
        3,
        cluster -> {
          List<Long> ids = new ArrayList<>(List.of(newProducerId(cluster, 1)));
          List.of(1, 3).forEach(cluster::kill);
          try (TestClient client = cluster.client(2)) {
            InitProducerIdRequestData request =
                new InitProducerIdRequestData().setTransactionalId(null);
            InitProducerIdResponseData refusal =
                client.call(ApiKeys.INIT_PRODUCER_ID, 4, request, InitProducerIdResponseData.class);
            assertThat(Errors.forCode(refusal.errorCode()))
                .isEqualTo(Errors.COORDINATOR_LOAD_IN_PROGRESS);
          }
          List.of(cluster.begin(1), cluster.begin(3)).forEach(started -> started.join());
          for (int node = 1; node <= 3; node++) {
            int back = node;
            cluster.await("the node takes part", LONG_MS, () -> cluster.takesPart(back));
          }
          ids.add(newProducerId(cluster, 2));
          restartAll(cluster);
          for (int node = 1; node <= 3; node++) {
            ids.add(newProducerId(cluster, node));
          }
          assertThat(ids).doesNotHaveDuplicates();
        });
  }

  private static long newProducerId(SimulatedCluster cluster, int node) throws IOException {
    try (TestClient client = cluster.client(node)) {
      return Requests.newProducerId(client);
    }
  }

  @Test
  void aFollowerKeepsOpenAndAbortedRecordsFromConsumersOfCommittedOnes() {
    run((cluster, topic, producer) -> {
      producer.write("t", 0, "aborted");
      producer.endTransaction(false);
      producer.write("t", 0, "committed");
      producer.endTransaction(true);
      producer.write("t", 0, "open");
      int follower = cluster.newest().partition(topic, 0).orElseThrow().leader() % 3 + 1;
      // The follower hears of the high watermark with its next fetch.
      cluster.world().threads().sleep(TimeUnit.SECONDS.toNanos(2));
      PartitionData read = StableReads.fetchFrom(cluster, follower, topic, 0);
      assertThat(read.highWatermark()).isEqualTo(5);
      assertThat(read.lastStableOffset()).isEqualTo(4);
      assertThat(read.abortedTransactions())
          .containsExactly(
              new AbortedTransaction().setProducerId(producer.producerId()).setFirstOffset(0));
      assertThat(StableReads.committed(read)).containsExactly("committed");
    });
  }
}
