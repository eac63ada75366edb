package io.barnabas.net.server;

import io.barnabas.net.Client;
import io.barnabas.net.ClientSoftware;
import io.barnabas.net.ErrorResponses;
import io.barnabas.net.MalformedRequestException;
import io.barnabas.net.NodeConnection;
import io.barnabas.net.clients.ConnectionTracker;
import io.barnabas.net.memory.HeavyRequests;
import io.barnabas.net.memory.NoMemoryException;
import io.barnabas.net.memory.WaitingMemory;
import io.barnabas.net.tls.TlsConnection;
import io.barnabas.net.tls.TlsException;
import io.barnabas.reports.clients.FailedConnection.Cause;
import io.barnabas.world.Connection;
import io.barnabas.world.concurrent.Defects;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One client's connection. Its reading thread carries out the requests in order and writes the
 * responses that are ready at once. Its writing thread, which starts with the first response that
 * is not ready, writes the others. Thread-safe.
 */
final class ClientConnection {
  /**
   * The logger has a fixed name that differs from the class's package, because operators configure
   * it by that name.
   */
  private static final Logger LOG = LoggerFactory.getLogger("io.barnabas.net.ClientConnection");

  private static final String NODE_IS_FULL =
      "the node has as many connections as max.connections, its limit of open files and its heap"
          + " allow";

  /**
   * The measured heap of one connection without TLS, including its threads and a waiting fetch. Its
   * buffers are outside the heap.
   */
  private static final int PLAIN_HEAP_BYTES = 12 << 10;

  private static final int TLS_HEAP_BYTES = 20 << 10;

  private final ServerResources shared;
  private final ListenerApis serving;
  private final Connection connection;
  private final FrameReader frames;
  private final ResponseWriter writer;
  private final ResponseQueue responses;
  private final ReadPauses holds;
  private final ProduceBurst burst;
  private final WaitingMemory.Account memory;
  private final ConnectionTracker tracker;

  /** The connection's SASL state, or null if the listener does not use SASL. */
  private final @Nullable Authentication authentication;

  private final AtomicInteger threads = new AtomicInteger();
  private volatile Session session;
  private volatile boolean draining;

  /** The request whose handler is running on the reading thread, or null if none is. */
  private volatile RequestDispatcher.@Nullable Incoming underWay;

  /**
   * Whether this connection was accepted beyond the connection limit, in a spare slot. It may then
   * send only the requests that {@link ConnectionSlots#serves} allows.
   */
  private volatile boolean spare;

  /** Whether the reading thread handles a request or has an unsent response. */
  private volatile boolean busy;

  ClientConnection(
      ServerResources shared, ListenerApis serving, Client client, Connection connection) {
    this.shared = shared;
    this.serving = serving;
    this.connection = connection;
    writer = new ResponseWriter(connection, shared.pool());
    responses = new ResponseQueue(shared.world().threads().newMonitor(), writer, new Responding());
    holds = new ReadPauses(shared.world());
    burst = new ProduceBurst(shared.world().clock(), responses, holds, this::tell);
    memory = shared.waiting().open(() -> end("it has waited longest, and the heap is scarce"));
    tracker = shared.clients().track();
    authentication = serving.newAuthentication(shared, this::credentialsRefused).orElse(null);
    session = new Session(client, responses, holds, burst, shared.admission(), shared.counters());
    frames =
        new FrameReader(
            connection,
            shared.memory(),
            shared.limits().maxRequestBytes(),
            this::beforeWaiting,
            responses::isEnded);
    if (authentication != null) {
      frames.expect(false, authentication.maxTokenBytes(), false);
    }
  }

  // --- the server's threads

  /**
   * Starts the reading thread. It first waits out any delay that the connection throttle imposed,
   * and then reads requests or closes the connection if the throttle rejected it.
   */
  void start(ConnectionThrottle.Entry entry) {
    start(
        "net-read-",
        () -> {
          if (entry.waitNanos() > 0) {
            holds.forNanos(entry.waitNanos());
            holds.await();
          }
          entry.refusal().ifPresentOrElse(this::refuse, this::readRequests);
        });
  }

  private void refuse(String why) {
    tracker.failed(client(), Cause.CONNECTION_LIMIT, why);
    shared.failedHandshakes().line(client(), why).ifPresent(LOG::info);
    end();
  }

  private void start(String name, Runnable body) {
    threads.incrementAndGet();
    shared.world().threads().startVirtual(name + client().connectionId(), () -> run(body));
  }

  private void run(Runnable body) {
    try {
      runWithin(body);
    } finally {
      end();
      // The buffers are released only after handlers have finished with the request's bytes,
      // because another node's response may still refer to them.
      holds.await();
      leave();
    }
  }

