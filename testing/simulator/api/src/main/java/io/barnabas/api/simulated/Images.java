package io.barnabas.api.simulated;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.topic.CreateTopics;
import io.barnabas.metadata.topic.PartitionQuota;
import io.barnabas.metadata.topic.TopicDefaults;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;

/** Small metadata images, for the tests of features' commands. */
public final class Images {
  public static final TopicDefaults DEFAULTS =
      new TopicDefaults(2, 1, Map.of("retention.ms", "1234"));

  private Images() {}

  /** Brokers with the ids from 1, and no topics. */
  public static ClusterImage ofBrokers(int count) {
    List<MetadataRecord> records = new ArrayList<>();
    for (int id = 1; id <= count; id++) {
      records.add(
          new MetadataRecord.BrokerRegistered(
              new MetadataRecord.BrokerImage(id, 1, new Uuid(7, id), Optional.empty(), List.of())));
    }
    return ClusterImage.empty("cluster").apply(records);
  }

  public static ClusterImage withTopic(ClusterImage image, String name, int partitions) {
    var topic = new CreateTopics.NewTopic(name, partitions, 1, List.of(), Map.of());
    var command =
        new CreateTopics(
            List.of(topic), false, DEFAULTS, ids(name.hashCode()), PartitionQuota.UNLIMITED);
    return image.apply(command.decide(image, 0).records());
  }

  public static ConfigResource topicResource(String name) {
    return new ConfigResource(ConfigResource.Type.TOPIC, name);
  }

  /** Distinct ids, which all have this first half. */
  public static Supplier<Uuid> ids(long first) {
    long[] next = {0};
    return () -> new Uuid(first, 100 + next[0]++);
  }
}
