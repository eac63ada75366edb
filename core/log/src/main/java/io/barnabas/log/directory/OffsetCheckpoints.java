package io.barnabas.log.directory;

import io.barnabas.log.disk.AtomicFiles;
import io.barnabas.log.disk.MalformedFileException;
import io.barnabas.log.disk.NotWrittenException;
import io.barnabas.log.recovery.CheckpointedOffsets;
import io.barnabas.world.Disk;
import io.barnabas.world.concurrent.Mutex;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The recovery point and the log start offset of each log in a data directory, stored in Kafka's
 * two checkpoint files. Thread-safe.
 *
 * <p>Kafka's entries have only a topic name, so they may be left from a deleted topic. The recovery
 * point file therefore has a second entry for each log, with the topic ID in place of the name and
 * the log start offset as its value. Kafka and earlier releases skip these entries.
 */
public final class OffsetCheckpoints {
  private static final Logger LOG = LoggerFactory.getLogger(OffsetCheckpoints.class);
  private static final String RECOVERY_POINTS = "recovery-point-offset-checkpoint";
  private static final String LOG_STARTS = "log-start-offset-checkpoint";

  /**
   * The name of a second copy of the log start offset checkpoint. It exists because no other file
   * shows which records were deleted.
   */
  private static final String LOG_STARTS_COPY = LOG_STARTS + ".copy";

  /**
   * The key of a placeholder entry which shows that the file uses topic IDs, even while no log has
   * an entry by ID.
   */
  private static final TopicPartition HAS_IDS =
      keyById(new TopicIdPartition(Uuid.ZERO_UUID, 0, ""));

  private final Disk disk;
  private final Path directory;
  private final boolean wasCleanlyClosed;
  private final Mutex lock = new Mutex();

  // The lock guards the following fields.
  private final Map<TopicPartition, Long> recoveryPoints = new HashMap<>();

  /**
   * Substitutes for the recovery points if their file is lost: the base offset of each log's last
   * segment. They are written to the file only after a crash.
   */
  private final Map<TopicPartition, Long> assumedPoints = new HashMap<>();

  private final Map<TopicPartition, Long> starts = new HashMap<>();

  /**
   * The lower log start offset of each partition for which the checkpoint file and its copy differ.
   */
  private final Map<TopicPartition, Long> lowerStarts = new HashMap<>();

  /**
   * The log start offsets from a checkpoint file that was edited by hand. They override all other
   * sources.
   */
  private final Map<TopicPartition, Long> editedStarts = new HashMap<>();

  /**
   * The log start offsets by topic ID and partition, under the keys that {@link #keyById} creates.
   */
  private final Map<TopicPartition, Long> startsById = new HashMap<>();

  /**
   * The partitions that the checkpoint files listed at startup, if those files had no topic IDs
   * yet.
   */
  private final Set<TopicPartition> withoutIds = new HashSet<>();

  /** Whether the checkpoint files may differ from the maps in memory. */
  private boolean outdated;

  /**
   * Reads the recovery points and log start offsets of a data directory.
   *
   * @param wasCleanlyClosed whether the last shutdown was clean, so that a log without an entry
   *     cannot be torn
   */
  public OffsetCheckpoints(
      Disk disk, Path directory, PartitionFolders folders, boolean wasCleanlyClosed)
      throws IOException {
    this.disk = disk;
    this.directory = directory;
    this.wasCleanlyClosed = wasCleanlyClosed;
    Optional<Map<TopicPartition, Long>> points = read(RECOVERY_POINTS);
    points
        .orElse(Map.of())
        .forEach((key, offset) ->
            (AtomicFiles.isTopicEntry(key) ? recoveryPoints : startsById).put(key, offset));
    for (String name : List.of(LOG_STARTS, LOG_STARTS_COPY)) {
      read(name).orElse(Map.of()).forEach(this::mergeStartOffset);
    }
    if (!lowerStarts.isEmpty() && AtomicFiles.lacksChecksum(disk, directory.resolve(LOG_STARTS))) {
      read(LOG_STARTS).ifPresent(editedStarts::putAll);
    }
    if (startsById.isEmpty()) {
      withoutIds.addAll((points.isPresent() ? recoveryPoints : starts).keySet());
    }
    startsById.remove(HAS_IDS);
    // After a crash, a missing file may never have been written.
    if (points.isEmpty() && (wasCleanlyClosed || disk.exists(directory.resolve(RECOVERY_POINTS)))) {
      for (StoredPartition stored : folders.listStored()) {
        assumedPoints.put(stored.id().topicPartition(), lastBaseOffset(stored));
      }
    }
  }

