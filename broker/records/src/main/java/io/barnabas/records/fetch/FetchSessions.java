package io.barnabas.records.fetch;

import io.barnabas.world.World;
import io.barnabas.world.heap.HeapAllowance;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchMetadata;
import org.jspecify.annotations.Nullable;

/**
 * The fetch sessions of all clients. Their number and their bytes are limited. A new session
 * replaces one that was not used for two minutes. Failing that, it replaces the smallest session
 * that is smaller than itself and two minutes old. Failing that, the client goes on without a
 * session. Thread-safe.
 *
 * <p>Each broker has sessions of its own, which no other client can evict. A follower that had to
 * name thousands of partitions in each request would fall out of sync. They alone may be as large
 * as all sessions of consumers, which is more than the controller allows replicas for.
 */
final class FetchSessions {
  private static final long EVICTION_MS = 120_000;

  private final World world;
  private final int slots;
  private final HeapAllowance heap;
  private final ReentrantLock lock = new ReentrantLock();

  /** The consumers' fetch sessions by ID, least recently used first. */
  private final Map<Integer, FetchSession> sessions = new LinkedHashMap<>(16, 0.75f, true);

  private final FollowerSessions ofBrokers;
  private final LongAdder openSessions;
  private final LongAdder evictions;
  private long bytes;

  FetchSessions(World world, int slots) {
    this.world = world;
    this.slots = slots;
    heap = world.heap().of(RecordsDeclarations.FETCH_SESSIONS);
    ofBrokers =
        new FollowerSessions(world.heap().of(RecordsDeclarations.FOLLOWER_SESSIONS), this::close);
    openSessions = world.counters().count("open-fetch-sessions");
    evictions = world.counters().count("fetch-session-evictions");
  }

  /** Finds a request's session, and applies the request's changes to it. */
  FetchContext context(RequestedPartitions asked) {
    FetchMetadata metadata = asked.metadata();
    if (metadata.isFull()) {
      if (metadata.sessionId() != FetchMetadata.INVALID_SESSION_ID) {
        remove(metadata.sessionId());
      }
      return new FetchContext.Full(
          new ArrayList<>(asked.fetched().values()),
          asked.usesTopicIds(),
          metadata.epoch() != FetchMetadata.FINAL_EPOCH);
    }
    FetchSession session = use(metadata.sessionId());
    if (session == null) {
      return new FetchContext.Refused(Errors.FETCH_SESSION_ID_NOT_FOUND);
    }
    FetchContext context = session.locked(() -> incremental(session, asked));
    if (context instanceof FetchContext.Incremental) {
      updateAccountedSize(session, session.locked(session::bytes));
    } else if (context instanceof FetchContext.Full) {
      remove(session.id());
    }
    return context;
  }

  private static FetchContext incremental(FetchSession session, RequestedPartitions asked) {
    if (session.epoch() != asked.metadata().epoch()) {
      return new FetchContext.Refused(Errors.INVALID_FETCH_SESSION_EPOCH);
    }
    if (session.usesTopicIds() != asked.usesTopicIds()) {
      return new FetchContext.Refused(Errors.FETCH_SESSION_TOPIC_ID_ERROR);
    }
    session.update(asked.fetched().values(), asked.forgotten());
    if (session.partitionCount() == 0) {
      return new FetchContext.Full(List.of(), asked.usesTopicIds(), false);
    }
    return new FetchContext.Incremental(session, session.epoch());
  }

