package io.barnabas.log;

import static io.barnabas.log.Compacted.COORDINATOR;
import static io.barnabas.log.Compacted.batch;
import static io.barnabas.log.Compacted.keyed;
import static io.barnabas.log.Compacted.marker;
import static io.barnabas.log.Compacted.transactional;
import static io.barnabas.log.Samples.CLIENT;
import static io.barnabas.log.Samples.FOLDER;
import static io.barnabas.log.Samples.ID;
import static io.barnabas.log.Samples.config;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.log.inspect.Corruption;
import io.barnabas.log.inspect.Inspection;
import io.barnabas.log.settings.LogConfig;
import io.barnabas.world.DiskFile;
import io.barnabas.world.World;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedDisk;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Aborted records stay hidden, whatever has happened to the transaction indexes. */
class LostTransactionIndexTest {
  private static final int ENTRY_BYTES = 34;
  private static final LogConfig CONFIG =
      config("cleanup.policy", "compact", "segment.bytes", "700", "delete.retention.ms", "0");

  private final SimulatedDisk disk = new SimulatedDisk(1L << 30);
  private final List<Long> committed = new ArrayList<>();
  private final int[] sequences = new int[3];

  enum Loss {
    REMOVED,
    EMPTIED,
    OLDER_COPY,
    ALL_INDEXES,
    /** Kafka and earlier releases write no checkpoint of the transaction indexes. */
    REMOVED_WITHOUT_CHECKPOINT
  }

  private interface Step {
    void run(World world, PartitionLog log) throws Exception;
  }

  private void withLog(Step step) {
    SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults(), disk);
    RunEnd end =
        world.run(() -> {
          try (LogDirectory logs = Compacted.open(world)) {
            step.run(world, Compacted.log(logs, ID, CONFIG));
          }
        });
    assertThat(end).isEqualTo(RunEnd.FINISHED);
  }

  @ParameterizedTest
  @EnumSource(Loss.class)
  void aRestartRebuildsTheIndexOfAnySegment(Loss loss) throws IOException {
    withLog((world, log) -> write(log, 8));
    assertThat(files(".txnindex")).hasSizeGreaterThan(3);
    for (Path index : files(".txnindex")) {
      byte[] before = disk.content(index);
      lose(loss, index);
      withLog((world, log) -> assertThat(read(log)).as("%s", index).isEqualTo(committed));
      assertThat(disk.content(index)).isEqualTo(before);
      assertThat(damage()).isEmpty();
    }
  }

  @ParameterizedTest
  @EnumSource(Loss.class)
  void verifyNamesTheIndex(Loss loss) throws IOException {
    withLog((world, log) -> write(log, 8));
    Path index = files(".txnindex").get(1);
    lose(loss, index);
    assertThat(damage()).extracting(Corruption::file).contains(index);
  }

  @ParameterizedTest
  @EnumSource(Loss.class)
  void aRunningLogRebuildsTheIndexThatAReaderNeeds(Loss loss) {
    withLog((world, log) -> {
      write(log, 8);
      log.sealRolledSegments();
      lose(loss, files(".txnindex").get(1));
      assertThat(read(log)).isEqualTo(committed);
    });
  }

  /** An old snapshot has a transaction open, whose records and marker are compacted away. */
  @Test
  void aRebuildInACompactedLogLeavesNoTransactionOpen() throws IOException {
    withLog((world, log) -> {
      write(log, 1);
      Samples.appendVerified(log, transactional(9, 0, keyed(1_000, "gone", "v")));
      write(log, 3);
      log.append(marker(9, new EndTransactionMarker(ControlRecordType.ABORT, 0)), COORDINATOR);
      for (int pass = 0; pass < 4; pass++) {
        world.threads().sleep(1_000_000);
        write(log, 2);
        assertThat(Compacted.compact(world, log)).isTrue();
      }
      write(log, 4);
    });
    lose(Loss.ALL_INDEXES, FOLDER);
    withLog((world, log) -> {
      long end = log.view().logEndOffset();
      assertThat(log.lastStableOffset(end)).isEqualTo(end);
      assertThat(read(log)).isEqualTo(committed);
    });
    assertThat(damage()).isEmpty();
  }

  /** Each round has two aborted transactions that overlap, and a committed one. */
  private void write(PartitionLog log, int rounds) throws IOException {
    for (int i = 0; i < rounds; i++) {
      send(log, 1);
      committed.add(log.append(batch(key(log), "v"), CLIENT).firstOffset());
      send(log, 2);
      end(log, 1, ControlRecordType.ABORT);
      committed.add(send(log, 1));
      end(log, 2, ControlRecordType.ABORT);
      end(log, 1, ControlRecordType.COMMIT);
    }
    Samples.flushed(log);
  }

  private static String key(PartitionLog log) {
    return "k" + log.view().logEndOffset();
  }

  private long send(PartitionLog log, int producer) throws IOException {
    ByteBuffer batch = transactional(producer, sequences[producer]++, keyed(1_000, key(log), "v"));
    return Samples.appendVerified(log, batch).firstOffset();
  }

  private static void end(PartitionLog log, int producer, ControlRecordType type)
      throws IOException {
    log.append(marker(producer, new EndTransactionMarker(type, 0)), COORDINATOR);
  }

  private static List<Long> read(PartitionLog log) throws IOException {
    return new CommittedReader(log, 300).offsets(0, log.view().logEndOffset());
  }

  private void lose(Loss loss, Path index) throws IOException {
    switch (loss) {
      case REMOVED -> disk.delete(index);
      case EMPTIED -> replace(index, new byte[0]);
      case OLDER_COPY -> {
        byte[] now = disk.content(index);
        replace(index, Arrays.copyOf(now, (now.length / ENTRY_BYTES - 1) * ENTRY_BYTES));
      }
      case ALL_INDEXES -> {
        for (Path file : files("index")) {
          disk.delete(file);
        }
      }
      case REMOVED_WITHOUT_CHECKPOINT -> {
        disk.delete(index);
        disk.delete(FOLDER.resolve("transaction-index-checkpoint"));
      }
    }
  }

  private void replace(Path path, byte[] content) throws IOException {
    disk.delete(path);
    try (DiskFile file = disk.openForAppend(path)) {
      file.append(ByteBuffer.wrap(content));
    }
  }

  private List<Path> files(String suffix) throws IOException {
    return disk.list(FOLDER).stream()
        .filter(name -> name.toString().endsWith(suffix))
        .sorted()
        .map(FOLDER::resolve)
        .toList();
  }

  private List<Corruption> damage() throws IOException {
    List<Corruption> found = new ArrayList<>();
    new Inspection(disk, found::add).inspectFolder(FOLDER);
    return found;
  }
}
