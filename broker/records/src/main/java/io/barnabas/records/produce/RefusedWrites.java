package io.barnabas.records.produce;

import io.barnabas.metadata.ErrorMessages;
import io.barnabas.net.RefusedRequest;
import io.barnabas.reports.clients.Refusal;
import java.util.Optional;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/** Describes refused writes for the table of clients. */
final class RefusedWrites {
  private RefusedWrites() {}

  /**
   * Describes, for the table of clients, a produce request that was refused before its records were
   * appended.
   */
  static RefusedRequest of(
      Optional<String> topic, int partition, Errors error, ApiException reason) {
    return RefusedRequest.of(ApiKeys.PRODUCE, error)
        .withResource(topic, partition)
        .withMessage(isDiskFull(reason) ? Refusal.DISK_FULL : ErrorMessages.messageOf(reason));
  }

  /**
   * Returns whether a storage error was caused by a full disk. Only the message shows that, and it
   * is not passed on because it names files.
   */
  private static boolean isDiskFull(ApiException reason) {
    String message = String.valueOf(reason.getMessage());
    return reason instanceof KafkaStorageException
        && (message.endsWith("the disk is full") || message.endsWith("No space left on device"));
  }

  /**
   * Describes, for the table of clients, a write that was appended but then failed to be
   * acknowledged.
   */
  static RefusedRequest afterAppend(String topic, int partition, Errors outcome) {
    return RefusedRequest.of(ApiKeys.PRODUCE, outcome)
        .withResource(Optional.of(topic), partition)
        .withMessage(
            switch (outcome) {
              case REQUEST_TIMED_OUT ->
                  "The leader's disk or a follower did not have the records within the request's"
                      + " timeout";
              case NOT_ENOUGH_REPLICAS_AFTER_APPEND ->
                  "The ISR shrank below min.insync.replicas before the records were replicated";
              case NOT_LEADER_OR_FOLLOWER ->
                  "This node lost the leadership before the records were acknowledged";
              default -> outcome.message();
            });
  }
}
