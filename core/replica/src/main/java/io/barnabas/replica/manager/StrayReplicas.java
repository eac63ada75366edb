package io.barnabas.replica.manager;

import io.barnabas.log.LogDirectories;
import io.barnabas.log.LogDirectory;
import io.barnabas.log.directory.StoredPartition;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.TopicImage;
import io.barnabas.replica.Worker;
import io.barnabas.world.TooManyFilesException;
import io.barnabas.world.tasks.TaskStatus;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares the folders in all data directories with the first metadata image, before any replica is
 * opened. It records each replica's directory, and sets aside the strays: folders that the image
 * does not assign to this node, or that exist in a second data directory too. Such duplicates come
 * from an interrupted move, or from a directory that was missing for a while. {@link
 * ObsoleteStrays} deletes strays that are proven to be unneeded. Thread-safe.
 */
final class StrayReplicas {
  private static final Logger LOG = LoggerFactory.getLogger(StrayReplicas.class);

  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(5);
  private static final String MOVED_DURING_BACKUP =
      " since this copy was made. If all nodes were restored, the copies of those brokers may lack"
          + " its records: see docs/reference/restore-rules.md";

  private final int nodeId;
  private final LogDirectories directories;
  private final ReplicaLocations locations;

  /**
   * The target directory of each move that was interrupted by a restart, until the move is resumed.
   */
  private final Map<TopicIdPartition, LogDirectory> unfinishedMoves = new ConcurrentHashMap<>();

  /**
   * The deletable strays of each data directory. The map is filled during the comparison, and
   * afterwards each value is used only by its directory's worker.
   */
  private final Map<LogDirectory, ObsoleteStrays> obsolete = new ConcurrentHashMap<>();

  /**
   * Held during the comparison with the first image, so that the workers of all data directories
   * wait for it.
   */
  private final ReentrantLock lock = new ReentrantLock();

  private volatile boolean done;

  StrayReplicas(int nodeId, LogDirectories directories, ReplicaLocations locations) {
    this.nodeId = nodeId;
    this.directories = directories;
    this.locations = locations;
  }

  /**
   * Compares the data directories with the first image and sets the strays aside, unless that was
   * done before. It returns only when that is done, because a stray may have the folder name of a
   * new partition.
   *
   * @param isRegistered whether the image has the registration of the running process
   * @param worker the caller's worker, which pauses and retries while too many files are open
   */
  void setAside(ClusterImage first, boolean isRegistered, Worker worker) {
    while (!done) {
      try {
        compareOnce(first, isRegistered);
      } catch (KafkaStorageException e) {
        if (!isTooManyOpenFiles(e)) {
          throw e;
        }
        LOG.warn("Too many files are open to search the data directories; trying again", e);
        // The pause is outside the lock, because another worker that waits for the lock could not
        // be stopped.
        worker.pause(RETRY_NANOS);
      }
    }
  }

  private void compareOnce(ClusterImage first, boolean isRegistered) {
    lock.lock();
    try {
      if (!done) {
        for (LogDirectory directory : directories.all()) {
          setAside(directory, first);
          findObsolete(directory);
          findUnfinishedMoves(directory, first);
        }
        locations.searchDisks(first, isRegistered);
        done = true;
      }
    } finally {
      lock.unlock();
    }
  }

  private ObsoleteStrays obsoleteIn(LogDirectory directory) {
    return obsolete.computeIfAbsent(directory, ObsoleteStrays::new);
  }

  private void findObsolete(LogDirectory directory) {
    try {
      obsoleteIn(directory).findDeletableStrays();
    } catch (IOException | KafkaStorageException e) {
      throwIfTooManyOpenFiles(e);
      LOG.error("The strays in {} cannot be read, so they stay", directory.path(), e);
    }
  }

  /**
   * Deletes the strays of a data directory that the image proves to be unneeded, and returns false
   * if a deletion has failed. Only that directory's worker may call it, after the comparison.
   */
  boolean deleteUnneeded(LogDirectory directory, ClusterImage image, TaskStatus status) {
    return obsoleteIn(directory).deleteUnneeded(image, status);
  }

  /**
   * Returns the target directory of a replica's interrupted move, if there is one, and forgets the
   * move.
   */
  Optional<LogDirectory> takeUnfinishedMove(TopicIdPartition id) {
    return Optional.ofNullable(unfinishedMoves.remove(id));
  }

  List<TopicIdPartition> unfinishedMoves() {
    return List.copyOf(unfinishedMoves.keySet());
  }

  private void findUnfinishedMoves(LogDirectory directory, ClusterImage wanted) {
    try {
      directory.removeUnfinishedFolders();
      for (StoredPartition stored : directory.listFutureLogs()) {
        TopicImage topic = wanted.topics().get(stored.id().topicId());
        int number = stored.id().partition();
        if (topic != null && TopicChanges.hasReplicaOn(nodeId, topic, number)) {
          unfinishedMoves.put(new TopicIdPartition(topic.id(), number, topic.name()), directory);
        } else {
          directory.deleteFutureLog(stored.id());
        }
      }
    } catch (IOException | RuntimeException e) {
      throwIfTooManyOpenFiles(e);
      LOG.error("The unfinished moves to {} cannot be found", directory.path(), e);
    }
  }

