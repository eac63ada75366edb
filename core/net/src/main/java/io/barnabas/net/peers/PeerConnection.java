package io.barnabas.net.peers;

import io.barnabas.world.Clock;
import io.barnabas.world.Connection;
import io.barnabas.world.Monitor;
import io.barnabas.world.World;
import io.barnabas.world.WorldThread;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/**
 * One connection to a peer, with its requests. One thread opens it, asks for the versions that the
 * peer serves, and writes requests. Another thread reads replies. Any error ends the connection and
 * fails all waiting requests. A late reply does not, as long as others arrive: it is read and
 * dropped.
 */
final class PeerConnection {
  private static final int REPLY_HEAD_BYTES = 2 * Integer.BYTES;

  /**
   * The most bytes of a reply that are read in one call. The JDK reads into a heap buffer through
   * native memory of the same size, and keeps that memory.
   */
  private static final int MAX_READ_BYTES = 256 * 1024;

  private final World world;
  private final InetSocketAddress address;
  private final String peer;
  private final PeerLimits limits;
  private final ConnectTimeouts timeouts;
  private final Monitor monitor;
  private final CompletableFuture<PeerVersions> versions = new CompletableFuture<>();

  // Under the monitor.
  private final Deque<PeerExchange> queued = new ArrayDeque<>();
  private final Deque<PeerExchange> inFlight = new ArrayDeque<>();
  private @Nullable Connection connection;
  private @Nullable IOException ended;
  private @Nullable WorldThread writer;
  private long idleSinceNanos;
  private long lastReplyNanos;
  private int lastCorrelationId;

  PeerConnection(
      World world, InetSocketAddress address, PeerLimits limits, ConnectTimeouts timeouts) {
    this.timeouts = timeouts;
    this.world = world;
    this.address = address;
    this.peer = address.getHostString() + ":" + address.getPort();
    this.limits = limits;
    monitor = world.threads().newMonitor();
    idleSinceNanos = world.clock().nanoTime();
    lastReplyNanos = idleSinceNanos;
  }

  /**
   * Starts the thread that opens the connection and writes its requests.
   *
   * @param onEnd called once by that thread after the connection has ended
   */
  void start(String name, Runnable onEnd) {
    WorldThread started =
        world
            .threads()
            .startVirtual(
                name,
                () -> {
                  run(name);
                  onEnd.run();
                });
    monitor.lock();
    try {
      writer = started;
    } finally {
      monitor.unlock();
    }
  }

  /**
   * Queues a request, or fails it at once if too many are pending. Returns false if this connection
   * has ended or accepts no new requests, so that the caller must open another.
   */
  boolean offer(PeerExchange exchange, int timeoutMs) {
    monitor.lock();
    try {
      if (ended != null
          || AuthenticatedConnection.isSessionExpiring(connection, world.clock().nanoTime())
          || (limits.replacesLate() && hasLateReply())) {
        return false;
      }
      if (queued.size() + inFlight.size() >= limits.maxInFlight()) {
        exchange
            .reply()
            .completeExceptionally(
                new NotSentException("Too many requests to %s wait".formatted(peer)));
        return true;
      }
      exchange.setCorrelationId(++lastCorrelationId);
      queued.add(exchange);
      exchange.setTimer(
          world
              .clock()
              .schedule(
                  TimeUnit.MILLISECONDS.toNanos(timeoutMs),
                  () -> timeOutRequest(exchange, timeoutMs)));
      monitor.signalAll();
      return true;
    } finally {
      monitor.unlock();
    }
  }

  /**
   * Returns whether a sent request has timed out and its response is still outstanding. The caller
   * holds the monitor.
   */
  private boolean hasLateReply() {
    return inFlight.stream().anyMatch(each -> each.reply().isDone());
  }

  /**
   * Returns a future of the API versions that the peer supports, or empty if the connection has
   * ended.
   */
  Optional<CompletableFuture<PeerVersions>> versions() {
    monitor.lock();
    try {
      return ended == null ? Optional.of(versions.copy()) : Optional.empty();
    } finally {
      monitor.unlock();
    }
  }

