package io.barnabas.balancer;

import io.barnabas.api.InternalTopic;
import io.barnabas.metadata.BalancerImage.PartitionId;
import io.barnabas.metadata.Cause;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.ManagedMove;
import io.barnabas.metadata.MetadataRecord.BrokerImage;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.TopicImage;
import io.barnabas.metadata.balance.BalancePlan;
import io.barnabas.metadata.balance.BalancePlan.Goal;
import io.barnabas.metadata.balance.BalancePlan.Status;
import io.barnabas.metadata.balance.BrokerLoads;
import io.barnabas.metadata.moves.DirectBalancer;
import io.barnabas.metadata.moves.QueuePlan;
import io.barnabas.metadata.topic.Reassignment;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/**
 * Decides what the balancer does next. Pure. Lost replicas come first, and alone. Then come the
 * other goals, of which only full disks are urgent enough while a broker is awaited.
 *
 * @param mayDrain false while disks may still hold files that the last drain has deleted
 */
record Assessment(
    ClusterImage image,
    Situation situation,
    BrokerLoads loads,
    Function<String, Optional<InternalTopic>> internalTopics,
    boolean mayDrain) {
  /**
   * The result.
   *
   * @param obstacle why something remains to be done that the plan does not do
   */
  record Verdict(QueuePlan plan, Optional<Cause> obstacle) {}

  Verdict verdict() {
    Map<TopicPartition, Long> sizes = loads.sizes();
    List<BalancePlan.Broker> brokers = brokers();
    BalancePlan healing = plan(brokers, sizes, EnumSet.of(Goal.REPLACE));
    BalancePlan plan = healing.moves().isEmpty() ? plan(brokers, sizes, otherGoals()) : healing;
    if (plan.moves().isEmpty()) {
      List<Integer> filled =
          situation.awaited().isEmpty() && canSeeAll() ? with(Status.NEW) : List.of();
      return new Verdict(new QueuePlan(new TreeMap<>(), filled), obstacle(healing));
    }
    if (situation.settings().mode() != BalancerSettings.Mode.ON) {
      return new Verdict(QueuePlan.NOTHING, Optional.of(Cause.of(Cause.Type.ONLY_PROPOSED)));
    }
    return situation.hold().isPresent()
        ? new Verdict(QueuePlan.NOTHING, situation.hold())
        : new Verdict(new QueuePlan(managed(plan), List.of()), Optional.empty());
  }

  private Set<Goal> otherGoals() {
    Set<Goal> goals =
        situation.awaited().isEmpty()
            ? EnumSet.of(Goal.REPLICATION_FACTOR, Goal.RACKS, Goal.FILL)
            : EnumSet.noneOf(Goal.class);
    if (mayDrain) {
      goals.add(Goal.DISKS);
    }
    return goals;
  }

  /** An empty plan shows that new brokers are full only if it could move all that may move. */
  private boolean canSeeAll() {
    return image.balancer().running().isEmpty()
        && image.balancer().queued().values().stream().noneMatch(ManagedMove::isRequested)
        && image.brokers().values().stream()
            .filter(BrokerImage::isActive)
            .allMatch(broker -> loads.byBroker().containsKey(broker.id()));
  }

  private Optional<Cause> obstacle(BalancePlan healing) {
    if (!healing.unplaced().isEmpty()) {
      int broker =
          with(Status.LEAVING).stream()
              .findFirst()
              .or(
                  () ->
                      situation.lostDirectories().stream()
                          .map(its -> its.broker())
                          .min(Integer::compare))
              .orElse(Cause.NO_NODE);
      return Optional.of(Cause.of(Cause.Type.NO_TARGET, broker));
    }
    Optional<Cause> awaited =
        situation
            .awaited()
            .filter(_ -> !with(Status.NEW).isEmpty())
            .map(broker -> Cause.of(Cause.Type.BROKER_AWAITED, broker));
    return loads.overfull().stream()
        .filter(_ -> mayDrain)
        .findFirst()
        .map(broker -> Cause.of(Cause.Type.NO_DISK_SPACE, broker))
        .or(() -> awaited);
  }

  private List<Integer> with(Status status) {
    return situation.brokers().keySet().stream()
        .filter(id -> situation.brokers().get(id) == status)
        .toList();
  }

  private BalancePlan plan(
      List<BalancePlan.Broker> brokers, Map<TopicPartition, Long> sizes, Set<Goal> goals) {
    boolean isHealing = goals.contains(Goal.REPLACE);
    if (isHealing && with(Status.LEAVING).isEmpty() && situation.lostDirectories().isEmpty()) {
      return BalancePlan.of(brokers, List.of(), goals, 0);
    }
    List<BalancePlan.Partition> partitions = new ArrayList<>();
    for (TopicImage topic : image.topics().values()) {
      boolean isExcluded = situation.settings().excludes(topic.name());
      int leastReplicas =
          internalTopics
              .apply(topic.name())
              .map(internal -> internal.replicationFactor().applyAsInt(image))
              .orElse(0);
      for (int number : topic.partitions().keySet()) {
        TopicPartition name = new TopicPartition(topic.name(), number);
        PartitionId id = new PartitionId(topic.id(), number);
        BalancePlan.Partition partition = partition(name, id, sizes.getOrDefault(name, 0L));
        boolean isPinned = !isHealing && image.balancer().pinned().contains(id);
        partitions.add(
            partition
                .fixed(partition.isFixed() || isExcluded || isPinned)
                .withReplicationFactor(Math.max(leastReplicas, partition.replicas().size())));
      }
    }
    return BalancePlan.of(brokers, partitions, goals, DirectBalancer.MOST_TARGETS);
  }

  /** Counts a partition that moves, or that an operator has queued, where it is going. */
  private BalancePlan.Partition partition(TopicPartition name, PartitionId id, long sizeBytes) {
    PartitionImage now = image.partition(id.topicId(), id.partition()).orElseThrow();
    Optional<ManagedMove> requested =
        Optional.ofNullable(image.balancer().queued().get(id)).filter(ManagedMove::isRequested);
    List<Integer> target = requested.map(ManagedMove::to).orElseGet(() -> Reassignment.wanted(now));
    return new BalancePlan.Partition(
        name,
        target,
        target.size(),
        sizeBytes,
        0,
        requested.map(ManagedMove::added).orElse(now.addingReplicas()),
        now.replicas().stream().filter(broker -> !target.contains(broker)).toList(),
        requested.isPresent() || now.isReassigning() || now.leader() == PartitionImage.NO_LEADER);
  }

  private List<BalancePlan.Broker> brokers() {
    Map<Integer, Set<TopicPartition>> lost = onLostDirectories();
    List<BalancePlan.Broker> brokers = new ArrayList<>();
    situation
        .brokers()
        .forEach(
            (id, status) ->
                brokers.add(
                    new BalancePlan.Broker(
                        id,
                        image.broker(id).flatMap(BrokerImage::rack),
                        status,
                        loads.disk(id),
                        lost.getOrDefault(id, Set.of()))));
    return brokers;
  }

  private Map<Integer, Set<TopicPartition>> onLostDirectories() {
    Map<Integer, Set<TopicPartition>> lost = new HashMap<>();
    for (Absences.Directory directory : situation.lostDirectories()) {
      Set<TopicPartition> its = lost.computeIfAbsent(directory.broker(), _ -> new HashSet<>());
      for (TopicImage topic : image.topics().values()) {
        topic
            .partitions()
            .forEach(
                (number, partition) -> {
                  if (partition.directoryOf(directory.broker()).equals(directory.id())) {
                    its.add(new TopicPartition(topic.name(), number));
                  }
                });
      }
    }
    return lost;
  }

  private SortedMap<PartitionId, ManagedMove> managed(BalancePlan plan) {
    ManagedMove.Pace pace = new ManagedMove.Pace(situation.settings().bytesPerSecond(), 0);
    SortedMap<PartitionId, ManagedMove> moves = new TreeMap<>();
    for (BalancePlan.Move move : plan.moves()) {
      Uuid topicId = image.topicByName(move.id().topic()).orElseThrow().id();
      moves.put(
          new PartitionId(topicId, move.id().partition()),
          new ManagedMove(
              move.from(),
              move.to(),
              cause(move),
              moves.size(),
              move.bytes(),
              pace,
              ManagedMove.QUEUED));
    }
    return moves;
  }

  private Cause cause(BalancePlan.Move move) {
    Cause.Type type =
        switch (move.goal()) {
          case REPLACE ->
              situation.brokers().get(move.broker()) == Status.LEAVING
                  ? Cause.Type.BROKER_LOST
                  : Cause.Type.DISK_LOST;
          case REPLICATION_FACTOR -> Cause.Type.TOO_FEW_REPLICAS;
          case RACKS -> Cause.Type.RACK_SPREAD;
          case DISKS -> Cause.Type.DISK_USAGE;
          case FILL -> Cause.Type.BROKER_FILL;
          case REPLICAS, LEADERS, TRAFFIC ->
              throw new IllegalStateException("Only operators ask for " + move.goal());
        };
    return Cause.of(type, move.broker());
  }
}