  private void setAside(LogDirectory directory, ClusterImage wanted) {
    List<StoredPartition> found;
    try {
      found = directory.listPartitionsOrFail();
    } catch (RuntimeException e) {
      throwIfTooManyOpenFiles(e);
      LOG.error(
          "{} cannot be searched for partitions that do not belong there", directory.path(), e);
      return;
    }
    for (StoredPartition stored : found) {
      try {
        checkFolder(directory, stored, wanted);
      } catch (IOException | KafkaStorageException e) {
        throwIfTooManyOpenFiles(e);
        LOG.error("It is unknown whether {} belongs to this node, so it stays", stored.folder(), e);
      }
    }
  }

  private void checkFolder(LogDirectory directory, StoredPartition stored, ClusterImage wanted)
      throws IOException {
    TopicImage topic = wanted.topics().get(stored.id().topicId());
    if (topic != null && isAssignedToThisNode(stored.id(), topic)) {
      Uuid known =
          wanted.partition(topic.id(), stored.id().partition()).orElseThrow().directoryOf(nodeId);
      if (isChosenDirectory(directory, stored.id(), known, wanted)) {
        directories.adoptCheckpointsFromOtherDirectories(stored.id(), directory);
        locations.recordFound(
            new TopicIdPartition(topic.id(), stored.id().partition(), topic.name()),
            directory,
            known);
      } else if (directory.failure().isEmpty()) {
        // A failed directory is never chosen for the replica, but it may have the only copy, so its
        // folder is left alone.
        boolean isObsolete =
            isInSyncElsewhere(stored.id(), wanted)
                && obsoleteIn(directory).isObsolete(stored, wanted);
        setAside(directory, stored, "is in another data directory, too", isObsolete);
      }
      return;
    }
    Optional<PartitionImage> moved =
        topic != null && topic.name().equals(stored.id().topic())
            ? wanted.partition(topic.id(), stored.id().partition())
            : Optional.empty();
    if (moved.isPresent()) {
      String why = "has moved to the brokers " + moved.get().replicas();
      setAside(
          directory,
          stored,
          directory.isRestoredCopy() ? why + MOVED_DURING_BACKUP : why,
          obsoleteIn(directory).isObsolete(stored, wanted));
      return;
    }
    // A folder whose stored topic ID is damaged is not a stray. It is corrected when its partition
    // is opened.
    boolean isMisspelt =
        wanted
            .topicByName(stored.id().topic())
            .filter(named -> stored.topicIdDiffersInOneCharacter(named.id()))
            .isPresent();
    if (!isMisspelt) {
      // A folder that has the ID of an existing topic under another name is never deleted
      // automatically.
      boolean isObsolete = topic == null && obsoleteIn(directory).isObsolete(stored, wanted);
      String why = isObsolete ? "was deleted" : "is not known to the cluster";
      setAside(directory, stored, why, isObsolete);
    }
  }

  /**
   * Whether another broker is in the partition's ISR. If none is, either of two copies on this node
   * may have the only acknowledged records.
   */
  private boolean isInSyncElsewhere(TopicIdPartition id, ClusterImage wanted) {
    return wanted.partition(id.topicId(), id.partition()).orElseThrow().isr().stream()
        .anyMatch(broker -> broker != nodeId);
  }

  private boolean isAssignedToThisNode(TopicIdPartition id, TopicImage topic) {
    return topic.name().equals(id.topic())
        && TopicChanges.hasReplicaOn(nodeId, topic, id.partition());
  }

  private boolean isChosenDirectory(
      LogDirectory directory, TopicIdPartition id, Uuid known, ClusterImage wanted) {
    return directories.all().size() == 1
        || directories
            .directoryContaining(id, known, each -> wasDirectoryMissing(each, wanted))
            .filter(directory::equals)
            .isPresent();
  }

  /** Whether the metadata shows that this broker has run without the data directory for a while. */
  private boolean wasDirectoryMissing(Uuid directory, ClusterImage wanted) {
    return wanted
        .broker(nodeId)
        .filter(broker ->
            !broker.directories().contains(directory)
                || broker.former().stream().anyMatch(each -> each.id().equals(directory)))
        .isPresent();
  }

  private static void setAside(
      LogDirectory directory, StoredPartition stored, String why, boolean isObsolete) {
    try {
      if (isObsolete) {
        LOG.info("{} {}; the files in {} are obsolete", stored.id(), why, directory.path());
        directory.setAsideAsObsolete(stored);
      } else {
        LOG.warn("{} {}; the files in {} are set aside", stored.id(), why, directory.path());
        directory.setAside(stored);
      }
    } catch (IOException | RuntimeException e) {
      throwIfTooManyOpenFiles(e);
      LOG.error("{} cannot be set aside; a topic of its name cannot be opened", stored.folder(), e);
    }
  }

  /**
   * Throws if the failure was caused by too many open files, so that the whole comparison is
   * repeated. That condition is temporary, and a folder that the comparison skipped would stay
   * until the next restart.
   */
  private static void throwIfTooManyOpenFiles(Exception failure) {
    if (isTooManyOpenFiles(failure)) {
      throw new KafkaStorageException(failure);
    }
  }

  private static boolean isTooManyOpenFiles(Throwable failure) {
    return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
        .anyMatch(TooManyFilesException.class::isInstance);
  }
}
