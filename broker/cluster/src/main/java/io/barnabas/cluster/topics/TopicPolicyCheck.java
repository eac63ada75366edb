package io.barnabas.cluster.topics;

import io.barnabas.api.MetadataWriter;
import io.barnabas.api.plugins.Policies;
import io.barnabas.metadata.topic.CreateTopics;
import io.barnabas.metadata.topic.CreateTopics.NewTopic;
import io.barnabas.metadata.topic.CreateTopics.TopicResult;
import io.barnabas.metadata.topic.PartitionQuota;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.server.policy.CreateTopicPolicy.RequestMetadata;

/**
 * Asks the policy plug-ins about new topics. The controller first validates the request without
 * changing anything, because Kafka shows a policy only valid topics. What a policy sees follows
 * from the request alone, so its verdict still holds when the topics are created.
 */
record TopicPolicyCheck(Policies policies, MetadataWriter writer) {
  /**
   * Creates the topics that the policies allow.
   *
   * @return one result for each name, as the command would give
   */
  CompletableFuture<List<TopicResult>> submit(CreateTopics command, int timeoutMs) {
    var trial =
        new CreateTopics(
            command.topics(), true, command.defaults(), command.ids(), PartitionQuota.UNLIMITED);
    return writer
        .submit(trial)
        .thenCompose(validated -> refusals(command, validated))
        .thenCompose(refused -> createOthers(command, refused, timeoutMs));
  }

  /** Returns the results of the topics that are invalid, or that a policy refuses. */
  private CompletableFuture<List<TopicResult>> refusals(
      CreateTopics command, List<TopicResult> validated) {
    Map<String, NewTopic> asked = new HashMap<>();
    command.topics().forEach(topic -> asked.put(topic.name(), topic));
    List<TopicResult> checked =
        validated.stream()
            .filter(
                each -> each.error() == Errors.NONE && !policies.isExemptTopic().test(each.name()))
            .toList();
    return Policies.findRefusals(
            checked, valid -> check(Objects.requireNonNull(asked.get(valid.name())), valid))
        .thenApply(errors ->
            validated.stream()
                .map(each ->
                    Optional.ofNullable(errors.get(each))
                        .map(error -> refused(each.name(), error))
                        .orElse(each))
                .filter(each -> each.error() != Errors.NONE)
                .toList());
  }

  private CompletableFuture<ApiError> check(NewTopic topic, TopicResult valid) {
    Map<String, String> configs = new TreeMap<>();
    topic.configs().forEach((name, value) -> configs.put(name, value.orElseThrow()));
    var resource = new ConfigResource(ConfigResource.Type.TOPIC, topic.name());
    CompletableFuture<ApiError> ofConfigs =
        configs.isEmpty()
            ? CompletableFuture.completedFuture(ApiError.NONE)
            : policies.checkConfigs(resource, new HashMap<>(configs));
    return ofConfigs.thenCompose(error ->
        error.isSuccess() && policies.ofTopics().isPresent()
            ? policies.ofTopics().get().check(metadata(topic, valid, configs))
            : CompletableFuture.completedFuture(error));
  }

  /** Describes a topic as Kafka does: with its counts resolved, or else with its assignments. */
  private static RequestMetadata metadata(
      NewTopic topic, TopicResult valid, Map<String, String> configs) {
    if (topic.assignments().isEmpty()) {
      return new RequestMetadata(
          topic.name(), valid.partitions(), (short) valid.replicationFactor(), null, configs);
    }
    Map<Integer, List<Integer>> assignments = new TreeMap<>();
    topic.assignments().forEach(each -> assignments.put(each.partition(), each.brokers()));
    return new RequestMetadata(topic.name(), null, null, assignments, configs);
  }

  private static TopicResult refused(String name, ApiError error) {
    return new TopicResult(
        name,
        Optional.empty(),
        error.error(),
        Optional.ofNullable(error.message()),
        -1,
        -1,
        List.of());
  }

  private CompletableFuture<List<TopicResult>> createOthers(
      CreateTopics command, List<TopicResult> refused, int timeoutMs) {
    Set<String> names = refused.stream().map(TopicResult::name).collect(Collectors.toSet());
    List<NewTopic> allowed =
        command.topics().stream().filter(topic -> !names.contains(topic.name())).toList();
    var creation =
        new CreateTopics(
            allowed, command.validateOnly(), command.defaults(), command.ids(), command.quota());
    return writer
        .submitAndReconcile(creation, command.validateOnly(), TopicResult::error, timeoutMs)
        .thenApply(created -> Stream.concat(created.stream(), refused.stream()).toList());
  }
}
