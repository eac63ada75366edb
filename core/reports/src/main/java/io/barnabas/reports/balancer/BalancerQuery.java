package io.barnabas.reports.balancer;

import io.barnabas.reports.Query;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * Asks for the state of the balancer, and for a page of its moves: the running ones first, then the
 * queued ones in the order in which they will start. Needs Describe on the cluster, and omits the
 * moves of topics that the caller may not describe.
 *
 * @param topic selects the moves of one topic
 * @param partition selects the move of one of that topic's partitions
 * @param from how many of the selected moves are skipped
 * @param watched the partitions whose replicas the report must show, whether they move or not
 */
public record BalancerQuery(
    Optional<String> topic, OptionalInt partition, int from, int limit, List<Name> watched)
    implements Query<BalancerReport> {
  public static final int MAX_LIMIT = 2_000;
  public static final int MAX_WATCHED = 500;

  public record Name(String topic, int partition) {}

  public BalancerQuery {
    watched = List.copyOf(watched);
    if (from < 0 || limit < 0 || limit > MAX_LIMIT || watched.size() > MAX_WATCHED) {
      throw new IllegalArgumentException(
          "A page begins at 0 or later, and has up to %s moves and %s watched partitions."
              .formatted(MAX_LIMIT, MAX_WATCHED));
    }
  }

  public static BalancerQuery page(int from, int limit) {
    return new BalancerQuery(Optional.empty(), OptionalInt.empty(), from, limit, List.of());
  }

  /**
   * Returns a query for the balancer's state and the replicas of the given partitions, without any
   * moves.
   */
  public static BalancerQuery watching(List<Name> watched) {
    return new BalancerQuery(Optional.empty(), OptionalInt.empty(), 0, 0, watched);
  }
}
