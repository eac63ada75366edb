package io.barnabas.control;

import io.barnabas.quorum.NotAppendedException;
import io.barnabas.quorum.NotLeadingException;
import java.io.IOException;
import java.util.Optional;

/** A metadata log entry that has been proposed to the quorum, with the quorum's response so far. */
final class PendingWrite extends PendingBatch {
  private final byte[] entry;

  /**
   * Whether this is a retry, so that the quorum may already have accepted the entry at an earlier
   * attempt.
   */
  private final boolean isRetry;

  private volatile Optional<Boolean> accepted = Optional.empty();
  private volatile Optional<IOException> failure = Optional.empty();

  PendingWrite(Decided decided, byte[] entry, boolean isRetry) {
    super(decided);
    this.entry = entry;
    this.isRetry = isRetry;
  }

  /**
   * Returns a copy for proposing the same entry again. The entry takes effect at most once, because
   * it applies only to the image version on which it was decided.
   */
  PendingWrite copyForRetry() {
    return new PendingWrite(decided(), entry, true);
  }

  byte[] entry() {
    return entry;
  }

  void accepted(boolean newTaken) {
    accepted = Optional.of(newTaken);
  }

  void failed(Throwable cause) {
    Throwable told = FutureFailures.cause(cause);
    failure = Optional.of(told instanceof IOException io ? io : new IOException(told));
  }

  Optional<Boolean> accepted() {
    return accepted;
  }

  /**
   * Returns whether the quorum has responded that it did not accept the entry, and there was no
   * earlier attempt that it could have accepted.
   */
  boolean isCertainlyNotAccepted() {
    return !isRetry && accepted.filter(each -> !each).isPresent();
  }

  /**
   * Returns the exception with which the quorum has refused the entry, if it is certain that the
   * metadata is unchanged.
   */
  Optional<IOException> refusal() {
    return isRetry ? Optional.empty() : failure.filter(PendingWrite::isRefusal);
  }

  private static boolean isRefusal(IOException cause) {
    return cause instanceof NotAppendedException || cause instanceof NotLeadingException;
  }

  /**
   * Returns whether the proposal has failed in a way that leaves its outcome unknown until the next
   * entry is committed.
   */
  boolean isOutcomeUnknown() {
    return failure.isPresent() && refusal().isEmpty();
  }

  boolean hasResponse() {
    return accepted.isPresent() || failure.isPresent();
  }
}
