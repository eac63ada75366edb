package io.barnabas.bench.transactions;

import static io.barnabas.bench.trial.NodesTrial.PARTITIONS;

import io.barnabas.bench.client.Deadline;
import io.barnabas.bench.client.Endpoint;
import io.barnabas.bench.client.RawConnection;
import io.barnabas.bench.client.Workers;
import io.barnabas.bench.meter.LiveHeap;
import io.barnabas.bench.trial.NodesTrial;
import io.barnabas.harness.BrokerProcess;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.TopicPartitionInfo;

/**
 * Many open transactions: the heap that they cost, and then the failover of their coordinator. One
 * node coordinates all of them and leads their partitions, so its SIGKILL concerns them all.
 */
final class OpenTransactions {
  private static final String TOPIC = "open";
  private static final int CONNECTIONS = 20;
  private static final int WARM_UP_TRANSACTIONS = 500;

  /** One request of a transaction. */
  private interface Step {
    void take(RawTransaction transaction, RawConnection connection)
        throws IOException, InterruptedException;
  }

  private final NodesTrial trial;
  private final BrokerProcess node;
  private final List<Integer> partitions;

  private OpenTransactions(NodesTrial trial, BrokerProcess node, List<Integer> partitions) {
    this.trial = trial;
    this.node = node;
    this.partitions = partitions;
  }

  static void run(NodesTrial trial) throws Exception {
    BrokerProcess node = trial.nodes().getFirst();
    trial.topics().create(TOPIC, PARTITIONS * trial.nodes().size());
    OpenTransactions measure = new OpenTransactions(trial, node, ledBy(trial, node));
    List<RawTransaction> all =
        measure.coordinatedHere(WARM_UP_TRANSACTIONS + trial.sizes().transactionalIds());
    measure.warmUp(all.subList(0, WARM_UP_TRANSACTIONS));
    List<RawTransaction> open = all.subList(WARM_UP_TRANSACTIONS, all.size());
    measure.openAndWeigh(open);
    for (var moved : CoordinatorFailover.run(trial, open).entrySet()) {
      forAll(moved.getValue(), moved.getKey(), RawTransaction::commit);
    }
    NumberedRecords.check(trial, TOPIC, all.size() * PARTITIONS);
  }

  private static List<Integer> ledBy(NodesTrial trial, BrokerProcess node) throws Exception {
    try (Admin admin = trial.admin()) {
      TopicDescription topic =
          Objects.requireNonNull(
              admin.describeTopics(List.of(TOPIC)).allTopicNames().get().get(TOPIC));
      List<Integer> led =
          topic.partitions().stream()
              .filter(partition -> partition.leader().port() == node.address().getPort())
              .map(TopicPartitionInfo::partition)
              .toList();
      if (led.size() != PARTITIONS) {
        throw new IOException("the nodes do not lead equal shares: " + topic);
      }
      return led;
    }
  }

  private List<RawTransaction> coordinatedHere(int count) throws IOException, InterruptedException {
    List<RawTransaction> chosen = new ArrayList<>();
    Map<Integer, BrokerProcess> byPartition = new HashMap<>();
    Deadline deadline = Deadline.fromNow();
    try (Coordinators coordinators = new Coordinators(trial.nodes())) {
      for (int i = 0; chosen.size() < count; i++) {
        deadline.check("the first node coordinates too few transactional ids");
        String id = "transactional-id-" + i;
        int partition = Coordinators.partitionOf(id);
        if (!byPartition.containsKey(partition)) {
          byPartition.put(partition, coordinators.await(id));
        }
        if (node.equals(byPartition.get(partition))) {
          chosen.add(new RawTransaction(id, chosen.size() * PARTITIONS));
        }
      }
    }
    return chosen;
  }

  /** The nodes load classes and make buffers for their first transactions. Those must not count. */
  private void warmUp(List<RawTransaction> transactions) throws Exception {
    forAll(
        transactions,
        node,
        (transaction, connection) -> {
          transaction.initialise(connection);
          transaction.add(connection, TOPIC, partitions);
          transaction.write(connection, TOPIC, partitions);
          transaction.commit(connection);
        });
    NumberedRecords.check(trial, TOPIC, transactions.size() * PARTITIONS);
  }

  private void openAndWeigh(List<RawTransaction> all) throws Exception {
    List<Integer> first = partitions.subList(0, 1);
    List<Integer> others = partitions.subList(1, PARTITIONS);
    long before = heapBytes();
    forAll(all, node, RawTransaction::initialise);
    forAll(all, node, (transaction, connection) -> transaction.add(connection, TOPIC, first));
    long opened = heapBytes();
    forAll(all, node, (transaction, connection) -> transaction.add(connection, TOPIC, others));
    long added = heapBytes();
    forAll(
        all, node, (transaction, connection) -> transaction.write(connection, TOPIC, partitions));
    long written = heapBytes();
    double count = all.size();
    String figure = all.size() + " open transactions: heap for ";
    trial.add(figure + "each, with its id and one partition, B", (opened - before) / count);
    trial.add(figure + "each further partition, B", (added - opened) / count / others.size());
    trial.add(
        figure + "each replica that has a record of one, B",
        (written - added) / count / PARTITIONS / trial.nodes().size());
  }

  private long heapBytes() throws IOException, InterruptedException {
    return LiveHeap.bytes(trial.nodes());
  }

  /** Uses several connections, because Kafka handles one request of a connection at a time. */
  private static void forAll(List<RawTransaction> all, BrokerProcess node, Step step)
      throws Exception {
    Queue<RawTransaction> left = new ConcurrentLinkedQueue<>(all);
    Workers.Job job =
        () -> {
          try (RawConnection connection = new RawConnection(Endpoint.plain(node.address()))) {
            for (RawTransaction next = left.poll(); next != null; next = left.poll()) {
              step.take(next, connection);
            }
          }
        };
    Workers.run(Collections.nCopies(CONNECTIONS, job));
  }
}
