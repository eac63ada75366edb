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
 * Compares the data directories with the first image, before any replica is opened. Notes the
 * directory of each replica. Sets aside partition folders that are in no image, or that are in
 * another data directory too. The latter come from an interrupted move, or from a directory that
 * was missing for a while. {@link ObsoleteStrays} deletes the needless ones. Thread-safe.
 */
final class StrayReplicas {
  private static final Logger LOG = LoggerFactory.getLogger(StrayReplicas.class);

  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(5);
  private static final String MOVED_DURING_BACKUP =
      " since this copy was made. If all nodes were restored, the copies of those brokers may lack"
          + " its records: see docs/recovery.md";

  private final int nodeId;
  private final LogDirectories directories;
  private final ReplicaLocations locations;

  /** The targets of moves that an earlier start has begun, until the moves are resumed. */
  private final Map<TopicIdPartition, LogDirectory> unfinishedMoves = new ConcurrentHashMap<>();

  /** Filled during the comparison. Afterwards only its directory's worker uses a value. */
  private final Map<LogDirectory, ObsoleteStrays> obsolete = new ConcurrentHashMap<>();

  /** Held during the comparison, so that all data directories wait for it. */
  private final ReentrantLock lock = new ReentrantLock();

  private volatile boolean done;

  StrayReplicas(int nodeId, LogDirectories directories, ReplicaLocations locations) {
    this.nodeId = nodeId;
    this.directories = directories;
    this.locations = locations;
  }

  /**
   * Sets the strays aside, if that was not done before. Returns when it is done. Strays may occupy
   * the names of new partitions.
   *
   * @param isMember whether the image has the registration of this start of the node
   * @param worker the caller's, which waits while too many files are open
   */
  void setAside(ClusterImage first, boolean isMember, Worker worker) {
    while (!done) {
      try {
        compareOnce(first, isMember);
      } catch (KafkaStorageException e) {
        if (!isLackOfFiles(e)) {
          throw e;
        }
        LOG.warn("Too many files are open to search the data directories; trying again", e);
        // Without the lock, or another worker could not be stopped.
        worker.pause(RETRY_NANOS);
      }
    }
  }

  private void compareOnce(ClusterImage first, boolean isMember) {
    lock.lock();
    try {
      if (!done) {
        for (LogDirectory directory : directories.all()) {
          setAside(directory, first);
          findObsolete(directory);
          findCopies(directory, first);
        }
        locations.search(first, isMember);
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
      obsoleteIn(directory).find();
    } catch (IOException | KafkaStorageException e) {
      repeatIfFilesRanOut(e);
      LOG.error("The strays in {} cannot be read, so they stay", directory.path(), e);
    }
  }

  /** As {@link ObsoleteStrays#deleteNeedless}. For the directory's worker, after the comparison. */
  boolean deleteNeedless(LogDirectory directory, ClusterImage image, TaskStatus status) {
    return obsoleteIn(directory).deleteNeedless(image, status);
  }

  /** The target of a replica's unfinished move, if there is one. Returns it only once for each. */
  Optional<LogDirectory> takeUnfinishedMove(TopicIdPartition id) {
    return Optional.ofNullable(unfinishedMoves.remove(id));
  }

  List<TopicIdPartition> unfinishedMoves() {
    return List.copyOf(unfinishedMoves.keySet());
  }

  private void findCopies(LogDirectory directory, ClusterImage wanted) {
    try {
      directory.dropUnfinished();
      for (StoredPartition stored : directory.futures()) {
        TopicImage topic = wanted.topics().get(stored.id().topicId());
        int number = stored.id().partition();
        if (topic != null && TopicChanges.isOn(nodeId, topic, number)) {
          unfinishedMoves.put(new TopicIdPartition(topic.id(), number, topic.name()), directory);
        } else {
          directory.dropFuture(stored.id());
        }
      }
    } catch (IOException | RuntimeException e) {
      repeatIfFilesRanOut(e);
      LOG.error("The unfinished moves to {} cannot be found", directory.path(), e);
    }
  }

  private void setAside(LogDirectory directory, ClusterImage wanted) {
    List<StoredPartition> found;
    try {
      found = directory.search();
    } catch (RuntimeException e) {
      repeatIfFilesRanOut(e);
      LOG.error(
          "{} cannot be searched for partitions that do not belong there", directory.path(), e);
      return;
    }
    for (StoredPartition stored : found) {
      try {
        look(directory, stored, wanted);
      } catch (IOException | KafkaStorageException e) {
        repeatIfFilesRanOut(e);
        LOG.error("It is unknown whether {} belongs to this node, so it stays", stored.folder(), e);
      }
    }
  }

  private void look(LogDirectory directory, StoredPartition stored, ClusterImage wanted)
      throws IOException {
    TopicImage topic = wanted.topics().get(stored.id().topicId());
    if (topic != null && isKnown(stored.id(), topic)) {
      Uuid known =
          wanted.partition(topic.id(), stored.id().partition()).orElseThrow().directoryOf(nodeId);
      if (isHome(directory, stored.id(), known, wanted)) {
        directories.foundIn(stored.id(), directory);
        locations.found(
            new TopicIdPartition(topic.id(), stored.id().partition(), topic.name()),
            directory,
            known);
      } else if (directory.failure().isEmpty()) {
        // A failed directory is never the home, although it may have the only copy.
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
    // A misspelt folder is corrected when its partition is opened.
    boolean isMisspelt =
        wanted
            .topicByName(stored.id().topic())
            .filter(named -> stored.misspells(named.id()))
            .isPresent();
    if (!isMisspelt) {
      // A folder with the ID of another topic is never obsolete.
      boolean isObsolete = topic == null && obsoleteIn(directory).isObsolete(stored, wanted);
      String why = isObsolete ? "was deleted" : "is not known to the cluster";
      setAside(directory, stored, why, isObsolete);
    }
  }

  /** Otherwise either of two copies on this node may have the only acknowledged records. */
  private boolean isInSyncElsewhere(TopicIdPartition id, ClusterImage wanted) {
    return wanted.partition(id.topicId(), id.partition()).orElseThrow().isr().stream()
        .anyMatch(broker -> broker != nodeId);
  }

  private boolean isKnown(TopicIdPartition id, TopicImage topic) {
    return topic.name().equals(id.topic()) && TopicChanges.isOn(nodeId, topic, id.partition());
  }

  private boolean isHome(
      LogDirectory directory, TopicIdPartition id, Uuid known, ClusterImage wanted) {
    return directories.all().size() == 1
        || directories
            .holder(id, known, each -> wasAway(each, wanted))
            .filter(directory::equals)
            .isPresent();
  }

  /** Whether the broker was without this directory for a while, by the cluster metadata. */
  private boolean wasAway(Uuid directory, ClusterImage wanted) {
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
      repeatIfFilesRanOut(e);
      LOG.error("{} cannot be set aside; a topic of its name cannot be opened", stored.folder(), e);
    }
  }

  /** That passes, and whatever the comparison skipped would stay until the next start. */
  private static void repeatIfFilesRanOut(Exception failure) {
    if (isLackOfFiles(failure)) {
      throw new KafkaStorageException(failure);
    }
  }

  private static boolean isLackOfFiles(Throwable failure) {
    return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
        .anyMatch(TooManyFilesException.class::isInstance);
  }
}
