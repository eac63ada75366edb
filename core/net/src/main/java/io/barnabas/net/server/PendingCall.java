package io.barnabas.net.server;

import io.barnabas.net.Access;
import io.barnabas.net.Call;
import io.barnabas.net.Client;
import io.barnabas.net.ClientActivity;
import io.barnabas.net.RequestHeading;
import io.barnabas.net.clients.TrackedClient;
import io.barnabas.net.memory.HeavyRequests;
import io.barnabas.net.memory.WaitingMemory;
import io.barnabas.world.MemoryFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.ClosedChannelException;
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
 * One request of a client connection, from its parsing until its response is written. The monitor
 * of the connection's response queue guards its state.
 */
final class PendingCall implements Call, RequestHeading {
  /**
   * The factor from a response's serialised length to its estimated heap, which includes its
   * objects and the copies of its strings.
   */
  private static final int RESPONSE_FACTOR = 3;

  private final Session session;
  private final ApiKeys api;
  private final short version;
  private final int correlationId;
  private final String clientId;
  private final long receivedNanos;
  private volatile long handledNanos;
  private volatile boolean isOfFollower;

  /** The latest permissions of this request if an authorizer plug-in decides them, or else null. */
  private volatile @Nullable Access pluginAccess;

  enum State {
    /** The handler has not responded yet. */
    OPEN,
    /**
     * The handler has responded or requested that the connection be closed, and no thread is
     * writing the response yet.
     */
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

  /**
   * How long the request waited for heap in {@link HeavyRequests} before it was parsed. Set before
   * the handler runs.
   */
  private long queuedNanos;

  /** The length, without records, of a response that was ready when the call was queued; else 0. */
  private int waitingBytes;

  /** The heap that the parsed request takes. Set before the handler runs. */
  private long requestBytes;

  /**
   * The connection's account for the heap of waiting fetches and responses. It is null until {@link
   * #startHeapAccounting} is called.
   */
  private WaitingMemory.@Nullable Account memory;

  /**
   * The heap bound against which this request counts while its handler keeps it, or null if it is
   * exempt. Set by {@link #startHeapAccounting}.
   */
  private WaitingMemory.@Nullable Queued queued;

  /**
   * The heap bytes that this call currently counts in its connection's account. Only one thread at
   * a time accesses it.
   */
  private long heldBytes;

  private volatile boolean hasLeft;

  /**
   * The client's row in the table of clients, or null if the client has not authenticated. Set
   * before the handler runs.
   */
  private @Nullable TrackedClient tracked;

  /**
   * The longest pause that a quota has imposed for this call. Set before the call gets its
   * response.
   */
  private long throttleNanos;

  /** The part of the wait that the latency metrics leave out. Set before the call's response. */
  private long excludedNanos;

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
    session.counters().countRequest(api, version);
  }

  /** Records the estimated heap of the parsed request. */
  void setRequestHeapBytes(long heapBytes) {
    requestBytes = heapBytes;
  }

  /**
   * Starts counting this call against the heap bounds for waiting requests, and records how long it
   * waited to be parsed. Called before its handler runs.
   */
  void startHeapAccounting(WaitingMemory.Account account, long waitedNanos) {
    queuedNanos = waitedNanos;
    memory = account;
    queued = heapBoundFor(account);
    if (api == ApiKeys.FETCH || api == ApiKeys.SHARE_FETCH) {
      setHeldBytes(requestBytes);
    }
  }

  /**
   * Sets the row of the table of clients in which this call is recorded. Called before its handler
   * runs.
   */
  void setTrackedClient(TrackedClient row) {
    tracked = row;
  }

  boolean hasSpaceToWait() {
    return queued == null || queued.mayEnqueue();
  }

  /**
   * Returns the heap bound against which this request counts while it waits, or null if it is
   * exempt. Small requests are exempt, and fetches count in their connection's account. The
   * coordinator counts JoinGroup and SyncGroup itself, since they can wait for minutes and must not
   * block other requests. Clients must not be able to block the requests by which nodes change an
   * ISR, end a transaction or store acknowledgements; those need ClusterAction.
   */
  private WaitingMemory.@Nullable Queued heapBoundFor(WaitingMemory.Account account) {
    return switch (api) {
      case FETCH, SHARE_FETCH, JOIN_GROUP, SYNC_GROUP -> null;
      case ALTER_PARTITION, ASSIGN_REPLICAS_TO_DIRS, WRITE_TXN_MARKERS, WRITE_SHARE_GROUP_STATE ->
          null;
      case PRODUCE ->
          requestBytes > WaitingMemory.LIGHT_WRITE_BYTES ? account.queuedWrites() : null;
      default -> requestBytes > WaitingMemory.LIGHT_BYTES ? account.queuedRequests() : null;
    };
  }

  /**
   * Stops counting the request against the heap bound for queued requests, because its handler is
   * done with it.
   */
  private void releaseQueuedHeap() {
    if (queued != null) {
      hasLeft = true;
      queued.dequeue(this);
    }
  }

