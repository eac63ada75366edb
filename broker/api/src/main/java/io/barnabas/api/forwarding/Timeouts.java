package io.barnabas.api.forwarding;

import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.ElectLeadersRequestData;
import org.apache.kafka.common.message.UpdateFeaturesRequestData;
import org.apache.kafka.common.protocol.ApiMessage;

/** The time limits of clients' requests. */
final class Timeouts {
  /** For requests without a time limit of their own. Kafka's clients wait this long by default. */
  private static final int DEFAULT_MS = 30_000;

  /**
   * A request without time to wait still gets the controller's response, which has its refusals.
   * Otherwise the outcome would be unknown even for a client without any permission.
   */
  private static final int LEAST_MS = 1_000;

  private Timeouts() {}

  /** The time limit in milliseconds. */
  static int of(ApiMessage request) {
    int said =
        switch (request) {
          case CreateTopicsRequestData create -> create.timeoutMs();
          case DeleteTopicsRequestData delete -> delete.timeoutMs();
          case CreatePartitionsRequestData create -> create.timeoutMs();
          case ElectLeadersRequestData elect -> elect.timeoutMs();
          case AlterPartitionReassignmentsRequestData alter -> alter.timeoutMs();
          case UpdateFeaturesRequestData update -> update.timeoutMs();
          default -> DEFAULT_MS;
        };
    return Math.max(LEAST_MS, said);
  }
}
