package io.barnabas.net.peers;

import io.barnabas.world.Clock;
import io.barnabas.world.Connection;
import io.barnabas.world.World;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/**
 * A connection for one thread that sends a request and waits for its reply, again and again, to one
 * peer at a time. That thread writes the requests and reads the replies itself, so a round trip
 * wakes no other thread. Any thread may interrupt the wait with {@link #breakIn}.
 */
public final class PeerLine implements AutoCloseable {
  private static final int HEAD_BYTES = 2 * Integer.BYTES;
  private static final int SMALLEST_BYTES = 4_096;

  /**
   * Up to this length, a longer reply makes the buffer twice as large as needed, so that replies of
   * growing length do not each allocate one.
   */
  private static final int MAX_SPARE_BYTES = 2 << 20;

  /** A larger buffer is kept for this long after the last reply that needed it. */
  private static final long KEEP_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final World world;
  private final String purpose;
  private final PeerLimits limits;
  private final ReentrantLock lock = new ReentrantLock();

  // Under the lock.
  private @Nullable Connection connection;
  private Clock.@Nullable Timer timer;
  private boolean closed;

  /** The reason for giving up the current or next request. Written under the lock. */
  private volatile @Nullable String brokenBy;

  /** The time by which the reply must arrive. Only valid while {@link #waits}. */
  private volatile long dueNanos;

  private volatile boolean waits;

  /** Whether the reply has begun to arrive. */
  private volatile boolean comes;

  // Only the asking thread uses these.
  private @Nullable InetSocketAddress address;
  private @Nullable PeerVersions versions;
  private ByteBuffer memory = ByteBuffer.allocateDirect(SMALLEST_BYTES);
  private long lastLongNanos;
  private int lastCorrelationId;
  private long lastAskedNanos;

  /**
   * Opens no connection yet.
   *
   * @param purpose names this node to its peers, as the client id
   * @param limits for each connection
   */
  public PeerLine(World world, String purpose, PeerLimits limits) {
    this.world = world;
    this.purpose = purpose;
    this.limits = limits;
  }

  /**
   * Sends a request and waits for its reply. The reply's records and byte buffers are valid until
   * the next request.
   *
   * @param newest the newest version in which this node can write the request; the request is sent
   *     in the newest version that the peer knows too
   * @param waitMs the time for which the peer may delay its reply; the silence limit is added to it
   * @throws IOException if there is no reply; the connection has ended then, and the next request
   *     opens another one
   */
  public ApiMessage ask(
      InetSocketAddress to, ApiKeys api, short newest, ApiMessage request, int waitMs)
      throws IOException {
    Exchange exchange = Exchange.of(api, newest, purpose, request);
    exchange.correlationId = ++lastCorrelationId;
    boolean replied = false;
    try {
      Connection open = connected(to);
      exchange.fit(versions(open));
      lastAskedNanos = world.clock().nanoTime();
      dueNanos = lastAskedNanos + TimeUnit.MILLISECONDS.toNanos(waitMs) + maxSilenceNanos();
      waits = true;
      open.write(exchange.frame());
      ApiMessage reply = exchange.read(receive(open, exchange));
      replied = true;
      return reply;
    } catch (IOException e) {
      throw new IOException("%s:%s: %s".formatted(to.getHostString(), to.getPort(), why(e)), e);
    } catch (UnsupportedVersionException e) {
      throw new IOException(
          "%s:%s: %s".formatted(to.getHostString(), to.getPort(), e.getMessage()), e);
    } catch (RuntimeException | OutOfMemoryError e) {
      throw new IOException(
          "%s:%s: a reply that cannot be read: %s".formatted(to.getHostString(), to.getPort(), e),
          e);
    } finally {
      waits = false;
      comes = false;
      if (!replied) {
        end();
        heardOf();
      }
    }
  }

  /** Asks on each new connection: after a restart the peer may serve other versions. */
  private PeerVersions versions(Connection open) throws IOException {
    PeerVersions known = versions;
    if (known == null) {
      dueNanos = world.clock().nanoTime() + maxSilenceNanos();
      waits = true;
      known = PeerVersions.ask(open, purpose);
      versions = known;
    }
    return known;
  }

  private String why(IOException e) {
    String broken = brokenBy;
    if (broken != null) {
      return broken;
    }
    return e.getMessage() == null ? e.toString() : e.getMessage();
  }

  /** Clears the reason for breaking in, as the interrupted request has ended. */
  private void heardOf() {
    lock.lock();
    try {
      brokenBy = null;
    } finally {
      lock.unlock();
    }
  }

