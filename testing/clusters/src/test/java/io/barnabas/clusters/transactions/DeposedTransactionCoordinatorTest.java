package io.barnabas.clusters.transactions;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.api.simulated.TestClient;
import io.barnabas.clusters.fixtures.SimulatedCluster;
import io.barnabas.clusters.fixtures.TransactionalClient;
import io.barnabas.metadata.ClusterImage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopic;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTransaction;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.EndTxnResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A coordinator of transactions is cut off from the other nodes. A client with one epoch for all
 * its transactions goes on with the successor, and then asks the deposed coordinator again.
 */
class DeposedTransactionCoordinatorTest {
  private static final int LONG_MS = 60_000;
  private static final int OLD_VERSION = 3;
  private static final String ID = "producer";
  private static final String TOPIC = "t";
  private static final Map<String, String> SETTINGS =
      Map.of("transaction.state.log.num.partitions", "1");

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void itDoesNotTakeTheEndOfALaterTransactionForARepeatedOne(boolean commits) {
    SimulatedCluster.run(
        1,
        3,
        SETTINGS,
        cluster -> {
          OldClient client = OldClient.start(cluster);
          client.untilDone(client::add);
          client.untilDone(node -> client.end(node, commits));
          // The repeated request gets its response when the markers are written.
          client.untilDone(node -> client.end(node, commits));
          int deposed = client.depose();
          client.untilDone(client::add);
          assertThat(client.end(deposed, commits))
              .isIn(Errors.NOT_COORDINATOR, Errors.COORDINATOR_NOT_AVAILABLE);
        });
  }

  @Test
  void itDoesNotTakeAPartitionOfALaterTransactionForOneThatItHas() {
    SimulatedCluster.run(
        1,
        3,
        SETTINGS,
        cluster -> {
          OldClient client = OldClient.start(cluster);
          client.untilDone(client::add);
          int deposed = client.depose();
          client.untilDone(node -> client.end(node, true));
          assertThat(client.add(deposed))
              .isIn(Errors.NOT_COORDINATOR, Errors.COORDINATOR_NOT_AVAILABLE);
        });
  }

  /** The late batch would become a part of the client's next transaction. */
  @Test
  void itDoesNotLetABatchIntoATransactionThatItsSuccessorHasAborted() {
    SimulatedCluster.run(
        1,
        3,
        SETTINGS,
        cluster -> {
          OldClient client = OldClient.start(cluster);
          client.untilDone(client::add);
          int deposed = client.depose();
          client.untilDone(node -> client.end(node, false));
          assertThat(client.verify(deposed))
              .isIn(Errors.NOT_COORDINATOR, Errors.COORDINATOR_NOT_AVAILABLE);
        });
  }

  /**
   * Each in a cluster of its own, because a response also waits for the records of earlier ones.
   */
  @ParameterizedTest
  @ValueSource(strings = {"end", "verification", "next epoch"})
  void itDoesNotRefuseAClientFromItsOldState(String request) {
    SimulatedCluster.run(
        1,
        3,
        SETTINGS,
        cluster -> {
          OldClient client = OldClient.start(cluster);
          int deposed = client.depose();
          client.untilDone(client::add);
          Errors response =
              switch (request) {
                case "end" -> client.end(deposed, true);
                case "verification" -> client.verify(deposed);
                default ->
                    new OldClient(cluster, client.producerId(), (short) (client.epoch() + 1))
                        .add(deposed);
              };
          assertThat(response).isIn(Errors.NOT_COORDINATOR, Errors.COORDINATOR_NOT_AVAILABLE);
        });
  }

  private record OldClient(SimulatedCluster cluster, long producerId, short epoch) {
    static OldClient start(SimulatedCluster cluster) throws IOException {
      cluster.createTopic(TOPIC, 1, 3);
      TransactionalClient client = new TransactionalClient(cluster, ID);
      client.initialise();
      return new OldClient(cluster, client.producerId(), client.epoch());
    }

    int coordinator() {
      ClusterImage image = cluster.newest();
      Uuid states = image.topicByName(Topic.TRANSACTION_STATE_TOPIC_NAME).orElseThrow().id();
      return image.partition(states, 0).orElseThrow().leader();
    }

    /** Cuts the coordinator off, and returns it once it has a successor. */
    int depose() {
      int deposed = coordinator();
      cluster.silence(deposed);
      cluster.await("another node coordinates", LONG_MS, () -> coordinator() != deposed);
      return deposed;
    }

    void untilDone(IntFunction<Errors> request) {
      cluster.await(
          "the coordinator agrees", LONG_MS, () -> request.apply(coordinator()) == Errors.NONE);
    }

    Errors add(int node) {
      AddPartitionsToTxnRequestData request =
          new AddPartitionsToTxnRequestData()
              .setV3AndBelowTransactionalId(ID)
              .setV3AndBelowProducerId(producerId)
              .setV3AndBelowProducerEpoch(epoch);
      request
          .v3AndBelowTopics()
          .add(new AddPartitionsToTxnTopic().setName(TOPIC).setPartitions(List.of(0)));
      return Errors.forCode(
          ask(node, ApiKeys.ADD_PARTITIONS_TO_TXN, request, AddPartitionsToTxnResponseData.class)
              .resultsByTopicV3AndBelow()
              .find(TOPIC)
              .resultsByPartition()
              .find(0)
              .partitionErrorCode());
    }

    /** Asks as the leader of the partition does before it appends the first batch. */
    Errors verify(int node) throws IOException {
      AddPartitionsToTxnTransaction verification =
          new AddPartitionsToTxnTransaction()
              .setTransactionalId(ID)
              .setProducerId(producerId)
              .setProducerEpoch(epoch)
              .setVerifyOnly(true);
      verification
          .topics()
          .add(new AddPartitionsToTxnTopic().setName(TOPIC).setPartitions(List.of(0)));
      AddPartitionsToTxnRequestData request = new AddPartitionsToTxnRequestData();
      request.transactions().add(verification);
      try (TestClient client = cluster.client(node)) {
        return Errors.forCode(
            client
                .call(
                    ApiKeys.ADD_PARTITIONS_TO_TXN, 5, request, AddPartitionsToTxnResponseData.class)
                .resultsByTransaction()
                .find(ID)
                .topicResults()
                .find(TOPIC)
                .resultsByPartition()
                .find(0)
                .partitionErrorCode());
      }
    }

    Errors end(int node, boolean commits) {
      EndTxnRequestData request =
          new EndTxnRequestData()
              .setTransactionalId(ID)
              .setProducerId(producerId)
              .setProducerEpoch(epoch)
              .setCommitted(commits);
      return Errors.forCode(
          ask(node, ApiKeys.END_TXN, request, EndTxnResponseData.class).errorCode());
    }

    private <A extends ApiMessage> A ask(int node, ApiKeys api, ApiMessage request, Class<A> type) {
      try (TestClient client = cluster.client(node)) {
        return client.call(api, OLD_VERSION, request, type);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
