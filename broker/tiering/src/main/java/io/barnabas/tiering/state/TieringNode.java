package io.barnabas.tiering.state;

import io.barnabas.api.InternalTopic;
import io.barnabas.api.OffsetsSnapshot;
import io.barnabas.api.pipeline.InternalClient;
import io.barnabas.control.Controller;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.replica.manager.Replicas;
import io.barnabas.settings.LiveSettings;
import io.barnabas.settings.NodeSettings;
import io.barnabas.settings.Setting;
import io.barnabas.world.World;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The parts of a node that tiered storage works with.
 *
 * @param offsets the committed offsets in the partitions that this node has loaded
 * @param internalTopics finds a feature's topic by its name
 */
public record TieringNode(
    World world,
    LiveSettings live,
    Controller controller,
    Replicas replicas,
    InternalClient client,
    Supplier<Map<Integer, OffsetsSnapshot>> offsets,
    Function<String, Optional<InternalTopic>> internalTopics) {
  public ClusterImage image() {
    return controller.image();
  }

  public NodeSettings settings() {
    return live.asOf(image());
  }

  /** Returns the value at startup of a setting in milliseconds, converted to nanoseconds. */
  public long nanosOf(Setting<Long> setting) {
    return TimeUnit.MILLISECONDS.toNanos(live.atStart().get(setting));
  }
}
