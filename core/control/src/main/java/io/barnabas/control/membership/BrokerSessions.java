package io.barnabas.control.membership;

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
import io.barnabas.world.tasks.BackgroundTask;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Watches the heartbeats of all brokers on the active controller, and fences brokers that are
 * silent for too long. A broker whose connection has closed has a short time to connect again.
 * There are no sessions while this node is not active. When it becomes active, each broker gets a
 * full session. Thread-safe.
 */
public final class BrokerSessions implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(BrokerSessions.class);
  private static final long MILLISECOND_NANOS = 1_000_000;
  private static final long GRACE_NANOS = 150 * MILLISECOND_NANOS;

  private static final long LOOK_NANOS = 500 * MILLISECOND_NANOS;

  /** Shorter pauses of the process are common while it starts, and clients hardly notice them. */
  private static final long LONG_PAUSE_NANOS = 1_000 * MILLISECOND_NANOS;

  private static final long RETRY_NANOS = 100 * MILLISECOND_NANOS;

  private final World world;
  private final NodeIdentity self;
  private final Controller controller;
  private final long sessionNanos;
  private final long missedNanos;
  private final Monitor monitor;
  private final WorldThread thread;

  // Only the thread uses this. Its checks must not be delayed by buffered writes of other threads.
  private final PauseDetector standstill = new PauseDetector();

  // Under the monitor.
  private final Map<Integer, BrokerSession> sessions = new HashMap<>();
  private boolean active;
  private boolean closed;

  /**
   * Begins to watch.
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
    missedNanos = heartbeatIntervalMs * MILLISECOND_NANOS + GRACE_NANOS;
    monitor = world.threads().newMonitor();
    thread = world.threads().startPlatform("barnabas-broker-sessions", this::run);
    controller.onLeadership(this::led);
  }

  private void led(Leadership leadership) {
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
    unfenced.forEach(this::lookFor);
  }

  /**
   * Checks whether a broker stopped together with the previous active controller, such as in one
   * process. If its address refuses the connection, its session ends at once. Any other result says
   * nothing about the broker.
   */
  private void lookFor(MetadataRecord.BrokerImage broker) {
    Optional<InetSocketAddress> there = self.peerAddress(broker.endpoints());
    if (broker.id() != self.id() && there.isPresent()) {
      world
          .threads()
          .startVirtual("look-for-broker-" + broker.id(), () -> lookFor(broker, there.get()));
    }
  }

  private void lookFor(MetadataRecord.BrokerImage broker, InetSocketAddress there) {
    world.threads().sleep(GRACE_NANOS);
    if (!isSilent(broker)) {
      return;
    }
    try (var _ = world.network().connect(there, LOOK_NANOS)) {
      LOG.debug("Broker {} listens, but has sent no heartbeat yet", broker.id());
    } catch (ConnectException e) {
      isGone(broker);
    } catch (IOException e) {
      LOG.debug("Broker {} cannot be reached", broker.id(), e);
    }
  }

  private boolean isSilent(MetadataRecord.BrokerImage broker) {
    monitor.lock();
    try {
      BrokerSession session = sessions.get(broker.id());
      return session != null && session.epoch() == broker.epoch() && !session.isHeard();
    } finally {
      monitor.unlock();
    }
  }

  private void isGone(MetadataRecord.BrokerImage broker) {
    monitor.lock();
    try {
      BrokerSession session = sessions.get(broker.id());
      if (isSilent(broker)
          && session != null
          && session.endBy(world.clock().nanoTime(), Cause.Type.CONNECTION_REFUSED)) {
        monitor.signalAll();
      }
    } finally {
      monitor.unlock();
    }
  }

  /**
   * Notes a heartbeat of a broker.
   *
   * @param epoch the epoch of its registration, which must be the newest
   * @param connection the connection that the heartbeat came over; empty if the broker is this node
   */
  void heard(int broker, long epoch, OptionalLong connection) {
    long now = world.clock().nanoTime();
    monitor.lock();
    try {
      if (active) {
        BrokerSession session = sessions.get(broker);
        if (session == null || session.epoch() != epoch) {
          session = session(epoch, now);
          sessions.put(broker, session);
        }
        session.hear(connection, now);
        monitor.signalAll();
      }
    } finally {
      monitor.unlock();
    }
  }

  private BrokerSession session(long epoch, long now) {
    return new BrokerSession(epoch, now, sessionNanos);
  }

  /** Whether this incarnation of a broker has a session. */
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
   * Whether this incarnation of a broker has sent no heartbeat since this controller became active,
   * although it had the time to. For this node's own id no time is needed: only this process can
   * have its files and its address.
   */
  boolean isMissed(int broker, long epoch) {
    long now = world.clock().nanoTime();
    monitor.lock();
    try {
      BrokerSession session = sessions.get(broker);
      return session != null
          && session.epoch() == epoch
          && session.isSilentFor(broker == self.id() ? 0 : missedNanos, now);
    } finally {
      monitor.unlock();
    }
  }

  /** Ends the sessions of a broker's earlier registrations. */
  void replaced(int broker, long epoch) {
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

  /** Shortens the session of the broker that used this connection, if one did. */
  public void connectionGone(long connection) {
    long graceEnd = world.clock().nanoTime() + GRACE_NANOS;
    monitor.lock();
    try {
      for (BrokerSession session : sessions.values()) {
        if (session.isBy(connection) && session.endBy(graceEnd, Cause.Type.CONNECTION_LOST)) {
          monitor.signalAll();
        }
      }
    } finally {
      monitor.unlock();
    }
  }

  // --- the thread

  private void run() {
    while (true) {
      Map<Integer, BrokerSession> ended = nextEnded();
      if (ended.isEmpty()) {
        return;
      }
      fence(ended);
    }
  }

  /** Waits for sessions to end and returns them; none when this is closed. */
  private Map<Integer, BrokerSession> nextEnded() {
    monitor.lock();
    try {
      while (!closed) {
        long now = world.clock().nanoTime();
        Map<Integer, BrokerSession> ended = takeEnded(now);
        if (!ended.isEmpty()) {
          return ended;
        }
        awaitDeadline();
      }
      return Map.of();
    } finally {
      monitor.unlock();
    }
  }

  private Map<Integer, BrokerSession> takeEnded(long now) {
    Map<Integer, BrokerSession> ended = new HashMap<>();
    sessions.forEach(
        (broker, session) -> {
          if (session.hasEnded(now)) {
            ended.put(broker, session);
          }
        });
    sessions.keySet().removeAll(ended.keySet());
    return ended;
  }

  private static void log(long pauseNanos) {
    long millis = pauseNanos / MILLISECOND_NANOS;
    if (pauseNanos >= LONG_PAUSE_NANOS) {
      LOG.warn(
          "This process did not run for {} ms. Its machine is overloaded, short of memory, or was"
              + " suspended",
          millis);
    } else {
      LOG.debug("This process did not run for {} ms", millis);
    }
  }

  private void awaitDeadline() {
    OptionalLong earliest =
        sessions.values().stream().mapToLong(BrokerSession::deadlineNanos).min();
    if (earliest.isEmpty()) {
      monitor.await();
      return;
    }
    boolean _ =
        monitor.awaitUntil(standstill.lookBy(world.clock().nanoTime(), earliest.getAsLong()));
    long late = standstill.atLook(world.clock().nanoTime());
    if (late > 0) {
      // Heartbeats that arrived meanwhile are still unread.
      log(late);
      long again = world.clock().nanoTime() + GRACE_NANOS;
      sessions.values().forEach(session -> session.putOff(again));
    }
  }

  private void fence(Map<Integer, BrokerSession> ended) {
    List<Incarnation> brokers = new ArrayList<>();
    ended.forEach(
        (broker, session) -> brokers.add(new Incarnation(session.epoch(), session.cause(broker))));
    CompletableFuture<List<Integer>> _ =
        controller
            .submit(new FenceBrokers(brokers))
            .whenComplete(
                (_, failure) -> {
                  if (failure == null) {
                    world.tasks().of(BackgroundTask.FENCING).succeeded();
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
        world.tasks().of(BackgroundTask.FENCING).failed(String.valueOf(failure.getMessage()));
        ended.forEach(
            (broker, session) -> {
              if (session.endAgain(next)) {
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

  /** Stops watching. Returns when the thread has ended. */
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
