package io.barnabas.queues.state;

import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;

/**
 * The durable state of share partitions. No method blocks. Every future completes within about five
 * seconds, outside the store's locks, and fails only with an {@code ApiException}, which may be
 * wrapped in a {@code CompletionException}. Callbacks must not block. Calls that are pending at the
 * same time may take effect in any order, and a failed call may still take effect.
 */
public interface ShareStateStore {

  /**
   * Starts the share partition anew. A repetition changes nothing. Fails with FENCED_STATE_EPOCH if
   * the stored epoch is higher.
   *
   * @param startOffset -1 lets the leader choose
   */
  CompletableFuture<Void> initialize(SharePartitionKey key, int stateEpoch, long startOffset);

  /**
   * Reads the state, and durably fences lower leader epochs. Fails with UNKNOWN_TOPIC_OR_PARTITION
   * if the share partition is not initialized.
   */
  CompletableFuture<StoredState> read(SharePartitionKey key, int leaderEpoch);

  /**
   * Merges changes into the state. FENCED_LEADER_EPOCH and FENCED_STATE_EPOCH are final; the latter
   * means that the state was reset or deleted. After other errors the write may be repeated.
   *
   * @return the limit of {@link StateHeapBudget}
   */
  CompletableFuture<OptionalInt> write(SharePartitionKey key, StateWrite write);

  /**
   * Removes the state, unless its epoch is above this one. So a late deletion spares the state of a
   * new group with the same id. Also succeeds if nothing is removed.
   */
  CompletableFuture<Void> delete(SharePartitionKey key, int stateEpoch);

  /** The replicated state in brief, or {@link StateSummary#UNINITIALIZED}. */
  CompletableFuture<StateSummary> summary(SharePartitionKey key);
}
