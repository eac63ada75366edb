package io.barnabas.groups.assignor;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.Uuid;

/**
 * Gives all members the same number of partitions, to within one if all have subscribed to the same
 * topics. Members keep their partitions as far as that allows.
 */
public final class UniformAssignor implements Assignor {
  static final String NAME = "uniform";

  /**
   * Limits the passes that move partitions to even out an assignment. Far fewer usually suffice,
   * and otherwise the next assignment continues from the result.
   */
  private static final int MAX_PASSES = 50;

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public Map<String, NavigableSet<PartitionId>> assign(AssignorInput input) {
    Map<String, NavigableSet<PartitionId>> shares = input.emptyAssignments();
    if (shares.isEmpty()) {
      return shares;
    }
    Map<PartitionId, String> owners = new TreeMap<>();
    input
        .members()
        .forEach((id, member) ->
            member.before().stream()
                .filter(partition -> input.isAssignable(member, partition))
                .forEach(partition -> owners.putIfAbsent(partition, id)));
    owners.forEach((partition, id) -> MapValues.require(shares, id).add(partition));
    if (input.isHomogeneous()) {
      assignHomogeneous(input, shares, owners);
    } else {
      assignHeterogeneous(input, shares, owners);
    }
    return shares;
  }

  private static void assignHomogeneous(
      AssignorInput input,
      Map<String, NavigableSet<PartitionId>> shares,
      Map<PartitionId, String> owners) {
    List<PartitionId> all = new ArrayList<>(input.allPartitions());
    AssignorInput.Member any = input.members().firstEntry().getValue();
    all.removeIf(partition -> !input.isAssignable(any, partition));
    int least = all.size() / shares.size();
    int more = all.size() % shares.size();
    for (NavigableSet<PartitionId> share : shares.values()) {
      boolean keepsMore = share.size() > least && more > 0;
      more -= keepsMore ? 1 : 0;
      while (share.size() > least + (keepsMore ? 1 : 0)) {
        owners.remove(share.pollLast());
      }
    }
    Deque<PartitionId> left = new ArrayDeque<>(all);
    left.removeIf(owners::containsKey);
    for (NavigableSet<PartitionId> share : shares.values()) {
      boolean getsMore = share.size() <= least && more > 0;
      more -= getsMore ? 1 : 0;
      while (share.size() < least + (getsMore ? 1 : 0)) {
        share.add(left.removeFirst());
      }
    }
  }

  // --- members with different subscriptions

  /**
   * Assigns partitions as evenly as possible when members have different subscriptions. The time is
   * proportional to the number of partitions and subscriptions, times a logarithm, so a large group
   * does not delay other groups for long.
   */
  private static void assignHeterogeneous(
      AssignorInput input,
      Map<String, NavigableSet<PartitionId>> shares,
      Map<PartitionId, String> owners) {
    Map<Uuid, List<String>> readers = new HashMap<>();
    input
        .members()
        .forEach((id, member) ->
            member
                .topics()
                .forEach(topic -> readers.computeIfAbsent(topic, _ -> new ArrayList<>()).add(id)));
    // Topics with few subscribers are assigned first, before those members are filled with
    // partitions that others could take.
    List<Uuid> topics =
        input.partitions().keySet().stream()
            .filter(readers::containsKey)
            .sorted(
                Comparator.<Uuid>comparingInt(topic -> MapValues.require(readers, topic).size())
                    .thenComparing(Comparator.naturalOrder()))
            .toList();
    Map<Uuid, List<PartitionId>> partitions = new HashMap<>();
    for (PartitionId partition : input.allPartitions()) {
      partitions.computeIfAbsent(partition.topic(), _ -> new ArrayList<>()).add(partition);
    }
    for (Uuid topic : topics) {
      Readers all = new Readers(MapValues.require(readers, topic), shares, owners);
      partitions.getOrDefault(topic, List.of()).forEach(all::assignIfUnowned);
    }
    boolean moved = true;
    for (int pass = 0; moved && pass < MAX_PASSES; pass++) {
      moved = false;
      for (Uuid topic : topics) {
        Readers all = new Readers(MapValues.require(readers, topic), shares, owners);
        for (PartitionId partition : partitions.getOrDefault(topic, List.of())) {
          moved |= all.moveToLeastLoaded(partition);
        }
      }
    }
  }

  /**
   * The subscribers of one topic, ordered by how many partitions each is assigned in total. The
   * order is valid only while no other object changes their assignments.
   */
  private static final class Readers {
    private record Load(int size, String id) {}

    private final Map<String, NavigableSet<PartitionId>> shares;
    private final Map<PartitionId, String> owners;
    private final NavigableSet<Load> loads =
        new TreeSet<>(Comparator.comparingInt(Load::size).thenComparing(Load::id));

    Readers(
        List<String> ids,
        Map<String, NavigableSet<PartitionId>> shares,
        Map<PartitionId, String> owners) {
      this.shares = shares;
      this.owners = owners;
      ids.forEach(id -> loads.add(load(id)));
    }

    private Load load(String id) {
      return new Load(MapValues.require(shares, id).size(), id);
    }

    void assignIfUnowned(PartitionId partition) {
      if (!owners.containsKey(partition)) {
        assignTo(partition, loads.first().id());
      }
    }

    private void assignTo(PartitionId partition, String id) {
      loads.remove(load(id));
      MapValues.require(shares, id).add(partition);
      loads.add(load(id));
      owners.put(partition, id);
    }

    /**
     * Moves a partition to the least loaded subscriber if its owner has at least two partitions
     * more, and returns whether it moved. Each move reduces the sum of the squared loads, so
     * balancing terminates.
     */
    boolean moveToLeastLoaded(PartitionId partition) {
      String owner = MapValues.require(owners, partition);
      Load idlest = loads.first();
      if (MapValues.require(shares, owner).size() - idlest.size() < 2) {
        return false;
      }
      loads.remove(load(owner));
      MapValues.require(shares, owner).remove(partition);
      loads.add(load(owner));
      assignTo(partition, idlest.id());
      return true;
    }
  }
}