  private void runWithin(Runnable body) {
    try {
      body.run();
    } catch (OutOfMemoryError e) {
      // This can only be a lack of direct memory, because a full heap terminates the JVM.
      broken(new NoMemoryException(e));
    }
  }

  private void leave() {
    if (threads.decrementAndGet() == 0) {
      frames.close();
      writer.release();
      tracker.close();
      shared.whenGone().accept(this);
    }
  }

  /** Reads no more requests, and ends the connection once all requests so far have responses. */
  void drain() {
    draining = true;
    holds.endPauses();
    responses.drain();
    endIfDrained();
  }

  private void endIfDrained() {
    if (draining && !busy && responses.size() == 0) {
      end();
    }
  }

  /**
   * Closes the connection and drops its unsent responses. Its threads end soon afterwards. Safe to
   * repeat.
   */
  void end() {
    List<Runnable> actions = responses.end();
    if (actions == null) {
      return;
    }
    connection.close();
    memory.close();
    holds.endPauses();
    frames.wake();
    tell(actions);
  }

  void end(String reason) {
    if (responses.isEnded()) {
      return;
    }
    if (authentication == null || !authentication.hasFailed()) {
      if (authentication == null || isAuthenticated() || authentication.isUnjudged()) {
        logEnd(reason);
      } else {
        loginFailed(reason);
      }
    }
    end();
  }

  /**
   * Closes a connection that is beyond the connection limit, because a newer connection needs its
   * spare slot.
   */
  void endAsSurplus() {
    tracker.failed(client(), Cause.CONNECTION_LIMIT, NODE_IS_FULL);
    end();
  }

  private void credentialsRefused(String reason) {
    tracker.failed(client(), Cause.AUTHENTICATION_FAILED, reason);
    loginFailed(reason);
  }

  private void loginFailed(String reason) {
    logEnd(reason);
    shared.admission().loginFailed(client(), reason);
  }

  private void logEnd(String reason) {
    shared.failedHandshakes().lineForReason(client(), reason).ifPresent(LOG::info);
  }

  /**
   * Returns true if the client has authenticated with SASL, or if the listener does not use SASL.
   */
  boolean isAuthenticated() {
    return authentication == null || authentication.isComplete();
  }

  /** Ends the connection because no byte has moved for too long. */
  void endIdle() {
    LOG.debug("Closing the idle connection of {}", client());
    end();
  }

  /** Returns an estimate of this connection's heap in bytes, which is higher with TLS. */
  int heapBytes() {
    return connection instanceof TlsConnection ? TLS_HEAP_BYTES : PLAIN_HEAP_BYTES;
  }

  /** Sets whether the connection occupies one of the spare slots beyond the connection limit. */
  void setSpare(boolean isSpare) {
    spare = isSpare;
  }

  /**
   * Returns the number of socket reads and writes so far. The idle check compares it with its
   * previous value.
   */
  long movements() {
    return frames.readsSeen() + writer.writesSeen();
  }

  /** Returns the connection's client, with the principal as which it has authenticated so far. */
  Client client() {
    return session.client();
  }

  /** Returns the number of responses that are ready but not yet being written. */
  int waitingResponses() {
    return responses.count(call -> call.state() == PendingCall.State.DONE);
  }

  int openRequests(ApiKeys api) {
    return responses.count(call -> call.state() == PendingCall.State.OPEN && call.api() == api);
  }

  /**
   * Returns whether the oldest pending request still has no response from its handler, so that the
   * client is waiting for this node.
   */
  boolean isOwing() {
    return responses.isOwing();
  }

  /** The request whose handler is running; null if none is. */
  RequestDispatcher.@Nullable Incoming underWay() {
    return underWay;
  }

  /**
   * Returns the number of socket writes so far if an unsent response pins a file in the full cache
   * of tiered storage, and otherwise -1. An unchanged number shows a client that blocks downloads
   * by not reading.
   */
  long writesWhilePinning() {
    return responses.writesWhilePinning();
  }

  /**
   * Returns the sequence number of the partly received request that holds a large buffer. Returns
   * -1 if there is none, or if it is itself waiting for memory.
   */
  long frameInWant() {
    return frames.frameInWant();
  }

  private void tell(List<Runnable> actions) {
    for (Runnable action : actions) {
      try {
        action.run();
      } catch (RuntimeException | Error e) {
        Defects.rethrowIfFatal(e);
        LOG.error("A defect: a callback for the connection of {} failed.", client(), e);
      }
    }
  }

  // --- the reading thread

  private void readRequests() {
    try {
      readUntilEnd();
    } catch (CloseException e) {
      end(e.reason());
    } catch (IOException e) {
      broken(e);
    } catch (RuntimeException | Error e) {
      Defects.rethrowIfFatal(e);
      defect(e);
    } finally {
      burst.end();
    }
  }

