package io.barnabas.queues.partition;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.queues.deadletter.DeadLetters;
import io.barnabas.queues.settings.ShareGroupConfig;
import io.barnabas.queues.state.ShareStateStore;
import io.barnabas.world.Memo;
import io.barnabas.world.World;
import java.util.function.Supplier;

/** The parts of a node that all its share partitions use. */
public record QueueContext(
    World world,
    Memo<ClusterImage, String, ShareGroupConfig> configs,
    Supplier<ClusterImage> images,
    ShareStateStore store,
    DeadLetters deadLetters,
    QueueMemory memory,
    QueueCounters counters) {
  /** Returns a supplier of a share group's current settings. */
  public Supplier<ShareGroupConfig> configOf(String group) {
    return () -> configs.get(images.get(), group);
  }
}
