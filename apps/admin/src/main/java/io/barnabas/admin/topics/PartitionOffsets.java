package io.barnabas.admin.topics;

import io.barnabas.admin.Blocking;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.ListOffsetsResult;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/** Asks the leaders of partitions for offsets. */
public final class PartitionOffsets {

  public static final Comparator<TopicPartition> ORDER =
      Comparator.comparing(TopicPartition::topic).thenComparingInt(TopicPartition::partition);

  private PartitionOffsets() {}

  /** The offset of a partition; empty if it is unknown. */
  public static OptionalLong of(TopicPartition id, Map<TopicPartition, Long> offsets) {
    Long offset = offsets.get(id);
    return offset == null ? OptionalLong.empty() : OptionalLong.of(offset);
  }

  /** The partitions that have a leader. For any other partition the client would wait. */
  private static Set<TopicPartition> led(Admin admin, Set<TopicPartition> wanted) {
    Set<String> topics = wanted.stream().map(TopicPartition::topic).collect(Collectors.toSet());
    Set<TopicPartition> led = new HashSet<>();
    admin
        .describeTopics(topics)
        .topicNameValues()
        .forEach((topic, answer) -> addLed(led, topic, answer));
    led.retainAll(wanted);
    return led;
  }

  private static void addLed(
      Set<TopicPartition> led, String topic, KafkaFuture<TopicDescription> answer) {
    try {
      for (TopicPartitionInfo partition : Blocking.await(answer).partitions()) {
        if (Topics.hasLeader(partition)) {
          led.add(new TopicPartition(topic, partition.partition()));
        }
      }
    } catch (UnknownTopicOrPartitionException e) {
      // The topic was deleted. Its committed offsets may still exist.
    }
  }

  /** The offsets by partition. Leaves out partitions that were deleted or have no leader. */
  public static SortedMap<TopicPartition, Long> read(
      Admin admin, Set<TopicPartition> wanted, OffsetSpec spec) {
    return read(admin, wanted, spec, new ListOffsetsOptions());
  }

  /**
   * The offsets up to which consumers can read now. Leaves out the same partitions as {@link
   * #read}.
   */
  public static SortedMap<TopicPartition, Long> ends(
      Admin admin, Set<TopicPartition> wanted, IsolationLevel isolation) {
    return read(admin, wanted, OffsetSpec.latest(), new ListOffsetsOptions(isolation));
  }

  private static SortedMap<TopicPartition, Long> read(
      Admin admin, Set<TopicPartition> wanted, OffsetSpec spec, ListOffsetsOptions options) {
    Set<TopicPartition> led = led(admin, wanted);
    return await(ask(admin, led, spec, options), led);
  }

  /** Sends the requests for partitions that have a leader. */
  static ListOffsetsResult ask(
      Admin admin, Set<TopicPartition> led, OffsetSpec spec, ListOffsetsOptions options) {
    return admin.listOffsets(led.stream().collect(Collectors.toMap(id -> id, _ -> spec)), options);
  }

  /** Waits for the responses to {@link #ask}. */
  static SortedMap<TopicPartition, Long> await(ListOffsetsResult answers, Set<TopicPartition> led) {
    SortedMap<TopicPartition, Long> offsets = new TreeMap<>(ORDER);
    for (TopicPartition id : led) {
      try {
        offsets.put(id, Blocking.await(answers.partitionResult(id)).offset());
      } catch (ApiException e) {
        // The partition has lost its leader meanwhile, so its offset stays unknown.
      }
    }
    return offsets;
  }
}
