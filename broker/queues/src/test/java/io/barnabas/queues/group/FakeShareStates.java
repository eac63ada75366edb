package io.barnabas.queues.group;

import io.barnabas.queues.state.SharePartitionKey;
import io.barnabas.queues.state.ShareStateStore;
import io.barnabas.queues.state.StateSummary;
import io.barnabas.queues.state.StateWrite;
import io.barnabas.queues.state.StoredState;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.Errors;

/** A share coordinator in memory, with the calls that a group coordinator makes. */
final class FakeShareStates implements ShareStateStore {
  final Map<SharePartitionKey, StateSummary> states = new HashMap<>();
  boolean isDown;

  @Override
  public CompletableFuture<Void> initialize(
      SharePartitionKey key, int stateEpoch, long startOffset) {
    return summary(key)
        .thenAccept(stored -> {
          if (stored.stateEpoch() > stateEpoch) {
            throw Errors.FENCED_STATE_EPOCH.exception();
          } else if (stored.stateEpoch() < stateEpoch) {
            states.put(key, new StateSummary(stateEpoch, 0, startOffset, 0));
          }
        });
  }

  @Override
  public CompletableFuture<Void> delete(SharePartitionKey key, int stateEpoch) {
    return summary(key)
        .thenAccept(stored -> {
          if (stored.stateEpoch() <= stateEpoch) {
            states.remove(key);
          }
        });
  }

  @Override
  public CompletableFuture<StateSummary> summary(SharePartitionKey key) {
    return isDown
        ? CompletableFuture.failedFuture(Errors.COORDINATOR_NOT_AVAILABLE.exception())
        : CompletableFuture.completedFuture(states.getOrDefault(key, StateSummary.UNINITIALIZED));
  }

  @Override
  public CompletableFuture<StoredState> read(SharePartitionKey key, int leaderEpoch) {
    throw new AssertionError("only a partition's leader reads");
  }

  @Override
  public CompletableFuture<OptionalInt> write(SharePartitionKey key, StateWrite write) {
    throw new AssertionError("only a partition's leader writes");
  }
}
