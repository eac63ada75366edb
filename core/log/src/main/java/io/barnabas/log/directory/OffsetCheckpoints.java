package io.barnabas.log.directory;

import io.barnabas.log.disk.AtomicFiles;
import io.barnabas.log.disk.MalformedFileException;
import io.barnabas.log.disk.NotWrittenException;
import io.barnabas.world.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The recovery point and the start of each log in a directory, in Kafka's two files. Thread-safe.
 */
public final class OffsetCheckpoints {
  private static final Logger LOG = LoggerFactory.getLogger(OffsetCheckpoints.class);
  private static final String RECOVERY_POINTS = "recovery-point-offset-checkpoint";
  private static final String LOG_STARTS = "log-start-offset-checkpoint";

  /** A second copy, because no other file tells which records were deleted. */
  private static final String LOG_STARTS_COPY = LOG_STARTS + ".copy";

  /** The start and the recovery point of a log. */
  public record Bounds(long start, long recoveryPoint) {}

  private final Disk disk;
  private final Path directory;
  private final ReentrantLock lock = new ReentrantLock();

  // Under the lock.
  private final Map<TopicPartition, Long> recoveryPoints;
  private final Map<TopicPartition, Long> starts;

  /** Whether the files may differ from the maps. */
  private boolean outdated;

  public OffsetCheckpoints(Disk disk, Path directory, PartitionFolders folders) throws IOException {
    this.disk = disk;
    this.directory = directory;
    Optional<Map<TopicPartition, Long>> points = read(RECOVERY_POINTS);
    recoveryPoints = points.orElseGet(HashMap::new);
    if (points.isEmpty()) {
      assumeRecoveryPoints(folders.stored());
    }
    Optional<Map<TopicPartition, Long>> offsets = read(LOG_STARTS);
    starts = (offsets.isPresent() ? offsets : read(LOG_STARTS_COPY)).orElseGet(HashMap::new);
  }

  private Optional<Map<TopicPartition, Long>> read(String name) throws IOException {
    try {
      return Optional.of(AtomicFiles.readOffsets(disk, directory.resolve(name)));
    } catch (MalformedFileException e) {
      LOG.warn("The checkpoint is ignored and rewritten: {}", e.getMessage());
      return Optional.empty();
    }
  }

  /**
   * Replaces lost recovery points. Each is the begin of the log's last segment, because only that
   * one can be torn: corruption in an earlier segment must not pass for a torn end.
   */
  private void assumeRecoveryPoints(List<StoredPartition> all) throws IOException {
    for (StoredPartition stored : all) {
      long last = 0;
      for (Path name : disk.list(stored.folder())) {
        if (name.toString().matches("\\d{20}\\.log")) {
          last = Math.max(last, Long.parseLong(name.toString(), 0, 20, 10));
        }
      }
      recoveryPoints.put(stored.id().topicPartition(), last);
    }
  }

  /** The bounds of a log; 0 if they are unknown. */
  public Bounds of(TopicPartition partition) {
    lock.lock();
    try {
      return new Bounds(
          starts.getOrDefault(partition, 0L), recoveryPoints.getOrDefault(partition, 0L));
    } finally {
      lock.unlock();
    }
  }

  /** The partitions in the files, also those without a log. */
  public Set<TopicPartition> partitions() {
    lock.lock();
    try {
      return Set.copyOf(recoveryPoints.keySet());
    } finally {
      lock.unlock();
    }
  }

  /** Replaces the entries of another log that had the same name. */
  public void replace(StoredPartition stored) throws IOException {
    lock.lock();
    try {
      starts.remove(stored.id().topicPartition());
      assumeRecoveryPoints(List.of(stored));
      write(List.of());
    } finally {
      lock.unlock();
    }
  }

  /** Forgets a log that is gone; whether the files on disk still have entries of such logs. */
  public boolean forget(TopicPartition partition) {
    lock.lock();
    try {
      outdated |= recoveryPoints.remove(partition) != null;
      outdated |= starts.remove(partition) != null;
      return outdated;
    } finally {
      lock.unlock();
    }
  }

  /**
   * Writes the bounds of all logs.
   *
   * @param logs the open ones; read under the lock, so that no forgotten log gets an entry again
   * @throws NotWrittenException if the disk is full; the first of the files may have been written
   */
  void write(Iterable<? extends CheckpointedLog> logs) throws IOException {
    lock.lock();
    try {
      Map<CheckpointedLog, Long> written = new HashMap<>();
      for (CheckpointedLog log : logs) {
        long start = log.startOffset();
        recoveryPoints.put(log.partition(), log.recoveryPoint());
        starts.put(log.partition(), start);
        written.put(log, start);
      }
      outdated = true;
      Map<Path, ByteBuffer> files = new LinkedHashMap<>();
      files.put(directory.resolve(RECOVERY_POINTS), AtomicFiles.offsets(recoveryPoints));
      files.put(directory.resolve(LOG_STARTS), AtomicFiles.offsets(starts));
      files.put(directory.resolve(LOG_STARTS_COPY), AtomicFiles.offsets(starts));
      AtomicFiles.replace(disk, files);
      outdated = false;
      written.forEach((log, start) -> log.startCheckpointed(start));
    } finally {
      lock.unlock();
    }
  }

  /** As {@link #write}, but only if the start of a raised log is not on disk yet. */
  void writeStarts(
      Collection<? extends CheckpointedLog> raised, Iterable<? extends CheckpointedLog> logs)
      throws IOException {
    lock.lock();
    try {
      if (outdated || raised.stream().anyMatch(this::isRaised)) {
        write(logs);
      }
    } finally {
      lock.unlock();
    }
  }

  private boolean isRaised(CheckpointedLog log) {
    return starts.getOrDefault(log.partition(), 0L) != log.startOffset();
  }
}
