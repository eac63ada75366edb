package io.barnabas.metadata.topic;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Decision;
import io.barnabas.metadata.ErrorMessages;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.RemoteSegmentsTopic;
import io.barnabas.metadata.ShareStateTopic;
import io.barnabas.metadata.TopicImage;
import io.barnabas.metadata.TransactionTopic;
import io.barnabas.metadata.partition.Elections;
import io.barnabas.metadata.settings.SchemasProtection;
import io.barnabas.metadata.topic.CreatePartitions.Growth;
import io.barnabas.metadata.topic.CreatePartitions.TopicResult;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.InvalidPartitionsException;
import org.apache.kafka.common.errors.InvalidReplicaAssignmentException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.protocol.Errors;

/**
 * Decides one {@link CreatePartitions} command, which adds partitions to topics. An instance is
 * used only once.
 */
final class PartitionCreation {
  /** The limit of common file systems. A replica's folder is named TOPIC-PARTITION. */
  private static final int MAX_FOLDER_NAME_BYTES = 255;

  private final ClusterImage image;
  private final CreatePartitions command;
  private final boolean isOfClient;
  private final ReplicaPlacer placer;
  private final Elections elections;
  private final List<MetadataRecord> records = new ArrayList<>();
  private int partitionsAdded;

  PartitionCreation(ClusterImage image, CreatePartitions command, boolean isOfClient) {
    this.isOfClient = isOfClient;
    this.image = image;
    this.command = command;
    this.placer = new ReplicaPlacer(image.brokers().values());
    this.elections = new Elections(image);
  }

  Decision<List<TopicResult>> decide() {
    command.quota().begin();
    Map<String, Long> mentions =
        command.topics().stream()
            .collect(Collectors.groupingBy(Growth::topic, Collectors.counting()));
    Map<String, TopicResult> results = new LinkedHashMap<>();
    for (Growth growth : command.topics()) {
      if (!results.containsKey(growth.topic())) {
        results.put(growth.topic(), result(growth, mentions.getOrDefault(growth.topic(), 0L)));
      }
    }
    return new Decision<>(
        command.validateOnly() ? List.of() : records, List.copyOf(results.values()));
  }

  private TopicResult result(Growth growth, long mentions) {
    try {
      if (mentions > 1) {
        throw new InvalidRequestException("Duplicate topic name.");
      }
      grow(growth);
      return new TopicResult(growth.topic(), Errors.NONE, Optional.empty());
    } catch (ApiException e) {
      return new TopicResult(
          growth.topic(), Errors.forException(e), Optional.ofNullable(ErrorMessages.messageOf(e)));
    }
  }

  private void grow(Growth growth) {
    TopicImage topic =
        image
            .topicByName(growth.topic())
            .orElseThrow(() ->
                new UnknownTopicOrPartitionException(Errors.UNKNOWN_TOPIC_OR_PARTITION.message()));
    int existing = topic.partitions().size();
    if (growth.partitions() == existing) {
      throw new InvalidPartitionsException(
          "Topic already has %s partition(s).".formatted(existing));
    }
    if (growth.partitions() < existing) {
      throw new InvalidPartitionsException(
          "The topic %s currently has %s partition(s); %s would not be an increase."
              .formatted(topic.name(), existing, growth.partitions()));
    }
    if (new TopicPartition(topic.name(), growth.partitions() - 1).toString().length()
        > MAX_FOLDER_NAME_BYTES) {
      throw new InvalidPartitionsException(
          "The topic's name is too long for %s partitions: a folder's name has at most %s bytes."
              .formatted(growth.partitions(), MAX_FOLDER_NAME_BYTES));
    }
    if (topic.name().equals(TransactionTopic.NAME)) {
      throw new InvalidPartitionsException(
          "%s cannot get more partitions: their number decides which one has a transactional id."
              .formatted(topic.name()));
    }
    if (topic.name().equals(ShareStateTopic.NAME)) {
      throw new InvalidPartitionsException(
          "%s cannot get more partitions: their number decides which one has a share partition."
              .formatted(topic.name()));
    }
    if (topic.name().equals(RemoteSegmentsTopic.NAME)) {
      throw new InvalidPartitionsException(
          "%s cannot get more partitions: their number decides which one lists a segment."
              .formatted(topic.name()));
    }
    if (isOfClient && image.mirrors().topic(topic.id()).isPresent()) {
      throw new PolicyViolationException(
          "%s is a mirror topic: add the partitions at its source.".formatted(topic.name()));
    }
    SchemasProtection.check(image, topic, "A further partition");
    int additional = growth.partitions() - existing;
    growth.assignments().ifPresent(given -> checkAssignments(topic, additional, given));
    if (additional > TopicCreation.MAX_PARTITIONS_PER_REQUEST - partitionsAdded) {
      throw new PolicyViolationException(
          "Excessively large number of additional partitions per request: at most %s at once."
              .formatted(TopicCreation.MAX_PARTITIONS_PER_REQUEST));
    }
    List<List<Integer>> placed =
        growth.assignments().orElseGet(() -> place(topic, existing, additional));
    command.quota().charge(additional);
    partitionsAdded += additional;
    for (int i = 0; i < additional; i++) {
      int number = existing + i;
      records.add(
          new MetadataRecord.PartitionAdded(
              topic.id(), number, ManualAssignment.newPartition(elections, number, placed.get(i))));
    }
    if (growth.assignments().isPresent()) {
      records.addAll(ManualAssignment.pinRecords(image, topic.id(), existing, additional));
    }
  }

  private void checkAssignments(TopicImage topic, int additional, List<List<Integer>> given) {
    if (given.size() != additional) {
      throw new InvalidReplicaAssignmentException(
          ("Attempted to add %s additional partition(s), but only %s assignment(s) were"
                  + " specified.")
              .formatted(additional, given.size()));
    }
    int replicas = replicationFactor(topic);
    given.forEach(brokers -> ManualAssignment.check(image, brokers, List.of(), replicas));
  }

  /**
   * Chooses the brokers of a topic's additional partitions, continuing the round robin after the
   * topic's last partition.
   */
  private List<List<Integer>> place(TopicImage topic, int existing, int additional) {
    PartitionImage last = topic.partitions().get(existing - 1);
    int firstPlace = last == null ? existing : placer.ringIndexOf(last.replicas().getFirst()) + 1;
    return placer.place(firstPlace, existing, additional, replicationFactor(topic));
  }

  /** Returns the number of replicas that partition 0 has once a move of it is complete. */
  private static int replicationFactor(TopicImage topic) {
    PartitionImage first = topic.partitions().get(0);
    if (first == null) {
      throw new IllegalStateException("The topic %s has no partition 0".formatted(topic.name()));
    }
    return first.replicas().size() - first.removingReplicas().size();
  }
}
