package io.barnabas.clusters.transactions;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.clusters.fixtures.SimulatedCluster;
import io.barnabas.clusters.fixtures.TransactionalClient;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/** Transactions in a cluster that has had no groups. */
class FirstTransactionTest {
  /** kafkajs gives up if it is told to ask again. */
  @Test
  void aGroupsOffsetsMayBePartOfIt() {
    SimulatedCluster.run(
        1,
        3,
        cluster -> {
          TransactionalClient producer = new TransactionalClient(cluster, "producer");
          producer.initialise();
          assertThat(cluster.newest().topicByName(Topic.GROUP_METADATA_TOPIC_NAME)).isEmpty();
          assertThat(producer.addOffsets("group")).isEqualTo(Errors.NONE);
        });
  }
}
