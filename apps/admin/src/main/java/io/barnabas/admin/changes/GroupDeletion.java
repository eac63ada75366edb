package io.barnabas.admin.changes;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.changes.Effect.Part;
import io.barnabas.admin.client.NodeClient;
import io.barnabas.admin.client.Reports;
import io.barnabas.admin.groups.GroupView;
import io.barnabas.admin.groups.Groups;
import io.barnabas.admin.queues.QueueView;
import io.barnabas.admin.queues.Redrive;
import io.barnabas.admin.units.Amounts;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;

/**
 * A preview of what deleting a group would lose, limited to the topics that the user may describe.
 *
 * @param topics the topics in which the group has committed offsets
 * @param partitions the number of partitions with a committed offset
 * @param pendingDeadLetters a share group's dead letters that are not written yet, and never will
 *     be
 * @param warnings sentences on what else depends on the group
 * @param state stands for the {@link Effect}, with which the confirmation compares its own
 */
public record GroupDeletion(
    String group,
    boolean isShare,
    List<String> topics,
    int partitions,
    long lag,
    long pendingDeadLetters,
    List<String> warnings,
    String state) {
  /**
   * Previews the deletion of a group, without deleting anything.
   *
   * @throws AdminException if the group is missing, or has members
   */
  public static GroupDeletion plan(Admin admin, NodeClient client, Reports reports, String name) {
    GroupView group = readWithoutMembers(admin, client, reports, name);
    List<GroupView.Partition> committed = committed(group);
    return new GroupDeletion(
        name,
        group.type() == GroupType.SHARE,
        committed.stream().map(it -> it.id().topic()).distinct().sorted().toList(),
        committed.size(),
        group.lag(),
        pendingDeadLetters(group),
        warnings(group),
        effect(admin, group).state());
  }

  private static GroupView readWithoutMembers(
      Admin admin, NodeClient client, Reports reports, String name) {
    GroupView group = GroupView.read(admin, client, reports, name);
    if (!group.members().isEmpty()) {
      throw new AdminException("The group %s has members: stop them first.".formatted(name));
    }
    return group;
  }

  private static List<GroupView.Partition> committed(GroupView group) {
    return group.partitions().stream().filter(it -> it.committed().isPresent()).toList();
  }

  private static long pendingDeadLetters(GroupView group) {
    return group.queue().map(QueueView::pendingDeadLetters).orElse(0L);
  }

  private static List<String> warnings(GroupView group) {
    return Redrive.deletionWarning(group.group())
        .filter(_ -> group.type() == GroupType.SHARE)
        .stream()
        .toList();
  }

  private static Effect effect(Admin admin, GroupView group) {
    List<GroupView.Partition> committed = committed(group);
    String offsets =
        committed.stream()
            .map(it -> it.id() + "=" + it.committed().orElseThrow())
            .sorted()
            .collect(Collectors.joining(" "));
    Map<TopicPartition, Long> ends = new HashMap<>();
    committed.forEach(it -> it.end().ifPresent(end -> ends.put(it.id(), end)));
    long pending = pendingDeadLetters(group);
    String lag = "The group has a lag of %s.".formatted(Amounts.count(group.lag(), "record"));
    String dropped = "It drops %s.".formatted(Amounts.count(pending, "pending dead letter"));
    List<Part> parts = new ArrayList<>();
    parts.add(Part.of(group.type() + " " + offsets, "The group has other offsets."));
    parts.add(Arrivals.read(admin, ends).records("lag", lag, group.lag()));
    parts.add(Part.atMost("pending", dropped, pending));
    warnings(group).forEach(it -> parts.add(Part.of(it)));
    return new Effect(parts);
  }

  /**
   * Deletes a group whose deletion was previewed.
   *
   * @throws AdminException if the group is missing or has members, or the effect is worse than that
   *     of the preview
   */
  public static void confirm(
      Admin admin, NodeClient client, Reports reports, String name, String state) {
    effect(admin, readWithoutMembers(admin, client, reports, name)).requireCoveredBy(state);
    var _ = Groups.delete(admin, List.of(name)).await(name);
  }
}
