package io.barnabas.net.server;

import io.barnabas.net.memory.UnauthenticatedShare;

/**
 * Closes one connection if it is idle or unauthenticated for too long, or if its incomplete request
 * or unread response holds memory that other clients need. The server's sweep thread calls it
 * periodically, so a busy connection need not read the clock or set timers. Not thread-safe.
 */
final class ConnectionTimeouts {
  /** A request may take this long to arrive while other requests wait for memory. */
  private static final long SCARCE_FRAME_NANOS = 10_000_000_000L;

  /** A client must authenticate within this time. */
  private static final long AUTHENTICATION_NANOS = 30_000_000_000L;

  /**
   * How long a client may leave a response with tiered records unread while downloads wait for the
   * cache space that it pins.
   */
  private static final long PINNING_NANOS = 30_000_000_000L;

  private final ClientConnection connection;
  private final long maxIdleNanos;
  private final long beganNanos;
  private long ioOperationCount;
  private long movedNanos;
  private long incompleteFrameNumber = -1;
  private long frameNanos;
  private long writesWhilePinning = -1;
  private long pinningNanos;

  ConnectionTimeouts(ClientConnection connection, long maxIdleNanos, long nowNanos) {
    this.connection = connection;
    this.maxIdleNanos = maxIdleNanos;
    beganNanos = nowNanos;
    movedNanos = nowNanos;
  }

  /**
   * Closes the connection if it has exceeded one of its time limits.
   *
   * @param memoryScarce whether any request is waiting for memory
   * @param placesScarce whether any unauthenticated client is waiting for a permit of an {@link
   *     UnauthenticatedShare}
   */
  void closeIfTimedOut(long nowNanos, boolean memoryScarce, boolean placesScarce) {
    if (!connection.isAuthenticated() && nowNanos - beganNanos >= AUTHENTICATION_NANOS) {
      connection.end("it has not authenticated in time");
    }
    long movementsNow = connection.ioOperationCount();
    if (movementsNow != ioOperationCount || connection.isAwaitingHandler()) {
      ioOperationCount = movementsNow;
      movedNanos = nowNanos;
    } else if (nowNanos - movedNanos >= maxIdleNanos) {
      connection.endIdle();
    }
    long writesNow = connection.writeCountWhilePinningCache();
    if (writesNow != writesWhilePinning) {
      writesWhilePinning = writesNow;
      pinningNanos = nowNanos;
    } else if (writesNow >= 0 && nowNanos - pinningNanos >= PINNING_NANOS) {
      connection.end("it does not read a response that occupies the cache of tiered storage");
    }
    long frameNow = connection.incompleteLargeFrameNumber();
    boolean isInTheWay = memoryScarce || (placesScarce && !connection.isAuthenticated());
    if (frameNow != incompleteFrameNumber || !isInTheWay) {
      incompleteFrameNumber = frameNow;
      frameNanos = nowNanos;
    } else if (frameNow >= 0 && nowNanos - frameNanos >= incompleteRequestTimeoutNanos()) {
      connection.end(
          "one of its requests has been incomplete for long, and others need the memory");
    }
  }

  /**
   * Returns how long an incomplete request may hold memory that other requests wait for. An
   * unauthenticated client gets no time, because real credentials are short and a large request is
   * suspect.
   */
  private long incompleteRequestTimeoutNanos() {
    return connection.isAuthenticated() ? SCARCE_FRAME_NANOS : 0;
  }
}
