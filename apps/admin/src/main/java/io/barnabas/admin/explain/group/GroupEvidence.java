package io.barnabas.admin.explain.group;

import io.barnabas.admin.clients.ClientView;
import io.barnabas.admin.groups.GroupView;
import io.barnabas.reports.clients.ClientsQuery;
import io.barnabas.reports.clients.PartitionFetch;
import io.barnabas.reports.groups.GroupEvent;
import io.barnabas.reports.groups.GroupReport;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BinaryOperator;
import org.apache.kafka.common.TopicPartition;

/** What the nodes have reported of a group and of its members' clients, joined by partition. */
final class GroupEvidence {
  private final GroupView group;
  private final List<ClientView> clients;
  private final long nowMs;
  private final Map<String, GroupView.Member> members = new HashMap<>();
  private final Map<TopicPartition, GroupView.Partition> partitions = new HashMap<>();
  private final Map<TopicPartition, GroupReport.Commit> commits = new HashMap<>();
  private final Map<TopicPartition, PartitionFetch> fetches = new HashMap<>();

  /**
   * Joins the reports.
   *
   * @param clients may include others than those of the members
   */
  GroupEvidence(GroupView group, List<ClientView> clients, long nowMs) {
    this.group = group;
    this.clients =
        clients.stream().filter(it -> group.members().stream().anyMatch(m -> is(m, it))).toList();
    this.nowMs = nowMs;
    group.members().forEach(member -> members.put(member.member(), member));
    group.partitions().forEach(each -> partitions.put(each.id(), each));
    for (GroupReport.Commit each : group.report().map(GroupReport::commits).orElse(List.of())) {
      commits.put(new TopicPartition(each.topic(), each.partition()), each);
    }
    this.clients.forEach(this::addFetches);
  }

  private void addFetches(ClientView client) {
    var newer = BinaryOperator.maxBy(Comparator.comparingLong(PartitionFetch::lastMs));
    for (var topic : client.fetched()) {
      for (PartitionFetch fetch : topic.partitions()) {
        TopicPartition id = new TopicPartition(topic.topic(), fetch.partition());
        if (partition(id).flatMap(this::owner).filter(it -> is(it, client)).isPresent()) {
          fetches.merge(id, fetch, newer);
        }
      }
    }
  }

  private static boolean is(GroupView.Member member, ClientView client) {
    return client.key().clientId().equals(clientId(member))
        && client.key().host().equals(member.host());
  }

  /** A member's client id as far as the nodes keep it. */
  static String clientId(GroupView.Member member) {
    return ClientsQuery.keptPartOf(member.client());
  }

  GroupView group() {
    return group;
  }

  /** The clients of the members. */
  List<ClientView> clients() {
    return clients;
  }

  long nowMs() {
    return nowMs;
  }

  List<GroupEvent> events() {
    return group.report().map(GroupReport::events).orElse(List.of());
  }

  Optional<GroupView.Partition> partition(TopicPartition id) {
    return Optional.ofNullable(partitions.get(id));
  }

  Optional<GroupView.Member> owner(GroupView.Partition partition) {
    return partition.member().map(members::get);
  }

  Optional<GroupReport.Commit> commit(GroupView.Partition partition) {
    return Optional.ofNullable(commits.get(partition.id()));
  }

  Optional<GroupReport.Backlog> backlog(GroupView.Partition partition) {
    return commit(partition).flatMap(GroupReport.Commit::backlog);
  }

  /** The last fetch by the client of the partition's owner. */
  Optional<PartitionFetch> fetch(GroupView.Partition partition) {
    return Optional.ofNullable(fetches.get(partition.id()));
  }
}
