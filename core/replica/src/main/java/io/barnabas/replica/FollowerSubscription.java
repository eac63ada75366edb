package io.barnabas.replica;

import io.barnabas.replica.isr.LeaderState;
import io.barnabas.replica.isr.LogBounds;
import io.barnabas.replica.isr.Role;
import java.io.IOException;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;

/**
 * An in-sync follower's subscription to one partition, on the leader. The leader reads from the
 * sent end, and the follower reports its durable end separately. A subscription belongs to one open
 * replica, one leader epoch and one broker epoch of the follower, and cannot be resumed once it has
 * ended. One thread reads, one thread reports, and any thread may end it.
 */
public final class FollowerSubscription {
  /**
   * A follower that has not caught up for this long returns to Fetch, so that reads of its backlog
   * do not delay the other partitions of its stream.
   */
  private static final long MAX_LAG_NANOS = TimeUnit.SECONDS.toNanos(2);

  private final Replica replica;
  private final FollowerReads reads;
  private final FollowerFetch follower;
  private final int leaderEpoch;
  private volatile boolean isEnded;

  /** The offset after the last batch that was sent in this subscription. */
  private volatile long sentEnd;

  /** The durable range of the follower's log, from its last accepted report. */
  private volatile LogBounds reported;

  /**
   * The batches that follow the sent end. The caller must close the read.
   *
   * @param previousEnd the sent end before these batches
   * @param nextEnd the offset after the last of these batches, or the previous end if there is none
   */
  public record Batches(ReplicaRead read, long previousEnd, long nextEnd) {}

  FollowerSubscription(
      Replica replica, FollowerReads reads, FollowerFetch follower, int epoch, LogBounds position) {
    this.replica = replica;
    this.reads = reads;
    this.follower = follower;
    leaderEpoch = epoch;
    reported = position;
    sentEnd = position.end();
  }

  public Replica replica() {
    return replica;
  }

  /** Whether the log has records beyond the sent end. */
  public boolean hasUnsentRecords() {
    return replica.log().view().logEndOffset() > sentEnd;
  }

  /**
   * Whether the subscription has not ended, this node still leads in its epoch, and the follower is
   * in the ISR.
   */
  public boolean isActive() {
    return isActiveIn(replica.replication().role());
  }

  private boolean isActiveIn(Role role) {
    return !isEnded
        && role instanceof Role.Leader leader
        && leader.leaderEpoch() == leaderEpoch
        && leader.isr().contains(follower.broker());
  }

  /**
   * Reads from the sent end, without advancing it. The first batch may exceed the limit.
   *
   * @throws ApiException if the subscription is not active or the read fails; the caller must then
   *     end the subscription
   */
  public Batches read(int maxBytes) {
    Role role = requireActive(replica.replication().role());
    long from = sentEnd;
    OptionalInt none = OptionalInt.empty();
    FetchSpec spec = new FetchSpec(from, maxBytes, true, none, none, ReadLimit.LOG_END, true, -1);
    try {
      ReplicaRead read = reads.reads().readLocal(role, spec);
      try {
        long next = read.records().sizeBytes() == 0 ? from : read.records().readNextOffset();
        // During the read, a new leader may have truncated the log, or compaction may have passed a
        // follower that has left the ISR.
        requireActive(replica.replication().roleAfterChange());
        return new Batches(read, from, next);
      } catch (IOException | RuntimeException e) {
        read.close();
        throw e;
      }
    } catch (IOException e) {
      throw ReplicaErrors.storageFailure(replica.id(), e);
    }
  }

  private Role requireActive(Role role) {
    if (!isActiveIn(role)) {
      throw new NotLeaderOrFollowerException(
          "The leader epoch is over, or the follower fetches, lags or is out of the ISR");
    }
    return role;
  }

  /** Advances the sent end. Call it before sending, because the report may follow at once. */
  public void markSent(Batches batches) {
    sentEnd = batches.nextEnd();
  }

  /**
   * Records the durable range of the follower's log, which may advance the high watermark. A report
   * that fails a check changes nothing, and ends the subscription. A long lag ends it too.
   *
   * @param epoch the leader epoch that the report names
   */
  public void report(LogBounds bounds, int epoch) {
    replica.replication().updateFollowers(leadership -> record(leadership, bounds, epoch));
  }

  /** Records the last report again, to show that the follower of an idle partition is alive. */
  public void repeatLastReport() {
    report(reported, leaderEpoch);
  }

  /** Runs under the replica's lock, so that the leader epoch cannot change after the checks. */
  private void record(LeaderState leadership, LogBounds bounds, int epoch) {
    if (!isValidReport(leadership.role(), bounds.end(), epoch)) {
      end();
      return;
    }
    reported = bounds;
    long logEnd = replica.log().view().logEndOffset();
    long now = reads.context().clock().nanoTime();
    leadership.recordReport(follower.broker(), bounds, logEnd, now);
    if (!leadership.isCaughtUp(follower.broker(), logEnd, now, MAX_LAG_NANOS)) {
      end();
    }
  }

  private boolean isValidReport(Role.Leader role, long durableEnd, int epoch) {
    return reads.context().isCurrentBrokerEpoch(follower.broker(), follower.brokerEpoch())
        && epoch == leaderEpoch
        && isActiveIn(role)
        && reported.end() <= durableEnd
        && durableEnd <= sentEnd;
  }

  /** Makes all later reads fail and all later reports void. It takes no lock of the replica. */
  public void end() {
    isEnded = true;
    reads.subscriptions().remove(follower.broker(), this);
  }
}
