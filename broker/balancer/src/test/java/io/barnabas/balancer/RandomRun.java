package io.barnabas.balancer;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.balancer.moves.ApplyBalancerRequest;
import io.barnabas.balancer.moves.BalancerRequest;
import io.barnabas.metadata.BalancerImage;
import io.barnabas.metadata.BalancerImage.Mark;
import io.barnabas.metadata.BalancerImage.PartitionId;
import io.barnabas.metadata.Cause;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.ImageCodec;
import io.barnabas.metadata.ManagedMove;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.TopicImage;
import io.barnabas.metadata.topic.AlterPartitionReassignments;
import io.barnabas.metadata.topic.AlterPartitionReassignments.Target;
import io.barnabas.metadata.topic.Reassignment;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;

/**
 * One run on a {@link ModelCluster}: a minute of faults and operators' changes, with failovers
 * during moves, and then the time that the balancer needs.
 */
final class RandomRun {
  private static final int FAULT_SECONDS = 60;
  private static final int LIMIT_SECONDS = 900;

  /** Longer than the balancer ever goes without a plan. */
  private static final int REST_SECONDS = 45;

  record Outcome(List<ManagedMove> moves, int failoversDuringMoves) {}

  private final Random random;
  private final ModelCluster cluster;
  private final int size;
  private final int racks;
  private final Set<Integer> down = new TreeSet<>();
  private final Set<Integer> dead = new TreeSet<>();
  private int started;
  private int failovers;

  RandomRun(long seed) {
    random = new Random(seed * 0x9E3779B97F4A7C15L);
    cluster = new ModelCluster(seed);
    size = 4 + random.nextInt(6);
    racks = random.nextInt(4);
    cluster.setSettleSeconds(seed % 3 * 4);
  }

  Outcome run() {
    int first = Math.max(3, size - random.nextInt(3));
    while (started < first) {
      start(++started);
    }
    createTopic(ModelCluster.INTERNAL, random.nextBoolean() ? 1 : 3);
    createTopic("kept", 3);
    IntStream.range(0, 1 + random.nextInt(3))
        .forEach(i -> createTopic("t" + i, 2 + random.nextInt(2)));
    cluster.failDecisions(5);
    for (int second = 0; second < FAULT_SECONDS; second++) {
      if (random.nextInt(6) == 0) {
        disturb();
      }
      passOneSecond(10);
    }
    recover();
    awaitRest();
    checkEnd();
    return new Outcome(cluster.rules().started(), failovers);
  }

  private void passOneSecond(int failoversInHundred) {
    ClusterImage image = cluster.image();
    boolean isMoving =
        image.balancer().running().keySet().stream()
            .map(id -> image.partition(id.topicId(), id.partition()).orElseThrow())
            .anyMatch(partition -> partition.leader() != PartitionImage.NO_LEADER);
    if (isMoving && random.nextInt(100) < failoversInHundred) {
      cluster.failOver();
      failovers++;
    }
    cluster.pass(1);
  }

  private Optional<String> rack(int broker) {
    return racks < 2 ? Optional.empty() : Optional.of("rack" + broker % racks);
  }

  private void start(int broker) {
    cluster.start(broker, rack(broker));
  }

  private List<Integer> running(int most) {
    List<Integer> ids =
        new ArrayList<>(
            IntStream.rangeClosed(1, started).filter(cluster::isActive).boxed().toList());
    Collections.shuffle(ids, random);
    return ids.subList(0, Math.min(most, ids.size()));
  }

  private void createTopic(String name, int replicas) {
    List<List<Integer>> partitions =
        IntStream.range(0, 1 + random.nextInt(12)).mapToObj(_ -> running(replicas)).toList();
    cluster.createTopic(name, partitions, random.nextInt(80) * ModelCluster.MIB);
  }

  private void disturb() {
    int broker = running(1).getFirst();
    switch (random.nextInt(12)) {
      case 0, 1 -> {
        if (running(size).size() > 2) {
          cluster.kill(broker);
          (dead.isEmpty() && random.nextBoolean() ? dead : down).add(broker);
        }
      }
      case 2 -> restartAll();
      case 3, 4 -> {
        if (started < size) {
          start(++started);
        }
      }
      case 5 -> cluster.fill(broker, 0.78 + 0.15 * random.nextDouble());
      case 6 -> reassign(target());
      case 7 -> {
        Cause cause = Cause.of(Cause.Type.BALANCE_REQUESTED);
        var queue = new BalancerRequest.Queue(cause, new ManagedMove.Pace(0, 2), List.of(1L));
        Target target = target();
        if (cluster.submit(new ApplyBalancerRequest(queue, List.of(target))).getFirst().error()
            == Errors.NONE) {
          cluster.rules().released(id(target));
        }
      }
      case 8 ->
          ask(random.nextBoolean() ? new BalancerRequest.Pause() : new BalancerRequest.Cancel());
      case 9 -> ask(new BalancerRequest.Resume());
      case 10 -> ask(new BalancerRequest.Maintenance(broker, random.nextBoolean()));
      default ->
          cluster
              .image()
              .topicByName("t2")
              .ifPresent(
                  topic -> cluster.apply(List.of(new MetadataRecord.TopicDeleted(topic.id()))));
    }
  }

