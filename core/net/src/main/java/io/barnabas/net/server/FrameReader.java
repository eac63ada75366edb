package io.barnabas.net.server;

import io.barnabas.net.MalformedRequestException;
import io.barnabas.net.memory.NoMemoryException;
import io.barnabas.net.memory.RequestMemory;
import io.barnabas.net.memory.Slab;
import io.barnabas.net.memory.UnauthenticatedShare;
import io.barnabas.world.Connection;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.protocol.ApiKeys;
import org.jspecify.annotations.Nullable;

/**
 * Splits the bytes of a connection into length-prefixed requests. Its buffer is tiny until the
 * client's first bytes arrive, then small. It grows while the client sends large requests or many
 * at a time, and shrinks afterwards. Only the connection's reading thread may use it, unless a
 * method says otherwise.
 */
final class FrameReader {
  /**
   * The size of a new connection's receive buffer, which is enough for a client's first request.
   */
  private static final int FIRST_BYTES = 128;

  /** The shortest request header: API, version, correlation id, length of the client id. */
  private static final int MIN_FRAME_BYTES = 10;

  /** Reading ahead grows the buffer to at most this size. Only a longer request needs more. */
  private static final int MAX_READ_AHEAD_BYTES = 256 * 1024;

  private static final int GROWTH = 4;

  /** The buffer shrinks after this many reads that filled at most a quarter of it. */
  private static final int SPARE_FILLINGS = 64;

  private final Connection connection;
  private final RequestMemory memory;
  private final BeforeWaiting beforeWaiting;
  private final BooleanSupplier ended;

  private int minFrameBytes = MIN_FRAME_BYTES;
  private int maxFrameBytes;
  private ByteBuffer bytes = ByteBuffer.allocate(FIRST_BYTES).limit(0);
  private @Nullable Slab slab;
  private boolean isAuthenticated = true;

  /**
   * The share of memory for unauthenticated clients in which the current request holds a permit, or
   * null if it holds none.
   */
  private @Nullable UnauthenticatedShare unauthenticatedShare;

  private int frameEnd;

  private int wantedCapacity = FIRST_BYTES;
  private int spareFillings;
  private long reads;
  private long frames;

  private volatile @Nullable UnauthenticatedShare awaitedShare;
  private volatile long readCount;
  private volatile long incompleteLargeFrameNumber = -1;

  /** Sends finished responses before the reading thread waits. */
  @FunctionalInterface
  interface BeforeWaiting {
    void run() throws IOException;
  }

  /**
   * Creates a reader for a new connection.
   *
   * @param beforeWaiting runs before each wait for the client or for memory
   * @param ended tells whether the connection has ended, which cancels a wait for memory
   */
  FrameReader(
      Connection connection,
      RequestMemory memory,
      int maxFrameBytes,
      BeforeWaiting beforeWaiting,
      BooleanSupplier ended) {
    this.connection = connection;
    this.memory = memory;
    this.maxFrameBytes = maxFrameBytes;
    this.beforeWaiting = beforeWaiting;
    this.ended = ended;
  }

  /**
   * Sets the allowed frame sizes and the client's authentication state, from the next frame on.
   *
   * @param bare whether frames are raw SASL tokens without a header, so that any length down to 0
   *     is valid
   * @param authenticated whether the client has authenticated
   */
  void setFrameLimits(boolean bare, int maxBytes, boolean authenticated) {
    isAuthenticated = authenticated;
    minFrameBytes = bare ? 0 : MIN_FRAME_BYTES;
    maxFrameBytes = maxBytes;
  }

