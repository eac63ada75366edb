package io.barnabas.queues.group;

import io.barnabas.groups.assignor.AssignorInput;
import io.barnabas.groups.assignor.PartitionId;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;

/**
 * Assigns the partitions of a share group. Each partition goes to as many members as it takes to
 * leave none idle: the members divided by the partitions, rounded up. Members keep their partitions
 * where the balance allows it. If their subscriptions differ, each topic is assigned by itself.
 */
final class ShareAssignor {
  static final String NAME = "simple";

  private final SortedMap<String, AssignorInput.Member> members;
  private final Map<String, NavigableSet<PartitionId>> shares = new TreeMap<>();

  /** How many more members each partition needs. */
  private final SortedMap<PartitionId, Integer> needed = new TreeMap<>();

  private ShareAssignor(SortedMap<String, AssignorInput.Member> members) {
    this.members = members;
  }

  /**
   * Computes the partitions of each share group member, by member ID. The result has an entry for
   * every member.
   *
   * @param partitions the partitions of topics to which at least one member subscribes
   */
  static Map<String, NavigableSet<PartitionId>> assign(
      SortedMap<String, AssignorInput.Member> members, List<PartitionId> partitions) {
    Map<String, NavigableSet<PartitionId>> all = new TreeMap<>();
    members.keySet().forEach(id -> all.put(id, new TreeSet<>()));
    boolean isHomogeneous =
        members.values().stream().map(AssignorInput.Member::topics).distinct().count() == 1;
    Map<Uuid, List<PartitionId>> pools =
        partitions.stream()
            .collect(Collectors.groupingBy(it -> isHomogeneous ? Uuid.ZERO_UUID : it.topic()));
    for (List<PartitionId> pool : pools.values()) {
      SortedMap<String, AssignorInput.Member> subscribers = new TreeMap<>(members);
      subscribers.values().removeIf(it -> !it.topics().contains(pool.getFirst().topic()));
      ShareAssignor assignor = new ShareAssignor(subscribers);
      assignor.assignPool(pool);
      all.forEach((id, share) -> share.addAll(assignor.shareOf(id)));
    }
    return all;
  }

  private NavigableSet<PartitionId> shareOf(String member) {
    return shares.computeIfAbsent(member, _ -> new TreeSet<>());
  }

  private void assignPool(List<PartitionId> pool) {
    int sharing = Math.ceilDiv(members.size(), pool.size());
    pool.forEach(partition -> needed.put(partition, sharing));
    int least = sharing * pool.size() / members.size();
    int withOneMore = sharing * pool.size() % members.size();
    members.forEach((id, member) -> keepPreviousPartitions(id, member, least));
    for (Map.Entry<String, AssignorInput.Member> each : members.entrySet()) {
      if (withOneMore > 0) {
        keepPreviousPartitions(each.getKey(), each.getValue(), least + 1);
        withOneMore -= shareOf(each.getKey()).size() > least ? 1 : 0;
      }
    }
    assignRemainingToLeastLoaded();
  }

  private void keepPreviousPartitions(String id, AssignorInput.Member member, int maxPartitions) {
    NavigableSet<PartitionId> share = shareOf(id);
    for (PartitionId partition :
        member.before().subSet(needed.firstKey(), true, needed.lastKey(), true)) {
      if (share.size() < maxPartitions
          && needed.getOrDefault(partition, 0) > 0
          && share.add(partition)) {
        needed.merge(partition, -1, Integer::sum);
      }
    }
  }

  private void assignRemainingToLeastLoaded() {
    NavigableSet<String> byLoad =
        new TreeSet<>(
            Comparator.<String>comparingInt(id -> shareOf(id).size())
                .thenComparing(Comparator.naturalOrder()));
    byLoad.addAll(members.keySet());
    needed.forEach((partition, count) -> {
      for (String id :
          byLoad.stream().filter(it -> !shareOf(it).contains(partition)).limit(count).toList()) {
        byLoad.remove(id);
        shareOf(id).add(partition);
        byLoad.add(id);
      }
    });
  }
}
