package io.barnabas.log;

import static io.barnabas.log.Samples.DIRECTORY;
import static io.barnabas.log.Samples.ID;
import static io.barnabas.log.Samples.config;
import static io.barnabas.log.Samples.fill;
import static io.barnabas.log.Samples.flushed;
import static io.barnabas.log.Samples.openWithoutJournal;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.log.directory.DamagedFolders;
import io.barnabas.log.directory.DamagedFolders.Damaged;
import io.barnabas.log.disk.ReservedSpace;
import io.barnabas.log.disk.WatchedDisk;
import io.barnabas.log.recovery.OffsetRange;
import io.barnabas.log.recovery.SetAsideFiles;
import io.barnabas.log.segment.Segment;
import io.barnabas.log.settings.LogConfig;
import io.barnabas.world.Disk;
import io.barnabas.world.DiskFile;
import io.barnabas.world.simulated.DelayRange;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedDisk;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import io.barnabas.world.simulated.filesystem.CrashMode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A folder of lost records stays marked until an operator acts. The log has ten batches. */
class UnacceptedLossTest {
  private static final LogConfig CONFIG = config("segment.bytes", "310", "retention.ms", "-1");

  private interface Step {
    void run(SimulatedWorld world, LogDirectory logs) throws Exception;
  }

  private SimulatedDisk disk = new SimulatedDisk(1L << 30);
  private long seed;

  /** Ends with a power loss, unless the step has ended with one. Returns whether it had not. */
  private boolean run(Step step) {
    SimulatedWorld world =
        new SimulatedWorld(seed++, SimulationOptions.defaults().withMaxSteps(50_000_000), disk);
    boolean[] isComplete = {false};
    RunEnd end =
        world.run(() -> {
          LogDirectory logs = openWithoutJournal(world);
          sleep(world, 1);
          step.run(world, logs);
          isComplete[0] = true;
          world.crash(CrashMode.LOSE_UNFLUSHED);
        });
    assertThat(end).isEqualTo(RunEnd.CRASHED);
    disk.crashAtOperation(Long.MAX_VALUE, CrashMode.RANDOM);
    return isComplete[0];
  }

  private static void sleep(SimulatedWorld world, int seconds) {
    world.threads().sleep(TimeUnit.SECONDS.toNanos(seconds));
  }

  private static PartitionLog acknowledgedBelow(long highWatermark, LogDirectory logs)
      throws IOException {
    PartitionLog log = logs.openOrCreate(ID, CONFIG);
    fill(log, 10);
    flushed(log);
    log.watchHighWatermark(() -> highWatermark);
    return log;
  }

  private static List<Damaged> losses(LogDirectory logs) {
    return logs.setAsideFolders().stream().filter(Damaged::isUnacceptedLoss).toList();
  }

  @Test
  void noPowerLossRemovesAcknowledgedRecordsWithoutAMarker() {
    boolean isComplete = false;
    for (int operation = 0; !isComplete; operation++) {
      long cut = operation;
      disk = new SimulatedDisk(1L << 30);
      isComplete =
          run((_, logs) -> {
            PartitionLog log = acknowledgedBelow(7, logs);
            disk.crashAtOperation(disk.operations() + cut, CrashMode.RANDOM);
            log.truncateTo(2, 0);
          });
      run((_, logs) -> {
        if (logs.openOrCreate(ID, CONFIG).view().logEndOffset() < 10) {
          assertThat(losses(logs)).as("after %s operations", cut).hasSize(1);
          assertThat(losses(logs).getFirst().reason()).contains("2 to 9", "below 7");
          assertThat(losses(logs).getFirst().topicId()).contains(ID.topicId());
        }
      });
    }
    run((_, logs) -> assertThat(losses(logs)).hasSize(1));
  }

  @Test
  void recordsThatAreFetchedAgainOrMayNeverHaveBeenAcknowledgedAreNoLoss() {
    run((_, logs) -> {
      PartitionLog log = acknowledgedBelow(7, logs);
      log.parts().truncation().presumeAcknowledged();
      log.truncateTo(8, 0);
      log.truncateToFetchAgain(0, 0);
      assertThat(logs.setAsideFolders()).hasSize(2);
      assertThat(losses(logs)).isEmpty();
    });
  }

