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
 * A file that lists the topics which may lose acknowledged records in a crash, because their {@code
 * flush.messages} is not 1, or was not at some time since the last clean shutdown. A topic is added
 * before its first such acknowledgement. Thread-safe.
 */
public final class DeferredFsyncTopics {
  /**
   * The maximum number of topics that the file lists. Beyond that it has one entry that stands for
   * all topics.
   */
  public static final int MAX_TOPICS = 1_000;

  private static final Logger LOG = LoggerFactory.getLogger(DeferredFsyncTopics.class);
  private static final String FILE = "unforced-topics";
  private static final String ALL = "*";

  /**
   * An entry that follows {@link #ALL} if a corrupt journal is the only reason for that, so that
   * the list of topics is still complete. Earlier releases read it as a topic ID.
   */
  private static final Uuid COMPLETE = Uuid.ZERO_UUID;

  private final Disk disk;
  private final Path file;
  private final ReentrantLock lock = new ReentrantLock();

  // The lock guards the following fields.
  private Set<Uuid> topics = new HashSet<>();
  private boolean all;

  /**
   * Whether {@link #topics} lists every topic with deferred fsync, even though a corrupt journal
   * means that any topic may lack records.
   */
  private boolean isComplete;

  public DeferredFsyncTopics(Disk disk, Path directory) throws IOException {
    this.disk = disk;
    file = directory.resolve(FILE);
    if (disk.exists(file)) {
      try {
        for (String[] entry : AtomicFiles.readEntries(disk, file, 1)) {
          parseEntry(entry[0]);
        }
      } catch (MalformedFileException | IllegalArgumentException e) {
        LOG.warn(
            "The list of topics with deferred fsync is corrupt, so all topics count as listed: {}",
            e.getMessage());
        all = true;
        isComplete = false;
      }
    }
  }

  private void parseEntry(String entry) {
    if (entry.equals(ALL)) {
      all = true;
    } else if (Uuid.fromString(entry).equals(COMPLETE)) {
      isComplete = true;
    } else {
      topics.add(Uuid.fromString(entry));
    }
  }

  /**
   * Returns the IDs of the topics that may lack acknowledged records after a crash. An empty
   * Optional means that any topic may.
   */
  public Optional<Set<Uuid>> affectedTopics() {
    lock.lock();
    try {
      return all ? Optional.empty() : Optional.of(Set.copyOf(topics));
    } finally {
      lock.unlock();
    }
  }

  /**
   * Returns whether a topic may have acknowledged records before they were durable. Unlike {@link
   * #mayLackRecords}, it ignores a corrupt journal.
   */
  public boolean mayHaveDeferredFsync(Uuid topic) {
    lock.lock();
    try {
      return (all && !isComplete) || topics.contains(topic);
    } finally {
      lock.unlock();
    }
  }

  /**
   * Returns whether a topic may lack acknowledged records after a crash, because of deferred fsync
   * or a corrupt journal.
   */
  public boolean mayLackRecords(Uuid topic) {
    lock.lock();
    try {
      return all || topics.contains(topic);
    } finally {
      lock.unlock();
    }
  }

  /**
   * Durably adds a topic to the list if its {@code flush.messages} is not 1. Must be called on a
   * platform thread, before the log acknowledges records with that setting.
   *
   * @throws NotWrittenException if the disk is full
   */
  public void addIfFsyncDeferred(Uuid topic, LogConfig config) throws IOException {
    if (config.flushMessages() == 1) {
      return;
    }
    lock.lock();
    try {
      if (mayHaveDeferredFsync(topic)) {
        return;
      }
      Set<Uuid> more = new HashSet<>(topics);
      more.add(topic);
      write(more, all);
    } finally {
      lock.unlock();
    }
  }

  /** Durably records that any topic may lack acknowledged records, as after a corrupt journal. */
  public void markAllTopicsAffected() throws IOException {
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
   * Removes all topics from the list except the given ones. All acknowledged records of the removed
   * topics must be durable.
   *
   * @throws NotWrittenException if the disk is full, in which case the file keeps all topics
   */
  public void retainOnly(Set<Uuid> unflushed) throws IOException {
    lock.lock();
    try {
      Set<Uuid> fewer = new HashSet<>(unflushed);
      if (!all) {
        fewer.retainAll(topics);
      }
      if ((all && (isComplete || fewer.size() <= MAX_TOPICS)) || fewer.size() < topics.size()) {
        write(fewer, false);
      }
    } finally {
      lock.unlock();
    }
  }

  /** Removes a topic from the list because it no longer has logs in this data directory. */
  public void removeTopic(Uuid topic) throws IOException {
    lock.lock();
    try {
      if (!all && topics.contains(topic)) {
        Set<Uuid> fewer = new HashSet<>(topics);
        fewer.remove(topic);
        retainOnly(fewer);
      }
    } catch (NotWrittenException e) {
      LOG.info(
          "The list of topics with deferred fsync stays longer than needed: {}", e.getMessage());
    } finally {
      lock.unlock();
    }
  }

  private void write(Set<Uuid> some, boolean hasCorruptJournal) throws IOException {
    boolean fits = some.size() <= MAX_TOPICS;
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
