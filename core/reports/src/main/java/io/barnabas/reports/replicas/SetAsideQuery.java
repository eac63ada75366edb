package io.barnabas.reports.replicas;

import io.barnabas.reports.Query;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * Asks for the folders with files that recovery or a truncation has set aside instead of deleting
 * them.
 *
 * @param topic selects one topic's folders, which needs Describe on it. Empty for all folders,
 *     which needs Describe on the cluster
 */
public record SetAsideQuery(Optional<String> topic, OptionalInt partition)
    implements Query<SetAsideReport> {
  public static final SetAsideQuery ALL = new SetAsideQuery(Optional.empty(), OptionalInt.empty());
}
