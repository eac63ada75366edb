package io.barnabas.metadata.topic;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Command;
import io.barnabas.metadata.Decision;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/**
 * Deletes topics. A refused topic does not stop the others.
 *
 * @param quota of the client
 */
public record DeleteTopics(List<Named> topics, PartitionQuota quota)
    implements Command<List<DeleteTopics.TopicResult>> {
  /** Copies the list. */
  public DeleteTopics {
    topics = List.copyOf(topics);
  }

  /** For a client without a quota. */
  public DeleteTopics(List<Named> topics) {
    this(topics, PartitionQuota.UNLIMITED);
  }

  /** One result for each topic that the request names. */
  @Override
  public Decision<List<TopicResult>> decide(ClusterImage image, long nowMs) {
    return TopicDeletion.decide(image, topics, quota);
  }

  /**
   * A topic by its name or by its id, never both.
   *
   * @param id {@link Uuid#ZERO_UUID} if named by its name
   */
  public record Named(Optional<String> name, Uuid id) {
    /** A topic by its name. */
    public static Named byName(String name) {
      return new Named(Optional.of(name), Uuid.ZERO_UUID);
    }

    /** A topic by its id. */
    public static Named byId(Uuid id) {
      return new Named(Optional.empty(), id);
    }
  }

  /**
   * The result for one topic.
   *
   * @param name empty if asked by an id that is unknown
   * @param id {@link Uuid#ZERO_UUID} if asked by a name that is unknown
   * @param message why it was refused
   */
  public record TopicResult(
      Optional<String> name, Uuid id, Errors error, Optional<String> message) {}
}