  /** Reads the entries of a checkpoint file, or returns empty if the file is missing or corrupt. */
  private Optional<Map<TopicPartition, Long>> read(String name) throws IOException {
    Path file = directory.resolve(name);
    try {
      return disk.exists(file)
          ? Optional.of(AtomicFiles.readAllOffsets(disk, file))
          : Optional.empty();
    } catch (MalformedFileException e) {
      LOG.warn("The checkpoint is ignored and rewritten: {}", e.getMessage());
      return Optional.empty();
    }
  }

  private void mergeStartOffset(TopicPartition partition, long offset) {
    Long other = AtomicFiles.isTopicEntry(partition) ? starts.put(partition, offset) : null;
    if (other != null && other != offset) {
      starts.put(partition, Math.max(other, offset));
      lowerStarts.put(partition, Math.min(other, offset));
    }
  }

  /**
   * Returns the base offset of a log's last segment, as a substitute for a lost recovery point.
   * Only the last segment can be torn, and corruption in an earlier segment must not be mistaken
   * for a torn tail.
   */
  private long lastBaseOffset(StoredPartition stored) throws IOException {
    long last = 0;
    for (Path name : disk.list(stored.folder())) {
      if (name.toString().matches("\\d{20}\\.log")) {
        last = Math.max(last, Long.parseLong(name.toString(), 0, 20, 10));
      }
    }
    return last;
  }

  private static TopicPartition keyById(TopicIdPartition id) {
    return new TopicPartition(
        AtomicFiles.NON_TOPIC_PREFIX + id.topicId().toString(), id.partition());
  }

  /**
   * Returns a log's checkpointed start offset and recovery point, combined with the given high
   * watermark.
   */
  public CheckpointedOffsets offsetsOf(TopicIdPartition id, long highWatermark) {
    TopicPartition name = id.topicPartition();
    lock.lock();
    try {
      Long ownStart = startsById.get(keyById(id));
      long start = starts.getOrDefault(name, 0L);
      if (ownStart != null) {
        // One file alone does not override the entry by ID, because it may be an old copy with an
        // earlier topic's offset.
        start = Math.max(ownStart, lowerStarts.getOrDefault(name, start));
      }
      Long point = recoveryPoints.get(name);
      CheckpointedOffsets.Source source = CheckpointedOffsets.Source.CHECKPOINT;
      if (point == null && wasCleanlyClosed) {
        source = CheckpointedOffsets.Source.CLEAN_STOP;
      } else if (point != null && ownStart == null) {
        source = CheckpointedOffsets.Source.EARLIER_CHECKPOINT;
      }
      return new CheckpointedOffsets(
          editedStarts.getOrDefault(name, start),
          ownStart != null || starts.containsKey(name),
          point == null ? assumedPoints.getOrDefault(name, 0L) : point,
          highWatermark,
          source);
    } finally {
      lock.unlock();
    }
  }

  /** Returns whether the checkpoints have an entry for this log under its topic ID. */
  public boolean hasEntryById(TopicIdPartition id) {
    return lock.locked(() -> startsById.containsKey(keyById(id)));
  }

  /**
   * Returns whether the checkpoints describe this log's files. A log that has moved to another data
   * directory has at most an entry by topic ID.
   */
  public boolean hasAllEntries(TopicIdPartition id) {
    return lock.locked(() ->
        startsById.containsKey(keyById(id)) && recoveryPoints.containsKey(id.topicPartition()));
  }

  /** Sets only a log's entry by topic ID, so that its missing folder counts as a loss. */
  public void putEntryById(TopicIdPartition id, long startOffset) {
    lock.lock();
    try {
      startsById.put(keyById(id), startOffset);
      outdated = true;
    } finally {
      lock.unlock();
    }
  }

  /**
   * Attributes an old checkpoint entry without a topic ID to this log. Call this only for a log
   * that existed before this startup, because a new log may have the name of a stray.
   */
  public void adoptEntryWithoutId(TopicIdPartition id) {
    lock.lock();
    try {
      if (withoutIds.remove(id.topicPartition())) {
        startsById.putIfAbsent(keyById(id), starts.getOrDefault(id.topicPartition(), 0L));
      }
    } finally {
      lock.unlock();
    }
  }

  /** Returns the partitions that have a recovery point, including those whose log is gone. */
  public Set<TopicPartition> partitions() {
    return lock.locked(() -> Set.copyOf(recoveryPoints.keySet()));
  }

  /**
   * Durably replaces the checkpoint entries of an earlier log with the same name by a recovery
   * point for this folder.
   */
  public void resetEntries(StoredPartition stored) throws IOException {
    lock.lock();
    try {
      removeEntries(stored.id());
      recoveryPoints.put(stored.id().topicPartition(), lastBaseOffset(stored));
      write(List.of());
    } finally {
      lock.unlock();
    }
  }

