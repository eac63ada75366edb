package io.barnabas.cluster.topics;

import io.barnabas.api.Futures;
import io.barnabas.api.Handler;
import io.barnabas.api.MetadataWriter;
import io.barnabas.api.quotas.Quotas;
import io.barnabas.metadata.topic.CreatePartitions;
import io.barnabas.metadata.topic.CreatePartitions.Growth;
import io.barnabas.net.Call;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsTopic;
import org.apache.kafka.common.message.CreatePartitionsResponseData;
import org.apache.kafka.common.message.CreatePartitionsResponseData.CreatePartitionsTopicResult;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Gives topics more partitions. Responds when the new partitions that this node leads can be
 * written, or after half of the request's timeout.
 *
 * <p>Versions 0 to 3. Version 1 changed nothing on the wire; 2 has tagged fields; 3 changed nothing
 * on the wire.
 */
final class CreatePartitionsHandler extends Handler<CreatePartitionsRequestData> {
  private static final int STRICT_SINCE = 3;

  private final MetadataWriter writer;
  private final Quotas quotas;

  CreatePartitionsHandler(MetadataWriter writer, Quotas quotas) {
    super(ApiKeys.CREATE_PARTITIONS, 0, 3);
    this.writer = writer;
    this.quotas = quotas;
  }

  @Override
  public void handle(CreatePartitionsRequestData request, Call call) {
    List<Growth> topics = new ArrayList<>();
    List<CreatePartitionsTopicResult> forbidden = new ArrayList<>();
    for (CreatePartitionsTopic topic : request.topics()) {
      if (call.access().allows(AclOperation.ALTER, ResourceType.TOPIC, topic.name())) {
        topics.add(toGrowth(topic));
      } else {
        forbidden.add(
            new CreatePartitionsTopicResult()
                .setName(topic.name())
                .setErrorCode(Errors.TOPIC_AUTHORIZATION_FAILED.code()));
      }
    }
    MutationQuota quota = new MutationQuota(quotas, call, STRICT_SINCE);
    Futures.respondWithReason(
        call,
        writer.submitAndReconcile(
            new CreatePartitions(topics, request.validateOnly(), quota),
            request.validateOnly(),
            CreatePartitions.TopicResult::error,
            request.timeoutMs()),
        results ->
            addForbiddenTopics(forbidden, toResponse(results))
                .setThrottleTimeMs(quota.throttleTimeMs()),
        (error, reason) -> addForbiddenTopics(forbidden, refusal(topics, error, reason)));
  }

  private static CreatePartitionsResponseData addForbiddenTopics(
      List<CreatePartitionsTopicResult> forbidden, CreatePartitionsResponseData response) {
    List<CreatePartitionsTopicResult> all = new ArrayList<>(response.results());
    all.addAll(forbidden);
    return response.setResults(all);
  }

  private static Growth toGrowth(CreatePartitionsTopic topic) {
    Optional<List<List<Integer>>> assignments =
        Optional.ofNullable(topic.assignments())
            .map(all -> all.stream().map(one -> List.copyOf(one.brokerIds())).toList());
    return new Growth(topic.name(), topic.count(), assignments);
  }

  private static CreatePartitionsResponseData refusal(
      List<Growth> topics, Errors error, String reason) {
    return new CreatePartitionsResponseData()
        .setResults(
            topics.stream()
                .map(Growth::topic)
                .distinct()
                .map(name ->
                    new CreatePartitionsTopicResult()
                        .setName(name)
                        .setErrorCode(error.code())
                        .setErrorMessage(reason))
                .toList());
  }

  private static CreatePartitionsResponseData toResponse(
      List<CreatePartitions.TopicResult> results) {
    return new CreatePartitionsResponseData()
        .setResults(
            results.stream()
                .map(result ->
                    new CreatePartitionsTopicResult()
                        .setName(result.topic())
                        .setErrorCode(result.error().code())
                        .setErrorMessage(result.message().orElse(null)))
                .toList());
  }
}
