package io.barnabas.net.peers;

import io.barnabas.net.memory.RequestBytes;
import io.barnabas.world.Clock;
import io.barnabas.world.Connection;
import io.barnabas.world.Network;
import io.barnabas.world.World;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Readable;
import org.jspecify.annotations.Nullable;

/**
 * A blocking connection for one thread that repeatedly sends a request to a peer and waits for the
 * response. That thread writes and reads the socket itself, so a round trip wakes no other thread.
 * Any thread may abort the wait with {@link #abortRequest}.
 */
public final class PeerLine implements AutoCloseable {
  private static final int HEAD_BYTES = 2 * Integer.BYTES;
  private static final int SMALLEST_BYTES = 4_096;

  /**
   * Up to this length, a longer reply makes the buffer twice as large as needed, so that replies of
   * growing length do not each allocate one.
   */
  private static final int MAX_SPARE_BYTES = 2 << 20;

  /**
   * For a response of more than 2 MiB, the buffer's capacity is rounded up to a multiple of this
   * size instead of being doubled.
   */
  private static final long GROWTH_BYTES = 1 << 20;

  /** How long a large response buffer is kept after the last response that needed it. */
  private static final long KEEP_NANOS = TimeUnit.SECONDS.toNanos(10);

  /**
   * The longest time after sending for which an aborted request may still receive its response,
   * which avoids reconnecting.
   */
  private static final long MAX_GRACE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

  /**
   * A connection that opened faster than this is cheap to replace, so aborting a request closes it
   * without waiting for the response.
   */
  private static final long COSTLY_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  private static final String GIVEN_UP = "the request was given up";

  private final World world;
  private final ConnectTimeouts timeouts;
  private final String purpose;
  private final PeerLimits limits;
  private final IntPredicate resize;
  private final ReentrantLock lock = new ReentrantLock();

  // Under the lock.
  private @Nullable Connection connection;
  private Clock.@Nullable Timer timer;
  private boolean closed;

  /**
   * How long after sending an aborted request may still wait for its response. It is the time that
   * the connection took to open, at most {@link #MAX_GRACE_NANOS}, or 0 if it opened quickly.
   */
  private volatile long graceNanos;

  /**
   * The time at which the last request was sent or the connection was opened. Only the requesting
   * thread writes it, so that thread may read it without the lock.
   */
  private long lastAskedNanos;

  /**
   * The reason why the current or next request is aborted, or null if it is not. Written under the
   * lock.
   */
  private volatile @Nullable String abortReason;

  /**
   * The deadline for the current request's response. Only valid while {@link #isAwaitingResponse}
   * is true.
   */
  private volatile long dueNanos;

  private volatile boolean isAwaitingResponse;

  /** Whether the reply has begun to arrive. */
  private volatile boolean isResponseArriving;

  // Only the thread that sends the requests uses the following fields.
  private @Nullable InetSocketAddress address;
  private @Nullable PeerVersions versions;
  private ByteBuffer memory = ByteBuffer.allocateDirect(SMALLEST_BYTES);
  private long lastLongNanos;
  private int lastCorrelationId;

  /**
   * Creates a client on the {@code World}'s network. It connects with the first request.
   *
   * @param purpose the client id that peers see
   * @param limits the limits for each connection
   */
  public PeerLine(World world, String purpose, PeerLimits limits) {
    this(world, world.network(), purpose, limits, _ -> true);
  }

  /**
   * Creates a client that connects over the given network, such as one with TLS.
   *
   * @param resize receives each new capacity of the response buffer in bytes, and returns whether
   *     it is allowed
   */
  public PeerLine(
      World world, Network network, String purpose, PeerLimits limits, IntPredicate resize) {
    this.resize = resize;
    this.world = world;
    timeouts = new ConnectTimeouts(world.clock(), network, limits);
    this.purpose = purpose;
    this.limits = limits;
  }

