package io.barnabas.server.api;

import io.barnabas.control.identity.NewIds;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.TransactionTopic;
import io.barnabas.metadata.topic.CreateTopics;
import io.barnabas.metadata.topic.PartitionQuota;
import io.barnabas.metadata.topic.TopicDefaults;
import io.barnabas.net.Call;
import io.barnabas.settings.GroupCoordinatorSettings;
import io.barnabas.settings.TransactionSettings;
import io.barnabas.world.RareLog;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.Topic;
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

/** Asks the controller for topics, with this node's defaults. Thread-safe. */
final class TopicCreator {
  private static final Logger LOG = LoggerFactory.getLogger(TopicCreator.class);

  /** The most topics that are being created on demand at a time. */
  private static final int MAX_UNDER_WAY = 1000;

  private static final int TIMEOUT_MS = 30_000;
  private static final long REMINDER_NANOS = TimeUnit.MINUTES.toNanos(10);
  private static final int DEFAULT = -1;

  private final ControlContext context;
  private final RareLog reminders;
  private final Map<String, CompletableFuture<Void>> underWay = new ConcurrentHashMap<>();

  TopicCreator(ControlContext context) {
    this.context = context;
    reminders = new RareLog(context.world().clock(), REMINDER_NANOS, MAX_UNDER_WAY);
  }

  /** The command that creates these topics. */
  CreateTopics command(
      List<CreateTopics.NewTopic> topics, boolean validateOnly, PartitionQuota quota) {
    return new CreateTopics(topics, validateOnly, defaults(), this::newId, quota);
  }

  private TopicDefaults defaults() {
    return new TopicDefaults(
        context.atStart().partitionsOfNewTopics(),
        context.atStart().replicasOfNewTopics(context.image()),
        context.settings().topicDefaults(context.image()));
  }

  private Uuid newId() {
    return NewIds.draw(context.world().randomness());
  }

  /** Begins to create a topic because a client asked for it; the client will ask again. */
  void begin(String name, Call call) {
    begin(name, Optional.of(call));
  }

  /** Begins to create a topic that this node itself needs. */
  void begin(String name) {
    begin(name, Optional.empty());
  }

  /**
   * Creates a topic that this node itself needs.
   *
   * @return completes when it was created, or refused
   */
  CompletableFuture<Void> create(String name) {
    begin(name);
    return underWay.getOrDefault(name, CompletableFuture.completedFuture(null));
  }

  private void begin(String name, Optional<Call> call) {
    if (underWay.size() >= MAX_UNDER_WAY
        || underWay.putIfAbsent(name, new CompletableFuture<>()) != null) {
      return;
    }
    ClusterImage image = context.image();
    if (name.equals(TransactionTopic.NAME) && TransactionTopic.isInTheWay(image)) {
      deleteUnfit(image.topicByName(name).orElseThrow().id());
      return;
    }
    CreateTopicsRequestData request = new CreateTopicsRequestData().setTimeoutMs(TIMEOUT_MS);
    request.topics().add(topic(name));
    CreateTopicsHandler handler = new CreateTopicsHandler(context);
    CompletableFuture<ApiMessage> _ =
        call.map(asker -> context.askFor(asker, handler, request))
            .orElseGet(() -> context.askAudited(handler, request))
            .whenComplete(
                (answer, failure) -> ended(name, (CreateTopicsResponseData) answer, failure));
  }

  /**
   * Deletes a topic that would forget transactions. The next request for it creates the right one.
   */
  private void deleteUnfit(Uuid topic) {
    LOG.info(
        "Topic {} is replaced: an earlier release created it without cleanup.policy=compact",
        TransactionTopic.NAME);
    DeleteTopicsRequestData request =
        new DeleteTopicsRequestData()
            .setTimeoutMs(TIMEOUT_MS)
            .setTopics(List.of(new DeleteTopicState().setName(null).setTopicId(topic)));
    CompletableFuture<ApiMessage> _ =
        context
            .askAudited(new DeleteTopicsHandler(context), request)
            .whenComplete((answer, failure) -> end(TransactionTopic.NAME));
  }

  private void end(String name) {
    CompletableFuture<Void> ended = underWay.remove(name);
    if (ended != null) {
      ended.complete(null);
    }
  }

  private CreatableTopic topic(String name) {
    if (context.atStart().auditTopic().filter(name::equals).isPresent()) {
      return ofAudit(name);
    }
    return switch (name) {
      case Topic.GROUP_METADATA_TOPIC_NAME -> ofOffsets();
      case TransactionTopic.NAME -> ofTransactions();
      default ->
          new CreatableTopic()
              .setName(name)
              .setNumPartitions(DEFAULT)
              .setReplicationFactor((short) DEFAULT);
    };
  }

  private CreatableTopic ofOffsets() {
    GroupCoordinatorSettings settings = context.atStart().groups();
    return internal(
        Topic.GROUP_METADATA_TOPIC_NAME,
        settings.offsetsPartitions(),
        context.atStart().replicasOfOffsets(context.image()),
        Map.of(
            "cleanup.policy",
            "compact",
            "compression.type",
            "producer",
            "segment.bytes",
            Integer.toString(settings.offsetsSegmentBytes())));
  }

  /** One partition, so that the records are in order. */
  private CreatableTopic ofAudit(String name) {
    Map<String, String> configs = new HashMap<>();
    configs.put("cleanup.policy", "delete");
    configs.put("retention.ms", Long.toString(TimeUnit.DAYS.toMillis(365)));
    configs.put("retention.bytes", Long.toString(10L << 30));
    return internal(name, 1, context.atStart().replicasOfNewTopics(context.image()), configs);
  }

  private CreatableTopic ofTransactions() {
    TransactionSettings settings = context.atStart().transactions();
    Map<String, String> configs = new HashMap<>();
    configs.put("cleanup.policy", "compact");
    configs.put("compression.type", "uncompressed");
    configs.put("unclean.leader.election.enable", "false");
    configs.put("segment.bytes", Integer.toString(settings.segmentBytes()));
    context
        .atStart()
        .minInsyncOfTransactionState()
        .ifPresent(replicas -> configs.put("min.insync.replicas", Integer.toString(replicas)));
    return internal(
        TransactionTopic.NAME,
        settings.partitions(),
        context.atStart().replicasOfTransactionState(context.image()),
        configs);
  }

  private static CreatableTopic internal(
      String name, int partitions, int replicas, Map<String, String> configs) {
    CreatableTopic topic =
        new CreatableTopic()
            .setName(name)
            .setNumPartitions(partitions)
            .setReplicationFactor((short) replicas);
    new TreeMap<>(configs)
        .forEach(
            (config, value) ->
                topic.configs().add(new CreatableTopicConfig().setName(config).setValue(value)));
    return topic;
  }

  private void ended(
      String name, @Nullable CreateTopicsResponseData answer, @Nullable Throwable failure) {
    end(name);
    List<CreatableTopicResult> refusals =
        answer == null
            ? List.of()
            : answer.topics().stream().filter(topic -> topic.errorCode() != 0).toList();
    boolean refused = answer == null || !refusals.isEmpty();
    // Clients ask again many times a second, and each time it is refused again.
    if (!refused || !reminders.isDue(name)) {
      return;
    }
    if (answer == null) {
      LOG.warn("Topic {} is not created for a client that asked for it: {}", name, failure);
    } else {
      refusals.forEach(
          topic ->
              LOG.info("Topic {} is not created for a client: {}", name, topic.errorMessage()));
    }
  }
}
