package io.barnabas.replica.fetcher;

import io.barnabas.replica.TieredReplica;
import io.barnabas.replica.remote.TieredEnd;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.apache.kafka.common.errors.KafkaStorageException;

/** A follower's request for the end of the tiered records, where its log is to start anew. */
final class TieredStart {
  private final long leadersStart;
  private final CompletableFuture<Optional<TieredEnd>> end;

  /** Asks after the leader has named its local start, so that the end is at least as new. */
  TieredStart(TieredReplica replica, long leadersStart) {
    this.leadersStart = leadersStart;
    end = replica.end();
  }

  boolean isDone() {
    return end.isDone();
  }

  /**
   * The result, once it is done; empty if no tiered records precede the leader's.
   *
   * @throws KafkaStorageException if tiered storage has failed
   */
  Optional<TieredEnd> end() {
    try {
      return end.join().filter(it -> it.offset() >= leadersStart);
    } catch (CompletionException e) {
      throw new KafkaStorageException("Tiered storage cannot be read: " + e.getMessage(), e);
    }
  }

  long leadersStart() {
    return leadersStart;
  }
}
