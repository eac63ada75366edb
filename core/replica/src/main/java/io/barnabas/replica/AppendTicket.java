package io.barnabas.replica;

import io.barnabas.log.partition.Appended;
import org.apache.kafka.common.protocol.Errors;

/** An append that is in the leader's log, with which a caller can wait for the acknowledgement. */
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

  /** The position of the records in the log. */
  public Appended appended() {
    return appended;
  }

  /**
   * Has other threads bring the records to the disk, and the followers fetch them. Only for a
   * ticket from {@link Replica#appendPart}.
   */
  public void makeSafe() {
    replication.makeSafe();
  }

  /**
   * Calls back once, when the append's condition ({@link Acks}) is met or never will be. The result
   * is NONE, KAFKA_STORAGE_ERROR, NOT_LEADER_OR_FOLLOWER or NOT_ENOUGH_REPLICAS_AFTER_APPEND. The
   * call comes at once on this thread, or later on another one in the order of offsets. The
   * callback must not block.
   */
  public void whenAcknowledged(AppendListener callback) {
    switch (acks) {
      case NONE -> callback.accept(Errors.NONE);
      case LEADER -> whenFlushed(callback);
      case ALL -> replication.whenReplicated(appended.lastOffset() + 1, leaderEpoch, callback);
    }
  }

  /** As {@link #whenAcknowledged} with acks=1: calls back when the leader's own disk is done. */
  public void whenFlushed(AppendListener callback) {
    replication.whenFlushed(appended.lastOffset() + 1, leaderEpoch, callback);
  }
}
