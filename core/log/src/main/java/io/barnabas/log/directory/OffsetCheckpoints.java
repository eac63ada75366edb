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
 * The recovery point and the start of each log in a directory, in Kafka's two files.
 *
 * <p>Kafka's entries have only a topic's name, so they may be left from a deleted topic. The file
 * of the recovery points therefore has a second entry for each log, with its topic's id in the
 * place of the name, and its start. Kafka and earlier versions skip these entries. Thread-safe.
 */
public final class OffsetCheckpoints {
  private static final Logger LOG = LoggerFactory.getLogger(OffsetCheckpoints.class);
  private static final String RECOVERY_POINTS = "recovery-point-offset-checkpoint";
  private static final String LOG_STARTS = "log-start-offset-checkpoint";

  /** A second copy, because no other file tells which records were deleted. */
  private static final String LOG_STARTS_COPY = LOG_STARTS + ".copy";

  /** Marks a file as having ids while no log has an entry by id. */
  private static final TopicPartition HAS_IDS = byId(new TopicIdPartition(Uuid.ZERO_UUID, 0, ""));

  private final Disk disk;
  private final Path directory;
  private final boolean wasCleanlyClosed;
  private final Mutex lock = new Mutex();

  // Under the lock.
  private final Map<TopicPartition, Long> recoveryPoints = new HashMap<>();

  /** In place of lost recovery points. They are written only where a crash came before. */
  private final Map<TopicPartition, Long> assumedPoints = new HashMap<>();

  private final Map<TopicPartition, Long> starts = new HashMap<>();

  /** The lower of two starts, where the two files differ. */
  private final Map<TopicPartition, Long> lowerStarts = new HashMap<>();

  /** The starts of a file that was edited by hand. They overrule all others. */
  private final Map<TopicPartition, Long> editedStarts = new HashMap<>();

  /** The starts under the keys of {@link #byId}. */
  private final Map<TopicPartition, Long> startsById = new HashMap<>();

  /** The logs that the files had at the start, if they had no ids. */
  private final Set<TopicPartition> withoutIds = new HashSet<>();

  /** Whether the files may differ from the maps. */
  private boolean outdated;

  /**
   * Reads the files.
   *
   * @param wasCleanlyClosed whether the directory was, so that a log without an entry is not torn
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
            (AtomicFiles.isOfTopic(key) ? recoveryPoints : startsById).put(key, offset));
    for (String name : List.of(LOG_STARTS, LOG_STARTS_COPY)) {
      read(name).orElse(Map.of()).forEach(this::takeStart);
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
      for (StoredPartition stored : folders.stored()) {
        assumedPoints.put(stored.id().topicPartition(), lastBaseOffset(stored));
      }
    }
  }

  /** Empty if the file is missing or corrupt. */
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

  private void takeStart(TopicPartition partition, long offset) {
    Long other = AtomicFiles.isOfTopic(partition) ? starts.put(partition, offset) : null;
    if (other != null && other != offset) {
      starts.put(partition, Math.max(other, offset));
      lowerStarts.put(partition, Math.min(other, offset));
    }
  }

  /**
   * Stands for a lost recovery point, because only the last segment can be torn: corruption in an
   * earlier one must not pass for a torn end.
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

  private static TopicPartition byId(TopicIdPartition id) {
    return new TopicPartition(AtomicFiles.IN_NO_TOPIC + id.topicId().toString(), id.partition());
  }

  /** What the files say of a log, together with its checkpointed high watermark. */
  public CheckpointedOffsets of(TopicIdPartition id, long highWatermark) {
    TopicPartition name = id.topicPartition();
    lock.lock();
    try {
      Long ownStart = startsById.get(byId(id));
      long start = starts.getOrDefault(name, 0L);
      if (ownStart != null) {
        // One file alone does not overrule the id: it may be an old copy, with an earlier topic's.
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

  /** Whether the files name this log by its topic's id. */
  public boolean has(TopicIdPartition id) {
    return lock.locked(() -> startsById.containsKey(byId(id)));
  }

  /**
   * Takes an entry that files without ids have under a log's name for that log's. Only for a log
   * from before this start: a new one may have the name of a stray.
   */
  public void claim(TopicIdPartition id) {
    lock.lock();
    try {
      if (withoutIds.remove(id.topicPartition())) {
        startsById.putIfAbsent(byId(id), starts.getOrDefault(id.topicPartition(), 0L));
      }
    } finally {
      lock.unlock();
    }
  }

  /** The partitions in the files, also those without a log. */
  public Set<TopicPartition> partitions() {
    return lock.locked(() -> Set.copyOf(recoveryPoints.keySet()));
  }

  /** Replaces the entries of another log that had the same name. */
  public void replace(StoredPartition stored) throws IOException {
    lock.lock();
    try {
      forget(stored.id());
      recoveryPoints.put(stored.id().topicPartition(), lastBaseOffset(stored));
      write(List.of());
    } finally {
      lock.unlock();
    }
  }

  /** Sets the entries of a log that is not open, for the next write. */
  public void put(TopicIdPartition id, long startOffset, long recoveryPoint) {
    lock.lock();
    try {
      recoveryPoints.put(id.topicPartition(), recoveryPoint);
      starts.put(id.topicPartition(), startOffset);
      lowerStarts.remove(id.topicPartition());
      editedStarts.remove(id.topicPartition());
      startsById.put(byId(id), startOffset);
      withoutIds.remove(id.topicPartition());
      outdated = true;
    } finally {
      lock.unlock();
    }
  }

  /**
   * Before a clean stop: gives each of these logs that has no recovery point one, unless the stop
   * before was clean, too. No load has checked such a log since the crash, so it may be torn.
   */
  public void noteUnchecked(Collection<TopicPartition> stored) {
    lock.lock();
    try {
      for (TopicPartition each : wasCleanlyClosed ? List.<TopicPartition>of() : stored) {
        recoveryPoints.putIfAbsent(each, assumedPoints.getOrDefault(each, 0L));
      }
    } finally {
      lock.unlock();
    }
  }

  /** Forgets a log that is gone; whether the files on disk still have entries of such logs. */
  public boolean forget(TopicIdPartition id) {
    lock.lock();
    try {
      outdated |= recoveryPoints.remove(id.topicPartition()) != null;
      outdated |= starts.remove(id.topicPartition()) != null;
      assumedPoints.remove(id.topicPartition());
      lowerStarts.remove(id.topicPartition());
      editedStarts.remove(id.topicPartition());
      disown(id);
      return outdated;
    } finally {
      lock.unlock();
    }
  }

  /** Stops counting on a log's folder. Its offsets stay, as it may be put back. */
  public void disown(TopicIdPartition id) {
    lock.lock();
    try {
      outdated |= startsById.remove(byId(id)) != null;
      withoutIds.remove(id.topicPartition());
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
        // Or the next start would take these entries for those of any topic with their name.
        first.put(HAS_IDS, 0L);
      }
      first.putAll(startsById);
      ByteBuffer startsText = AtomicFiles.offsets(starts);
      Map<Path, ByteBuffer> files = new LinkedHashMap<>();
      files.put(directory.resolve(RECOVERY_POINTS), AtomicFiles.offsets(first));
      files.put(directory.resolve(LOG_STARTS), startsText.duplicate());
      files.put(directory.resolve(LOG_STARTS_COPY), startsText);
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
    return starts.getOrDefault(log.id().topicPartition(), 0L) != log.startOffset();
  }
}
