package io.barnabas.admin.changes;

import io.barnabas.admin.config.ResourceSettings;
import io.barnabas.admin.units.Amounts;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Finds values of a topic's settings that are valid, but stop writes or risk records. */
public final class SettingWarnings {
  /** A size limit below this many bytes causes a warning, since nearly every batch is larger. */
  private static final long TINY_BYTES = 1 << 10;

  private static final long SHORT_MS = 60_000;

  private SettingWarnings() {}

  /**
   * Returns a warning for each value that is valid but would stop writes or put records at risk.
   *
   * @param written values that the cluster has validated, as the user wrote them
   * @param replicas the smallest number of replicas among the topic's partitions
   */
  public static List<String> of(Map<String, String> written, int replicas) {
    List<String> warnings = new ArrayList<>(ResourceSettings.retentionWarnings(written));
    new TreeMap<>(ResourceSettings.convertUnits(written))
        .forEach((name, value) -> of(name, value.strip(), replicas).ifPresent(warnings::add));
    return warnings;
  }

  private static Optional<String> of(String name, String value, int replicas) {
    return switch (name) {
      case "min.insync.replicas" -> minIsrWarning(Long.parseLong(value), replicas);
      case "max.message.bytes", "max.decompressed.message.bytes" ->
          below(value, TINY_BYTES)
              .map(Amounts::bytes)
              .map("Batches larger than %s are rejected, so nearly all writes fail."::formatted);
      case "segment.index.bytes" ->
          below(value, TINY_BYTES)
              .map(Amounts::bytes)
              .map("An index of %s is soon full, so partitions get very many segments."::formatted);
      case "segment.ms" ->
          below(value, SHORT_MS)
              .map("A new segment every %s ms gives busy partitions very many files."::formatted);
      case "message.timestamp.before.max.ms" ->
          below(value, SHORT_MS)
              .map(
                  "Records older than %s ms are rejected, also if a retry delayed them."
                      ::formatted);
      case "message.timestamp.after.max.ms" ->
          below(value, SHORT_MS)
              .map(
                  "Records of a producer whose clock is over %s ms ahead are rejected."::formatted);
      case "unclean.leader.election.enable" ->
          Optional.of("A replica outside the ISR may become leader, and lose acknowledged records.")
              .filter(_ -> Boolean.parseBoolean(value));
      case "flush.messages" ->
          Optional.of("Records are acknowledged before fsync, so a power loss can lose them.")
              .filter(_ -> Long.parseLong(value) > 1);
      default -> Optional.empty();
    };
  }

  private static Optional<Long> below(String value, long limit) {
    return Optional.of(Long.parseLong(value)).filter(number -> number < limit);
  }

  private static Optional<String> minIsrWarning(long minIsr, int replicas) {
    String stops = "Writes with acks=all fail as soon as one replica is down, also in a restart.";
    if (minIsr > replicas) {
      return Optional.of(
          "The topic has only %s, so min.insync.replicas=%s acts as %s. %s"
              .formatted(Amounts.count(replicas, "replica"), minIsr, replicas, stops));
    }
    return Optional.of("All %s replicas must be in sync. %s".formatted(replicas, stops))
        .filter(_ -> minIsr == replicas && replicas > 1);
  }
}
