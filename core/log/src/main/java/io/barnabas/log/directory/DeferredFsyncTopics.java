package io.barnabas.log.directory;

import io.barnabas.log.disk.AtomicFiles;
import io.barnabas.log.disk.MalformedFileException;
import io.barnabas.log.disk.NotWrittenException;
import io.barnabas.log.settings.LogConfig;
import io.barnabas.world.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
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

  private final Disk disk;
  private final Path file;
  private final ReentrantLock lock = new ReentrantLock();

  // Under the lock.
  private Set<Uuid> topics = new HashSet<>();
  private boolean all;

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
      }
    }
  }

  private void take(String entry) {
    if (entry.equals(ALL)) {
      all = true;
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

  /** Whether a topic is named itself, and not only among all. */
  public boolean lists(Uuid topic) {
    lock.lock();
    try {
      return topics.contains(topic);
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
      if (all || topics.contains(topic)) {
        return;
      }
      Set<Uuid> more = new HashSet<>(topics);
      more.add(topic);
      boolean any = more.size() > MOST;
      write(more, any);
      topics = more;
      all = any;
    } finally {
      lock.unlock();
    }
  }

  /** Any topic may lack records. */
  public void noteAll() throws IOException {
    lock.lock();
    try {
      write(topics, true);
      all = true;
    } finally {
      lock.unlock();
    }
  }

  /**
   * Removes all other topics. Only while all of their acknowledged records are on disk.
   *
   * @throws NotWrittenException if the disk is full; the file keeps all topics
   */
  public void retain(Set<Uuid> unforced) throws IOException {
    lock.lock();
    try {
      Set<Uuid> fewer = new HashSet<>(unforced);
      if (!all) {
        fewer.retainAll(topics);
      }
      boolean any = fewer.size() > MOST;
      if (any != all || fewer.size() < topics.size()) {
        write(fewer, any);
        topics = fewer;
        all = any;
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

  private void write(Set<Uuid> some, boolean any) throws IOException {
    StringBuilder text = new StringBuilder("0\n").append(any ? 1 : some.size()).append('\n');
    if (any) {
      text.append(ALL).append('\n');
    } else {
      new TreeSet<>(some).forEach(topic -> text.append(topic).append('\n'));
    }
    AtomicFiles.replace(disk, file, text.toString());
  }
}
