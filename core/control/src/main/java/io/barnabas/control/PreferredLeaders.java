package io.barnabas.control;

import io.barnabas.metadata.partition.RestorePreferredLeaders;
import io.barnabas.world.World;
import io.barnabas.world.tasks.BackgroundTask;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves the leadership of partitions back to their preferred leaders at intervals, while this
 * node's controller is active.
 */
public final class PreferredLeaders {
  /** Limited, so that not all clients have to look for new leaders at once. */
  static final int MOST_AT_ONCE = 1_000;

  private static final Logger LOG = LoggerFactory.getLogger(PreferredLeaders.class);
  private static final Duration PAUSE_WHILE_MORE_ARE_LEFT = Duration.ofSeconds(1);

  private PreferredLeaders() {}

  /** Begins after one interval. */
  public static PeriodicCommand<?> start(World world, Controller controller, Duration interval) {
    return PeriodicCommand.start(
        world,
        controller,
        interval,
        new PeriodicCommand.Task<>(
            BackgroundTask.PREFERRED_LEADERS,
            new RestorePreferredLeaders(MOST_AT_ONCE),
            restored -> {
              tell(restored);
              return restored.left() > 0 ? PAUSE_WHILE_MORE_ARE_LEFT : interval;
            },
            cause ->
                LOG.warn(
                    "Partitions could not be moved back to their preferred leaders: {}",
                    cause.getMessage())));
  }

  private static void tell(RestorePreferredLeaders.Restored restored) {
    if (restored.elected() > 0) {
      LOG.info(
          "{} partitions are led by their preferred leaders again; {} more will follow",
          restored.elected(),
          restored.left());
    }
  }
}
