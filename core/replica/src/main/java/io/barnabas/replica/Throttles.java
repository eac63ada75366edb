package io.barnabas.replica;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.world.Clock;

/** The copy quotas of this node. Thread-safe. */
final class Throttles {
  private final ThrottleSettings settings;
  private final CopyQuota sending;
  private final CopyQuota fetching;
  private final CopyQuota moving;

  Throttles(Clock clock, ThrottleSettings settings) {
    this.settings = settings;
    sending = new CopyQuota(clock, settings.windows(), settings.windowSeconds());
    fetching = new CopyQuota(clock, settings.windows(), settings.windowSeconds());
    moving = new CopyQuota(clock, settings.windows(), settings.windowSeconds());
  }

  /** Takes the rates in an image. */
  void update(ClusterImage image) {
    ThrottleSettings.Rates rates = settings.rates().apply(image);
    sending.limit(rates.sending());
    fetching.limit(rates.fetching());
    moving.limit(rates.moving());
  }

  /** For records sent to followers. */
  CopyQuota sending() {
    return sending;
  }

  /** For records fetched from leaders. */
  CopyQuota fetching() {
    return fetching;
  }

  /** For moves between this node's directories. */
  CopyQuota moving() {
    return moving;
  }
}
