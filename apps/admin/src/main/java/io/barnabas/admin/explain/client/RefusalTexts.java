package io.barnabas.admin.explain.client;

import io.barnabas.admin.ErrorMessages;
import io.barnabas.admin.explain.Finding;
import io.barnabas.admin.explain.Severity;
import io.barnabas.admin.explain.ShellCommand;
import io.barnabas.admin.explain.Step;
import io.barnabas.reports.clients.Refusal;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/** Says what one refusal means, and what to do about it. */
record RefusalTexts(ClientOnNode client, Refusal refusal, Errors error) {
  static Finding describe(ClientOnNode client, Refusal refusal, Errors error) {
    return new RefusalTexts(client, refusal, error).finding();
  }

  private Finding finding() {
    if (refusal.error().endsWith("_AUTHORIZATION_FAILED")) {
      return DenialTexts.describe(client.key(), refusal);
    }
    if (refusal.isOfSchemaCheck()) {
      return schemaCheckFinding();
    }
    return switch (error) {
      case NOT_ENOUGH_REPLICAS, NOT_ENOUGH_REPLICAS_AFTER_APPEND ->
          of(ClientCause.NOT_ENOUGH_REPLICAS)
              .steps(
                  partitionSteps(
                      "With acks=all, the ISR needs min.insync.replicas. See why it is smaller:"));
      case MESSAGE_TOO_LARGE, RECORD_LIST_TOO_LARGE ->
          of(ClientCause.RECORD_TOO_LARGE)
              .step("Send smaller records or batches, or compress them.")
              .steps(
                  topicSteps(
                      "Or raise the topic's max.message.bytes, and segment.bytes if that is lower."
                          + " See its settings:",
                      "topics config get"));
      case INVALID_RECORD, CORRUPT_MESSAGE, INVALID_TIMESTAMP, UNSUPPORTED_COMPRESSION_TYPE ->
          of(ClientCause.INVALID_RECORD)
              .steps(
                  topicSteps(
                      "Compare the records' keys and timestamps with the topic's settings:",
                      "topics config get"));
      case KAFKA_STORAGE_ERROR -> storageFinding();
      case REQUEST_TIMED_OUT ->
          isWrite()
              ? of(ClientCause.WRITE_TIMED_OUT)
                  .steps(partitionSteps("See which replica is behind:"))
              : of(ClientCause.REQUEST_REFUSED);
      case UNKNOWN_TOPIC_OR_PARTITION, UNKNOWN_TOPIC_ID ->
          of(ClientCause.UNKNOWN_TOPIC)
              .because("The topic or the partition does not exist.")
              .steps(
                  topicSteps(
                      "Correct the name in the client, or create the topic:", "topics create"));
      case LEADER_NOT_AVAILABLE, NOT_LEADER_OR_FOLLOWER, LISTENER_NOT_FOUND ->
          of(ClientCause.NO_LEADER).steps(partitionSteps("See the partition's leader:"));
      case PRODUCER_FENCED, INVALID_PRODUCER_EPOCH ->
          of(ClientCause.PRODUCER_FENCED)
              .because(
                  "Another producer has taken its transactional.id, or its transaction has timed"
                      + " out.")
              .step(
                  "Give each instance its own transactional.id. See the transactions:",
                  ShellCommand.of("transactions list"));
      case OFFSET_OUT_OF_RANGE ->
          of(ClientCause.OFFSET_OUT_OF_RANGE)
              .step(
                  "The consumer goes on as its auto.offset.reset says, and so skips or repeats"
                      + " records. Keep the topic's retention longer than the consumer's lag.");
      case ILLEGAL_SASL_STATE ->
          of(ClientCause.SASL_NOT_EXPECTED)
              .because(
                  "The client begins SASL where the listener %s expects none."
                      .formatted(client.key().listener()))
              .step(
                  "Use the port of a SASL listener, or set the client's security.protocol to"
                      + " PLAINTEXT or SSL.");
      default -> of(ClientCause.REQUEST_REFUSED);
    };
  }

  private Finding schemaCheckFinding() {
    if (error == Errors.NOT_ENOUGH_REPLICAS) {
      return of(ClientCause.NOT_ENOUGH_REPLICAS)
          .step("See the registry's topic:", ShellCommand.of("explain topic", "_schemas"));
    }
    Finding finding =
        refusal.error().equals(Refusal.ONLY_COUNTED)
            ? Finding.of(
                    ClientCause.WRONG_SCHEMA,
                    "%s have records that fail the schema validation. They are stored."
                        .formatted(describeRequests()))
                .because(ErrorMessages.sentence(refusal.message().orElseThrow()))
                .withSeverity(Severity.WARNING)
            : of(ClientCause.WRONG_SCHEMA);
    return finding
        .step(
            "Give the producer a serializer that uses this cluster's registry, with the default"
                + " subject names.")
        .steps(
            topicSteps(
                "Or change key.schema.validation or value.schema.validation. See the topic's"
                    + " settings:",
                "topics config get"));
  }

  private Finding storageFinding() {
    ShellCommand node = ShellCommand.of("explain node", client.node());
    return refusal.message().filter(Refusal.DISK_FULL::equals).isPresent()
        ? of(ClientCause.DISK_FULL)
            .because("A disk of node %s is full.".formatted(client.node()))
            .step("See what fills it:", node)
        : of(ClientCause.STORAGE_ERROR)
            .because("Node %s cannot use the partition's files.".formatted(client.node()))
            .step("See the node's disks:", node);
  }

  private boolean isWrite() {
    return refusal.api().equals(ApiKeys.PRODUCE.name);
  }

  private Finding of(ClientCause cause) {
    String sentence = refusal.message().orElseGet(error::message);
    String what =
        client.isRecent(refusal.lastMs())
            ? "%s fail with %s.".formatted(describeRequests(), refusal.error())
            : "%s failed with %s, last %s."
                .formatted(describeRequests(), refusal.error(), client.ago(refusal.lastMs()));
    return Finding.of(cause, what).because(sentence.endsWith(".") ? sentence : sentence + ".");
  }

  private String describeRequests() {
    Optional<String> target =
        refusal
            .topic()
            .map(topic ->
                refusal.partition().isPresent()
                    ? topic + "-" + refusal.partition().getAsInt()
                    : topic);
    if (isWrite()) {
      return "Writes" + target.map(" to "::concat).orElse("");
    }
    return refusal.api()
        + " requests"
        + target.map(" for "::concat).orElse("")
        + (refusal.offset().isPresent() ? " at offset " + refusal.offset().getAsLong() : "");
  }

  private List<Step> topicSteps(String text, String command) {
    return refusal.topic().map(topic -> Step.of(text, ShellCommand.of(command, topic))).stream()
        .toList();
  }

  private List<Step> partitionSteps(String text) {
    if (refusal.topic().isEmpty() || refusal.partition().isEmpty()) {
      return List.of(Step.of(text, ShellCommand.of("explain cluster")));
    }
    String topic = refusal.topic().get();
    return List.of(
        Step.of(text, ShellCommand.of("explain partition", topic, refusal.partition().getAsInt())));
  }
}
