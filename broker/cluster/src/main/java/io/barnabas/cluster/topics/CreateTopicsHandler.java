package io.barnabas.cluster.topics;

import io.barnabas.api.Futures;
import io.barnabas.api.Handler;
import io.barnabas.api.MetadataWriter;
import io.barnabas.api.plugins.Policies;
import io.barnabas.api.quotas.Quotas;
import io.barnabas.cluster.configs.ConfigDescriber;
import io.barnabas.control.identity.NewIds;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.settings.TopicSetting;
import io.barnabas.metadata.topic.CreateTopics;
import io.barnabas.metadata.topic.TopicDefaults;
import io.barnabas.net.Access;
import io.barnabas.net.Call;
import io.barnabas.settings.LiveSettings;
import io.barnabas.settings.NewTopicSettings;
import io.barnabas.world.Randomness;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicConfigs;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicResult;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Creates topics. Responds when the partitions that this node leads can be written, or after half
 * of the request's timeout.
 *
 * <p>Versions 2 to 7. Versions 3 and 4 changed nothing on the wire; 4 allows counts of -1 for the
 * defaults; 5 has counts and settings in the response; 6 refuses topics beyond the client's quota;
 * 7 has topic ids.
 */
final class CreateTopicsHandler extends Handler<CreateTopicsRequestData> {
  private static final int STRICT_SINCE = 6;

  private final Supplier<ClusterImage> images;
  private final MetadataWriter writer;
  private final LiveSettings settings;
  private final Quotas quotas;
  private final Randomness randomness;
  private final Optional<Policies> policies;

  CreateTopicsHandler(
      Supplier<ClusterImage> images,
      MetadataWriter writer,
      LiveSettings settings,
      Quotas quotas,
      Randomness randomness,
      Optional<Policies> policies) {
    super(ApiKeys.CREATE_TOPICS, 2, 7);
    this.images = images;
    this.writer = writer;
    this.settings = settings;
    this.quotas = quotas;
    this.randomness = randomness;
    this.policies = policies;
  }

  @Override
  public void handle(CreateTopicsRequestData request, Call call) {
    Access access = call.access();
    boolean mayCreateAll =
        access.allowsInListing(AclOperation.CREATE, ResourceType.CLUSTER, Resource.CLUSTER_NAME);
    List<CreateTopics.NewTopic> topics = new ArrayList<>();
    List<CreatableTopicResult> forbidden = new ArrayList<>();
    Set<String> withHiddenConfigs = new HashSet<>();
    for (CreatableTopic topic : request.topics()) {
      if (!access.allowsInListing(
          AclOperation.DESCRIBE_CONFIGS, ResourceType.TOPIC, topic.name())) {
        withHiddenConfigs.add(topic.name());
      }
      if (mayCreateAll || access.allows(AclOperation.CREATE, ResourceType.TOPIC, topic.name())) {
        topics.add(toNewTopic(topic));
      } else {
        forbidden.add(forbidden(topic.name()));
      }
    }
    MutationQuota quota = new MutationQuota(quotas, call, STRICT_SINCE);
    CreateTopics command =
        new CreateTopics(
            topics, request.validateOnly(), defaults(), () -> NewIds.generate(randomness), quota);
    CompletableFuture<List<CreateTopics.TopicResult>> decided =
        policies.isPresent()
            ? new TopicPolicyCheck(policies.get(), writer).submit(command, request.timeoutMs())
            : writer.submitAndReconcile(
                command,
                request.validateOnly(),
                CreateTopics.TopicResult::error,
                request.timeoutMs());
    Futures.respondWithReason(
        call,
        decided,
        results ->
            addForbiddenTopics(forbidden, toResponse(results, withHiddenConfigs))
                .setThrottleTimeMs(quota.throttleTimeMs()),
        (error, reason) -> addForbiddenTopics(forbidden, refusal(topics, error, reason)));
  }

  private TopicDefaults defaults() {
    ClusterImage image = images.get();
    return new TopicDefaults(
        settings.atStart().get(NewTopicSettings.PARTITIONS),
        NewTopicSettings.replicas(settings.atStart(), NewTopicSettings.REPLICATION_FACTOR, image),
        settings.topicDefaults(image));
  }

  private static CreatableTopicResult forbidden(String topic) {
    return new CreatableTopicResult()
        .setName(topic)
        .setErrorCode(Errors.TOPIC_AUTHORIZATION_FAILED.code())
        .setErrorMessage("Authorization failed.");
  }

  private static CreateTopicsResponseData addForbiddenTopics(
      List<CreatableTopicResult> forbidden, CreateTopicsResponseData response) {
    forbidden.forEach(response.topics()::add);
    return response;
  }

  private static CreateTopics.NewTopic toNewTopic(CreatableTopic topic) {
    List<CreateTopics.Assignment> assignments = new ArrayList<>();
    topic
        .assignments()
        .forEach(
            a -> assignments.add(new CreateTopics.Assignment(a.partitionIndex(), a.brokerIds())));
    Map<String, Optional<String>> configs = new HashMap<>();
    topic
        .configs()
        .forEach(config -> configs.put(config.name(), Optional.ofNullable(config.value())));
    return new CreateTopics.NewTopic(
        topic.name(), topic.numPartitions(), topic.replicationFactor(), assignments, configs);
  }

  private static CreateTopicsResponseData refusal(
      List<CreateTopics.NewTopic> topics, Errors error, String reason) {
    CreateTopicsResponseData response = new CreateTopicsResponseData();
    topics.stream()
        .map(CreateTopics.NewTopic::name)
        .distinct()
        .forEach(name ->
            response
                .topics()
                .add(
                    new CreatableTopicResult()
                        .setName(name)
                        .setErrorCode(error.code())
                        .setErrorMessage(reason)));
    return response;
  }

  private CreateTopicsResponseData toResponse(
      List<CreateTopics.TopicResult> results, Set<String> withHiddenConfigs) {
    CreateTopicsResponseData response = new CreateTopicsResponseData();
    ConfigDescriber describer = new ConfigDescriber(settings, images.get());
    for (CreateTopics.TopicResult result : results) {
      CreatableTopicResult topic =
          new CreatableTopicResult()
              .setName(result.name())
              .setTopicId(result.id().orElse(Uuid.ZERO_UUID))
              .setErrorCode(result.error().code())
              .setErrorMessage(result.message().orElse(null));
      boolean isCreated = result.error() == Errors.NONE;
      if (isCreated && withHiddenConfigs.contains(result.name())) {
        topic.setTopicConfigErrorCode(Errors.TOPIC_AUTHORIZATION_FAILED.code());
      } else {
        topic
            .setNumPartitions(result.partitions())
            .setReplicationFactor((short) result.replicationFactor())
            .setConfigs(result.configs().stream().map(c -> setting(c, describer)).toList());
      }
      response.topics().add(topic);
    }
    return response;
  }

  private static CreatableTopicConfigs setting(TopicSetting setting, ConfigDescriber describer) {
    return new CreatableTopicConfigs()
        .setName(setting.name())
        .setValue(setting.value())
        .setConfigSource(describer.source(setting).id());
  }
}
