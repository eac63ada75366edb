package io.barnabas.transactions;

import io.barnabas.log.partition.TransactionEnd;
import java.util.concurrent.CompletableFuture;

/** Ends transactions in {@code __consumer_offsets}, whose markers the group coordinator writes. */
@FunctionalInterface
public interface OffsetMarkers {
  /** Writes a marker. Completes when it is replicated. */
  CompletableFuture<?> write(int partition, TransactionEnd marker);
}
