package io.barnabas.transactions;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.api.simulated.DataNode;
import io.barnabas.api.simulated.FakeCall;
import io.barnabas.coordinator.RemoteTasks;
import io.barnabas.coordinator.runtime.Coordinator;
import io.barnabas.coordinator.runtime.CoordinatorLogic;
import io.barnabas.coordinator.runtime.CoordinatorOptions;
import io.barnabas.coordinator.runtime.StateMemory;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.TransactionTopic;
import io.barnabas.net.Access;
import io.barnabas.transactions.state.PartitionsResult;
import io.barnabas.transactions.state.ProducerResult;
import io.barnabas.transactions.state.TransactionCommand;
import io.barnabas.transactions.state.TransactionDeclarations;
import io.barnabas.transactions.state.TransactionLimits;
import io.barnabas.transactions.state.TransactionMachine;
import io.barnabas.transactions.state.TransactionPartitions;
import io.barnabas.transactions.state.TransactionsState;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData.TransactionState;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.message.ListTransactionsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/** On a secured cluster, nodes see all transactions with nothing but the ACL of nodes. */
class TransactionAclsTest {
  private static final String ID = "writer";
  private static final String NODE = TransactionCoordinators.CLIENT_ID + "2";

  /** What an administrator allows the nodes' user that is no super user. */
  private static final Access OF_NODES =
      (operation, type, name) -> operation == AclOperation.CLUSTER_ACTION;

  private static final Access NONE = (operation, type, name) -> false;

  private interface Body {
    void run(DataNode node, Transactions transactions) throws Exception;
  }

  /** With an open transaction in partition 0 of topic t. */
  private static void run(Body body) {
    SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
    RunEnd end =
        world.run(() ->
            DataNode.with(
                world,
                node -> {
                  node.topic(TransactionTopic.NAME, 1, Map.of("cleanup.policy", "compact"));
                  try (Coordinator<TransactionsState, TransactionCommand> coordinator =
                      coordinator(node)) {
                    coordinator.accept(node.image());
                    Transactions transactions =
                        new Transactions(
                            node::image,
                            coordinator,
                            new ProducerIds(
                                () -> new CompletableFuture<>(), () -> ClusterImage.empty("c")));
                    open(node, transactions);
                    body.run(node, transactions);
                  }
                }));
    assertThat(end).isEqualTo(RunEnd.FINISHED);
  }

  private static Coordinator<TransactionsState, TransactionCommand> coordinator(DataNode node) {
    return new Coordinator<>(
        node.world,
        node.replicas,
        1,
        new CoordinatorLogic<>(
            new TransactionMachine(new TransactionLimits(900_000, 900_000, 900_000)),
            RemoteTasks.none()),
        new CoordinatorOptions(
            TransactionTopic.NAME,
            10_000,
            1 << 20,
            100,
            1 << 20,
            new StateMemory(
                node.world.clock(), node.world.heap(), TransactionDeclarations.TRANSACTIONS)));
  }

  private static void open(DataNode node, Transactions transactions) {
    while (transactions.submit(initialise()).handle((response, failure) -> failure).join()
        != null) {
      node.world.threads().sleep(1_000_000);
    }
    ProducerResult producer = transactions.<ProducerResult>submit(initialise()).join();
    PartitionsResult added =
        transactions
            .<PartitionsResult>submit(
                new TransactionCommand.Add(
                    ID,
                    producer.producer(),
                    TransactionPartitions.of(List.of(new TopicPartition("t", 0))),
                    false,
                    true,
                    (short) 2))
            .join();
    assertThat(added.error()).isEqualTo(Errors.NONE);
  }

  private static TransactionCommand initialise() {
    return new TransactionCommand.Initialise(ID, 60_000, Optional.empty(), OptionalLong.of(5));
  }

  private static List<String> list(
      DataNode node, Transactions transactions, String clientId, Access access) {
    FakeCall call = new FakeCall(0, clientId, access);
    new ListTransactionsHandler(node.world.clock(), transactions)
        .handle(new ListTransactionsRequestData(), call);
    return call.await(ListTransactionsResponseData.class).transactionStates().stream()
        .map(ListTransactionsResponseData.TransactionState::transactionalId)
        .toList();
  }

  private static TransactionState describe(
      Transactions transactions, String clientId, Access access) {
    FakeCall call = new FakeCall(0, clientId, access);
    new DescribeTransactionsHandler(transactions)
        .handle(new DescribeTransactionsRequestData().setTransactionalIds(List.of(ID)), call);
    return call.await(DescribeTransactionsResponseData.class).transactionStates().getFirst();
  }

  @Test
  void nodesSeeAllTransactions() {
    run((node, transactions) -> {
      assertThat(list(node, transactions, NODE, OF_NODES)).containsExactly(ID);
      assertThat(describe(transactions, NODE, OF_NODES).topics().find("t").partitions())
          .containsExactly(0);
    });
  }

  @Test
  void othersSeeWhatTheyMayDescribe() {
    run((node, transactions) -> {
      for (FakeCall each : List.of(new FakeCall(0, "x", OF_NODES), new FakeCall(0, NODE, NONE))) {
        assertThat(list(node, transactions, each.clientId(), each.access())).isEmpty();
        assertThat(describe(transactions, each.clientId(), each.access()).errorCode())
            .isEqualTo(Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED.code());
      }
      assertThat(list(node, transactions, "x", Access.UNLIMITED)).containsExactly(ID);
    });
  }
}
