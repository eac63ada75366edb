package io.barnabas.net.server;

import io.barnabas.net.Access;
import io.barnabas.net.Call;
import io.barnabas.net.Client;
import io.barnabas.net.ClientActivity;
import io.barnabas.net.clients.TrackedClient;
import io.barnabas.net.memory.HeavyRequests;
import io.barnabas.net.memory.WaitingMemory;
import io.barnabas.world.MemoryFile;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.MessageSizeAccumulator;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.jspecify.annotations.Nullable;

/**
 * A call in the response queue, with its state. The queue's monitor guards the fields that change.
 */
final class PendingCall implements Call {
  /** A response's objects, and the copies of its texts, take so many times its length. */
  private static final int RESPONSE_FACTOR = 3;

  private final Session session;
  private final ApiKeys api;
  private final short version;
  private final int correlationId;
  private final String clientId;
  private final long receivedNanos;
  private volatile long handledNanos;
  private volatile boolean isOfFollower;

  enum State {
    /** The handler has not responded yet. */
    OPEN,
    /** The handler has responded, or wants the connection closed. */
    DONE,
    /** A thread is writing the response and owns it. */
    TAKEN,
    /** The connection has ended before the response. */
    DROPPED
  }

  private State state = State.OPEN;
  private @Nullable ApiMessage response;
  private boolean pinsCache;
  private @Nullable String closeReason;
  private @Nullable Runnable onDisconnect;
  private @Nullable Runnable onDrain;

  /** The time at which the call got its response. */
  private long readyNanos;

  /** The request's wait in {@link HeavyRequests}. Set before the handler runs. */
  private long queuedNanos;

  /** The length, without records, of a response that was ready when the call was queued; else 0. */
  private int waitingBytes;

  /** The heap that the parsed request takes. Set before the handler runs. */
  private long requestBytes;

  /** Null until {@link #enter}. */
  private WaitingMemory.@Nullable Account memory;

  /** Null if the request does not count while it waits. Set by {@link #enter}. */
  private WaitingMemory.@Nullable Queued queued;

  /** This call's part of the connection's account. One thread at a time has the call. */
  private long heldBytes;

  private volatile boolean hasLeft;

  /** Null if the client has not authenticated. Set before the handler runs. */
  private @Nullable TrackedClient tracked;

  /** The longest pause that a quota has asked for. Set before the call's response. */
  private long throttleNanos;

  PendingCall(
      Session session,
      ApiKeys api,
      short version,
      int correlationId,
      String clientId,
      long receivedNanos) {
    this.session = session;
    this.api = api;
    this.version = version;
    this.correlationId = correlationId;
    this.clientId = clientId;
    this.receivedNanos = receivedNanos;
    handledNanos = receivedNanos;
    session.counters().received(api, version);
  }

  /** Notes the heap that the parsed request takes. */
  void parsed(long heapBytes) {
    requestBytes = heapBytes;
  }

  /** Begins to count the call. Called before its handler runs. */
  void enter(WaitingMemory.Account account, long waitedNanos) {
    queuedNanos = waitedNanos;
    memory = account;
    queued = queueOf(account);
    if (api == ApiKeys.FETCH || api == ApiKeys.SHARE_FETCH) {
      hold(requestBytes);
    }
  }

  /** Counts the call in a row of the table of clients. Called before its handler runs. */
  void trackIn(TrackedClient row) {
    tracked = row;
  }

  boolean hasSpaceToWait() {
    return queued == null || queued.mayEnqueue();
  }

  /**
   * The coordinator counts JoinGroup and SyncGroup itself. These requests can wait for minutes, and
   * must not keep others out. Nor may clients keep out the requests by which nodes change an ISR,
   * end a transaction or store acknowledgements; these need ClusterAction.
   */
  private WaitingMemory.@Nullable Queued queueOf(WaitingMemory.Account account) {
    return switch (api) {
      case FETCH, SHARE_FETCH, JOIN_GROUP, SYNC_GROUP -> null;
      case ALTER_PARTITION, ASSIGN_REPLICAS_TO_DIRS, WRITE_TXN_MARKERS, WRITE_SHARE_GROUP_STATE ->
          null;
      case PRODUCE -> requestBytes > WaitingMemory.LIGHT_WRITE_BYTES ? account.writes() : null;
      default -> requestBytes > WaitingMemory.LIGHT_BYTES ? account.requests() : null;
    };
  }

