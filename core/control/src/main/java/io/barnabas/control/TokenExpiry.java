package io.barnabas.control;

import io.barnabas.metadata.security.RemoveExpiredTokens;
import io.barnabas.world.World;
import io.barnabas.world.tasks.BackgroundTask;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Removes expired delegation tokens at intervals, while this node's controller is active. */
public final class TokenExpiry {
  private static final Logger LOG = LoggerFactory.getLogger(TokenExpiry.class);

  private TokenExpiry() {}

  /** Begins after one interval. */
  public static PeriodicCommand<?> start(World world, Controller controller, Duration interval) {
    return PeriodicCommand.start(
        world,
        controller,
        interval,
        new PeriodicCommand.Task<>(
            BackgroundTask.TOKEN_EXPIRY,
            new RemoveExpiredTokens(),
            removed -> {
              if (removed > 0) {
                LOG.info("The controller removed expired delegation tokens: {}", removed);
              }
              return interval;
            },
            cause ->
                LOG.warn(
                    "Expired delegation tokens could not be removed: {}", cause.getMessage())));
  }
}
