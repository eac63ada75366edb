package io.barnabas.admin.changes;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.client.NodeClient;
import io.barnabas.admin.client.Reports;
import io.barnabas.admin.groups.GroupView;
import io.barnabas.admin.groups.Groups;
import io.barnabas.admin.queues.QueueView;
import java.util.List;
import java.util.UUID;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.GroupType;

/**
 * A preview of what deleting a group would lose, limited to the topics that the user may describe.
 *
 * @param topics the topics in which the group has committed offsets
 * @param partitions the number of partitions with a committed offset
 * @param pendingDeadLetters a share group's dead letters that are not written yet, and never will
 *     be
 * @param state a hash of the committed offsets, by which the confirmation detects changes
 */
public record GroupDeletion(
    String group,
    boolean isShare,
    List<String> topics,
    int partitions,
    long lag,
    long pendingDeadLetters,
    String state) {
  /**
   * Previews the deletion of a group, without deleting anything.
   *
   * @throws AdminException if the group is missing, or has members
   */
  public static GroupDeletion plan(Admin admin, NodeClient client, Reports reports, String name) {
    GroupView group = GroupView.read(admin, client, reports, name);
    if (!group.members().isEmpty()) {
      throw new AdminException("The group %s has members: stop them first.".formatted(name));
    }
    List<GroupView.Partition> committed =
        group.partitions().stream().filter(it -> it.committed().isPresent()).toList();
    String offsets =
        committed.stream()
            .map(it -> it.id() + "=" + it.committed().orElseThrow())
            .sorted()
            .collect(Collectors.joining(" "));
    return new GroupDeletion(
        name,
        group.type() == GroupType.SHARE,
        committed.stream().map(it -> it.id().topic()).distinct().sorted().toList(),
        committed.size(),
        group.lag(),
        group.queue().map(QueueView::pendingDeadLetters).orElse(0L),
        UUID.nameUUIDFromBytes(offsets.getBytes(UTF_8)).toString());
  }

  /**
   * Deletes a group whose deletion was previewed.
   *
   * @throws AdminException if the group is missing or has members, or its offsets have changed
   *     since the preview
   */
  public static void confirm(
      Admin admin, NodeClient client, Reports reports, String name, String state) {
    if (!plan(admin, client, reports, name).state().equals(state)) {
      throw new AdminException(
          "The offsets of %s have changed meanwhile: start again.".formatted(name));
    }
    var _ = Groups.delete(admin, List.of(name)).await(name);
  }
}