  private void timeOutRequest(PeerExchange exchange, int timeoutMs) {
    String what = "%s: no response to %s within %s ms".formatted(peer, exchange, timeoutMs);
    boolean neverSent;
    boolean waits;
    monitor.lock();
    try {
      neverSent = queued.remove(exchange);
      waits = inFlight.contains(exchange);
    } finally {
      monitor.unlock();
    }
    if (neverSent) {
      exchange.reply().completeExceptionally(new NotSentException(what));
    } else if (waits) {
      exchange.reply().completeExceptionally(new IOException(what));
      endIfSilent(exchange);
    }
  }

  /**
   * Closes the connection if no response at all has arrived within the silence limit. Otherwise
   * schedules another check, for as long as the timed-out request has no response.
   */
  private void endIfSilent(PeerExchange late) {
    long silentNanos;
    long leftNanos;
    monitor.lock();
    try {
      if (!inFlight.contains(late)) {
        return;
      }
      silentNanos = world.clock().nanoTime() - Math.max(late.sentNanos(), lastReplyNanos);
      leftNanos = TimeUnit.MILLISECONDS.toNanos(limits.maxSilenceMs()) - silentNanos;
      if (leftNanos > 0) {
        late.setTimer(world.clock().schedule(leftNanos, () -> endIfSilent(late)));
      }
    } finally {
      monitor.unlock();
    }
    if (leftNanos <= 0) {
      long silentMs = TimeUnit.NANOSECONDS.toMillis(silentNanos);
      end(new IOException("%s: no response at all for %s ms".formatted(peer, silentMs)));
    }
  }

  /** Ends the connection and waits until its threads have ended. */
  void close() {
    end(new IOException("%s: the connection is closed".formatted(peer)));
    WorldThread running;
    monitor.lock();
    try {
      running = writer;
    } finally {
      monitor.unlock();
    }
    if (running != null) {
      running.join();
    }
  }

  private void end(IOException cause) {
    Connection open;
    monitor.lock();
    try {
      if (ended == null) {
        ended = cause;
      }
      open = connection;
      monitor.signalAll();
    } finally {
      monitor.unlock();
    }
    if (open != null) {
      open.close();
    }
  }

  // --- the writing thread

  private void run(String name) {
    try (Connection open = timeouts.connect(address)) {
      registerOpenedConnection(open);
      PeerVersions served = requestApiVersions(open, name);
      versions.complete(served);
      WorldThread reader =
          world.threads().startVirtual(name + "-replies", () -> readResponses(open));
      try {
        for (PeerExchange next = awaitNextRequest(); next != null; next = awaitNextRequest()) {
          if (adaptVersionOrFail(next, served)) {
            open.write(next.frame());
          }
        }
      } catch (IOException e) {
        end(withPeerAddress(e));
      }
      end(new IOException("%s: the connection has ended".formatted(peer)));
      reader.join();
    } catch (IOException e) {
      end(withPeerAddress(e));
    }
    failAll();
  }

  /**
   * Requests the peer's supported API versions, within the connect timeout. Every new connection
   * does this, because the peer may have restarted with another release.
   */
  private PeerVersions requestApiVersions(Connection open, String name) throws IOException {
    Clock.Timer timer =
        world
            .clock()
            .schedule(
                TimeUnit.MILLISECONDS.toNanos(limits.connectTimeoutMs()),
                () -> end(new IOException("%s: no response in time".formatted(peer))));
    try {
      return PeerVersions.requestFromPeer(open, name);
    } finally {
      timer.cancel();
    }
  }

  private void registerOpenedConnection(Connection open) {
    boolean tooLate;
    monitor.lock();
    try {
      connection = open;
      tooLate = ended != null;
      idleSinceNanos = world.clock().nanoTime();
    } finally {
      monitor.unlock();
    }
    if (tooLate) {
      open.close();
    }
  }