  private void reassign(Target target) {
    cluster.submit(new AlterPartitionReassignments(List.of(target), true));
    cluster.rules().placed(id(target), target.replicas().orElseThrow());
  }

  private PartitionId id(Target target) {
    TopicPartition name = target.partition();
    return new PartitionId(
        cluster.image().topicByName(name.topic()).orElseThrow().id(), name.partition());
  }

  /** As many replicas as the partition has, on running brokers as far as there are any. */
  private Target target() {
    TopicImage topic = cluster.image().topicByName("t0").orElseThrow();
    int number = random.nextInt(topic.partitions().size());
    List<Integer> now =
        Reassignment.targetReplicas(cluster.image().partition(topic.id(), number).orElseThrow());
    List<Integer> to = running(now.size());
    return new Target(
        new TopicPartition("t0", number), Optional.of(to.size() < now.size() ? now : to));
  }

  private void ask(BalancerRequest request) {
    cluster.submit(new ApplyBalancerRequest(request, List.of()));
  }

  private void restartAll() {
    down.forEach(this::start);
    down.clear();
  }

  private void recover() {
    restartAll();
    while (started < size) {
      start(++started);
    }
    ask(new BalancerRequest.Resume());
    for (int broker : cluster.image().balancer().nodesMarked(Mark.Kind.MAINTENANCE)) {
      ask(new BalancerRequest.Maintenance(broker, false));
    }
  }

  /** Failovers go on for as long as anything moves. */
  private void awaitRest() {
    cluster.failDecisions(0);
    long version = -1;
    int calm = 0;
    for (int second = 0; calm < REST_SECONDS; second++) {
      assertThat(second).as("it ends: %s", cluster.image().balancer()).isLessThan(LIMIT_SECONDS);
      int failoversBefore = failovers;
      passOneSecond(3);
      calm = cluster.image().version() == version && failovers == failoversBefore ? calm + 1 : 0;
      version = cluster.image().version();
    }
  }

  private void checkEnd() {
    ClusterImage image = cluster.image();
    BalancerImage balancer = image.balancer();
    assertThat(ImageCodec.decode(ImageCodec.encode(image))).isEqualTo(image);
    balancer
        .running()
        .keySet()
        .forEach(id ->
            assertThat(image.partition(id.topicId(), id.partition()).orElseThrow().isr())
                .as("only a partition that was lost with its broker waits: %s", balancer)
                .isSubsetOf(dead));
    if (running(size).stream()
        .anyMatch(id -> cluster.directory(id).usableBytes() < 150 * ModelCluster.MIB)) {
      assertThat(balancer.stall()).as("the lack of disk space is named").isPresent();
      return;
    }
    cluster.forEachPartition((id, partition) -> {
      String topic = image.topicById(id.topicId()).orElseThrow().name();
      if (!topic.equals("kept")
          && partition.leader() != PartitionImage.NO_LEADER
          && !partition.isReassigning()) {
        assertThat(partition.isr())
            .as("%s of %s, %s", partition, topic, balancer)
            .hasSameElementsAs(partition.replicas());
        List<Integer> placed = cluster.rules().placed().get(id);
        if (placed == null) {
          checkPlace(topic, partition);
        } else if (hasSpace() && Collections.disjoint(placed, dead)) {
          assertThat(partition.replicas()).as("as placed: %s", balancer).isEqualTo(placed);
        }
      }
    });
    if (!balancer.hasMoves()) {
      assertThat(balancer.nodesMarked(Mark.Kind.FILLING)).as("%s", balancer).isSubsetOf(dead);
    }
    boolean isOverfull = !cluster.loads(false).overfullBrokers().isEmpty();
    assertThat(!isOverfull || balancer.stall().isPresent()).as("a full disk is named").isTrue();
  }

  /** Whether each disk can take one more replica. */
  private boolean hasSpace() {
    return running(size).stream()
        .allMatch(id ->
            cluster.directory(id).usableBytes()
                > 0.3 * ModelCluster.DISK_BYTES + 80 * ModelCluster.MIB);
  }

  /** Whether the racks that a partition lacks would get twice their share. */
  private boolean hasSmallRack(PartitionImage partition) {
    List<Optional<String>> used = partition.replicas().stream().map(this::rack).toList();
    long others = running(size).stream().filter(id -> !used.contains(rack(id))).count();
    return others > 0 && running(size).size() >= 2 * others * used.size();
  }

  private void checkPlace(String topic, PartitionImage partition) {
    if (topic.equals(ModelCluster.INTERNAL)) {
      assertThat(partition.replicas()).as("%s", cluster.image().balancer()).hasSize(3);
    }
    long usable = running(size).stream().map(this::rack).distinct().count();
    if (hasSpace() && !hasSmallRack(partition)) {
      assertThat(partition.replicas().stream().map(this::rack).distinct().count())
          .as("racks of %s", partition)
          .isEqualTo(Math.min(usable, partition.replicas().size()));
    }
  }
}
