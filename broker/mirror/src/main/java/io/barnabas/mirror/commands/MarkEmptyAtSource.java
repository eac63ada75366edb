package io.barnabas.mirror.commands;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Command;
import io.barnabas.metadata.Decision;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.MirrorChange;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.Uuid;

/**
 * The controller command that records which partitions were seen empty at the source. Their empty
 * local logs cannot tell a later leader that the copy has begun. Returns whether anything changed.
 */
public record MarkEmptyAtSource(Map<Uuid, Set<Integer>> partitions) implements Command<Boolean> {
  @Override
  public Decision<Boolean> decide(ClusterImage image, long nowMs) {
    List<MetadataRecord> records = new ArrayList<>();
    partitions.forEach((id, numbers) ->
        image
            .mirrors()
            .topic(id)
            .filter(topic -> !numbers.stream().allMatch(topic::beginsAtZero))
            .map(topic -> MirrorChange.of(id, topic.beginningAtZero(numbers)).record())
            .ifPresent(records::add));
    return new Decision<>(records, !records.isEmpty());
  }
}
