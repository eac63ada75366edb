package io.barnabas.control;

import java.util.List;

/** The last batch that the controller has decided but not responded to. */
abstract sealed class PendingBatch permits PendingWrite, PendingRead {
  /**
   * A decided batch.
   *
   * @param base the version of the image that it was decided on
   * @param epoch in which it was decided
   * @param requests in order; none for the controller's own entry
   * @param respond completes their responses
   * @param beganNanos when it first went to the quorum
   */
  record Decided(
      long base,
      int epoch,
      List<ControllerRequest<?>> requests,
      Runnable respond,
      long beganNanos) {
    Decided {
      requests = List.copyOf(requests);
    }
  }

  private final Decided decided;

  PendingBatch(Decided decided) {
    this.decided = decided;
  }

  Decided decided() {
    return decided;
  }

  List<ControllerRequest<?>> requests() {
    return decided.requests();
  }
}