  @Test
  void anAcceptanceSurvivesAPowerLossAndKeepsTheRecords() {
    run((world, logs) -> {
      acknowledgedBelow(7, logs).truncateFullyAndStartAt(2, 0);
      Path folder = losses(logs).getFirst().folder();
      for (int time = 0; time < 2; time++) {
        CompletableFuture<Void> accepted = logs.acceptLoss(folder);
        sleep(world, 1);
        assertThat(accepted).isCompleted();
        assertThat(losses(logs)).isEmpty();
      }
    });
    run((_, logs) -> {
      assertThat(losses(logs)).isEmpty();
      assertThat(logs.setAsideFolders()).map(Damaged::hasRecords).containsExactly(true);
    });
  }

  @Test
  void deletingTheFolderAcceptsTheLoss() {
    run((world, logs) -> {
      acknowledgedBelow(7, logs).truncateTo(2, 0);
      Path folder = losses(logs).getFirst().folder();
      Disk.deleteWithFiles(disk, folder);
      CompletableFuture<Void> accepted = logs.acceptLoss(folder);
      sleep(world, 6);
      assertThat(accepted).isCompleted();
      assertThat(logs.setAsideFolders()).isEmpty();
    });
  }

  @Test
  void aCorruptMarkerIsStillALossAndNamesNoOtherTopic() {
    run((_, logs) -> {
      acknowledgedBelow(7, logs).truncateTo(2, 0);
      disk.corrupt(losses(logs).getFirst().folder().resolve(SetAsideFiles.UNACCEPTED_LOSS), 3, 1);
    });
    run((_, logs) -> assertThat(losses(logs).getFirst().topicId()).isEmpty());
  }

  private DamagedFolders folders(SimulatedWorld world) throws IOException {
    Path directory = DIRECTORY.resolveSibling("other");
    disk.createDirectories(directory);
    return new DamagedFolders(world, disk, directory, new ReservedSpace(disk, directory));
  }

  private Path fillWith(int bytes, SetAsideFiles aside) throws IOException {
    aside.createFolder();
    try (DiskFile file = disk.openForAppend(aside.folder().resolve("0".repeat(20) + ".log"))) {
      file.append(ByteBuffer.allocate(bytes));
    }
    aside.finish();
    return aside.folder();
  }

  @ParameterizedTest
  @CsvSource({"11, 100", "10000, 99990", "10002, 99990"})
  void consumersStopAtEachRangeOfALoss(int ranges, long lastRangeFrom) {
    long first = 100_000_000_000_000_000L;
    List<OffsetRange> lost =
        LongStream.range(0, ranges)
            .mapToObj(index -> new OffsetRange(first + 10 * index, first + 10 * index + 2))
            .toList();
    run((world, _) -> {
      DamagedFolders folders = folders(world);
      fillWith(0, folders.forLoss(ID, "Lost.").withUnreadable(lost));
      long end = lost.getLast().toOffset();
      assertThat(folders.nextUnacceptedLoss(ID, first + 2)).contains(lost.get(1));
      assertThat(folders.nextUnacceptedLoss(ID, end - 1))
          .contains(new OffsetRange(first + lastRangeFrom, end));
      assertThat(folders.nextUnacceptedLoss(ID, end)).isEmpty();
    });
  }

  @Test
  void overlappingRangesAreOneLossAndAnEmptyRangeIsNone() {
    List<OffsetRange> lost =
        List.of(
            new OffsetRange(2, 2),
            new OffsetRange(5, 20),
            new OffsetRange(7, 9),
            new OffsetRange(15, 22),
            new OffsetRange(22, 23));
    run((world, _) -> {
      DamagedFolders folders = folders(world);
      fillWith(0, folders.forLoss(ID, "Lost.").withUnreadable(lost));
      for (long offset = 0; offset < 22; offset++) {
        assertThat(folders.nextUnacceptedLoss(ID, offset)).contains(new OffsetRange(5, 22));
      }
      assertThat(folders.nextUnacceptedLoss(ID, 22)).contains(lost.getLast());
    });
  }

