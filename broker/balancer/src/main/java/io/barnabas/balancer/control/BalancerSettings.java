package io.barnabas.balancer.control;

import static org.apache.kafka.common.config.ConfigDef.Importance.HIGH;
import static org.apache.kafka.common.config.ConfigDef.Importance.LOW;
import static org.apache.kafka.common.config.ConfigDef.Range.atLeast;
import static org.apache.kafka.common.config.ConfigDef.Range.between;

import io.barnabas.metadata.BalancerImage.Mark;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.settings.Declarations;
import io.barnabas.settings.NodeSettings;
import io.barnabas.settings.Setting;
import java.util.List;
import java.util.Locale;
import org.apache.kafka.common.config.ConfigDef.ValidString;

/**
 * The balancer's settings, as the active controller has them.
 *
 * @param excluded names of topics; one that ends with {@code *} is a prefix
 */
public record BalancerSettings(
    Mode mode,
    long healAfterMs,
    long settleMs,
    long checkIntervalMs,
    long bytesPerSecond,
    int movesPerBroker,
    List<String> excluded) {
  private static final Declarations.Builder DECLARE = new Declarations.Builder();

  private static final Setting<String> MODE =
      DECLARE
          .ofString("balancer.mode", "on", ValidString.in("off", "propose", "on"))
          .live()
          .doc(
              HIGH,
              "Whether the cluster replaces lost replicas and voters, mends racks, drains full"
                  + " disks and fills new brokers by itself (on), only reports that it would"
                  + " (propose), or does neither (off). In a cluster that was upgraded from a"
                  + " version without a balancer, the default is propose.");

  private static final Setting<Long> HEAL_AFTER_MS =
      DECLARE
          .ofLong("balancer.heal.after.ms", 1_800_000, atLeast(1_000))
          .live()
          .doc(
              HIGH,
              "How long a broker, a log directory or a voter must be away before the balancer"
                  + " replaces it. A new active controller goes on counting, but waits for at least"
                  + " a sixth of this time.");

  private static final Setting<Long> SETTLE_MS =
      DECLARE
          .ofLong("balancer.settle.ms", 600_000, atLeast(0))
          .live()
          .doc(
              "How long no broker may have started or stopped, and no operator may have reassigned"
                  + " a partition, before the balancer mends racks, fills new brokers, or takes"
                  + " healed partitions and voters back.");

  private static final Setting<Long> CHECK_INTERVAL_MS =
      DECLARE
          .ofLong("balancer.check.interval.ms", 15_000, between(100, 3_600_000))
          .live()
          .doc(LOW, "How often the balancer looks at the brokers and their disks.");

  private static final Setting<Long> THROTTLE =
      DECLARE
          .ofLong("balancer.throttle.bytes.per.second", 20 << 20, atLeast(0))
          .live()
          .doc(
              "How many bytes a second a broker sends or receives for the balancer's own moves,"
                  + " beyond what producers write to these partitions; 0 for no limit. A change"
                  + " applies to the moves that have not begun.");

  private static final Setting<Integer> MOVES_PER_BROKER =
      DECLARE
          .ofInt("balancer.moves.per.broker", 2, between(1, 100))
          .live()
          .doc(
              "How many of the balancer's own moves a broker sends or receives at once. Ten"
                  + " partitions below 8 MiB count as one.");

  private static final Setting<List<String>> EXCLUDED =
      DECLARE
          .ofList("balancer.exclude.topics", "")
          .live()
          .doc(
              "Topics that the balancer never moves by itself, not even to replace a lost replica."
                  + " A name that ends with * is a prefix.");

  /** The declarations of all the balancer's settings, for the node's catalog of settings. */
  public static final Declarations ALL = DECLARE.build();

  /** What the balancer does by itself. Operators' moves are carried out in every mode. */
  public enum Mode {
    OFF,
    PROPOSE,
    ON
  }

  public BalancerSettings {
    excluded = List.copyOf(excluded);
  }

  /**
   * Reads the balancer's settings from a node's settings. The default mode depends on whether the
   * cluster was upgraded. On a standalone node the mode is always off.
   */
  public static BalancerSettings of(NodeSettings settings, ClusterImage image) {
    Mode byDefault = image.balancer().marks().contains(Mark.UPGRADED) ? Mode.PROPOSE : Mode.ON;
    Mode mode =
        settings
            .values()
            .ifGiven(MODE)
            .map(given -> Mode.valueOf(given.toUpperCase(Locale.ROOT)))
            .orElse(byDefault);
    return new BalancerSettings(
        settings.cluster().hasQuorum() ? mode : Mode.OFF,
        settings.get(HEAL_AFTER_MS),
        settings.get(SETTLE_MS),
        settings.get(CHECK_INTERVAL_MS),
        settings.get(THROTTLE),
        settings.get(MOVES_PER_BROKER),
        settings.get(EXCLUDED));
  }

  boolean excludes(String topic) {
    return excluded.stream()
        .anyMatch(name ->
            name.endsWith("*")
                ? topic.startsWith(name.substring(0, name.length() - 1))
                : topic.equals(name));
  }
}
