package io.barnabas.records.fetch;

import io.barnabas.world.heap.HeapAllowance;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The fetch sessions of other brokers, one for each of their fetchers. A broker fetches a partition
 * only once, so a new session replaces those with which it shares one. Guarded by the followers'
 * lock of {@link FetchSessions}.
 */
final class FollowerSessions {
  private record Entry(int broker, FetchSession session) {}

  private final HeapAllowance heap;
  private final Consumer<FetchSession> closer;
  private final Map<Integer, Entry> byId = new HashMap<>();

  /** The fetch sessions by follower broker ID, each list least recently used first. */
  private final Map<Integer, List<FetchSession>> byBroker = new HashMap<>();

  /**
   * Creates an empty cache of followers' fetch sessions.
   *
   * @param heap the heap share for all followers' sessions, of which one broker may use half
   * @param closer is called with each session that is removed
   */
  FollowerSessions(HeapAllowance heap, Consumer<FetchSession> closer) {
    this.heap = heap;
    this.closer = closer;
  }

  /** Whether a session of this size fits, if it may evict the broker's other sessions. */
  boolean fits(int broker, long bytes) {
    return bytes <= maxBytes(broker);
  }

  private long maxBytes(int broker) {
    long ofOthers = bytesOfAll() - bytesOf(of(broker));
    return Math.clamp(heap.limitBytes() - ofOthers, 0, heap.maxBytes() / 2);
  }

  private long bytesOfAll() {
    return byBroker.values().stream().mapToLong(FollowerSessions::bytesOf).sum();
  }

  private static long bytesOf(List<FetchSession> sessions) {
    return sessions.stream().mapToLong(FetchSession::size).sum();
  }

  /** Adds a new session with these partitions. Returns how many others it evicts. */
  int addAndEvictOverlapping(int broker, FetchSession session, List<FetchedPartition> partitions) {
    List<FetchedPartition.Key> keys = partitions.stream().map(FetchedPartition::key).toList();
    for (FetchSession other : List.copyOf(of(broker))) {
      if (!other.partitions(keys).isEmpty()) {
        remove(other.id());
      }
    }
    byId.put(session.id(), new Entry(broker, session));
    of(broker).add(session);
    return evict(broker);
  }

  private List<FetchSession> of(int broker) {
    return byBroker.computeIfAbsent(broker, _ -> new ArrayList<>());
  }

  boolean contains(int id) {
    return byId.containsKey(id);
  }

  /**
   * Returns the session with this ID and marks it as most recently used, or returns null if there
   * is none.
   */
  @Nullable FetchSession use(int id) {
    Entry entry = byId.get(id);
    if (entry == null) {
      return null;
    }
    List<FetchSession> sessions = of(entry.broker);
    sessions.remove(entry.session);
    sessions.add(entry.session);
    return entry.session;
  }

  /** Notes a session's new size. Returns how many sessions that evicts, perhaps this one too. */
  int resize(FetchSession session, long bytes) {
    Entry entry = byId.get(session.id());
    if (entry == null || !entry.session.equals(session)) {
      return 0;
    }
    session.setAccountedBytes(bytes);
    return evict(entry.broker);
  }

  private int evict(int broker) {
    List<FetchSession> sessions = of(broker);
    int before = sessions.size();
    long maxBytes = maxBytes(broker);
    while (sessions.size() > FetchLimits.MAX_SESSIONS_PER_FOLLOWER
        || bytesOf(sessions) > maxBytes) {
      remove(sessions.getFirst().id());
    }
    heap.set(bytesOfAll());
    return before - sessions.size();
  }

  /** Removes the sessions that were last used before this time. Their brokers may be gone. */
  int removeIdle(long beforeMs) {
    List<Integer> idle =
        byId.values().stream()
            .map(Entry::session)
            .filter(session -> session.lastUsedMs() < beforeMs)
            .map(FetchSession::id)
            .toList();
    idle.forEach(this::remove);
    byBroker.values().removeIf(List::isEmpty);
    return idle.size();
  }

  void remove(int id) {
    Entry entry = byId.remove(id);
    if (entry != null) {
      of(entry.broker).remove(entry.session);
      heap.set(bytesOfAll());
      closer.accept(entry.session);
    }
  }
}