  /**
   * Blocks until a request is queued, marks it as in flight and returns it. Returns null when the
   * connection has ended or was idle for too long.
   */
  private @Nullable PeerExchange awaitNextRequest() {
    monitor.lock();
    try {
      while (ended == null) {
        PeerExchange next = queued.poll();
        if (next != null) {
          next.setSentNanos(world.clock().nanoTime());
          inFlight.add(next);
          return next;
        }
        if (!inFlight.isEmpty()) {
          monitor.await();
        } else if (!monitor.awaitUntil(
                idleSinceNanos + TimeUnit.MILLISECONDS.toNanos(limits.maxIdleMs()))
            && queued.isEmpty()) {
          ended = new IOException("%s: the connection was idle".formatted(peer));
        }
      }
      return null;
    } finally {
      monitor.unlock();
    }
  }

  /**
   * Converts the request to a version that the peer supports, and returns true. If there is no such
   * version, fails the request as not sent and returns false.
   */
  private boolean adaptVersionOrFail(PeerExchange exchange, PeerVersions served) {
    try {
      exchange.adaptToPeerVersions(served);
      return true;
    } catch (UnsupportedVersionException e) {
      monitor.lock();
      try {
        inFlight.remove(exchange);
      } finally {
        monitor.unlock();
      }
      exchange.cancelTimer();
      exchange
          .reply()
          .completeExceptionally(new NotSentException("%s: %s".formatted(peer, e.getMessage())));
      return false;
    }
  }

  private void failAll() {
    List<PeerExchange> sent;
    List<PeerExchange> notSent;
    IOException cause;
    monitor.lock();
    try {
      sent = new ArrayList<>(inFlight);
      notSent = new ArrayList<>(queued);
      inFlight.clear();
      queued.clear();
      cause = ended == null ? new IOException(peer) : ended;
    } finally {
      monitor.unlock();
    }
    sent.forEach(PeerExchange::cancelTimer);
    notSent.forEach(PeerExchange::cancelTimer);
    sent.forEach(exchange -> exchange.reply().completeExceptionally(cause));
    NotSentException neverSent = new NotSentException(cause);
    versions.completeExceptionally(neverSent);
    notSent.forEach(exchange -> exchange.reply().completeExceptionally(neverSent));
  }

  private IOException withPeerAddress(IOException cause) {
    String why = cause.getMessage() == null ? cause.toString() : cause.getMessage();
    return new IOException("%s: %s".formatted(peer, why), cause);
  }

  // --- the reading thread

  private void readResponses(Connection open) {
    try {
      ByteBuffer head = ByteBuffer.allocateDirect(REPLY_HEAD_BYTES);
      while (true) {
        Connection.fill(open, head.clear());
        receive(open, head.getInt(), head.getInt());
      }
    } catch (IOException e) {
      end(withPeerAddress(e));
    } catch (RuntimeException | OutOfMemoryError e) {
      end(new IOException("%s: a response that cannot be read: %s".formatted(peer, e), e));
    }
  }

  private void receive(Connection open, int length, int correlationId) throws IOException {
    PeerExchange exchange = oldestInFlight();
    if (exchange == null || !exchange.hasCorrelationId(correlationId)) {
      throw new IOException("a response to no request, or not to the oldest");
    }
    int rest = length - Integer.BYTES;
    if (rest < 0 || length > limits.maxReplyBytes()) {
      throw new IOException(
          "a response to %s of %s bytes; at most %s are taken"
              .formatted(exchange, length, limits.maxReplyBytes()));
    }
    ByteBuffer bytes = ByteBuffer.allocate(rest);
    for (int at = 0; at < rest; at += MAX_READ_BYTES) {
      Connection.fill(open, bytes.slice(at, Math.min(MAX_READ_BYTES, rest - at)));
    }
    ApiMessage message = exchange.parseResponse(bytes);
    recordResponse(exchange);
    exchange.reply().complete(message);
  }

  private @Nullable PeerExchange oldestInFlight() {
    monitor.lock();
    try {
      return inFlight.peek();
    } finally {
      monitor.unlock();
    }
  }

  private void recordResponse(PeerExchange exchange) {
    monitor.lock();
    try {
      inFlight.remove(exchange);
      idleSinceNanos = world.clock().nanoTime();
      lastReplyNanos = idleSinceNanos;
      monitor.signalAll();
    } finally {
      monitor.unlock();
    }
    exchange.cancelTimer();
  }
}
