package io.barnabas.clusters.simulation.disks;

import static io.barnabas.clusters.simulation.ReplicaFiles.HIGH_WATERMARKS;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.barnabas.api.simulated.DirectoryCopy;
import io.barnabas.clusters.simulation.Action;
import io.barnabas.clusters.simulation.Faults;
import io.barnabas.clusters.simulation.Nodes;
import io.barnabas.clusters.simulation.ReplicaFiles;
import io.barnabas.clusters.simulation.SharedTopic;
import io.barnabas.clusters.simulation.SimulatedFeature;
import io.barnabas.clusters.simulation.Simulation;
import io.barnabas.clusters.simulation.causes.InjectedFaults.Fault;
import io.barnabas.clusters.simulation.operator.Upgrade;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.ReleaseLevels;
import io.barnabas.metadata.recovery.ReplicaHealth;
import io.barnabas.world.DiskFile;
import io.barnabas.world.simulated.filesystem.CrashMode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.ToIntFunction;
import org.apache.kafka.common.TopicPartition;

/**
 * The files of stopped nodes are damaged, and only of the main topic. Each acknowledged record of
 * that is on a second node, so none may be lost, even if a damaged node returns first. A seed
 * either damages one node in any way, or has {@link ScatteredFlips} on all of them.
 *
 * <p>{@code DamageMatrixTest} has all other kinds of damage, one at a time.
 */
public final class Damage implements SimulatedFeature {
  public static final String NAME = "damage";

  public static final String ON_SEVERAL_NODES = "damage on several nodes";

  /** The choice that a shortened log always ends below its checkpointed high watermark. */
  public static final String BELOW_CHECKPOINT = "logs end below their checkpoint";

  private static final String RECOVERY_POINTS = "recovery-point-offset-checkpoint";

  /**
   * Where a batch has the bytes that count 256 offsets and epochs. Its checksum leaves them out.
   */
  private static final int OFFSET_BYTE = 6;

  private static final int EPOCH_BYTE = 14;

  /** Long enough for an election without a node. */
  private static final int LATE_MS = 1_800;

  /** Returns false if the files are not such that it can happen. */
  private interface Harm {
    boolean apply(ReplicaFiles files) throws IOException;
  }

  private final Simulation run;
  private final Nodes nodes;
  private final ScatteredFlips scattered;
  private final boolean isScattered;
  private OptionalInt victim = OptionalInt.empty();
  private int done;
  private boolean hasFlipped;
  private boolean mayBeAtPreviousLevel;

  /** The newest committed metadata, which is known here even while no node runs. */
  private ClusterImage committed = ClusterImage.empty("");

  public Damage(Simulation run) {
    this.run = run;
    nodes = run.nodes();
    nodes.onEntry((_, after, _) -> committed = after);
    scattered = new ScatteredFlips(run);
    mayBeAtPreviousLevel = run.has(Upgrade.NAME);
    isScattered = run.plan().has(ON_SEVERAL_NODES, 40);
    if (!isScattered) {
      // Only another replica reveals that a disk has lost its newest records, and any fault may
      // keep that one away for longer than the default.
      nodes.set("replica.comparison.wait.ms", "600000");
      if (run.has(Jbod.NAME)) {
        // A replica on a failed disk is no longer eligible, so it could not replace a lost folder.
        nodes.faults().keepBadDisksOnOneNode();
      }
    }
  }

  @Override
  public List<Action> actions() {
    if (isScattered) {
      return List.of(Action.fault("flip bits of old records", 100, scattered::inflict));
    }
    return List.of(
        action("lose a folder", this::removeFolder),
        action("lose the end of a log", this::shorten),
        action("flip a bit of a record", files -> flip(files, batch -> batch.sizeBytes() - 2)),
        action("flip a bit of an epoch", files -> flip(files, _ -> EPOCH_BYTE)),
        action(
            "flip a bit of an offset",
            files -> !run.isCompacted(SharedTopic.MAIN) && flip(files, _ -> OFFSET_BYTE)));
  }

  private Action action(String name, Harm harm) {
    return Action.fault(name, 25, () -> inflict(harm));
  }

  private boolean inflict(Harm harm) {
    TopicPartition partition = new TopicPartition(SharedTopic.MAIN, run.below(2));
    if (victim.isEmpty()) {
      int leader = run.leader(partition.topic(), partition.partition()).orElse(1);
      victim = OptionalInt.of(nodes.faults().withBadDisk(leader));
    }
    int node = victim.getAsInt();
    run.awaitBriefly(
        600, () -> ReplicaFiles.of(nodes, node, partition).checkpointed(HIGH_WATERMARKS) > 0);
    mayBeAtPreviousLevel &= !ReleaseLevels.hasReplicaHealth(nodes.newest());
    int before = done;
    nodes.changeFilesAtNextStart(
        node,
        (_, _) -> {
          ReplicaFiles files = ReplicaFiles.of(nodes, node, partition);
          if (files.exists() && files.checkpointed(HIGH_WATERMARKS) > 0) {
            nodes.injected(Fault.DAMAGE, node);
            done += harm.apply(files) ? 1 : 0;
          }
        });
    switch (run.below(5)) {
      case 0 -> nodes.stop(node);
      case 1 -> crashAll(node, List.of());
      default -> returnFirst(node, partition);
    }
    return run.awaitBriefly(1_500, () -> done > before);
  }

