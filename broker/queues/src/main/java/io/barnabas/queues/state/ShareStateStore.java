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
   * Creates or resets a share partition's state. Repeating the call changes nothing, and it fails
   * with FENCED_STATE_EPOCH if the stored epoch is higher.
   *
   * @param startOffset the first offset to deliver, or -1 to let the leader choose
   */
  CompletableFuture<Void> initialize(SharePartitionKey key, int stateEpoch, long startOffset);

  /**
   * Reads the state, and durably fences lower leader epochs. Fails with UNKNOWN_TOPIC_OR_PARTITION
   * if the share partition is not initialized.
   */
  CompletableFuture<StoredState> read(SharePartitionKey key, int leaderEpoch);

  /**
   * Merges a leader's changes into a share partition's state. FENCED_LEADER_EPOCH and
   * FENCED_STATE_EPOCH (the state was reset or deleted) are final; after other errors the write may
   * be retried.
   *
   * @return how many unfinished records the leader may deliver, or empty if there is no limit
   */
  CompletableFuture<OptionalInt> write(SharePartitionKey key, StateWrite write);

  /**
   * Removes the state, unless its epoch is above this one. So a late deletion spares the state of a
   * new group with the same id. Also succeeds if nothing is removed.
   */
  CompletableFuture<Void> delete(SharePartitionKey key, int stateEpoch);

  /**
   * Reads a share partition's epochs and start offset from the replicated state, or {@link
   * StateSummary#UNINITIALIZED} if it has no state.
   */
  CompletableFuture<StateSummary> summary(SharePartitionKey key);
}
