package io.barnabas.security.settings;

import static org.apache.kafka.common.config.ConfigDef.Importance.LOW;
import static org.apache.kafka.common.config.ConfigDef.Range.atLeast;

import io.barnabas.settings.Declarations;
import io.barnabas.settings.Setting;
import io.barnabas.settings.Values;
import java.time.Duration;
import java.util.Optional;
import org.apache.kafka.common.config.types.Password;

/**
 * The settings of a node that has delegation tokens.
 *
 * @param key not empty
 * @param maxLifetimeMs the longest life of a token
 * @param maxPeriodMs how long a token is valid after its creation or renewal
 * @param checkInterval the pause between two removals of expired tokens
 */
public record DelegationTokenSettings(
    Password key, long maxLifetimeMs, long maxPeriodMs, Duration checkInterval) {
  private static final long HOUR_MS = 3_600_000;

  /**
   * The cap on the expiry check interval. Timers count in nanoseconds, which the setting's largest
   * value would overflow.
   */
  private static final Duration LONGEST_INTERVAL = Duration.ofDays(3_650);

  private static final Declarations.Builder DECLARE = new Declarations.Builder();

  private static final Setting<Optional<Password>> KEY =
      DECLARE
          .ofPassword("delegation.token.secret.key")
          .doc(
              "The secret from which nodes compute the HMACs of delegation tokens. All nodes need"
                  + " the same one. Without it there are no such tokens.");
  private static final Setting<Long> LIFETIME_MS =
      DECLARE
          .ofLong("delegation.token.max.lifetime.ms", 7 * 24 * HOUR_MS, atLeast(1))
          .doc("The longest life of a delegation token. No renewal goes beyond it.");
  private static final Setting<Long> PERIOD_MS =
      DECLARE
          .ofLong("delegation.token.expiry.time.ms", 24 * HOUR_MS, atLeast(1))
          .doc("How long a delegation token is valid after its creation or its last renewal.");
  private static final Setting<Long> CHECK_MS =
      DECLARE
          .ofLong("delegation.token.expiry.check.interval.ms", HOUR_MS, atLeast(1))
          .doc(LOW, "The pause between two removals of expired delegation tokens.");

  static final Declarations ALL = DECLARE.build();

  /** Reads the delegation token settings, or returns empty if no secret key is set. */
  static Optional<DelegationTokenSettings> read(Values values) {
    Duration interval =
        Duration.ofMillis(Math.min(values.get(CHECK_MS), LONGEST_INTERVAL.toMillis()));
    return values
        .get(KEY)
        .filter(key -> !key.value().isEmpty())
        .map(key ->
            new DelegationTokenSettings(
                key, values.get(LIFETIME_MS), values.get(PERIOD_MS), interval));
  }

  /**
   * Returns a client's requested token lifetime, capped at the configured maximum. A request of 0
   * or less gets the maximum.
   */
  public long lifetimeMs(long askedMs) {
    return askedMs > 0 ? Math.min(askedMs, maxLifetimeMs) : maxLifetimeMs;
  }

  /**
   * Returns a client's requested renewal period, capped at the configured maximum. A request of 0
   * or less gets the maximum.
   */
  public long periodMs(long askedMs) {
    return askedMs > 0 ? Math.min(askedMs, maxPeriodMs) : maxPeriodMs;
  }
}
