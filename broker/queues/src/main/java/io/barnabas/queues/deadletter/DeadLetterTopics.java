package io.barnabas.queues.deadletter;

import io.barnabas.api.Futures;
import io.barnabas.api.pipeline.InternalClient;
import io.barnabas.log.settings.LogConfig;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.TopicImage;
import io.barnabas.metadata.settings.ShareGroupSettings;
import io.barnabas.queues.settings.ShareSettings;
import io.barnabas.replica.TopicConfig;
import io.barnabas.settings.LiveSettings;
import io.barnabas.settings.NodeSettings;
import io.barnabas.world.World;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.LeaderNotAvailableException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicConfig;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicResult;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/**
 * Finds the partition for dead letters, and creates its topic if the cluster allows that. Brokers
 * write with their own permissions, so only the prefix and the topic's opt-in keep a group's
 * administrator from writing to any topic. Thread-safe.
 */
final class DeadLetterTopics {
  private static final int CREATE_TIMEOUT_MS = 5_000;

  /**
   * Bounds how much compression can enlarge incompressible data: by at most this many bytes, plus
   * one byte for every this many.
   */
  private static final int CODEC_OVERHEAD = 64;

  private final World world;
  private final LiveSettings settings;
  private final Supplier<ClusterImage> images;
  private final InternalClient client;

  /** A partition of a dead letter topic, and the largest uncompressed batch that it accepts. */
  record Target(TopicIdPartition id, int leader, int maxBatchBytes) {}

  DeadLetterTopics(
      World world, LiveSettings settings, Supplier<ClusterImage> images, InternalClient client) {
    this.world = world;
    this.settings = settings;
    this.images = images;
    this.client = client;
  }

  /**
   * Returns the dead letter partition for a source partition, after checking the topic's name and
   * opt-in and creating it if allowed. Throws an ApiException with advice for the operator if the
   * topic cannot be used now.
   */
  Target target(String name, TopicIdPartition source) {
    NodeSettings node = settings.asOf(images.get());
    checkName(name, source.topic(), node.get(ShareSettings.DEAD_LETTER_PREFIX));
    if (images.get().topicByName(name).isEmpty()) {
      if (!node.get(ShareSettings.DEAD_LETTER_AUTO_CREATE)) {
        throw new UnknownTopicOrPartitionException(
            "The dead letter topic %s does not exist. Create it with %s=true."
                .formatted(name, ShareGroupSettings.TOPIC_OPT_IN));
      }
      create(name);
    }
    ClusterImage image = images.get();
    TopicImage topic =
        image
            .topicByName(name)
            .orElseThrow(() ->
                new LeaderNotAvailableException(
                    "The dead letter topic %s is being created.".formatted(name)));
    Map<String, String> own = image.configsOf(new ConfigResource(ConfigResource.Type.TOPIC, name));
    if (!ShareGroupSettings.takesDeadLetters(own)) {
      throw new InvalidConfigurationException(
          "The topic %s does not accept dead letters. Set %s=true on it."
              .formatted(name, ShareGroupSettings.TOPIC_OPT_IN));
    }
    int index = source.partition() % topic.partitions().size();
    PartitionImage partition = topic.partitions().get(index);
    if (partition == null || partition.leader() < 0) {
      throw new LeaderNotAvailableException(
          "The dead letter partition %s-%s has no leader. Check its brokers."
              .formatted(name, index));
    }
    LogConfig log = TopicConfig.of(name, node.topicDefaults(), own).log();
    return new Target(
        new TopicIdPartition(topic.id(), index, name), partition.leader(), maxBatchBytes(log));
  }

  private static void checkName(String name, String source, String prefix) {
    if (name.equals(source)) {
      throw new InvalidConfigurationException(
          ("The group reads its own dead letter topic %s, so dead letters would circle forever."
                  + " Change its %s.")
              .formatted(name, ShareGroupSettings.DEAD_LETTER_TOPIC));
    }
    if (!Topic.isValid(name)) {
      throw new InvalidConfigurationException(
          "The group's %s is not a valid topic name. Change it."
              .formatted(ShareGroupSettings.DEAD_LETTER_TOPIC));
    }
    if (!name.startsWith(prefix)) {
      throw new InvalidConfigurationException(
          ("The dead letter topic %s lacks the prefix '%s'. Change the group's %s, or the"
                  + " brokers' %s.")
              .formatted(
                  name,
                  prefix,
                  ShareGroupSettings.DEAD_LETTER_TOPIC,
                  ShareSettings.DEAD_LETTER_PREFIX));
    }
  }

  private static int maxBatchBytes(LogConfig log) {
    int bytes = Math.min(log.maxMessageBytes(), log.segmentBytes());
    return log.targetCompression() == null
        ? bytes
        : bytes - bytes / CODEC_OVERHEAD - CODEC_OVERHEAD;
  }

  private void create(String name) {
    CreatableTopic topic =
        new CreatableTopic().setName(name).setNumPartitions(-1).setReplicationFactor((short) -1);
    topic
        .configs()
        .add(new CreatableTopicConfig().setName(ShareGroupSettings.TOPIC_OPT_IN).setValue("true"));
    topic
        .configs()
        .add(new CreatableTopicConfig().setName("message.timestamp.type").setValue("CreateTime"));
    CreateTopicsRequestData request = new CreateTopicsRequestData().setTimeoutMs(CREATE_TIMEOUT_MS);
    request.topics().add(topic);
    ApiMessage response;
    try {
      response = Futures.within(world, CREATE_TIMEOUT_MS, client.sendToController(request)).join();
    } catch (CompletionException e) {
      throw new TimeoutException(
          "The dead letter topic %s was not created in time. Check the controllers."
              .formatted(name),
          e);
    }
    CreatableTopicResult result = ((CreateTopicsResponseData) response).topics().iterator().next();
    Errors error = Errors.forCode(result.errorCode());
    if (error != Errors.NONE && error != Errors.TOPIC_ALREADY_EXISTS) {
      throw error.exception(
          "The broker cannot create the dead letter topic %s (%s). Create it with %s=true."
              .formatted(
                  name,
                  Objects.requireNonNullElse(result.errorMessage(), error.name()),
                  ShareGroupSettings.TOPIC_OPT_IN));
    }
  }
}
