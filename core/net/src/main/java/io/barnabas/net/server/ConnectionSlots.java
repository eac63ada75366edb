package io.barnabas.net.server;

import io.barnabas.net.NetworkDeclarations;
import io.barnabas.world.Monitor;
import io.barnabas.world.World;
import io.barnabas.world.heap.HeapAllowance;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.FetchRequest;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Enforces the connection limit. Some spare slots beyond the limit let other nodes and an
 * administrator connect to a full node, for example to raise the limit. A connection in a spare
 * slot may not produce or consume. As in Kafka, the listener for other nodes is exempt from that
 * restriction, if clients have a listener of their own.
 *
 * <p>One user gets at most half of the last tenth of the heap for connections. While only that
 * tenth is left, a new connection starts in a spare slot, until a request shows its user.
 * Thread-safe.
 */
final class ConnectionSlots {
  private static final Logger LOG = LoggerFactory.getLogger(ConnectionSlots.class);

  /**
   * The number of connections allowed beyond the limit. It is enough for about ten nodes that
   * connect at once, and small compared to the open files of the logs.
   */
  static final int SPARE = 200;

  /**
   * The APIs that applications need to produce and consume. Connections beyond the connection limit
   * may not use them.
   */
  private static final Set<ApiKeys> APPLICATION_APIS =
      EnumSet.of(
          ApiKeys.PRODUCE,
          ApiKeys.INIT_PRODUCER_ID,
          ApiKeys.JOIN_GROUP,
          ApiKeys.CONSUMER_GROUP_HEARTBEAT,
          ApiKeys.STREAMS_GROUP_HEARTBEAT);

  private static final int SCARCE_PARTS = 10;

  private final Monitor monitor;
  private final HeapAllowance heap;
  private final int maxSpareSlots;
  private final Optional<String> interNodeListener;
  private int maxConnections;
  private int taken;
  private boolean full;

  /** The connections in spare slots beyond the connection limit, the least recently used first. */
  private final Set<ClientConnection> spare = new LinkedHashSet<>();

  /**
   * The user of each connection whose heap came from the last tenth of the heap for connections.
   */
  private final Map<ClientConnection, String> scarce = new HashMap<>();

  private final Map<String, Long> scarceBytesByUser = new HashMap<>();

  /**
   * Creates the slots, all of them free.
   *
   * @param maxConnections the connection limit, without the spare slots
   * @param interNodeListener the listener that only other nodes use, if there is one
   */
  ConnectionSlots(
      World world, int maxConnections, int maxSpareSlots, Optional<String> interNodeListener) {
    monitor = world.threads().newMonitor();
    heap = world.heap().of(NetworkDeclarations.CONNECTIONS);
    this.maxConnections = maxConnections;
    this.maxSpareSlots = maxSpareSlots;
    this.interNodeListener = interNodeListener;
  }

  /** The listener that only other nodes use, if there is one. */
  Optional<String> interNodeListener() {
    return interNodeListener;
  }

  /** Changes the connection limit. Existing connections stay open, even if they exceed it. */
  void setMaxConnections(int connections) {
    monitor.lock();
    try {
      maxConnections = connections;
      full = false;
    } finally {
      monitor.unlock();
    }
  }

  /**
   * Assigns a slot to a new connection, or a spare slot if the limit is reached. Returns false if
   * the connection must be closed.
   */
  boolean tryAcquireSlot(ClientConnection connection) {
    monitor.lock();
    try {
      if (tryAcquireOrdinarySlot(connection, maxSpareSlots == 0)) {
        return true;
      }
      if (taken >= maxConnections || spare.size() >= maxSpareSlots) {
        recordLimitReached();
      }
      connection.setSpare(true);
      return maxSpareSlots > 0 && spare.add(connection);
    } finally {
      monitor.unlock();
    }
  }

  private void recordLimitReached() {
    if (taken < maxConnections) {
      heap.recordRefusal();
    }
    if (!full) {
      LOG.warn(
          "There are {} connections, the most that max.connections, half of the process's limit"
              + " of open files and the heap allow. Further clients can neither produce nor"
              + " consume.",
          taken);
    }
    full = true;
  }

  private boolean tryAcquireOrdinarySlot(ClientConnection connection, boolean isUserKnown) {
    long bytes = connection.heapBytes();
    long scarceBytes = heap.limitBytes() / SCARCE_PARTS;
    if (taken >= maxConnections || bytes > heap.freeBytes()) {
      return false;
    }
    if (heap.freeBytes() - bytes < scarceBytes) {
      String user = connection.client().heapLimitKey();
      if (!isUserKnown || scarceBytesByUser.getOrDefault(user, 0L) + bytes > scarceBytes / 2) {
        return false;
      }
      scarce.put(connection, user);
      scarceBytesByUser.merge(user, bytes, Long::sum);
    }
    heap.add(bytes);
    taken++;
    return true;
  }

  /**
   * Returns the least recently used connections that exceed the number of spare slots. The caller
   * must close them.
   */
  List<ClientConnection> surplusConnections() {
    return monitor.locked(
        () -> spare.stream().limit(Math.max(0, spare.size() - maxSpareSlots)).toList());
  }

  /**
   * Returns whether a connection in a spare slot beyond the connection limit may send this request.
   * Moves the connection to an ordinary slot if one is free.
   */
  boolean allowsRequestInSpareSlot(ClientConnection connection, ApiMessage request) {
    monitor.lock();
    try {
      boolean known = spare.remove(connection);
      if (known && tryAcquireOrdinarySlot(connection, connection.isAuthenticated())) {
        connection.setSpare(false);
        return true;
      }
      boolean isServed =
          known
              && spare.add(connection)
              && (interNodeListener.filter(connection.client().listenerName()::equals).isPresent()
                  || !isApplicationRequest(request));
      if (!isServed) {
        recordLimitReached();
      }
      return isServed;
    } finally {
      monitor.unlock();
    }
  }

  private static boolean isApplicationRequest(ApiMessage request) {
    return request instanceof FetchRequestData fetch
        ? !FetchRequest.isValidBrokerId(FetchRequest.replicaId(fetch))
        : APPLICATION_APIS.contains(ApiKeys.forId(request.apiKey()));
  }

  void releaseSlot(ClientConnection connection) {
    monitor.lock();
    try {
      if (!spare.remove(connection)) {
        long bytes = connection.heapBytes();
        taken--;
        heap.add(-bytes);
        full = false;
        String user = scarce.remove(connection);
        if (user != null) {
          scarceBytesByUser.computeIfPresent(user, (_, sum) -> sum == bytes ? null : sum - bytes);
        }
      }
    } finally {
      monitor.unlock();
    }
  }
}
