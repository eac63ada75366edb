package io.barnabas.metadata.topic;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Decision;
import io.barnabas.metadata.ErrorMessages;
import io.barnabas.metadata.Features;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.ReleaseLevels;
import io.barnabas.metadata.RemoteSegmentsTopic;
import io.barnabas.metadata.ShareStateTopic;
import io.barnabas.metadata.TransactionTopic;
import io.barnabas.metadata.partition.Elections;
import io.barnabas.metadata.settings.SchemaValidation;
import io.barnabas.metadata.settings.ShareGroupSettings;
import io.barnabas.metadata.settings.TieredTopicSettings;
import io.barnabas.metadata.settings.TopicSettings;
import io.barnabas.metadata.topic.CreateTopics.Assignment;
import io.barnabas.metadata.topic.CreateTopics.NewTopic;
import io.barnabas.metadata.topic.CreateTopics.TopicResult;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.InvalidPartitionsException;
import org.apache.kafka.common.errors.InvalidReplicaAssignmentException;
import org.apache.kafka.common.errors.InvalidReplicationFactorException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.protocol.Errors;

/** Decides one {@link CreateTopics} command. An instance is used only once. */
final class TopicCreation {
  /**
   * The maximum number of partitions that one request may add, so that its metadata records stay
   * small.
   */
  static final int MAX_PARTITIONS_PER_REQUEST = 10_000;

  /**
   * The maximum number of attempts to get an unused topic ID. A working random source never needs
   * this many.
   */
  private static final int MAX_DRAWS = 100;

  private final ClusterImage image;
  private final CreateTopics command;
  private final ReplicaPlacer placer;
  private final Elections elections;
  private final Map<String, String> newNamesByUnified = new HashMap<>();
  private final Set<Uuid> newIds = new HashSet<>();
  private final List<MetadataRecord> records = new ArrayList<>();
  private int partitionsAdded;

  TopicCreation(ClusterImage image, CreateTopics command) {
    this.image = image;
    this.command = command;
    this.placer = new ReplicaPlacer(image.brokers().values());
    this.elections = new Elections(image);
  }

  Decision<List<TopicResult>> decide() {
    command.quota().begin();
    Map<String, Long> mentions =
        command.topics().stream()
            .collect(Collectors.groupingBy(NewTopic::name, Collectors.counting()));
    Map<String, TopicResult> results = new LinkedHashMap<>();
    for (NewTopic topic : command.topics()) {
      if (!results.containsKey(topic.name())) {
        results.put(topic.name(), result(topic, mentions.getOrDefault(topic.name(), 0L)));
      }
    }
    return new Decision<>(
        command.validateOnly() ? List.of() : records, List.copyOf(results.values()));
  }

  private TopicResult result(NewTopic topic, long mentions) {
    try {
      if (mentions > 1) {
        throw new InvalidRequestException("Duplicate topic name.");
      }
      return create(topic);
    } catch (ApiException e) {
      return new TopicResult(
          topic.name(),
          Optional.empty(),
          Errors.forException(e),
          Optional.ofNullable(ErrorMessages.messageOf(e)),
          -1,
          -1,
          List.of());
    }
  }

  private TopicResult create(NewTopic topic) {
    checkName(topic.name());
    Map<String, String> configs = configs(topic);
    List<List<Integer>> placed = placeReplicas(topic);
    if (partitionsAdded + placed.size() > MAX_PARTITIONS_PER_REQUEST) {
      throw tooManyPartitions();
    }
    command.quota().charge(placed.size());
    partitionsAdded += placed.size();
    Uuid id = newId();
    newNamesByUnified.put(Topic.unifyCollisionChars(topic.name()), topic.name());
    addRecords(topic.name(), id, placed, configs);
    records.addAll(ManualAssignment.pinRecords(image, id, 0, topic.assignments().size()));
    return new TopicResult(
        topic.name(),
        command.validateOnly() ? Optional.empty() : Optional.of(id),
        Errors.NONE,
        Optional.empty(),
        placed.size(),
        placed.getFirst().size(),
        TopicSettings.effective(configs, command.defaults().settings()));
  }

