package io.barnabas.log;

import static io.barnabas.log.Compacted.batch;
import static io.barnabas.log.Compacted.contents;
import static io.barnabas.log.Samples.CLIENT;
import static io.barnabas.log.Samples.ID;
import static io.barnabas.log.Samples.config;
import static io.barnabas.log.Samples.flushed;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.log.batch.Origin;
import io.barnabas.log.partition.AppendContext;
import io.barnabas.log.settings.CleanerOptions;
import io.barnabas.log.settings.LogConfig;
import io.barnabas.world.simulated.DelayRange;
import io.barnabas.world.simulated.DiskOperation;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import java.util.zip.CRC32C;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;

/** Records of one log that cannot be compacted must not stop the compaction of the others. */
class CleanerTest {
  private static final TopicIdPartition OTHER = new TopicIdPartition(new Uuid(3, 4), 0, "other");
  private static final CleanerOptions ALWAYS =
      new CleanerOptions(true, 4 << 20, 0.9, Double.MAX_VALUE, 1_000);

  private static final int CHECKSUM_AT = 17;
  private static final int CHECKED_FROM = 21;
  private static final int RECORDS_AT = 61;

  /**
   * Records with the right checksum that no codec can read, as from a leader that accepted them.
   */
  private static ByteBuffer unreadable() {
    SimpleRecord record = Compacted.keyed(1_000, "a", "v".repeat(100));
    ByteBuffer batch = MemoryRecords.withRecords(Compression.lz4().build(), record).buffer();
    for (int i = RECORDS_AT; i < batch.limit(); i++) {
      batch.put(i, (byte) i);
    }
    CRC32C checksum = new CRC32C();
    checksum.update(batch.slice(CHECKED_FROM, batch.limit() - CHECKED_FROM));
    return batch.putInt(CHECKSUM_AT, (int) checksum.getValue());
  }

  @Test
  void anUnreadableBatchStopsCompactionOfItsOwnLogOnly() {
    SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
    assertThat(
            world.run(() -> {
              try (LogDirectory logs = Compacted.open(world, ALWAYS)) {
                LogConfig config = config("cleanup.policy", "compact", "segment.bytes", "230");
                PartitionLog bad = Compacted.log(logs, ID, config);
                PartitionLog good = Compacted.log(logs, OTHER, config);
                bad.append(unreadable(), new AppendContext(0, Origin.FOLLOWER));
                for (int i = 0; i < 8; i++) {
                  bad.append(batch("a", "v" + i), CLIENT);
                  good.append(batch("a", "v" + i), CLIENT);
                }
                flushed(bad);
                flushed(good);
                world.threads().sleep(TimeUnit.MINUTES.toNanos(1));
                assertThat(contents(good)).contains("7 a=v7").hasSizeLessThan(8);
                assertThat(bad.view()).isEqualTo(new LogView(0, 9, 9));
                assertThat(Compacted.batches(bad)).hasSize(9);
              }
            }))
        .isEqualTo(RunEnd.FINISHED);
  }

  @Test
  void aLogIsCompactedAfterAReadErrorThatDoesNotRecur() {
    SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
    assertThat(
            world.run(() -> {
              try (LogDirectory logs = Compacted.open(world, ALWAYS)) {
                LogConfig config = config("cleanup.policy", "compact", "segment.bytes", "230");
                PartitionLog log = Compacted.log(logs, ID, config);
                for (int i = 0; i < 8; i++) {
                  log.append(batch("a", "v" + i), CLIENT);
                }
                flushed(log);
                world.disk().failNext(DiskOperation.READ, path -> path.toString().endsWith(".log"));
                world.threads().sleep(TimeUnit.MINUTES.toNanos(1));
                assertThat(contents(log)).contains("7 a=v7").hasSizeLessThan(8);
              }
            }))
        .isEqualTo(RunEnd.FINISHED);
  }

  @Test
  void aLogWhosePassFailedIsTriedAgainWhileAnotherLogKeepsTheCleanerBusy() {
    // The busy log fills a segment during each of its passes.
    DelayRange slowFsyncs = DelayRange.ofMicros(10_000, 20_000);
    SimulatedWorld world =
        new SimulatedWorld(
            1,
            SimulationOptions.defaults().withDiskDelays(DelayRange.ofMicros(0, 100), slowFsyncs));
    assertThat(
            world.run(() -> {
              try (LogDirectory logs = Compacted.open(world, ALWAYS)) {
                LogConfig config =
                    config(
                        "cleanup.policy",
                        "compact",
                        "segment.bytes",
                        "230",
                        "min.cleanable.dirty.ratio",
                        "0");
                PartitionLog busy = Compacted.log(logs, ID, config);
                PartitionLog idle = Compacted.log(logs, OTHER, config);
                for (int i = 0; i < 8; i++) {
                  idle.append(batch("a", "v" + i), CLIENT);
                }
                flushed(idle);
                world
                    .disk()
                    .refuseNext(
                        DiskOperation.CREATE,
                        path -> path.toString().matches(".*/other-0/.*cleaned"));
                for (int i = 0; i < 300; i++) {
                  busy.append(batch("a", "v" + i), CLIENT);
                  world.threads().sleep(TimeUnit.MILLISECONDS.toNanos(50));
                }
                assertThat(contents(idle)).contains("7 a=v7").hasSizeLessThan(8);
              }
            }))
        .isEqualTo(RunEnd.FINISHED);
  }
}
