package io.barnabas.admin.balance;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;

/**
 * Sets and removes the replication throttle of moving partitions, through the same settings that
 * Kafka's tools use.
 */
final class Throttle {
  static final List<String> RATES =
      List.of("leader.replication.throttled.rate", "follower.replication.throttled.rate");
  private static final String SENDERS = "leader.replication.throttled.replicas";
  private static final String RECEIVERS = "follower.replication.throttled.replicas";

  private final ReassignmentClient cluster;
  private final long bytesPerSecond;
  private final Set<Integer> brokers = new TreeSet<>();
  private final Set<String> topics = new TreeSet<>();

  /**
   * Creates a throttle without setting anything in the cluster yet.
   *
   * @param bytesPerSecond the limit for each broker; 0 for no limit
   */
  Throttle(ReassignmentClient cluster, long bytesPerSecond) {
    this.cluster = cluster;
    this.bytesPerSecond = bytesPerSecond;
  }

  /**
   * The brokers that take part in copying a partition.
   *
   * @param senders the brokers that already have a replica
   * @param receivers the brokers that get a new replica
   */
  record Copying(TopicPartition id, List<Integer> senders, List<Integer> receivers) {
    Copying {
      senders = List.copyOf(senders);
      receivers = List.copyOf(receivers);
    }

    List<Integer> brokers() {
      return Stream.concat(senders.stream(), receivers.stream()).toList();
    }
  }

  /**
   * Throttles these copies, by setting the throttled replicas of their topics and the rates of
   * their brokers. Does nothing if there is no limit.
   */
  void add(Collection<Copying> copies) {
    if (bytesPerSecond == 0) {
      return;
    }
    List<Copying> growing = copies.stream().filter(it -> !it.receivers().isEmpty()).toList();
    Map<ConfigResource, Collection<AlterConfigOp>> changes = new HashMap<>();
    growing.stream()
        .collect(Collectors.groupingBy(it -> it.id().topic()))
        .forEach((name, its) ->
            changes.put(
                topic(name),
                List.of(
                    append(SENDERS, its, Copying::senders),
                    append(RECEIVERS, its, Copying::receivers))));
    growing.forEach(copying -> topics.add(copying.id().topic()));
    for (int id : unfenced(growing.stream().flatMap(it -> it.brokers().stream()).toList())) {
      changes.put(broker(id), setRateOps());
      brokers.add(id);
    }
    alter(changes);
  }

  /** Returns the brokers that may have a rate which this throttle is to remove. */
  List<Integer> brokers() {
    return List.copyOf(brokers);
  }

  private List<Integer> unfenced(Collection<Integer> ids) {
    return ids.isEmpty()
        ? List.of()
        : cluster.unfencedBrokers().stream().filter(ids::contains).toList();
  }

  private void trackForRemoval(Copying copying) {
    topics.add(copying.id().topic());
    brokers.addAll(copying.brokers());
  }

  /**
   * Returns one APPEND operation with the {@code partition:broker} entries of all copies, because a
   * request may name a setting only once.
   */
  private static AlterConfigOp append(
      String setting, List<Copying> copies, Function<Copying, List<Integer>> replicas) {
    String entries =
        copies.stream()
            .flatMap(it -> replicas.apply(it).stream().map(id -> it.id().partition() + ":" + id))
            .collect(Collectors.joining(","));
    return op(setting, entries, AlterConfigOp.OpType.APPEND);
  }

  private Collection<AlterConfigOp> setRateOps() {
    return RATES.stream()
        .map(rate -> op(rate, Long.toString(bytesPerSecond), AlterConfigOp.OpType.SET))
        .toList();
  }

  /**
   * Removes the limits that this throttle has set, and the limits that another run has set for the
   * given copies.
   *
   * @return the brokers whose rates could not be removed, because they are fenced
   */
  List<Integer> remove(Collection<Copying> ofOthers) {
    ofOthers.forEach(this::trackForRemoval);
    Map<ConfigResource, Collection<AlterConfigOp>> changes = new HashMap<>();
    topics.forEach(name -> changes.put(topic(name), deleteOps(List.of(SENDERS, RECEIVERS))));
    List<Integer> unfenced = unfenced(brokers);
    unfenced.forEach(id -> changes.put(broker(id), deleteOps(RATES)));
    alter(changes);
    return brokers.stream().filter(id -> !unfenced.contains(id)).toList();
  }

  private static Collection<AlterConfigOp> deleteOps(List<String> settings) {
    return settings.stream().map(name -> op(name, "", AlterConfigOp.OpType.DELETE)).toList();
  }

  private static AlterConfigOp op(String setting, String value, AlterConfigOp.OpType type) {
    return new AlterConfigOp(new ConfigEntry(setting, value), type);
  }

  private void alter(Map<ConfigResource, Collection<AlterConfigOp>> changes) {
    if (!changes.isEmpty()) {
      cluster.alter(changes);
    }
  }

  private static ConfigResource topic(String name) {
    return new ConfigResource(ConfigResource.Type.TOPIC, name);
  }

  private static ConfigResource broker(int id) {
    return new ConfigResource(ConfigResource.Type.BROKER, Integer.toString(id));
  }
}
