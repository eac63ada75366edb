package io.barnabas.cluster.topics;

import io.barnabas.api.Futures;
import io.barnabas.api.Handler;
import io.barnabas.api.MetadataWriter;
import io.barnabas.api.quotas.Quotas;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.ShareStateTopic;
import io.barnabas.metadata.TopicImage;
import io.barnabas.metadata.TransactionTopic;
import io.barnabas.metadata.topic.DeleteTopics;
import io.barnabas.metadata.topic.DeleteTopics.Named;
import io.barnabas.net.Access;
import io.barnabas.net.Call;
import io.barnabas.settings.NodeSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.apache.kafka.common.message.DeleteTopicsResponseData.DeletableTopicResult;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Deletes topics. Responds when they are gone from this node, or after half of the request's
 * timeout.
 *
 * <p>Versions 1 to 6. Versions 2 and 3 changed nothing on the wire; 4 has tagged fields; 5 has a
 * message beside the error, and refuses topics beyond the client's quota; 6 can ask by topic id.
 */
final class DeleteTopicsHandler extends Handler<DeleteTopicsRequestData> {
  private static final int DISABLED_SINCE = 3;
  private static final int STRICT_SINCE = 5;

  /** The client ID of {@code barnabas topics delete}, which needs --force for an internal topic. */
  private static final String OWN_TOOL = "barnabas-cli";

  /** The result of the ACL check for one topic of a DeleteTopics request. */
  private enum Verdict {
    ALLOWED,
    /**
     * The topic is invalid or does not exist, and the client is not known to have permission to
     * delete it.
     */
    UNKNOWN,
    FORBIDDEN,
    /**
     * The client may not describe the topic, so the response reveals neither the name behind an ID
     * nor whether a name exists.
     */
    HIDDEN
  }

  private final Supplier<ClusterImage> images;
  private final MetadataWriter writer;
  private final NodeSettings settings;
  private final Quotas quotas;

  DeleteTopicsHandler(
      Supplier<ClusterImage> images, MetadataWriter writer, NodeSettings settings, Quotas quotas) {
    super(ApiKeys.DELETE_TOPICS, 1, 6);
    this.images = images;
    this.writer = writer;
    this.settings = settings;
    this.quotas = quotas;
  }

  @Override
  public void handle(DeleteTopicsRequestData request, Call call) {
    List<Named> topics =
        call.version() >= 6
            ? request.topics().stream()
                .map(topic -> new Named(Optional.ofNullable(topic.name()), topic.topicId()))
                .toList()
            : request.topicNames().stream().map(Named::byName).toList();
    if (!settings.get(TopicsFeature.DELETE_TOPICS)) {
      boolean knowsTheError = call.version() >= DISABLED_SINCE;
      call.respond(
          refusal(topics, knowsTheError ? Errors.TOPIC_DELETION_DISABLED : Errors.INVALID_REQUEST));
      return;
    }
    List<Named> allowed = new ArrayList<>();
    List<DeletableTopicResult> forbidden = new ArrayList<>();
    List<Named> unknown = new ArrayList<>();
    ClusterImage image = images.get();
    for (Named topic : topics) {
      switch (authorizeDeletion(topic, image, call.access())) {
        case ALLOWED -> {
          if (isProtectedStateTopic(topic, image) && !call.clientId().equals(OWN_TOOL)) {
            forbidden.add(protectedTopicError(topic, image));
          } else {
            allowed.add(topic);
          }
        }
        case UNKNOWN -> unknown.add(topic);
        case FORBIDDEN -> forbidden.add(forbidden(topic, image, true));
        case HIDDEN -> forbidden.add(forbidden(topic, image, false));
      }
    }
    // Compute these errors from the local image. In the controller's next image the topics may
    // exist, and would be deleted without authorization.
    List<DeleteTopics.TopicResult> notFound = new DeleteTopics(unknown).decide(image, 0).response();
    MutationQuota quota = new MutationQuota(quotas, call, STRICT_SINCE);
    Futures.respond(
        call,
        writer.submitAndReconcile(
            new DeleteTopics(allowed, quota),
            false,
            DeleteTopics.TopicResult::error,
            request.timeoutMs()),
        results ->
            addForbiddenTopics(forbidden, toResponse(concat(results, notFound)))
                .setThrottleTimeMs(quota.throttleTimeMs()),
        error ->
            // Unknown topics keep their own error. A timeout would suggest that they may have been
            // deleted, although that was never attempted.
            error == Errors.NOT_CONTROLLER
                ? addForbiddenTopics(forbidden, refusal(concat(allowed, unknown), error))
                : addForbiddenTopics(
                    concat(forbidden, notFound.stream().map(DeleteTopicsHandler::result).toList()),
                    refusal(allowed, error)));
  }

