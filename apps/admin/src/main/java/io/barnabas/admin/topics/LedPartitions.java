package io.barnabas.admin.topics;

import io.barnabas.admin.Blocking;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.ListOffsetsResult;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/**
 * Partitions that have a leader, and so can be asked for offsets. For any other partition the admin
 * client would wait. Each result leaves out the partitions that have lost their leader since.
 */
public final class LedPartitions {
  private final Admin admin;
  private final Set<TopicPartition> led;

  private LedPartitions(Admin admin, Stream<TopicPartition> led) {
    this.admin = admin;
    this.led = led.collect(Collectors.toSet());
  }

  /** The log start offsets, and the offsets up to which consumers can read. */
  public record Bounds(
      SortedMap<TopicPartition, Long> starts, SortedMap<TopicPartition, Long> ends) {}

  /**
   * Looks up which of the wanted partitions have a leader. Partitions of deleted topics are left
   * out.
   */
  public static LedPartitions find(Admin admin, Set<TopicPartition> wanted) {
    Set<String> names = wanted.stream().map(TopicPartition::topic).collect(Collectors.toSet());
    List<TopicDescription> topics =
        awaitExistingTopics(admin.describeTopics(names).topicNameValues().values());
    return of(admin, topics).only(wanted::contains);
  }

  /** Selects the partitions that have a leader from topic descriptions that were just read. */
  public static LedPartitions of(Admin admin, Collection<TopicDescription> topics) {
    return new LedPartitions(
        admin,
        topics.stream()
            .flatMap(topic ->
                topic.partitions().stream()
                    .filter(Topics::hasLeader)
                    .map(each -> new TopicPartition(topic.name(), each.partition()))));
  }

  /** Waits for descriptions, and leaves out the topics that were deleted. */
  public static List<TopicDescription> awaitExistingTopics(
      Collection<KafkaFuture<TopicDescription>> asked) {
    List<TopicDescription> topics = new ArrayList<>();
    for (KafkaFuture<TopicDescription> response : asked) {
      try {
        topics.add(Blocking.await(response));
      } catch (UnknownTopicOrPartitionException e) {
        // The committed offsets of a deleted topic may still exist.
      }
    }
    return topics;
  }

  public LedPartitions only(Predicate<TopicPartition> isWanted) {
    return new LedPartitions(admin, led.stream().filter(isWanted));
  }

  public SortedMap<TopicPartition, Long> offsets(OffsetSpec spec) {
    return await(ask(spec, IsolationLevel.READ_UNCOMMITTED));
  }

  /** The offsets up to which consumers can read now. */
  public SortedMap<TopicPartition, Long> endOffsets(IsolationLevel isolation) {
    return await(ask(OffsetSpec.latest(), isolation));
  }

  /**
   * Reads the partitions' log start offsets and their readable end offsets, with both requests in
   * parallel.
   */
  public Bounds bounds(IsolationLevel isolation) {
    ListOffsetsResult starts = ask(OffsetSpec.earliest(), IsolationLevel.READ_UNCOMMITTED);
    ListOffsetsResult ends = ask(OffsetSpec.latest(), isolation);
    return new Bounds(await(starts), await(ends));
  }

  private ListOffsetsResult ask(OffsetSpec spec, IsolationLevel isolation) {
    return admin.listOffsets(
        led.stream().collect(Collectors.toMap(id -> id, _ -> spec)),
        new ListOffsetsOptions(isolation));
  }

  private SortedMap<TopicPartition, Long> await(ListOffsetsResult responses) {
    SortedMap<TopicPartition, Long> offsets = new TreeMap<>(PartitionOffsets.ORDER);
    for (TopicPartition id : led) {
      try {
        offsets.put(id, Blocking.await(responses.partitionResult(id)).offset());
      } catch (AuthorizationException e) {
        throw e;
      } catch (ApiException e) {
        // The leader has gone or is broken, which must not hide the offsets of other partitions.
      }
    }
    return offsets;
  }
}
