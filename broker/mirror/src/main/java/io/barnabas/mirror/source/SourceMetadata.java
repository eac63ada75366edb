package io.barnabas.mirror.source;

import io.barnabas.world.Printable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseBroker;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.Errors;

/** What one broker of a source knows of its cluster. It may be outdated. */
public record SourceMetadata(
    String clusterId,
    SortedMap<Integer, InetSocketAddress> brokers,
    SortedMap<String, Topic> topics) {
  private static final int MAX_BROKERS = 1_000;
  private static final int MAX_ID_CHARACTERS = 100;

  /**
   * A topic of the source.
   *
   * @param id {@link Uuid#ZERO_UUID} if the source has no topic ids
   * @param partitions in the order of their indexes
   */
  public record Topic(Uuid id, Errors error, boolean internal, List<Leader> partitions) {}

  /**
   * The leader of a partition.
   *
   * @param broker -1 if there is none
   */
  public record Leader(int broker, int epoch) {}

  static SourceMetadata of(MetadataResponseData response) throws IOException {
    SortedMap<Integer, InetSocketAddress> brokers = new TreeMap<>();
    for (MetadataResponseBroker each : response.brokers()) {
      SourceConnector.address(each.host(), each.port())
          .ifPresent(address -> brokers.put(each.nodeId(), address));
    }
    if (brokers.isEmpty() || brokers.size() > MAX_BROKERS) {
      throw new IOException("The source lists %s brokers".formatted(brokers.size()));
    }
    SortedMap<String, Topic> topics = new TreeMap<>();
    for (MetadataResponseTopic each : response.topics()) {
      if (each.name() == null || !org.apache.kafka.common.internals.Topic.isValid(each.name())) {
        throw new IOException("The source lists a topic with an invalid name");
      }
      topics.put(
          each.name(),
          new Topic(
              each.topicId(), Errors.forCode(each.errorCode()), each.isInternal(), leaders(each)));
    }
    String clusterId = Objects.requireNonNullElse(response.clusterId(), "");
    return new SourceMetadata(
        Printable.line(clusterId, MAX_ID_CHARACTERS),
        Collections.unmodifiableSortedMap(brokers),
        Collections.unmodifiableSortedMap(topics));
  }

  private static List<Leader> leaders(MetadataResponseTopic topic) {
    Leader[] leaders = new Leader[topic.partitions().size()];
    Arrays.fill(leaders, new Leader(-1, -1));
    for (MetadataResponsePartition each : topic.partitions()) {
      if (each.partitionIndex() >= 0 && each.partitionIndex() < leaders.length) {
        leaders[each.partitionIndex()] = new Leader(each.leaderId(), each.leaderEpoch());
      }
    }
    return List.of(leaders);
  }

  /** The partition's leader, if it has one among {@link #brokers}. */
  public Optional<Leader> leader(TopicPartition id) {
    return Optional.ofNullable(topics.get(id.topic()))
        .filter(topic -> id.partition() < topic.partitions().size())
        .map(topic -> topic.partitions().get(id.partition()))
        .filter(leader -> brokers.containsKey(leader.broker()));
  }
}
