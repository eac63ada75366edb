package io.barnabas.clusters.balancer;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.api.simulated.Requests;
import io.barnabas.api.simulated.Requests.Fetched;
import io.barnabas.api.simulated.TestClient;
import io.barnabas.clusters.fixtures.SimulatedCluster;
import io.barnabas.metadata.BalancerImage.Mark;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.world.simulated.seeds.SeedRange;
import io.barnabas.world.simulated.seeds.Seeds;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Four to nine whole nodes, three of them voters, with a producer. One broker is lost for good, one
 * joins, and active controllers crash while moves run. For many seeds: {@code java ...
 * HealingSimulationTest first count}.
 */
@Tag("seeded")
class HealingSimulationTest {
  private static final int VOTERS = 3;
  private static final Map<String, String> SETTINGS =
      Map.of(
          "balancer.check.interval.ms",
          "400",
          "balancer.heal.after.ms",
          "3000",
          "balancer.settle.ms",
          "1000",
          "balancer.throttle.bytes.per.second",
          "2000",
          "broker.heartbeat.interval.ms",
          "500",
          "broker.session.timeout.ms",
          "2000",
          "replica.lag.time.max.ms",
          "2000");

  @SuppressWarnings("SystemOut")
  public static void main(String[] args) {
    new SeedRange(args).run(HealingSimulationTest::run, System.out);
  }

  @Test
  void everyRunEndsWholeWithAllAcknowledgedRecords() {
    Seeds seeds = Seeds.scaled(30);
    int crashes = seeds.stream().mapToInt(HealingSimulationTest::run).sum();
    if (seeds.isFullScale()) {
      assertThat(crashes).as("crashes during moves").isGreaterThanOrEqualTo(seeds.count());
    }
  }

  /** Returns how many active controllers crashed during moves. */
  private static int run(long seed) {
    int[] crashes = {0};
    try {
      SimulatedCluster.run(
          seed, VOTERS, SETTINGS, cluster -> crashes[0] = new Run(cluster, seed).run());
    } catch (AssertionError | RuntimeException e) {
      throw new AssertionError("Replay with " + Seeds.replayOptions(seed) + ": " + e, e);
    }
    return crashes[0];
  }

  private static final class Run {
    private static final long LIMIT_MS = 120_000;
    private static final long PAUSE_MS = 100;
    private static final long LOOK_MS = 5;

    private final SimulatedCluster cluster;
    private final Random random;
    private final int brokers;
    private final int lost;
    private final Map<Integer, List<Fetched>> acknowledged = new HashMap<>();
    private Uuid topic = Uuid.ZERO_UUID;
    private int sent;

    Run(SimulatedCluster cluster, long seed) {
      this.cluster = cluster;
      random = new Random(seed);
      brokers = random.nextInt(4, 9);
      lost = random.nextInt(VOTERS + 1, brokers + 1);
    }

    int run() throws IOException {
      IntStream.rangeClosed(VOTERS + 1, brokers)
          .mapToObj(cluster::begin)
          .toList()
          .forEach(CompletableFuture::join);
      topic = cluster.createTopic("t", brokers, 3);
      produceUntil("each has records", () -> acknowledged.size() == brokers);
      int joinsAt = sent + random.nextInt(60);
      cluster.crash(lost);
      produceUntil("a broker joins", () -> sent >= joinsAt);
      cluster.begin(brokers + 1).join();
      int crashes = 0;
      for (int left = random.nextInt(1, 4); left > 0; left--) {
        produceUntil("moves run", () -> isMoving() || isAtRest());
        if (isMoving()) {
          crashController();
          crashes++;
        }
      }
      produceUntil("it ends", this::isAtRest);
      assertThat(partitions().values()).anyMatch(each -> each.isr().contains(brokers + 1));
      acknowledged.forEach((number, records) -> assertThat(read(number)).containsAll(records));
      return crashes;
    }

    private void crashController() {
      int controller = cluster.controller();
      cluster.crash(controller);
      BalancerTest.sleep(cluster, random.nextInt(4_000));
      cluster.begin(controller).join();
    }

    private Map<Integer, PartitionImage> partitions() {
      return cluster.newest().topicById(topic).orElseThrow().partitions();
    }

    private boolean isMoving() {
      return partitions().values().stream().anyMatch(PartitionImage::isReassigning);
    }

    private boolean isAtRest() {
      ClusterImage image = cluster.newest();
      return !image.balancer().hasMoves()
          && image.balancer().stall().isEmpty()
          && image.broker(brokers + 1).isPresent()
          && image.balancer().marked(Mark.Kind.FILLING).stream().allMatch(id -> id == lost)
          && partitions().values().stream()
              .allMatch(
                  each ->
                      each.replicas().size() == 3
                          && each.isr().size() == 3
                          && !each.replicas().contains(lost));
    }

    private void produceUntil(String what, BooleanSupplier condition) {
      cluster.await(
          what,
          LIMIT_MS,
          () -> {
            produce(sent++ % brokers);
            // A move can be over within a few milliseconds.
            for (long ms = 0; ms < PAUSE_MS && !condition.getAsBoolean(); ms += LOOK_MS) {
              BalancerTest.sleep(cluster, LOOK_MS);
            }
            return condition.getAsBoolean();
          });
    }

    private void produce(int number) {
      int leader = cluster.newest().partition(topic, number).orElseThrow().leader();
      if (leader == PartitionImage.NO_LEADER) {
        return;
      }
      String value = sent + ".".repeat(500);
      MemoryRecords batch =
          MemoryRecords.withRecords(
              Compression.NONE, new SimpleRecord(value.getBytes(StandardCharsets.UTF_8)));
      try (TestClient client = cluster.client(leader)) {
        var response = Requests.produce(client, topic, number, -1, batch);
        if (response.errorCode() == Errors.NONE.code()) {
          acknowledged
              .computeIfAbsent(number, _ -> new ArrayList<>())
              .add(new Fetched(response.baseOffset(), value));
        }
      } catch (IOException e) {
        // The leader is down, so nothing is acknowledged.
      }
    }

    /** A record that a leader has acknowledged shows that its high watermark is up to date. */
    private List<Fetched> read(int number) {
      List<Fetched> records = acknowledged.getOrDefault(number, List.of());
      int before = records.size();
      cluster.await(
          "it takes a record",
          LIMIT_MS,
          () -> {
            produce(number);
            return records.size() > before;
          });
      int leader = cluster.newest().partition(topic, number).orElseThrow().leader();
      try (TestClient client = cluster.client(leader)) {
        return Requests.fetchAll(client, topic, number);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