  /** Notes that the handler is done with the request. */
  private void leave() {
    if (queued != null) {
      hasLeft = true;
      queued.dequeue(this);
    }
  }

  /** Counts the response in place of the request; 0 once it is written. */
  void holdResponse(int length) {
    hold((long) RESPONSE_FACTOR * length);
  }

  private void hold(long bytes) {
    long counted = bytes <= WaitingMemory.LIGHT_BYTES ? 0 : bytes;
    if (counted != heldBytes && memory != null) {
      memory.hold(counted - heldBytes);
      heldBytes = counted;
    }
  }

  /** Notes that another node fetches for its replicas. */
  void setOfFollower() {
    isOfFollower = true;
  }

  /** Notes that the handler has returned. A long request without a response is queued now. */
  void handled() {
    handledNanos = session.counters().nanoTime();
    if (queued != null && !hasLeft) {
      queued.enqueue(this, requestBytes);
      // Another thread may have responded meanwhile.
      if (hasLeft) {
        queued.dequeue(this);
      }
    }
  }

  // --- the state; the caller holds the queue's monitor

  State state() {
    return state;
  }

  /** From OPEN to DONE or TAKEN, with the handler's response, its reason to close, or neither. */
  void ready(State next, @Nullable ApiMessage message, @Nullable String reasonToClose) {
    state = next;
    response = message;
    Optional<MemoryFile> pinned = ResponseRecords.pinnedFile(message);
    pinsCache = pinned.isPresent();
    if (pinsCache) {
      session.responses().pin(pinned.orElseThrow());
    }
    closeReason = reasonToClose;
    onDisconnect = null;
    onDrain = null;
    readyNanos = session.counters().nanoTime();
  }

  /** From DONE to TAKEN. Returns false, and changes nothing, in any other state. */
  boolean take() {
    boolean isDone = state == State.DONE;
    if (isDone) {
      state = State.TAKEN;
    }
    return isDone;
  }

  /** To DROPPED. The disconnect callback stays, for the thread that ends the connection. */
  void markDropped() {
    state = State.DROPPED;
  }

  /** To DROPPED. Adds the disconnect callback, if there is one, to the actions. */
  void drop(List<Runnable> actions) {
    state = State.DROPPED;
    onDrain = null;
    if (onDisconnect != null) {
      actions.add(onDisconnect);
      onDisconnect = null;
    }
  }

  /** Keeps a disconnect callback. Returns whether the caller must run it at once instead. */
  boolean awaitDisconnect(Runnable action, boolean hasEnded) {
    if (onDisconnect != null) {
      throw new IllegalStateException("a second action for " + this);
    }
    if (!hasEnded && state == State.OPEN) {
      onDisconnect = action;
    }
    return hasEnded || state == State.DROPPED;
  }

  /** Keeps a drain callback. Returns whether the caller must run it at once instead. */
  boolean awaitDrain(Runnable action, boolean hasEnded, boolean isDraining) {
    if (onDrain != null) {
      throw new IllegalStateException("a second action for " + this);
    }
    boolean isWaiting = !hasEnded && state == State.OPEN;
    if (isWaiting && !isDraining) {
      onDrain = action;
    }
    return isWaiting && isDraining;
  }

  /** Moves the drain callback, if there is one, to the actions. */
  void takeDrainAction(List<Runnable> actions) {
    if (onDrain != null) {
      actions.add(onDrain);
      onDrain = null;
    }
  }

  boolean hasResponse() {
    return response != null;
  }

  // --- the response; for the one thread that has the call

  /** Counts a response that must wait for its turn. It may be much larger than its request. */
  void weighResponse() {
    MessageSizeAccumulator size = new MessageSizeAccumulator();
    Objects.requireNonNull(response).addSize(size, new ObjectSerializationCache(), version);
    waitingBytes = size.sizeExcludingZeroCopy();
    holdResponse(waitingBytes);
  }

