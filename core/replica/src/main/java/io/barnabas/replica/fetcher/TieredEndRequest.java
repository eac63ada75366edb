package io.barnabas.replica.fetcher;

import io.barnabas.replica.TieredReplica;
import io.barnabas.replica.remote.TieredEnd;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.apache.kafka.common.errors.KafkaStorageException;

/**
 * A follower's pending request for the end of the tiered records, at which its emptied log will
 * continue.
 */
final class TieredEndRequest {
  private final long leadersStart;
  private final CompletableFuture<Optional<TieredEnd>> end;

  /**
   * Sends the request to tiered storage. It is sent after the leader has reported its local start
   * offset, so that the result is at least as recent as that offset.
   */
  TieredEndRequest(TieredReplica replica, long leadersStart) {
    this.leadersStart = leadersStart;
    end = replica.fetchTieredEnd();
  }

  boolean isDone() {
    return end.isDone();
  }

  /**
   * Returns the end of the tiered records once the request is done. It is empty if the tiered
   * records do not reach the leader's local start offset.
   *
   * @throws KafkaStorageException if the request to tiered storage has failed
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