  /**
   * Sends a request and blocks until its response arrives. The response's records and byte buffers
   * are valid until the next request.
   *
   * @param newest the newest version in which this node can write the request; the request is sent
   *     in the newest version that the peer supports too
   * @param waitMs the time for which the peer may delay its response; the silence limit is added to
   *     it
   * @throws IOException if there is no response. The next request then opens a new connection,
   *     unless this request was aborted before sending and the connection was slow to open
   */
  public ApiMessage sendAndReceive(
      InetSocketAddress to, ApiKeys api, short newest, ApiMessage request, int waitMs)
      throws IOException {
    PeerExchange exchange = PeerExchange.of(api, newest, purpose, request);
    return sendAndReceive(
        to,
        served -> {
          exchange.adaptToPeerVersions(served);
          return exchange;
        },
        ByteBufferAccessor::new,
        waitMs);
  }

  /**
   * Sends a request to a broker of another cluster as an ordinary client, and blocks until the
   * response arrives. Any version that both sides support is acceptable, and the heap for the
   * parsed response is bounded.
   *
   * @param request builds the request for a version
   */
  public ApiMessage sendAndReceiveAsClient(
      InetSocketAddress to, ApiKeys api, short newest, IntFunction<ApiMessage> request, int waitMs)
      throws IOException {
    return sendAndReceive(
        to,
        served -> {
          short version = served.newestCommonVersion(api, api.oldestVersion(), newest);
          return PeerExchange.of(api, version, purpose, request.apply(version));
        },
        RequestBytes::new,
        waitMs);
  }

  private ApiMessage sendAndReceive(
      InetSocketAddress to,
      Function<PeerVersions, PeerExchange> request,
      Function<ByteBuffer, Readable> reader,
      int waitMs)
      throws IOException {
    int correlationId = ++lastCorrelationId;
    boolean replied = false;
    try {
      Connection open = ensureConnected(to);
      PeerExchange exchange = request.apply(versions(open));
      exchange.setCorrelationId(correlationId);
      startResponseDeadline(TimeUnit.MILLISECONDS.toNanos(waitMs));
      open.write(exchange.frame());
      ApiMessage reply = exchange.parseResponse(reader.apply(receive(open, exchange)));
      replied = true;
      return reply;
    } catch (IOException e) {
      throw new IOException(
          "%s:%s: %s".formatted(to.getHostString(), to.getPort(), failureReason(e)), e);
    } catch (UnsupportedVersionException e) {
      throw new IOException(
          "%s:%s: %s".formatted(to.getHostString(), to.getPort(), e.getMessage()), e);
    } catch (RuntimeException | OutOfMemoryError e) {
      throw new IOException(
          "%s:%s: a response that cannot be read: %s"
              .formatted(to.getHostString(), to.getPort(), e),
          e);
    } finally {
      boolean givenUpUnsent = !isAwaitingResponse && abortReason != null;
      if (!replied && !(givenUpUnsent && graceNanos > 0)) {
        disconnect();
      }
      isAwaitingResponse = false;
      isResponseArriving = false;
      if (abortReason != null) {
        clearAbortReason();
      }
    }
  }

  /**
   * Sets the response deadline just before a request is written. Throws if the request has already
   * been aborted.
   */
  private void startResponseDeadline(long delayNanos) throws IOException {
    lock.lock();
    try {
      if (abortReason != null) {
        throw new IOException(abortReason);
      }
      lastAskedNanos = world.clock().nanoTime();
      dueNanos = lastAskedNanos + delayNanos + maxSilenceNanos();
      isAwaitingResponse = true;
    } finally {
      lock.unlock();
    }
  }

  /**
   * Returns the API versions that the peer supports. They are requested once for each connection,
   * because the peer may have restarted with another release.
   */
  private PeerVersions versions(Connection open) throws IOException {
    PeerVersions known = versions;
    if (known == null) {
      startResponseDeadline(0);
      known = PeerVersions.requestFromPeer(open, purpose);
      isAwaitingResponse = false;
      versions = known;
    }
    return known;
  }

