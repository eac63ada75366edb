package io.barnabas.records.fetch;

import io.barnabas.world.heap.HeapAllowance;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.NavigableSet;
import java.util.SequencedSet;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The fetch sessions of consumers, limited by their heap share and by a number of slots. A new
 * session replaces one that was not used for two minutes. If only slots are lacking, it may also
 * replace the smallest session that is smaller than itself and two minutes old, as in Kafka.
 *
 * <p>Any thread may call {@link #find} without a lock. The callers of all other methods hold the
 * consumers' lock of {@link FetchSessions}.
 */
final class ConsumerSessions {
  /** The estimated heap of a session without its partitions, including its entries here. */
  static final int SESSION_BYTES = 600;

  /**
   * The number of sessions from which idle ones are evicted although there is space, so that the
   * sessions of consumers that are gone do not fill the heap share.
   */
  static final int MAX_WITH_IDLE_SESSIONS = 1_000;

  private static final class Entry {
    final FetchSession session;

    /** The session's last use as of the last look at it. A request does not update this copy. */
    long knownUseMs;

    Entry(FetchSession session) {
      this.session = session;
      knownUseMs = session.lastUsedMs();
    }

    int id() {
      return session.id();
    }
  }

  private final HeapAllowance heap;
  private final int slots;
  private final Consumer<FetchSession> closer;
  private final Runnable onEviction;
  private final Map<Integer, Entry> byId = new ConcurrentHashMap<>();

  private final NavigableSet<Entry> byKnownUse =
      new TreeSet<>(
          Comparator.<Entry>comparingLong(entry -> entry.knownUseMs).thenComparingInt(Entry::id));

  /** The sessions that are not in {@link #oldBySize} yet, in the order of their creation. */
  private final SequencedSet<Entry> young = new LinkedHashSet<>();

  /** The sessions that are old enough to be replaced by a larger one. */
  private final NavigableSet<Entry> oldBySize =
      new TreeSet<>(
          Comparator.<Entry>comparingLong(entry -> entry.session.size())
              .thenComparingInt(Entry::id));

  /**
   * Creates an empty cache of consumers' fetch sessions.
   *
   * @param closer is called with each session that is removed
   * @param onEviction is called in addition if the session's client has not closed it
   */
  ConsumerSessions(
      HeapAllowance heap, int slots, Consumer<FetchSession> closer, Runnable onEviction) {
    this.heap = heap;
    this.slots = slots;
    this.closer = closer;
    this.onEviction = onEviction;
  }

  @Nullable FetchSession find(int id) {
    Entry entry = byId.get(id);
    return entry == null ? null : entry.session;
  }

  /**
   * Evicts sessions to make space for a new one, and returns whether it fits.
   *
   * @param size the heap bytes of the new session's partitions
   * @param beforeMs only sessions that were created before this time may be evicted
   */
  boolean evictToFit(long size, long beforeMs) {
    long bytes = SESSION_BYTES + size;
    if (bytes > heap.limitBytes()) {
      return false;
    }
    while (bytes > heap.freeBytes()) {
      if (!evictOneIdle(beforeMs)) {
        heap.recordRefusal();
        return false;
      }
    }
    while (byId.size() >= Math.min(slots, MAX_WITH_IDLE_SESSIONS) && evictOneIdle(beforeMs)) {}
    return byId.size() < slots || evictOneSmaller(size, beforeMs);
  }

  /**
   * Evicts a session that was last used before the given time, and returns false if there is none.
   * A session that is in use is looked at only once in two minutes, however often this is called.
   */
  private boolean evictOneIdle(long beforeMs) {
    while (!byKnownUse.isEmpty() && byKnownUse.first().knownUseMs < beforeMs) {
      Entry oldest = byKnownUse.removeFirst();
      oldest.knownUseMs = oldest.session.lastUsedMs();
      if (oldest.knownUseMs < beforeMs) {
        evict(oldest);
        return true;
      }
      byKnownUse.add(oldest);
    }
    return false;
  }

  private boolean evictOneSmaller(long size, long beforeMs) {
    while (!young.isEmpty() && young.getFirst().session.createdMs() < beforeMs) {
      oldBySize.add(young.removeFirst());
    }
    if (oldBySize.isEmpty() || oldBySize.first().session.size() >= size) {
      return false;
    }
    evict(oldBySize.first());
    return true;
  }

  /** Adds a session for which {@link #evictToFit} has made space. */
  void add(FetchSession session) {
    Entry entry = new Entry(session);
    byId.put(session.id(), entry);
    byKnownUse.add(entry);
    young.add(entry);
    heap.add(SESSION_BYTES + session.size());
  }

  /** Records a session's new size, and evicts the session if that exceeds the heap share. */
  void resize(FetchSession session, long size) {
    Entry entry = byId.get(session.id());
    if (entry == null || !entry.session.equals(session)) {
      return;
    }
    long growth = size - session.size();
    if (growth > heap.freeBytes()) {
      evict(entry);
      return;
    }
    boolean isOld = oldBySize.remove(entry);
    session.setAccountedBytes(size);
    heap.add(growth);
    if (isOld) {
      oldBySize.add(entry);
    }
  }

  private void evict(Entry entry) {
    remove(entry.id());
    onEviction.run();
  }

  void remove(int id) {
    Entry entry = byId.remove(id);
    if (entry != null) {
      byKnownUse.remove(entry);
      young.remove(entry);
      oldBySize.remove(entry);
      heap.add(-SESSION_BYTES - entry.session.size());
      closer.accept(entry.session);
    }
  }
}
