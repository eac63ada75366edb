package io.barnabas.api.verification;

import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.protocol.Errors;

/**
 * Chooses the error for a client whose transaction coordinator has not confirmed a partition.
 *
 * @param adds whether the coordinator adds partitions implicitly for this client (KIP-890)
 * @param again the retriable error after which this client repeats its request to the same node
 */
public record VerificationErrors(boolean adds, boolean knowsAbortable, Errors again) {
  /**
   * Translates the coordinator's error into the exception that the client gets, with a message that
   * names the original error.
   */
  public ApiException toClientException(Errors error) {
    Errors told =
        switch (error) {
          case NETWORK_EXCEPTION,
              COORDINATOR_LOAD_IN_PROGRESS,
              COORDINATOR_NOT_AVAILABLE,
              NOT_COORDINATOR,
              // The coordinator did not know another partition of the same request yet.
              OPERATION_NOT_ATTEMPTED ->
              again;
          case CONCURRENT_TRANSACTIONS -> adds ? error : again;
          case PRODUCER_FENCED -> Errors.INVALID_PRODUCER_EPOCH;
          case TRANSACTION_ABORTABLE -> knowsAbortable ? error : Errors.INVALID_TXN_STATE;
          case CLUSTER_AUTHORIZATION_FAILED -> Errors.INVALID_TXN_STATE;
          default -> error;
        };
    return told.exception(
        "The coordinator of the transaction did not confirm the partition: " + error);
  }
}
