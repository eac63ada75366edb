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
 * The data directories of a node, and the directory of each partition. Each directory has threads
 * and files of its own, and fails alone. A partition is in only one of them. Thread-safe.
 */
public final class LogDirectories {
  /** The id of a directory whose id is not known. */
  private static final Uuid UNKNOWN = Uuid.ZERO_UUID;

  private final Map<Uuid, LogDirectory> byId;
  private final List<Path> missing;
  private final ReentrantLock lock = new ReentrantLock();

  /**
   * The partitions in each directory when they were first counted, plus the new ones since; under
   * the lock.
   */
  private final Map<LogDirectory, Integer> counts = new HashMap<>();

  /** The directories of partitions that were moved or found. The cluster may not know these yet. */
  private final Map<TopicIdPartition, LogDirectory> moved = new ConcurrentHashMap<>();

  /**
   * Open directories.
   *
   * @param byId at least one, by the ids that the cluster uses; in their order
   * @param missing the paths of those that could not be opened and may have partitions
   */
  public LogDirectories(Map<Uuid, LogDirectory> byId, List<Path> missing) {
    this.byId = Collections.unmodifiableMap(new LinkedHashMap<>(byId));
    this.missing = List.copyOf(missing);
  }

  /** The only directory of a node, whose id the cluster need not know. */
  public static LogDirectories of(LogDirectory only) {
    return new LogDirectories(Map.of(UNKNOWN, only), List.of());
  }

  /** All directories that were open at the start, in their order. */
  public Collection<LogDirectory> all() {
    return byId.values();
  }

  /** All directories that were open at the start, by id. */
  public Map<Uuid, LogDirectory> byId() {
    return byId;
  }

  /** The directories that could not be opened. */
  public List<Path> missing() {
    return missing;
  }

