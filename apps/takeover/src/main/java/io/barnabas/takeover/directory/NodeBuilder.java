package io.barnabas.takeover.directory;

import io.barnabas.control.StoredMetadata;
import io.barnabas.control.identity.DirectoryIdentity;
import io.barnabas.control.identity.NewIds;
import io.barnabas.control.identity.TakeoverStage;
import io.barnabas.control.membership.RestoreMark;
import io.barnabas.log.directory.BrokerEpochs;
import io.barnabas.log.directory.OffsetCheckpoints;
import io.barnabas.log.directory.PartitionFolders;
import io.barnabas.log.disk.AtomicFiles;
import io.barnabas.takeover.directory.NodeSurvey.Content;
import io.barnabas.takeover.directory.NodeSurvey.Replica;
import io.barnabas.takeover.directory.NodeSurvey.Surveyed;
import io.barnabas.takeover.partition.FolderWriter;
import io.barnabas.takeover.plan.NodeFile;
import io.barnabas.takeover.plan.Plan;
import io.barnabas.takeover.source.KafkaIdentity;
import io.barnabas.world.Disk;
import io.barnabas.world.World;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/** Takes over the directories of a node that a {@link NodeSurvey} has found without obstacles. */
public record NodeBuilder(World world, NodeFile file, Plan plan, Surveyed node) {
  /**
   * Converts all of the node's directories. All are marked as half done before any is changed, and
   * the metadata directory is completed last.
   */
  public void run(DirectoryLocks locks) throws IOException {
    Disk disk = world.disk();
    for (Content content : node.contents()) {
      new DirectorySwap(disk, content.directory().path())
          .beginTakeover(plan, content.leftOut(), locks);
    }
    for (Content content : node.contents()) {
      Path path = content.directory().path();
      new DirectorySwap(disk, path).moveKafkaFilesAside();
      if (file.isBroker() && file.settings().logDirs().contains(path)) {
        writeReplicas(KafkaDirectory.at(disk, path), content.replicas());
      }
    }
    StoredMetadata.createForTakeover(
        disk,
        file.settings().metadataLogDir().resolve(TakeoverStage.INITIAL_METADATA),
        plan.image());
    for (Content content : node.contents().reversed()) {
      markTakenOver(KafkaDirectory.at(disk, content.directory().path()));
    }
  }

  private void writeReplicas(KafkaDirectory directory, List<Replica> replicas) throws IOException {
    Parallel.forEach(
        world,
        replicas,
        replica ->
            FolderWriter.write(
                world.disk(),
                replica.log(),
                directory.resolve(replica.id().topicPartition().toString()),
                directory.path(),
                replica.id()));
    writeCheckpoints(directory, replicas);
    recordShutdownState(directory.path());
  }

  private void writeCheckpoints(KafkaDirectory directory, List<Replica> replicas)
      throws IOException {
    Disk disk = world.disk();
    Path path = directory.path();
    OffsetCheckpoints bounds =
        new OffsetCheckpoints(disk, path, new PartitionFolders(disk, path), false);
    replicas.forEach(
        each -> bounds.put(each.id(), each.log().startOffset(), each.log().recoveryPoint()));
    bounds.write(List.of());
    for (String checkpoint : List.of(KafkaDirectory.HIGH_WATERMARKS, KafkaDirectory.CLEANED)) {
      Map<TopicPartition, Long> kafkas = directory.readCheckpoint(checkpoint);
      Map<TopicPartition, Long> offsets = new HashMap<>();
      for (Replica replica : replicas) {
        Long offset = kafkas.get(replica.id().topicPartition());
        if (offset != null) {
          offsets.put(replica.id().topicPartition(), Math.min(offset, replica.log().endOffset()));
        }
      }
      AtomicFiles.writeOffsets(disk, path.resolve(checkpoint), offsets);
    }
  }

  /**
   * Records in a data directory whether Kafka shut down cleanly. From this the controller decides
   * whether the broker may lead without a comparison of the replicas' logs.
   */
  private void recordShutdownState(Path path) throws IOException {
    BrokerEpochs epochs = new BrokerEpochs(world.disk(), path);
    boolean isMember =
        file.settings().cluster().hasQuorum()
            && plan.image().brokers().containsKey(file.settings().nodeId());
    if (isMember) {
      epochs.recordEpoch(Plan.BROKER_EPOCH);
    }
    if (!node.mayLackRecords()) {
      epochs.writeCleanShutdownMarker();
    } else if (isMember) {
      RestoreMark.PARTITIONS.put(world, path);
    }
  }

  private void markTakenOver(KafkaDirectory directory) throws IOException {
    Uuid id =
        directory
            .identity()
            .flatMap(KafkaIdentity::directoryId)
            .orElseGet(() -> NewIds.generate(world.randomness()));
    TakeoverStage.complete(
        world.disk(),
        directory.path(),
        new DirectoryIdentity(Optional.of(plan.image().clusterId()), file.settings().nodeId(), id));
  }
}
