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
 * Cuts the bytes of a connection into requests. Its buffer is tiny until the client's first bytes,
 * then small. It grows while the client sends larger requests or many at a time, and shrinks
 * afterwards. For the connection's reading thread, unless a method says otherwise.
 */
final class FrameReader {
  /** Enough for a client's first request. */
  private static final int FIRST_BYTES = 128;

  /** The shortest request header: API, version, correlation id, length of the client id. */
  private static final int MIN_FRAME_BYTES = 10;

  /** Reading ahead grows the buffer to at most this size. Only a longer request needs more. */
  private static final int MAX_READ_AHEAD_BYTES = 256 * 1024;

  /** A client that has sent a large request counts as batching by itself for so many more. */
  private static final int BATCHING_FRAMES = 1_000;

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

  /** The share in which the present request has a place. */
  private @Nullable UnauthenticatedShare unauthenticatedShare;

  private int frameEnd;
  private int batchingFrames;

  /** Whether the last read took as many bytes as it had room for. */
  private boolean wasFilled;

  private int wantedCapacity = FIRST_BYTES;
  private int spareFillings;
  private long reads;
  private long frames;

  private volatile @Nullable UnauthenticatedShare awaitedShare;
  private volatile long readsSeen;
  private volatile long frameInWant = -1;

  /** Sends finished responses before the reading thread waits. */
  @FunctionalInterface
  interface BeforeWaiting {
    void run() throws IOException;
  }

  /**
   * Reads from a new connection.
   *
   * @param beforeWaiting runs before each wait for the client or for memory
   * @param ended whether the connection has ended, so that waiting is of no use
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
   * Changes the length of the requests from the next one on.
   *
   * @param bare whether they have no header, so that any length down to 0 is right
   * @param authenticated whether the client has proved its identity
   */
  void expect(boolean bare, int maxBytes, boolean authenticated) {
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
  boolean next() throws IOException, MalformedRequestException {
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
    if (frameInWant >= 0) {
      frameInWant = -1;
    }
    bytes.position(bytes.position() + Integer.BYTES);
    batchingFrames =
        length > MAX_READ_AHEAD_BYTES / 2 ? BATCHING_FRAMES : Math.max(0, batchingFrames - 1);
    frameEnd = bytes.position() + length;
    return true;
  }

  /**
   * Releases the request. A buffer borrowed for it goes back now, because the next read may wait
   * for the client for long.
   */
  void handled() throws IOException {
    bytes.position(frameEnd);
    leaveBorrowed();
    leaveUnauthenticatedShare();
    frameEnd = bytes.position();
  }

  /** Whether the buffer has all of the next request, and that is one of this API. */
  boolean hasNext(ApiKeys api) {
    int left = bytes.limit() - frameEnd - Integer.BYTES;
    return left >= Short.BYTES
        && bytes.getInt(frameEnd) <= left
        && bytes.getShort(frameEnd + Integer.BYTES) == api.id;
  }

  /**
   * Whether all that the client had sent is handled, and one read could take several requests like
   * the recent ones.
   */
  boolean couldReadMoreAtOnce() {
    return !wasFilled && bytes.limit() == frameEnd && batchingFrames == 0;
  }

  /** The buffer with the request, from its position to {@link #frameEnd()}. */
  ByteBuffer bytes() {
    return bytes;
  }

  int frameEnd() {
    return frameEnd;
  }

  /** Gives back the memory. Nothing can be read any more. */
  void close() {
    bytes = ByteBuffer.allocate(0);
    frameEnd = 0;
    giveSlab();
    leaveUnauthenticatedShare();
  }

  /**
   * Ends a wait for memory, after the connection has ended. Hundreds of requests may wait in a
   * share, so only the end of one of their own connections wakes them. For any thread.
   */
  void wake() {
    UnauthenticatedShare share = awaitedShare;
    if (share != null) {
      share.wakeWaiters();
    }
    memory.wakeWaiters();
  }

  /** The number of reads so far that returned bytes. For any thread. */
  long readsSeen() {
    return readsSeen;
  }

  /**
   * The number of the request (the first is 1) that holds a large buffer but has not arrived in
   * full; -1 if there is none, or if it waits for memory. For any thread.
   */
  long frameInWant() {
    return frameInWant;
  }

  private boolean fill(int count) throws IOException {
    if (bytes.remaining() >= count) {
      return true;
    }
    beforeWaiting.run();
    if (!bytes.hasRemaining()) {
      settle();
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
   * Gives back a borrowed large buffer. The bytes after the request fit into a small one, because
   * {@link #read} has read no more.
   */
  private void leaveBorrowed() throws NoMemoryException {
    Slab current = slab;
    if (current != null
        && !current.isResident()
        && current.capacity() > RequestMemory.SMALL_BYTES) {
      use(memory.takeSmall());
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
      // Before authentication, each larger buffer needs a place in a share.
      int mostBytes = isAuthenticated ? MAX_READ_AHEAD_BYTES : RequestMemory.SMALL_BYTES;
      wantedCapacity = Math.max(wantedCapacity, Math.min(end * GROWTH, mostBytes));
    }
    wasFilled = end == room;
    reads++;
    readsSeen = reads;
    return true;
  }

  /** Called when the buffer is empty: replaces it by a smaller one if it was too large for long. */
  private void settle() throws IOException {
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
      use(memory.takeSmall());
    }
  }

  private void makeSpace(int count) throws IOException {
    int held = bytes.remaining();
    int capacity = bytes.capacity();
    if (capacity < count && (held == capacity || capacity < RequestMemory.SMALL_BYTES)) {
      grow(count, held);
    } else if (capacity < wantedCapacity && held <= RequestMemory.SMALL_BYTES) {
      readAhead();
    }
    int needed = Math.min(count, bytes.capacity());
    if (bytes.position() + needed > bytes.capacity()
        || (bytes.position() >= bytes.capacity() / 2 && held <= bytes.capacity() / GROWTH)) {
      bytes.compact().flip();
    }
  }

  private void grow(int count, int held) throws IOException {
    if (bytes.capacity() < RequestMemory.SMALL_BYTES) {
      use(memory.takeSmall());
      return;
    }
    frameInWant = -1;
    if (!isAuthenticated && unauthenticatedShare == null) {
      UnauthenticatedShare share = memory.unauthenticatedShare(count);
      awaitedShare = share;
      share.enter(ended);
      awaitedShare = null;
      unauthenticatedShare = share;
    }
    Slab larger = memory.take(held, count, ended);
    if (isAuthenticated && larger.capacity() >= count) {
      memory.keep(larger);
    }
    use(larger);
    frameInWant = frames;
  }

  /** Replaces the buffer by one for several requests at a time, if there is memory for it. */
  private void readAhead() throws IOException {
    if (wantedCapacity <= RequestMemory.SMALL_BYTES) {
      use(memory.takeSmall());
      return;
    }
    Slab larger = memory.takeToKeep(wantedCapacity);
    if (larger == null) {
      wantedCapacity = bytes.capacity();
    } else {
      use(larger);
    }
  }

  private void use(Slab other) {
    other.bytes().put(bytes).flip();
    giveSlab();
    slab = other;
    bytes = other.bytes();
  }

  private void leaveUnauthenticatedShare() {
    UnauthenticatedShare share = unauthenticatedShare;
    unauthenticatedShare = null;
    if (share != null) {
      share.leave();
    }
  }

  private void giveSlab() {
    Slab old = slab;
    slab = null;
    if (old != null) {
      memory.give(old);
    }
  }
}