  private static <T> List<T> concat(List<T> first, List<T> second) {
    return Stream.concat(first.stream(), second.stream()).toList();
  }

  private static DeleteTopicsResponseData addForbiddenTopics(
      List<DeletableTopicResult> forbidden, DeleteTopicsResponseData response) {
    forbidden.forEach(response.responses()::add);
    return response;
  }

  private static Verdict authorizeDeletion(Named topic, ClusterImage image, Access access) {
    boolean byId = topic.name().isEmpty();
    if (access.allowsInListing(AclOperation.DELETE, ResourceType.CLUSTER, Resource.CLUSTER_NAME)) {
      return Verdict.ALLOWED;
    }
    // The command refuses a topic that has both a name and an id.
    if (!byId && !topic.id().equals(Uuid.ZERO_UUID)) {
      return Verdict.UNKNOWN;
    }
    Optional<String> name = name(topic, image);
    if (name.isEmpty()) {
      return Verdict.UNKNOWN;
    }
    if (!access.allows(AclOperation.DESCRIBE, ResourceType.TOPIC, name.get())) {
      // As in Kafka, a client that knows the topic's ID needs only DELETE.
      boolean mayDelete =
          access.allowsInLoggedListing(AclOperation.DELETE, ResourceType.TOPIC, name.get());
      return byId && mayDelete ? Verdict.ALLOWED : Verdict.HIDDEN;
    }
    if (image.topicByName(name.get()).isEmpty()) {
      boolean mayDelete =
          access.allowsInLoggedListing(AclOperation.DELETE, ResourceType.TOPIC, name.get());
      return mayDelete ? Verdict.ALLOWED : Verdict.UNKNOWN;
    }
    boolean mayDelete = access.allows(AclOperation.DELETE, ResourceType.TOPIC, name.get());
    return mayDelete ? Verdict.ALLOWED : Verdict.FORBIDDEN;
  }

  /**
   * Returns whether the topic holds the state of transactions or share groups, and so is protected
   * from deletion. A topic that an earlier release created with unsafe settings is not protected,
   * because a node replaces it.
   */
  private static boolean isProtectedStateTopic(Named topic, ClusterImage image) {
    return switch (name(topic, image).filter(image.topicIds()::containsKey).orElse("")) {
      case Topic.TRANSACTION_STATE_TOPIC_NAME -> !TransactionTopic.existsWithUnsafeSettings(image);
      case Topic.SHARE_GROUP_STATE_TOPIC_NAME -> !ShareStateTopic.existsWithUnsafeSettings(image);
      default -> false;
    };
  }

  private static DeletableTopicResult protectedTopicError(Named topic, ClusterImage image) {
    return forbidden(topic, image, true)
        .setErrorCode(Errors.POLICY_VIOLATION.code())
        .setErrorMessage(
            "Deleting this topic splits open transactions or loses the progress of share groups."
                + " To do it anyway, use 'barnabas topics delete --force'. An earlier"
                + " release's command must have its default client.id.");
  }

  private static Optional<String> name(Named topic, ClusterImage image) {
    return topic.name().or(() -> image.topicById(topic.id()).map(TopicImage::name));
  }

  private static DeletableTopicResult forbidden(
      Named topic, ClusterImage image, boolean isVisible) {
    return new DeletableTopicResult()
        .setName((isVisible ? name(topic, image) : topic.name()).orElse(null))
        .setTopicId(topic.id())
        .setErrorCode(Errors.TOPIC_AUTHORIZATION_FAILED.code())
        .setErrorMessage(Errors.TOPIC_AUTHORIZATION_FAILED.message());
  }

  private static DeleteTopicsResponseData refusal(List<Named> topics, Errors error) {
    DeleteTopicsResponseData response = new DeleteTopicsResponseData();
    for (Named topic : topics) {
      response
          .responses()
          .add(
              new DeletableTopicResult()
                  .setName(topic.name().orElse(null))
                  .setTopicId(topic.id())
                  .setErrorCode(error.code())
                  .setErrorMessage(error.message()));
    }
    return response;
  }

  private static DeleteTopicsResponseData toResponse(List<DeleteTopics.TopicResult> results) {
    DeleteTopicsResponseData response = new DeleteTopicsResponseData();
    results.forEach(each -> response.responses().add(result(each)));
    return response;
  }

  private static DeletableTopicResult result(DeleteTopics.TopicResult result) {
    return new DeletableTopicResult()
        .setName(result.name().orElse(null))
        .setTopicId(result.id())
        .setErrorCode(result.error().code())
        .setErrorMessage(result.message().orElse(null));
  }
}
