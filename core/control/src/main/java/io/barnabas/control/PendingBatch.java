package io.barnabas.control;

import java.util.List;

/**
 * A batch of requests that the controller has decided, and that waits for the quorum before the
 * responses are sent.
 */
abstract sealed class PendingBatch permits PendingWrite, PendingRead {
  /**
   * A batch of requests that the controller has decided.
   *
   * @param baseVersion the version of the image on which it was decided
   * @param epoch the quorum's epoch in which it was decided
   * @param requests the requests in order; empty for the entry that activates the controller
   * @param respond completes the responses of the requests, or proposes the entry's next part
   * @param beganNanos when the batch was first passed to the quorum
   */
  record Decided(
      long baseVersion,
      int epoch,
      List<ControllerRequest<?>> requests,
      Runnable respond,
      long beganNanos) {
    Decided {
      requests = List.copyOf(requests);
    }

    Decided withRespond(Runnable other) {
      return new Decided(baseVersion, epoch, requests, other, beganNanos);
    }

    /** Returns this batch as it stands once one more part of its entry is committed. */
    Decided afterOneEntry() {
      return new Decided(baseVersion + 1, epoch, requests, respond, beganNanos);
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
