package io.barnabas.clusters.simulation.disks;

import io.barnabas.clusters.simulation.Action;
import io.barnabas.clusters.simulation.Faults;
import io.barnabas.clusters.simulation.Nodes;
import io.barnabas.clusters.simulation.ReplicaFiles;
import io.barnabas.clusters.simulation.SimulatedFeature;
import io.barnabas.clusters.simulation.Simulation;
import io.barnabas.clusters.simulation.causes.InjectedFaults.Fault;
import io.barnabas.clusters.simulation.records.Compaction;
import io.barnabas.world.DiskFile;
import io.barnabas.world.simulated.DiskOperation;
import io.barnabas.world.simulated.SimulatedDisk;
import io.barnabas.world.simulated.SimulatedMachine;
import io.barnabas.world.simulated.WorldEvent;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A node's data directory is moved to another disk in two passes, as with {@code rsync} without
 * {@code --delete}: once while the node runs, and once after it has stopped or crashed. The node
 * then starts with its newest files, and with the files of the first pass that it had removed
 * since, such as a journal and the segments that compaction has merged.
 */
public final class TwoPassCopy implements SimulatedFeature {
  public static final String NAME = "two-pass copy";

  private static final Path DATA = Path.of(Nodes.DATA);

  /** Long enough for a failover, or for retention to remove a segment. */
  private static final int MAX_PAUSE_MS = 1_200;

  private final Simulation run;
  private final Nodes nodes;
  private final List<Path> wrongFiles = new ArrayList<>();
  private Optional<SecondPass> awaited = Optional.empty();

  /** The machine that has got the files of a first pass, until it has opened its directory. */
  private Optional<String> mixedMachine = Optional.empty();

  private int done;

  public TwoPassCopy(Simulation run) {
    this.run = run;
    nodes = run.nodes();
    // A replica in a mixed directory is not eligible. The model needs one that stays so.
    nodes.faults().keepBadDisksOnOneNode();
  }

  @Override
  public void start() {
    run.observe(this::see);
  }

  /** A node renames its stamp when it has opened the directory, and before it opens any log. */
  private void see(WorldEvent event) {
    if (mixedMachine.isPresent()
        && event instanceof WorldEvent.DiskChanged change
        && change.operation() == DiskOperation.RENAME
        && change.path().toString().startsWith(Nodes.DATA + "/stamp.")
        && change.machine().equals(mixedMachine.get())) {
      if (awaited.isPresent() && !awaited.get().machine().isCrashed()) {
        wrongFiles.addAll(awaited.get().wrongFiles());
      }
      awaited = Optional.empty();
      mixedMachine = Optional.empty();
    }
  }

  @Override
  public List<Action> actions() {
    return List.of(Action.fault("copy in two passes", 100, this::copy));
  }

  private boolean copy() {
    int node = nodes.faults().withBadDisk(run.anyOf(nodes.ids()));
    Map<Path, byte[]> firstPass = new LinkedHashMap<>();
    try {
      read(nodes.on(node).disk(), DATA, firstPass);
    } catch (IOException e) {
      run.tell("cannot copy node %s: %s".formatted(node, e.getMessage()));
      return false;
    }
    run.tell("has copied the files of node %s for the first time".formatted(node));
    awaitChanges(node);
    boolean endsInCrash = run.below(3) == 0;
    if (endsInCrash) {
      // The second pass then finds another journal, or none yet.
      nodes.crash(node, Faults.anyMode(run), 0);
      if (!run.awaitBriefly(1_000, () -> nodes.running().contains(node))) {
        return false;
      }
      run.sleep(run.below(MAX_PAUSE_MS));
    }
    int before = done;
    nodes.changeFilesAtNextStart(
        node,
        (_, machine) -> {
          // A mixed directory counts as after a crash. No replica may count as corrupt.
          nodes.injected(Fault.CRASH, node);
          // Leftovers of an earlier copy would be taken for segments that must stay.
          if (mixedMachine.isEmpty()) {
            awaited = secondPass(node, machine, firstPass.keySet());
          }
          addRemoved(machine.disk(), firstPass);
          mixedMachine = Optional.of(machine.name());
          done++;
        });
    if (endsInCrash) {
      nodes.crash(node, Faults.anyMode(run));
    } else {
      nodes.stop(node);
    }
    return run.awaitBriefly(1_500, () -> done > before);
  }

  /** Compaction rewrites the segment that was active in the first pass, and removes others. */
  private void awaitChanges(int node) {
    if (run.has(Compaction.NAME)) {
      ReplicaFiles files = ReplicaFiles.of(nodes, node, Compaction.PARTITION);
      long activeBaseOffset = files.lastBaseOffset();
      run.awaitBriefly(2 * MAX_PAUSE_MS, () -> files.compactedEnd() > activeBaseOffset);
    } else {
      run.sleep(run.below(MAX_PAUSE_MS));
    }
    run.awaitBriefly(MAX_PAUSE_MS, () -> nodes.running().contains(node));
  }

  /** Empty if recovery may change the segments, or cannot tell them from the leftovers. */
  private Optional<SecondPass> secondPass(int node, SimulatedMachine machine, Set<Path> firstPass)
      throws IOException {
    if (!machine.disk().exists(DATA.resolve(".kafka_cleanshutdown")) || run.has(Damage.NAME)) {
      return Optional.empty();
    }
    List<ReplicaFiles> replicas =
        run.topics().stream()
            .flatMap(topic -> run.partitions(topic).stream())
            .map(partition -> ReplicaFiles.of(nodes, node, partition))
            .filter(files -> files.exists() && files.folder().startsWith(DATA))
            .toList();
    return Optional.of(SecondPass.of(machine, replicas, firstPass));
  }

  /** Reads a folder's own files before those of its folders, and skips what vanishes meanwhile. */
  private void read(SimulatedDisk disk, Path folder, Map<Path, byte[]> files) throws IOException {
    List<Path> paths = disk.list(folder).stream().map(folder::resolve).toList();
    for (boolean wantsFolders : List.of(false, true)) {
      for (Path path : paths) {
        try {
          if (disk.isDirectory(path) != wantsFolders) {
            continue;
          }
          if (wantsFolders) {
            read(disk, path, files);
          } else {
            files.put(path, disk.content(path));
          }
        } catch (NoSuchFileException _) {
          run.count("files that vanished during a copy", 1);
        }
      }
    }
  }

  /**
   * Leaves out the folders that are gone: they would stay as strays until an operator removes them.
   */
  private static void addRemoved(SimulatedDisk disk, Map<Path, byte[]> firstPass)
      throws IOException {
    for (Map.Entry<Path, byte[]> each : firstPass.entrySet()) {
      Path folder = each.getKey().resolveSibling("");
      if (disk.isDirectory(folder) && !disk.exists(each.getKey())) {
        try (DiskFile file = disk.openForAppend(each.getKey())) {
          file.append(ByteBuffer.wrap(each.getValue()));
          file.fsync();
        }
        disk.fsyncDirectory(folder);
      }
    }
  }

  @Override
  public void check() {
    if (!wrongFiles.isEmpty()) {
      throw new AssertionError("the first pass of a copy has changed a log: " + wrongFiles);
    }
  }

  @Override
  public Set<String> topicsAtWork() {
    return done > 0 ? Set.copyOf(run.topics()) : Set.of();
  }
}