  /** Opens a session if it fits. A follower's may replace earlier ones. */
  Optional<FetchSession> open(
      List<FetchedPartition> fetched, boolean usesTopicIds, OptionalInt broker) {
    lock.lock();
    try {
      long nowMs = nowMs();
      long size = fetched.stream().mapToLong(each -> FetchSession.bytesOf(each.key())).sum();
      if (broker.isPresent()) {
        evictions.add(ofBrokers.removeIdle(nowMs - EVICTION_MS));
      }
      if (broker.isPresent() && !fetched.isEmpty() && ofBrokers.fits(broker.getAsInt(), size)) {
        FetchSession session = new FetchSession(newId(), usesTopicIds, nowMs, fetched);
        openSessions.increment();
        evictions.add(ofBrokers.addAndEvictOverlapping(broker.getAsInt(), session, fetched));
        return Optional.of(session);
      }
      if (fetched.isEmpty() || !evictToFit(size, nowMs)) {
        return Optional.empty();
      }
      FetchSession session = new FetchSession(newId(), usesTopicIds, nowMs, fetched);
      sessions.put(session.id(), session);
      openSessions.increment();
      add(session.size());
      return Optional.of(session);
    } finally {
      lock.unlock();
    }
  }

  private boolean evictToFit(long size, long nowMs) {
    long maxBytes = heap.limitBytes();
    if (size > maxBytes) {
      return false;
    }
    while (bytes + size > maxBytes) {
      FetchSession oldest = sessions.values().iterator().next();
      if (nowMs - oldest.lastUsedMs() <= EVICTION_MS) {
        heap.recordRefusal();
        return false;
      }
      forget(oldest);
      evictions.increment();
    }
    if (sessions.size() < slots) {
      return true;
    }
    Iterator<FetchSession> oldest = sessions.values().iterator();
    if (!oldest.hasNext()) {
      return false;
    }
    FetchSession victim = oldest.next();
    if (nowMs - victim.lastUsedMs() <= EVICTION_MS) {
      victim = smallestEvictableSession(size, nowMs);
    }
    if (victim != null) {
      forget(victim);
      evictions.increment();
    }
    return victim != null;
  }

  private @Nullable FetchSession smallestEvictableSession(long below, long nowMs) {
    FetchSession smallest = null;
    long size = below;
    for (FetchSession session : sessions.values()) {
      if (session.size() < size && nowMs - session.createdMs() > EVICTION_MS) {
        smallest = session;
        size = session.size();
      }
    }
    return smallest;
  }

  private int newId() {
    while (true) {
      int id = world.randomness().nextInt(Integer.MAX_VALUE - 1) + 1;
      if (!sessions.containsKey(id) && !ofBrokers.contains(id)) {
        return id;
      }
    }
  }

  private @Nullable FetchSession use(int id) {
    lock.lock();
    try {
      FetchSession session = ofBrokers.contains(id) ? ofBrokers.use(id) : sessions.get(id);
      if (session != null) {
        session.usedAt(nowMs());
      }
      return session;
    } finally {
      lock.unlock();
    }
  }

  /**
   * Updates the accounted size of a session, and evicts it if the heap limit is exceeded. Its
   * client then opens a new session or fetches without one.
   */
  private void updateAccountedSize(FetchSession session, long size) {
    lock.lock();
    try {
      if (sessions.get(session.id()) == session && session.size() != size) {
        long maxBytes = heap.limitBytes();
        add(size - session.size());
        session.setAccountedBytes(size);
        if (bytes > maxBytes) {
          forget(session);
          evictions.increment();
        }
      } else if (session.size() != size) {
        evictions.add(ofBrokers.resize(session, size));
      }
    } finally {
      lock.unlock();
    }
  }

  private void remove(int id) {
    lock.lock();
    try {
      FetchSession session = sessions.get(id);
      if (session != null) {
        forget(session);
      }
      ofBrokers.remove(id);
    } finally {
      lock.unlock();
    }
  }

  private void forget(FetchSession session) {
    sessions.remove(session.id());
    add(-session.size());
    close(session);
  }

  private void add(long moreBytes) {
    bytes += moreBytes;
    heap.set(bytes);
  }

  private void close(FetchSession session) {
    session.close();
    openSessions.decrement();
  }

  /** The time on the monotonic clock. */
  private long nowMs() {
    return TimeUnit.NANOSECONDS.toMillis(world.clock().nanoTime());
  }
}
