package io.barnabas.clusters.simulation.disks;

import static io.barnabas.clusters.simulation.ReplicaFiles.HIGH_WATERMARKS;

import io.barnabas.clusters.simulation.Faults;
import io.barnabas.clusters.simulation.Nodes;
import io.barnabas.clusters.simulation.ReplicaFiles;
import io.barnabas.clusters.simulation.SharedTopic;
import io.barnabas.clusters.simulation.Simulation;
import io.barnabas.clusters.simulation.causes.InjectedFaults.Fault;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/**
 * Flips bits in committed batches of the main topic on several nodes at once, in segments of any
 * age. No batch is damaged on two nodes, so every record stays readable somewhere, and the replicas
 * must repair each other without an operator.
 */
final class ScatteredFlips {
  private record Flipped(TopicPartition partition, long baseOffset) {}

  private final Simulation run;
  private final Nodes nodes;
  private final Set<Flipped> flipped = new HashSet<>();

  ScatteredFlips(Simulation run) {
    this.run = run;
    nodes = run.nodes();
  }

  int count() {
    return flipped.size();
  }

  /** Restarts all replicas of a partition, each with another batch damaged. */
  boolean inflict() {
    TopicPartition partition = new TopicPartition(SharedTopic.MAIN, run.below(2));
    List<Integer> replicas = run.assigned(partition);
    run.awaitBriefly(
        1_200,
        () ->
            replicas.stream()
                .allMatch(node ->
                    ReplicaFiles.of(nodes, node, partition).checkpointed(HIGH_WATERMARKS) > 0));
    int before = count();
    boolean areStopped = run.below(3) == 0;
    for (int node : replicas) {
      nodes.changeFilesAtNextStart(node, (_, _) -> flip(node, partition));
      if (areStopped) {
        nodes.stop(node);
      } else {
        nodes.crash(node, Faults.anyMode(run), run.below(300));
      }
    }
    return run.awaitBriefly(1_500, () -> count() > before + 1);
  }

  private void flip(int node, TopicPartition partition) throws IOException {
    ReplicaFiles files = ReplicaFiles.of(nodes, node, partition);
    Set<Long> elsewhere = new HashSet<>();
    for (int other : run.assigned(partition)) {
      ReplicaFiles its = ReplicaFiles.of(nodes, other, partition);
      if (other != node) {
        committed(its).forEach(batch -> elsewhere.add(batch.baseOffset()));
      }
    }
    List<FileBatch> batches =
        committed(files).stream()
            .filter(batch -> elsewhere.contains(batch.baseOffset()))
            .filter(batch -> !flipped.contains(new Flipped(partition, batch.baseOffset())))
            .toList();
    if (!batches.isEmpty()) {
      FileBatch batch = run.anyOf(batches);
      flipped.add(new Flipped(partition, batch.baseOffset()));
      nodes.injected(Fault.DAMAGE, node);
      files.disk().corrupt(batch.segment(), batch.position() + batch.sizeBytes() - 2, 1);
    }
  }

  private static List<FileBatch> committed(ReplicaFiles files) throws IOException {
    long highWatermark = files.checkpointed(HIGH_WATERMARKS);
    return FileBatch.allOf(files).stream()
        .filter(batch -> batch.baseOffset() < highWatermark)
        .toList();
  }

  /** The scrub finds the batches that no client has read. */
  void awaitRepairs() {
    run.await(
        "every flipped bit is repaired",
        () -> unrepaired().isEmpty(),
        () -> unrepaired().toString());
  }

  private List<FileBatch> unrepaired() {
    List<FileBatch> found = new ArrayList<>();
    try {
      for (TopicPartition partition : run.partitions(SharedTopic.MAIN)) {
        for (int node : run.assigned(partition)) {
          ReplicaFiles files = ReplicaFiles.of(nodes, node, partition);
          for (FileBatch batch : FileBatch.allOf(files)) {
            if (flipped.contains(new Flipped(partition, batch.baseOffset()))
                && !batch.matchesChecksum(files)) {
              found.add(batch);
            }
          }
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return found;
  }
}
