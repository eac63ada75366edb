package io.barnabas.settings;

import java.time.Duration;
import org.apache.kafka.common.config.types.Password;

/**
 * The settings of a node that has delegation tokens.
 *
 * @param key not empty
 * @param maxLifetimeMs the longest life of a token
 * @param maxPeriodMs how long a token counts after its creation or renewal
 * @param checkInterval the pause between two removals of expired tokens
 */
public record DelegationTokenSettings(
    Password key, long maxLifetimeMs, long maxPeriodMs, Duration checkInterval) {
  /** Timers count in nanoseconds, which the greatest value of the setting would overflow. */
  private static final Duration LONGEST_INTERVAL = Duration.ofDays(3_650);

  static DelegationTokenSettings read(Values values) {
    return new DelegationTokenSettings(
        new Password(values.password(SaslDefinitions.DELEGATION_KEY).orElseThrow()),
        values.number(SaslDefinitions.DELEGATION_LIFETIME),
        values.number(SaslDefinitions.DELEGATION_PERIOD),
        Duration.ofMillis(
            Math.min(
                values.number(SaslDefinitions.DELEGATION_CHECK), LONGEST_INTERVAL.toMillis())));
  }

  /** The longest life of a token for which a client asks; 0 or less asks for the most. */
  public long lifetimeMs(long askedMs) {
    return askedMs > 0 ? Math.min(askedMs, maxLifetimeMs) : maxLifetimeMs;
  }

  /** The period of a renewal for which a client asks; 0 or less asks for the most. */
  public long periodMs(long askedMs) {
    return askedMs > 0 ? Math.min(askedMs, maxPeriodMs) : maxPeriodMs;
  }
}
