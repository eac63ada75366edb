package io.barnabas.groups.machine;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.PartitionImage;
import java.util.List;
import org.apache.kafka.common.Uuid;

/** Images of clusters that have topics of these names. */
public final class Topics {
  public static final ClusterImage NONE = ClusterImage.empty("c");

  private Topics() {}

  /** The id that a topic of this name has here. */
  public static Uuid id(String name) {
    return new Uuid(0x4000L, 0x8000_0000_0000_0000L | (name.hashCode() & 0xffff_ffffL));
  }

  /** With one topic more, or one that has grown. */
  public static ClusterImage with(ClusterImage image, String name, int partitions) {
    ClusterImage changed = image;
    int there = 0;
    if (image.topicByName(name).isEmpty()) {
      changed = changed.apply(List.of(new MetadataRecord.TopicCreated(name, id(name))));
    } else {
      there = image.topicByName(name).get().partitions().size();
    }
    Uuid id = changed.topicByName(name).orElseThrow().id();
    for (int i = there; i < partitions; i++) {
      PartitionImage partition = new PartitionImage(List.of(1), List.of(1), 1, 0, 0);
      changed = changed.apply(List.of(new MetadataRecord.PartitionAdded(id, i, partition)));
    }
    return changed;
  }

  /** With a new topic in place of the one that has this name. */
  public static ClusterImage createdAgain(
      ClusterImage image, String name, Uuid id, int partitions) {
    return with(
        without(image, name).apply(List.of(new MetadataRecord.TopicCreated(name, id))),
        name,
        partitions);
  }

  public static ClusterImage without(ClusterImage image, String name) {
    Uuid id = image.topicByName(name).orElseThrow().id();
    return image.apply(List.of(new MetadataRecord.TopicDeleted(id)));
  }
}
