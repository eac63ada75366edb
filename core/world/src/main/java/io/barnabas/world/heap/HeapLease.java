package io.barnabas.world.heap;

import java.util.Optional;

/**
 * Tracks the bytes that one request has taken from a heap share, and releases them when it is
 * closed. Not thread-safe.
 */
public final class HeapLease implements AutoCloseable {
  private final Optional<HeapAllowance> share;
  private long heldBytes;

  private HeapLease(Optional<HeapAllowance> share) {
    this.share = share;
  }

  public static HeapLease of(HeapAllowance share) {
    return new HeapLease(Optional.of(share));
  }

  /** Creates a lease without a limit, for a command-line tool that has the whole heap to itself. */
  public static HeapLease unlimited() {
    return new HeapLease(Optional.empty());
  }

  public boolean isLimited() {
    return share.isPresent();
  }

  public long heldBytes() {
    return heldBytes;
  }

  /**
   * Returns the declared limit of the heap share, or {@code Long.MAX_VALUE} for an unlimited lease.
   */
  public long maxBytes() {
    return share.map(HeapAllowance::maxBytes).orElse(Long.MAX_VALUE);
  }

  /**
   * Takes more bytes from the share if they fit, and returns whether they did. A failure is
   * recorded as a refusal.
   */
  public boolean tryTake(long bytes) {
    if (share.isPresent() && !share.get().tryTake(bytes)) {
      share.get().recordRefusal();
      return false;
    }
    heldBytes += bytes;
    return true;
  }

  /** Takes more bytes from the share, even beyond its limit. */
  public void take(long bytes) {
    heldBytes += bytes;
    share.ifPresent(each -> each.add(bytes));
  }

  public long freeBytes() {
    return share.map(HeapAllowance::freeBytes).orElse(Long.MAX_VALUE);
  }

  public void giveBack(long bytes) {
    take(-bytes);
  }

  @Override
  public void close() {
    giveBack(heldBytes);
  }
}
