package io.barnabas.testkit.node;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.ErrorMessages;
import io.barnabas.admin.client.NodeClient;
import io.barnabas.admin.client.Reports;
import io.barnabas.admin.groups.GroupView;
import io.barnabas.admin.units.Amounts;
import java.util.List;
import java.util.Properties;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.GroupState;

/** Checks groups as {@code barnabas groups describe} sees them. Throws {@link NotYetException}. */
final class GroupCommands {
  private static final int MAX_NAMED_PARTITIONS = 10;

  private final Properties config = new Properties();

  GroupCommands(String bootstrap) {
    config.put("bootstrap.servers", bootstrap);
    config.put("client.id", "barnabas-testkit");
    // The timeouts are short, because a request may go to a paused node.
    config.put("request.timeout.ms", "2000");
    config.put("default.api.timeout.ms", "5000");
  }

  /** The coordinator of a group, once it is one of the given nodes. */
  int coordinator(String group, List<Integer> expected) {
    int coordinator = view(group).coordinator();
    if (!expected.contains(coordinator)) {
      throw new NotYetException(
          "The coordinator of %s is still node %s.".formatted(group, coordinator));
    }
    return coordinator;
  }

  void checkStable(String group, int members) {
    GroupView view = view(group);
    if (view.state() != GroupState.STABLE || view.members().size() != members) {
      throw new NotYetException(
          "The group %s is %s with %s."
              .formatted(group, view.state(), Amounts.count(view.members().size(), "member")));
    }
  }

  /**
   * Throws {@link NotYetException} unless the group has committed all records of its partitions.
   * Records in a partition without a committed offset count as lag.
   */
  void checkNoLag(String group) {
    GroupView view = view(group);
    if (view.report().isEmpty()) {
      throw new NotYetException("The coordinator of %s does not respond.".formatted(group));
    }
    if (view.partitions().isEmpty()) {
      throw new NotYetException("The group %s has no partitions.".formatted(group));
    }
    for (GroupView.Partition partition : view.partitions()) {
      if (partition.end().isEmpty()) {
        throw new NotYetException("%s has no leader.".formatted(partition.id()));
      }
    }
    long lag = view.lag() + view.recordsWithoutCommit();
    if (lag > 0) {
      throw new NotYetException(
          "The lag of the group %s is %s: %s."
              .formatted(group, lag, describeLaggingPartitions(view)));
    }
  }

  private static String describeLaggingPartitions(GroupView view) {
    return view.partitions().stream()
        .filter(
            it -> it.lag().isPresent() ? it.lag().getAsLong() > 0 : !it.start().equals(it.end()))
        .limit(MAX_NAMED_PARTITIONS)
        .map(it ->
            it.lag().isPresent()
                ? it.lag().getAsLong() + " in " + it.id()
                : "no commit for " + it.id())
        .collect(Collectors.joining(", "));
  }

  /**
   * Describes a group with newly created clients, which have no stale metadata and need not be
   * shared between commands.
   */
  private GroupView view(String group) {
    try (Admin admin = Admin.create(config);
        NodeClient client = new NodeClient(config, true);
        Reports reports = new Reports(config)) {
      return GroupView.read(admin, client, reports, group);
    } catch (AdminException e) {
      throw new NotYetException(ErrorMessages.of(e));
    }
  }
}
