package io.barnabas.transactions;

import io.barnabas.api.pipeline.InternalClient;
import io.barnabas.api.verification.CoordinatorLink;
import io.barnabas.coordinator.runtime.Coordinator;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.TopicImage;
import io.barnabas.net.Call;
import io.barnabas.net.peers.PeerLimits;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData.TransactionState;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.message.ListTransactionsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/**
 * The client through which a broker queries the transaction coordinators, on this node and on
 * others.
 */
public final class TransactionCoordinators
    implements CoordinatorLink, KnownTransactions, AutoCloseable {
  /** The beginning of the client id with which nodes ask coordinators. */
  static final String CLIENT_ID = "barnabas-transactions-";

  private static final short ADD_VERSION = 5;
  private static final short LIST_VERSION = 0;
  private static final short DESCRIBE_VERSION = 0;
  private static final int TIMEOUT_MS = 5_000;

  private final Supplier<ClusterImage> images;
  private final InternalClient.Brokers requests;

  public TransactionCoordinators(Supplier<ClusterImage> images, InternalClient client) {
    this.images = images;
    requests = client.toBrokers(CLIENT_ID, PeerLimits.forClients());
  }

  /**
   * Whether another node asks. A node must see all transactions, because it aborts those that no
   * coordinator knows. Other clients see only the transactions that Kafka would show them, even
   * with a node's permissions.
   */
  static boolean isNode(Call call) {
    return call.clientId().startsWith(CLIENT_ID) && call.access().hasClusterActionUnlogged();
  }

  @Override
  public void close() {
    requests.close();
  }

  @Override
  public OptionalInt coordinator(String transactionalId) {
    ClusterImage image = images.get();
    Optional<TopicImage> topic = image.topicByName(Topic.TRANSACTION_STATE_TOPIC_NAME);
    if (topic.isEmpty()) {
      return OptionalInt.empty();
    }
    int number = Coordinator.partitionOf(transactionalId, topic.get().partitions().size());
    PartitionImage partition = topic.get().partitions().get(number);
    return partition == null || image.broker(partition.leader()).isEmpty()
        ? OptionalInt.empty()
        : OptionalInt.of(partition.leader());
  }

  @Override
  public CompletableFuture<AddPartitionsToTxnResponseData> ask(
      int node, AddPartitionsToTxnRequestData request) {
    return requests
        .send(node, ApiKeys.ADD_PARTITIONS_TO_TXN, ADD_VERSION, request, TIMEOUT_MS)
        .thenApply(AddPartitionsToTxnResponseData.class::cast);
  }

  @Override
  public CompletableFuture<List<Known>> transactionsOf(Set<Long> producerIds) {
    ListTransactionsRequestData request =
        new ListTransactionsRequestData().setProducerIdFilters(List.copyOf(producerIds));
    Queue<Known> known = new ConcurrentLinkedQueue<>();
    CompletableFuture<?>[] responses =
        nodes().stream()
            .map(node ->
                requests
                    .send(node, ApiKeys.LIST_TRANSACTIONS, LIST_VERSION, request, TIMEOUT_MS)
                    .thenCompose(
                        listed -> describe(node, (ListTransactionsResponseData) listed, known)))
            .toArray(CompletableFuture[]::new);
    return CompletableFuture.allOf(responses).thenApply(_ -> List.copyOf(known));
  }

  private Set<Integer> nodes() {
    Set<Integer> nodes = new HashSet<>();
    images
        .get()
        .topicByName(Topic.TRANSACTION_STATE_TOPIC_NAME)
        .ifPresent(topic -> topic.partitions().values().forEach(each -> nodes.add(each.leader())));
    return nodes;
  }

  /**
   * Describes the transactions that a node has listed, and adds each with its partitions to the
   * queue.
   */
  private CompletableFuture<Void> describe(
      int node, ListTransactionsResponseData listed, Queue<Known> known) {
    check(listed.errorCode());
    if (listed.transactionStates().isEmpty()) {
      return CompletableFuture.completedFuture(null);
    }
    DescribeTransactionsRequestData request =
        new DescribeTransactionsRequestData()
            .setTransactionalIds(
                listed.transactionStates().stream()
                    .map(ListTransactionsResponseData.TransactionState::transactionalId)
                    .toList());
    return requests
        .send(node, ApiKeys.DESCRIBE_TRANSACTIONS, DESCRIBE_VERSION, request, TIMEOUT_MS)
        .thenAccept(described ->
            ((DescribeTransactionsResponseData) described)
                .transactionStates()
                .forEach(each -> add(each, known)));
  }

  private static void add(TransactionState transaction, Queue<Known> known) {
    check(transaction.errorCode());
    Set<TopicPartition> partitions = new HashSet<>();
    transaction
        .topics()
        .forEach(topic ->
            topic
                .partitions()
                .forEach(each -> partitions.add(new TopicPartition(topic.topic(), each))));
    known.add(new Known(transaction.transactionalId(), transaction.producerId(), partitions));
  }

  private static void check(short error) {
    if (error != Errors.NONE.code()) {
      throw Errors.forCode(error).exception();
    }
  }
}
