package io.barnabas.log;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;

/**
 * All data directories of a node, and the mapping from partitions to directories. Each directory
 * has its own threads and files, and fails independently. A partition is in only one directory.
 * Thread-safe.
 */
public final class LogDirectories {
  /** The placeholder ID of a data directory whose real ID is not known. */
  private static final Uuid UNKNOWN = Uuid.ZERO_UUID;

  private final Map<Uuid, LogDirectory> byId;
  private final List<Path> missingPaths;
  private final ReentrantLock lock = new ReentrantLock();

  /**
   * The number of partitions in each data directory: a count from the disk, plus the partitions
   * placed there since. Guarded by {@link #lock}.
   */
  private final Map<LogDirectory, Integer> counts = new HashMap<>();

  /**
   * The data directories of partitions that were moved, or were found in an unexpected directory.
   * The cluster metadata may not show these locations yet.
   */
  private final Map<TopicIdPartition, LogDirectory> moved = new ConcurrentHashMap<>();

  /**
   * Creates the set of a node's data directories from directories that are already open.
   *
   * @param byId at least one directory, by the IDs in the cluster metadata, in the configured order
   * @param missingPaths the paths of the directories that could not be opened and may contain
   *     partitions
   */
  public LogDirectories(Map<Uuid, LogDirectory> byId, List<Path> missingPaths) {
    this.byId = Collections.unmodifiableMap(new LinkedHashMap<>(byId));
    this.missingPaths = List.copyOf(missingPaths);
  }

  /**
   * Creates the set for a node with a single data directory, whose ID the cluster need not know.
   */
  public static LogDirectories of(LogDirectory only) {
    return new LogDirectories(Map.of(UNKNOWN, only), List.of());
  }

  /**
   * Returns the data directories that were opened at startup, in the configured order. Some may
   * have failed since.
   */
  public Collection<LogDirectory> all() {
    return byId.values();
  }

  /** Returns the data directories that were opened at startup, by their directory IDs. */
  public Map<Uuid, LogDirectory> byId() {
    return byId;
  }

  /** Returns the paths of the data directories that could not be opened at startup. */
  public List<Path> missingPaths() {
    return missingPaths;
  }

  /**
   * Returns the open data directory at a path. Paths are compared in their absolute, normalized
   * form.
   */
  public Optional<LogDirectory> directoryAt(Path path) {
    Path plain = path.toAbsolutePath().normalize();
    return all().stream()
        .filter(each -> each.path().toAbsolutePath().normalize().equals(plain))
        .findFirst();
  }

  public LogDirectory of(PartitionLog log) {
    return all().stream().filter(each -> each == log.directory()).findFirst().orElseThrow();
  }

  public Uuid idOf(LogDirectory directory) {
    return byId.entrySet().stream()
        .filter(each -> each.getValue() == directory)
        .findFirst()
        .orElseThrow()
        .getKey();
  }

  /** Returns the IDs of the data directories that have failed since startup. */
  public Set<Uuid> failedDirectoryIds() {
    return byId.entrySet().stream()
        .filter(each -> each.getValue().failure().isPresent())
        .map(Map.Entry::getKey)
        .collect(Collectors.toUnmodifiableSet());
  }

  /**
   * Returns the IDs of the data directories whose disks have no space for more records. Never
   * blocks.
   */
  public Set<Uuid> fullDirectoryIds() {
    return byId.entrySet().stream()
        .filter(each -> each.getValue().spaceGuard().isFull())
        .map(Map.Entry::getKey)
        .collect(Collectors.toUnmodifiableSet());
  }

  private List<LogDirectory> usableDirectories() {
    return all().stream().filter(each -> each.failure().isEmpty()).toList();
  }

  private boolean areAllUsable() {
    return missingPaths.isEmpty() && failedDirectoryIds().isEmpty();
  }

  /**
   * Returns whether a directory ID from the cluster metadata matches none of this node's open data
   * directories. False for reserved IDs, and if a directory's ID is unknown.
   */
  public boolean isDirectoryGone(Uuid known) {
    return !Uuid.RESERVED.contains(known) && !byId.containsKey(known) && !byId.containsKey(UNKNOWN);
  }

  /**
   * Searches the data directories for a partition's log. Returns the directory that has the log, or
   * else the directory in which to create it.
   *
   * @param known the directory ID in the cluster metadata. If no open directory has that ID, the
   *     log may be in any
   * @param mayBeNew whether the log may not exist yet
   * @throws OfflineDirectoryException if the log may be in a directory that cannot be used
   * @throws MissingDirectoryException if the log's directory is gone, and no other has the log
   */
  public LogDirectory locateOrPlaceLog(TopicIdPartition id, Uuid known, boolean mayBeNew) {
    boolean isOnly = isOnlyPossibleDirectory(known, mayBeNew);
    Optional<LogDirectory> wanted =
        isOnly
            ? all().stream().findFirst()
            : Optional.ofNullable(moved.get(id)).or(() -> Optional.ofNullable(byId.get(known)));
    checkUsable(wanted);
    Optional<LogDirectory> found = isOnly ? wanted : directoryContaining(id, wanted);
    if (found.isPresent()) {
      if (wanted.isPresent() && !found.equals(wanted)) {
        moved(id, found.get());
      }
      return found.get();
    }
    return chooseDirectoryForNewLog(wanted, known, mayBeNew, !areAllUsable());
  }

