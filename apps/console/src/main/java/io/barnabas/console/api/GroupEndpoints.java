package io.barnabas.console.api;

import io.barnabas.admin.client.NodeClient;
import io.barnabas.admin.explain.group.GroupSurvey;
import io.barnabas.admin.groups.GroupList;
import io.barnabas.admin.groups.GroupView;
import io.barnabas.console.endpoint.Caller;
import io.barnabas.console.endpoint.Endpoint;
import java.util.List;

/** The endpoints that show groups. */
final class GroupEndpoints {
  private GroupEndpoints() {}

  record Name(String group) {}

  static List<Endpoint<?, ?>> all() {
    return List.of(
        Endpoint.state(
            "/groups",
            "Lists a page of groups with their lag and their worst finding: all, or those of one"
                + " topic.",
            GroupList.Page.class,
            GroupList.class,
            GroupEndpoints::list),
        Endpoint.state(
            "/group",
            "Shows a group's members, its lag in records and in time, and its rebalances."
                + " A share group also has a queue.",
            Name.class,
            GroupView.class,
            GroupEndpoints::group));
  }

  private static GroupList list(Caller caller, GroupList.Page page) {
    try (NodeClient client = new NodeClient(caller.clientProperties(), true)) {
      return GroupList.read(
          caller.admin(),
          client,
          caller.reports(),
          page,
          GroupSurvey.ofList(caller.admin(), caller.reports()));
    }
  }

  private static GroupView group(Caller caller, Name name) {
    try (NodeClient client = new NodeClient(caller.clientProperties(), true)) {
      return GroupView.read(caller.admin(), client, caller.reports(), name.group());
    }
  }
}
