package io.barnabas.server.api;

import io.barnabas.metadata.DeleteTopics;
import io.barnabas.metadata.DeleteTopics.Named;
import io.barnabas.metadata.TopicImage;
import io.barnabas.net.Access;
import io.barnabas.net.Call;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.apache.kafka.common.message.DeleteTopicsResponseData.DeletableTopicResult;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Deletes topics. Answers when they are gone from this node.
 *
 * <p>Versions 1 to 6. Versions 2 and 3 changed nothing on the wire; 4 has tagged fields; 5 has a
 * message beside the error, and refuses topics beyond the client's quota; 6 can ask by topic id.
 */
final class DeleteTopicsHandler extends Handler<DeleteTopicsRequestData> {
  private static final int STRICT_SINCE = 5;

  private final ControlContext context;

  /** Deletes through the controller. */
  DeleteTopicsHandler(ControlContext context) {
    super(ApiKeys.DELETE_TOPICS, 1, 6);
    this.context = context;
  }

  @Override
  public void handle(DeleteTopicsRequestData request, Call call) {
    List<Named> topics =
        call.version() >= 6
            ? request.topics().stream()
                .map(topic -> new Named(Optional.ofNullable(topic.name()), topic.topicId()))
                .toList()
            : request.topicNames().stream().map(Named::byName).toList();
    List<Named> allowed = new ArrayList<>();
    List<DeletableTopicResult> forbidden = new ArrayList<>();
    for (Named topic : topics) {
      forbidden(topic, call.access()).ifPresentOrElse(forbidden::add, () -> allowed.add(topic));
    }
    MutationQuota quota = new MutationQuota(context.quotas(), call, STRICT_SINCE);
    Later.answer(
        call,
        context.change(
            new DeleteTopics(allowed, quota),
            false,
            DeleteTopics.TopicResult::error,
            request.timeoutMs()),
        results -> with(forbidden, answer(results)).setThrottleTimeMs(quota.throttleTimeMs()),
        error -> with(forbidden, refusal(allowed, error)));
  }

  private static DeleteTopicsResponseData with(
      List<DeletableTopicResult> forbidden, DeleteTopicsResponseData answer) {
    forbidden.forEach(answer.responses()::add);
    return answer;
  }

  /**
   * The answer for a topic that the client may not delete. If the client may not see it either, the
   * answer reveals neither the name behind an id nor whether a name exists.
   */
  private Optional<DeletableTopicResult> forbidden(Named topic, Access access) {
    boolean byId = topic.name().isEmpty();
    Optional<String> name =
        byId ? context.image().topicById(topic.id()).map(TopicImage::name) : topic.name();
    // The controller refuses invalid requests and unknown ids with their own errors.
    if (name.isEmpty()
        || (!byId && !topic.id().equals(Uuid.ZERO_UUID))
        || access.shows(AclOperation.DELETE, ResourceType.CLUSTER, Resource.CLUSTER_NAME)) {
      return Optional.empty();
    }
    boolean isVisible = access.allows(AclOperation.DESCRIBE, ResourceType.TOPIC, name.get());
    boolean isUnknown = !byId && context.image().topicByName(name.get()).isEmpty();
    if (isVisible
        && (isUnknown || access.allows(AclOperation.DELETE, ResourceType.TOPIC, name.get()))) {
      return Optional.empty();
    }
    return Optional.of(
        new DeletableTopicResult()
            .setName(byId && !isVisible ? null : name.get())
            .setTopicId(topic.id())
            .setErrorCode(Errors.TOPIC_AUTHORIZATION_FAILED.code())
            .setErrorMessage(Errors.TOPIC_AUTHORIZATION_FAILED.message()));
  }

  private static DeleteTopicsResponseData refusal(List<Named> topics, Errors error) {
    DeleteTopicsResponseData answer = new DeleteTopicsResponseData();
    for (Named topic : topics) {
      answer
          .responses()
          .add(
              new DeletableTopicResult()
                  .setName(topic.name().orElse(null))
                  .setTopicId(topic.id())
                  .setErrorCode(error.code())
                  .setErrorMessage(error.message()));
    }
    return answer;
  }

  private static DeleteTopicsResponseData answer(List<DeleteTopics.TopicResult> results) {
    DeleteTopicsResponseData answer = new DeleteTopicsResponseData();
    for (DeleteTopics.TopicResult result : results) {
      answer
          .responses()
          .add(
              new DeletableTopicResult()
                  .setName(result.name().orElse(null))
                  .setTopicId(result.id())
                  .setErrorCode(result.error().code())
                  .setErrorMessage(result.message().orElse(null)));
    }
    return answer;
  }
}
