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

/** Checks that a node's directories are those that Kafka used for it, as the plan knows them. */
record NodeIdentities(Disk disk, NodeFile file, Plan plan, Findings findings) {
  static final String OUTDATED =
      "This node's files are newer than the plan. Stop all of Kafka, and make the plan again from"
          + " its newest metadata.";

  /** The directories to take over, that of the metadata first; none if one is not as expected. */
  List<KafkaDirectory> check(boolean isRunning) throws IOException {
    List<KafkaDirectory> directories = new ArrayList<>();
    List<String> obstacles = new ArrayList<>();
    for (Path path : file.directories()) {
      KafkaDirectory directory = KafkaDirectory.at(disk, path);
      obstacle(directory).ifPresent(obstacles::add);
      if (directory.stage() != TakeoverStage.UNUSED || directories.isEmpty()) {
        directories.add(directory);
      }
    }
    obstacles.forEach(findings::obstacle);
    if (!obstacles.isEmpty()) {
      return List.of();
    }
    if (!isRunning) {
      checkMetadataLog(directories.getFirst());
    }
    return List.copyOf(directories);
  }

  private Optional<String> obstacle(KafkaDirectory directory) throws IOException {
    Path path = directory.path();
    int nodeId = file.settings().nodeId();
    if (directory.stage() == TakeoverStage.OWN) {
      return Optional.of(
          "%s is a data directory of Barnabas, without files of Kafka.".formatted(path));
    }
    Optional<KafkaIdentity> found = directory.identity();
    if (found.isEmpty()) {
      boolean hasReplicas =
          plan.image().brokers().containsKey(nodeId)
              && file.isBroker()
              && file.settings().logDirs().contains(path);
      boolean hasFolders =
          directory.stage() == TakeoverStage.UNUSED
              && disk.isDirectory(path)
              && !DirectoryContent.of(disk, path).folders().isEmpty();
      return Optional.of(
              "%s has no meta.properties of Kafka. Mount its disk, or correct log.dirs."
                  .formatted(path))
          .filter(_ -> hasReplicas || hasFolders);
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

  /** Every KRaft node has a copy of the metadata log, which shows whether Kafka has gone on. */
  private void checkMetadataLog(KafkaDirectory directory) throws IOException {
    Path folder = directory.resolve(KraftLog.FOLDER);
    if (plan.position().isOfZooKeeper() || !disk.isDirectory(folder)) {
      return;
    }
    try {
      if (new KraftLog(disk, folder).end().compareTo(plan.position()) > 0) {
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
