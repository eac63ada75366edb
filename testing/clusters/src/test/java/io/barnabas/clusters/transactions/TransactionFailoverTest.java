package io.barnabas.clusters.transactions;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.clusters.fixtures.SimulatedCluster;
import io.barnabas.clusters.fixtures.StableReads;
import io.barnabas.clusters.fixtures.TransactionalClient;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Three whole nodes, of which the coordinator of transactions dies again and again. */
@Tag("slow")
class TransactionFailoverTest {
  private static final int LONG_MS = 60_000;
  private static final int PARTITIONS = 3;
  private static final int TRANSACTIONS = 8;

  /** When the coordinator of a transaction dies. */
  private enum Death {
    NEVER,
    WHILE_OPEN,
    WHILE_ENDING,
    AFTER_THE_RESPONSE
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2})
  void transactionsEndInAllPartitionsWhileTheirCoordinatorFails(long seed) {
    SimulatedCluster.run(
        seed,
        3,
        cluster -> {
          Uuid topic = cluster.createTopic("t", PARTITIONS, 3);
          TransactionalClient producer = new TransactionalClient(cluster, "producer");
          producer.initialise();
          List<String> committed = new ArrayList<>();
          for (int i = 0; i < TRANSACTIONS; i++) {
            boolean commits = i % 3 != 1;
            carryOut(cluster, producer, "v" + i, commits, Death.values()[i % 4]);
            if (commits) {
              committed.add("v" + i);
            }
          }
          for (int partition = 0; partition < PARTITIONS; partition++) {
            int number = partition;
            cluster.await(
                "all markers are written",
                LONG_MS,
                () -> StableReads.isStable(cluster, topic, number));
            assertThat(StableReads.committed(StableReads.fetch(cluster, topic, partition)))
                .as("partition " + partition)
                .isEqualTo(committed);
          }
        });
  }

  private static void carryOut(
      SimulatedCluster cluster,
      TransactionalClient producer,
      String value,
      boolean commits,
      Death death)
      throws Exception {
    for (int partition = 0; partition < PARTITIONS; partition++) {
      producer.write("t", partition, value);
    }
    int coordinator = producer.coordinator();
    if (death == Death.WHILE_ENDING) {
      producer.beginToEnd(commits);
    }
    if (death == Death.WHILE_OPEN || death == Death.WHILE_ENDING) {
      cluster.kill(coordinator);
    }
    producer.endTransaction(commits);
    if (death == Death.AFTER_THE_RESPONSE) {
      coordinator = producer.coordinator();
      cluster.kill(coordinator);
    }
    if (death != Death.NEVER) {
      int dead = coordinator;
      cluster.await("the others notice", LONG_MS, () -> cluster.isFenced(dead));
      cluster.begin(dead).join();
      cluster.await("the node is back", LONG_MS, () -> cluster.takesPart(dead));
    }
  }
}
