package io.barnabas.mirror.commands;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Command;
import io.barnabas.metadata.Decision;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.MirrorChange;
import io.barnabas.metadata.MirrorTopic;
import io.barnabas.metadata.MirrorTopic.MirrorGap;
import io.barnabas.reports.mirror.MirrorPartition.Gap;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;

/**
 * The controller command that stores the ranges of offsets that the source deleted before they were
 * copied, which allows the leaders to skip them. Returns whether anything changed.
 *
 * @param found the gaps by topic ID and partition
 */
public record StoreGaps(Map<Uuid, Map<Integer, Gap>> found) implements Command<Boolean> {
  @Override
  public Decision<Boolean> decide(ClusterImage image, long nowMs) {
    List<MetadataRecord> records = new ArrayList<>();
    found.forEach((id, gaps) ->
        image
            .mirrors()
            .topic(id)
            .filter(topic -> !withGapsAdded(topic, gaps).equals(topic))
            .ifPresent(
                topic -> records.add(MirrorChange.of(id, withGapsAdded(topic, gaps)).record())));
    return new Decision<>(records, !records.isEmpty());
  }

  private static MirrorTopic withGapsAdded(MirrorTopic topic, Map<Integer, Gap> gaps) {
    Map<Integer, MirrorGap> all = new TreeMap<>(topic.gaps());
    gaps.forEach((partition, gap) ->
        all.put(partition, topic.gap(partition).followedBy(gap.startOffset(), gap.endOffset())));
    return topic.withGaps(all);
  }
}
