package io.barnabas.control.membership;

import io.barnabas.control.ControlDeclarations;
import io.barnabas.control.Controller;
import io.barnabas.metadata.Cause;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.cluster.FenceBrokers;
import io.barnabas.metadata.cluster.FenceBrokers.Incarnation;
import io.barnabas.quorum.Leadership;
import io.barnabas.world.Monitor;
import io.barnabas.world.World;
import io.barnabas.world.WorldThread;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the heartbeats of all brokers on the active controller, and fences brokers that are silent
 * for too long. Only proof that a broker's process has ended shortens its session, and pauses of
 * this node do not count as silence. There are no sessions while this node is not active; when it
 * becomes active, each unfenced broker gets a full session. Thread-safe.
 */
public final class BrokerSessions implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(BrokerSessions.class);
  private static final long MILLISECOND_NANOS = 1_000_000;

  /**
   * A pause of this process is logged if it lasts at least this long. Shorter pauses are common
   * during startup, and clients hardly notice them.
   */
  private static final long LONG_PAUSE_NANOS = 1_000 * MILLISECOND_NANOS;

  private static final long RETRY_NANOS = 100 * MILLISECOND_NANOS;

  /**
   * The delay between this controller's activation and the probe of a silent broker's port. By then
   * a running broker has usually sent a heartbeat, and is not probed.
   */
  private static final List<Integer> AFTER_ELECTION_MS = List.of(100);

  /**
   * The delays of the probes of a broker's port after its heartbeat connection has closed. There
   * are several, because an exiting process may close its port last, and its container's address
   * vanishes soon after.
   */
  private static final List<Integer> AFTER_DISCONNECT_MS = List.of(5, 20, 75);

  private final World world;
  private final NodeIdentity self;
  private final Controller controller;
  private final long sessionNanos;
  private final long missedNanos;
  private final Monitor monitor;
  private final WorldThread thread;

  // Only the session thread uses the pause detector. Its checks must not be delayed by buffered
  // writes of other threads.
  private final PauseDetector pauseDetector = new PauseDetector();

  // The monitor guards the following fields.
  private final Map<Integer, BrokerSession> sessions = new HashMap<>();
  private boolean active;
  private boolean closed;

  /**
   * Starts the thread that fences brokers whose sessions have ended.
   *
   * @param sessionTimeoutMs the time without a heartbeat after which a broker is fenced
   */
  public BrokerSessions(
      World world,
      NodeIdentity self,
      Controller controller,
      int sessionTimeoutMs,
      int heartbeatIntervalMs) {
    this.world = world;
    this.self = self;
    this.controller = controller;
    sessionNanos = sessionTimeoutMs * MILLISECOND_NANOS;
    missedNanos = heartbeatIntervalMs * MILLISECOND_NANOS + BrokerSession.GRACE_NANOS;
    monitor = world.threads().newMonitor();
    thread = world.threads().startPlatform("barnabas-broker-sessions", this::run);
    controller.onLeadership(this::onLeadershipChange);
  }

  private void onLeadershipChange(Leadership leadership) {
    ClusterImage image = controller.image();
    long now = world.clock().nanoTime();
    List<MetadataRecord.BrokerImage> unfenced = new ArrayList<>();
    monitor.lock();
    try {
      if (leadership.active() == active) {
        return;
      }
      active = leadership.active();
      sessions.clear();
      if (active) {
        for (MetadataRecord.BrokerImage broker : image.brokers().values()) {
          if (!broker.fenced()) {
            sessions.put(broker.id(), session(broker.epoch(), now));
            unfenced.add(broker);
          }
        }
        monitor.signalAll();
      }
    } finally {
      monitor.unlock();
    }
    // A broker may have stopped together with the previous active controller, for example if both
    // were one process.
    for (MetadataRecord.BrokerImage broker : unfenced) {
      self.peerAddress(broker.endpoints())
          .filter(_ -> broker.id() != self.id())
          .ifPresent(address ->
              probe(broker.id(), broker.epoch(), address, Cause.Type.CONNECTION_REFUSED));
    }
  }

  /**
   * Probes a broker's port in the background, and ends the broker's session early if the port
   * refuses connections and no heartbeat arrives.
   */
  private void probe(int broker, long epoch, InetSocketAddress address, Cause.Type cause) {
    long endNanos = world.clock().nanoTime() + BrokerSession.GRACE_NANOS;
    new PortProbe(world)
        .findRefusal(
            address,
            cause == Cause.Type.CONNECTION_LOST ? AFTER_DISCONNECT_MS : AFTER_ELECTION_MS,
            () -> monitor.locked(() -> sessionWithoutConnection(broker, epoch).isPresent()),
            () ->
                monitor.update(() ->
                    sessionWithoutConnection(broker, epoch)
                        .ifPresent(it -> it.endBy(endNanos, cause))));
  }

  /**
   * Returns the session of this broker registration if the broker has disconnected or has not sent
   * a heartbeat yet. The caller holds the monitor.
   */
  private Optional<BrokerSession> sessionWithoutConnection(int broker, long epoch) {
    return Optional.ofNullable(sessions.get(broker))
        .filter(session -> session.epoch() == epoch && session.isDisconnectedOrNeverConnected());
  }

  /**
   * Finds the address at which to probe a broker later, and stores it in the session. A dedicated
   * controller may not know the inter-broker listener, and a firewall may block it from any
   * listener, so it tests which endpoint accepts connections. The caller holds the monitor.
   */
  private void findAddress(MetadataRecord.BrokerImage broker, BrokerSession session) {
    self.peerAddress(broker.endpoints())
        .ifPresentOrElse(
            session::setProbeAddress,
            () ->
                new PortProbe(world)
                    .findAccepting(
                        broker.endpoints(),
                        address -> monitor.runLocked(() -> session.setProbeAddress(address))));
  }

  /**
   * Records a broker's heartbeat, which begins or renews its session. Does nothing while this
   * controller is not active.
   *
   * @param broker the broker's newest registration
   * @param connection the ID of the heartbeat's connection; empty if the broker is this node
   */
  void recordHeartbeat(MetadataRecord.BrokerImage broker, OptionalLong connection) {
    long now = world.clock().nanoTime();
    monitor.lock();
    try {
      if (active) {
        BrokerSession session = sessions.get(broker.id());
        if (session == null || session.epoch() != broker.epoch()) {
          session = session(broker.epoch(), now);
          sessions.put(broker.id(), session);
        }
        if (!session.hasReceivedHeartbeat() && connection.isPresent()) {
          findAddress(broker, session);
        }
        session.recordHeartbeat(connection, now);
        monitor.signalAll();
      }
    } finally {
      monitor.unlock();
    }
  }

  private BrokerSession session(long epoch, long now) {
    return new BrokerSession(epoch, now, sessionNanos);
  }

  /** Returns whether the broker registration with this epoch has a session. */
  boolean isAlive(int broker, long epoch) {
    monitor.lock();
    try {
      BrokerSession session = sessions.get(broker);
      return session != null && session.epoch() == epoch;
    } finally {
      monitor.unlock();
    }
  }

  /**
   * Returns whether the broker registration with this epoch has a session but seems to be gone: it
   * has disconnected, or has had time to send this controller a first heartbeat and has not. No
   * time is allowed for this node's own ID, because only this process can have its files and its
   * address.
   */
  boolean isPresumedGone(int broker, long epoch) {
    long now = world.clock().nanoTime();
    monitor.lock();
    try {
      BrokerSession session = sessions.get(broker);
      return session != null
          && session.epoch() == epoch
          && session.isPresumedGoneAfter(broker == self.id() ? 0 : missedNanos, now);
    } finally {
      monitor.unlock();
    }
  }

  /**
   * Returns the brokers with a session that have sent no heartbeat since this controller became
   * active.
   */
  Set<Integer> brokersWithoutHeartbeat() {
    return monitor.locked(() ->
        sessions.entrySet().stream()
            .filter(each -> !each.getValue().hasReceivedHeartbeat())
            .map(Map.Entry::getKey)
            .collect(Collectors.toSet()));
  }

  /**
   * Removes a broker's session if it belongs to a registration other than the one with this epoch.
   */
  void removeReplacedSession(int broker, long epoch) {
    monitor.lock();
    try {
      BrokerSession session = sessions.get(broker);
      if (session != null && session.epoch() != epoch) {
        sessions.remove(broker);
      }
    } finally {
      monitor.unlock();
    }
  }

  /**
   * Handles a closed connection. If it carried a broker's heartbeats, probes the broker's port to
   * find out whether its process has ended.
   */
  public void connectionGone(long connection) {
    monitor.runLocked(() ->
        sessions.forEach((broker, session) -> {
          if (session.disconnect(connection)) {
            session
                .address()
                .ifPresent(it -> probe(broker, session.epoch(), it, Cause.Type.CONNECTION_LOST));
          }
        }));
  }

  // --- the session thread

  private void run() {
    while (awaitNextCheck()) {
      if (monitor.locked(this::hasAnyEnded)) {
        // Virtual threads read the heartbeats, so let one run first. Any delay in scheduling it
        // counts as a pause of this node.
        world.threads().startVirtual("heartbeats-first", () -> {}).join();
      }
      long now = world.clock().nanoTime();
      long pauseNanos = pauseDetector.measurePauseNanos(now);
      Map<Integer, BrokerSession> ended =
          monitor.locked(() -> removeEndedSessions(pauseNanos, now));
      if (!ended.isEmpty()) {
        fence(ended);
      }
      if (pauseNanos >= LONG_PAUSE_NANOS) {
        LOG.warn(
            "This process did not run for {} ms. Its machine is overloaded, short of memory, or was"
                + " suspended",
            pauseNanos / MILLISECOND_NANOS);
      }
    }
  }

  /**
   * Blocks until a session may have ended, or the next check for a pause of this process is due.
   * Returns false once this object is closed.
   */
  private boolean awaitNextCheck() {
    monitor.lock();
    try {
      while (sessions.isEmpty() && !closed) {
        monitor.await();
      }
      sessions.values().stream()
          .mapToLong(BrokerSession::deadlineNanos)
          .min()
          .ifPresent(due ->
              monitor.awaitUntil(pauseDetector.planNextCheckNanos(world.clock().nanoTime(), due)));
      return !closed;
    } finally {
      monitor.unlock();
    }
  }

  private boolean hasAnyEnded() {
    long now = world.clock().nanoTime();
    return sessions.values().stream().anyMatch(session -> session.hasEnded(now));
  }

  private Map<Integer, BrokerSession> removeEndedSessions(long pauseNanos, long now) {
    if (pauseNanos > 0) {
      sessions.values().forEach(session -> session.extendForControllerPause(pauseNanos, now));
    }
    boolean mayBeOwnFault = areMostLate(now);
    Map<Integer, BrokerSession> ended = new HashMap<>();
    sessions.forEach((broker, session) -> {
      if (session.hasEnded(now) && !(mayBeOwnFault && session.isLate(now) && session.extend(now))) {
        ended.put(broker, session);
      }
    });
    sessions.keySet().removeAll(ended.keySet());
    return ended;
  }

  /**
   * Returns whether at least two brokers, and more than half of those on other nodes, are late with
   * their heartbeats. A fault of this controller is then more likely than faults of all of them.
   */
  private boolean areMostLate(long now) {
    long late = sessions.values().stream().filter(session -> session.isLate(now)).count();
    int others = sessions.size() - (sessions.containsKey(self.id()) ? 1 : 0);
    return late > 1 && 2 * late > others;
  }

  private void fence(Map<Integer, BrokerSession> ended) {
    List<Incarnation> brokers = new ArrayList<>();
    ended.forEach(
        (broker, session) -> brokers.add(new Incarnation(session.epoch(), session.cause(broker))));
    CompletableFuture<List<Integer>> _ =
        controller
            .submit(new FenceBrokers(brokers))
            .whenComplete((_, failure) -> {
              if (failure == null) {
                world.tasks().of(ControlDeclarations.FENCING).succeeded();
              } else {
                retryLater(ended, failure);
              }
            });
  }

  private void retryLater(Map<Integer, BrokerSession> ended, Throwable failure) {
    long next = world.clock().nanoTime() + RETRY_NANOS;
    monitor.lock();
    try {
      if (active) {
        world.tasks().of(ControlDeclarations.FENCING).failed(String.valueOf(failure.getMessage()));
        ended.forEach((broker, session) -> {
          if (session.scheduleFencingRetry(next)) {
            LOG.warn(
                "Broker {} is gone, but cannot be fenced, so it may still lead partitions;"
                    + " trying again: {}",
                broker,
                failure.getMessage());
          }
          sessions.putIfAbsent(broker, session);
        });
        monitor.signalAll();
      }
    } finally {
      monitor.unlock();
    }
  }

  /** Stops tracking sessions, and waits for the session thread to end. */
  @Override
  public void close() {
    monitor.lock();
    try {
      closed = true;
      active = false;
      sessions.clear();
      monitor.signalAll();
    } finally {
      monitor.unlock();
    }
    thread.join();
  }
}