  /**
   * Chooses the data directory for a new log. Unlike {@link #locateOrPlaceLog} it searches no disk,
   * so a hung disk does not delay it.
   *
   * @param known the directory ID in the cluster metadata
   * @param mayBeNew whether the log may begin empty
   * @param mayBeElsewhere whether the log's files may be in a directory that cannot be used
   * @throws OfflineDirectoryException if the log may be in a directory that cannot be used
   * @throws MissingDirectoryException if the log's directory is gone, and the log must not begin
   *     empty
   */
  public LogDirectory chooseDirectoryForNewLog(
      Uuid known, boolean mayBeNew, boolean mayBeElsewhere) {
    Optional<LogDirectory> wanted =
        isOnlyPossibleDirectory(known, mayBeNew)
            ? all().stream().findFirst()
            : Optional.ofNullable(byId.get(known));
    checkUsable(wanted);
    return chooseDirectoryForNewLog(wanted, known, mayBeNew, mayBeElsewhere);
  }

  private LogDirectory chooseDirectoryForNewLog(
      Optional<LogDirectory> wanted, Uuid known, boolean mayBeNew, boolean mayBeElsewhere) {
    boolean hasPlace = wanted.isPresent() || Uuid.RESERVED.contains(known);
    if (mayBeElsewhere && !(mayBeNew && hasPlace)) {
      throw new OfflineDirectoryException(
          "it may be in a data directory that cannot be used, and is in no other");
    }
    if (!mayBeNew && !hasPlace) {
      throw new MissingDirectoryException("its data directory is gone, and it is in no other");
    }
    return wanted.orElseGet(this::pickDirectoryWithFewestPartitions);
  }

  /**
   * Returns whether the node has a single data directory, and the log cannot have been in any
   * other.
   */
  private boolean isOnlyPossibleDirectory(Uuid known, boolean mayBeNew) {
    return byId.size() == 1 && missingPaths.isEmpty() && (mayBeNew || !isDirectoryGone(known));
  }

  private static void checkUsable(Optional<LogDirectory> wanted) {
    if (wanted.isPresent() && wanted.get().failure().isPresent()) {
      throw new OfflineDirectoryException(
          "its data directory %s has failed".formatted(wanted.get().path()));
    }
  }

  /**
   * Returns the usable data directory that contains a partition's files. If several do, prefers the
   * directory in the cluster metadata, and then the first that cannot hold an older copy.
   *
   * @param mayBeOlder tests whether the directory with an ID may hold an older copy of the files
   */
  public Optional<LogDirectory> directoryContaining(
      TopicIdPartition id, Uuid known, Predicate<Uuid> mayBeOlder) {
    Optional<LogDirectory> wanted =
        Optional.ofNullable(byId.get(known)).filter(each -> each.failure().isEmpty());
    return wanted.filter(each -> each.hasPartition(id)).isPresent()
        ? wanted
        : usableDirectories().stream()
            .filter(each -> each.hasPartition(id))
            .min(Comparator.comparing(each -> mayBeOlder.test(idOf(each))));
  }

  private Optional<LogDirectory> directoryContaining(
      TopicIdPartition id, Optional<LogDirectory> wanted) {
    return wanted.filter(each -> each.hasPartition(id)).isPresent()
        ? wanted
        : usableDirectories().stream().filter(each -> each.hasPartition(id)).findFirst();
  }

  /**
   * Transfers a log's checkpoint entries from the other data directories to the directory in which
   * startup found the log. This matters if an operator has moved the folder by hand.
   *
   * @throws IOException if another directory cannot be read
   */
  public void adoptCheckpointsFromOtherDirectories(TopicIdPartition id, LogDirectory directory)
      throws IOException {
    for (LogDirectory other : usableDirectories()) {
      if (other != directory) {
        directory.adoptCheckpoints(id, other);
      }
    }
  }

  /**
   * Returns the highest end offset that any data directory has recorded for a log, or 0 if none
   * has.
   */
  public long knownEndOffset(TopicIdPartition id) {
    return all().stream().mapToLong(each -> each.knownEndOffset(id)).reduce(0, Math::max);
  }

  /**
   * Records the data directory that now has a partition, which the cluster metadata may not show
   * yet.
   */
  public void moved(TopicIdPartition id, LogDirectory directory) {
    moved.put(id, directory);
  }

  public Map<TopicIdPartition, LogDirectory> moved() {
    return Map.copyOf(moved);
  }

  /** Forgets the recorded data directory of a partition that is no longer on this node. */
  public void forgetLocation(TopicIdPartition id) {
    moved.remove(id);
  }

  /**
   * Counts the partitions in each data directory in advance, so that {@link
   * #chooseDirectoryForNewLog} need not read the disks.
   */
  public void countPartitionsPerDirectory() {
    lock.lock();
    try {
      usableDirectories()
          .forEach(each -> counts.computeIfAbsent(each, LogDirectory::countPartitions));
    } finally {
      lock.unlock();
    }
  }

  /**
   * Returns the usable data directory with the fewest partitions, and counts one more partition for
   * it. This is a fallback: the controller normally chooses a new partition's directory.
   */
  private LogDirectory pickDirectoryWithFewestPartitions() {
    lock.lock();
    try {
      List<LogDirectory> usable = usableDirectories();
      usable.forEach(each -> counts.computeIfAbsent(each, LogDirectory::countPartitions));
      LogDirectory found =
          usable.stream()
              .min(Comparator.comparingInt(each -> counts.getOrDefault(each, 0)))
              .orElseThrow(() -> new OfflineDirectoryException("no data directory can be used"));
      counts.merge(found, 1, Integer::sum);
      return found;
    } finally {
      lock.unlock();
    }
  }
}
