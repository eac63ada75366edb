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

  /** Returns the admin client that the user's requests share. The handler must not close it. */
  Admin admin();

  /**
   * Returns a shared admin client with long timeouts, as changes of many partitions need. It
   * therefore also waits long for an unresponsive node.
   */
  Admin adminWithLongTimeouts();

  /**
   * Returns the client for nodes' diagnostic reports that the user's requests share. The handler
   * must not close it.
   */
  Reports reports();

  /** A new copy of the settings for a producer, a consumer or a NodeClient of this user. */
  Properties clientProperties();

  /** The broker that the console asks first, under an id that no real node has. */
  Node anyBroker();

  /**
   * Returns a client that queries the console's first broker for that node's own view of the
   * cluster.
   */
  NodeProbe probe();

  /** The most heap that this request may hold at a time for records, fetched and found together. */
  long memoryBytes();

  /**
   * Returns the heap lease to which the schemas that this request parses are charged. It is
   * released when the request ends.
   */
  HeapLease schemaHeap();
}
