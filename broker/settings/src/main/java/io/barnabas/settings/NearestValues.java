package io.barnabas.settings;

import java.util.Map;
import java.util.Optional;
import java.util.function.LongUnaryOperator;

/**
 * Tuning values that Apache Kafka takes and that lie beyond a node's bounds. Files have them for
 * "as much as possible", so the nearest value within the bounds does what they mean.
 */
final class NearestValues {
  private static final long MIB = 1 << 20;

  private static final Map<String, LongUnaryOperator> NEAREST =
      Map.of(
          "connections.max.idle.ms", given -> given < 0 ? Long.MAX_VALUE : given,
          "socket.request.max.bytes", given -> Math.min(given, Integer.MAX_VALUE - 1024),
          "replica.fetch.response.max.bytes", given -> Math.min(given, 64 * MIB),
          "replica.fetch.wait.max.ms", given -> Math.min(given, 10_000),
          "log.cleaner.backoff.ms", given -> given == 0 ? 1 : given,
          "offsets.topic.segment.bytes", given -> given > 0 ? Math.max(given, MIB) : given,
          "transaction.state.log.segment.bytes", given -> given > 0 ? Math.max(given, MIB) : given);

  private NearestValues() {}

  /**
   * The value that counts in place of the given one; empty if that is taken or refused as it is.
   */
  static Optional<String> of(String name, String value) {
    LongUnaryOperator nearest = NEAREST.get(name);
    if (nearest == null || !value.trim().matches("-?[0-9]{1,18}")) {
      return Optional.empty();
    }
    long given = Long.parseLong(value.trim());
    return Optional.of(nearest.applyAsLong(given))
        .filter(used -> used != given)
        .map(String::valueOf);
  }
}
