package io.barnabas.balancer.control;

import io.barnabas.balancer.moves.ApplyBalancerRequest;
import io.barnabas.balancer.moves.QueuePlan;
import io.barnabas.balancer.plan.BalancePlan;
import io.barnabas.balancer.plan.BalancePlan.Goal;
import io.barnabas.balancer.plan.BalancePlan.Status;
import io.barnabas.balancer.plan.BrokerLoads;
import io.barnabas.control.ControlDeclarations;
import io.barnabas.metadata.BalancerImage.Mark;
import io.barnabas.metadata.BalancerImage.PartitionId;
import io.barnabas.metadata.Cause;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.ManagedMove;
import io.barnabas.metadata.MetadataRecord.BrokerImage;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.TopicImage;
import io.barnabas.metadata.topic.Reassignment;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/**
 * Chooses the balancer's next plan, without side effects. It pursues one goal at a time, so that no
 * move has to be undone for a more urgent one. While an absent broker may still return, it only
 * replaces lost replicas and drains full disks. Restoring pinned placements, spreading over racks
 * and filling new brokers also wait until the cluster has settled.
 *
 * @param leastReplicas the minimum number of replicas that a topic should have
 * @param mayDrain false while disks may still hold files that the last drain has deleted
 */
public record PlanSelector(
    ClusterImage image,
    PlanningConditions conditions,
    BrokerLoads loads,
    ToIntFunction<String> leastReplicas,
    boolean mayDrain) {
  /**
   * The maximum number of moves in a plan, chosen so that they use at most an eighth of the
   * partitions' heap share.
   */
  private static final int MAX_MOVES =
      Math.clamp(
          ControlDeclarations.PARTITIONS.bytes() / 8 / ManagedMove.HEAP_BYTES,
          1,
          ApplyBalancerRequest.MAX_TARGETS);

  /**
   * The approximate number of partitions that a forecast plans at a time. It is limited because any
   * client can request a forecast.
   */
  private static final int FORECAST_PARTITIONS = 5_000;

  /**
   * The plan that the balancer should queue next.
   *
   * @param obstacle the reason why some necessary work is not in the plan, if any
   */
  record Verdict(QueuePlan plan, Optional<Cause> obstacle) {}

  Verdict verdict() {
    Map<TopicPartition, Long> sizes = loads.sizes();
    List<Set<Goal>> stages = goalStages();
    boolean isUnplaced = false;
    for (Set<Goal> goals : stages) {
      BalancePlan plan = plan(image.topics().values(), brokers(goals, Set.of()), sizes, goals);
      if (goals.contains(Goal.REPLACE)
          && plan.moves().isEmpty()
          && !conditions.silent().isEmpty()) {
        // A replica on a disk of unknown size is better than none.
        plan = plan(image.topics().values(), brokers(goals, conditions.silent()), sizes, goals);
      }
      if (!plan.moves().isEmpty()) {
        return verdictFor(plan);
      }
      isUnplaced |= goals.contains(Goal.REPLACE) && !plan.unplaced().isEmpty();
    }
    List<Integer> filled =
        stages.contains(Set.of(Goal.LEADERS)) ? brokersWithStatus(Status.NEW) : List.of();
    return new Verdict(
        new QueuePlan(new TreeMap<>(), filled), obstacle(isUnplaced).or(() -> lackOfSpace(stages)));
  }

  /** The new brokers to which a fill would give more replicas if their disks had space. */
  List<Integer> lackingSpaceForFill() {
    Set<Goal> goals = Set.of(Goal.FILL);
    List<BalancePlan.Broker> withSpace =
        brokers(goals, Set.of()).stream()
            .map(it ->
                new BalancePlan.Broker(
                    it.id(), it.rack(), it.status(), Optional.empty(), it.lost()))
            .toList();
    return plan(image.topics().values(), withSpace, loads.sizes(), goals).moves().stream()
        .flatMap(move -> move.added().stream())
        .distinct()
        .sorted()
        .toList();
  }

  /**
   * Returns plans for one goal, each for a subset of the topics. The stream computes them lazily.
   */
  public Stream<BalancePlan> forecast(Goal goal) {
    List<List<TopicImage>> parts = new ArrayList<>();
    int partitions = FORECAST_PARTITIONS;
    for (TopicImage topic : image.topics().values()) {
      if (partitions >= FORECAST_PARTITIONS) {
        parts.add(new ArrayList<>());
        partitions = 0;
      }
      parts.getLast().add(topic);
      partitions += topic.partitions().size();
    }
    List<BalancePlan.Broker> brokers = brokers(Set.of(goal), Set.of());
    return parts.stream().map(topics -> plan(topics, brokers, loads.sizes(), Set.of(goal)));
  }

  public boolean wouldMove(Goal goal) {
    return forecast(goal).anyMatch(plan -> !plan.moves().isEmpty());
  }

  /**
   * Returns whether the replacement of lost replicas has moved any partition away from the brokers
   * to which an operator pinned it.
   */
  public boolean hasPartitionsAwayFromPins() {
    return image.balancer().pinned().values().stream().anyMatch(replicas -> !replicas.isEmpty());
  }

  /**
   * Returns the sets of goals that may be pursued now, in order of priority. A set is used only if
   * the earlier ones produce no moves.
   */
  private List<Set<Goal>> goalStages() {
    List<Set<Goal>> stages = new ArrayList<>();
    boolean isCalm = conditions.awaited().isEmpty();
    if (!brokersWithStatus(Status.LEAVING).isEmpty() || !conditions.lostDirectories().isEmpty()) {
      stages.add(Set.of(Goal.REPLACE));
    }
    boolean isStill = isCalm && conditions.isStill();
    if (isCalm) {
      stages.add(
          isStill ? Set.of(Goal.REPLICATION_FACTOR, Goal.RACKS) : Set.of(Goal.REPLICATION_FACTOR));
    }
    if (isStill && hasPartitionsAwayFromPins()) {
      stages.add(Set.of(Goal.PINS));
    }
    if (!loads.overfullBrokers().isEmpty()) {
      if (!mayDrain) {
        return stages;
      }
      stages.add(Set.of(Goal.DISKS));
    }
    if (isStill && !brokersWithStatus(Status.NEW).isEmpty() && knowsAllNewBrokers()) {
      stages.add(Set.of(Goal.FILL));
      if (hasNoRunningMoves()) {
        stages.add(Set.of(Goal.LEADERS));
      }
    }
    return stages;
  }

  /**
   * Returns whether a fill can be planned for all new brokers together: every active broker has
   * reported its disks, and no new broker has done so only at the latest check.
   */
  private boolean knowsAllNewBrokers() {
    List<Integer> others = brokersWithStatus(Status.ACTIVE);
    return image.balancer().nodesMarked(Mark.Kind.FILLING).stream().noneMatch(others::contains)
        && image.brokers().values().stream()
            .filter(BrokerImage::isActive)
            .allMatch(broker -> loads.byBroker().containsKey(broker.id()));
  }

  /**
   * Returns whether no move is running. A move of a partition without a leader does not count,
   * because it may wait forever.
   */
  private boolean hasNoRunningMoves() {
    return image.balancer().running().keySet().stream()
        .map(id -> image.partition(id.topicId(), id.partition()).orElseThrow())
        .allMatch(partition -> partition.leader() == PartitionImage.NO_LEADER);
  }

  private Verdict verdictFor(BalancePlan plan) {
    if (conditions.settings().mode() != BalancerSettings.Mode.ON) {
      return new Verdict(QueuePlan.NOTHING, Optional.of(Cause.of(Cause.Type.ONLY_PROPOSED)));
    }
    return conditions.hold().isPresent()
        ? new Verdict(QueuePlan.NOTHING, conditions.hold())
        : new Verdict(new QueuePlan(toManagedMoves(plan), List.of()), Optional.empty());
  }

  private Optional<Cause> obstacle(boolean isUnplaced) {
    if (isUnplaced) {
      int broker =
          brokersWithStatus(Status.LEAVING).stream()
              .findFirst()
              .or(() ->
                  conditions.lostDirectories().stream()
                      .map(its -> its.broker())
                      .min(Integer::compare))
              .orElse(Cause.NO_NODE);
      return Optional.of(Cause.of(Cause.Type.NO_TARGET, broker));
    }
    Optional<Cause> awaited =
        conditions
            .awaited()
            .filter(_ -> !brokersWithStatus(Status.NEW).isEmpty())
            .map(broker -> Cause.of(Cause.Type.BROKER_AWAITED, broker));
    return loads.overfullBrokers().stream()
        .filter(_ -> mayDrain)
        .findFirst()
        .map(broker -> Cause.of(Cause.Type.NO_DISK_SPACE, broker))
        .or(() -> awaited);
  }

  /**
   * Returns the cause NO_DISK_SPACE if only a lack of disk space prevents spreading replicas over
   * racks or returning partitions to their pinned brokers.
   */
  private Optional<Cause> lackOfSpace(List<Set<Goal>> stages) {
    PlanSelector withSpace =
        new PlanSelector(image, conditions, new BrokerLoads(Map.of()), leastReplicas, false);
    return stages.stream()
        .flatMap(Set::stream)
        .filter(goal -> goal == Goal.RACKS || goal == Goal.PINS)
        .filter(withSpace::wouldMove)
        .findFirst()
        .map(_ -> Cause.of(Cause.Type.NO_DISK_SPACE));
  }

  public List<Integer> brokersWithStatus(Status status) {
    return conditions.brokers().keySet().stream()
        .filter(id -> conditions.brokers().get(id) == status)
        .toList();
  }

  private BalancePlan plan(
      Collection<TopicImage> topics,
      List<BalancePlan.Broker> brokers,
      Map<TopicPartition, Long> sizes,
      Set<Goal> goals) {
    boolean isHealing = goals.contains(Goal.REPLACE);
    List<BalancePlan.Partition> partitions = new ArrayList<>();
    Map<TopicPartition, List<Integer>> pins = new HashMap<>();
    for (TopicImage topic : topics) {
      boolean isExcluded = conditions.settings().excludes(topic.name());
      int least = leastReplicas.applyAsInt(topic.name());
      for (int number : topic.partitions().keySet()) {
        TopicPartition name = new TopicPartition(topic.name(), number);
        PartitionId id = new PartitionId(topic.id(), number);
        BalancePlan.Partition partition =
            partition(name, id, sizes.getOrDefault(name, 0L), isHealing);
        List<Integer> pin = image.balancer().pinned().get(id);
        if (pin != null && goals.contains(Goal.PINS)) {
          pins.put(name, pin);
        }
        boolean isPinned = pin != null && !isHealing && !goals.contains(Goal.PINS);
        partitions.add(
            partition
                .withCopyBytes(loads.copyBytes())
                .fixed(partition.isFixed() || isExcluded || isPinned)
                .withReplicationFactor(Math.max(least, partition.replicas().size())));
      }
    }
    return BalancePlan.of(brokers, partitions, pins, goals, MAX_MOVES);
  }

  /**
   * Builds the planner's input for a partition. One that is moving, or has a move queued by an
   * operator, is counted at its target replicas.
   */
  private BalancePlan.Partition partition(
      TopicPartition name, PartitionId id, long sizeBytes, boolean isHealing) {
    PartitionImage now = image.partition(id.topicId(), id.partition()).orElseThrow();
    Optional<ManagedMove> requested =
        Optional.ofNullable(image.balancer().queued().get(id)).filter(ManagedMove::isRequested);
    List<Integer> target =
        requested.map(ManagedMove::to).orElseGet(() -> Reassignment.targetReplicas(now));
    // A move that has made its copies, and still runs, waits for a replica that may be lost.
    boolean isStuck =
        isHealing
            && image.balancer().running().containsKey(id)
            && now.isr().containsAll(now.addingReplicas());
    return new BalancePlan.Partition(
        name,
        target,
        target.size(),
        sizeBytes,
        0,
        requested.map(ManagedMove::added).orElse(now.addingReplicas()),
        now.replicas().stream().filter(broker -> !target.contains(broker)).toList(),
        requested.isPresent()
            || (now.isReassigning() && !isStuck)
            || now.leader() == PartitionImage.NO_LEADER);
  }

  /**
   * Builds the planner's input for all brokers, for one set of goals.
   *
   * @param trusted the brokers that may get replicas although they have not reported their disks
   */
  private List<BalancePlan.Broker> brokers(Set<Goal> goals, Set<Integer> trusted) {
    Map<Integer, Set<TopicPartition>> lost = partitionsOnLostDirectories();
    List<BalancePlan.Broker> brokers = new ArrayList<>();
    conditions
        .brokers()
        .forEach((id, status) ->
            brokers.add(
                new BalancePlan.Broker(
                    id,
                    image.broker(id).flatMap(BrokerImage::rack),
                    statusFor(goals, id, trusted.contains(id) ? Status.ACTIVE : status),
                    loads.disk(id),
                    lost.getOrDefault(id, Set.of()))));
    return brokers;
  }

  /**
   * Returns the status with which a broker is planned for these goals. A replica that must be
   * placed may go to any disk that is not quite full, but not to a broker that has declared itself
   * full: that move would be dropped and then planned again forever.
   */
  private Status statusFor(Set<Goal> goals, int id, Status status) {
    boolean mustPlace = goals.contains(Goal.REPLACE) || goals.contains(Goal.REPLICATION_FACTOR);
    boolean isFull =
        image
            .broker(id)
            .filter(broker -> !broker.hasSpaceIn(PartitionImage.UNASSIGNED))
            .isPresent();
    if (mustPlace && isFull && status != Status.LEAVING) {
      return Status.AWAY;
    }
    // The broker counts as new even before its fill can begin, since the fill would bring back what
    // it loses now.
    boolean isToBeFilled = status == Status.ACTIVE && image.balancer().has(Mark.Kind.FILLING, id);
    return isToBeFilled && (goals.contains(Goal.RACKS) || goals.contains(Goal.DISKS))
        ? Status.NEW
        : status;
  }

  private Map<Integer, Set<TopicPartition>> partitionsOnLostDirectories() {
    Map<Integer, Set<TopicPartition>> lost = new HashMap<>();
    for (AbsenceTracker.Directory directory : conditions.lostDirectories()) {
      Set<TopicPartition> its = lost.computeIfAbsent(directory.broker(), _ -> new HashSet<>());
      for (TopicImage topic : image.topics().values()) {
        topic
            .partitions()
            .forEach((number, partition) -> {
              if (partition.directoryOf(directory.broker()).equals(directory.id())) {
                its.add(new TopicPartition(topic.name(), number));
              }
            });
      }
    }
    return lost;
  }

  private SortedMap<PartitionId, ManagedMove> toManagedMoves(BalancePlan plan) {
    ManagedMove.Pace pace = new ManagedMove.Pace(conditions.settings().bytesPerSecond(), 0);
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
              conditions.brokers().get(move.broker()) == Status.LEAVING
                  ? Cause.Type.BROKER_LOST
                  : Cause.Type.DISK_LOST;
          case REPLICATION_FACTOR -> Cause.Type.TOO_FEW_REPLICAS;
          case PINS -> Cause.Type.PIN_RESTORED;
          case RACKS -> Cause.Type.RACK_SPREAD;
          case DISKS -> Cause.Type.DISK_USAGE;
          case FILL, LEADERS -> Cause.Type.BROKER_FILL;
          case REPLICAS, TRAFFIC ->
              throw new IllegalStateException("Only operators ask for " + move.goal());
        };
    return Cause.of(type, move.broker());
  }
}
