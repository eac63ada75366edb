package io.barnabas.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.metadata.Causes;
import io.barnabas.metadata.Command;
import io.barnabas.metadata.Decision;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.world.Monitor;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class PreferredLeadersTest {
  private static final Uuid TOPIC = new Uuid(1, 1);
  private static final int PARTITIONS = 250;
  private static final Duration MAX_WAIT = Duration.ofMinutes(5);

  /** Broker 1 is the preferred leader everywhere and in sync, but broker 2 leads. */
  private static List<MetadataRecord> records() {
    List<MetadataRecord> records = new ArrayList<>();
    for (int id = 1; id <= 2; id++) {
      records.add(
          new MetadataRecord.BrokerRegistered(
              new MetadataRecord.BrokerImage(
                  id, id, new Uuid(9, id), Optional.empty(), List.of())));
    }
    records.add(new MetadataRecord.TopicCreated("t", TOPIC));
    for (int i = 0; i < PARTITIONS; i++) {
      records.add(
          new MetadataRecord.PartitionAdded(
              TOPIC, i, new PartitionImage(List.of(1, 2), List.of(1, 2), 2, 5, 7)));
    }
    return records;
  }

  private static Command<Integer> all(List<MetadataRecord> records) {
    return (image, nowMs) -> new Decision<>(records, records.size());
  }

  private static long ledBy(Controller controller, int broker) {
    return controller.image().topicById(TOPIC).orElseThrow().partitions().values().stream()
        .filter(partition -> partition.leader() == broker)
        .count();
  }

  private static void pass(SimulatedWorld world, Duration time) {
    Monitor monitor = world.threads().newMonitor();
    long end = world.clock().nanoTime() + time.toNanos();
    monitor.lock();
    try {
      while (world.clock().nanoTime() < end) {
        monitor.awaitUntil(end);
      }
    } finally {
      monitor.unlock();
    }
  }

  @Test
  void preferredLeadersLeadAgainAfterFiveSecondsInBatchesUntilItIsClosed() {
    SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
    RunEnd end =
        world.run(() -> {
          try (Controller controller =
              Controller.start(
                  world,
                  new TwinQuorum(world, "cluster"),
                  "cluster",
                  cause -> assertThat(cause).isNull())) {
            controller.submit(all(records())).join();
            PreferredLeaders restoring = new PreferredLeaders(world, controller, MAX_WAIT);
            pass(world, Duration.ofMillis(5_900));
            assertThat(ledBy(controller, 1)).isZero();
            Set<Long> counts = new TreeSet<>();
            controller.onImage(_ -> counts.add(ledBy(controller, 1)));
            pass(world, Duration.ofSeconds(2));
            assertThat(counts).containsExactly(0L, 100L, 200L, 250L);
            restoring.close();
            controller.submit(all(List.of(broken()))).join();
            pass(world, Duration.ofSeconds(30));
            assertThat(ledBy(controller, 2)).isEqualTo(1);
          }
        });
    assertThat(end).isEqualTo(RunEnd.FINISHED);
  }

  private static MetadataRecord broken() {
    return new MetadataRecord.PartitionChanged(
        TOPIC, 3, new PartitionImage(List.of(1, 2), List.of(1, 2), 2, 100, 100), Causes.UNRECORDED);
  }
}
