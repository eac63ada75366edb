package io.barnabas.balancer.plan;

import io.barnabas.balancer.plan.BalancePlan.Disk;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.TopicPartition;

/**
 * The disk usage that brokers report for their working data directories, as the input of a plan.
 *
 * @param byBroker the directories of each broker that has responded
 * @param copyBytes the bytes that new replicas of tiered partitions copy, as far as leaders have
 *     reported them
 */
public record BrokerLoads(
    Map<Integer, List<Directory>> byBroker, Map<TopicPartition, Long> copyBytes) {
  public BrokerLoads {
    byBroker = Map.copyOf(byBroker);
    copyBytes = Map.copyOf(copyBytes);
  }

  public BrokerLoads(Map<Integer, List<Directory>> byBroker) {
    this(byBroker, Map.of());
  }

  /**
   * A log directory.
   *
   * @param totalBytes of its file system; negative if that is not known
   * @param sizes the bytes of its replicas
   * @param isCordoned whether it takes no new replicas
   */
  public record Directory(
      long totalBytes, long usableBytes, Map<TopicPartition, Long> sizes, boolean isCordoned) {
    public Directory(long totalBytes, long usableBytes, Map<TopicPartition, Long> sizes) {
      this(totalBytes, usableBytes, sizes, false);
    }

    private Disk disk(Set<TopicPartition> elsewhere, List<Disk> others) {
      return new Disk(
          totalBytes - usableBytes, totalBytes, elsewhere, !isCordoned, sizes.size(), others);
    }

    private Disk disk() {
      return disk(Set.of(), List.of());
    }
  }

  /** A broker's fullest disk; empty if it has reported the size of none. */
  public Optional<Disk> disk(int broker) {
    List<Directory> all = byBroker.getOrDefault(broker, List.of());
    List<Directory> fullestFirst =
        all.stream()
            .filter(each -> each.totalBytes() > 0 && each.usableBytes() >= 0)
            .sorted(Comparator.comparingDouble(each -> -each.disk().fullness()))
            .toList();
    if (fullestFirst.isEmpty()) {
      return Optional.empty();
    }
    Set<TopicPartition> elsewhere = new HashSet<>();
    all.forEach(each -> elsewhere.addAll(each.sizes().keySet()));
    elsewhere.removeAll(fullestFirst.getFirst().sizes().keySet());
    List<Disk> others =
        fullestFirst.stream().skip(1).map(Directory::disk).filter(Disk::isOpen).toList();
    return Optional.of(fullestFirst.getFirst().disk(elsewhere, others));
  }

  /** The brokers with a disk that is to be drained, by id. */
  public Set<Integer> overfullBrokers() {
    Set<Integer> brokers = new TreeSet<>(byBroker.keySet());
    brokers.removeIf(id -> disk(id).filter(its -> Disk.isOverfull(its.fullness())).isEmpty());
    return brokers;
  }

  /** The bytes of each partition's largest replica. */
  public Map<TopicPartition, Long> sizes() {
    Map<TopicPartition, Long> sizes = new HashMap<>();
    for (List<Directory> directories : byBroker.values()) {
      directories.forEach(each -> each.sizes().forEach((id, n) -> sizes.merge(id, n, Math::max)));
    }
    return sizes;
  }
}
