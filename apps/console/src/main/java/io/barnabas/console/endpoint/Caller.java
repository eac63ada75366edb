package io.barnabas.console.endpoint;

import io.barnabas.admin.client.Reports;
import io.barnabas.admin.cluster.NodeProbe;
import io.barnabas.world.World;
import io.barnabas.world.heap.HeapLease;
import java.util.Optional;
import java.util.Properties;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.Node;

/**
 * The user of one request, and Kafka clients with that user's credentials. For the request's
 * thread. A handler closes only the clients that it makes itself.
 */
public interface Caller {
  /** The name of the signed-in user; empty if the cluster has no authentication. */
  Optional<String> user();

  World world();

  /** Shared by the user's requests. */
  Admin admin();

  /**
   * Shared too. Waits long for a response, which a change of many partitions needs, and so also for
   * a silent node.
   */
  Admin patientAdmin();

  /** Shared by the user's requests. */
  Reports reports();

  /** A new copy of the settings for a producer, a consumer or a NodeClient of this user. */
  Properties clientProperties();

  /** The broker that the console asks first, under an id that no real node has. */
  Node anyBroker();

  /** Asks that broker for its own view of the cluster. */
  NodeProbe probe();

  /** The most heap that this request may hold at a time for records, fetched and found together. */
  long memoryBytes();

  /** Counts the schemas that this request parses, until it ends. */
  HeapLease schemaHeap();
}
