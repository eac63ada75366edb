package io.barnabas.admin.groups;

import io.barnabas.reports.groups.GroupsQuery;
import java.util.OptionalLong;
import java.util.Set;
import org.apache.kafka.common.GroupType;

/** Tells a list how its groups are. The explanations implement it, and depend on this package. */
public interface GroupJudge {
  GroupHealth of(String group, GroupType type, int coordinator, OptionalLong lag);

  interface Source {
    /** Looks at these groups, which are among those that the query selects. */
    GroupJudge examine(GroupsQuery query, Set<String> groups);
  }
}
