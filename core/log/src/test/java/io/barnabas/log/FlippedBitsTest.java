package io.barnabas.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.log.segment.CorruptLogException;
import io.barnabas.log.segment.EpochEnd;
import io.barnabas.world.World;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedDisk;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationException;
import io.barnabas.world.simulated.SimulationOptions;
import io.barnabas.world.simulated.seeds.Seeds;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * One bit of a data directory flips while no node runs. After that the node serves no wrong record,
 * gives no wrong result and loses nothing silently. It repairs what the other files tell, and names
 * the file that it cannot repair.
 */
@Tag("seeded")
class FlippedBitsTest {
  private static final Seeds SEEDS = Seeds.scaled(400);
  private static final int MOST_OF_A_REASON = 2_000;

  private static final SimulationOptions OPTIONS =
      SimulationOptions.defaults().withInterleaving(0, 0).withMaxSteps(50_000_000);

  private interface Step {
    void run(World world) throws Exception;
  }

  private static void run(SimulatedDisk disk, Step step) {
    SimulatedWorld world = new SimulatedWorld(1, OPTIONS, disk);
    assertThat(world.run(() -> step.run(world))).isEqualTo(RunEnd.FINISHED);
  }

  /** The results from a sound directory. */
  private record Expected(
      FlippedBits.Partition partition, Served.Responses responses, List<String> records) {}

  private final List<Expected> expected = new ArrayList<>();

  private static Served.Responses results(World world, PartitionLog log) throws IOException {
    long nowMs = world.clock().wallTimeMillis();
    return Served.results(log, nowMs / 3_600_000 * 3_600_000 - 150 * 3_600_000L, 3_600_000, 160);
  }

  private void expect(SimulatedDisk disk) {
    run(
        disk,
        world -> {
          try (LogDirectory logs = Compacted.open(world)) {
            for (FlippedBits.Partition partition : FlippedBits.ALL) {
              PartitionLog log = partition.open(logs);
              List<String> records = new ArrayList<>();
              Served.read(log, log.view().logStartOffset(), 1 << 20, false, records);
              expected.add(new Expected(partition, results(world, log), records));
            }
          }
        });
  }

  @Test
  void oneFlippedBitNeverMakesAWrongRecord() throws IOException {
    SimulatedDisk first = new SimulatedDisk(1L << 30);
    run(first, FlippedBits::write);
    Map<Path, byte[]> content = FlippedBits.content(first);
    expect(FlippedBits.disk(content));
    assertThat(content.keySet().toString())
        .contains(".log", ".index", ".timeindex", ".txnindex", ".snapshot", "checkpoint");
    List<Map.Entry<Path, byte[]>> files = List.copyOf(content.entrySet());
    List<String> wrong = new ArrayList<>();
    for (long seed : SEEDS) {
      RandomGenerator random = RandomGeneratorFactory.of("L64X128MixRandom").create(seed);
      Map.Entry<Path, byte[]> chosen = files.get(random.nextInt(files.size()));
      Path file = chosen.getKey();
      int position = random.nextInt(chosen.getValue().length);
      SimulatedDisk disk = FlippedBits.disk(content);
      disk.corrupt(file, position, 1 << random.nextInt(8));
      String name = "seed %s, %s at %s".formatted(seed, file, position);
      try {
        run(disk, world -> check(world, file));
      } catch (SimulationException e) {
        String why = String.valueOf(e.getMessage());
        wrong.add(name + ": " + why.substring(0, Math.min(MOST_OF_A_REASON, why.length())));
      }
    }
    assertThat(wrong).isEmpty();
  }

  private void check(World world, Path flipped) throws IOException {
    try (LogDirectory logs = Compacted.open(world)) {
      List<CorruptLogException> heard = new ArrayList<>();
      logs.onCorruption((id, damage) -> heard.add(damage));
      for (Expected right : expected) {
        check(world, logs, right, flipped, heard);
      }
    }
  }

  private static void check(Served.Responses responses, Expected right, Path flipped) {
    // The high watermark may be behind: the in-sync replicas raise it again.
    assertThat(responses.watermark()).isLessThanOrEqualTo(right.responses.watermark());
    // An epoch that is read from the batches begins with the first of its remaining records.
    boolean haveOthers =
        flipped.endsWith("leader-epoch-checkpoint")
            && right.partition.equals(FlippedBits.COMPACTED);
    List<EpochEnd> epochs = haveOthers ? right.responses.epochs() : responses.epochs();
    assertThat(responses.with(right.responses.watermark(), epochs)).isEqualTo(right.responses);
  }

  private static void check(
      World world, LogDirectory logs, Expected right, Path flipped, List<CorruptLogException> heard)
      throws IOException {
    TopicIdPartition id = right.partition.id();
    boolean mayBeDamaged =
        flipped.toString().endsWith(".log")
            && flipped.toString().contains("/" + id.topic() + "-" + id.partition() + "/");
    List<String> records = new ArrayList<>();
    try {
      PartitionLog log = right.partition.open(logs);
      Samples.directory(log).runRetentionCheck();
      for (long from = right.responses.start() + 5; from < right.responses.end(); from += 19) {
        Served.read(log, from, 300, true, records);
        assertThat(right.records).containsAll(records);
        records.clear();
      }
      Served.read(log, log.view().logStartOffset(), 700, false, records);
      assertThat(records).isEqualTo(right.records);
      check(results(world, log), right, flipped);
    } catch (CorruptLogException e) {
      assertThat(mayBeDamaged).as("is damaged: " + e).isTrue();
      assertThat(e.file()).isEqualTo(flipped);
    } catch (KafkaStorageException e) {
      assertThat(mayBeDamaged).as("is damaged: " + e).isTrue();
      assertThat(heard).extracting(CorruptLogException::file).containsExactly(flipped);
      assertThat(right.records).containsAll(records);
    }
  }
}
