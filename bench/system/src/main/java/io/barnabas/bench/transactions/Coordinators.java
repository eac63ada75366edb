package io.barnabas.bench.transactions;

import io.barnabas.bench.client.Deadline;
import io.barnabas.bench.client.Endpoint;
import io.barnabas.bench.client.RawConnection;
import io.barnabas.harness.BrokerProcess;
import java.io.Closeable;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData.TransactionState;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;
import org.apache.kafka.common.utils.Utils;

/**
 * Asks for the coordinators of transactional ids, and asks these about transactions. The requests
 * are raw, because the pauses of Kafka's admin client would count as the broker's time.
 */
final class Coordinators implements Closeable {
  private static final short FIND_VERSION = 4;
  private static final short DESCRIBE_VERSION = 0;

  private final List<BrokerProcess> nodes;
  private final Map<BrokerProcess, RawConnection> connections = new HashMap<>();

  /** Connects to the running nodes. The last node is asked for coordinators. */
  Coordinators(List<BrokerProcess> nodes) throws IOException {
    this.nodes = List.copyOf(nodes);
    for (BrokerProcess node : nodes) {
      if (node.isAlive()) {
        connections.put(node, new RawConnection(Endpoint.plain(node.address())));
      }
    }
  }

  /** The partition of {@code __transaction_state} that has an id, at both brokers. */
  static int partitionOf(String id) {
    return Utils.abs(id.hashCode()) % TransactionMeasure.INTERNAL_PARTITIONS;
  }

  /** The coordinator of an id; empty if the cluster names none, or a killed node. */
  Optional<BrokerProcess> find(String id) throws IOException {
    var request =
        new FindCoordinatorRequestData()
            .setKeyType(CoordinatorType.TRANSACTION.id())
            .setCoordinatorKeys(List.of(id));
    var response =
        new FindCoordinatorResponseData(
            to(nodes.getLast()).call(ApiKeys.FIND_COORDINATOR, FIND_VERSION, request),
            FIND_VERSION);
    var named = response.coordinators().getFirst();
    if (!RawTransaction.isAccepted(named.errorCode())) {
      return Optional.empty();
    }
    return nodes.stream()
        .filter(node -> node.address().getPort() == named.port() && node.isAlive())
        .findAny();
  }

  /** Waits until an id has a running coordinator. */
  BrokerProcess await(String id) throws IOException, InterruptedException {
    Deadline deadline = Deadline.fromNow();
    Optional<BrokerProcess> found = find(id);
    while (found.isEmpty()) {
      deadline.pause(id + " has no coordinator");
      found = find(id);
    }
    return found.orElseThrow();
  }

  /** What a node reports about these ids. */
  List<TransactionState> describe(BrokerProcess node, List<String> ids) throws IOException {
    var request = new DescribeTransactionsRequestData().setTransactionalIds(ids);
    return new DescribeTransactionsResponseData(
            to(node).call(ApiKeys.DESCRIBE_TRANSACTIONS, DESCRIBE_VERSION, request),
            DESCRIBE_VERSION)
        .transactionStates();
  }

  private RawConnection to(BrokerProcess node) throws IOException {
    RawConnection connection = connections.get(node);
    if (connection == null) {
      throw new IOException("no connection to " + node.bootstrapServers());
    }
    return connection;
  }

  @Override
  public void close() throws IOException {
    for (RawConnection connection : connections.values()) {
      connection.close();
    }
  }
}
