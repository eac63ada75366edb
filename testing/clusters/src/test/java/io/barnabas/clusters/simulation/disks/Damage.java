package io.barnabas.clusters.simulation.disks;

import static io.barnabas.clusters.simulation.ReplicaFiles.HIGH_WATERMARKS;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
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
import io.barnabas.world.DiskFile;
import io.barnabas.world.simulated.filesystem.CrashMode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.ToIntFunction;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.record.internal.Records;

/**
 * The files of one stopped node are damaged, and only of the main topic. Each acknowledged record
 * of that is on a second node, so none may be lost, even if the damaged node returns first.
 *
 * <p>This is the damage that a node must notice when it starts. {@code DamageMatrixTest} has all
 * other kinds, one at a time.
 */
public final class Damage implements SimulatedFeature {
  public static final String NAME = "damage";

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

  private record Batch(Path segment, int position, int sizeBytes, long baseOffset) {}

  private final Simulation run;
  private final Nodes nodes;
  private OptionalInt victim = OptionalInt.empty();
  private int done;
  private boolean hasFlipped;

  public Damage(Simulation run) {
    this.run = run;
    nodes = run.nodes();
    if (run.has(Jbod.NAME)) {
      // A replica on a failed disk is no longer eligible, so it could not replace the damaged one.
      nodes.faults().keepBadDisksOnOneNode();
    }
  }

  @Override
  public List<Action> actions() {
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
    if (!isCheckpointed(files)) {
      return false;
    }
    DirectoryCopy.clear(files.disk(), files.folder());
    files.disk().delete(files.folder());
    files.disk().fsyncDirectory(files.folder().resolveSibling(""));
    return true;
  }

  /** A node learns of a new log's folder a moment after it has made it. */
  private static boolean isCheckpointed(ReplicaFiles files) throws IOException {
    Path file = files.folder().resolveSibling(RECOVERY_POINTS);
    String line = "\n%s %s ".formatted(files.partition().topic(), files.partition().partition());
    return files.disk().exists(file)
        && new String(files.disk().content(file), UTF_8).contains(line);
  }

  /** Above the checkpointed high watermark that would look like a torn write. */
  private boolean shorten(ReplicaFiles files) throws IOException {
    long highWatermark = files.checkpointed(HIGH_WATERMARKS);
    List<Batch> batches =
        batches(files).stream().filter(it -> it.baseOffset() < highWatermark).toList();
    if (batches.isEmpty() || !isCheckpointed(files)) {
      return false;
    }
    Batch first = batches.get(batches.size() - 1 - run.below(Math.min(4, batches.size())));
    if (replayWouldHideLoss(files, first, highWatermark)) {
      return false;
    }
    try (DiskFile file = files.disk().openForAppend(first.segment())) {
      file.truncate(first.position());
      file.fsync();
    }
    return true;
  }

  /**
   * Whether the journal has the batches from one on up to the high watermark, but lacks a later
   * one. That may have been fsynced in its segment instead, as on a full disk.
   */
  private static boolean replayWouldHideLoss(ReplicaFiles files, Batch first, long highWatermark)
      throws IOException {
    StringBuilder journal = new StringBuilder();
    Path directory = files.folder().resolveSibling("");
    for (Path file : files.disk().list(directory)) {
      if (file.getFileName().toString().startsWith("journal.")) {
        journal.append(new String(files.disk().content(directory.resolve(file)), ISO_8859_1));
      }
    }
    List<Batch> all = batches(files);
    for (Batch batch : all.subList(all.indexOf(first), all.size())) {
      byte[] bytes = files.disk().content(batch.segment());
      if (journal.indexOf(new String(bytes, batch.position(), batch.sizeBytes(), ISO_8859_1)) < 0) {
        return batch.baseOffset() >= highWatermark;
      }
    }
    return false;
  }

  /** In one of the batches that recovery reads, and in every second case in the last. */
  private boolean flip(ReplicaFiles files, ToIntFunction<Batch> place) throws IOException {
    long recoveryPoint = files.checkpointed(RECOVERY_POINTS);
    List<Batch> batches =
        batches(files).stream().filter(it -> it.baseOffset() >= recoveryPoint).toList();
    // The same bit in two batches that follow each other would look like a valid log.
    if (batches.isEmpty() || hasFlipped) {
      return false;
    }
    hasFlipped = true;
    Batch batch = run.below(2) == 0 ? batches.getLast() : run.anyOf(batches);
    files.disk().corrupt(batch.segment(), batch.position() + place.applyAsInt(batch), 1);
    return true;
  }

  /** Those from the log start on, up to the first that is not whole. */
  private static List<Batch> batches(ReplicaFiles files) throws IOException {
    long start = files.checkpointed("log-start-offset-checkpoint");
    List<Batch> batches = new ArrayList<>();
    for (Path segment : files.segments()) {
      ByteBuffer bytes = ByteBuffer.wrap(files.disk().content(segment));
      for (int at = 0; at < bytes.limit(); ) {
        int left = bytes.limit() - at - Records.LOG_OVERHEAD;
        int length = left < 0 ? 0 : bytes.getInt(at + Records.SIZE_OFFSET);
        if (length <= EPOCH_BYTE || length > left) {
          return batches;
        }
        if (bytes.getLong(at) >= start) {
          batches.add(new Batch(segment, at, length + Records.LOG_OVERHEAD, bytes.getLong(at)));
        }
        at += length + Records.LOG_OVERHEAD;
      }
    }
    return batches;
  }

  @Override
  public Set<String> topicsAtWork() {
    return done > 0 ? Set.of(SharedTopic.MAIN) : Set.of();
  }
}
