package io.barnabas.log;

import static io.barnabas.log.Samples.DIRECTORY;
import static io.barnabas.log.Samples.batch;
import static io.barnabas.log.Samples.config;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.log.batch.Origin;
import io.barnabas.log.partition.AppendContext;
import io.barnabas.log.settings.JournalOptions;
import io.barnabas.log.settings.LogDirectoryOptions;
import io.barnabas.world.Durations;
import io.barnabas.world.WorldThread;
import io.barnabas.world.simulated.DelayRange;
import io.barnabas.world.simulated.DiskOperation;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedDisk;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import io.barnabas.world.simulated.WorldEvent;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Counts the fsyncs and the journal's files under loads with many partitions. All sizes are a
 * sixteenth of the real ones, so that the data fits into memory: on a disk of 2 GiB a journal file
 * has 1 MiB, and a batch of 1 KiB stands for a producer's default batch.
 */
class JournalLoadTest {
  private static final long DISK_BYTES = 2L << 30;
  private static final int FILE_BYTES = 1 << 20;
  private static final double BYTES_PER_SCALED_MB = 1_000_000 / 16.0;
  private static final int USUAL_FILES = 8;

  /** A request of 400 KB, of which a connection has five in flight. */
  private static final int BATCHES_PER_REQUEST = 25;

  private static final int REQUESTS_IN_FLIGHT = 5;

  /** A steady load sends this many batches at a time, which fill 87 % of a journal file. */
  private static final int BATCHES_PER_ROUND = 14;

  /** A fetch response of 10 MiB. */
  private static final int BATCHES_PER_FETCH = 640;

  private final SimulatedDisk disk = new SimulatedDisk(DISK_BYTES);
  private final SimulatedWorld world =
      new SimulatedWorld(1, SimulationOptions.defaults().withInterleaving(50, 50), disk);
  private final List<PartitionLog> logs = new ArrayList<>();
  private JournalOptions journal = JournalOptions.ofBytes(JournalOptions.DEFAULT_BYTES);
  private ByteBuffer batch = batch("x".repeat(950));
  private long fsyncs;
  private long appendedBytes;
  private int nextLog;

  private void run(int partitions, SimulatedWorld.Body load) {
    world.observe(event -> {
      if (event instanceof WorldEvent.DiskChanged change
          && (change.operation() == DiskOperation.FSYNC
              || change.operation() == DiskOperation.FSYNC_DIRECTORY)
          && change.path().toString().contains("/topic-")) {
        fsyncs++;
      }
    });
    RunEnd end =
        world.run(() -> {
          LogDirectory directory =
              LogDirectory.open(
                  world, DIRECTORY, LogDirectoryOptions.defaults().withJournal(journal));
          for (int i = 0; i < partitions; i++) {
            var id = new TopicIdPartition(new Uuid(1, 2), i, "topic");
            logs.add(directory.openOrCreate(id, config("retention.ms", "-1")));
          }
          // A log's first record also causes fsyncs of its folder and its leader epochs.
          send(partitions).join();
          sleepSeconds(60);
          fsyncs = 0;
          appendedBytes = 0;
          load.run();
          assertThat(directory.failure()).isEmpty();
        });
    assertThat(end).isEqualTo(RunEnd.FINISHED);
  }

  private void sleepSeconds(int seconds) {
    world.threads().sleep(TimeUnit.SECONDS.toNanos(seconds));
  }

