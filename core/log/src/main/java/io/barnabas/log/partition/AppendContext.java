package io.barnabas.log.partition;

import io.barnabas.log.batch.Origin;
import io.barnabas.log.batch.RecordCheck;
import io.barnabas.log.producer.VerificationGuard;
import java.util.Optional;

/**
 * The parameters of an append to a log.
 *
 * @param leaderEpoch the epoch in which the caller leads or follows. It is written into the
 *     batches, except on a follower
 * @param origin the source of the batches
 * @param transactionVersion Kafka's {@code transaction.version} of the transactions whose markers
 *     are among the batches
 * @param fsynced whether the append asks another thread to flush the batches, if the topic requires
 *     that. Otherwise the caller flushes
 * @param guard for a batch that begins a transaction, the guard from before its coordinator
 *     confirmed it. For a marker, a guard since which the transaction must have been idle
 * @param check an additional check of a client's records
 */
public record AppendContext(
    int leaderEpoch,
    Origin origin,
    int transactionVersion,
    boolean fsynced,
    Optional<VerificationGuard> guard,
    Optional<RecordCheck> check) {

  /** Creates the parameters of an append that has no additional record check. */
  public AppendContext(
      int leaderEpoch,
      Origin origin,
      int transactionVersion,
      boolean fsynced,
      Optional<VerificationGuard> guard) {
    this(leaderEpoch, origin, transactionVersion, fsynced, guard, Optional.empty());
  }

  public AppendContext withCheck(Optional<RecordCheck> further) {
    return new AppendContext(leaderEpoch, origin, transactionVersion, fsynced, guard, further);
  }

  /**
   * Creates the parameters for batches without transaction markers, which another thread flushes.
   */
  public AppendContext(int leaderEpoch, Origin origin) {
    this(leaderEpoch, origin, 0);
  }

  /**
   * Creates the parameters for batches that may include transaction markers, and that another
   * thread flushes.
   */
  public AppendContext(int leaderEpoch, Origin origin, int transactionVersion) {
    this(leaderEpoch, origin, transactionVersion, true, Optional.empty());
  }

  /**
   * Creates the parameters for a batch that may begin a transaction, and that another thread
   * flushes.
   */
  public AppendContext(int leaderEpoch, Origin origin, Optional<VerificationGuard> guard) {
    this(leaderEpoch, origin, 0, true, guard);
  }

  /**
   * Returns the parameters for an append whose caller flushes the log itself, for example with
   * {@code PartitionLog.flush}.
   */
  public static AppendContext unflushed(int leaderEpoch, Origin origin) {
    return unflushed(leaderEpoch, origin, Optional.empty());
  }

  /**
   * Returns the parameters for a batch that may begin a transaction, and whose caller flushes the
   * log itself.
   */
  public static AppendContext unflushed(
      int leaderEpoch, Origin origin, Optional<VerificationGuard> guard) {
    return new AppendContext(leaderEpoch, origin, 0, false, guard);
  }
}
