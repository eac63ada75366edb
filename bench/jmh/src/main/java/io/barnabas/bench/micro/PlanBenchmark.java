package io.barnabas.bench.micro;

import io.barnabas.balancer.plan.BalancePlan;
import io.barnabas.balancer.plan.BalancePlan.Broker;
import io.barnabas.balancer.plan.BalancePlan.Goal;
import io.barnabas.balancer.plan.BalancePlan.Partition;
import io.barnabas.balancer.plan.BalancePlan.Status;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicPartition;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Warmup;

/**
 * One whole plan in a cold JVM with a heap of 160 MiB, for 1,000 partitions a broker, with three
 * replicas each, in ten racks. It also prints the bytes that the plan moves, beside a lower bound.
 */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.SingleShotTime)
@OutputTimeUnit(TimeUnit.MILLISECONDS)
@Fork(value = 3, jvmArgsAppend = "-Xmx160m")
@Warmup(iterations = 0)
@Measurement(iterations = 1)
public class PlanBenchmark {
  private static final int RACKS = 10;
  private static final List<Integer> TOPIC_SIZES = List.of(1, 3, 6, 12, 12, 24, 50, 120, 500);

  /** How many there are, with the new ones. */
  @Param({"10", "100"})
  public int brokerCount;

  /** A tenth of the brokers is new, or one is lost. */
  @Param({"join", "loss"})
  public String event = "";

  private final List<Broker> brokers = new ArrayList<>();
  private final List<Partition> partitions = new ArrayList<>();
  private List<BalancePlan.Move> moves = List.of();

  /** Topics differ in size by a factor of 1,000, and their partitions by a factor of 3. */
  @Setup
  public void make() {
    int old = event.equals("join") ? brokerCount - brokerCount / 10 : brokerCount;
    for (int id = 0; id < brokerCount; id++) {
      Status status =
          id >= old ? Status.NEW : event.equals("loss") && id == 0 ? Status.LEAVING : Status.ACTIVE;
      brokers.add(
          new Broker(id, Optional.of("rack" + id % RACKS), status, Optional.empty(), Set.of()));
    }
    Random random = new Random(1);
    for (int topic = 0; partitions.size() < 1_000 * brokerCount; topic++) {
      String name = "topic-" + topic;
      int count = TOPIC_SIZES.get(random.nextInt(TOPIC_SIZES.size()));
      double bytes = 1e7 * Math.pow(1_000, random.nextDouble());
      for (int number = 0; number < count && partitions.size() < 1_000 * brokerCount; number++) {
        int first = 3 * partitions.size();
        List<Integer> replicas =
            new ArrayList<>(List.of(first % old, (first + 1) % old, (first + 2) % old));
        Collections.rotate(replicas, first / old);
        partitions.add(
            Partition.settled(
                new TopicPartition(name, number),
                replicas,
                (long) (bytes * (0.5 + random.nextDouble()))));
      }
    }
  }

  /** Plans all that the balancer does by itself, at once. */
  @Benchmark
  public List<BalancePlan.Move> plan() {
    Set<Goal> goals = EnumSet.complementOf(EnumSet.of(Goal.REPLICAS, Goal.TRAFFIC));
    moves = BalancePlan.of(brokers, partitions, goals, Integer.MAX_VALUE).moves();
    return moves;
  }

  /** After the last. */
  @TearDown
  public void print() {
    long moved = moves.stream().mapToLong(BalancePlan.Move::bytes).sum();
    long least = new LeastBytes(brokers, partitions).bound();
    System.out.printf(
        "%n%s partitions change, %s GB move: %.3f times the lower bound%n",
        moves.size(), moved / 1_000_000_000, (double) moved / least);
  }
}
