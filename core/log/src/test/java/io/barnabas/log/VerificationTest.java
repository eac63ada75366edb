package io.barnabas.log;

import static io.barnabas.log.Samples.CLIENT;
import static io.barnabas.log.Samples.DIRECTORY;
import static io.barnabas.log.Samples.FOLDER;
import static io.barnabas.log.Samples.ID;
import static io.barnabas.log.Samples.batch;
import static io.barnabas.log.Samples.expected;
import static io.barnabas.log.Samples.fill;
import static io.barnabas.log.Samples.log;
import static io.barnabas.log.Samples.open;
import static io.barnabas.log.Samples.valuesOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.barnabas.log.segment.CorruptLogException;
import io.barnabas.log.settings.CleanerOptions;
import io.barnabas.log.settings.LogConfig;
import io.barnabas.log.settings.LogDirectoryOptions;
import io.barnabas.world.Threads;
import io.barnabas.world.simulated.DelayRange;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedMachine;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.record.internal.Records;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A log notices flipped bits in its records. */
class VerificationTest {
  private static final int RECORDS = 20;

  /** The position of the second of the four batches in a segment. */
  private static final int IN_A_VALUE = 75 + 72;

  private static final LogConfig CONFIG =
      Samples.config("segment.bytes", "310", "index.interval.bytes", "1", "retention.ms", "-1");

  private interface Body {
    void run(SimulatedMachine machine) throws Exception;
  }

  private static void run(Body body) {
    SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
    assertThat(world.run(() -> body.run(world.machine("n1")))).isEqualTo(RunEnd.FINISHED);
  }

  private static void flip(SimulatedMachine machine, long base, long position) throws Exception {
    machine.disk().corrupt(log(base), position, 0x10);
  }

  private static long verifyAll(PartitionLog log, int step) throws CorruptLogException {
    long next = 0;
    while (next < log.view().logEndOffset()) {
      long after = log.verifyChecksums(next, step);
      assertThat(after).isGreaterThan(next);
      next = after;
    }
    return next;
  }

  /**
   * Runs a step on an open log in which the batch of offset 5 has just become corrupt, long after
   * it was written and before the next scrub.
   */
  private static void withCorruptHeader(int byteOfHeader, int mask, RestartedLog.Step step) {
    run(machine -> {
      try (LogDirectory logs = open(machine)) {
        PartitionLog log = logs.openOrCreate(ID, CONFIG);
        for (int offset = 0; offset < RECORDS; offset++) {
          log.append(batch(Compression.NONE, 1_000 + offset, "value-" + offset), CLIENT);
        }
        Samples.flushed(log);
        log.sealRolledSegments();
        machine.disk().corrupt(log(4), 75 + byteOfHeader, mask);
        // Concurrent readers overlap only if reads take time.
        machine.disk().hang(new DelayRange(1_000_000, 1_000_000), log(4)::equals);
        step.run(log);
      }
    });
  }

  /**
   * The cases are a higher and a lower base offset, and a length that is too long and too short.
   */
  @ParameterizedTest
  @CsvSource({"0, 1", "7, 8", "7, 1", "8, 64", "11, 32"})
  void aReadDoesNotSkipABatchWithACorruptHeader(int byteOfHeader, int mask) {
    withCorruptHeader(
        byteOfHeader,
        mask,
        log -> {
          assertThatThrownBy(() -> log.read(5, RECORDS, 1 << 20, true))
              .isInstanceOf(KafkaStorageException.class);
          assertThat(log.isUsable()).isFalse();
        });
  }

  @ParameterizedTest
  @ValueSource(strings = {"delete", "compact"})
  void noneOfTwoConcurrentReadsSkipsTheRestOfASegment(String cleanupPolicy) {
    withCorruptHeader(
        Records.SIZE_OFFSET,
        0x40,
        log -> {
          log.updateConfig(Samples.config("cleanup.policy", cleanupPolicy));
          Threads threads = RestartedLog.world(log).threads();
          List<Throwable> failures = new ArrayList<>();
          Runnable reader = () -> failures.add(catchThrowable(() -> log.read(6, RECORDS, 1, true)));
          var _ = threads.startPlatform("first", reader);
          var _ = threads.startPlatform("second", reader);
          threads.sleep(TimeUnit.SECONDS.toNanos(1));
          assertThat(failures).hasSize(2).allMatch(KafkaStorageException.class::isInstance);
        });
  }

  /** The length in the last case is wrong, but ends within the segment. */
  @ParameterizedTest
  @CsvSource({"5, 8, 64", "7, 8, 64", "6, 11, 64"})
  void aSearchByTimeDoesNotSkipTheRestOfASegmentAfterACorruptLength(
      int offset, int byteOfHeader, int mask) {
    withCorruptHeader(
        byteOfHeader,
        mask,
        log -> {
          assertThatThrownBy(() -> log.offsetForTimestamp(1_000 + offset))
              .isInstanceOf(KafkaStorageException.class);
          assertThat(log.isUsable()).isFalse();
        });
  }

