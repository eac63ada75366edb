package io.barnabas.log.directory;

import io.barnabas.log.disk.AtomicFiles;
import io.barnabas.log.disk.MalformedFileException;
import io.barnabas.log.disk.NotWrittenException;
import io.barnabas.log.settings.LogConfig;
import io.barnabas.world.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The topics that may lose acknowledged records in a crash, because their flush.messages is not 1,
 * or was not at some time since the last clean stop. A topic is in the file before its first such
 * acknowledgement. Thread-safe.
 */
public final class DeferredFsyncTopics {
  /** Above this number the file has an entry for all topics instead. */
  public static final int MOST = 1_000;

  private static final Logger LOG = LoggerFactory.getLogger(DeferredFsyncTopics.class);
  private static final String FILE = "unforced-topics";
  private static final String ALL = "*";

  /**
   * Follows {@link #ALL} if only a corrupt journal is the reason for that, so that the other
   * entries are still complete. Earlier versions take it for a topic.
   */
  private static final Uuid COMPLETE = Uuid.ZERO_UUID;

  private final Disk disk;
  private final Path file;
  private final ReentrantLock lock = new ReentrantLock();

  // Under the lock.
  private Set<Uuid> topics = new HashSet<>();
  private boolean all;

  /** Whether {@link #topics} has every topic with deferred fsync, although all may lack records. */
  private boolean isComplete;

  public DeferredFsyncTopics(Disk disk, Path directory) throws IOException {
    this.disk = disk;
    file = directory.resolve(FILE);
    if (disk.exists(file)) {
      try {
        for (String[] entry : AtomicFiles.readEntries(disk, file, 1)) {
          take(entry[0]);
        }
      } catch (MalformedFileException | IllegalArgumentException e) {
        LOG.warn("After a crash every topic may lack records here: {}", e.getMessage());
        all = true;
        isComplete = false;
      }
    }
  }

  private void take(String entry) {
    if (entry.equals(ALL)) {
      all = true;
    } else if (Uuid.fromString(entry).equals(COMPLETE)) {
      isComplete = true;
    } else {
      topics.add(Uuid.fromString(entry));
    }
  }

  /** The topics; empty if it can be any. */
  public Optional<Set<Uuid>> known() {
    lock.lock();
    try {
      return all ? Optional.empty() : Optional.of(Set.copyOf(topics));
    } finally {
      lock.unlock();
    }
  }

  /** As {@link #mayLack}, but not for a corrupt journal alone. */
  public boolean mayBeDeferred(Uuid topic) {
    lock.lock();
    try {
      return (all && !isComplete) || topics.contains(topic);
    } finally {
      lock.unlock();
    }
  }

  /** Whether a topic may lose acknowledged records. */
  public boolean mayLack(Uuid topic) {
    lock.lock();
    try {
      return all || topics.contains(topic);
    } finally {
      lock.unlock();
    }
  }

  /**
   * Adds a topic if its settings ask for that, before its log acknowledges records. On a platform
   * thread.
   *
   * @throws NotWrittenException if the disk is full
   */
  public void note(Uuid topic, LogConfig config) throws IOException {
    if (config.flushMessages() == 1) {
      return;
    }
    lock.lock();
    try {
      if (mayBeDeferred(topic)) {
        return;
      }
      Set<Uuid> more = new HashSet<>(topics);
      more.add(topic);
      write(more, all);
    } finally {
      lock.unlock();
    }
  }

  /** Any topic may lack records. */
  public void noteAll() throws IOException {
    lock.lock();
    try {
      if (!all) {
        write(topics, true);
      }
    } finally {
      lock.unlock();
    }
  }

  /**
   * Removes all other topics. Only while all of their acknowledged records are on disk.
   *
   * @throws NotWrittenException if the disk is full; the file keeps all topics
   */
  public void retain(Set<Uuid> unflushed) throws IOException {
    lock.lock();
    try {
      Set<Uuid> fewer = new HashSet<>(unflushed);
      if (!all) {
        fewer.retainAll(topics);
      }
      if ((all && (isComplete || fewer.size() <= MOST)) || fewer.size() < topics.size()) {
        write(fewer, false);
      }
    } finally {
      lock.unlock();
    }
  }

  /** Removes a topic that has no logs here any more. */
  public void forget(Uuid topic) throws IOException {
    lock.lock();
    try {
      if (!all && topics.contains(topic)) {
        Set<Uuid> fewer = new HashSet<>(topics);
        fewer.remove(topic);
        retain(fewer);
      }
    } catch (NotWrittenException e) {
      LOG.info(
          "The list of topics with deferred fsync stays longer than needed: {}", e.getMessage());
    } finally {
      lock.unlock();
    }
  }

  private void write(Set<Uuid> some, boolean hasCorruptJournal) throws IOException {
    boolean fits = some.size() <= MOST;
    List<Object> entries = new ArrayList<>();
    if (!fits || hasCorruptJournal) {
      entries.add(ALL);
    }
    if (fits && hasCorruptJournal) {
      entries.add(COMPLETE);
    }
    if (fits) {
      entries.addAll(new TreeSet<>(some));
    }
    StringBuilder text = new StringBuilder("0\n").append(entries.size()).append('\n');
    entries.forEach(entry -> text.append(entry).append('\n'));
    AtomicFiles.replace(disk, file, text.toString());
    topics = some;
    all = !fits || hasCorruptJournal;
    isComplete = fits && hasCorruptJournal;
  }
}