  /**
   * Waits for the next request and drops the previous one.
   *
   * @return false if the client has closed the connection
   * @throws MalformedRequestException if the request's length is out of range
   */
  boolean readNextFrame() throws IOException, MalformedRequestException {
    bytes.position(frameEnd);
    frames++;
    if (!fill(Integer.BYTES)) {
      return false;
    }
    int length = bytes.getInt(bytes.position());
    if (length < minFrameBytes || length > maxFrameBytes) {
      Optional<MalformedRequestException> other =
          frames == 1 ? OtherProtocols.recognise(length) : Optional.empty();
      throw other.orElseGet(() ->
          new MalformedRequestException(
              "it sent a request of %s bytes, where %s to %s are allowed"
                  .formatted(length, minFrameBytes, maxFrameBytes)));
    }
    if (!fill(Integer.BYTES + length)) {
      return false;
    }
    if (incompleteLargeFrameNumber >= 0) {
      incompleteLargeFrameNumber = -1;
    }
    bytes.position(bytes.position() + Integer.BYTES);
    frameEnd = bytes.position() + length;
    return true;
  }

  /**
   * Discards the current request after its handler is done. A buffer that was borrowed for it is
   * returned now, because the next read may block for a long time.
   */
  void releaseCurrentFrame() throws IOException {
    bytes.position(frameEnd);
    releaseBorrowedBuffer();
    leaveUnauthenticatedShare();
    frameEnd = bytes.position();
  }

  /**
   * Returns whether the next request is already completely in the buffer and belongs to the given
   * API.
   */
  boolean hasBufferedRequestOf(ApiKeys api) {
    int left = bytes.limit() - frameEnd - Integer.BYTES;
    return left >= Short.BYTES
        && bytes.getInt(frameEnd) <= left
        && bytes.getShort(frameEnd + Integer.BYTES) == api.id;
  }

  /**
   * Returns the receive buffer. The current request lies between its position and {@link
   * #frameEnd()}.
   */
  ByteBuffer bytes() {
    return bytes;
  }

  int frameEnd() {
    return frameEnd;
  }

  /** Releases the receive buffer. No request can be read afterwards. */
  void close() {
    bytes = ByteBuffer.allocate(0);
    frameEnd = 0;
    releaseSlab();
    leaveUnauthenticatedShare();
  }

  /**
   * Wakes this reader if it waits for memory, after its connection has ended. Hundreds of
   * unauthenticated requests may wait for permits, so they are woken only if this reader is among
   * them. Any thread may call this.
   */
  void wakeIfWaitingForMemory() {
    UnauthenticatedShare share = awaitedShare;
    if (share != null) {
      share.wakeWaiters();
    }
    memory.wakeWaiters();
  }

  /** The number of reads so far that returned bytes. For any thread. */
  long readCount() {
    return readCount;
  }

  /**
   * Returns the sequence number (from 1) of the partly received request that holds a large buffer.
   * Returns -1 if there is none, or if it is itself waiting for memory. Any thread may call this.
   */
  long incompleteLargeFrameNumber() {
    return incompleteLargeFrameNumber;
  }

  private boolean fill(int count) throws IOException {
    if (bytes.remaining() >= count) {
      return true;
    }
    beforeWaiting.run();
    if (!bytes.hasRemaining()) {
      shrinkIfUnderused();
    }
    while (bytes.remaining() < count) {
      makeSpace(count);
      if (!read(count)) {
        return false;
      }
    }
    return true;
  }

  /**
   * Swaps a large buffer that was borrowed for one request for a small buffer. The bytes after that
   * request always fit, because {@link #read} limits how far it reads ahead.
   */
  private void releaseBorrowedBuffer() throws NoMemoryException {
    Slab current = slab;
    if (current != null
        && !current.isResident()
        && current.capacity() > RequestMemory.SMALL_BYTES) {
      switchToSlab(memory.acquireSmallSlab());
    }
  }

