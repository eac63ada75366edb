package io.barnabas.world.heap;

import java.util.Optional;

/** The bytes that one request holds of a share, until it ends. Not thread-safe. */
public final class HeapLease implements AutoCloseable {
  private final Optional<HeapAllowance> share;
  private long heldBytes;

  private HeapLease(Optional<HeapAllowance> share) {
    this.share = share;
  }

  public static HeapLease of(HeapAllowance share) {
    return new HeapLease(Optional.of(share));
  }

  /** For a command, which has its process to itself. */
  public static HeapLease unlimited() {
    return new HeapLease(Optional.empty());
  }

  public boolean isLimited() {
    return share.isPresent();
  }

  public long heldBytes() {
    return heldBytes;
  }

  /** The declared limit of the share. */
  public long maxBytes() {
    return share.map(HeapAllowance::maxBytes).orElse(Long.MAX_VALUE);
  }

  /** Takes more if that fits, and otherwise notes a refusal. */
  public boolean tryTake(long bytes) {
    if (share.isPresent() && !share.get().tryTake(bytes)) {
      share.get().refused();
      return false;
    }
    heldBytes += bytes;
    return true;
  }

  /** Takes more whether it fits or not. */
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
