package io.barnabas.quorum.simulated;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Tells the proposers in one life of a member the outcome of their entries. That happens some time
 * after the listener was told, as a thread of a real quorum may be held up in between. Some
 * proposers never learn the outcome.
 */
final class ProposalOutcomes {
  private final NodeQuorum node;
  private final List<Runnable> late = new ArrayList<>();

  ProposalOutcomes(NodeQuorum node) {
    this.node = node;
  }

  /**
   * Responds to a proposer.
   *
   * @param taken whether the entry took effect; nothing if that is not known
   * @param why it is not known
   */
  void give(CompletableFuture<Boolean> outcome, Optional<Boolean> taken, String why) {
    boolean known = taken.isPresent() && !node.isOneIn(node.options().fateUnknownOneIn());
    Runnable response =
        () -> {
          if (known) {
            outcome.complete(taken.get());
          } else {
            outcome.completeExceptionally(
                new IOException(
                    (taken.isPresent() ? "The answer was lost" : why)
                        + "; the outcome of the entry is unknown"));
          }
        };
    long delayNanos = node.pick(node.options().responseDelay());
    if (delayNanos == 0) {
      response.run();
      return;
    }
    late.add(response);
    node.machine()
        .clock()
        .schedule(
            delayNanos,
            () -> {
              if (late.remove(response)) {
                response.run();
              }
            });
  }

  /** Gives all responses that are still to come. */
  void end() {
    List<Runnable> left = List.copyOf(late);
    late.clear();
    left.forEach(Runnable::run);
  }
}
