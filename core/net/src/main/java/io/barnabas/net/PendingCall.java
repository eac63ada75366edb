package io.barnabas.net;

import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/**
 * A call in the answer queue, with its state. The queue's monitor guards the fields that change.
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

  /** The stages of a call. */
  enum State {
    /** The handler has not answered yet. */
    OPEN,
    /** The handler has answered, or wants the connection closed. */
    DONE,
    /** A thread is writing the answer and owns it. */
    TAKEN,
    /** The connection has ended before the answer. */
    DROPPED
  }

  State state = State.OPEN;
  @Nullable ApiMessage response;
  @Nullable String closeReason;
  @Nullable Runnable onDisconnect;
  @Nullable Runnable onDrain;

  /** The time at which the call got its answer. */
  private long readyNanos;

  /** The request's wait in {@link HeavyRequests}. Set before the handler runs. */
  private long queuedNanos;

  /**
   * The length of an answer that was ready when the call was queued, without records; 0 for others.
   */
  int waitingBytes;

  /** The heap that the parsed request takes. Set before the handler runs. */
  long requestBytes;

  /** Null until {@link #enter}. */
  private WaitingMemory.@Nullable Account memory;

  /** Null if the request does not count while it waits. Set by {@link #enter}. */
  private WaitingMemory.@Nullable Queued queued;

  /** This call's part of the connection's account. One thread at a time has the call. */
  private long heldBytes;

  private volatile boolean hasLeft;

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

  /** Begins to count the call. Called before its handler runs. */
  void enter(WaitingMemory.Account account, long waitedNanos) {
    queuedNanos = waitedNanos;
    memory = account;
    queued = queueOf(account);
    if (api == ApiKeys.FETCH) {
      hold(requestBytes);
    }
  }

  boolean hasRoomToWait() {
    return queued == null || queued.mayEnqueue();
  }

  /**
   * The coordinator counts JoinGroup and SyncGroup itself. These requests can wait for minutes, and
   * must not keep others out. Nor may clients keep out the requests by which nodes change an ISR or
   * end a transaction; these need ClusterAction.
   */
  private WaitingMemory.@Nullable Queued queueOf(WaitingMemory.Account account) {
    return switch (api) {
      case FETCH, JOIN_GROUP, SYNC_GROUP -> null;
      case ALTER_PARTITION, ASSIGN_REPLICAS_TO_DIRS, WRITE_TXN_MARKERS -> null;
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
      // Another thread may have answered meanwhile.
      if (hasLeft) {
        queued.dequeue(this);
      }
    }
  }

  /** Takes the handler's answer, or none. Called under the queue's monitor. */
  void ready(State next, @Nullable ApiMessage answer) {
    state = next;
    response = answer;
    onDisconnect = null;
    onDrain = null;
    readyNanos = session.counters().nanoTime();
  }

  /**
   * Counts the request's time and the answer's errors; called right before the answer is written.
   */
  void answered() {
    session.counters().answered(api, isOfFollower, receivedNanos, handledNanos, readyNanos);
    if (response != null) {
      session.counters().countErrors(api, response);
    }
  }

  /** Begins to measure how long the answer takes to send. Returns null if no sample is due. */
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
    return session.admission().access(session.client(), api);
  }

  @Override
  public void holdUntil(CompletionStage<?> done) {
    session.holds().until(done);
  }

  @Override
  public void holdFor(long nanos) {
    session.holds().forNanos(nanos);
  }

  @Override
  public void answer(ApiMessage message) {
    leave();
    session.answers().done(this, message, null);
  }

  @Override
  public void answerHere(ApiMessage message) {
    leave();
    session.answers().answerHere(this, message);
  }

  @Override
  public void answerNothing() {
    leave();
    session.answers().done(this, null, null);
  }

  @Override
  public void close(String reason) {
    leave();
    session.answers().done(this, null, reason);
  }

  /** Answers, then closes the connection. */
  void answerAndClose(ApiMessage message, String reason) {
    leave();
    session.answers().done(this, message, reason);
  }

  @Override
  public void onDisconnect(Runnable action) {
    // A handler that hears of the disconnect need not answer.
    session
        .answers()
        .onDisconnect(
            this,
            () -> {
              leave();
              action.run();
            });
  }

  @Override
  public void onDrain(Runnable action) {
    session.answers().onDrain(this, action);
  }

  @Override
  public String toString() {
    return "%s v%s of %s".formatted(api, version, client().remoteAddress());
  }
}
