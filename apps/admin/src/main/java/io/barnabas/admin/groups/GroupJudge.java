package io.barnabas.admin.groups;

import io.barnabas.reports.groups.GroupsQuery;
import java.util.OptionalLong;
import java.util.Set;
import org.apache.kafka.common.GroupType;

/**
 * Supplies the health of each group in a list. It is an interface because the explain packages,
 * which implement it, depend on this package.
 */
public interface GroupJudge {
  GroupHealth healthOf(String group, GroupType type, int coordinator, OptionalLong lag);

  interface Source {
    /** Examines the health of these groups, which must be among those that the query selects. */
    GroupJudge examine(GroupsQuery query, Set<String> groups);
  }
}