  private boolean read(int count) throws IOException {
    int start = bytes.position();
    int end = bytes.limit();
    int room = bytes.capacity();
    Slab current = slab;
    if (current != null && !current.isResident()) {
      // This large buffer is borrowed for one request, so the bytes after it must fit into a small
      // one.
      room = (int) Math.min(room, (long) start + count + RequestMemory.SMALL_BYTES);
    }
    bytes.limit(room).position(end);
    int read;
    try {
      read = connection.read(bytes);
    } finally {
      end = bytes.position();
      bytes.limit(end).position(start);
    }
    if (read < 0) {
      return false;
    }
    if (end == bytes.capacity() && count <= end) {
      // An unauthenticated client reads ahead only into a small buffer, because a larger one needs
      // a permit.
      int mostBytes = isAuthenticated ? MAX_READ_AHEAD_BYTES : RequestMemory.SMALL_BYTES;
      wantedCapacity = Math.max(wantedCapacity, Math.min(end * GROWTH, mostBytes));
    }
    reads++;
    readCount = reads;
    return true;
  }

  /**
   * Resets the empty receive buffer, and replaces it by a smaller one if many reads in a row have
   * filled at most a quarter of it.
   */
  private void shrinkIfUnderused() throws IOException {
    int filled = bytes.limit();
    bytes.clear().limit(0);
    Slab current = slab;
    if (current == null || current.capacity() == RequestMemory.SMALL_BYTES) {
      return;
    }
    int capacity = current.capacity();
    spareFillings = filled <= capacity / GROWTH ? spareFillings + 1 : 0;
    if (spareFillings > SPARE_FILLINGS) {
      spareFillings = 0;
      wantedCapacity = Math.min(capacity / GROWTH, MAX_READ_AHEAD_BYTES);
      switchToSlab(memory.acquireSmallSlab());
    }
  }

  private void makeSpace(int count) throws IOException {
    int held = bytes.remaining();
    int capacity = bytes.capacity();
    if (capacity < count && (held == capacity || capacity < RequestMemory.SMALL_BYTES)) {
      grow(count, held);
    } else if (capacity < wantedCapacity && held <= RequestMemory.SMALL_BYTES) {
      growForReadAhead();
    }
    int needed = Math.min(count, bytes.capacity());
    if (bytes.position() + needed > bytes.capacity()
        || (bytes.position() >= bytes.capacity() / 2 && held <= bytes.capacity() / GROWTH)) {
      bytes.compact().flip();
    }
  }

  private void grow(int count, int held) throws IOException {
    if (bytes.capacity() < RequestMemory.SMALL_BYTES) {
      switchToSlab(memory.acquireSmallSlab());
      return;
    }
    incompleteLargeFrameNumber = -1;
    if (!isAuthenticated && unauthenticatedShare == null) {
      UnauthenticatedShare share = memory.unauthenticatedShare(count);
      awaitedShare = share;
      share.acquirePermit(ended);
      awaitedShare = null;
      unauthenticatedShare = share;
    }
    Slab larger = memory.acquireSlab(held, count, ended);
    if (isAuthenticated && larger.capacity() >= count) {
      memory.makeResidentIfSpace(larger);
    }
    switchToSlab(larger);
    incompleteLargeFrameNumber = frames;
  }

  /** Replaces the buffer by one for several requests at a time, if there is memory for it. */
  private void growForReadAhead() throws IOException {
    if (wantedCapacity <= RequestMemory.SMALL_BYTES) {
      switchToSlab(memory.acquireSmallSlab());
      return;
    }
    Slab larger = memory.tryAcquireResidentSlab(wantedCapacity);
    if (larger == null) {
      wantedCapacity = bytes.capacity();
    } else {
      switchToSlab(larger);
    }
  }

  private void switchToSlab(Slab other) {
    other.bytes().put(bytes).flip();
    releaseSlab();
    slab = other;
    bytes = other.bytes();
  }

  private void leaveUnauthenticatedShare() {
    UnauthenticatedShare share = unauthenticatedShare;
    unauthenticatedShare = null;
    if (share != null) {
      share.releasePermit();
    }
  }

  private void releaseSlab() {
    Slab old = slab;
    slab = null;
    if (old != null) {
      memory.releaseSlab(old);
    }
  }
}
