package io.barnabas.log;

import static io.barnabas.log.Samples.ID;
import static io.barnabas.log.Samples.batch;
import static io.barnabas.log.Samples.config;
import static io.barnabas.log.Samples.expected;
import static io.barnabas.log.Samples.fill;
import static io.barnabas.log.Samples.flushed;
import static io.barnabas.log.Samples.open;
import static io.barnabas.log.Samples.valuesOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.log.batch.BatchFormat;
import io.barnabas.log.batch.Origin;
import io.barnabas.log.partition.AppendContext;
import io.barnabas.world.simulated.DelayRange;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedDisk;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import io.barnabas.world.simulated.filesystem.CrashMode;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

/**
 * A start trusts the file of leader epochs below the recovery point. A sound batch must not count
 * as damaged because the file is behind.
 */
class EpochFileTest {
  private static final DelayRange SECOND = DelayRange.ofMicros(1_000_000, 1_000_001);

  private final SimulatedDisk disk = new SimulatedDisk(1L << 30);
  private long seed = 1;

  private interface Life {
    void run(LogDirectory logs, PartitionLog log) throws IOException;
  }

  private void untilThePowerIsLost(Life life) {
    SimulatedWorld world = new SimulatedWorld(seed++, SimulationOptions.defaults(), disk);
    RunEnd end =
        world.run(() -> {
          LogDirectory logs = open(world);
          life.run(logs, logs.openOrCreate(ID, config()));
          world.crash(CrashMode.LOSE_UNFLUSHED);
        });
    assertThat(end).isEqualTo(RunEnd.CRASHED);
  }

  private void hasAll(int records) {
    untilThePowerIsLost((logs, log) -> assertThat(valuesOf(log)).isEqualTo(expected(0, records)));
  }

  @Test
  void anEpochIsKnownOnlyOnceItsFileIsWritten() {
    untilThePowerIsLost((logs, log) -> {
      fill(log, 1);
      log.parts().flushes().lockAndSaveEpochs();
      disk.slowDown(SECOND);
      log.append(batch("value-1"), new AppendContext(5, Origin.CLIENT));
      flushed(log);
      // The housekeeper writes the file now, and needs longer for that than the next flush.
      log.append(batch("value-2"), new AppendContext(5, Origin.CLIENT));
      flushed(log);
      disk.heal();
      logs.services().checkpoint();
    });
    hasAll(3);
  }

  /** The next records may have an earlier epoch, if they come from another leader. */
  @Test
  void anEpochWithoutRecordsIsNotWritten() {
    untilThePowerIsLost((logs, log) -> {
      log.append(batch("value-0"), new AppendContext(3, Origin.CLIENT));
      log.assignEpochStart(9);
      flushed(log);
      log.parts().flushes().lockAndSaveEpochs();
      log.beginToFollow(10);
      ByteBuffer fetched = batch("value-1");
      fetched.putLong(0, 1).putInt(BatchFormat.LEADER_EPOCH, 3);
      log.append(fetched, new AppendContext(10, Origin.FOLLOWER));
      flushed(log);
      log.parts().flushes().lockAndSaveEpochs();
      logs.services().checkpoint();
    });
    hasAll(2);
  }

  /** The records at the start are fsynced only after the log is open; a batch may reach over it. */
  @Test
  void whereALogStartsIsNoRecoveryPoint() {
    untilThePowerIsLost((logs, log) -> {
      disk.slowDown(SECOND);
      log.append(batch("value-0", "value-1"), Samples.CLIENT);
      log.append(batch("value-2", "value-3"), Samples.CLIENT);
      flushed(log);
      // Before the epochs are written, so that the recovery point is 0.
      log.deleteRecordsBefore(3);
      disk.heal();
    });
    untilThePowerIsLost((logs, log) -> logs.services().checkpoint());
    untilThePowerIsLost((logs, log) -> assertThat(valuesOf(log)).isEqualTo(expected(3, 4)));
  }
}
