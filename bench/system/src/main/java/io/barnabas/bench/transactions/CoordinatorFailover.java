package io.barnabas.bench.transactions;

import io.barnabas.bench.client.Deadline;
import io.barnabas.bench.trial.NodesTrial;
import io.barnabas.harness.BrokerProcess;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.common.message.DescribeTransactionsResponseData.TransactionState;

/**
 * How soon open transactions are served again after a SIGKILL of their coordinator. In a cluster
 * the other nodes take over. A single node is started again, and the time counts from its launch.
 */
final class CoordinatorFailover {
  private CoordinatorFailover() {}

  /**
   * Kills the trial's first node, which coordinates all these transactions.
   *
   * @return the transactions of each new coordinator
   */
  static Map<BrokerProcess, List<RawTransaction>> run(NodesTrial trial, List<RawTransaction> open)
      throws IOException, InterruptedException {
    Collection<List<RawTransaction>> byPartition =
        open.stream()
            .collect(
                Collectors.groupingBy(
                    each -> Coordinators.partitionOf(each.id()), TreeMap::new, Collectors.toList()))
            .values();
    BrokerProcess victim = trial.nodes().getFirst();
    long beganNanos = System.nanoTime();
    victim.kill();
    if (!trial.isCluster()) {
      victim.restart();
      beganNanos = victim.launchedNanos();
    }
    Map<BrokerProcess, List<RawTransaction>> moved = new HashMap<>();
    try (Coordinators coordinators = new Coordinators(trial.nodes())) {
      coordinators.await(open.getFirst().id());
      long namedNanos = System.nanoTime();
      for (List<RawTransaction> some : byPartition) {
        // One id stands for its partition: requests about all ids would slow the load.
        BrokerProcess node = awaitServed(coordinators, some.getFirst().id());
        moved.computeIfAbsent(node, _ -> new ArrayList<>()).addAll(some);
      }
      long loadedNanos = System.nanoTime();
      for (Map.Entry<BrokerProcess, List<RawTransaction>> each : moved.entrySet()) {
        checkOpen(coordinators, each.getKey(), each.getValue());
      }
      double seconds = (System.nanoTime() - beganNanos) / 1e9;
      String figure = open.size() + " transactional ids, coordinator killed: ";
      if (trial.isCluster()) {
        trial.add(figure + "all served after, s", seconds);
        trial.add(figure + "loaded by the new ones in, s", (loadedNanos - namedNanos) / 1e9);
      } else {
        trial.add(figure + "all served after the new launch, s", seconds);
      }
    }
    return moved;
  }

  /** Returns the node that coordinates the id. */
  private static BrokerProcess awaitServed(Coordinators coordinators, String id)
      throws IOException, InterruptedException {
    Deadline deadline = Deadline.fromNow();
    while (true) {
      BrokerProcess node = coordinators.await(id);
      TransactionState response = coordinators.describe(node, List.of(id)).getFirst();
      if (RawTransaction.isAccepted(response.errorCode())) {
        return node;
      }
      deadline.pause("the coordinator does not serve " + response);
    }
  }

  private static void checkOpen(
      Coordinators coordinators, BrokerProcess node, List<RawTransaction> open) throws IOException {
    Map<String, TransactionState> responses =
        coordinators.describe(node, open.stream().map(RawTransaction::id).toList()).stream()
            .collect(Collectors.toMap(TransactionState::transactionalId, response -> response));
    for (RawTransaction transaction : open) {
      TransactionState response = responses.get(transaction.id());
      if (response == null || !isOpen(transaction, response)) {
        throw new IOException(transaction.id() + " is not open as before: " + response);
      }
    }
  }

  private static boolean isOpen(RawTransaction transaction, TransactionState response) {
    return response.transactionState().equals("Ongoing")
        && response.producerId() == transaction.producerId()
        && response.topics().stream().mapToInt(topic -> topic.partitions().size()).sum()
            == NodesTrial.PARTITIONS;
  }
}
