package io.barnabas.queues.state;

import io.barnabas.api.Futures;
import io.barnabas.control.FutureFailures;
import io.barnabas.coordinator.runtime.Coordinator;
import io.barnabas.metadata.ShareStateTopic;
import io.barnabas.net.Call;
import io.barnabas.world.heap.HeapAllowance;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/** Gives the request handlers access to this node's share coordinator. */
record ShareCoordinator(Coordinator<ShareStates, ShareStateCommand> runtime, HeapAllowance heap) {

  /**
   * Submits a command to the share coordinator, and passes its result to the callback. A failure
   * becomes a result with an error.
   */
  CompletableFuture<Void> submit(ShareStateCommand command, Consumer<ShareStateResult> onResult) {
    CompletableFuture<ShareStateResult> decided =
        isServed()
            ? runtime.submit(command.key().coordinatorKey(), command)
            : CompletableFuture.failedFuture(Errors.NOT_COORDINATOR.exception());
    return decided
        .exceptionally(failure -> ShareStateResult.refused(FutureFailures.cause(failure)))
        .thenAccept(onResult);
  }

  /**
   * Returns the summary of a share partition from the replicated state.
   *
   * @throws ApiException if this node does not coordinate the key, or the key is invalid
   */
  StateSummary summary(SharePartitionKey key) {
    if (!isServed()) {
      throw Errors.NOT_COORDINATOR.exception();
    }
    StateSummary summary = runtime.read(key.coordinatorKey(), states -> states.summary(key));
    ShareStateMachine.checkKey(key, runtime.image());
    return summary;
  }

  /**
   * Returns how many unfinished records a share partition's leader may deliver within the
   * coordinator's heap, or empty if no limit is needed. See {@link StateHeapBudget}.
   */
  OptionalInt deliveryLimitFor(SharePartitionKey key) {
    return StateHeapBudget.of(key, heap, () -> runtime.loadedStates().values());
  }

  /**
   * Returns whether {@code __share_group_state} exists with settings that keep its records. A topic
   * with other settings is replaced before it is used.
   */
  private boolean isServed() {
    return ShareStateTopic.find(runtime.image()).isPresent();
  }

  /** Sends a response when the results of all its partitions are filled in. */
  static void respond(Call call, List<CompletableFuture<Void>> results, ApiMessage response) {
    Futures.respond(
        call,
        CompletableFuture.allOf(results.toArray(CompletableFuture[]::new))
            .thenApply(_ -> response));
  }
}
