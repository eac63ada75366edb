package io.barnabas.admin.groups;

import io.barnabas.admin.Blocking;
import io.barnabas.admin.Outcomes;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListGroupsOptions;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.KafkaFuture;

/** Lists and deletes groups. */
public final class Groups {
  private Groups() {}

  /** A group as its coordinator lists it. The protocol may be empty. */
  public record Summary(String group, GroupType type, String protocol, GroupState state) {}

  /**
   * Lists the groups in these states and of these types, sorted by name. An empty set matches all.
   */
  public static List<Summary> list(Admin admin, Set<GroupState> states, Set<GroupType> types) {
    ListGroupsOptions options = new ListGroupsOptions().inGroupStates(states).withTypes(types);
    return Blocking.await(admin.listGroups(options).all()).stream()
        .map(each ->
            new Summary(
                each.groupId(),
                each.type().orElse(GroupType.UNKNOWN),
                each.protocol(),
                each.groupState().orElse(GroupState.UNKNOWN)))
        .sorted(Comparator.comparing(Summary::group))
        .toList();
  }

  /** Begins to delete groups without members. Each outcome is the group's name. */
  public static Outcomes<String> delete(Admin admin, List<String> groups) {
    Map<String, KafkaFuture<Void>> deleted = admin.deleteConsumerGroups(groups).deletedGroups();
    return group -> {
      GroupErrors.await(group, Objects.requireNonNull(deleted.get(group)));
      return group;
    };
  }
}