  /** The present connection if it leads to this peer and was used recently; a new one otherwise. */
  private Connection connected(InetSocketAddress to) throws IOException {
    lock.lock();
    try {
      checkOpen();
      Connection present = connection;
      long idleNanos = world.clock().nanoTime() - lastAskedNanos;
      if (present != null
          && to.equals(address)
          && !LoggedInConnection.isOver(present, world.clock().nanoTime())
          && idleNanos < TimeUnit.MILLISECONDS.toNanos(limits.maxIdleMs())) {
        return present;
      }
    } finally {
      lock.unlock();
    }
    end();
    Connection opened =
        world.network().connect(to, TimeUnit.MILLISECONDS.toNanos(limits.connectTimeoutMs()));
    address = to;
    versions = null;
    lock.lock();
    try {
      connection = opened;
      checkOpen();
      if (brokenBy != null) {
        throw new IOException(brokenBy);
      }
      watchAfter(maxSilenceNanos());
      return opened;
    } finally {
      lock.unlock();
    }
  }

  private void checkOpen() throws IOException {
    if (closed) {
      throw new IOException("nothing is asked any more");
    }
  }

  /** Reads one whole reply. Returns the bytes after its correlation id. */
  private ByteBuffer receive(Connection open, Exchange exchange) throws IOException {
    shrink();
    ByteBuffer bytes = memory.clear();
    readUpTo(HEAD_BYTES, open, bytes);
    comes = true;
    int end = Integer.BYTES + bytes.getInt(0);
    if (end < HEAD_BYTES || end - Integer.BYTES > limits.maxReplyBytes()) {
      throw new IOException(
          "a reply to %s of %s bytes; at most %s are taken"
              .formatted(exchange, end - Integer.BYTES, limits.maxReplyBytes()));
    }
    if (bytes.getInt(Integer.BYTES) != exchange.correlationId) {
      throw new IOException("a reply to no request, or not to the last");
    }
    if (bytes.capacity() < end) {
      int capacity = end <= MAX_SPARE_BYTES ? 2 * end : end;
      bytes = ByteBuffer.allocateDirect(capacity).put(bytes.flip());
      memory = bytes;
    }
    if (end > 2 * MAX_SPARE_BYTES) {
      lastLongNanos = lastAskedNanos;
    }
    readUpTo(end, open, bytes);
    if (bytes.position() > end) {
      throw new IOException("more than the reply to " + exchange);
    }
    return bytes.flip().position(HEAD_BYTES);
  }

  /**
   * Releases a large buffer that no recent reply has needed. Otherwise the node's connections could
   * together fill the memory outside the heap.
   */
  private void shrink() {
    if (memory.capacity() > 2 * MAX_SPARE_BYTES && lastAskedNanos - lastLongNanos > KEEP_NANOS) {
      memory = ByteBuffer.allocateDirect(SMALLEST_BYTES);
    }
  }

  /** The capacity of the reply buffer. */
  int keptBytes() {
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
   * Gives up the current request, or the next one if there is none. Lets a reply that has begun to
   * arrive finish: with repeated calls a long reply would never arrive.
   */
  public void breakIn() {
    if (!comes) {
      breakIn("the request was given up");
    }
  }

  private void breakIn(String why) {
    Connection open;
    lock.lock();
    try {
      brokenBy = why;
      open = connection;
    } finally {
      lock.unlock();
    }
    if (open != null) {
      open.close();
    }
  }

  /** Gives up the current request and refuses all later ones. */
  @Override
  public void close() {
    lock.lock();
    try {
      closed = true;
    } finally {
      lock.unlock();
    }
    end();
  }

  private void end() {
    Connection open;
    Clock.Timer set;
    lock.lock();
    try {
      open = connection;
      connection = null;
      set = timer;
      timer = null;
    } finally {
      lock.unlock();
    }
    if (set != null) {
      set.cancel();
    }
    if (open != null) {
      open.close();
    }
  }

  private long maxSilenceNanos() {
    return TimeUnit.MILLISECONDS.toNanos(limits.maxSilenceMs());
  }

  /** One timer serves all requests. A timer for each would cost as much as sending the request. */
  private void watchAfter(long nanos) {
    timer = world.clock().schedule(nanos, this::watch);
  }

  private void watch() {
    lock.lock();
    try {
      if (connection == null) {
        return;
      }
      long left = waits ? dueNanos - world.clock().nanoTime() : maxSilenceNanos();
      if (left > 0) {
        watchAfter(left);
        return;
      }
    } finally {
      lock.unlock();
    }
    breakIn("there was no reply in time");
  }
}