  private void readUntilEnd() throws IOException, CloseException {
    if (connection instanceof TlsConnection tls) {
      tls.settle();
      if (authentication == null) {
        session = session.as(tls.principal());
      }
    } else if (connection instanceof NodeConnection node && authentication == null) {
      session = session.as(node.principal());
    }
    try {
      while (!draining && !responses.isEnded() && frames.next()) {
        awaitRelease();
        busy = true;
        // The draining thread sets draining before it reads busy, and this thread sets busy before
        // it reads draining: at least one of them sees the other.
        if (draining || responses.isEnded()) {
          break;
        }
        carryOut();
        if (burst.isOpen() && !frames.hasNext(ApiKeys.PRODUCE)) {
          endBurst();
        }
      }
      if (draining) {
        finishResponses();
      }
    } catch (MalformedRequestException e) {
      if (authentication == null || !authentication.hasFailed()) {
        tracker.failed(client(), e.kind(), e.reason());
      }
      // Requests before the malformed one get responses, as if they had come one at a time.
      finishResponses();
      end(e.reason());
    }
  }

  private void endBurst() throws IOException {
    // Letting requests accumulate does not help with TLS, because one read returns only one TLS
    // record.
    if (burst.isReplicated()
        && frames.couldReadMoreAtOnce()
        && !(connection instanceof TlsConnection || connection instanceof NodeConnection)) {
      beforeWaiting();
      burst.letNextGather();
    } else {
      burst.end();
    }
  }

  private void carryOut() throws IOException, MalformedRequestException, CloseException {
    long receivedNanos = shared.world().clock().nanoTime();
    ByteBuffer frame = frames.bytes().duplicate().limit(frames.frameEnd());
    burst.received(frame.remaining());
    if (authentication != null) {
      if (authentication.takesBareToken()) {
        respondToBareToken(authentication, frame);
        return;
      }
      authentication.check(frame);
    }
    if (connection instanceof NodeConnection node && NodeConnection.isHandOver(frame)) {
      responses.flush();
      responses.awaitEmpty();
      node.handOver(client(), frame);
      end();
      return;
    }
    RequestDispatcher requests = serving.forRequest(frame, isAuthenticated());
    if (requests == null) {
      LOG.debug("Closing the connection of {}, as this node does not serve yet", client());
      end();
      return;
    }
    RequestDispatcher.Incoming incoming;
    boolean handled;
    try (HeavyRequests.Share share = shared.heavy().take(frame)) {
      incoming = read(requests, frame, receivedNanos, share);
      incoming.call().enter(memory, share.waitedNanos());
      if (incoming.request() instanceof ApiVersionsRequestData about) {
        ClientSoftware.of(about).ifPresent(software -> session = session.with(software));
        session = session.named(incoming.call().clientId());
      }
      track(incoming.call(), receivedNanos);
      handled =
          isServed(incoming)
              && (isOfAuthentication(incoming) || isRefused(incoming) || handle(incoming));
    }
    boolean inUse = handled && holds.areBytesInUse();
    try {
      if (!handled) {
        finishResponses();
        end();
      } else if (!inUse) {
        frames.handled();
      }
    } finally {
      responses.handled(incoming.call());
    }
    if (inUse) {
      beforeWaiting();
      holds.awaitBytes();
      frames.handled();
    }
  }

  private RequestDispatcher.Incoming read(
      RequestDispatcher requests, ByteBuffer frame, long receivedNanos, HeavyRequests.Share share)
      throws MalformedRequestException {
    try {
      return requests.read(frame, session, receivedNanos, share.maxHeapBytes());
    } catch (MalformedRequestException e) {
      share.unparsed().run();
      throw e;
    }
  }

  private void track(PendingCall call, long receivedNanos) {
    if (isAuthenticated()) {
      call.trackIn(tracker.received(client(), call.clientId(), call.api(), receivedNanos));
    } else {
      tracker.receivedEarly(call.clientId());
    }
  }

  /**
   * Handles the request and returns true if it is a SASL request. Returns false for any other
   * request.
   */
  private boolean isOfAuthentication(RequestDispatcher.Incoming incoming) {
    if (authentication == null || !authentication.handles(incoming)) {
      return false;
    }
    adopt(authentication);
    return true;
  }

  /**
   * Updates the session's principal and the limits for the next frames after a step of the SASL
   * exchange.
   */
  private void adopt(Authentication changed) {
    changed.principal().ifPresent(principal -> session = session.as(principal));
    frames.expect(
        changed.takesBareToken(),
        isAuthenticated() ? shared.limits().maxRequestBytes() : changed.maxTokenBytes(),
        isAuthenticated());
  }

