package io.barnabas.takeover;

import io.barnabas.log.directory.KafkaFiles;
import io.barnabas.log.directory.PartitionFolders;
import io.barnabas.log.directory.StoredPartition;
import io.barnabas.log.disk.AtomicFiles;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.takeover.KeptFiles.NewRecords;
import io.barnabas.takeover.directory.DirectorySwap;
import io.barnabas.takeover.directory.KafkaDirectory;
import io.barnabas.takeover.partition.LogScan;
import io.barnabas.takeover.partition.ScannedLog;
import io.barnabas.world.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;

/**
 * Finds the records that Barnabas has written since a takeover. Where this node's files do not show
 * which records Kafka has, the result includes all that it may lack.
 *
 * @param planned the metadata with which the cluster began
 * @param kafkasFolders the folders of the replicas that were taken over on this node
 */
record NewRecordScan(
    Disk disk, ClusterImage planned, Map<TopicPartition, KafkasFolder> kafkasFolders) {
  private record KafkasFolder(Path path, long recoveryPoint) {}

  static NewRecordScan afterTakeover(Disk disk, List<DirectorySwap> takenOver) throws IOException {
    Map<TopicPartition, KafkasFolder> folders = new HashMap<>();
    for (DirectorySwap directory : takenOver) {
      Path kept = directory.path().resolve(KafkaFiles.FOLDER);
      Map<TopicPartition, Long> points =
          KafkaDirectory.at(disk, directory.path()).readCheckpoint(KafkaDirectory.RECOVERY_POINTS);
      List<String> leftOut = directory.leftOutFolders();
      for (Path name : disk.list(kept)) {
        KafkaDirectory.partitionOf(name.toString())
            .filter(_ -> !leftOut.contains(name.toString()))
            .ifPresent(partition ->
                folders.put(
                    partition,
                    new KafkasFolder(kept.resolve(name), points.getOrDefault(partition, 0L))));
      }
    }
    return new NewRecordScan(disk, takenOver.getFirst().plan().image(), folders);
  }

  /**
   * Creates a scan for a node that has neither the takeover's plan nor files of Kafka, so that all
   * its records count as new.
   */
  static NewRecordScan withoutKafka(Disk disk) {
    return new NewRecordScan(disk, ClusterImage.empty(""), Map.of());
  }

  /**
   * Returns the ranges of records written since the takeover to the partitions in a data directory,
   * including records that are now in tiered storage.
   */
  List<NewRecords> newRecordsIn(Path directory) throws IOException {
    Map<TopicPartition, Long> points =
        AtomicFiles.readOffsets(disk, directory.resolve(KafkaDirectory.RECOVERY_POINTS));
    List<NewRecords> records = new ArrayList<>();
    for (StoredPartition stored : new PartitionFolders(disk, directory).listStored()) {
      TopicPartition name = stored.id().topicPartition();
      ScannedLog log = scan(stored.folder(), points.getOrDefault(name, 0L));
      long fromOffset = firstNewOffset(stored.id(), log);
      if (fromOffset < log.recoveryPoint()) {
        records.add(new NewRecords(name, fromOffset, log.recoveryPoint() - 1));
      }
    }
    return records;
  }

  /**
   * Returns the first offset of a partition that Barnabas may have written. Barnabas has written
   * all records from the plan's leader epoch on, and all records of a new topic. If no record of
   * Kafka is left on the disk, new records may have been tiered too, so the result is at most
   * Kafka's log end offset.
   */
  private long firstNewOffset(TopicIdPartition id, ScannedLog log) throws IOException {
    Optional<Integer> firstEpoch =
        planned.partition(id.topicId(), id.partition()).map(PartitionImage::leaderEpoch);
    if (firstEpoch.isEmpty()) {
      return 0;
    }
    NavigableMap<Long, Integer> epochs = log.epochs().epochsByStartOffset();
    long firstLocal =
        epochs.entrySet().stream()
            .filter(epoch -> epoch.getValue() >= firstEpoch.get())
            .mapToLong(Map.Entry::getKey)
            .findFirst()
            .orElse(log.recoveryPoint());
    boolean hasKafkasRecords =
        !epochs.isEmpty() && Math.max(epochs.firstKey(), log.startOffset()) < firstLocal;
    return hasKafkasRecords ? firstLocal : Math.min(firstLocal, kafkasEndOffset(id));
  }

  /**
   * Returns the log end offset in Kafka's retained files of a replica, or 0 if Kafka had no such
   * replica on this node.
   */
  private long kafkasEndOffset(TopicIdPartition id) throws IOException {
    KafkasFolder folder = kafkasFolders.get(id.topicPartition());
    return folder == null ? 0 : scan(folder.path(), folder.recoveryPoint()).endOffset();
  }

  private ScannedLog scan(Path folder, long recoveryPoint) throws IOException {
    boolean hasCrashed = !disk.exists(folder.resolveSibling(KafkaDirectory.CLEAN_STOP));
    return LogScan.of(disk, folder, new LogScan.Known(0, recoveryPoint, hasCrashed, false));
  }
}
