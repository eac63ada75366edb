package io.barnabas.control;

import io.barnabas.quorum.NotAppendedException;
import io.barnabas.quorum.NotLeadingException;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** A proposed entry, with the quorum's response so far. */
final class PendingWrite implements PendingBatch {
  private final long base;
  private final byte[] entry;
  private final List<ControllerRequest<?>> requests;
  private final Runnable answering;

  private final int epoch;
  private final long beganNanos;

  /** Whether the quorum may have accepted the entry at an earlier try. */
  private final boolean uncertain;

  private volatile Optional<Boolean> taken = Optional.empty();
  private volatile Optional<IOException> failure = Optional.empty();

  private PendingWrite(
      long base,
      byte[] entry,
      List<ControllerRequest<?>> requests,
      Runnable answering,
      int epoch,
      long beganNanos,
      boolean uncertain) {
    this.base = base;
    this.epoch = epoch;
    this.beganNanos = beganNanos;
    this.entry = entry;
    this.requests = requests;
    this.answering = answering;
    this.uncertain = uncertain;
  }

  /**
   * Has no response yet.
   *
   * @param base the version of the image that the entry was decided on
   * @param requests the requests that the entry answers, in order; none for the controller's own
   *     entry
   * @param answering completes the answers
   * @param epoch the epoch of the proposal
   * @param beganNanos the time of the proposal
   */
  PendingWrite(
      long base,
      byte[] entry,
      List<ControllerRequest<?>> requests,
      Runnable answering,
      int epoch,
      long beganNanos) {
    this(base, entry, List.copyOf(requests), answering, epoch, beganNanos, false);
  }

  /**
   * The same entry for another try. It takes effect at most once, because it fits only the version
   * that it was decided on.
   */
  PendingWrite again() {
    return new PendingWrite(base, entry, requests, answering, epoch, beganNanos, true);
  }

  @Override
  public int epoch() {
    return epoch;
  }

  @Override
  public long beganNanos() {
    return beganNanos;
  }

  long base() {
    return base;
  }

  byte[] entry() {
    return entry;
  }

  @Override
  public List<ControllerRequest<?>> requests() {
    return requests;
  }

  void answer() {
    answering.run();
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

  /** Whether the quorum has responded. */
  boolean isSaid() {
    return taken.isPresent() || failure.isPresent();
  }
}
