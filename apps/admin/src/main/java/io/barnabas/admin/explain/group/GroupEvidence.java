package io.barnabas.admin.explain.group;

import io.barnabas.admin.clients.ClientView;
import io.barnabas.admin.groups.GroupView;
import io.barnabas.reports.clients.ClientsQuery;
import io.barnabas.reports.groups.GroupEvent;
import io.barnabas.reports.groups.GroupReport;
import io.barnabas.reports.groups.GroupThresholds;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/** What the nodes have reported of a group and of its members' clients, joined by partition. */
final class GroupEvidence {
  private static final int CATCH_UP_SAMPLES = 3;

  private final GroupView group;
  private final List<ClientView> clients;
  private final boolean hasAllFetches;
  private final long nowMs;
  private final Map<String, GroupView.Member> members = new HashMap<>();
  private final Map<TopicPartition, GroupView.Partition> partitions = new HashMap<>();
  private final Map<TopicPartition, GroupReport.Commit> commits = new HashMap<>();
  private final Map<TopicPartition, OwnerFetch> fetches = new HashMap<>();
  private final Set<TopicPartition> held = new HashSet<>();
  private final long membersChangedMs;

  /**
   * Joins the reports.
   *
   * @param clients may include others than those of the members
   * @param hasAllFetches false if a node may have seen later fetches than those reported
   */
  GroupEvidence(GroupView group, List<ClientView> clients, boolean hasAllFetches, long nowMs) {
    this.hasAllFetches = hasAllFetches;
    this.group = group;
    this.clients =
        clients.stream()
            .filter(it -> group.members().stream().anyMatch(m -> isClientOfMember(m, it)))
            .toList();
    this.nowMs = nowMs;
    group.members().forEach(member -> members.put(member.member(), member));
    group.partitions().forEach(each -> partitions.put(each.id(), each));
    for (GroupReport.Commit each : group.report().map(GroupReport::commits).orElse(List.of())) {
      commits.put(new TopicPartition(each.topic(), each.partition()), each);
    }
    if (hasAllFetches) {
      this.clients.forEach(this::addFetches);
    }
    group.transactions().forEach(each -> each.holdsUp().forEach(it -> held.add(it.id())));
    membersChangedMs = GroupEvent.membersChangedMs(events().reversed().stream());
  }

  private void addFetches(ClientView client) {
    OwnerFetch.allOf(client)
        .forEach((id, fetch) -> {
          if (partition(id)
              .flatMap(this::owner)
              .filter(it -> isClientOfMember(it, client))
              .isPresent()) {
            fetches.merge(id, fetch, OwnerFetch.NEWER);
          }
        });
  }

  private static boolean isClientOfMember(GroupView.Member member, ClientView client) {
    return client.key().clientId().equals(clientId(member))
        && client.key().host().equals(member.host());
  }

  /** Returns a member's client ID, shortened to the length that nodes keep in their reports. */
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

  /**
   * Returns the time at which the group's membership, and so its assignment, last changed; 0 if
   * unknown.
   */
  long membersChangedMs() {
    return membersChangedMs;
  }

  /**
   * Returns the time since which the coordinator has sampled the group's lag, or the current time
   * if it has reported no sample.
   */
  long sampledSinceMs() {
    long firstMs = group.samples().isEmpty() ? nowMs : group.samples().getFirst().timeMs();
    return group.report().map(it -> it.sampledSinceMs().orElse(firstMs)).orElse(firstMs);
  }

  /**
   * Returns whether the coordinator has sampled the lag long enough to detect that the group is too
   * slow.
   */
  boolean hasTrend() {
    return !group.samples().isEmpty()
        && nowMs - sampledSinceMs() >= GroupThresholds.TREND_MS
        && commits.values().stream()
            .flatMap(each -> each.backlog().stream())
            .allMatch(each -> each.course().isPresent());
  }

  /**
   * Returns whether the lag has fallen steadily over the last samples. The lag of a group that
   * merely commits rarely would rise between its commits.
   */
  boolean isCatchingUp() {
    List<GroupView.Sample> samples = group.samples();
    List<Long> lags = new ArrayList<>();
    samples.stream()
        .skip(Math.max(0, samples.size() - CATCH_UP_SAMPLES))
        .forEach(it -> lags.add(it.lag()));
    lags.add(group.lag());
    return lags.size() > 2
        && lags.getFirst() > lags.getLast()
        && lags.equals(lags.stream().sorted(Comparator.reverseOrder()).toList());
  }

  /**
   * Returns the partitions with unread records, the highest lag first. For a group with members
   * only assigned partitions count, and otherwise only those with a committed offset.
   */
  List<PartitionProgress> partitionsWithUnreadRecords() {
    return group.partitions().stream()
        .filter(it -> members.isEmpty() ? it.committed().isPresent() : it.member().isPresent())
        .map(each -> new PartitionProgress(this, each))
        .filter(each -> each.unread() > 0)
        .sorted(Comparator.comparingLong(each -> -each.unread()))
        .toList();
  }

  /**
   * Returns whether the nodes have seen the member's client for a long time, and it has sent no
   * fetch in that time.
   */
  boolean hasStoppedFetching(GroupView.Member member) {
    List<ClientView> own = clients.stream().filter(it -> isClientOfMember(member, it)).toList();
    return hasAllFetches
        && !own.isEmpty()
        && own.stream()
            .mapToLong(it -> Math.max(it.firstSeenMs(), OwnerFetch.lastFetchMs(it)))
            .allMatch(lastMs -> nowMs - lastMs >= GroupThresholds.STUCK_MS);
  }

  /** Whether an open transaction keeps records of the partition from read_committed consumers. */
  boolean isHeldByTransaction(GroupView.Partition partition) {
    return held.contains(partition.id());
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
  Optional<OwnerFetch> lastFetchOfOwner(GroupView.Partition partition) {
    return Optional.ofNullable(fetches.get(partition.id()));
  }
}
