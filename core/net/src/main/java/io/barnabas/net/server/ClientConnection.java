package io.barnabas.net.server;

import io.barnabas.net.Client;
import io.barnabas.net.ClientSoftware;
import io.barnabas.net.ErrorResponses;
import io.barnabas.net.MalformedRequestException;
import io.barnabas.net.NodeConnection;
import io.barnabas.net.PrincipalPlugin;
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
import java.util.Optional;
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
  private final ReadPauses readPauses;
  private final ProduceBurst burst;
  private final WaitingMemory.Account memory;
  private final ConnectionTracker tracker;
  private final Optional<PrincipalBuilding> builder;

  /** The connection's SASL state, or null if the listener does not use SASL. */
  private final @Nullable Authentication authentication;

  private final AtomicInteger threads = new AtomicInteger();
  private volatile Session session;
  private volatile boolean draining;

  /** The request whose handler is running on the reading thread, or null if none is. */
  private volatile RequestDispatcher.@Nullable Incoming runningRequest;

  /**
   * Whether this connection was accepted beyond the connection limit, in a spare slot. It may then
   * send only the requests that {@link ConnectionSlots#allowsRequestInSpareSlot} allows.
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
    readPauses = new ReadPauses(shared.world());
    burst = new ProduceBurst(this::runCallbacks);
    memory =
        shared.waiting().openAccount(() -> end("it has waited longest, and the heap is scarce"));
    tracker = shared.clients().newConnectionTracker();
    Optional<PrincipalPlugin> plugin = shared.admission().principalBuilder(client.listenerName());
    builder =
        plugin.isPresent()
            ? Optional.of(new PrincipalBuilding(plugin.get(), client, connection))
            : Optional.empty();
    authentication =
        serving.newAuthentication(shared, builder, this::onCredentialsRefused).orElse(null);
    session =
        new Session(client, responses, readPauses, burst, shared.admission(), shared.counters());
    frames =
        new FrameReader(
            connection,
            shared.memory(),
            shared.limits().maxRequestBytes(),
            this::flushBeforeBlocking,
            responses::isEnded);
    if (authentication != null) {
      frames.setFrameLimits(false, authentication.maxTokenBytes(), false);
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
            readPauses.pauseForNanos(entry.waitNanos());
            readPauses.awaitResumed();
          }
          entry.refusal().ifPresentOrElse(this::refuse, this::readRequests);
        });
  }

  private void refuse(String why) {
    tracker.recordFailure(client(), Cause.CONNECTION_LIMIT, why);
    shared.failedHandshakes().rateLimitedLogLine(client(), why).ifPresent(LOG::info);
    end();
  }

  private void start(String name, Runnable body) {
    threads.incrementAndGet();
    shared.world().threads().startVirtual(name + client().connectionId(), () -> run(body));
  }

  private void run(Runnable body) {
    try {
      runCatchingOutOfMemory(body);
    } finally {
      end();
      // The buffers are released only after handlers have finished with the request's bytes,
      // because another node's response may still refer to them.
      readPauses.awaitResumed();
      onThreadExit();
    }
  }

  private void runCatchingOutOfMemory(Runnable body) {
    try {
      body.run();
    } catch (OutOfMemoryError e) {
      // This can only be a lack of direct memory, because a full heap terminates the JVM.
      closeAfterIoError(new NoMemoryException(e));
    }
  }

  private void onThreadExit() {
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
    readPauses.endPauses();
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
    readPauses.endPauses();
    frames.wakeIfWaitingForMemory();
    runCallbacks(actions);
  }

  void end(String reason) {
    if (responses.isEnded()) {
      return;
    }
    if (authentication == null || !authentication.hasFailed()) {
      if (authentication == null || isAuthenticated() || authentication.wasClosedUnverified()) {
        logEnd(reason);
      } else {
        reportFailedLogin(reason);
      }
    }
    end();
  }

  /**
   * Closes a connection that is beyond the connection limit, because a newer connection needs its
   * spare slot.
   */
  void endAsSurplus() {
    tracker.recordFailure(client(), Cause.CONNECTION_LIMIT, NODE_IS_FULL);
    end();
  }

  private void onCredentialsRefused(String reason) {
    tracker.recordFailure(client(), Cause.AUTHENTICATION_FAILED, reason);
    reportFailedLogin(reason);
  }

  private void reportFailedLogin(String reason) {
    logEnd(reason);
    shared.counters().countFailedAuthentication(client().listenerName());
    shared.admission().loginFailed(client(), reason);
  }

  private void logEnd(String reason) {
    shared.failedHandshakes().rateLimitedLogLinePerReason(client(), reason).ifPresent(LOG::info);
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
  long ioOperationCount() {
    return frames.readCount() + writer.writeCount();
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
  boolean isAwaitingHandler() {
    return responses.isAwaitingHandler();
  }

  /** The request whose handler is running; null if none is. */
  RequestDispatcher.@Nullable Incoming runningRequest() {
    return runningRequest;
  }

  /**
   * Returns the number of socket writes so far if an unsent response pins a file in the full cache
   * of tiered storage, and otherwise -1. An unchanged number shows a client that blocks downloads
   * by not reading.
   */
  long writeCountWhilePinningCache() {
    return responses.writeCountWhilePinningCache();
  }

  /**
   * Returns the sequence number of the partly received request that holds a large buffer. Returns
   * -1 if there is none, or if it is itself waiting for memory.
   */
  long incompleteLargeFrameNumber() {
    return frames.incompleteLargeFrameNumber();
  }

  private void runCallbacks(List<Runnable> actions) {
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
      closeAfterIoError(e);
    } catch (RuntimeException | Error e) {
      Defects.rethrowIfFatal(e);
      closeAfterUnexpectedError(e);
    } finally {
      burst.runDeferredActions();
    }
  }

  private void readUntilEnd() throws IOException, CloseException {
    if (connection instanceof TlsConnection tls) {
      tls.ensureHandshake();
    }
    if (authentication == null) {
      if (builder.isPresent()) {
        session = session.withPrincipal(builder.get().withoutSasl());
      } else if (connection instanceof TlsConnection tls) {
        session = session.withPrincipal(tls.principal());
      } else if (connection instanceof NodeConnection node) {
        session = session.withPrincipal(node.principal());
      }
    }
    try {
      while (!draining && !responses.isEnded() && frames.readNextFrame()) {
        awaitReadingResumed();
        busy = true;
        // The draining thread sets draining before it reads busy, and this thread sets busy before
        // it reads draining: at least one of them sees the other.
        if (draining || responses.isEnded()) {
          break;
        }
        processRequest();
        if (burst.hasDeferredActions() && !frames.hasBufferedRequestOf(ApiKeys.PRODUCE)) {
          burst.runDeferredActions();
        }
      }
      if (draining) {
        finishResponses();
      }
    } catch (MalformedRequestException e) {
      if (authentication == null || !authentication.hasFailed()) {
        tracker.recordFailure(client(), e.kind(), e.reason());
      }
      // Requests before the malformed one get responses, as if they had come one at a time.
      finishResponses();
      end(e.reason());
    }
  }

  private void processRequest() throws IOException, MalformedRequestException, CloseException {
    long receivedNanos = shared.world().clock().nanoTime();
    ByteBuffer frame = frames.bytes().duplicate().limit(frames.frameEnd());
    if (authentication != null) {
      if (authentication.expectsRawToken()) {
        respondToBareToken(authentication, frame);
        return;
      }
      authentication.checkRequestAllowed(frame);
    }
    if (connection instanceof NodeConnection node && NodeConnection.isHandOver(frame)) {
      responses.flush();
      responses.awaitEmpty();
      node.handOver(client(), frame);
      end();
      return;
    }
    RequestDispatcher requests = serving.awaitDispatcherFor(frame, isAuthenticated());
    if (requests == null) {
      LOG.debug("Closing the connection of {}, as this node does not serve yet", client());
      end();
      return;
    }
    RequestDispatcher.Incoming incoming;
    boolean handled;
    try (HeavyRequests.Share share = shared.heavy().reserveHeap(frame)) {
      incoming = read(requests, frame, receivedNanos, share);
      incoming.call().startHeapAccounting(memory, share.waitedNanos());
      if (incoming.request() instanceof ApiVersionsRequestData about) {
        ClientSoftware.of(about).ifPresent(software -> session = session.withSoftware(software));
        session = session.withBrowserFromClientId(incoming.call().clientId());
      }
      recordInClientTable(incoming.call(), receivedNanos);
      handled =
          checkSpareSlotAllows(incoming)
              && (handleIfSaslRequest(incoming)
                  || rejectIfNotAdmitted(incoming)
                  || handle(incoming));
    }
    boolean inUse = handled && readPauses.areBytesInUse();
    try {
      if (!handled) {
        finishResponses();
        end();
      } else if (!inUse) {
        frames.releaseCurrentFrame();
      }
    } finally {
      responses.writeOrEnqueue(incoming.call());
    }
    if (inUse) {
      flushBeforeBlocking();
      readPauses.awaitRequestBytesReleased();
      frames.releaseCurrentFrame();
    }
  }

  private RequestDispatcher.Incoming read(
      RequestDispatcher requests, ByteBuffer frame, long receivedNanos, HeavyRequests.Share share)
      throws MalformedRequestException {
    try {
      return requests.parseRequest(frame, session, receivedNanos, share.maxHeapBytes());
    } catch (MalformedRequestException e) {
      share.onParseFailure().run();
      throw e;
    }
  }

  private void recordInClientTable(PendingCall call, long receivedNanos) {
    if (isAuthenticated()) {
      call.setTrackedClient(
          tracker.recordRequest(client(), call.clientId(), call.api(), receivedNanos));
    } else {
      tracker.recordUnauthenticatedRequest(call.clientId());
    }
  }

  /**
   * Handles the request and returns true if it is a SASL request. Returns false for any other
   * request.
   */
  private boolean handleIfSaslRequest(RequestDispatcher.Incoming incoming) {
    if (authentication == null || !authentication.handleIfSaslRequest(incoming)) {
      return false;
    }
    applyAuthenticationState(authentication);
    return true;
  }

  /**
   * Updates the session's principal and the limits for the next frames after a step of the SASL
   * exchange.
   */
  private void applyAuthenticationState(Authentication changed) {
    changed.principal().ifPresent(principal -> session = session.withPrincipal(principal));
    changed.builtPrincipal().ifPresent(built -> session = session.withPrincipal(built));
    frames.setFrameLimits(
        changed.expectsRawToken(),
        isAuthenticated() ? shared.limits().maxRequestBytes() : changed.maxTokenBytes(),
        isAuthenticated());
  }

  private void respondToBareToken(Authentication open, ByteBuffer frame)
      throws IOException, CloseException {
    byte[] token = new byte[frame.remaining()];
    frame.get(token);
    Optional<byte[]> reply = open.evaluateRawToken(token);
    frames.releaseCurrentFrame();
    applyAuthenticationState(open);
    if (reply.isEmpty()) {
      return;
    }
    byte[] response = reply.get();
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
  private void awaitReadingResumed() throws IOException {
    if (readPauses.isPaused()) {
      flushBeforeBlocking();
      readPauses.awaitResumed();
    }
  }

  private boolean checkSpareSlotAllows(RequestDispatcher.Incoming incoming) {
    if (!spare || shared.slots().allowsRequestInSpareSlot(this, incoming.request())) {
      return true;
    }
    tracker.recordFailure(client(), Cause.CONNECTION_LIMIT, NODE_IS_FULL);
    return false;
  }

  /**
   * Runs the admission check. If the client may not send this request at all, responds with an
   * error and returns true.
   */
  private boolean rejectIfNotAdmitted(RequestDispatcher.Incoming incoming) {
    PendingCall call = incoming.call();
    Errors error = shared.admission().admit(client(), call, call.activity());
    if (error == Errors.NONE) {
      return false;
    }
    shared.counters().countRefusal(call.api());
    ByteBuffer request = frames.bytes().duplicate().limit(frames.frameEnd());
    ErrorResponses.of(request, error)
        .ifPresentOrElse(call::respond, () -> call.close(error.message()));
    return true;
  }

  private boolean handle(RequestDispatcher.Incoming incoming) throws MalformedRequestException {
    runningRequest = incoming;
    try {
      incoming.handle();
      incoming.call().onHandlerReturned();
      return true;
    } catch (OutOfMemoryError e) {
      String reason = new NoMemoryException(e).getMessage();
      LOG.warn("Closing the connection of {}: {}.", client().remoteAddress(), reason);
    } catch (RuntimeException | Error e) {
      Defects.rethrowIfFatal(e);
      LOG.error("A defect in the handler of {}: its connection is closed.", incoming.call(), e);
    } finally {
      runningRequest = null;
    }
    return false;
  }

  /** Stops reading, then waits until all responses are sent. */
  private void finishResponses() throws IOException {
    burst.runDeferredActions();
    responses.flush();
    readPauses.awaitResumed();
    frames.close();
    responses.awaitEmpty();
  }

  private void flushBeforeBlocking() throws IOException {
    burst.runDeferredActions();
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
      closeAfterIoError(e);
    } catch (RuntimeException | Error e) {
      Defects.rethrowIfFatal(e);
      closeAfterUnexpectedError(e);
    }
  }

  private void closeAfterUnexpectedError(Throwable e) {
    LOG.error("A defect in serving {}: the connection is closed.", client(), e);
    end();
  }

  private void closeAfterIoError(IOException e) {
    if (responses.isEnded()) {
      return;
    }
    switch (e) {
      case TlsException why -> {
        String reason = String.valueOf(why.getMessage());
        Cause cause = why.isPlaintext() ? Cause.PLAINTEXT_ON_TLS_LISTENER : Cause.TLS_FAILED;
        tracker.recordFailure(client(), cause, reason);
        shared.counters().countFailedAuthentication(client().listenerName());
        shared.failedHandshakes().rateLimitedLogLine(client(), reason).ifPresent(LOG::info);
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
    public void registerHandlerThread() {
      threads.incrementAndGet();
    }

    @Override
    public void writeOnHandlerThread(PendingCall call) {
      try {
        runCatchingOutOfMemory(() -> write(() -> responses.writeOnHandlerThread(call)));
      } finally {
        onThreadExit();
      }
    }

    @Override
    public void onQueueFull() {
      burst.runDeferredActions();
    }

    @Override
    public void onQueueDrained() {
      endIfDrained();
    }

    @Override
    public void runCallbacks(List<Runnable> actions) {
      ClientConnection.this.runCallbacks(actions);
    }
  }
}
