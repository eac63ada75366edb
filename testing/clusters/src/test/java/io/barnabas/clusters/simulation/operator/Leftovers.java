package io.barnabas.clusters.simulation.operator;

import io.barnabas.api.simulated.DirectoryCopy;
import io.barnabas.clusters.simulation.ClusterRun;
import io.barnabas.clusters.simulation.Nodes;
import io.barnabas.clusters.simulation.causes.InjectedFaults.Fault;
import io.barnabas.coordinator.CoordinatorDeclarations;
import io.barnabas.log.directory.PartitionFolders;
import io.barnabas.log.settings.LogDeclarations;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.ReleaseLevels;
import io.barnabas.metadata.TopicImage;
import io.barnabas.metadata.partition.Elections;
import io.barnabas.metadata.recovery.ReplicaHealth;
import io.barnabas.net.NetworkDeclarations;
import io.barnabas.queues.settings.QueueDeclarations;
import io.barnabas.world.heap.HeapAllowance;
import io.barnabas.world.heap.HeapShare;
import io.barnabas.world.simulated.SimulatedDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.TopicPartition;

/** Finds a cluster's folders that no replica needs, and heap accounts that are off their level. */
public final class Leftovers {
  /** These count work that is under way. */
  private static final Set<HeapShare> PASSING =
      Set.of(
          QueueDeclarations.SHARE_SUMMARIES,
          QueueDeclarations.DEAD_LETTERS,
          LogDeclarations.COMPACTION_MAPS,
          NetworkDeclarations.PARTITION_REQUESTS,
          NetworkDeclarations.LOGIN_REQUESTS,
          NetworkDeclarations.REQUESTS,
          NetworkDeclarations.QUEUED_REQUESTS,
          NetworkDeclarations.QUEUED_WRITES,
          CoordinatorDeclarations.QUEUED_JOINS);

  /** These count what the open logs hold. */
  private static final Set<HeapShare> OF_LOGS =
      Set.of(
          LogDeclarations.PRODUCERS,
          LogDeclarations.SEGMENTS,
          LogDeclarations.ACTIVE_INDEXES,
          LogDeclarations.FULL_INDEXES,
          LogDeclarations.LEADER_EPOCHS,
          LogDeclarations.TAIL_CACHE);

  private final ClusterRun run;
  private final Nodes nodes;

  /** The replicas that the cluster has taken from a node. */
  private final Set<String> taken = new HashSet<>();

  /** The replicas that were created again, perhaps in another data directory. */
  private final Set<String> lost = new HashSet<>();

  /** The partitions whose metadata has not always proved that a moved replica is needless. */
  private final Set<String> unproven = new HashSet<>();

  /** Before the nodes start. */
  public Leftovers(ClusterRun run) {
    this.run = run;
    nodes = run.nodes();
    nodes.onEntry(
        (before, after, _) -> before.topics().values().forEach(it -> noteTaken(it, after)));
  }

  private void noteTaken(TopicImage topic, ClusterImage after) {
    topic
        .partitions()
        .forEach((number, state) -> {
          Optional<PartitionImage> next = after.partition(topic.id(), number);
          String partition = topic.name() + "-" + number;
          for (int id : state.replicas()) {
            if (next.filter(it -> it.replicas().contains(id)).isEmpty()) {
              taken.add(id + ":" + partition);
            } else if (next.orElseThrow().healthOf(id) != ReplicaHealth.INTACT) {
              lost.add(id + ":" + partition);
            }
          }
          PartitionImage last = next.orElse(state);
          int skippedEpochs = last.leaderEpoch() - state.leaderEpoch();
          if (last.replicas().size() == 1
              || last.trust().mayHaveOlderFiles()
              || last.trust().uncleanEpoch() > 0
              || !ReleaseLevels.hasReplicaHealth(after)
              || new Elections(after).rules(topic).unclean()
              || skippedEpochs >= PartitionImage.SKIPPED_EPOCHS) {
            unproven.add(partition);
          }
        });
  }

  public void awaitNone() {
    run.await("no folder is left over", () -> leftOver().isEmpty(), () -> leftOver().toString());
    run.await(
        "the heap's accounts are level", () -> unlevel().isEmpty(), () -> unlevel().toString());
  }

  private List<String> leftOver() {
    List<String> found = new ArrayList<>();
    for (int id : nodes.ids()) {
      for (String directory : List.of(Nodes.DATA, Nodes.MORE_DATA)) {
        SimulatedDisk disk = nodes.on(id).disk();
        try {
          for (Path name :
              disk.exists(Path.of(directory)) ? disk.list(Path.of(directory)) : List.<Path>of()) {
            Path folder = Path.of(directory).resolve(name);
            if (disk.isDirectory(folder) && !tidy(id, folder)) {
              found.add("%s: %s with %s".formatted(id, folder, disk.list(folder)));
            }
          }
        } catch (NoSuchFileException e) {
          // The node has deleted a folder meanwhile. This entry makes the caller search again.
          found.add("%s: %s was being deleted".formatted(id, e.getFile()));
        } catch (IOException e) {
          throw new UncheckedIOException(e);
        }
      }
    }
    return found;
  }

  /**
   * Returns whether a folder may stay. A node leaves a stray folder to the operator if it may have
   * records that no replica has, or if it is a second copy in another data directory.
   */
  private boolean tidy(int id, Path folder) throws IOException {
    String name = folder.getFileName().toString();
    String partition = name.replaceFirst("\\.[^.]*$", "");
    boolean mayBeSecondCopy =
        !PartitionFolders.isObsolete(folder)
            && nodes.on(id).disk().exists(Path.of(Nodes.MORE_DATA));
    boolean mayBeSpare =
        (taken.contains(id + ":" + partition) && (unproven.contains(partition) || mayBeSecondCopy))
            || lost.contains(id + ":" + partition)
            || nodes.hasInjected(id, Fault.DISK_MOVE);
    if (name.endsWith("-stray")
        && mayBeSpare
        && nodes.hasInjected(id, Fault.CRASH, Fault.STOP, Fault.DISK_ERROR, Fault.FULL_DISK)) {
      DirectoryCopy.clear(nodes.on(id).disk(), folder);
      nodes.on(id).disk().delete(folder);
      run.count("stray folders", 1);
      return true;
    }
    Matcher replica = Pattern.compile("(.+)-(\\d+)").matcher(name);
    return replica.matches()
        ? run.assigned(new TopicPartition(replica.group(1), Integer.parseInt(replica.group(2))))
            .contains(id)
        : !name.matches(".*-(stray|delete|future)");
  }

  private List<String> unlevel() {
    List<String> found = new ArrayList<>();
    for (int id : nodes.running()) {
      boolean hasLogs =
          nodes.newest().topics().values().stream()
              .flatMap(topic -> topic.partitions().values().stream())
              .anyMatch(partition -> partition.replicas().contains(id));
      for (HeapAllowance each : nodes.on(id).heap().all()) {
        boolean isIdle =
            PASSING.contains(each.share()) || (!hasLogs && OF_LOGS.contains(each.share()));
        if (each.usedBytes() < 0 || (isIdle && each.usedBytes() > 0)) {
          found.add("%s: %s bytes for %s".formatted(id, each.usedBytes(), each.share()));
        }
      }
    }
    return found;
  }
}
