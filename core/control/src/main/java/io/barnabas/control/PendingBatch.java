package io.barnabas.control;

import java.util.List;

/** The last batch that the controller has decided but not answered. */
sealed interface PendingBatch permits PendingWrite, PendingRead {
  /** The batch's requests, in order. */
  List<ControllerRequest<?>> requests();

  /** The epoch in which the batch was decided. */
  int epoch();

  /** The time at which the batch went to the quorum. */
  long beganNanos();
}
