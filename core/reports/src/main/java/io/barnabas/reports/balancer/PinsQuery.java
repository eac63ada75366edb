package io.barnabas.reports.balancer;

import io.barnabas.reports.Query;
import java.util.Optional;

/**
 * Asks for a page of the pinned partitions, which the balancer must leave where an operator has
 * placed them, sorted by name. Needs Describe on the cluster, and omits topics that the caller may
 * not describe.
 *
 * @param topic selects the pins of one topic
 * @param from how many of the selected pins are skipped
 */
public record PinsQuery(Optional<String> topic, int from) implements Query<PinsReport> {
  public PinsQuery {
    if (from < 0) {
      throw new IllegalArgumentException("A page begins at 0 or later.");
    }
  }
}