  /**
   * Counts the heap of a response of this length in the connection's account, in place of the
   * request. Called with 0 once the response is written.
   */
  void accountResponseHeap(int length) {
    setHeldBytes((long) RESPONSE_FACTOR * length);
  }

  private void setHeldBytes(long bytes) {
    long counted = bytes <= WaitingMemory.LIGHT_BYTES ? 0 : bytes;
    if (counted != heldBytes && memory != null) {
      memory.addHeldBytes(counted - heldBytes);
      heldBytes = counted;
    }
  }

  /**
   * Marks this call as a follower's Fetch, whose times are counted separately from those of
   * consumers.
   */
  void markAsFollowerFetch() {
    isOfFollower = true;
  }

  /**
   * Records that the handler has returned. A large request that has no response yet counts against
   * the heap bound for queued requests from now on.
   */
  void onHandlerReturned() {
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

  /**
   * Moves the call from OPEN to DONE or TAKEN. Stores the handler's response and its reason for
   * closing the connection, either of which may be null.
   */
  void setResult(State next, @Nullable ApiMessage message, @Nullable String reasonToClose) {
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

  /**
   * Claims the response for writing by moving the call from DONE to TAKEN. Returns false, and
   * changes nothing, in any other state.
   */
  boolean tryClaimForWriting() {
    boolean isDone = state == State.DONE;
    if (isDone) {
      state = State.TAKEN;
    }
    return isDone;
  }

  /**
   * Moves the call to DROPPED but keeps its disconnect callback, which the thread that closes the
   * connection runs.
   */
  void markDropped() {
    state = State.DROPPED;
  }

  /**
   * Moves the call to DROPPED, and adds its disconnect callback, if any, to the list for the caller
   * to run.
   */
  void drop(List<Runnable> actions) {
    state = State.DROPPED;
    onDrain = null;
    if (onDisconnect != null) {
      actions.add(onDisconnect);
      onDisconnect = null;
    }
  }

  /**
   * Registers the callback for a disconnect before the response. Returns true if the connection has
   * already ended, so that the caller must run the callback at once.
   */
  boolean registerDisconnectCallback(Runnable action, boolean hasEnded) {
    if (onDisconnect != null) {
      throw new IllegalStateException("a second action for " + this);
    }
    if (!hasEnded && state == State.OPEN) {
      onDisconnect = action;
    }
    return hasEnded || state == State.DROPPED;
  }

  /**
   * Registers the callback for a node shutdown before the response. Returns true if the shutdown
   * has already begun, so that the caller must run the callback at once.
   */
  boolean registerDrainCallback(Runnable action, boolean hasEnded, boolean isDraining) {
    if (onDrain != null) {
      throw new IllegalStateException("a second action for " + this);
    }
    boolean isWaiting = !hasEnded && state == State.OPEN;
    if (isWaiting && !isDraining) {
      onDrain = action;
    }
    return isWaiting && isDraining;
  }

  /**
   * Removes the call's shutdown callback, if any, and adds it to the list for the caller to run.
   */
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

  /**
   * Computes the size of a response that must wait behind earlier ones, and counts its heap in the
   * connection's account. It may be much larger than its request.
   */
  void measureWaitingResponse() throws IOException {
    waitingBytes =
        measure(Objects.requireNonNull(response), new ObjectSerializationCache())
            .sizeExcludingZeroCopy();
  }

  /**
   * Computes the size of a response, and counts its heap in the connection's account.
   *
   * @param cache receives a copy of each string of the response
   * @throws IOException if the connection has ended meanwhile
   */
  MessageSizeAccumulator measure(ApiMessage message, ObjectSerializationCache cache)
      throws IOException {
    MessageSizeAccumulator size = new AccountedSize();
    try {
      message.addSize(size, cache, version);
    } catch (UncheckedIOException e) {
      throw Objects.requireNonNull(e.getCause());
    }
    accountResponseHeap(size.sizeExcludingZeroCopy());
    return size;
  }

  /**
   * Counts a large response while it is measured, and stops if its connection is closed for lack of
   * heap. Otherwise each processor could copy the strings of one response before any is counted.
   */
  private final class AccountedSize extends MessageSizeAccumulator {
    private static final int STEP_BYTES = 64 * 1024;

    private int accountedBytes = waitingBytes;

    @Override
    public void addBytes(int bytes) {
      super.addBytes(bytes);
      if (sizeExcludingZeroCopy() - accountedBytes >= STEP_BYTES) {
        accountedBytes = sizeExcludingZeroCopy();
        accountResponseHeap(accountedBytes);
        if (session.responses().isEnded()) {
          throw new UncheckedIOException(new ClosedChannelException());
        }
      }
    }
  }

  int waitingBytes() {
    return waitingBytes;
  }

  /** Writes the response, if there is one, and releases its stored records. */
  void writeTo(ResponseWriter writer) throws IOException {
    long beganNanos = recordResponseMetrics();
    long writesBefore = writer.writeCount();
    try {
      if (response != null) {
        writer.write(this, response);
      }
    } finally {
      releaseRecords();
    }
    // If the response only went into the buffer, sending took too little time to be worth reading
    // the clock.
    recordInClientTable(
        beganNanos,
        writer.writeCount() == writesBefore ? beganNanos : session.counters().nanoTime());
  }

  /**
   * Records the request and its times in the client's row of the table of clients. Time spent
   * behind earlier responses counts as waiting time of this request.
   */
  private void recordInClientTable(long beganNanos, long sentNanos) {
    if (tracked == null) {
      return;
    }
    if (api != ApiKeys.PRODUCE && (api != ApiKeys.FETCH || isOfFollower)) {
      tracked.recordResponse();
      return;
    }
    long workNanos = readyNanos - receivedNanos;
    long handlerNanos = handledNanos - receivedNanos;
    long localNanos = handlerNanos == 0 ? workNanos : Math.min(handlerNanos, workNanos);
    long waitNanos = beganNanos - receivedNanos - localNanos;
    tracked.recordResponse(api, localNanos, waitNanos, sentNanos - beganNanos, throttleNanos);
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

  CloseException newCloseException() {
    return new CloseException(Objects.requireNonNull(closeReason));
  }

  /**
   * Updates the metrics for the request's times and the response's errors, right before the
   * response is written.
   *
   * @return the current time in nanoseconds
   */
  private long recordResponseMetrics() {
    long handled = handledNanos;
    long shift = Math.max(0, Math.min(excludedNanos, readyNanos - handled));
    long nowNanos =
        session
            .counters()
            .recordRequestTimes(
                api, isOfFollower, receivedNanos + shift, handled + shift, readyNanos);
    if (response != null) {
      session.counters().countErrors(api, response, activity());
    }
    return nowNanos;
  }

  /** Begins to measure how long the response takes to send. Returns null if no sample is due. */
  SampledTimes.@Nullable Sample beginSendSample() {
    return session
        .counters()
        .sampled()
        .beginSampleIfDue(api, isOfFollower, readyNanos, queuedNanos);
  }

  @Override
  public ApiKeys api() {
    return api;
  }

  @Override
  public int correlationId() {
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
    // A plug-in is asked once for each request, as in Kafka, but again for each read of a fetch.
    Access earlier = pluginAccess;
    if (earlier != null && (api != ApiKeys.FETCH || earlier.failure().isPresent())) {
      return earlier;
    }
    Access access = session.admission().accessFor(session.client(), this, activity());
    if (access.mayWait()) {
      pluginAccess = access;
    }
    return access;
  }

  /**
   * Closes the connection and drops the response if an authorizer plug-in has failed for this
   * request. The client then tries again, which it would not after a denial.
   */
  private boolean closeIfAuthorizerFailed(ApiMessage message) {
    Access access = pluginAccess;
    if (access == null || access.failure().isEmpty()) {
      return false;
    }
    ResponseRecords.close(message);
    close(access.failure().orElseThrow());
    return true;
  }

  @Override
  public ClientActivity activity() {
    return tracked == null ? ClientActivity.NONE : tracked;
  }

  @Override
  public void pauseReadingUntil(CompletionStage<?> done) {
    session.readPauses().pauseUntil(done);
  }

  @Override
  public void pauseReadingFor(long nanos) {
    throttleNanos = Math.max(throttleNanos, nanos);
    session.readPauses().pauseForNanos(nanos);
  }

  @Override
  public void excludeFromRequestTime(long nanos) {
    excludedNanos = nanos;
  }

  @Override
  public void respond(ApiMessage message) {
    if (closeIfAuthorizerFailed(message)) {
      return;
    }
    releaseQueuedHeap();
    session.responses().completeCall(this, message, null);
  }

  @Override
  public void respondOnCurrentThread(ApiMessage message) {
    if (closeIfAuthorizerFailed(message)) {
      return;
    }
    releaseQueuedHeap();
    session.responses().respondOnCurrentThread(this, message);
  }

  @Override
  public void runAfterProduceBurst(Runnable action) {
    session.burst().deferAction(action);
  }

  @Override
  public void respondNothing() {
    releaseQueuedHeap();
    session.responses().completeCall(this, null, null);
  }

  @Override
  public void close(String reason) {
    releaseQueuedHeap();
    session.responses().completeCall(this, null, reason);
  }

  void respondAndClose(ApiMessage message, String reason) {
    releaseQueuedHeap();
    session.responses().completeCall(this, message, reason);
  }

  @Override
  public void onDisconnect(Runnable action) {
    // The request's heap is released first, because a handler that is notified of the disconnect
    // need not respond.
    session
        .responses()
        .onDisconnect(
            this,
            () -> {
              releaseQueuedHeap();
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
