package io.barnabas.log;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.log.batch.Origin;
import io.barnabas.log.directory.DamagedFolders;
import io.barnabas.log.disk.AtomicFiles;
import io.barnabas.log.partition.AppendContext;
import io.barnabas.log.recovery.LogRepair;
import io.barnabas.log.recovery.OffsetRange;
import io.barnabas.log.segment.CorruptLogException;
import io.barnabas.log.segment.EpochCache;
import io.barnabas.log.segment.Segment;
import io.barnabas.log.settings.LogConfig;
import io.barnabas.log.settings.LogDirectoryOptions;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * One replica repairs its log from another one's files. A log is given by the leader epochs of its
 * batches, each of which has one record, and a segment has four batches.
 */
class LogRepairTest {
  private static final TopicIdPartition ID = new TopicIdPartition(new Uuid(1, 1), 0, "t");
  private static final Path OWN = Path.of("/own");
  private static final Path OTHER = Path.of("/other");
  private static final int BATCH_BYTES = 72;
  private static final int LEADER_EPOCH = 9;
  private static final LogConfig CONFIG =
      LogConfig.of(
          Map.of("segment.bytes", Integer.toString(4 * BATCH_BYTES), "index.interval.bytes", "1"));

  private final SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());

  private interface Body {
    void run() throws IOException;
  }

  private void run(Body body) {
    assertThat(world.run(body::run)).isEqualTo(RunEnd.FINISHED);
  }

  private LogDirectory open(Path path) throws IOException {
    return LogDirectory.open(world, path, LogDirectoryOptions.defaults());
  }

  private void write(Path path, String epochs, long highWatermark) throws IOException {
    write(path, epochs, highWatermark, CONFIG);
  }

  private void write(Path path, String epochs, long highWatermark, LogConfig config)
      throws IOException {
    try (LogDirectory directory = open(path)) {
      PartitionLog log = directory.openOrCreate(ID, config);
      log.watchHighWatermark(() -> highWatermark);
      for (int offset = 0; offset < epochs.length(); offset++) {
        int epoch = epochs.charAt(offset) - '0';
        if (epoch > log.latestEpoch().value()) {
          log.assignEpochStart(epoch);
        }
        append(log, epoch, offset);
      }
    }
  }

  private static void append(PartitionLog log, int epoch, int offset) throws IOException {
    byte[] value = String.format(Locale.ROOT, "%s@%02x", epoch, offset).getBytes(UTF_8);
    log.append(
        MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(1, value)).buffer(),
        new AppendContext(epoch, Origin.CLIENT));
  }

  private static Path segment(Path directory, long baseOffset) {
    return directory.resolve("t-0").resolve(Segment.name(baseOffset, ".log"));
  }

  private void flip(Path directory, int offset, int position) throws IOException {
    world
        .disk()
        .corrupt(
            segment(directory, offset / 4 * 4L), (long) offset % 4 * BATCH_BYTES + position, 1);
  }

  private void flipValue(Path directory, int offset) throws IOException {
    flip(directory, offset, BATCH_BYTES - 2);
  }

  /** The epochs of the records that are left, with a dash for a skipped offset. */
  private record Repaired(String epochs, boolean hasOthers, boolean isLossReported) {}

  private Repaired repair() throws IOException {
    try (LogDirectory own = open(OWN);
        LogDirectory other = open(OTHER)) {
      LogRepair repair =
          own.beginRepair(ID, CONFIG, LEADER_EPOCH, new OffsetRange(0, Long.MAX_VALUE), 0);
      repair.survey(() -> {});
      boolean hasOthers =
          repair.fetchFrom(other.repairSourceOf(ID, LEADER_EPOCH, false).orElseThrow(), true);
      own.finishRepair(ID, CONFIG, repair, false);
      PartitionLog log = own.reopen(ID, CONFIG, LEADER_EPOCH, true);
      char[] epochs = "-".repeat((int) log.view().logEndOffset()).toCharArray();
      for (Path name : world.disk().list(OWN.resolve("t-0"))) {
        if (name.toString().endsWith(".log")) {
          ByteBuffer bytes =
              ByteBuffer.wrap(world.disk().content(OWN.resolve("t-0").resolve(name)));
          for (var record : MemoryRecords.readableRecords(bytes).records()) {
            int epoch = log.epochOf(record.offset()).value();
            assertThat(UTF_8.decode(record.value()).toString())
                .isEqualTo(String.format(Locale.ROOT, "%s@%02x", epoch, record.offset()));
            epochs[(int) record.offset()] = (char) ('0' + epoch);
          }
        }
      }
      return new Repaired(
          String.valueOf(epochs),
          hasOthers,
          own.setAsideFolders().stream().anyMatch(DamagedFolders.Damaged::isUnacceptedLoss));
    }
  }

  /** The positions are in the base offset, the length, the leader epoch and the value. */
  @ParameterizedTest
  @ValueSource(ints = {7, 11, 15, BATCH_BYTES - 2})
  void anyBatchIsReplacedFromALogThatIsDamagedElsewhere(int position) {
    String epochs = "1112222333";
    run(() -> {
      for (int offset = 0; offset < epochs.length(); offset++) {
        write(OWN, epochs, 0);
        write(OTHER, epochs, 0);
        int elsewhere = (offset + 5) % epochs.length();
        flip(OWN, offset, position);
        flipValue(OTHER, elsewhere);
        assertThat(repair()).as("offset %s", offset).isEqualTo(new Repaired(epochs, false, false));
        deleteBothLogs();
      }
    });
  }

  private void deleteBothLogs() throws IOException {
    for (Path directory : List.of(OWN, OTHER)) {
      try (LogDirectory logs = open(directory)) {
        logs.delete(ID);
      }
    }
  }

  /** Replicas roll their segments at different offsets. Here the other one has a single segment. */
  @ParameterizedTest
  @ValueSource(ints = {0, 2, 3, 4, 7})
  void aHoleThatSpansSegmentsIsFilledWithoutLoss(int fromOffset) {
    String epochs = "11111111111111";
    run(() -> {
      for (int toOffset = fromOffset + 1; toOffset <= epochs.length(); toOffset++) {
        write(OWN, epochs, epochs.length());
        write(OTHER, epochs, epochs.length(), LogConfig.of(Map.of()));
        for (int offset = fromOffset; offset < toOffset; offset++) {
          flipValue(OWN, offset);
        }
        assertThat(repair()).as("up to %s", toOffset).isEqualTo(new Repaired(epochs, false, false));
        deleteBothLogs();
      }
    });
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 4, 8})
  void aLostSegmentIsCopied(long baseOffset) {
    run(() -> {
      write(OWN, "1112222333", 10);
      write(OTHER, "1112222333", 0);
      world.disk().delete(segment(OWN, baseOffset));
      assertThat(repair()).isEqualTo(new Repaired("1112222333", false, false));
    });
  }

  @Test
  void aBatchThatNoReplicaCanReadIsSkippedAndReported() {
    run(() -> {
      write(OWN, "111222", 6);
      write(OTHER, "111222", 6);
      flipValue(OWN, 2);
      flipValue(OWN, 3);
      flipValue(OTHER, 2);
      assertThat(repair()).isEqualTo(new Repaired("11-222", false, true));
    });
  }

  @Test
  void aReplicaThatIsBeingCopiedAgainSuppliesFromItsOldFolder() {
    run(() -> {
      write(OWN, "111222", 6);
      write(OTHER, "111222", 6);
      try (LogDirectory other = open(OTHER)) {
        other.setCorruptAside(ID, "It is copied again.");
      }
      write(OTHER, "11", 2);
      flipValue(OWN, 1);
      flipValue(OWN, 4);
      assertThat(repair()).isEqualTo(new Repaired("111222", false, false));
    });
  }

  @Test
  void theUnreplicatedRecordsOfAFormerLeaderFillNoHole() {
    run(() -> {
      write(OWN, "111222", 6);
      write(OTHER, "111111", 3);
      flipValue(OWN, 3);
      assertThat(repair()).isEqualTo(new Repaired("111-22", true, true));
    });
  }

  @ParameterizedTest
  @CsvSource({"111222, 6, 111222", "111222, 3, 111---", "111111, 3, 111---", "112222, 6, 111---"})
  void withoutItsEpochsALogTakesOnlyCommittedRecordsThatContinueIt(
      String other, long itsHighWatermark, String expected) {
    run(() -> {
      write(OWN, "111222", 6);
      write(OTHER, other, itsHighWatermark);
      world.disk().delete(OWN.resolve("t-0").resolve(EpochCache.FILE));
      world.disk().delete(segment(OWN, 4));
      flipValue(OWN, 3);
      assertThat(repair().epochs()).isEqualTo(expected);
    });
  }

  /** The last batch is above every checkpoint when the open log finds it corrupt. */
  @Test
  void aRestartDuringTheWaitDoesNotForgetALostEnd() {
    run(() -> {
      write(OWN, "11", 2);
      try (LogDirectory own = open(OWN)) {
        PartitionLog log = own.openOrCreate(ID, CONFIG);
        log.watchHighWatermark(() -> 3);
        append(log, 1, 2);
        flipValue(OWN, 2);
        assertThatThrownBy(() -> log.verifyChecksums(2, 1)).isInstanceOf(CorruptLogException.class);
        own.beginRepair(ID, CONFIG, LEADER_EPOCH, new OffsetRange(2, 3), 3);
      }
      write(OTHER, "11", 2);
      assertThat(repair()).isEqualTo(new Repaired("11-", false, true));
    });
  }

  @Test
  void aRestartDoesNotForgetWhatAFollowerHasProved() {
    run(() -> {
      write(OWN, "11", 2);
      try (LogDirectory own = open(OWN)) {
        var _ = own.openOrCreate(ID, CONFIG).markRecordsMissing(2, 5, "is short");
        own.beginRepair(ID, CONFIG, LEADER_EPOCH, new OffsetRange(2, 5), 5);
      }
      try (LogDirectory own = open(OWN)) {
        assertThatThrownBy(() -> own.reopen(ID, CONFIG, LEADER_EPOCH, true))
            .hasMessageContaining("offsets 2 to 4");
      }
    });
  }

  @Test
  void anOlderFileOfLeaderEpochsCostsNoRecord() {
    run(() -> {
      write(OWN, "111222", 6);
      write(OTHER, "1", 0);
      Path file = Path.of("t-0", EpochCache.FILE);
      AtomicFiles.replace(
          world.disk(),
          OWN.resolve(file),
          ByteBuffer.wrap(world.disk().content(OTHER.resolve(file))));
      assertThat(repair()).isEqualTo(new Repaired("111222", false, false));
    });
  }
}