  /** The directory at a path, in any spelling of it. */
  public Optional<LogDirectory> at(Path path) {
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

  /** The ids of the directories that have failed since the start. */
  public Set<Uuid> failed() {
    return byId.entrySet().stream()
        .filter(each -> each.getValue().failure().isPresent())
        .map(Map.Entry::getKey)
        .collect(Collectors.toUnmodifiableSet());
  }

  /** The ids of the directories that have no space for more records. Never waits. */
  public Set<Uuid> full() {
    return byId.entrySet().stream()
        .filter(each -> each.getValue().room().isFull())
        .map(Map.Entry::getKey)
        .collect(Collectors.toUnmodifiableSet());
  }

  private List<LogDirectory> usable() {
    return all().stream().filter(each -> each.failure().isEmpty()).toList();
  }

  private boolean areAllUsable() {
    return missing.isEmpty() && failed().isEmpty();
  }

  /** Whether a directory that the cluster knows is not here, not even under an unknown id. */
  public boolean isGone(Uuid known) {
    return !Uuid.RESERVED.contains(known) && !byId.containsKey(known) && !byId.containsKey(UNKNOWN);
  }

  /**
   * The directory that has a partition's log, or in which it is to be made.
   *
   * @param known the directory that the cluster has for it; if that is none of these, the log can
   *     be in any
   * @param mayBeNew whether the log may not exist yet
   * @throws OfflineDirectoryException if the log may be in a directory that cannot be used
   * @throws MissingDirectoryException if its directory is gone, and no other has the log
   */
  public LogDirectory home(TopicIdPartition id, Uuid known, boolean mayBeNew) {
    boolean isOnly = isOnly(known, mayBeNew);
    Optional<LogDirectory> wanted =
        isOnly
            ? all().stream().findFirst()
            : Optional.ofNullable(moved.get(id)).or(() -> Optional.ofNullable(byId.get(known)));
    checkUsable(wanted);
    Optional<LogDirectory> found = isOnly ? wanted : holder(id, wanted);
    if (found.isPresent()) {
      if (wanted.isPresent() && !found.equals(wanted)) {
        moved(id, found.get());
      }
      return found.get();
    }
    return place(wanted, known, mayBeNew, !areAllUsable());
  }

  /**
   * The directory for a new log. Unlike {@link #home} it searches no disk, so a hung one delays
   * nothing.
   *
   * @param known the directory in the cluster metadata
   * @param mayBeNew whether the log may begin empty
   * @param mayBeElsewhere whether its files may be in a directory that cannot be used
   * @throws OfflineDirectoryException as {@link #home}
   * @throws MissingDirectoryException as {@link #home}
   */
  public LogDirectory place(Uuid known, boolean mayBeNew, boolean mayBeElsewhere) {
    Optional<LogDirectory> wanted =
        isOnly(known, mayBeNew) ? all().stream().findFirst() : Optional.ofNullable(byId.get(known));
    checkUsable(wanted);
    return place(wanted, known, mayBeNew, mayBeElsewhere);
  }

  private LogDirectory place(
      Optional<LogDirectory> wanted, Uuid known, boolean mayBeNew, boolean mayBeElsewhere) {
    boolean hasPlace = wanted.isPresent() || Uuid.RESERVED.contains(known);
    if (mayBeElsewhere && !(mayBeNew && hasPlace)) {
      throw new OfflineDirectoryException(
          "it may be in a data directory that cannot be used, and is in no other");
    }
    if (!mayBeNew && !hasPlace) {
      throw new MissingDirectoryException("its data directory is gone, and it is in no other");
    }
    return wanted.orElseGet(this::emptiest);
  }

  /** Whether a log can only be in the one directory that this node has. */
  private boolean isOnly(Uuid known, boolean mayBeNew) {
    return byId.size() == 1 && missing.isEmpty() && (mayBeNew || !isGone(known));
  }

  private static void checkUsable(Optional<LogDirectory> wanted) {
    if (wanted.isPresent() && wanted.get().failure().isPresent()) {
      throw new OfflineDirectoryException(
          "its data directory %s has failed".formatted(wanted.get().path()));
    }
  }

  /**
   * The directory that has files of a partition. Of several, the one that the cluster has for it,
   * or else the first whose files are not older than the others.
   *
   * @param mayBeOlder whether a directory may have older files
   */
  public Optional<LogDirectory> holder(
      TopicIdPartition id, Uuid known, Predicate<Uuid> mayBeOlder) {
    Optional<LogDirectory> wanted =
        Optional.ofNullable(byId.get(known)).filter(each -> each.failure().isEmpty());
    return wanted.filter(each -> each.has(id)).isPresent()
        ? wanted
        : usable().stream()
            .filter(each -> each.has(id))
            .min(Comparator.comparing(each -> mayBeOlder.test(idOf(each))));
  }

  private Optional<LogDirectory> holder(TopicIdPartition id, Optional<LogDirectory> wanted) {
    return wanted.filter(each -> each.has(id)).isPresent()
        ? wanted
        : usable().stream().filter(each -> each.has(id)).findFirst();
  }

  /**
   * Gives the directory in which a start has found a log what the others know of that log.
   *
   * @throws IOException if another directory cannot be read
   */
  public void foundIn(TopicIdPartition id, LogDirectory directory) throws IOException {
    for (LogDirectory other : usable()) {
      if (other != directory) {
        directory.takeCheckpoints(id, other);
      }
    }
  }

  /** The offset up to which a log is known to have had records, in any directory. */
  public long knownEndOffset(TopicIdPartition id) {
    return all().stream().mapToLong(each -> each.knownEndOffset(id)).reduce(0, Math::max);
  }

  public void moved(TopicIdPartition id, LogDirectory directory) {
    moved.put(id, directory);
  }

  public Map<TopicIdPartition, LogDirectory> moved() {
    return Map.copyOf(moved);
  }

  /** Forgets where a partition was, because it has left this node. */
  public void left(TopicIdPartition id) {
    moved.remove(id);
  }

  /** Counts the partitions in each directory, so that {@link #place} need not wait for that. */
  public void count() {
    lock.lock();
    try {
      usable().forEach(each -> counts.computeIfAbsent(each, LogDirectory::countPartitions));
    } finally {
      lock.unlock();
    }
  }

  /**
   * The usable directory with the fewest partitions. The controller normally chooses one for a new
   * partition.
   */
  private LogDirectory emptiest() {
    lock.lock();
    try {
      List<LogDirectory> usable = usable();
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