  @Test
  void aSearchForTheGreatestTimestampDoesNotStopAtACorruptLength() {
    withCorruptHeader(
        Records.SIZE_OFFSET,
        0x40,
        log ->
            assertThatThrownBy(() -> log.maxTimestamp(7))
                .isInstanceOf(KafkaStorageException.class));
  }

  @Test
  void aMoveDoesNotSkipTheRestOfASegmentAfterACorruptLength() {
    withCorruptHeader(
        Records.SIZE_OFFSET,
        0x40,
        log -> {
          log.deleteRecordsBefore(6);
          assertThatThrownBy(() -> new RestartedLog(CONFIG).move(log, _ -> {}))
              .isInstanceOf(KafkaStorageException.class);
          assertThat(log.isUsable()).isFalse();
        });
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 100, 1_000_000})
  void anIntactLogPassesVerificationWhileItGrows(int step) {
    run(machine -> {
      try (LogDirectory logs = open(machine)) {
        PartitionLog log = logs.openOrCreate(ID, CONFIG);
        fill(log, RECORDS);
        assertThat(verifyAll(log, step)).isEqualTo(RECORDS);
        log.deleteRecordsBefore(7);
        log.truncateTo(RECORDS - 3, 0);
        assertThat(verifyAll(log, step)).isEqualTo(RECORDS - 3);
        assertThat(log.verifyChecksums(RECORDS, step)).isEqualTo(RECORDS);
        assertThat(log.isUsable()).isTrue();
      }
    });
  }

  /** Also in the fields that the checksum does not cover. */
  @Test
  void aBitThatFlipsAnywhereInABatchIsFound() {
    run(machine -> {
      try (LogDirectory logs = open(machine)) {
        PartitionLog first = logs.openOrCreate(ID, CONFIG);
        fill(first, RECORDS);
      }
      long base = 4;
      int size = machine.disk().content(log(base)).length;
      int batch = size / 4;
      for (int at = batch; at < 2 * batch; at++) {
        flip(machine, base, at);
        try (LogDirectory logs = open(machine)) {
          PartitionLog log = logs.openOrCreate(ID, CONFIG);
          assertThatThrownBy(() -> verifyAll(log, 1))
              .as("byte %s", at - batch)
              .isInstanceOf(CorruptLogException.class);
        } catch (CorruptLogException e) {
          assertThat(e.firstOffset()).isEqualTo(base + 1);
        }
        flip(machine, base, at);
      }
    });
  }

  /** A batch that is larger than the part of it that is read at a time. */
  @ParameterizedTest
  @ValueSource(ints = {70, 200_000, 400_000})
  void aLargeBatchIsComparedBitByBit(int place) {
    run(machine -> {
      int most = 1_000_000;
      try (LogDirectory logs = open(machine)) {
        PartitionLog log = logs.openOrCreate(ID, Samples.config());
        log.append(batch("x".repeat(400_000)), CLIENT);
        fill(log, 2);
        assertThat(log.verifyChecksums(0, most)).isEqualTo(2);
        flip(machine, 0, place);
        assertThatThrownBy(() -> log.verifyChecksums(0, most))
            .isInstanceOf(CorruptLogException.class);
      }
    });
  }

  /** The scrubber skips a closed log, and does not keep it in memory. */
  @Test
  void aClosedLogIsNoLongerScrubbed() {
    run(machine -> {
      try (LogDirectory logs = open(machine)) {
        PartitionLog log = logs.openOrCreate(ID, CONFIG);
        fill(log, RECORDS);
        machine.threads().sleep(TimeUnit.SECONDS.toNanos(20));
        logs.delete(ID);
        PartitionLog again = logs.openOrCreate(ID, CONFIG);
        fill(again, RECORDS);
        flip(machine, 4, IN_A_VALUE);
        machine.threads().sleep(TimeUnit.SECONDS.toNanos(20));
        assertThat(again.isUsable()).isFalse();
      }
    });
  }

  @Test
  void aCorruptLogRefusesAppendsAndReadsAndReleasesWaiters() {
    run(machine -> {
      try (LogDirectory logs = open(machine)) {
        List<TopicIdPartition> heard = new ArrayList<>();
        logs.onCorruption((id, damage) -> heard.add(id));
        PartitionLog log = logs.openOrCreate(ID, CONFIG);
        fill(log, RECORDS);
        flip(machine, 4, IN_A_VALUE);
        assertThat(log.verifyChecksums(0, 1_000_000)).isEqualTo(4);
        CorruptLogException e =
            catchThrowableOfType(
                CorruptLogException.class, () -> log.verifyChecksums(4, 1_000_000));
        assertThat(e.file()).isEqualTo(log(4));
        assertThat(e.firstOffset()).isEqualTo(5);
        assertThat(e.lastOffset()).as("of the one batch that is bad").isEqualTo(5);
        assertThat(heard).containsExactly(ID);
        assertThat(log.isUsable()).isFalse();
        assertThatThrownBy(() -> log.read(0, 1, 100, true))
            .isInstanceOf(KafkaStorageException.class);
        assertThatThrownBy(() -> log.append(batch("more"), CLIENT))
            .isInstanceOf(KafkaStorageException.class);
        List<String> told = new ArrayList<>();
        log.whenFlushed(RECORDS + 1, () -> told.add("told"));
        assertThat(told).containsExactly("told");
      }
    });
  }

  @Test
  void unreadRecordsAreScrubbedPeriodically() {
    run(machine -> {
      LogDirectoryOptions hourly =
          new LogDirectoryOptions(
              86_400_000,
              300_000,
              60_000,
              5_000,
              1 << 20,
              3_600_000,
              CleanerOptions.defaults(),
              LogDirectoryOptions.defaults().journal());
      try (LogDirectory logs = LogDirectory.open(machine, DIRECTORY, hourly)) {
        List<TopicIdPartition> heard = new ArrayList<>();
        logs.onCorruption((id, damage) -> heard.add(id));
        PartitionLog log = logs.openOrCreate(ID, CONFIG);
        fill(log, RECORDS);
        machine.threads().sleep(TimeUnit.MINUTES.toNanos(1));
        flip(machine, 8, IN_A_VALUE);
        machine.threads().sleep(TimeUnit.MINUTES.toNanos(30));
        assertThat(heard).isEmpty();
        machine.threads().sleep(TimeUnit.HOURS.toNanos(1));
        assertThat(heard).containsExactly(ID);
      }
    });
  }

  @Test
  void eachDamagedCopyIsKeptUntilTheTopicIsDeleted() {
    run(machine -> {
      try (LogDirectory logs = open(machine)) {
        fill(logs.openOrCreate(ID, CONFIG), RECORDS);
        Path aside = logs.setCorruptAside(ID, "It was corrupt.").orElseThrow();
        PartitionLog anew = logs.openOrCreate(ID, CONFIG);
        assertThat(anew.view().logEndOffset()).isZero();
        fill(anew, 3);
        Path second = logs.setCorruptAside(ID, "It was corrupt.").orElseThrow();
        assertThat(logs.setCorruptAside(ID, "It was corrupt.")).isEmpty();
        assertThat(machine.disk().content(aside.resolve(log(0).getFileName())).length)
            .isGreaterThan(3 * batch("value-0").remaining());
        assertThat(machine.disk().content(second.resolve(log(0).getFileName())).length)
            .isEqualTo(3 * batch("value-0").remaining());
        fill(logs.openOrCreate(ID, CONFIG), 1);
        logs.delete(ID);
        machine.threads().sleep(TimeUnit.MINUTES.toNanos(2));
        assertThat(machine.disk().exists(aside)).isTrue();
        logs.deleteSetAsideFoldersOf(ID.topic());
        machine.threads().sleep(TimeUnit.SECONDS.toNanos(1));
        assertThat(machine.disk().exists(aside)).isFalse();
        assertThat(machine.disk().exists(second)).isFalse();
        assertThat(machine.disk().exists(FOLDER)).isFalse();
      }
    });
  }

  @Test
  void aCorruptLogIsReopenedOnlyIfAllBatchesAreValid() {
    run(machine -> {
      try (LogDirectory logs = open(machine)) {
        fill(logs.openOrCreate(ID, CONFIG), RECORDS);
      }
      flip(machine, 4, IN_A_VALUE);
      try (LogDirectory logs = open(machine)) {
        assertThat(logs.openOrCreate(ID, CONFIG).isUsable()).isTrue();
        assertThatThrownBy(() -> logs.reopen(ID, CONFIG, Integer.MAX_VALUE, true))
            .isInstanceOf(CorruptLogException.class);
        flip(machine, 4, IN_A_VALUE);
        PartitionLog log = logs.reopen(ID, CONFIG, Integer.MAX_VALUE, true);
        assertThat(valuesOf(log)).isEqualTo(expected(0, RECORDS));
        logs.setCorruptAside(ID, "It was corrupt.");
        assertThatThrownBy(() -> logs.reopen(ID, CONFIG, Integer.MAX_VALUE, true))
            .isInstanceOf(CorruptLogException.class)
            .hasMessageContaining("gone");
      }
    });
  }
}
