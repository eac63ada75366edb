package io.barnabas.api.pipeline;

import io.barnabas.api.InternalTopic;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.TopicImage;
import io.barnabas.net.Call;
import io.barnabas.world.Clock;
import io.barnabas.world.RareLog;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicConfig;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicResult;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData.DeleteTopicState;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates topics on demand. Internal topics get the settings that their feature declares, and all
 * others get the cluster's defaults. Thread-safe.
 */
public final class TopicCreator {
  private static final Logger LOG = LoggerFactory.getLogger(TopicCreator.class);

  /** The most topics that are being created on demand at a time. */
  private static final int MAX_UNDER_WAY = 1000;

  private static final int TIMEOUT_MS = 30_000;
  private static final long REMINDER_NANOS = TimeUnit.MINUTES.toNanos(10);
  private static final int DEFAULT = -1;

  private final InternalClient client;
  private final RequestPipeline pipeline;
  private final RareLog reminders;
  private final Map<String, CompletableFuture<Void>> underWay = new ConcurrentHashMap<>();

  TopicCreator(Clock clock, InternalClient client, RequestPipeline pipeline) {
    this.client = client;
    this.pipeline = pipeline;
    reminders = new RareLog(clock, REMINDER_NANOS, MAX_UNDER_WAY);
  }

  /**
   * Starts auto-creating a topic with a client's ACLs and quotas, without waiting. The client finds
   * the topic when it retries.
   */
  public void startCreating(String name, Call call) {
    startCreating(name, Optional.of(call));
  }

  /** Begins to create a topic that this node itself needs. */
  public void startCreating(String name) {
    startCreating(name, Optional.empty());
  }

  /**
   * Creates a topic that this node itself needs.
   *
   * @return completes when it was created, or refused
   */
  public CompletableFuture<Void> create(String name) {
    startCreating(name);
    return underWay.getOrDefault(name, CompletableFuture.completedFuture(null));
  }

  private void startCreating(String name, Optional<Call> call) {
    if (underWay.size() >= MAX_UNDER_WAY
        || underWay.putIfAbsent(name, new CompletableFuture<>()) != null) {
      return;
    }
    ClusterImage image = pipeline.image();
    Optional<InternalTopic> internal = pipeline.topic(name);
    if (internal.isPresent() && internal.get().mustBeRecreated().test(image)) {
      delete(image.topicByName(name).orElseThrow());
      return;
    }
    CreatableTopic topic =
        new CreatableTopic()
            .setName(name)
            .setNumPartitions(DEFAULT)
            .setReplicationFactor((short) DEFAULT);
    internal.ifPresent(declared -> applyDeclaration(declared, image, topic));
    CreateTopicsRequestData request = new CreateTopicsRequestData().setTimeoutMs(TIMEOUT_MS);
    request.topics().add(topic);
    CompletableFuture<ApiMessage> _ =
        call.map(asker -> client.sendToControllerFor(asker, request))
            .orElseGet(() -> client.sendToController(request))
            .whenComplete((response, failure) ->
                onCreateResponse(name, (CreateTopicsResponseData) response, failure));
  }

  private static void applyDeclaration(
      InternalTopic declared, ClusterImage image, CreatableTopic topic) {
    topic
        .setNumPartitions(declared.partitions())
        .setReplicationFactor((short) declared.replicationFactor().applyAsInt(image));
    new TreeMap<>(declared.configs())
        .forEach((config, value) ->
            topic.configs().add(new CreatableTopicConfig().setName(config).setValue(value)));
  }

  /**
   * Deletes an internal topic that an earlier release created with unsuitable settings. The next
   * request for the topic creates it as declared.
   */
  private void delete(TopicImage topic) {
    LOG.info(
        "Topic {} is replaced: an earlier release created it with settings that lose records",
        topic.name());
    DeleteTopicsRequestData request =
        new DeleteTopicsRequestData()
            .setTimeoutMs(TIMEOUT_MS)
            .setTopics(List.of(new DeleteTopicState().setName(null).setTopicId(topic.id())));
    CompletableFuture<ApiMessage> _ =
        client.sendToController(request).whenComplete((_, _) -> markFinished(topic.name()));
  }

  private void markFinished(String name) {
    CompletableFuture<Void> ended = underWay.remove(name);
    if (ended != null) {
      ended.complete(null);
    }
  }

  private void onCreateResponse(
      String name, @Nullable CreateTopicsResponseData response, @Nullable Throwable failure) {
    markFinished(name);
    List<CreatableTopicResult> refusals =
        response == null
            ? List.of()
            : response.topics().stream().filter(topic -> topic.errorCode() != 0).toList();
    boolean refused = response == null || !refusals.isEmpty();
    // The log line is rate-limited, because clients retry many times a second.
    if (!refused || !reminders.isDue(name)) {
      return;
    }
    if (response == null) {
      LOG.warn("Topic {} is not created for a client that asked for it: {}", name, failure);
    } else {
      refusals.forEach(topic ->
          LOG.info("Topic {} is not created for a client: {}", name, topic.errorMessage()));
    }
  }
}