  /** The damaged node returns with one that is behind, and the other replicas only later. */
  private void returnFirst(int node, TopicPartition partition) {
    List<Integer> others = run.assigned(partition).stream().filter(id -> id != node).toList();
    if (others.size() > 1) {
      int behind = run.anyOf(others);
      nodes.kill(behind, CrashMode.KEEP_ALL);
      run.awaitBriefly(
          1_000,
          () -> run.partition(partition).filter(it -> !it.isr().contains(behind)).isPresent());
      run.sleep(run.below(200));
      crashAll(node, others.stream().filter(id -> id != behind).toList());
    } else {
      crashAll(node, others);
    }
  }

  private void crashAll(int first, List<Integer> late) {
    CrashMode mode = run.below(2) == 0 ? CrashMode.KEEP_ALL : Faults.anyMode(run);
    for (int id : nodes.ids()) {
      nodes.crash(id, mode, id == first ? 0 : run.below(300) + (late.contains(id) ? LATE_MS : 0));
    }
    if (!late.isEmpty()) {
      run.sleep(LATE_MS);
    }
  }

  private boolean removeFolder(ReplicaFiles files) throws IOException {
    if (!isCheckpointed(files) || areOtherReplicasCorrupt(files.partition())) {
      return false;
    }
    DirectoryCopy.clear(files.disk(), files.folder());
    files.disk().delete(files.folder());
    files.disk().fsyncDirectory(files.folder().resolveSibling(""));
    return true;
  }

  /**
   * A power failure can leave the other replicas with tails that they report as corrupt. If the
   * last intact folder is lost then, the partition rightly waits for that folder or an operator.
   */
  private boolean areOtherReplicasCorrupt(TopicPartition partition) {
    return committed
        .topicByName(partition.topic())
        .map(topic -> topic.partitions().get(partition.partition()))
        .filter(state ->
            state.replicas().stream()
                .filter(id -> id != victim.getAsInt())
                .allMatch(id -> state.healthOf(id) == ReplicaHealth.CORRUPT))
        .isPresent();
  }

  /** A node learns of a new log's folder a moment after it has made it. */
  private static boolean isCheckpointed(ReplicaFiles files) throws IOException {
    Path file = files.folder().resolveSibling(RECOVERY_POINTS);
    String line = "\n%s %s ".formatted(files.partition().topic(), files.partition().partition());
    return files.disk().exists(file)
        && new String(files.disk().content(file), UTF_8).contains(line);
  }

  /**
   * Returns the offset from which batches stay intact. Above the checkpointed high watermark, a
   * loss looks like a torn write, and only the controller's comparison of the logs reveals it. The
   * previous level has no such comparison after a crash.
   */
  private long sparedFrom(ReplicaFiles files) throws IOException {
    return mayBeAtPreviousLevel ? files.checkpointed(HIGH_WATERMARKS) : Long.MAX_VALUE;
  }

  private boolean shorten(ReplicaFiles files) throws IOException {
    long below =
        run.plan().has(BELOW_CHECKPOINT, 50)
            ? files.checkpointed(HIGH_WATERMARKS)
            : sparedFrom(files);
    List<FileBatch> batches =
        FileBatch.allOf(files).stream().filter(it -> it.baseOffset() < below).toList();
    if (batches.isEmpty() || !isCheckpointed(files)) {
      return false;
    }
    FileBatch first = batches.get(batches.size() - 1 - run.below(Math.min(4, batches.size())));
    try (DiskFile file = files.disk().openForAppend(first.segment())) {
      file.truncate(first.position());
      file.fsync();
    }
    return true;
  }

  /** In one of the batches that recovery reads, and in every second case in the last. */
  private boolean flip(ReplicaFiles files, ToIntFunction<FileBatch> place) throws IOException {
    long recoveryPoint = files.checkpointed(RECOVERY_POINTS);
    long below = sparedFrom(files);
    List<FileBatch> batches =
        FileBatch.allOf(files).stream()
            .filter(it -> it.baseOffset() >= recoveryPoint && it.baseOffset() < below)
            .toList();
    // The same bit in two batches that follow each other would look like a valid log.
    if (batches.isEmpty() || hasFlipped) {
      return false;
    }
    hasFlipped = true;
    FileBatch batch = run.below(2) == 0 ? batches.getLast() : run.anyOf(batches);
    files.disk().corrupt(batch.segment(), batch.position() + place.applyAsInt(batch), 1);
    return true;
  }

  @Override
  public void awaitProgress() {
    scattered.awaitRepairs();
  }

  @Override
  public Set<String> topicsAtWork() {
    return done + scattered.count() > 0 ? Set.of(SharedTopic.MAIN) : Set.of();
  }
}
