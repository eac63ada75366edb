package io.barnabas.replica;

import io.barnabas.log.partition.Appended;
import org.apache.kafka.common.protocol.Errors;

/**
 * A handle for an append that is in the leader's log but may not be durable yet. The caller uses it
 * to wait for the acknowledgement.
 */
public final class AppendTicket {
  private final ReplicationState replication;
  private final Acks acks;
  private final int leaderEpoch;
  private final Appended appended;

  AppendTicket(ReplicationState replication, Acks acks, int leaderEpoch, Appended appended) {
    this.replication = replication;
    this.acks = acks;
    this.leaderEpoch = leaderEpoch;
    this.appended = appended;
  }

  /** Returns the offsets that the log has assigned to the appended records. */
  public Appended appended() {
    return appended;
  }

  /**
   * Starts the flush of the appended records, and wakes the followers' waiting fetches. It does not
   * wait for either. Only appends that were made without starting a flush need this, such as those
   * of {@link Replica#appendWithoutFlush}.
   */
  public void startFlushAndReplication() {
    replication.startFlushAndReplication();
  }

  /**
   * Calls the callback once, when the append has met its {@link Acks} condition or can no longer
   * meet it. The result is NONE, KAFKA_STORAGE_ERROR, NOT_LEADER_OR_FOLLOWER or
   * NOT_ENOUGH_REPLICAS_AFTER_APPEND.
   *
   * <p>The callback runs immediately on this thread, or later on another thread in the order of the
   * offsets. It must not block.
   */
  public void whenAcknowledged(AppendListener callback) {
    switch (acks) {
      case NONE -> callback.accept(Errors.NONE);
      case LEADER -> whenFlushed(callback);
      case ALL -> replication.whenReplicated(appended.lastOffset() + 1, leaderEpoch, callback);
    }
  }

  /**
   * Calls the callback once, when the appended records are durable on the leader's own disk or when
   * that has failed. It does not wait for followers, whatever the append's acks.
   */
  public void whenFlushed(AppendListener callback) {
    replication.whenFlushed(appended.lastOffset() + 1, leaderEpoch, callback);
  }
}
