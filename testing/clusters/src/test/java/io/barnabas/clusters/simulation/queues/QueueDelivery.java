package io.barnabas.clusters.simulation.queues;

import io.barnabas.clusters.simulation.ClusterRun;
import io.barnabas.clusters.simulation.queues.ShareSessionClient.Acquired;
import java.util.Optional;
import org.apache.kafka.common.protocol.Errors;

/**
 * One record in one member's hands, as that member saw it.
 *
 * <p>A lock ends with its timeout, its session, its leader or an acknowledgement, and the member
 * sees none of these moments. So the record counts as held only while that is proven: from the
 * response that brought it to the sending of the last request that found its session alive, and at
 * most for the lock's duration from the sending of the fetch or of a confirmed renewal.
 */
final class QueueDelivery {
  static final int UNKNOWN_EPOCH = -1;

  private static final long LOCK_MS = QueueSettings.LOCK_MS - 1;

  /**
   * A request and its response. They are ordered by nanoseconds, and meet records' timestamps by
   * the wall clock.
   */
  record RoundTrip(
      String member, int node, long sentNanos, long receivedNanos, long receivedWallMs) {
    @Override
    public String toString() {
      return "%s at n%s %s..%s ms"
          .formatted(
              member,
              node,
              sentNanos / ClusterRun.MILLISECOND_NANOS,
              receivedNanos / ClusterRun.MILLISECOND_NANOS);
    }
  }

  private record Outcome(byte type, Errors error, RoundTrip trip) {}

  private final Acquired record;
  private final RoundTrip fetch;
  private final int leaderEpoch;
  private long lockedNanos;
  private long heldUntilNanos;
  private Optional<Outcome> outcome = Optional.empty();

  /**
   * A delivery by a leader.
   *
   * @param leaderEpoch the first of its unbroken leadership; unknown if it changed during the fetch
   */
  QueueDelivery(Acquired record, RoundTrip fetch, int leaderEpoch) {
    this.record = record;
    this.fetch = fetch;
    this.leaderEpoch = leaderEpoch;
    lockedNanos = fetch.sentNanos();
  }

  Acquired record() {
    return record;
  }

  RoundTrip fetch() {
    return fetch;
  }

  int leaderEpoch() {
    return leaderEpoch;
  }

  long heldUntilNanos() {
    return heldUntilNanos;
  }

  int count() {
    return record.deliveryCount();
  }

  /** A later request of the same session has succeeded. */
  void sessionLived(RoundTrip trip) {
    heldUntilNanos =
        Math.min(trip.sentNanos(), lockedNanos + LOCK_MS * ClusterRun.MILLISECOND_NANOS);
  }

  void acknowledged(byte type, Errors error, RoundTrip trip) {
    if (type != ShareSessionClient.RENEW || error != Errors.NONE) {
      outcome = Optional.of(new Outcome(type, error, trip));
    }
    if (error == Errors.NONE) {
      lockedNanos = trip.sentNanos();
      heldUntilNanos = trip.sentNanos();
    }
  }

  /** The acknowledgement of this type, if the leader confirmed it. */
  Optional<RoundTrip> confirmed(byte type) {
    return outcome
        .filter(each -> each.type() == type && each.error() == Errors.NONE)
        .map(Outcome::trip);
  }

  /** Whether an acknowledgement of this type was confirmed, or has an unknown outcome. */
  boolean mayHave(byte type) {
    return outcome.filter(each -> each.type() == type && !isRefusal(each.error())).isPresent();
  }

  static boolean isRefusal(Errors error) {
    return error == Errors.INVALID_RECORD_STATE
        || error == Errors.SHARE_SESSION_NOT_FOUND
        || error == Errors.INVALID_SHARE_SESSION_EPOCH;
  }

  boolean hasLeaderOf(QueueDelivery other) {
    return leaderEpoch != UNKNOWN_EPOCH && leaderEpoch == other.leaderEpoch;
  }

  /**
   * Whether the other delivery began while this one was held. Only a confirmed state write proves
   * that the leader had no successor; without one, both must come from the same leadership.
   */
  boolean wasHeldDuring(QueueDelivery other) {
    if (other.fetch.receivedNanos() >= heldUntilNanos) {
      return false;
    }
    boolean later = other.fetch.sentNanos() > fetch.receivedNanos();
    return hasLeaderOf(other)
        ? later || other.count() >= count()
        : later && outcome.filter(each -> each.error() == Errors.NONE).isPresent();
  }

  @Override
  public String toString() {
    return "delivery %s in epoch %s to %s, %s"
        .formatted(
            count(), leaderEpoch, fetch, outcome.map(Outcome::toString).orElse("not acknowledged"));
  }
}
