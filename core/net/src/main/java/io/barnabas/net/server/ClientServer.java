package io.barnabas.net.server;

import io.barnabas.net.Admission;
import io.barnabas.net.ApiHandler;
import io.barnabas.net.Client;
import io.barnabas.net.ConnectionLimits;
import io.barnabas.net.ConnectionRateLimits;
import io.barnabas.net.NetworkDeclarations;
import io.barnabas.net.clients.ClientTable;
import io.barnabas.net.memory.HeavyRequests;
import io.barnabas.net.memory.RequestMemory;
import io.barnabas.net.memory.SlabPool;
import io.barnabas.net.memory.WaitingMemory;
import io.barnabas.world.Connection;
import io.barnabas.world.Monitor;
import io.barnabas.world.RecentValues;
import io.barnabas.world.TokenBucket;
import io.barnabas.world.World;
import io.barnabas.world.WorldThread;
import java.io.Closeable;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.nio.channels.ClosedChannelException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Accepts client connections and serves their requests, each connection on its own threads. A
 * starting node creates it with {@link #startWithEarlyHandlers} to serve a few APIs, and calls
 * {@link #open} when it can serve all.
 */
public final class ClientServer implements Closeable {
  private static final Logger LOG = LoggerFactory.getLogger(ClientServer.class);
  private static final long MILLISECOND_NANOS = 1_000_000;

  /**
   * The pause after a failed accept: the cause, such as too few file handles, will not end at once.
   */
  private static final long ACCEPT_PAUSE_NANOS = 100 * MILLISECOND_NANOS;

  /**
   * The maximum time that closing the server waits for pending responses before it closes the
   * connections.
   */
  private static final long DRAIN_NANOS = 2_000 * MILLISECOND_NANOS;

  private static final long MAX_SWEEP_NANOS = 1_000 * MILLISECOND_NANOS;

  /** A spare buffer is freed if it was not needed between this many sweeps. */
  private static final int SWEEPS_PER_SPARE_CHECK = 10;

  private final World world;
  private final BoundListeners listeners;
  private final Map<BoundListeners.Bound, ListenerApis> serving = new LinkedHashMap<>();
  private final Monitor monitor;
  private final ServerResources shared;
  private final SlabPool pool;
  private final List<WorldThread> threads = new ArrayList<>();
  private final Map<ClientConnection, ConnectionTimeouts> connections = new LinkedHashMap<>();

  /** The recent number of closed connections, by listener name. Guarded by the monitor. */
  private final Map<String, RecentValues> ends = new HashMap<>();

  /**
   * The requests whose handlers were running at the last call of {@link #closeStuckConnections}.
   */
  private Map<ClientConnection, PendingCall> underWay = Map.of();

  private volatile Consumer<Client> onGone = client -> {};
  private final ConnectionSlots slots;
  private final ConnectionThrottle throttle;
  private long connectionsMade;
  private boolean closed;

  private ClientServer(
      World world,
      ConnectionLimits limits,
      BoundListeners listeners,
      ConnectionSlots slots,
      Admission admission,
      EarlyHandlers early) {
    this.world = world;
    this.listeners = listeners;
    this.slots = slots;
    throttle =
        new ConnectionThrottle(
            world, slots.interNodeListener(), listeners.controllerListenerNames());
    pool = new SlabPool(limits.maxQueuedRequestBytes());
    monitor = world.threads().newMonitor();
    shared =
        new ServerResources(
            world,
            limits,
            pool,
            new RequestMemory(world, pool, limits),
            new HeavyRequests(world),
            new WaitingMemory(
                world.heap().of(NetworkDeclarations.WAITING_CLIENTS),
                world.heap().of(NetworkDeclarations.QUEUED_REQUESTS),
                world.heap().of(NetworkDeclarations.QUEUED_WRITES)),
            new LongTokenChecks(world),
            new FailedAuthenticationDelay(world),
            new FailedHandshakes(world.clock()),
            slots,
            admission,
            new RequestCounters(world),
            new ClientTable(world.clock(), NetworkDeclarations.CLIENTS.bytes()),
            this::onConnectionEnded);
    ListenerApis.Early first =
        new ListenerApis.Early(
            new RequestDispatcher(early.always()),
            new RequestDispatcher(early.beforeAuthentication()));
    listeners.all().forEach(each -> serving.put(each, new ListenerApis(world, first, each.sasl())));
  }

  /**
   * Binds the ports and starts a server that serves all given APIs at once, without admission
   * checks.
   *
   * @param handlers one for each API, the same at all listeners
   * @throws BindException if an address is in use or does not belong to this machine; the message
   *     names it
   */
  public static ClientServer start(
      World world,
      ConnectionLimits limits,
      List<ListenerBinding> bindings,
      Map<ApiKeys, ? extends ApiHandler<?>> handlers)
      throws IOException {
    ConnectionSlots places =
        new ConnectionSlots(world, limits.maxConnections(), 0, Optional.empty());
    ClientServer server =
        new ClientServer(
            world,
            limits,
            BoundListeners.bind(world, bindings),
            places,
            Admission.UNLIMITED,
            EarlyHandlers.always(List.of()));
    server.open(name -> handlers, client -> {});
    server.startThreads();
    return server;
  }

  /**
   * Starts a server for a node that is still starting up. It serves only the APIs of the given
   * handlers. Other requests wait for {@link #open}, for a limited time.
   *
   * @param listeners the bound ports; closed with the server
   * @param ofNodes the name of the listener for other nodes
   * @param admission checks each request before its handler runs
   */
  public static ClientServer startWithEarlyHandlers(
      World world,
      ConnectionLimits limits,
      BoundListeners listeners,
      String ofNodes,
      Admission admission,
      EarlyHandlers handlers) {
    Optional<String> alone =
        Optional.of(ofNodes).filter(_ -> listeners.nonControllerListeners().size() > 1);
    ConnectionSlots places =
        new ConnectionSlots(world, limits.maxConnections(), ConnectionSlots.SPARE, alone);
    ClientServer server = new ClientServer(world, limits, listeners, places, admission, handlers);
    server.startThreads();
    return server;
  }

  /**
   * Installs the handlers of all APIs once the node has started, and lets the requests that waited
   * for them proceed.
   *
   * @param handlers supplies the handlers of a listener, by its name
   * @param gone called after each connection has ended; must not block
   */
  public void open(
      Function<String, Map<ApiKeys, ? extends ApiHandler<?>>> handlers, Consumer<Client> gone) {
    onGone = gone;
    serving.forEach(
        (bound, each) -> each.open(new RequestDispatcher(handlers.apply(bound.name()).values())));
  }

  /**
   * Wraps each request handler of one listener. Must be called after {@link #open}. The testkit
   * uses this to inject faults.
   */
  public void wrapHandlers(String listenerName, UnaryOperator<ApiHandler<ApiMessage>> wrapper) {
    serving.entrySet().stream()
        .filter(each -> each.getKey().name().equals(listenerName))
        .forEach(each -> each.getValue().decorateHandlers(wrapper));
  }

  private void startThreads() {
    serving.forEach((bound, each) ->
        threads.add(
            world
                .threads()
                .startVirtual("net-accept-" + bound.name(), () -> acceptConnections(bound, each))));
    threads.add(world.threads().startVirtual("net-sweep", this::runTimeoutChecks));
  }

  /** The bound addresses with their real ports, in the order of the bindings. */
  public List<InetSocketAddress> addresses() {
    return listeners.addresses();
  }

  /** Changes the limit of connections. Existing connections stay. */
  public void limitConnections(int most) {
    slots.setMaxConnections(most);
  }

  /** Changes how fast clients may open connections, and how many a listener or a host may have. */
  public void setConnectionRateLimits(ConnectionRateLimits limits) {
    throttle.setLimits(limits);
  }

  /**
   * Returns the token buckets that limit the rate of new connections, by listener name. The bucket
   * for all listeners together has the empty name.
   */
  public Map<String, TokenBucket> connectionRateBucketsByListener() {
    return throttle.bucketsByListener();
  }

  /**
   * Returns the token buckets that limit the rate of new connections, by IP address, for the hosts
   * that have such a limit.
   */
  public Map<String, TokenBucket> connectionRateBucketsByHost() {
    return throttle.bucketsByHost();
  }

  public int connectionCount() {
    return monitor.locked(connections::size);
  }

  /** The number of open connections of each listener, by its name. */
  public Map<String, Integer> connectionsByListener() {
    Map<String, Integer> counts = new TreeMap<>();
    listeners.nonControllerListeners().forEach(each -> counts.put(each.name(), 0));
    open().forEach(each -> counts.merge(each.client().listenerName(), 1, Integer::sum));
    return counts;
  }

  /** Returns the table of this node's clients of the last hour, with their activity. */
  public ClientTable clientTable() {
    return shared.clients();
  }

  public List<Client> clients() {
    return open().stream().map(ClientConnection::client).toList();
  }

  /**
   * Returns how many connections of the listener are closed per second, averaged over the last ten
   * seconds.
   */
  public double closedConnectionsPerSecond(String listenerName) {
    monitor.lock();
    try {
      RecentValues recent = ends.get(listenerName);
      return recent == null ? 0 : recent.perSecond(world.clock().nanoTime());
    } finally {
      monitor.unlock();
    }
  }

  /** The number of responses that are ready and wait for their turn, in all connections. */
  public int waitingResponses() {
    return open().stream().mapToInt(ClientConnection::waitingResponses).sum();
  }

  /**
   * Returns the number of requests of an API whose handlers have not responded yet, such as fetches
   * that wait for records.
   */
  public int openRequests(ApiKeys api) {
    return open().stream().mapToInt(each -> each.openRequests(api)).sum();
  }

  public long usedBufferBytes() {
    return pool.usedBytes();
  }

  // --- accepting

  private void acceptConnections(BoundListeners.Bound bound, ListenerApis serving) {
    var status = world.tasks().of(NetworkDeclarations.ACCEPTING);
    boolean failing = false;
    while (!isClosed()) {
      try {
        Connection connection = bound.listener().accept();
        status.succeeded(bound.name());
        failing = false;
        throttle.awaitTurn(bound.name());
        admit(bound.name(), serving, connection);
      } catch (ClosedChannelException e) {
        return;
      } catch (IOException e) {
        if (!failing) {
          LOG.warn(
              "The listener {} cannot accept connections at the moment: {}. It keeps trying.",
              bound.name(),
              e.getMessage());
        }
        status.failed(bound.name(), String.valueOf(e.getMessage()));
        failing = true;
        world.threads().sleep(ACCEPT_PAUSE_NANOS);
      }
    }
  }

  private boolean isClosed() {
    return monitor.locked(() -> closed);
  }

  private void admit(String listenerName, ListenerApis serving, Connection connection) {
    ClientConnection added = null;
    try {
      added = add(listenerName, serving, connection);
      if (added != null) {
        added.start(throttle.registerConnection(listenerName, added.client().host()));
        slots.surplusConnections().forEach(ClientConnection::endAsSurplus);
      }
    } catch (RuntimeException e) {
      LOG.error("A defect: a connection to the listener {} cannot be served.", listenerName, e);
      if (added != null) {
        onConnectionEnded(added);
        added = null;
      }
    } finally {
      if (added == null) {
        connection.close();
      }
    }
  }

  private @Nullable ClientConnection add(
      String listenerName, ListenerApis serving, Connection connection) {
    monitor.lock();
    try {
      if (closed) {
        return null;
      }
      Client client =
          new Client(
              connectionsMade++,
              listenerName,
              connection.localAddress(),
              connection.remoteAddress());
      ClientConnection added = new ClientConnection(shared, serving, client, connection);
      if (!slots.tryAcquireSlot(added)) {
        return null;
      }
      long maxIdleNanos = saturatedNanos(shared.limits().maxIdleMs());
      connections.put(added, new ConnectionTimeouts(added, maxIdleNanos, world.clock().nanoTime()));
      return added;
    } finally {
      monitor.unlock();
    }
  }

  private void onConnectionEnded(ClientConnection connection) {
    ConnectionTimeouts watch;
    monitor.lock();
    try {
      watch = connections.remove(connection);
      if (watch != null) {
        slots.releaseSlot(connection);
        long now = world.clock().nanoTime();
        ends.computeIfAbsent(connection.client().listenerName(), _ -> new RecentValues(now))
            .add(now, 1);
      }
      if (closed && connections.isEmpty()) {
        monitor.signalAll();
      }
    } finally {
      monitor.unlock();
    }
    if (watch != null) {
      throttle.unregisterConnection(connection.client().listenerName(), connection.client().host());
      onGone.accept(connection.client());
    }
  }

  // --- idle connections

  private void runTimeoutChecks() {
    long idleNanos = saturatedNanos(shared.limits().maxIdleMs());
    long periodNanos = Math.clamp(idleNanos / 4, MILLISECOND_NANOS, MAX_SWEEP_NANOS);
    for (long sweeps = 1; awaitNextSweep(world.clock().nanoTime() + periodNanos); sweeps++) {
      if (sweeps % SWEEPS_PER_SPARE_CHECK == 0) {
        pool.freeUnneededSpares();
      }
      boolean memoryScarce = shared.memory().hasWaitingRequests();
      boolean placesScarce = shared.memory().hasWaitingUnauthenticatedRequests();
      for (ConnectionTimeouts watch : connectionTimeouts()) {
        watch.closeIfTimedOut(world.clock().nanoTime(), memoryScarce, placesScarce);
      }
    }
  }

  private boolean awaitNextSweep(long deadlineNanos) {
    monitor.lock();
    try {
      boolean waiting = true;
      while (!closed && waiting) {
        waiting = monitor.awaitUntil(deadlineNanos);
      }
      return !closed;
    } finally {
      monitor.unlock();
    }
  }

  private List<ConnectionTimeouts> connectionTimeouts() {
    return monitor.locked(() -> List.copyOf(connections.values()));
  }

  private static long saturatedNanos(long millis) {
    return TimeUnit.MILLISECONDS.toNanos(millis);
  }

  // --- stuck requests

  /**
   * Closes each connection whose handler is still running the same request as at the previous call,
   * so that its client can try another node. The handler itself continues. Only one thread at a
   * time may call this; it never waits.
   *
   * @param which selects the requests to check; must not change them
   * @param reason the reason for the log
   */
  public void closeStuckConnections(Predicate<ApiMessage> which, String reason) {
    Map<ClientConnection, PendingCall> now = new HashMap<>();
    for (ClientConnection connection : open()) {
      RequestDispatcher.Incoming incoming = connection.runningRequest();
      if (incoming != null && which.test(incoming.request())) {
        now.put(connection, incoming.call());
        if (incoming.call().equals(underWay.get(connection))) {
          connection.end(reason);
        }
      }
    }
    underWay = now;
  }

  /**
   * Clears the running requests that {@link #closeStuckConnections} recorded, so that its next call
   * closes no connection.
   */
  public void resetStuckDetection() {
    underWay = Map.of();
  }

  // --- closing

  /**
   * Accepts no more connections, gives unfinished responses a short time, and ends all connections.
   * Returns when all threads have ended. Safe to repeat.
   */
  @Override
  public void close() {
    listeners.close();
    serving.values().forEach(ListenerApis::close);
    throttle.close();
    if (setClosed()) {
      open().forEach(ClientConnection::drain);
      awaitConnectionsEnded(world.clock().nanoTime() + DRAIN_NANOS);
      open().forEach(ClientConnection::end);
      awaitAllConnectionsEnded();
      threads.forEach(WorldThread::join);
      pool.close();
    }
  }

  private boolean setClosed() {
    monitor.lock();
    try {
      boolean first = !closed;
      closed = true;
      monitor.signalAll();
      return first;
    } finally {
      monitor.unlock();
    }
  }

  private List<ClientConnection> open() {
    return monitor.locked(() -> List.copyOf(connections.keySet()));
  }

  private void awaitConnectionsEnded(long deadlineNanos) {
    monitor.lock();
    try {
      boolean waiting = true;
      while (!connections.isEmpty() && waiting) {
        waiting = monitor.awaitUntil(deadlineNanos);
      }
    } finally {
      monitor.unlock();
    }
  }

  private void awaitAllConnectionsEnded() {
    monitor.lock();
    try {
      while (!connections.isEmpty()) {
        monitor.await();
      }
    } finally {
      monitor.unlock();
    }
  }
}
