package io.barnabas.records.fetch;

import io.barnabas.world.World;
import io.barnabas.world.concurrent.Mutex;
import io.barnabas.world.heap.HeapAllowance;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.IntPredicate;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchMetadata;
import org.jspecify.annotations.Nullable;

/**
 * The fetch sessions of all clients. A client whose session does not fit goes on without one.
 * Thread-safe.
 *
 * <p>Each broker has sessions of its own, which no other client can evict. A follower that had to
 * name thousands of partitions in each request would fall out of sync. They alone may be as large
 * as all sessions of consumers, which is more than the controller allows replicas for.
 *
 * <p>Followers' sessions have even IDs and consumers' sessions odd ones, so the two kinds share no
 * lock. A consumer takes a lock only to open, resize or close its session.
 */
final class FetchSessions {
  private static final long EVICTION_MS = 120_000;

  private final World world;
  private final Mutex consumersLock = new Mutex();
  private final ConsumerSessions ofConsumers;
  private final Mutex followersLock = new Mutex();
  private final FollowerSessions ofBrokers;
  private final LongAdder openSessions;
  private final LongAdder evictions;

  FetchSessions(World world, int slots) {
    this.world = world;
    openSessions = world.counters().count("open-fetch-sessions");
    evictions = world.counters().count("fetch-session-evictions");
    HeapAllowance heap = world.heap().of(RecordsDeclarations.FETCH_SESSIONS);
    ofConsumers = new ConsumerSessions(heap, slots, this::close, evictions::increment);
    ofBrokers =
        new FollowerSessions(world.heap().of(RecordsDeclarations.FOLLOWER_SESSIONS), this::close);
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
    if (fetched.isEmpty()) {
      return Optional.empty();
    }
    long size = fetched.stream().mapToLong(each -> FetchSession.bytesOf(each.key())).sum();
    Optional<FetchSession> ofFollower =
        broker.isEmpty()
            ? Optional.empty()
            : followersLock.locked(
                () -> openForFollower(fetched, usesTopicIds, size, broker.getAsInt()));
    return ofFollower.or(
        () -> consumersLock.locked(() -> openForConsumer(fetched, usesTopicIds, size)));
  }

  private Optional<FetchSession> openForFollower(
      List<FetchedPartition> fetched, boolean usesTopicIds, long size, int broker) {
    long nowMs = nowMs();
    evictions.add(ofBrokers.removeIdle(nowMs - EVICTION_MS));
    if (!ofBrokers.fits(broker, size)) {
      return Optional.empty();
    }
    int id = newId(candidate -> isOfFollower(candidate) && !ofBrokers.contains(candidate));
    FetchSession session = new FetchSession(id, usesTopicIds, nowMs, fetched);
    openSessions.increment();
    evictions.add(ofBrokers.addAndEvictOverlapping(broker, session, fetched));
    return Optional.of(session);
  }

  private Optional<FetchSession> openForConsumer(
      List<FetchedPartition> fetched, boolean usesTopicIds, long size) {
    long nowMs = nowMs();
    if (!ofConsumers.evictToFit(size, nowMs - EVICTION_MS)) {
      return Optional.empty();
    }
    int id = newId(candidate -> !isOfFollower(candidate) && ofConsumers.find(candidate) == null);
    FetchSession session = new FetchSession(id, usesTopicIds, nowMs, fetched);
    openSessions.increment();
    ofConsumers.add(session);
    return Optional.of(session);
  }

  private static boolean isOfFollower(int sessionId) {
    return sessionId % 2 == 0;
  }

  private int newId(IntPredicate isUsable) {
    while (true) {
      int id = world.randomness().nextInt(Integer.MAX_VALUE - 1) + 1;
      if (isUsable.test(id)) {
        return id;
      }
    }
  }

  private @Nullable FetchSession use(int id) {
    FetchSession session = isOfFollower(id) ? useFollowerSession(id) : ofConsumers.find(id);
    if (session != null) {
      session.usedAt(nowMs());
    }
    return session;
  }

  private @Nullable FetchSession useFollowerSession(int id) {
    followersLock.lock();
    try {
      return ofBrokers.use(id);
    } finally {
      followersLock.unlock();
    }
  }

  /**
   * Updates the accounted size of a session, and evicts it if the heap limit is exceeded. Its
   * client then opens a new session or fetches without one.
   */
  private void updateAccountedSize(FetchSession session, long size) {
    if (session.size() == size) {
      return;
    }
    if (isOfFollower(session.id())) {
      followersLock.runLocked(() -> evictions.add(ofBrokers.resize(session, size)));
    } else {
      consumersLock.runLocked(() -> ofConsumers.resize(session, size));
    }
  }

  private void remove(int id) {
    if (isOfFollower(id)) {
      followersLock.runLocked(() -> ofBrokers.remove(id));
    } else {
      consumersLock.runLocked(() -> ofConsumers.remove(id));
    }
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
