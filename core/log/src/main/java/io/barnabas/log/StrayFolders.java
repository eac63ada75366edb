package io.barnabas.log;

import io.barnabas.log.batch.BatchCursor;
import io.barnabas.log.directory.BrokerEpochs;
import io.barnabas.log.directory.CleanerCheckpoint;
import io.barnabas.log.directory.HighWatermarkCheckpoint;
import io.barnabas.log.directory.OffsetCheckpoints;
import io.barnabas.log.directory.PartitionFolders;
import io.barnabas.log.directory.StoredPartition;
import io.barnabas.log.disk.MalformedFileException;
import io.barnabas.log.recovery.OldFormat;
import io.barnabas.log.segment.EpochCache;
import io.barnabas.world.Disk;
import io.barnabas.world.DiskFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Inspects and renames the partition folders of a data directory whose logs are not open, both
 * regular folders and strays. A node sets a folder aside as a stray if the cluster metadata does
 * not assign the partition to it. Not thread-safe.
 */
public final class StrayFolders {
  private static final Logger LOG = LoggerFactory.getLogger(StrayFolders.class);

  private final Disk disk;
  private final Path directory;
  private final PartitionFolders folders;

  public StrayFolders(Disk disk, Path directory) {
    this.disk = disk;
    this.directory = directory;
    folders = new PartitionFolders(disk, directory);
  }

  /**
   * Returns whether a broker of a cluster has used the data directory, and not only a standalone
   * node.
   */
  public boolean wasUsedByCluster() throws IOException {
    return BrokerEpochs.hasRegistrationIn(disk, directory);
  }

  /**
   * Lists the partitions whose folders have their regular names, so that a starting node would find
   * them.
   */
  public List<StoredPartition> listRegularFolders() throws IOException {
    return folders.listStored();
  }

  public List<StoredPartition> listStrays() throws IOException {
    OffsetCheckpoints checkpoints = new OffsetCheckpoints(disk, directory, folders, false);
    List<StoredPartition> all = new ArrayList<>();
    for (StoredPartition found : folders.listStrayPartitions()) {
      Optional<String> topic =
          PartitionFolders.isNameTruncated(found.folder())
              ? fullTopicName(found.id(), checkpoints)
              : Optional.of(found.id().topic());
      if (topic.isEmpty()) {
        LOG.warn("{} is skipped: its name has only a part of the topic's name", found.folder());
        continue;
      }
      TopicIdPartition id =
          new TopicIdPartition(found.id().topicId(), found.id().partition(), topic.get());
      all.add(new StoredPartition(id, found.folder()));
    }
    return all;
  }

  /**
   * Lists the strays that the node will delete. A very long topic name may be truncated in the
   * result.
   */
  public List<StoredPartition> listObsoleteStrays() throws IOException {
    return folders.listStrayPartitions().stream()
        .filter(stray -> PartitionFolders.isObsolete(stray.folder()))
        .toList();
  }

  /** Durably renames an obsolete stray, so that the node never deletes it. */
  public void keepAsRestored(StoredPartition obsolete) throws IOException {
    disk.rename(obsolete.folder(), folders.restoredStrayPath(obsolete.folder()));
    disk.fsyncDirectory(directory);
  }

  private static Optional<String> fullTopicName(
      TopicIdPartition cut, OffsetCheckpoints checkpoints) {
    List<String> names =
        checkpoints.partitions().stream()
            .filter(known -> known.partition() == cut.partition())
            .map(TopicPartition::topic)
            .filter(topic -> topic.startsWith(cut.topic()))
            .toList();
    return names.size() == 1 ? Optional.of(names.getFirst()) : Optional.empty();
  }

  /**
   * Returns the newest leader epoch in a partition's leader epoch checkpoint, or -1 if it is
   * unknown.
   */
  public int lastLeaderEpoch(StoredPartition stored) throws IOException {
    return readEpochs(stored).map(EpochCache::latest).orElse(-1);
  }

  private Optional<EpochCache> readEpochs(StoredPartition stored) throws IOException {
    try {
      return EpochCache.load(disk, stored.folder().resolve(EpochCache.FILE));
    } catch (MalformedFileException e) {
      LOG.warn("{}; its leader epochs are not known", e.getMessage());
      return Optional.empty();
    }
  }

  /** Returns whether a partition's folder shows that the log has, or ever had, a record. */
  public boolean hasRecords(StoredPartition stored) throws IOException {
    for (Path name : disk.list(stored.folder())) {
      if (name.toString().endsWith(".log")
          && (!name.toString().matches("0+\\.log")
              || disk.size(stored.folder().resolve(name)) > 0)) {
        return true;
      }
    }
    return false;
  }

  /**
   * Returns whether a partition has records in Kafka's format v0 or v1, which no node can serve. It
   * reads the headers of all batches, unless Barnabas has written the folder's leader epoch
   * checkpoint.
   */
  public boolean hasOldFormat(StoredPartition stored) throws IOException {
    if (readEpochs(stored)
        .filter(epochs -> !epochs.wasWrittenByKafka() && epochs.latest() >= 0)
        .isPresent()) {
      return false;
    }
    for (Path name : disk.list(stored.folder())) {
      if (name.toString().endsWith(".log") && hasOldFormat(stored.folder().resolve(name))) {
        return true;
      }
    }
    return false;
  }

  private boolean hasOldFormat(Path segment) throws IOException {
    try (DiskFile file = disk.openForRead(segment)) {
      BatchCursor batch = new BatchCursor(file, 0, (int) Math.min(file.size(), Integer.MAX_VALUE));
      long position = 0;
      while (batch.advance() && batch.isHeaderPlausible(0)) {
        position += batch.size();
      }
      return OldFormat.isAt(file, position);
    }
  }

  /**
   * Durably gives a stray folder its partition's regular name again. A folder that has that name is
   * set aside, or removed if it never had a record.
   *
   * @param unique an ID for the new name of the displaced folder
   */
  public void restoreStray(StoredPartition stray, Uuid unique) throws IOException {
    Path home = folders.folderOf(stray.id());
    if (disk.isDirectory(home)) {
      if (hasRecords(new StoredPartition(stray.id(), home))) {
        disk.rename(home, folders.strayPath(home, unique));
      } else {
        folders.remove(home);
      }
      disk.fsyncDirectory(directory);
      resetCheckpointsFor(stray);
    }
    disk.rename(stray.folder(), home);
    disk.fsyncDirectory(directory);
  }

  /**
   * Replaces the checkpoint entries of a stray's partition, because they describe the log that the
   * stray displaces.
   */
  private void resetCheckpointsFor(StoredPartition stray) throws IOException {
    TopicPartition partition = stray.id().topicPartition();
    new OffsetCheckpoints(disk, directory, folders, false).resetEntries(stray);
    HighWatermarkCheckpoint watermarks = new HighWatermarkCheckpoint(disk, directory);
    watermarks.removePartition(partition);
    watermarks.removeFromFile(partition);
    new CleanerCheckpoint(disk, directory).lowerOffset(partition, 0);
  }
}
