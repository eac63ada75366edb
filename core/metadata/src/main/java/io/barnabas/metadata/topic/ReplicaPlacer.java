package io.barnabas.metadata.topic;

import io.barnabas.metadata.MetadataRecord.BrokerImage;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.errors.InvalidReplicationFactorException;

/**
 * Chooses the brokers of new partitions. Leaders are assigned round robin. The replicas of one
 * partition are spread over as many racks as possible, and no rack gets two more of them than
 * another that still has a free broker. Brokers without a rack count as one rack. In each round the
 * followers shift by one broker, so that many brokers share the leaderships of a broker that fails.
 *
 * <p>Brokers whose data directories are all cordoned get nothing. Brokers that are fenced, are
 * stopping or have a hung disk lead nothing, and get replicas only if there are too few others.
 */
public final class ReplicaPlacer {
  /**
   * The active brokers that can take replicas, alternating between racks so that neighbours are in
   * different racks.
   */
  private final List<BrokerImage> ring;

  /** The inactive brokers, which get replicas only if there are too few active ones. */
  private final List<BrokerImage> spare;

  public ReplicaPlacer(Collection<BrokerImage> brokers) {
    ring =
        ring(
            brokers.stream()
                .filter(broker -> broker.isActive() && broker.hasUncordonedDirectory())
                .toList());
    spare =
        ring(
            brokers.stream()
                .filter(broker -> !broker.isActive() && broker.hasUncordonedDirectory())
                .toList());
  }

  private static List<BrokerImage> ring(Collection<BrokerImage> brokers) {
    Map<String, List<BrokerImage>> racks = new TreeMap<>();
    brokers.stream()
        .sorted(Comparator.comparingInt(BrokerImage::id))
        .forEach(broker -> racks.computeIfAbsent(rack(broker), r -> new ArrayList<>()).add(broker));
    List<BrokerImage> ring = new ArrayList<>();
    for (int depth = 0; ring.size() < brokers.size(); depth++) {
      for (List<BrokerImage> rack : racks.values()) {
        if (depth < rack.size()) {
          ring.add(rack.get(depth));
        }
      }
    }
    return ring;
  }

  private static String rack(BrokerImage broker) {
    return broker.rack().orElse("");
  }

  /**
   * Returns a broker's index in the round-robin order of active brokers, or 0 if it is not among
   * them.
   */
  int ringIndexOf(int brokerId) {
    for (int place = 0; place < ring.size(); place++) {
      if (ring.get(place).id() == brokerId) {
        return place;
      }
    }
    return 0;
  }

  /**
   * Returns the brokers for each of some new partitions, with the preferred leader first.
   *
   * @param firstPlace the round-robin index of the first partition's leader, taken modulo the
   *     number of brokers
   * @param firstPartition the number of the first partition
   * @throws InvalidReplicationFactorException if there are fewer brokers than replicas, or none is
   *     active
   */
  public List<List<Integer>> place(
      int firstPlace, int firstPartition, int partitions, int replicationFactor) {
    if (ring.isEmpty()) {
      throw new InvalidReplicationFactorException(
          ("Unable to replicate the partition %s time(s): All brokers are currently fenced, or have"
                  + " all their log directories cordoned.")
              .formatted(replicationFactor));
    }
    int usable = ring.size() + spare.size();
    if (replicationFactor > usable) {
      throw new InvalidReplicationFactorException(
          ("Unable to replicate the partition %s time(s): The target replication factor of %s"
                  + " cannot be reached because only %s broker(s) are registered or some brokers"
                  + " have all their log directories cordoned.")
              .formatted(replicationFactor, replicationFactor, usable));
    }
    List<List<Integer>> placed = new ArrayList<>(partitions);
    for (int i = 0; i < partitions; i++) {
      int leader = Math.floorMod((long) firstPlace + i, ring.size());
      int active = Math.min(replicationFactor, ring.size());
      List<Integer> replicas = replicas(leader, (firstPartition + i) / ring.size(), active);
      for (int more = 0; active + more < replicationFactor; more++) {
        replicas.add(spare.get((leader + more) % spare.size()).id());
      }
      placed.add(replicas);
    }
    return placed;
  }

  private List<Integer> replicas(int leader, int round, int count) {
    Map<String, Integer> inRack = new HashMap<>();
    List<Integer> chosen = new ArrayList<>(count);
    choose(ring.get(leader), chosen, inRack);
    while (chosen.size() < count) {
      choose(nextFollower(leader, round, chosen, inRack), chosen, inRack);
    }
    return chosen;
  }

  private static void choose(
      BrokerImage broker, List<Integer> chosen, Map<String, Integer> inRack) {
    chosen.add(broker.id());
    inRack.merge(rack(broker), 1, Integer::sum);
  }

  /**
   * Returns the next follower for a partition: the first unused broker after the leader, in
   * round-robin order, whose rack has the fewest replicas of the partition.
   */
  private BrokerImage nextFollower(
      int leader, int round, List<Integer> chosen, Map<String, Integer> inRack) {
    int others = ring.size() - 1;
    BrokerImage best = null;
    int fewest = Integer.MAX_VALUE;
    for (int step = 0; step < others; step++) {
      BrokerImage candidate = ring.get((leader + 1 + (round + step) % others) % ring.size());
      int count = inRack.getOrDefault(rack(candidate), 0);
      if (count < fewest && !chosen.contains(candidate.id())) {
        best = candidate;
        fewest = count;
      }
    }
    if (best == null) {
      throw new IllegalStateException("No broker is left of " + ring.size());
    }
    return best;
  }
}
