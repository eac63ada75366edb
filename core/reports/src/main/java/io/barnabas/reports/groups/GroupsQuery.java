package io.barnabas.reports.groups;

import io.barnabas.reports.Query;
import java.util.Optional;

/**
 * Asks a node for the groups that it coordinates, and that the caller may describe.
 *
 * @param search selects the groups whose ID contains this text, ignoring case
 * @param topic selects the groups that subscribe to this topic, or have committed offsets for it
 * @param minRecentRebalances selects the groups with at least this many recent rebalances
 */
public record GroupsQuery(Optional<String> search, Optional<String> topic, int minRecentRebalances)
    implements Query<GroupsReport> {
  public GroupsQuery(Optional<String> search, Optional<String> topic) {
    this(search, topic, 0);
  }
}