  private void respondToBareToken(Authentication open, ByteBuffer frame)
      throws IOException, CloseException {
    byte[] token = new byte[frame.remaining()];
    frame.get(token);
    byte[] response = open.respondBare(token);
    frames.handled();
    adopt(open);
    responses.flush();
    responses.awaitEmpty();
    connection.write(
        ByteBuffer.allocate(Integer.BYTES + response.length)
            .putInt(response.length)
            .put(response)
            .flip());
  }

  /**
   * If reading from the connection is paused, flushes the finished responses and blocks until the
   * pause ends.
   */
  private void awaitRelease() throws IOException {
    if (holds.isHeld()) {
      beforeWaiting();
      holds.await();
    }
  }

  private boolean isServed(RequestDispatcher.Incoming incoming) {
    if (!spare || shared.places().serves(this, incoming.request())) {
      return true;
    }
    tracker.failed(client(), Cause.CONNECTION_LIMIT, NODE_IS_FULL);
    return false;
  }

  /**
   * Runs the admission check. If the client may not send this request at all, responds with an
   * error and returns true.
   */
  private boolean isRefused(RequestDispatcher.Incoming incoming) {
    PendingCall call = incoming.call();
    Errors error = shared.admission().admit(client(), call.clientId(), call.api(), call.activity());
    if (error == Errors.NONE) {
      return false;
    }
    shared.counters().refused(call.api());
    ByteBuffer request = frames.bytes().duplicate().limit(frames.frameEnd());
    ErrorResponses.of(request, error)
        .ifPresentOrElse(call::respond, () -> call.close(error.message()));
    return true;
  }

  private boolean handle(RequestDispatcher.Incoming incoming) throws MalformedRequestException {
    underWay = incoming;
    try {
      incoming.handle();
      incoming.call().handled();
      return true;
    } catch (OutOfMemoryError e) {
      String reason = new NoMemoryException(e).getMessage();
      LOG.warn("Closing the connection of {}: {}.", client().remoteAddress(), reason);
    } catch (RuntimeException | Error e) {
      Defects.rethrowIfFatal(e);
      LOG.error("A defect in the handler of {}: its connection is closed.", incoming.call(), e);
    } finally {
      underWay = null;
    }
    return false;
  }

  /** Stops reading, then waits until all responses are sent. */
  private void finishResponses() throws IOException {
    burst.end();
    responses.flush();
    holds.await();
    frames.close();
    responses.awaitEmpty();
  }

  private void beforeWaiting() throws IOException {
    burst.end();
    responses.flush();
    busy = false;
    endIfDrained();
  }

  // --- the writing thread

  private interface Writing {
    void run() throws IOException, CloseException;
  }

  private void write(Writing responses) {
    try {
      responses.run();
    } catch (CloseException e) {
      end(e.reason());
    } catch (IOException e) {
      broken(e);
    } catch (RuntimeException | Error e) {
      Defects.rethrowIfFatal(e);
      defect(e);
    }
  }

  private void defect(Throwable e) {
    LOG.error("A defect in serving {}: the connection is closed.", client(), e);
    end();
  }

  private void broken(IOException e) {
    if (responses.isEnded()) {
      return;
    }
    switch (e) {
      case TlsException why -> {
        String reason = String.valueOf(why.getMessage());
        Cause cause = why.isPlaintext() ? Cause.PLAINTEXT_ON_TLS_LISTENER : Cause.TLS_FAILED;
        tracker.failed(client(), cause, reason);
        shared.failedHandshakes().line(client(), reason).ifPresent(LOG::info);
      }
      case NoMemoryException lack ->
          LOG.warn(
              "Closing the connection of {}: {}.", client().remoteAddress(), lack.getMessage());
      case EOFException damage ->
          LOG.error(
              "Records for {} cannot be read to their end; its connection is closed.",
              client(),
              damage);
      default -> LOG.debug("The connection of {} broke", client(), e);
    }
    end();
  }

  /**
   * The callbacks through which the response queue starts threads on this connection and notifies
   * it.
   */
  private final class Responding implements ResponseQueue.Owner {
    @Override
    public void startWriter() {
      start("net-write-", () -> write(responses::writeLoop));
    }

    @Override
    public void guestComes() {
      threads.incrementAndGet();
    }

    @Override
    public void guestWrites(PendingCall call) {
      try {
        runWithin(() -> write(() -> responses.writeAsGuest(call)));
      } finally {
        leave();
      }
    }

    @Override
    public void full() {
      burst.end();
    }

    @Override
    public void drained() {
      endIfDrained();
    }

    @Override
    public void tell(List<Runnable> actions) {
      ClientConnection.this.tell(actions);
    }
  }
}
