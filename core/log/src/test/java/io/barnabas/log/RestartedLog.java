package io.barnabas.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.log.inspect.Corruption;
import io.barnabas.log.inspect.Inspection;
import io.barnabas.log.settings.LogConfig;
import io.barnabas.log.settings.LogDirectoryOptions;
import io.barnabas.world.World;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedDisk;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import io.barnabas.world.simulated.filesystem.CrashMode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** One log on a simulated disk. Each step opens it anew, and its files are verified afterwards. */
final class RestartedLog {
  interface Step {
    void run(PartitionLog log) throws IOException;
  }

  private final SimulatedDisk disk = new SimulatedDisk(1L << 30);
  private final LogConfig config;

  RestartedLog(LogConfig config) {
    this.config = config;
  }

  SimulatedDisk disk() {
    return disk;
  }

  static World world(PartitionLog log) {
    return log.parts().context().directory.world();
  }

  void run(Step step) {
    assertThat(attempt(step)).isEqualTo(RunEnd.FINISHED);
  }

  private RunEnd attempt(Step step) {
    SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults(), disk);
    return world.run(() -> {
      try (LogDirectory directory = Samples.open(world)) {
        step.run(directory.openOrCreate(Samples.ID, config));
      }
      List<Corruption> found = new ArrayList<>();
      if (world.disk().exists(Samples.FOLDER)) {
        new Inspection(world.disk(), found::add).inspectFolder(Samples.FOLDER);
      }
      assertThat(found).isEmpty();
    });
  }

  /** Moves the log to another directory, and checks it there. */
  void move(PartitionLog log, Step check) throws IOException {
    try (LogDirectory target =
        LogDirectory.open(world(log), Path.of("/other"), LogDirectoryOptions.defaults())) {
      LogMove.begin(log, target).finish(log, Samples.directory(log));
      check.run(target.openOrCreate(Samples.ID, config));
    }
  }

  /** Cuts the power at each disk operation of a load in turn. */
  static void cutPowerEverywhere(LogConfig config, CrashMode mode, Step load, Step check) {
    for (long operation = 0; ; operation++) {
      RestartedLog log = new RestartedLog(config);
      log.disk.crashAtOperation(operation, mode);
      if (log.attempt(load) == RunEnd.FINISHED) {
        assertThat(operation).isPositive();
        return;
      }
      log.run(check);
    }
  }
}