  @Test
  void withACorruptMarkerConsumersStopInTheTopicThatTheFolderNames() {
    OffsetRange lost = new OffsetRange(3, 5);
    run((world, _) -> {
      Path folder = fillWith(0, folders(world).forLoss(ID, "Lost.").withUnreadable(List.of(lost)));
      disk.corrupt(folder.resolve(SetAsideFiles.UNACCEPTED_LOSS), 3, 1);
      DamagedFolders folders = folders(world);
      folders.readExisting();
      assertThat(folders.nextUnacceptedLoss(ID, 0)).contains(lost);
      TopicIdPartition other = new TopicIdPartition(new Uuid(9, 9), ID.partition(), "other");
      assertThat(folders.nextUnacceptedLoss(other, 0)).isEmpty();
    });
  }

  @Test
  void consumersStopAtALossAsSoonAsItsDirectoryIsOpen() {
    OffsetRange lost = new OffsetRange(3, 5);
    run((world, logs) -> {
      logs.close();
      DamagedFolders folders =
          new DamagedFolders(world, disk, DIRECTORY, new ReservedSpace(disk, DIRECTORY));
      fillWith(0, folders.forLoss(ID, "Lost.").withUnreadable(List.of(lost)));
      disk.slowDown(DelayRange.ofMicros(1_000, 1_000));
      assertThat(openWithoutJournal(world).nextUnacceptedLoss(ID, 0)).contains(lost);
    });
  }

  @Test
  void aCopyOfLostRecordsReplacesThePartThatAnEarlierAttemptHasLeft() {
    run((world, logs) -> {
      acknowledgedBelow(7, logs);
      Path logFolder = DIRECTORY.resolve(ID.topicPartition().toString());
      String name = Segment.name(0, ".log");
      SetAsideFiles aside = folders(world).forLoss(ID, "Lost.");
      fillWith(5, aside);
      aside.createFolderWithTail(new Segment(new WatchedDisk(disk, world), logFolder, 0, 0), 0, 0);
      assertThat(disk.content(aside.folder().resolve(name)))
          .isNotEmpty()
          .isEqualTo(disk.content(logFolder.resolve(name)));
    });
  }

  @Test
  void theLimitOnBytesTakesOnlyTheRecordsOfALoss() {
    run((world, _) -> {
      DamagedFolders folders = folders(world);
      Path loss = fillWith(1 << 20, folders.forLoss(ID, "Lost."));
      sleep(world, 1);
      fillWith(1 << 20, folders.forPartition(ID, "Older note."));
      sleep(world, 1);
      fillWith(1 << 20, folders.forPartition(ID, "Newer note."));
      disk.resize(5 << 20);
      folders.refreshAndEnforceLimits();
      folders.refreshAndEnforceLimits();
      assertThat(folders.all()).map(Damaged::reason).containsExactly("Newer note.", "Lost.");
      assertThat(folders.all().getLast().isUnacceptedLoss()).isTrue();
      assertThat(folders.all().getLast().hasRecords()).isFalse();
      assertThat(disk.list(loss))
          .map(Path::toString)
          .containsExactlyInAnyOrder(SetAsideFiles.REASON, SetAsideFiles.UNACCEPTED_LOSS);
    });
  }

  @Test
  @Tag("slow")
  void theLimitOnFoldersLeavesEachPartitionItsNewestLossAndThoseThatStopConsumers() {
    run((world, _) -> {
      DamagedFolders folders = folders(world);
      TopicIdPartition other = new TopicIdPartition(ID.topicId(), 1, ID.topic());
      Path only = fillWith(0, folders.forLoss(other, "The only one."));
      List<OffsetRange> offsets = List.of(new OffsetRange(3, 5));
      fillWith(0, folders.forLoss(ID, "Consumers stop here.").withUnreadable(offsets));
      sleep(world, 1);
      List<Path> expendable = new ArrayList<>();
      expendable.add(fillWith(0, folders.forLoss(ID, "The first of many.")));
      sleep(world, 1);
      for (int count = 2; count < 10_000; count++) {
        if (count == 5_000) {
          expendable.add(fillWith(0, folders.forPartition(ID, "A note.")));
        }
        fillWith(0, folders.forLoss(ID, "Another."));
      }
      folders.refreshAndEnforceLimits();
      assertThat(folders.all().size()).isEqualTo(10_000);
      assertThat(disk.exists(only)).isTrue();
      assertThat(folders.nextUnacceptedLoss(ID, 0)).contains(offsets.getFirst());
      for (Path folder : expendable) {
        assertThat(disk.exists(folder)).isFalse();
      }
    });
  }
}
