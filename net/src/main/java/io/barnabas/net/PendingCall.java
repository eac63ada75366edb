package io.barnabas.net;

import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/**
 * A call in the answer queue, with its state. The queue's monitor guards the fields that change.
 */
final class PendingCall implements Call {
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
  long queuedNanos;

  /**
   * The length of an answer that was ready when the call was queued, without records; 0 for others.
   */
  int waitingBytes;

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

  /** Notes that another node fetches for its replicas. */
  void setOfFollower() {
    isOfFollower = true;
  }

  /** Notes that the handler has returned. */
  void handled() {
    handledNanos = session.counters().nanoTime();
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
    session.answers().done(this, message, null);
  }

  @Override
  public void answerHere(ApiMessage message) {
    session.answers().answerHere(this, message);
  }

  @Override
  public void answerNothing() {
    session.answers().done(this, null, null);
  }

  @Override
  public void close(String reason) {
    session.answers().done(this, null, reason);
  }

  /** Answers, then closes the connection. */
  void answerAndClose(ApiMessage message, String reason) {
    session.answers().done(this, message, reason);
  }

  @Override
  public void onDisconnect(Runnable action) {
    session.answers().onDisconnect(this, action);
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
