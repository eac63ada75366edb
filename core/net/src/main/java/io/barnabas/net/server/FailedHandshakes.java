package io.barnabas.net.server;

import io.barnabas.net.Client;
import io.barnabas.world.Clock;
import io.barnabas.world.Printable;
import io.barnabas.world.RareLog;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/**
 * Log lines about clients whose TLS handshake or authentication failed, or that sent a bad request.
 * Each host gets one line a minute, so that no client can fill the log. Thread-safe.
 */
final class FailedHandshakes {
  private static final long MINUTE_NANOS = TimeUnit.MINUTES.toNanos(1);

  /**
   * The number of hosts that each get their own log line within a minute. Further hosts share one
   * line.
   */
  private static final int MAX_HOSTS = 100;

  private static final int MAX_REASON_LENGTH = 500;

  private final RareLog log;

  FailedHandshakes(Clock clock) {
    log = new RareLog(clock, MINUTE_NANOS, MAX_HOSTS);
  }

  /** The log line for a failed handshake; empty if the host had a line less than a minute ago. */
  Optional<String> rateLimitedLogLine(Client client, String why) {
    return rateLimitedLogLine(client, why, log.tryLog(client.remoteAddress().getHostString()));
  }

  /**
   * The log line for a failed authentication or a bad request; empty if the host had the same line
   * less than a minute ago. Each reason is counted separately, as the operator may be trying one
   * user after the other.
   */
  Optional<String> rateLimitedLogLinePerReason(Client client, String why) {
    String host = client.remoteAddress().getHostString();
    String reason = Printable.line(why, MAX_REASON_LENGTH);
    return rateLimitedLogLine(client, reason, log.tryLog(host, host + " " + reason));
  }

  private static Optional<String> rateLimitedLogLine(
      Client client, String why, OptionalLong unsaid) {
    if (unsaid.isEmpty()) {
      return Optional.empty();
    }
    String sentence =
        "Closing the connection of %s to the listener %s: %s."
            .formatted(client.remoteAddress(), client.listenerName(), why);
    return Optional.of(
        unsaid.getAsLong() == 0
            ? sentence
            : "%s %s more were closed since the last such line."
                .formatted(sentence, unsaid.getAsLong()));
  }
}
