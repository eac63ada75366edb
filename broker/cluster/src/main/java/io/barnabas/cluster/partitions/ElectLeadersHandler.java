package io.barnabas.cluster.partitions;

import io.barnabas.api.Futures;
import io.barnabas.api.Handler;
import io.barnabas.api.MetadataWriter;
import io.barnabas.control.membership.LogComparison;
import io.barnabas.control.membership.ReplicaEndOffsets;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.partition.ElectLeaders;
import io.barnabas.metadata.partition.ElectLeaders.Result;
import io.barnabas.net.Call;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.ElectLeadersRequestData;
import org.apache.kafka.common.message.ElectLeadersResponseData;
import org.apache.kafka.common.message.ElectLeadersResponseData.PartitionResult;
import org.apache.kafka.common.message.ElectLeadersResponseData.ReplicaElectionResult;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/**
 * Elects preferred leaders, or holds unclean elections for partitions without a leader. An unclean
 * election takes the reachable replica with the newest records.
 *
 * <p>Versions 0 to 2. Version 0 elects preferred leaders only; 1 says which kind, and has an error
 * for the whole; 2 has tagged fields.
 */
final class ElectLeadersHandler extends Handler<ElectLeadersRequestData> {
  private final Supplier<ClusterImage> images;
  private final MetadataWriter writer;
  private final Optional<ReplicaEndOffsets> replicas;

  /**
   * Creates a handler that submits elections to the controller.
   *
   * @param replicas asks other brokers for their log end offsets; empty on a standalone node
   */
  ElectLeadersHandler(
      Supplier<ClusterImage> images, MetadataWriter writer, Optional<ReplicaEndOffsets> replicas) {
    super(ApiKeys.ELECT_LEADERS, 0, 2);
    this.images = images;
    this.writer = writer;
    this.replicas = replicas;
  }

  @Override
  public void handle(ElectLeadersRequestData request, Call call) {
    Optional<List<TopicPartition>> partitions = partitions(request);
    Optional<ElectionType> type = type(request.electionType());
    if (type.isEmpty()) {
      call.respond(refusal(partitions, Errors.INVALID_REQUEST));
      return;
    }
    Futures.respond(
        call,
        compareLogsIfUnclean(type.get(), partitions)
            .thenCompose(comparison ->
                writer.submitAndReconcile(
                    new ElectLeaders(type.get(), partitions, comparison),
                    false,
                    Result::error,
                    request.timeoutMs())),
        ElectLeadersHandler::toResponse,
        error -> refusal(partitions, error));
  }

  /**
   * Asks the replicas for their log ends and compares them, so that an unclean election loses the
   * fewest records. The result is empty for a preferred election and on a standalone node.
   */
  private CompletableFuture<Optional<ElectLeaders.Comparison>> compareLogsIfUnclean(
      ElectionType type, Optional<List<TopicPartition>> partitions) {
    if (replicas.isEmpty() || type != ElectionType.UNCLEAN) {
      return CompletableFuture.completedFuture(Optional.empty());
    }
    ClusterImage image = images.get();
    return replicas
        .get()
        .requestLogsForUncleanElection(image, partitions)
        .thenApply(logs -> Optional.of(LogComparison.forUncleanElection(image, logs)));
  }

  private static Optional<ElectionType> type(byte value) {
    for (ElectionType type : ElectionType.values()) {
      if (type.value == value) {
        return Optional.of(type);
      }
    }
    return Optional.empty();
  }

  private static Optional<List<TopicPartition>> partitions(ElectLeadersRequestData request) {
    return Optional.ofNullable(request.topicPartitions())
        .map(topics ->
            topics.stream()
                .flatMap(topic ->
                    topic.partitions().stream()
                        .map(number -> new TopicPartition(topic.topic(), number)))
                .toList());
  }

  /**
   * Builds a response that fails the whole request. Each partition carries the error too, because
   * version 0 has no top-level error.
   */
  private static ElectLeadersResponseData refusal(
      Optional<List<TopicPartition>> partitions, Errors error) {
    List<Result> results =
        partitions.orElse(List.of()).stream()
            .map(partition -> new Result(partition, error, Optional.of(error.message())))
            .toList();
    return toResponse(results).setErrorCode(error.code());
  }

  private static ElectLeadersResponseData toResponse(List<Result> results) {
    Map<String, ReplicaElectionResult> topics = new LinkedHashMap<>();
    for (Result result : results) {
      topics
          .computeIfAbsent(
              result.partition().topic(), name -> new ReplicaElectionResult().setTopic(name))
          .partitionResult()
          .add(
              new PartitionResult()
                  .setPartitionId(result.partition().partition())
                  .setErrorCode(result.error().code())
                  .setErrorMessage(result.message().orElse(null)));
    }
    return new ElectLeadersResponseData().setReplicaElectionResults(List.copyOf(topics.values()));
  }
}
