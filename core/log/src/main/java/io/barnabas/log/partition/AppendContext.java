package io.barnabas.log.partition;

import io.barnabas.log.batch.Origin;
import io.barnabas.log.batch.RecordCheck;
import io.barnabas.log.producer.VerificationGuard;
import java.util.Optional;

/**
 * The circumstances of an append.
 *
 * @param leaderEpoch the leadership that appends; written into the batches unless a follower's
 * @param origin the source of the batches
 * @param transactionVersion Kafka's transaction.version by which transactions were ended whose
 *     markers are among them
 * @param fsynced whether another thread is to fsync them soon, if the topic asks for that
 * @param guard for a batch that begins a transaction here: from before its coordinator confirmed
 *     it. For a marker: if the transaction must have been silent since
 * @param check of a client's records, beyond the log's own
 */
public record AppendContext(
    int leaderEpoch,
    Origin origin,
    int transactionVersion,
    boolean fsynced,
    Optional<VerificationGuard> guard,
    Optional<RecordCheck> check) {

  /** Without a further check. */
  public AppendContext(
      int leaderEpoch,
      Origin origin,
      int transactionVersion,
      boolean fsynced,
      Optional<VerificationGuard> guard) {
    this(leaderEpoch, origin, transactionVersion, fsynced, guard, Optional.empty());
  }

  public AppendContext with(Optional<RecordCheck> further) {
    return new AppendContext(leaderEpoch, origin, transactionVersion, fsynced, guard, further);
  }

  /** For batches without markers that are fsynced soon. */
  public AppendContext(int leaderEpoch, Origin origin) {
    this(leaderEpoch, origin, 0);
  }

  /** For batches that are fsynced soon. */
  public AppendContext(int leaderEpoch, Origin origin, int transactionVersion) {
    this(leaderEpoch, origin, transactionVersion, true, Optional.empty());
  }

  /** For a batch that may begin a transaction. */
  public AppendContext(int leaderEpoch, Origin origin, Optional<VerificationGuard> guard) {
    this(leaderEpoch, origin, 0, true, guard);
  }

  /** For a caller that fsyncs the log itself, with {@code PartitionLog.flush} for example. */
  public static AppendContext unflushed(int leaderEpoch, Origin origin) {
    return unflushed(leaderEpoch, origin, Optional.empty());
  }

  /** The same for a batch that may begin a transaction. */
  public static AppendContext unflushed(
      int leaderEpoch, Origin origin, Optional<VerificationGuard> guard) {
    return new AppendContext(leaderEpoch, origin, 0, false, guard);
  }
}
