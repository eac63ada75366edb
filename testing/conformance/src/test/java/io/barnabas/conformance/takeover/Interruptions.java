package io.barnabas.conformance.takeover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.control.identity.TakeoverStage;
import io.barnabas.server.Node;
import io.barnabas.server.NodeCatalog;
import io.barnabas.settings.NodeSettings;
import io.barnabas.settings.SettingsException;
import io.barnabas.takeover.KeptFiles;
import io.barnabas.takeover.Outcome;
import io.barnabas.takeover.Takeover;
import io.barnabas.takeover.directory.KafkaDirectory;
import io.barnabas.takeover.plan.NodeFile;
import io.barnabas.takeover.plan.Plan;
import io.barnabas.world.simulated.filesystem.CrashMode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Map;

/** Crashes and full disks during a takeover, on simulated copies of a stopped node. */
final class Interruptions {
  static final SimulatedCopy.Step<KeptFiles.Undo> UNDO =
      (world, node) -> new KeptFiles(world.disk(), node).undo(true);

  private Interruptions() {}

  /**
   * Crashes an apply, and then repeats it on one copy and undoes it on another.
   *
   * @param stride 1 crashes it at each of the disk's operations
   */
  static void assertApplyGoesOnAndUndoGoesBack(
      Map<String, String> settings, Plan plan, CrashMode mode, int stride) throws Exception {
    SimulatedCopy whole = new SimulatedCopy(settings);
    Map<Path, ByteBuffer> kafkas = whole.files();
    SimulatedCopy.Step<Outcome> apply = (world, node) -> new Takeover(world, node).apply(plan);
    assertThat(whole.call(apply).obstacles()).isEmpty();
    Map<Path, ByteBuffer> takenOver = whole.files();
    int operation = 0;
    for (; ; operation += stride) {
      SimulatedCopy resumed = new SimulatedCopy(settings);
      SimulatedCopy undone = new SimulatedCopy(settings);
      if (!resumed.crashes(operation, mode, apply) || !undone.crashes(operation, mode, apply)) {
        break;
      }
      if (hasNoRenameHalfDone(resumed)) {
        assertNeitherStartsHalfDone(resumed, takenOver);
        fillUp(resumed, apply);
        assertThat(resumed.call(apply).obstacles()).isEmpty();
        assertThat(resumed.files()).as("resumed after operation " + operation).isEqualTo(takenOver);
        undone.call(UNDO);
        assertThat(undone.files()).as("undone after operation " + operation).isEqualTo(kafkas);
      }
    }
    assertThat(operation).isGreaterThan(100);
  }

  /** Tries a step on a disk without free space, where it must not harm anything. */
  private static void fillUp(SimulatedCopy node, SimulatedCopy.Step<?> step) throws Exception {
    node.disk.resize(
        SimulatedCopy.DISK_BYTES - node.disk.usableBytes(node.node().directories().getFirst()));
    node.call((world, file) -> {
      try {
        return step.on(world, file);
      } catch (IOException e) {
        return assertThat(e).hasMessageContaining("No space");
      }
    });
    node.disk.resize(SimulatedCopy.DISK_BYTES);
  }

  /**
   * The simulated disk can keep both names of a file that was moved to another directory, which a
   * journaling file system does not. Such a directory is refused, with both copies.
   */
  static boolean hasNoRenameHalfDone(SimulatedCopy node) throws Exception {
    for (Path each : node.node().directories()) {
      String checkpoint = KafkaDirectory.RECOVERY_POINTS;
      if (TakeoverStage.of(node.disk, each) == TakeoverStage.MOVING
          && node.disk.exists(each.resolve(checkpoint))
          && node.disk.exists(each.resolve(".kafka").resolve(checkpoint))) {
        assertThatThrownBy(() -> node.call(UNDO)).hasStackTraceContaining("both exist");
        return false;
      }
    }
    return true;
  }

  private static void assertNeitherStartsHalfDone(
      SimulatedCopy node, Map<Path, ByteBuffer> takenOver) throws Exception {
    Path data = node.node().directories().getFirst();
    if (TakeoverStage.of(node.disk, data) == TakeoverStage.TAKEN_OVER) {
      assertThat(node.files()).isEqualTo(takenOver);
    } else {
      assertThatThrownBy(() -> node.call((world, file) -> Node.start(world, withoutNetwork(file))))
          .hasStackTraceContaining(
              TakeoverStage.of(node.disk, data).isHalfDone()
                  ? "is half done"
                  : "of an Apache Kafka broker");
    }
  }

  static NodeSettings withoutNetwork(NodeFile file) throws SettingsException {
    return NodeCatalog.SETTINGS.parse(Map.of("log.dirs", file.text("log.dirs").orElseThrow()));
  }
}
