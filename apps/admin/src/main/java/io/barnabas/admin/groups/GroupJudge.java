package io.barnabas.admin.groups;

import io.barnabas.reports.groups.GroupsQuery;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import org.apache.kafka.common.GroupType;

/**
 * Supplies the health of each group in a list. It is an interface because the explain packages,
 * which implement it, depend on this package.
 */
public interface GroupJudge {
  GroupHealth healthOf(String group, GroupType type, int coordinator, OptionalLong lag);

  /** Returns a sentence on each coordinator whose groups could not all be judged. */
  List<String> coordinatorGaps();

  interface Source {
    /** Examines the health of these groups, which must be among those that the query selects. */
    GroupJudge examine(GroupsQuery query, Set<String> groups);
  }
}