  private String failureReason(IOException e) {
    String broken = abortReason;
    if (broken != null) {
      return broken;
    }
    return e.getMessage() == null ? e.toString() : e.getMessage();
  }

  /**
   * Clears the abort reason after the aborted request has ended, so that the next request can run.
   */
  private void clearAbortReason() {
    lock.lock();
    try {
      abortReason = null;
    } finally {
      lock.unlock();
    }
  }

  /**
   * Returns the current connection if it leads to this peer, was used recently and has a valid SASL
   * session. Otherwise opens a new connection.
   */
  private Connection ensureConnected(InetSocketAddress to) throws IOException {
    lock.lock();
    try {
      checkOpen();
      Connection present = connection;
      long idleNanos = world.clock().nanoTime() - lastAskedNanos;
      if (present != null
          && to.equals(address)
          && !AuthenticatedConnection.isSessionExpiring(present, world.clock().nanoTime())
          && idleNanos < TimeUnit.MILLISECONDS.toNanos(limits.maxIdleMs())) {
        return present;
      }
    } finally {
      lock.unlock();
    }
    disconnect();
    long beganNanos = world.clock().nanoTime();
    Connection opened = timeouts.connect(to);
    address = to;
    versions = null;
    lock.lock();
    try {
      if (closed) {
        opened.close();
      }
      checkOpen();
      connection = opened;
      lastAskedNanos = world.clock().nanoTime();
      long tookNanos = lastAskedNanos - beganNanos;
      graceNanos = tookNanos < COSTLY_NANOS ? 0 : Math.min(tookNanos, MAX_GRACE_NANOS);
      scheduleTimeoutCheck(maxSilenceNanos());
      return opened;
    } finally {
      lock.unlock();
    }
  }

  private void checkOpen() throws IOException {
    if (closed) {
      throw new IOException("the connection is closed");
    }
  }

  /** Reads one whole reply. Returns the bytes after its correlation id. */
  private ByteBuffer receive(Connection open, PeerExchange exchange) throws IOException {
    shrinkBufferIfUnused();
    ByteBuffer bytes = memory.clear();
    readUpTo(HEAD_BYTES, open, bytes);
    isResponseArriving = true;
    int end = Integer.BYTES + bytes.getInt(0);
    if (end < HEAD_BYTES || end - Integer.BYTES > limits.maxReplyBytes()) {
      throw new IOException(
          "a response to %s of %s bytes; at most %s are taken"
              .formatted(exchange, end - Integer.BYTES, limits.maxReplyBytes()));
    }
    if (!exchange.hasCorrelationId(bytes.getInt(Integer.BYTES))) {
      throw new IOException("a response to no request, or not to the last");
    }
    if (bytes.capacity() < end) {
      if (!resize.test(capacityFor(end))) {
        throw new IOException("there is no memory now for a response of %s bytes".formatted(end));
      }
      bytes = ByteBuffer.allocateDirect(capacityFor(end)).put(bytes.flip());
      memory = bytes;
    }
    if (end > 2 * MAX_SPARE_BYTES) {
      lastLongNanos = lastAskedNanos;
    }
    readUpTo(end, open, bytes);
    if (bytes.position() > end) {
      throw new IOException("more than the response to " + exchange);
    }
    return bytes.flip().position(HEAD_BYTES);
  }

  private static int capacityFor(int bytes) {
    if (bytes <= MAX_SPARE_BYTES) {
      return 2 * bytes;
    }
    return Math.clamp(Math.ceilDiv(bytes, GROWTH_BYTES) * GROWTH_BYTES, 0, Integer.MAX_VALUE);
  }

  /**
   * Releases a large buffer that no recent reply has needed. Otherwise the node's connections could
   * together fill the memory outside the heap.
   */
  private void shrinkBufferIfUnused() {
    if (memory.capacity() > 2 * MAX_SPARE_BYTES
        && lastAskedNanos - lastLongNanos > KEEP_NANOS
        && resize.test(SMALLEST_BYTES)) {
      memory = ByteBuffer.allocateDirect(SMALLEST_BYTES);
    }
  }

