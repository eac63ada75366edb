package io.barnabas.mirror.commands;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Command;
import io.barnabas.metadata.Decision;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.MirrorChange;
import io.barnabas.metadata.MirrorStop;
import io.barnabas.metadata.MirrorTopic;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;

/**
 * The controller command that marks mirror partitions as stopped, after their leaders have found
 * that they cannot be copied further. Returns the stops that are new.
 */
public record StopPartitions(List<Found> stops) implements Command<List<StopPartitions.Found>> {
  /**
   * A partition's reason to stop copying. It is stored only if the partition is still in the leader
   * epoch in which it was found.
   */
  public record Found(TopicIdPartition id, int leaderEpoch, MirrorStop stop) {}

  public StopPartitions {
    stops = List.copyOf(stops);
  }

  @Override
  public Decision<List<Found>> decide(ClusterImage image, long nowMs) {
    List<Found> fresh = stops.stream().filter(each -> isNew(image, each)).toList();
    Map<Uuid, Map<Integer, MirrorStop>> byTopic = new TreeMap<>();
    for (Found each : fresh) {
      byTopic
          .computeIfAbsent(each.id().topicId(), _ -> new TreeMap<>())
          .put(each.id().partition(), each.stop());
    }
    List<MetadataRecord> records = new ArrayList<>();
    byTopic.forEach((id, stopped) -> {
      MirrorTopic topic = image.mirrors().topic(id).orElseThrow();
      stopped.putAll(topic.stopped());
      records.add(MirrorChange.of(id, topic.withStopped(stopped)).record());
    });
    return new Decision<>(records, fresh);
  }

  private static boolean isNew(ClusterImage image, Found found) {
    TopicIdPartition id = found.id();
    return image
        .mirrors()
        .topic(id.topicId())
        .filter(topic -> !topic.stopped().containsKey(id.partition()))
        .flatMap(_ -> image.partition(id.topicId(), id.partition()))
        .filter(state -> state.leaderEpoch() == found.leaderEpoch())
        .isPresent();
  }
}
