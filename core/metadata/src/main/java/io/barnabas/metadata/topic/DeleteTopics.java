package io.barnabas.metadata.topic;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Command;
import io.barnabas.metadata.Decision;
import io.barnabas.metadata.ErrorMessages;
import io.barnabas.metadata.Features;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.ReleaseLevels;
import io.barnabas.metadata.RemoteSegmentsTopic;
import io.barnabas.metadata.TopicImage;
import io.barnabas.metadata.settings.SchemasProtection;
import io.barnabas.metadata.settings.TieredTopicSettings;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.errors.UnknownTopicIdException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.protocol.Errors;

/** Deletes topics. A refused topic does not stop the others. */
public record DeleteTopics(List<Named> topics, PartitionQuota quota)
    implements Command<List<DeleteTopics.TopicResult>> {
  public DeleteTopics {
    topics = List.copyOf(topics);
  }

  /** Creates a command to delete topics without a limit on the rate of partition deletions. */
  public DeleteTopics(List<Named> topics) {
    this(topics, PartitionQuota.UNLIMITED);
  }

  /**
   * Identifies a topic to delete by either its name or its ID.
   *
   * @param id {@link Uuid#ZERO_UUID} if the name is given
   */
  public record Named(Optional<String> name, Uuid id) {
    public static Named byName(String name) {
      return new Named(Optional.of(name), Uuid.ZERO_UUID);
    }

    public static Named byId(Uuid id) {
      return new Named(Optional.empty(), id);
    }
  }

  /**
   * The result of deleting one topic.
   *
   * @param name empty if the request gave an unknown ID
   * @param id {@link Uuid#ZERO_UUID} if the request gave an unknown name
   * @param message why the deletion was refused; empty on success
   */
  public record TopicResult(
      Optional<String> name, Uuid id, Errors error, Optional<String> message) {}

  /** Deletes the topics, and responds with one result for each topic that the request names. */
  @Override
  public Decision<List<TopicResult>> decide(ClusterImage image, long nowMs) {
    quota.begin();
    Set<Named> repeated = repeated(topics);
    List<TopicResult> results = new ArrayList<>();
    Map<TopicImage, Integer> mentions = new LinkedHashMap<>();
    for (Named topic : new LinkedHashSet<>(topics)) {
      try {
        mentions.merge(find(image, topic, repeated.contains(topic)), 1, Integer::sum);
      } catch (ApiException e) {
        results.add(refused(topic.name(), topic.id(), e));
      }
    }
    List<MetadataRecord> records = new ArrayList<>();
    mentions.forEach((topic, count) -> {
      Optional<String> name = Optional.of(topic.name());
      try {
        checkMentions(count);
        checkUnused(image, topic);
        quota.charge(topic.partitions().size());
        records.add(new MetadataRecord.TopicDeleted(topic.id()));
        if (Features.release(image) >= ReleaseLevels.DELETED_TOPICS) {
          records.add(new MetadataRecord.DeletedTopicRemembered(topic.id()));
        }
        results.add(new TopicResult(name, topic.id(), Errors.NONE, Optional.empty()));
      } catch (ApiException e) {
        results.add(refused(name, topic.id(), e));
      }
    });
    return new Decision<>(records, results);
  }

  private static void checkUnused(ClusterImage image, TopicImage topic) {
    SchemasProtection.check(image, topic, "Deleting it");
    if (topic.name().equals(RemoteSegmentsTopic.NAME)
        && image.configs().values().stream().anyMatch(TieredTopicSettings::isTiered)) {
      throw new PolicyViolationException(
          "%s cannot be deleted while a topic is tiered.".formatted(topic.name()));
    }
  }

  /**
   * Refuses the deletion of a topic that the request identifies both by name and by ID, because the
   * client may think that they are two topics.
   */
  private static void checkMentions(int mentions) {
    if (mentions > 1) {
      throw new InvalidRequestException(
          "The provided topic name maps to an ID that was already supplied.");
    }
  }

  private static TopicResult refused(Optional<String> name, Uuid id, ApiException reason) {
    return new TopicResult(
        name,
        id,
        Errors.forException(reason),
        Optional.ofNullable(ErrorMessages.messageOf(reason)));
  }

  private static Set<Named> repeated(List<Named> topics) {
    Set<Named> seen = new HashSet<>();
    Set<Named> repeated = new HashSet<>();
    for (Named topic : topics) {
      if (!seen.add(topic)) {
        repeated.add(topic);
      }
    }
    return repeated;
  }

  private static TopicImage find(ClusterImage image, Named topic, boolean repeated) {
    boolean byId = !topic.id().equals(Uuid.ZERO_UUID);
    if (topic.name().isPresent() && byId) {
      throw new InvalidRequestException("You may not specify both topic name and topic id.");
    }
    if (topic.name().isEmpty() && !byId) {
      throw new InvalidRequestException("Neither topic name nor id were specified.");
    }
    if (repeated) {
      throw new InvalidRequestException(byId ? "Duplicate topic id." : "Duplicate topic name.");
    }
    if (byId) {
      return image
          .topicById(topic.id())
          .orElseThrow(() -> new UnknownTopicIdException(Errors.UNKNOWN_TOPIC_ID.message()));
    }
    return topic
        .name()
        .flatMap(image::topicByName)
        .orElseThrow(() ->
            new UnknownTopicOrPartitionException(Errors.UNKNOWN_TOPIC_OR_PARTITION.message()));
  }
}
