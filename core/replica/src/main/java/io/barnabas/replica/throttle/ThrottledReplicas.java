package io.barnabas.replica.throttle;

import java.util.Arrays;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The replicas that a topic's setting lists as throttled.
 *
 * @param all whether the setting is {@code *}, which throttles all replicas
 * @param some the listed replicas otherwise
 */
public record ThrottledReplicas(boolean all, Set<Id> some) {
  /** A replica as the setting names it, by partition and broker ID. It need not exist. */
  record Id(long partition, long broker) {
    static Id parse(String text) {
      String[] parts = text.trim().split(":", -1);
      if (parts.length != 2) {
        throw new IllegalArgumentException("'" + text + "' is not like partition:broker");
      }
      return new Id(Long.parseLong(parts[0]), Long.parseLong(parts[1]));
    }
  }

  static final ThrottledReplicas NONE = new ThrottledReplicas(false, Set.of());

  /**
   * Parses a setting of the form {@code *} or {@code partition:broker,partition:broker,...}.
   *
   * @throws IllegalArgumentException if the text has neither form
   */
  public static ThrottledReplicas parse(String setting) {
    String text = setting.trim();
    if (text.isEmpty()) {
      return NONE;
    }
    return text.equals("*")
        ? new ThrottledReplicas(true, Set.of())
        : new ThrottledReplicas(
            false, Arrays.stream(text.split(",")).map(Id::parse).collect(Collectors.toSet()));
  }

  public boolean contains(int partition, int broker) {
    return all || (!some.isEmpty() && some.contains(new Id(partition, broker)));
  }
}
