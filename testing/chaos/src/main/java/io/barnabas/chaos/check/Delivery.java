package io.barnabas.chaos.check;

import org.apache.kafka.clients.consumer.AcknowledgeType;

/**
 * A member of a share group has received a record, and has acknowledged it.
 *
 * @param type {@code RELEASE} also if the member has left with the record
 * @param confirmed if not, the acknowledgement may or may not have taken effect
 */
public record Delivery(Poll poll, AcknowledgeType type, boolean confirmed) {

  /**
   * One poll and its commit. The client fetches in the background, so the leader may have handed
   * out the records at any time between the first two moments.
   *
   * @param joinedMs before the member's first request
   * @param receivedMs after the poll
   * @param sentMs before the commit
   * @param completedMs after the commit
   */
  public record Poll(
      String member, long joinedMs, long receivedMs, long sentMs, long completedMs) {}

  boolean isConfirmed(AcknowledgeType wanted) {
    return confirmed && type == wanted;
  }

  /** Whether the cluster has promised not to deliver the record again. */
  boolean isFinal() {
    return confirmed && type != AcknowledgeType.RELEASE;
  }

  /** Whether this member has certainly held the record after the other's commit had ended. */
  boolean follows(Delivery other) {
    return (confirmed ? poll.sentMs : poll.joinedMs) > other.poll.completedMs;
  }

  boolean overlaps(Delivery other) {
    return poll.receivedMs < other.poll.sentMs && other.poll.receivedMs < poll.sentMs;
  }

  /** Whether this is a later delivery to the same member. */
  boolean repeats(Delivery other) {
    return poll.member.equals(other.poll.member)
        && poll.receivedMs >= other.poll.completedMs
        && !equals(other);
  }
}