  private void append(PartitionLog log, Origin origin) {
    ByteBuffer bytes = ByteBuffer.allocate(batch.remaining()).put(batch.duplicate()).flip();
    bytes.putLong(0, origin == Origin.FOLLOWER ? log.view().logEndOffset() : 0).putInt(12, 0);
    try {
      log.append(bytes, AppendContext.unflushed(0, origin));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    appendedBytes += batch.remaining();
  }

  /** Appends a batch to each of the next logs, as a Produce request does. */
  private CompletableFuture<Void> send(int batches) {
    List<PartitionLog> changed = new ArrayList<>();
    for (int i = 0; i < batches; i++) {
      changed.add(logs.get(nextLog++ % logs.size()));
      append(changed.getLast(), Origin.CLIENT);
    }
    changed.forEach(PartitionLog::scheduleFlushForAcknowledgement);
    return whenFlushed(changed);
  }

  private static CompletableFuture<Void> whenFlushed(List<PartitionLog> changed) {
    CompletableFuture<?>[] each = new CompletableFuture<?>[changed.size()];
    for (int i = 0; i < each.length; i++) {
      CompletableFuture<Boolean> flushed = new CompletableFuture<>();
      PartitionLog log = changed.get(i);
      log.whenFlushed(log.view().logEndOffset(), () -> flushed.complete(true));
      each[i] = flushed;
    }
    return CompletableFuture.allOf(each);
  }

  private void inParallel(int threads, IntConsumer body) {
    IntStream.range(0, threads)
        .mapToObj(i -> world.threads().startPlatform("load-" + i, () -> body.accept(i)))
        .toList()
        .forEach(WorldThread::join);
  }

  private void produce(int connections, long bytes) {
    inParallel(
        connections,
        _ -> {
          Deque<CompletableFuture<Void>> inFlight = new ArrayDeque<>();
          while (appendedBytes < bytes) {
            inFlight.add(send(BATCHES_PER_REQUEST));
            if (inFlight.size() == REQUESTS_IN_FLIGHT) {
              inFlight.remove().join();
            }
          }
          inFlight.forEach(CompletableFuture::join);
        });
  }

  private void fetch(List<PartitionLog> followed, long bytes) {
    int next = 0;
    while (appendedBytes < bytes) {
      List<PartitionLog> changed = new ArrayList<>();
      for (int i = 0; i < BATCHES_PER_FETCH; i++) {
        changed.add(followed.get(next++ % followed.size()));
        append(changed.getLast(), Origin.FOLLOWER);
      }
      PartitionLog.flushForAcknowledgement(changed);
      whenFlushed(changed).join();
    }
  }

  private double fsyncsPerMb() {
    return fsyncs / (appendedBytes / BYTES_PER_SCALED_MB);
  }

  private long journalFiles() throws IOException {
    return disk.list(DIRECTORY).stream().filter(it -> it.toString().startsWith("journal.")).count();
  }

  /** The load fills the grown journal, and ends before the next checkpoint. */
  @ParameterizedTest
  @ValueSource(ints = {1, 10, 50})
  @Tag("slow")
  void twoThousandPartitionsNeedAtMostFiveFsyncsPerMb(int connections) {
    run(2_000, () -> produce(connections, 70L * FILE_BYTES));
    assertThat(fsyncsPerMb()).isBetween(2.0, 5.0);
  }

  @Test
  @Tag("slow")
  void aFollowerOfTwoThousandPartitionsNeedsAtMostFiveFsyncsPerMb() {
    run(
        2_000,
        () -> inParallel(4, i -> fetch(logs.subList(500 * i, 500 * (i + 1)), 70L * FILE_BYTES)));
    assertThat(fsyncsPerMb()).isBetween(2.0, 5.0);
  }

  /**
   * A checkpoint depends on the real size of each log. This test therefore divides the number of
   * partitions, the rate and the journal by 64 instead, which leaves the fsyncs per MB the same.
   */
  @ParameterizedTest
  @ValueSource(ints = {35, 50})
  @Tag("slow")
  void twoThousandPartitionsNeedAtMostFiveFsyncsPerMbOverSeveralCheckpoints(int mbPerSecond) {
    journal = new JournalOptions(256 << 10, USUAL_FILES, 64, 1, 64 << 10, 500, 2_048);
    batch = batch("x".repeat(4_000));
    run(
        2_000 / 64,
        () -> {
          produceSteadily(mbPerSecond * 1_000_000 / 64, 2);
          fsyncs = 0;
          appendedBytes = 0;
          produceSteadily(mbPerSecond * 1_000_000 / 64, 3);
        });
    assertThat(fsyncs / (appendedBytes / 1e6)).isBetween(2.0, 5.0);
  }

  private void produceSteadily(int bytesPerSecond, int minutes) {
    long pauseNanos =
        TimeUnit.SECONDS.toNanos(BATCHES_PER_ROUND) * batch.remaining() / bytesPerSecond;
    long dueNanos = world.clock().nanoTime();
    for (long i = 0; i < TimeUnit.MINUTES.toNanos(minutes) / pauseNanos; i++) {
      send(BATCHES_PER_ROUND).join();
      dueNanos += pauseNanos;
      world.threads().sleep(Math.max(0, dueNanos - world.clock().nanoTime()));
    }
  }

  /** Lets the next checkpoint find that each log has grown by the given number of KiB. */
  private void growAndAwaitCheckpoint(int... kib) {
    batch = batch("x".repeat(16_300));
    for (int i = 0; i < kib.length; i++) {
      for (int done = 0; done < kib[i] << 10; done += batch.remaining()) {
        append(logs.get(i), Origin.CLIENT);
      }
    }
    PartitionLog.flushForAcknowledgement(logs);
    sleepSeconds(60);
  }

  private List<Boolean> areCovered() {
    return logs.stream()
        .map(log -> log.parts().maintenance().lockAndCountUncovered() == 0)
        .toList();
  }

  @Test
  void aCheckpointCoversTheLargestLogsUntilTheAverageIsBelowOneMib() {
    run(
        10,
        () -> {
          // The six idle logs do not count.
          sleepSeconds(10);
          growAndAwaitCheckpoint(2_200, 1_200, 2_400, 1_400);
          assertThat(areCovered()).startsWith(true, false, true, false);
          sleepSeconds(120);
          assertThat(areCovered()).startsWith(true, true, true, true);
        });
  }

  /** A producer begins a new round during each write, so the journal is never idle. */
  @Test
  void aFollowerWaitsForOneJournalWriteHoweverManyPartitionsItHasFetched() {
    run(
        101,
        () -> {
          List<PartitionLog> fetched = logs.subList(0, 100);
          AtomicBoolean isProducing = new AtomicBoolean(true);
          disk.slowDown(new DelayRange(50_000_000, 50_000_000));
          fetched.forEach(log -> append(log, Origin.FOLLOWER));
          WorldThread producer =
              world
                  .threads()
                  .startPlatform(
                      "producer",
                      () -> {
                        while (isProducing.get()) {
                          append(logs.getLast(), Origin.CLIENT);
                          world.threads().sleep(1_000_000);
                        }
                      });
          Durations writes = world.counters().durations("journal-write-time");
          long before = writes.count();

          PartitionLog.flushForAcknowledgement(fetched);

          assertThat(writes.count() - before).isEqualTo(1);
          assertThat(whenFlushed(fetched)).isDone();
          isProducing.set(false);
          producer.join();
        });
  }

  @Test
  void withFewPartitionsTheJournalKeepsItsUsualSize() {
    run(
        250,
        () -> {
          produce(2, 12L * FILE_BYTES);
          assertThat(journalFiles()).isEqualTo(USUAL_FILES);
        });
  }

  @Test
  void theJournalGrowsForManyPartitionsAndShrinksAfterTheLoad() {
    run(
        600,
        () -> {
          produce(2, 14L * FILE_BYTES);
          assertThat(journalFiles()).isBetween(12L, 14L);
          sleepSeconds(90);
          assertThat(journalFiles()).isEqualTo(USUAL_FILES);
        });
  }

  @Test
  void aGrownJournalGivesItsSpaceToRecordsWhenTheDiskFills() {
    run(
        600,
        () -> {
          produce(2, 14L * FILE_BYTES);
          disk.resize(DISK_BYTES - disk.usableBytes(DIRECTORY) + 10L * FILE_BYTES);
          // With all its files, the journal would need that much space for its replay.
          produce(1, 15L * FILE_BYTES);
          sleepSeconds(15);
          assertThat(journalFiles()).isEqualTo(USUAL_FILES);
          assertThatThrownBy(
                  () -> {
                    while (true) {
                      send(BATCHES_PER_REQUEST).join();
                    }
                  })
              .isInstanceOf(KafkaStorageException.class);
          assertThat(disk.usableBytes(DIRECTORY)).isLessThan(7L * FILE_BYTES);
        });
  }

  @Test
  void manyPartitionsWithALowRateDoNotMakeTheJournalGrow() {
    run(
        600,
        () -> {
          for (int i = 0; i < 60; i++) {
            for (PartitionLog log : logs) {
              log.append(batch("x".repeat(150)), AppendContext.unflushed(0, Origin.CLIENT));
            }
            PartitionLog.flushForAcknowledgement(logs);
            sleepSeconds(4);
          }
          assertThat(journalFiles()).isLessThanOrEqualTo(USUAL_FILES);
        });
  }

  /** Sends each log a record every 15 seconds, for five minutes. */
  private void trickle() {
    for (int i = 0; i < 20; i++) {
      for (PartitionLog log : logs) {
        try {
          log.append(batch("x"), AppendContext.unflushed(0, Origin.CLIENT));
        } catch (IOException e) {
          throw new UncheckedIOException(e);
        }
      }
      PartitionLog.flushForAcknowledgement(logs);
      sleepSeconds(15);
    }
  }

  @Test
  void manyRarelyUsedLogsAreFsyncedOnceInFiveMinutes() {
    run(
        500,
        () -> {
          trickle();
          assertThat(fsyncs).isBetween(500L, 2 * 500L);
          sleepSeconds(330);
          assertThat(logs).allMatch(log -> log.durableEnd() == log.view().logEndOffset());
          assertThat(Samples.directory(logs.getFirst()).services().openFiles().count()).isZero();
        });
  }

  @Test
  void rarelyUsedLogsAreFsyncedAtOnceIfTheyKeepTooManyFilesOpen() {
    journal = JournalOptions.ofBytes(JournalOptions.DEFAULT_BYTES, 299);
    run(
        300,
        () -> {
          trickle();
          assertThat(logs).allMatch(log -> log.durableEnd() == log.view().logEndOffset());
          assertThat(fsyncs).isEqualTo(20 * 300);
        });
  }

  @Test
  void appendsWaitOnlyBrieflyForAJournalThatHangs() {
    run(
        100,
        () -> {
          disk.hang(
              DelayRange.ofMicros(60_000_000, 60_000_000),
              path -> path.toString().contains("/journal."));
          long beganNanos = world.clock().nanoTime();
          var _ = send(2_000);
          assertThat(TimeUnit.NANOSECONDS.toMillis(world.clock().nanoTime() - beganNanos))
              .isBetween(1_000L, 1_500L);
          whenFlushed(logs).join();
          assertThat(logs).allMatch(log -> log.durableEnd() == log.view().logEndOffset());
        });
  }
}
