package io.barnabas.takeover.directory;

import io.barnabas.control.identity.DirectoryContent;
import io.barnabas.control.identity.TakeoverStage;
import io.barnabas.takeover.findings.Findings;
import io.barnabas.takeover.plan.NodeFile;
import io.barnabas.takeover.plan.Plan;
import io.barnabas.takeover.source.KafkaIdentity;
import io.barnabas.takeover.source.KraftLog;
import io.barnabas.world.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Checks that a node's data directories belong to the plan's cluster and to this node, and are not
 * newer than the plan.
 */
public record NodeIdentities(Disk disk, NodeFile file, Plan plan, Findings findings) {
  static final String OUTDATED =
      "This node's files are newer than the plan. Stop all of Kafka, run 'barnabas takeover undo'"
          + " on each node that has applied the plan, and plan again from the newest metadata.";

  /**
   * Checks the identities of the data directories and returns those to take over, the metadata
   * directory first. If any is not as expected, records an obstacle and returns an empty list.
   */
  List<KafkaDirectory> check(boolean isRunning) throws IOException {
    List<KafkaDirectory> directories = new ArrayList<>();
    List<String> obstacles = new ArrayList<>();
    for (Path path : file.directories()) {
      KafkaDirectory directory = KafkaDirectory.at(disk, path);
      obstacle(directory).ifPresent(obstacles::add);
      if (directory.stage() != TakeoverStage.UNUSED || directories.isEmpty() || file.isBroker()) {
        directories.add(directory);
      }
    }
    obstacles.forEach(findings::obstacle);
    if (!obstacles.isEmpty()) {
      return List.of();
    }
    if (!isRunning && !plan.position().isOfZooKeeper()) {
      checkMetadataLog(directories.getFirst());
    }
    return List.copyOf(directories);
  }

  /**
   * The log directories of one of Kafka's brokers that have no files of Kafka. Their disks are not
   * mounted, or have been replaced.
   */
  public List<Path> emptyLogDirs() throws IOException {
    List<Path> empty = new ArrayList<>();
    if (file.isBroker() && plan.image().brokers().containsKey(file.settings().nodeId())) {
      for (Path path : file.settings().logDirs()) {
        KafkaDirectory directory = KafkaDirectory.at(disk, path);
        if (obstacle(directory).isEmpty() && directory.identity().isEmpty()) {
          empty.add(path);
        }
      }
    }
    return empty;
  }

  private Optional<String> obstacle(KafkaDirectory directory) throws IOException {
    Path path = directory.path();
    int nodeId = file.settings().nodeId();
    if (directory.stage() == TakeoverStage.OWN) {
      return Optional.of(
          ("%s is a data directory of Barnabas, without files of Kafka. If the node was started on"
                  + " an empty disk and is still waiting for its cluster, empty the directory.")
              .formatted(path));
    }
    Optional<KafkaIdentity> found = directory.identity();
    if (found.isEmpty()) {
      boolean hasFolders =
          directory.stage() == TakeoverStage.UNUSED
              && disk.isDirectory(path)
              && !DirectoryContent.of(disk, path).folders().isEmpty();
      return Optional.of(
              "%s has folders, but no meta.properties of Kafka. Restore that, or correct log.dirs."
                  .formatted(path))
          .filter(_ -> hasFolders);
    }
    KafkaIdentity identity = found.get();
    if (!identity.clusterId().equals(plan.image().clusterId())) {
      return Optional.of(
          "%s is of the cluster %s, and the metadata is of the cluster %s."
              .formatted(path, identity.clusterId(), plan.image().clusterId()));
    }
    if (identity.isOfZooKeeper() != plan.position().isOfZooKeeper()) {
      return Optional.of(
          "%s is in a migration from ZooKeeper to KRaft. Finalize it or revert it first."
              .formatted(path));
    }
    return Optional.of("%s is of node %s. Set node.id=%2$s.".formatted(path, identity.nodeId()))
        .filter(_ -> identity.nodeId() != nodeId);
  }

  /**
   * Records an obstacle if a ZooKeeper-based broker has run since the plan was made. Such a broker
   * has no copy of the metadata, so the check uses the modification times of files that it writes
   * while it runs and when it stops. A time in the future comes from another clock and is ignored.
   */
  public void checkKafkaHasNotRunSincePlan(long nowMs) throws IOException {
    if (!plan.position().isOfZooKeeper() || plan.madeAtMs().isEmpty()) {
      return;
    }
    List<String> newer = new ArrayList<>();
    for (Path path : file.directories()) {
      KafkaDirectory directory = KafkaDirectory.at(disk, path);
      for (String name : List.of(KafkaDirectory.HIGH_WATERMARKS, KafkaDirectory.CLEAN_STOP)) {
        Path written = directory.resolve(name);
        if (directory.stage() != TakeoverStage.OWN && disk.exists(written)) {
          long modifiedMs = disk.lastModifiedMillis(written);
          if (modifiedMs > plan.madeAtMs().get() && modifiedMs <= nowMs) {
            newer.add(written.toString());
          }
        }
      }
    }
    if (!newer.isEmpty()) {
      findings.obstacle(
          ("%s But if Kafka has not run since the plan was made, the files were copied or the"
                  + " clocks differ. Then run 'touch -t 200001010000 %s', and apply again.")
              .formatted(OUTDATED, String.join(" ", newer)));
    }
  }

  /**
   * Records an obstacle if this KRaft node's copy of the metadata log has changes that the plan
   * lacks.
   */
  private void checkMetadataLog(KafkaDirectory directory) throws IOException {
    Path folder = directory.resolve(KraftLog.FOLDER);
    if (!disk.isDirectory(folder)) {
      return;
    }
    try {
      if (new KraftLog(disk, folder).hasChangesAfter(plan.position())) {
        findings.obstacle(
            OUTDATED + " Name a copy of %s with --controller-data.".formatted(directory.path()));
      }
    } catch (IOException e) {
      // The plan has the metadata, and the replicas' leader epochs are compared with it too.
      findings.note(
          "The metadata in %s cannot be used: %s.".formatted(directory.path(), e.getMessage()));
    }
  }
}