  /** Returns the current capacity of the response buffer in bytes. */
  int bufferCapacityBytes() {
    return memory.capacity();
  }

  private static void readUpTo(int end, Connection open, ByteBuffer bytes) throws IOException {
    while (bytes.position() < end) {
      if (open.read(bytes) < 0) {
        throw new EOFException("the peer has closed the connection");
      }
    }
  }

  // --- any thread

  /**
   * Aborts the current request, or the next one if none is in progress. A response that has begun
   * to arrive may finish, because with repeated aborts a long response would never arrive.
   *
   * <p>Aborting a sent request closes the connection, and reconnecting costs a TLS handshake and
   * authentication. So if the connection was slow to open, the response gets that much time to
   * arrive first.
   */
  public void abortRequest() {
    if (graceNanos == 0) {
      abortIf(() -> !isResponseArriving, GIVEN_UP);
      return;
    }
    long askedNanos;
    long leftNanos;
    lock.lock();
    try {
      abortReason = GIVEN_UP;
      if (!isAwaitingResponse) {
        return;
      }
      askedNanos = lastAskedNanos;
      leftNanos = askedNanos + graceNanos - world.clock().nanoTime();
    } finally {
      lock.unlock();
    }
    if (leftNanos > 0) {
      world.clock().schedule(leftNanos, () -> abortRequestSentAt(askedNanos));
    } else {
      abortRequestSentAt(askedNanos);
    }
  }

  /**
   * Aborts the request that was sent at the given time, unless it has completed or its response has
   * begun to arrive.
   */
  private void abortRequestSentAt(long askedNanos) {
    abortIf(
        () -> isAwaitingResponse && !isResponseArriving && lastAskedNanos == askedNanos, GIVEN_UP);
  }

  /**
   * Aborts the request and closes the connection if the condition holds. The condition is tested
   * under the lock, so that no request can begin between the test and the abort.
   */
  private void abortIf(BooleanSupplier isDue, String why) {
    Runnable ending;
    lock.lock();
    try {
      if (!isDue.getAsBoolean()) {
        return;
      }
      abortReason = why;
      ending = detach();
    } finally {
      lock.unlock();
    }
    ending.run();
  }

  /** Closes the connection, which fails the current request, and rejects all later requests. */
  @Override
  public void close() {
    lock.lock();
    try {
      closed = true;
    } finally {
      lock.unlock();
    }
    disconnect();
  }

  private void disconnect() {
    Runnable ending;
    lock.lock();
    try {
      ending = detach();
    } finally {
      lock.unlock();
    }
    ending.run();
  }

  /**
   * Clears the connection and timer fields, and returns an action that closes both. Call this under
   * the lock, and run the action after unlocking.
   */
  private Runnable detach() {
    Optional<Connection> open = Optional.ofNullable(connection);
    Optional<Clock.Timer> set = Optional.ofNullable(timer);
    connection = null;
    timer = null;
    return () -> {
      set.ifPresent(Clock.Timer::cancel);
      open.ifPresent(Connection::close);
    };
  }

  private long maxSilenceNanos() {
    return TimeUnit.MILLISECONDS.toNanos(limits.maxSilenceMs());
  }

  /**
   * Schedules the next check for an overdue response. One timer serves all requests, because a
   * timer for each would cost as much as sending the request.
   */
  private void scheduleTimeoutCheck(long nanos) {
    timer = world.clock().schedule(nanos, this::abortIfOverdue);
  }

  private void abortIfOverdue() {
    abortIf(this::isOverdue, "there was no response in time");
  }

  /**
   * Returns whether the current request's response has missed its deadline. If not, and the
   * connection is open, schedules the next check. The caller holds the lock.
   */
  private boolean isOverdue() {
    if (connection == null) {
      return false;
    }
    long left = isAwaitingResponse ? dueNanos - world.clock().nanoTime() : maxSilenceNanos();
    if (left > 0) {
      scheduleTimeoutCheck(left);
    }
    return left <= 0;
  }
}
