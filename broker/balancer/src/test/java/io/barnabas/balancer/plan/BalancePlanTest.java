package io.barnabas.balancer.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.balancer.plan.BalancePlan.Broker;
import io.barnabas.balancer.plan.BalancePlan.Disk;
import io.barnabas.balancer.plan.BalancePlan.Goal;
import io.barnabas.balancer.plan.BalancePlan.Load;
import io.barnabas.balancer.plan.BalancePlan.Move;
import io.barnabas.balancer.plan.BalancePlan.Partition;
import io.barnabas.balancer.plan.BalancePlan.Status;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class BalancePlanTest {
  private static final int NO_LIMIT = 10_000;

  private static Broker broker(int id, String rack) {
    return new Broker(
        id,
        rack.isEmpty() ? Optional.empty() : Optional.of(rack),
        Status.ACTIVE,
        Optional.empty(),
        Set.of());
  }

  private static List<Broker> brokers(int count) {
    return IntStream.rangeClosed(1, count).mapToObj(id -> broker(id, "")).toList();
  }

  private static Partition partition(String topic, int number, Integer... replicas) {
    return Partition.settled(new TopicPartition(topic, number), List.of(replicas), 0);
  }

  private static BalancePlan plan(List<Broker> brokers, List<Partition> partitions, int most) {
    return BalancePlan.of(brokers, partitions, EnumSet.allOf(Goal.class), most);
  }

  /** Partitions after a plan. */
  private static List<Partition> made(List<Partition> before, BalancePlan plan) {
    Map<TopicPartition, List<Integer>> changed =
        plan.moves().stream().collect(Collectors.toMap(Move::id, Move::to));
    return before.stream()
        .map(p ->
            Partition.settled(p.id(), changed.getOrDefault(p.id(), p.replicas()), p.sizeBytes())
                .fixed(p.isFixed()))
        .toList();
  }

  private static int spread(List<Load> loads, ToIntFunction<Load> amount) {
    return loads.stream().mapToInt(amount).max().orElse(0)
        - loads.stream().mapToInt(amount).min().orElse(0);
  }

  @Test
  void aNewBrokerGetsItsShare() {
    List<Partition> partitions = new ArrayList<>();
    for (int i = 0; i < 12; i++) {
      int first = i % 3 + 1;
      partitions.add(partition("t", i, first, first % 3 + 1));
    }
    BalancePlan plan = plan(brokers(4), partitions, NO_LIMIT);
    assertThat(plan.isWhole()).isTrue();
    assertThat(plan.before()).extracting(Load::replicas).containsExactly(8, 8, 8, 0);
    assertThat(plan.after()).extracting(Load::replicas).containsExactly(6, 6, 6, 6);
    assertThat(plan.after()).extracting(Load::leaders).containsExactly(3, 3, 3, 3);
    assertThat(plan.moves().stream().mapToInt(move -> move.added().size()).sum())
        .as("replicas that are copied: no more than the new broker's share")
        .isEqualTo(6);
    assertThat(plan.moves().getFirst().reasons())
        .contains("broker 1 has 8 replicas of t, broker 4 has 0");
  }

  private static List<Partition> onThree(String topic, int count, long bytes) {
    return IntStream.range(0, count)
        .mapToObj(i ->
            Partition.settled(
                new TopicPartition(topic, i),
                List.of(i % 3 + 1, (i + 1) % 3 + 1, (i + 2) % 3 + 1),
                bytes * (i + 1)))
        .toList();
  }

  private static Broker filled(int id, long percent, TopicPartition... elsewhere) {
    Disk disk = new Disk(percent, 100, Set.of(elsewhere));
    return new Broker(id, Optional.empty(), Status.ACTIVE, Optional.of(disk), Set.of());
  }

  private static Partition sized(int number, long bytes, Integer... replicas) {
    return Partition.settled(new TopicPartition("t", number), List.of(replicas), bytes);
  }

  @Test
  void aNewBrokerGetsItsShareOfEachTopicAndTheSmallestPartitions() {
    List<Partition> partitions = new ArrayList<>(onThree("__consumer_offsets", 50, 0));
    partitions.addAll(onThree("orders", 12, 1_000));
    BalancePlan plan = plan(brokers(4), partitions, NO_LIMIT);
    List<Partition> orders = made(partitions, plan).subList(50, 62);
    assertThat(orders).filteredOn(each -> each.replicas().getFirst() == 4).hasSize(3);
    assertThat(orders)
        .filteredOn(each -> each.replicas().contains(4))
        .extracting(each -> each.id().partition())
        .containsExactly(0, 1, 2, 3, 4, 5, 6, 7, 8);
  }

  @Test
  void aFillMovesReplicasOnlyToNewBrokers() {
    List<Partition> partitions = IntStream.range(0, 9).mapToObj(i -> sized(i, 1, 1, 2)).toList();
    List<Broker> brokers = List.of(broker(1, ""), broker(2, ""), broker(3, "").with(Status.NEW));
    assertThat(BalancePlan.of(brokers, partitions, Set.of(Goal.FILL), NO_LIMIT).moves())
        .isNotEmpty()
        .allSatisfy(move -> assertThat(move.added()).containsExactly(3));
    assertThat(BalancePlan.of(brokers(3), partitions, Set.of(Goal.FILL), NO_LIMIT).moves())
        .isEmpty();
  }

  @ParameterizedTest(name = "{2}")
  @CsvSource({
    "100, 0, a drain is due",
    "1, 3, other files fill the disk",
    "0, 3, empty partitions"
  })
  void aNewBrokerKeepsPartitionsWhoseLastOldCopyAwaitsADrain(int sizeBytes, int moves, String why) {
    List<Partition> partitions =
        IntStream.range(0, 6).mapToObj(i -> sized(i, sizeBytes, 1, 2)).toList();
    Optional<Disk> overfull = Optional.of(new Disk(850, 1_000, Set.of()));
    List<Broker> brokers =
        List.of(
            new Broker(1, Optional.empty(), Status.ACTIVE, overfull, Set.of()),
            broker(2, "").with(Status.NEW),
            broker(3, "").with(Status.NEW),
            broker(4, "").with(Status.NEW));
    assertThat(BalancePlan.of(brokers, partitions, Set.of(Goal.FILL), NO_LIMIT).moves())
        .as(why)
        .hasSize(moves);
  }

  @Test
  void aFullDiskIsDrainedToSeventyPercentAndNoFurther() {
    List<Partition> partitions =
        List.of(sized(0, 50, 1), sized(1, 12, 1), sized(2, 4, 1), sized(3, 4, 1), sized(4, 15, 1));
    List<Broker> brokers = List.of(filled(1, 85, new TopicPartition("t", 4)), filled(2, 10));
    assertThat(BalancePlan.of(brokers, partitions, Set.of(Goal.DISKS), NO_LIMIT).moves())
        .extracting(Move::bytes)
        .containsExactly(12L, 4L);
    assertThat(
            BalancePlan.of(
                    List.of(filled(1, 80), filled(2, 10)), partitions, Set.of(Goal.DISKS), NO_LIMIT)
                .moves())
        .isEmpty();
  }

  @Test
  void aDrainLeavesAReplicaInItsRackWhileAnotherRackHasMore() {
    Disk full = new Disk(90, 100, Set.of());
    Broker drained = new Broker(3, Optional.of("b"), Status.ACTIVE, Optional.of(full), Set.of());
    List<Broker> brokers = List.of(broker(1, "a"), broker(2, "a"), drained, broker(4, "c"));
    List<Partition> partitions = List.of(sized(0, 10, 1, 2, 3), sized(1, 10, 1, 3));
    assertThat(BalancePlan.of(brokers, partitions, Set.of(Goal.DISKS), NO_LIMIT).moves())
        .extracting(Move::to)
        .containsExactly(List.of(1, 4));
  }

  @Test
  void movesInFlightCountOnBothDisks() {
    Partition moving =
        new Partition(
            new TopicPartition("t", 9), List.of(2), 1, 20, 0, List.of(2), List.of(1), true);
    List<Partition> partitions = List.of(moving, sized(0, 20, 1), sized(1, 20, 3));
    List<Broker> brokers = List.of(filled(1, 90), filled(2, 40), filled(3, 90));
    assertThat(BalancePlan.of(brokers, partitions, Set.of(Goal.DISKS), NO_LIMIT).moves())
        .as("broker 1 is relieved already, and broker 2 will have no space")
        .isEmpty();
  }

  @Test
  void evennessFillsNoDiskBeyondSeventyPercentUnlessAllAreThatFull() {
    List<Partition> partitions = IntStream.range(0, 4).mapToObj(i -> sized(i, 2, 1)).toList();
    assertThat(plan(List.of(filled(1, 30), filled(2, 69)), partitions, NO_LIMIT).moves()).isEmpty();
    assertThat(plan(List.of(filled(1, 85), filled(2, 85)), partitions, NO_LIMIT).moves())
        .hasSize(2);
  }

  @Test
  void aReplicaOnALostDiskGoesToAnotherBrokerOrIsNamed() {
    TopicPartition lost = new TopicPartition("t", 0);
    Broker damaged = new Broker(1, Optional.empty(), Status.ACTIVE, Optional.empty(), Set.of(lost));
    List<Partition> partitions = List.of(sized(0, 1, 1, 2), sized(1, 1, 1, 2));
    Set<Goal> goals = Set.of(Goal.REPLACE);
    assertThat(
            BalancePlan.of(
                    List.of(damaged, broker(2, ""), broker(3, "")), partitions, goals, NO_LIMIT)
                .moves())
        .extracting(Move::to)
        .containsExactly(List.of(3, 2));
    assertThat(
            BalancePlan.of(List.of(damaged, broker(2, "")), partitions, goals, NO_LIMIT).unplaced())
        .containsExactly(lost);
  }

  @Test
  void busyLeadersAreSwappedForIdleOnes() {
    List<Partition> partitions =
        List.of(
            sized(0, 1, 1, 2).withTraffic(50 << 20),
            sized(1, 1, 1, 2).withTraffic(40 << 20),
            sized(2, 1, 2, 1),
            sized(3, 1, 2, 1));
    BalancePlan plan = plan(brokers(2), partitions, NO_LIMIT);
    assertThat(plan.moves()).extracting(move -> move.id().partition()).containsExactly(0, 2);
    assertThat(plan.moves()).extracting(Move::goal).containsOnly(Goal.TRAFFIC);
    assertThat(plan.after()).isEqualTo(plan.before());
  }

  @Test
  void aBalancedClusterGetsNoMoves() {
    List<Partition> partitions =
        List.of(partition("t", 0, 1, 2), partition("t", 1, 2, 3), partition("u", 0, 3, 1));
    BalancePlan plan = plan(brokers(3), partitions, NO_LIMIT);
    assertThat(plan.moves()).isEmpty();
    assertThat(plan.isWhole()).isTrue();
    assertThat(plan.after()).isEqualTo(plan.before());
  }

  @Test
  void leadersAreEvenedOutWithoutCopying() {
    List<Partition> partitions =
        List.of(
            partition("t", 0, 1, 2),
            partition("t", 1, 1, 2),
            partition("t", 2, 2, 3),
            partition("t", 3, 1, 3));
    BalancePlan plan = plan(brokers(3), made(partitions, even(partitions)), NO_LIMIT);
    assertThat(plan.moves()).isEmpty();
    assertThat(even(partitions).after()).extracting(Load::leaders).containsExactly(2, 1, 1);
    assertThat(even(partitions).moves())
        .singleElement()
        .satisfies(move -> {
          assertThat(move.added()).isEmpty();
          assertThat(move.to()).containsAll(move.from());
          assertThat(move.reasons())
              .containsExactly(
                  "broker 1 is the preferred leader of 3 partitions of t, broker 3 of 0");
        });
  }

  private static BalancePlan even(List<Partition> partitions) {
    return plan(brokers(3), partitions, NO_LIMIT);
  }

  @Test
  void leadershipIsPassedOnWhereItCannotGoDirectly() {
    List<Partition> partitions =
        List.of(
            partition("t", 0, 1, 2),
            partition("t", 1, 1, 2),
            partition("t", 2, 2, 3),
            partition("u", 0, 2, 3),
            partition("u", 1, 3, 1),
            partition("v", 0, 1, 2),
            partition("v", 1, 3, 4),
            partition("v", 2, 4, 3),
            partition("v", 3, 4, 3),
            partition("v", 4, 4));
    BalancePlan plan = plan(brokers(4), partitions, NO_LIMIT);
    assertThat(spread(plan.after(), Load::leaders)).isLessThanOrEqualTo(1);
  }

  @Test
  void aPartitionLeavesTheRackThatItCrowds() {
    List<Broker> brokers =
        List.of(broker(1, "a"), broker(2, "a"), broker(3, "b"), broker(4, "b"), broker(5, "c"));
    BalancePlan plan = plan(brokers, List.of(partition("t", 0, 1, 2, 3)), NO_LIMIT);
    assertThat(plan.moves())
        .containsExactly(
            new Move(
                new TopicPartition("t", 0),
                List.of(1, 2, 3),
                List.of(1, 5, 3),
                Goal.RACKS,
                -1,
                List.of("rack a has 2 of its replicas, rack c only 0"),
                0));
  }

  @Test
  void rackSpreadGoesBeforeEvenness() {
    List<Broker> brokers = List.of(broker(1, "a"), broker(2, "b"), broker(3, "b"));
    List<Partition> partitions = new ArrayList<>();
    for (int i = 0; i < 8; i++) {
      partitions.add(partition("t", i, 1, 2 + i % 2));
    }
    BalancePlan plan = plan(brokers, partitions, NO_LIMIT);
    assertThat(plan.after()).extracting(Load::replicas).containsExactly(8, 4, 4);
    assertThat(spread(plan.after(), Load::leaders)).isLessThanOrEqualTo(1);
  }

  @Test
  void whatIsOnABrokerThatIsGoneGoesElsewhereButWhatIsOnOneThatMayComeBackStays() {
    List<Broker> brokers = List.of(broker(1, ""), broker(2, ""), broker(3, "").with(Status.AWAY));
    BalancePlan plan =
        plan(brokers, List.of(partition("t", 0, 9, 1), partition("t", 1, 3, 1)), NO_LIMIT);
    assertThat(plan.moves())
        .containsExactly(
            new Move(
                new TopicPartition("t", 0),
                List.of(9, 1),
                List.of(2, 1),
                Goal.REPLACE,
                9,
                List.of("broker 9 is not a member of the cluster"),
                0));
  }

  @Test
  void noMoreChangesAtATimeThanAllowed() {
    List<Partition> partitions = new ArrayList<>();
    for (int i = 0; i < 60; i++) {
      partitions.add(partition("t", i, 1, 2));
    }
    int rounds = 0;
    BalancePlan plan = plan(brokers(6), partitions, 7);
    while (!plan.isWhole()) {
      assertThat(plan.moves()).hasSizeBetween(1, 7);
      partitions = made(partitions, plan);
      plan = plan(brokers(6), partitions, 7);
      assertThat(++rounds).isLessThan(60);
    }
    assertThat(spread(plan.after(), Load::replicas)).isLessThanOrEqualTo(1);
    assertThat(spread(plan.after(), Load::leaders)).isLessThanOrEqualTo(1);
  }

  @Test
  void runningReassignmentsAreCountedAndLeftAlone() {
    List<Partition> partitions = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      partitions.add(partition("t", i, 1).fixed(true));
    }
    assertThat(plan(brokers(2), partitions, NO_LIMIT).moves()).isEmpty();
    partitions.add(partition("u", 0, 1));
    assertThat(plan(brokers(2), partitions, NO_LIMIT).moves())
        .extracting(Move::id)
        .containsExactly(new TopicPartition("u", 0));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16})
  @Tag("slow")
  void anyClusterIsEvenedOutAndNothingMadeWorse(int seed) {
    Random random = new Random(seed);
    int racks = seed % 4;
    List<Broker> brokers = new ArrayList<>();
    int count = 3 + random.nextInt(6);
    for (int id = 1; id <= count; id++) {
      brokers.add(broker(id, racks == 0 ? "" : "rack" + random.nextInt(racks)));
    }
    List<Partition> partitions = new ArrayList<>();
    for (int i = 0; i < 200; i++) {
      List<Integer> ids = new ArrayList<>(brokers.stream().map(Broker::id).toList());
      Collections.shuffle(ids, random);
      int skewed = 1 + random.nextInt(Math.min(3, count));
      partitions.add(
          Partition.settled(
              new TopicPartition("t" + i % 5, i / 5),
              ids.subList(0, skewed).stream().sorted().toList(),
              random.nextInt(1_000)));
    }
    BalancePlan plan = plan(brokers, partitions, NO_LIMIT);
    assertThat(plan.isWhole()).isTrue();
    List<Partition> after = made(partitions, plan);
    assertThat(plan(brokers, after, NO_LIMIT).moves()).as("nothing is left").isEmpty();
    for (int i = 0; i < partitions.size(); i++) {
      List<Integer> from = partitions.get(i).replicas();
      List<Integer> to = after.get(i).replicas();
      assertThat(new HashSet<>(to)).hasSameSizeAs(to).hasSameSizeAs(from);
      assertThat(mostInOneRack(brokers, to)).isLessThanOrEqualTo(mostInOneRack(brokers, from));
      assertThat(racksOf(brokers, to)).isGreaterThanOrEqualTo(racksOf(brokers, from));
    }
    plan.after().stream()
        .collect(Collectors.groupingBy(Load::rack))
        .values()
        .forEach(rack -> assertThat(spread(rack, Load::replicas)).as("in a rack").isLessThan(2));
    for (int topic = 0; topic < 5 && racks == 0; topic++) {
      String name = "t" + topic;
      List<Partition> its = after.stream().filter(each -> each.id().topic().equals(name)).toList();
      List<Load> loads = BalancePlan.of(brokers, its, Set.of(), 0).before();
      assertThat(spread(loads, Load::replicas)).as("replicas of " + name).isLessThan(2);
      assertThat(spread(loads, Load::leaders)).as("leaders of " + name).isLessThan(2);
    }
    Collections.shuffle(partitions, random);
    Collections.shuffle(brokers, random);
    assertThat(plan(brokers, partitions, NO_LIMIT)).isEqualTo(plan);
  }

  private static Map<Optional<String>, Integer> perRack(
      List<Broker> brokers, List<Integer> replicas) {
    Map<Optional<String>, Integer> perRack = new HashMap<>();
    for (Broker broker : brokers) {
      if (replicas.contains(broker.id())) {
        perRack.merge(broker.rack(), 1, Integer::sum);
      }
    }
    return perRack;
  }

  private static int mostInOneRack(List<Broker> brokers, List<Integer> replicas) {
    return Collections.max(perRack(brokers, replicas).values());
  }

  private static int racksOf(List<Broker> brokers, List<Integer> replicas) {
    return perRack(brokers, replicas).size();
  }
}