  /**
   * Sets a log's start offset and recovery point in memory. The next write of the files stores
   * them.
   */
  public void put(TopicIdPartition id, long startOffset, long recoveryPoint) {
    lock.lock();
    try {
      recoveryPoints.put(id.topicPartition(), recoveryPoint);
      starts.put(id.topicPartition(), startOffset);
      lowerStarts.remove(id.topicPartition());
      editedStarts.remove(id.topicPartition());
      startsById.put(keyById(id), startOffset);
      withoutIds.remove(id.topicPartition());
      outdated = true;
    } finally {
      lock.unlock();
    }
  }

  /**
   * Gives a recovery point to each of these logs that has none, unless the previous shutdown was
   * clean. Called before a clean shutdown: such a log has not been checked since the crash, so it
   * may still be torn.
   */
  public void addMissingRecoveryPoints(Collection<TopicPartition> stored) {
    lock.lock();
    try {
      for (TopicPartition each : wasCleanlyClosed ? List.<TopicPartition>of() : stored) {
        recoveryPoints.putIfAbsent(each, assumedPoints.getOrDefault(each, 0L));
      }
    } finally {
      lock.unlock();
    }
  }

  /**
   * Removes a deleted log's entries from memory. Returns whether the checkpoint files are now
   * outdated.
   */
  public boolean removeEntries(TopicIdPartition id) {
    lock.lock();
    try {
      outdated |= recoveryPoints.remove(id.topicPartition()) != null;
      outdated |= starts.remove(id.topicPartition()) != null;
      assumedPoints.remove(id.topicPartition());
      lowerStarts.remove(id.topicPartition());
      editedStarts.remove(id.topicPartition());
      removeEntryById(id);
      return outdated;
    } finally {
      lock.unlock();
    }
  }

  /**
   * Removes a log's entry by topic ID, so that its missing folder does not count as a loss. Its
   * offsets stay, because the folder may be put back.
   */
  public void removeEntryById(TopicIdPartition id) {
    lock.lock();
    try {
      outdated |= startsById.remove(keyById(id)) != null;
      withoutIds.remove(id.topicPartition());
    } finally {
      lock.unlock();
    }
  }

  /**
   * Durably writes the recovery points and log start offsets of all logs.
   *
   * @param logs the open logs. They are read under the lock, so that a removed log gets no entry
   *     again
   * @throws NotWrittenException if the disk is full. The first of the files may have been written
   */
  public void write(Iterable<? extends CheckpointedLog> logs) throws IOException {
    lock.lock();
    try {
      Map<CheckpointedLog, Long> written = new HashMap<>();
      for (CheckpointedLog log : logs) {
        long start = log.startOffset();
        put(log.id(), start, log.recoveryPoint());
        written.put(log, start);
      }
      outdated = true;
      Map<TopicPartition, Long> first = new HashMap<>(wasCleanlyClosed ? Map.of() : assumedPoints);
      first.putAll(recoveryPoints);
      if (startsById.isEmpty() && withoutIds.isEmpty() && !first.isEmpty()) {
        // Otherwise the next startup would attribute these entries to any topic with the same name.
        first.put(HAS_IDS, 0L);
      }
      first.putAll(startsById);
      ByteBuffer startsText = AtomicFiles.encodeOffsets(starts);
      Map<Path, ByteBuffer> files = new LinkedHashMap<>();
      files.put(directory.resolve(RECOVERY_POINTS), AtomicFiles.encodeOffsets(first));
      files.put(directory.resolve(LOG_STARTS), startsText.duplicate());
      files.put(directory.resolve(LOG_STARTS_COPY), startsText);
      AtomicFiles.replace(disk, files);
      outdated = false;
      written.forEach((log, start) -> log.onStartOffsetCheckpointed(start));
    } finally {
      lock.unlock();
    }
  }

  /**
   * Writes the checkpoint files, but only if they are outdated or lack the current start offset of
   * one of the {@code raised} logs.
   */
  void writeIfStartsChanged(
      Collection<? extends CheckpointedLog> raised, Iterable<? extends CheckpointedLog> logs)
      throws IOException {
    lock.lock();
    try {
      if (outdated || raised.stream().anyMatch(this::hasUnwrittenStart)) {
        write(logs);
      }
    } finally {
      lock.unlock();
    }
  }

  private boolean hasUnwrittenStart(CheckpointedLog log) {
    return starts.getOrDefault(log.id().topicPartition(), 0L) != log.startOffset();
  }
}