  int waitingBytes() {
    return waitingBytes;
  }

  /** Writes the response, if there is one, and releases its stored records. */
  void writeTo(ResponseWriter writer) throws IOException {
    long beganNanos = responded();
    long writesBefore = writer.writesSeen();
    try {
      if (response != null) {
        writer.write(this, response);
      }
    } finally {
      releaseRecords();
    }
    // A response that stays in the buffer takes no time worth a reading of the clock.
    track(
        beganNanos,
        writer.writesSeen() == writesBefore ? beganNanos : session.counters().nanoTime());
  }

  /** The wait behind earlier responses counts as a wait for what those have waited for. */
  private void track(long beganNanos, long sentNanos) {
    if (tracked == null) {
      return;
    }
    if (api != ApiKeys.PRODUCE && (api != ApiKeys.FETCH || isOfFollower)) {
      tracked.responded();
      return;
    }
    long workNanos = readyNanos - receivedNanos;
    long handlerNanos = handledNanos - receivedNanos;
    long localNanos = handlerNanos == 0 ? workNanos : Math.min(handlerNanos, workNanos);
    long waitNanos = beganNanos - receivedNanos - localNanos;
    tracked.responded(api, localNanos, waitNanos, sentNanos - beganNanos, throttleNanos);
  }

  void releaseRecords() {
    ResponseRecords.close(response);
    if (pinsCache) {
      pinsCache = false;
      session.responses().unpin();
    }
  }

  boolean closesConnection() {
    return closeReason != null;
  }

  CloseException closing() {
    return new CloseException(Objects.requireNonNull(closeReason));
  }

  /**
   * Counts the request's time and the response's errors, right before the response is written.
   *
   * @return the time
   */
  private long responded() {
    long nowNanos =
        session.counters().responded(api, isOfFollower, receivedNanos, handledNanos, readyNanos);
    if (response != null) {
      session.counters().countErrors(api, response, activity());
    }
    return nowNanos;
  }

  /** Begins to measure how long the response takes to send. Returns null if no sample is due. */
  SampledTimes.@Nullable Sample sample() {
    return session.counters().sampled().begin(api, isOfFollower, readyNanos, queuedNanos);
  }

  ApiKeys api() {
    return api;
  }

  int correlationId() {
    return correlationId;
  }

  @Override
  public short version() {
    return version;
  }

  @Override
  public String clientId() {
    return clientId;
  }

  @Override
  public Client client() {
    return session.client();
  }

  @Override
  public Access access() {
    return session.admission().access(session.client(), api, activity());
  }

  @Override
  public ClientActivity activity() {
    return tracked == null ? ClientActivity.NONE : tracked;
  }

  @Override
  public void holdUntil(CompletionStage<?> done) {
    session.holds().until(done);
  }

  @Override
  public void holdFor(long nanos) {
    throttleNanos = Math.max(throttleNanos, nanos);
    session.holds().forNanos(nanos);
  }

  @Override
  public void respond(ApiMessage message) {
    leave();
    session.responses().done(this, message, null);
  }

  @Override
  public void respondHere(ApiMessage message) {
    leave();
    session.responses().respondHere(this, message);
  }

  @Override
  public void afterBurst(Runnable action) {
    session.burst().add(action);
  }

  @Override
  public void awaitsFollowers() {
    session.burst().awaitsFollowers();
  }

  @Override
  public void respondNothing() {
    leave();
    session.responses().done(this, null, null);
  }

  @Override
  public void close(String reason) {
    leave();
    session.responses().done(this, null, reason);
  }

  void respondAndClose(ApiMessage message, String reason) {
    leave();
    session.responses().done(this, message, reason);
  }

  @Override
  public void onDisconnect(Runnable action) {
    // A handler that hears of the disconnect need not respond.
    session
        .responses()
        .onDisconnect(
            this,
            () -> {
              leave();
              action.run();
            });
  }

  @Override
  public void onDrain(Runnable action) {
    session.responses().onDrain(this, action);
  }

  @Override
  public String toString() {
    return "%s v%s of %s".formatted(api, version, client().remoteAddress());
  }
}
