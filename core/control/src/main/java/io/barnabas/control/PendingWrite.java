package io.barnabas.control;

import io.barnabas.quorum.NotAppendedException;
import io.barnabas.quorum.NotLeadingException;
import java.io.IOException;
import java.util.Optional;

/** A proposed entry, with the quorum's response so far. */
final class PendingWrite extends PendingBatch {
  private final byte[] entry;

  /** Whether the quorum may have accepted the entry at an earlier try. */
  private final boolean uncertain;

  private volatile Optional<Boolean> taken = Optional.empty();
  private volatile Optional<IOException> failure = Optional.empty();

  PendingWrite(Decided decided, byte[] entry, boolean uncertain) {
    super(decided);
    this.entry = entry;
    this.uncertain = uncertain;
  }

  /**
   * The same entry for another try. It takes effect at most once, because it fits only the version
   * that it was decided on.
   */
  PendingWrite again() {
    return new PendingWrite(decided(), entry, true);
  }

  byte[] entry() {
    return entry;
  }

  void taken(boolean newTaken) {
    taken = Optional.of(newTaken);
  }

  void failed(Throwable cause) {
    Throwable told = FutureFailures.cause(cause);
    failure = Optional.of(told instanceof IOException io ? io : new IOException(told));
  }

  Optional<Boolean> taken() {
    return taken;
  }

  /** Whether the quorum has refused every try. */
  boolean isNotTaken() {
    return !uncertain && taken.filter(each -> !each).isPresent();
  }

  /** The reason of the refusal. The cluster is unchanged then. */
  Optional<IOException> refusal() {
    return uncertain ? Optional.empty() : failure.filter(PendingWrite::isRefusal);
  }

  private static boolean isRefusal(IOException cause) {
    return cause instanceof NotAppendedException || cause instanceof NotLeadingException;
  }

  /** Whether only the next committed entry can show the outcome. */
  boolean isUnclear() {
    return failure.isPresent() && refusal().isEmpty();
  }

  boolean hasResponse() {
    return taken.isPresent() || failure.isPresent();
  }
}
