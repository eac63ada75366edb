package io.barnabas.control;

import io.barnabas.quorum.Leadership;
import io.barnabas.world.World;
import java.util.OptionalLong;
import java.util.function.Consumer;

/**
 * Measures each period in which this node knew no leader of the quorum, as the metric {@code
 * quorum-election}. Not thread-safe.
 */
final class ElectionTimes implements Consumer<Leadership> {
  private final World world;
  private OptionalLong leaderlessSinceNanos = OptionalLong.empty();

  ElectionTimes(World world) {
    this.world = world;
  }

  @Override
  public void accept(Leadership leadership) {
    long now = world.clock().nanoTime();
    if (leadership.leaderId().isEmpty()) {
      leaderlessSinceNanos = OptionalLong.of(leaderlessSinceNanos.orElse(now));
    } else if (leaderlessSinceNanos.isPresent()) {
      world.counters().durations("quorum-election").add(now - leaderlessSinceNanos.getAsLong());
      leaderlessSinceNanos = OptionalLong.empty();
    }
  }
}