  private void addRecords(
      String name, Uuid id, List<List<Integer>> placed, Map<String, String> configs) {
    records.add(new MetadataRecord.TopicCreated(name, id));
    for (int i = 0; i < placed.size(); i++) {
      records.add(
          new MetadataRecord.PartitionAdded(
              id, i, ManualAssignment.newPartition(elections, i, placed.get(i))));
    }
    ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, name);
    configs.forEach((setting, value) ->
        records.add(new MetadataRecord.ConfigChanged(resource, setting, Optional.of(value))));
  }

  private void checkName(String name) {
    if (name.equals(Topic.CLUSTER_METADATA_TOPIC_NAME)) {
      throw new InvalidRequestException(
          "Creation of internal topic %s is prohibited.".formatted(name));
    }
    Topic.validate(name);
    if (image.topicIds().containsKey(name)) {
      throw new TopicExistsException("Topic '%s' already exists.".formatted(name));
    }
    if (name.equals(ShareStateTopic.NAME) && !ShareStateTopic.mayBeUsed(image)) {
      throw new InvalidRequestException(
          "Topic '%s' is for share groups, which begin with level %s of %s."
              .formatted(name, ShareStateTopic.FIRST_RELEASE, Features.RELEASE));
    }
    if (name.equals(TransactionTopic.NAME) && !TransactionTopic.mayBeUsed(image)) {
      throw new InvalidRequestException(
          "Topic '%s' is for transactions, which begin with level 1 of %s."
              .formatted(name, Features.RELEASE));
    }
    if (name.equals(RemoteSegmentsTopic.NAME)
        && Features.release(image) < ReleaseLevels.TIERED_STORAGE) {
      throw new InvalidRequestException(
          "Topic '%s' is for tiered storage, which begins with level %s of %s."
              .formatted(name, ReleaseLevels.TIERED_STORAGE, Features.RELEASE));
    }
    String similar =
        image.collidingTopic(name).orElse(newNamesByUnified.get(Topic.unifyCollisionChars(name)));
    if (similar != null) {
      throw new InvalidTopicException(
          "Topic '%s' collides with existing topic: %s".formatted(name, similar));
    }
  }

  private Map<String, String> configs(NewTopic topic) {
    Map<String, String> values = new TreeMap<>();
    List<String> nulls = new ArrayList<>();
    new TreeMap<>(topic.configs())
        .forEach((name, value) ->
            value.ifPresentOrElse(given -> values.put(name, given), () -> nulls.add(name)));
    if (!nulls.isEmpty()) {
      throw new InvalidConfigurationException(
          "Null value not supported for topic configs: " + String.join(",", nulls));
    }
    TopicSettings.validate(topic.name(), values, command.defaults().settings());
    values.replaceAll(TopicSettings::canonicalValue);
    ShareGroupSettings.checkLevel(image, values);
    TieredTopicSettings.checkChange(
        image, topic.name(), Map.of(), values, command.defaults().settings());
    SchemaValidation.checkLevel(image, values);
    ReleaseLevels.removeSettingsAboveLevel(image, values);
    return values;
  }

  private List<List<Integer>> placeReplicas(NewTopic topic) {
    if (!topic.assignments().isEmpty()) {
      return validatedManualAssignment(topic);
    }
    if (topic.replicationFactor() < -1 || topic.replicationFactor() == 0) {
      throw new InvalidReplicationFactorException(
          "Replication factor must be larger than 0, or -1 to use the default value.");
    }
    if (topic.partitions() < -1 || topic.partitions() == 0) {
      throw new InvalidPartitionsException(
          "Number of partitions was set to an invalid non-positive value.");
    }
    int partitions =
        topic.partitions() == -1 ? command.defaults().partitions() : topic.partitions();
    int replicationFactor =
        topic.replicationFactor() == -1
            ? command.defaults().replicationFactor()
            : topic.replicationFactor();
    if (partitions > MAX_PARTITIONS_PER_REQUEST) {
      throw tooManyPartitions();
    }
    int firstPlace = image.topics().size() + newIds.size();
    return placer.place(firstPlace, 0, partitions, replicationFactor);
  }

  private static PolicyViolationException tooManyPartitions() {
    return new PolicyViolationException(
        "Excessively large number of partitions per request: at most %s at once."
            .formatted(MAX_PARTITIONS_PER_REQUEST));
  }

  private List<List<Integer>> validatedManualAssignment(NewTopic topic) {
    if (topic.replicationFactor() != -1) {
      throw new InvalidRequestException(
          "A manual partition assignment was specified, but replication factor was not set to -1.");
    }
    if (topic.partitions() != -1) {
      throw new InvalidRequestException(
          "A manual partition assignment was specified, but numPartitions was not set to -1.");
    }
    Map<Integer, List<Integer>> byPartition = new TreeMap<>();
    int replicas = -1;
    for (Assignment assignment : topic.assignments()) {
      if (byPartition.put(assignment.partition(), assignment.brokers()) != null) {
        throw new InvalidReplicaAssignmentException(
            "Found multiple manual partition assignments for partition %s"
                .formatted(assignment.partition()));
      }
      ManualAssignment.check(image, assignment.brokers(), List.of(), replicas);
      replicas = assignment.brokers().size();
    }
    int next = 0;
    for (int partition : byPartition.keySet()) {
      if (partition != next++) {
        throw new InvalidReplicaAssignmentException(
            "partitions should be a consecutive 0-based integer sequence");
      }
    }
    return List.copyOf(byPartition.values());
  }

  private Uuid newId() {
    for (int draw = 0; draw < MAX_DRAWS; draw++) {
      Uuid id = command.ids().get();
      if (!Uuid.RESERVED.contains(id) && !image.topics().containsKey(id) && newIds.add(id)) {
        return id;
      }
    }
    throw new IllegalStateException("The source of topic ids repeats itself");
  }
}
