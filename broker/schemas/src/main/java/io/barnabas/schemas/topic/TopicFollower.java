package io.barnabas.schemas.topic;

import io.barnabas.metadata.TopicImage;
import io.barnabas.schemas.rest.ErrorCode;
import io.barnabas.schemas.rest.RestException;
import io.barnabas.schemas.state.SchemaDeclarations;
import io.barnabas.world.Monitor;
import io.barnabas.world.RareLog;
import io.barnabas.world.Signal;
import io.barnabas.world.World;
import io.barnabas.world.WorldThread;
import io.barnabas.world.concurrent.Defects;
import io.barnabas.world.heap.HeapAllowance;
import io.barnabas.world.tasks.TaskStatus;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps this node's copy of the registry, on a thread of its own. The thread fetches once a second,
 * and at once for a request that needs a newer state. Thread-safe.
 */
public final class TopicFollower {
  static final long POLL_NANOS = TimeUnit.SECONDS.toNanos(1);

  private static final Logger LOG = LoggerFactory.getLogger(TopicFollower.class);

  /** The pause between fetches while a request is waiting for a newer state. */
  private static final long URGENT_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
  private static final long CATCH_UP_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final RegistryNode node;
  private final TopicClient client;
  private final HeapAllowance heap;
  private final TaskStatus status;
  private final RareLog defects;
  private final Signal signal;
  private final Monitor monitor;
  private final AtomicInteger waiting = new AtomicInteger();

  /**
   * The latest snapshot that reached the high watermark; empty until the topic has been read to its
   * end once. Written under the monitor.
   */
  private volatile Optional<Snapshot> loaded = Optional.empty();

  /** The reason why the last fetch failed, or empty if it succeeded. */
  private volatile Optional<String> failure = Optional.empty();

  private volatile Optional<WorldThread> thread = Optional.empty();

  public TopicFollower(RegistryNode node, TopicClient client) {
    this.node = node;
    this.client = client;
    World world = node.world();
    heap = world.heap().of(SchemaDeclarations.STORED_SCHEMAS);
    status = world.tasks().of(SchemaDeclarations.SCHEMAS);
    defects = new RareLog(world.clock(), TimeUnit.MINUTES.toNanos(10), 1);
    signal = new Signal(world);
    monitor = world.threads().newMonitor();
  }

  public void start() {
    thread = Optional.of(node.world().threads().startPlatform("barnabas-schemas", this::run));
  }

  private void run() {
    TopicReplay replay = new TopicReplay(node, client, heap.maxBytes());
    long beganNanos = node.nanoTime();
    while (!signal.isClosed()) {
      try {
        if (replay.advance()) {
          publish(replay.state(), beganNanos);
          signal.pause(waiting.get() > 0 ? URGENT_POLL_NANOS : POLL_NANOS);
        }
      } catch (RestException e) {
        recordFailureAndPause(String.valueOf(e.getMessage()));
      } catch (RuntimeException | Error e) {
        Defects.rethrowIfFatal(e);
        if (defects.isDue("")) {
          LOG.error("The schema registry cannot read {}", SchemasTopic.NAME, e);
        }
        recordFailureAndPause(e.toString());
      }
      heap.set(replay.state().registry().heapBytes());
    }
  }

  private void publish(Snapshot snapshot, long beganNanos) {
    if (loaded.isEmpty() && snapshot.offset() > 0) {
      LOG.info(
          "The schema registry has loaded {} schemas in {} ms",
          snapshot.registry().index().ids().size(),
          TimeUnit.NANOSECONDS.toMillis(node.nanoTime() - beganNanos));
    }
    heap.set(snapshot.registry().heapBytes());
    failure = Optional.empty();
    status.succeeded();
    monitor.update(() -> loaded = Optional.of(snapshot));
  }

  private void recordFailureAndPause(String reason) {
    failure = Optional.of(reason);
    status.failed(reason);
    signal.pause(waiting.get() > 0 ? URGENT_POLL_NANOS : RETRY_NANOS);
  }

  /**
   * Returns the latest snapshot without blocking. Returns empty if the current {@code _schemas}
   * topic has not been read to its end yet.
   */
  public Optional<Snapshot> loaded() {
    Optional<TopicImage> topic = node.image().topicByName(SchemasTopic.NAME);
    return topic.isEmpty()
        ? Optional.of(Snapshot.NO_TOPIC)
        : loaded.filter(each -> each.topicId().equals(topic.get().id()));
  }

  /**
   * Returns a snapshot that has caught up with the leader, or the last loaded one while fetches are
   * failing, so that clients can keep using existing schemas.
   */
  public Snapshot recentSnapshot() {
    Optional<Snapshot> known = loaded();
    return known.isPresent() && failure.isPresent() ? known.get() : catchUpOrLastSnapshot();
  }

  /**
   * Tries to catch up with the leader even if the last fetch failed, and returns that snapshot.
   * Falls back to the last loaded snapshot if the leader does not respond.
   */
  public Snapshot catchUpOrLastSnapshot() {
    try {
      return catchUpWithLeader();
    } catch (RestException e) {
      return loaded().orElseThrow(() -> e);
    }
  }

  /**
   * A state with every change that was acknowledged before this call, or a {@link RestException}.
   */
  public Snapshot confirmedSnapshot() {
    client.refreshImage();
    return catchUpWithLeader();
  }

  private Snapshot catchUpWithLeader() {
    Optional<SchemasTopic> topic = SchemasTopic.in(node.image());
    return topic.isEmpty()
        ? Snapshot.NO_TOPIC
        : await(topic.get(), client.endOffset(topic.get()), node.nanoTime() + CATCH_UP_NANOS);
  }

  /**
   * Waits for a snapshot that includes all records below {@code endOffset}. Throws a {@link
   * RestException} if there is none by the deadline.
   */
  Snapshot await(SchemasTopic topic, long endOffset, long deadlineNanos) {
    Supplier<Optional<Snapshot>> reached =
        () -> loaded.filter(each -> each.reaches(topic, endOffset));
    if (reached.get().isEmpty()) {
      waiting.incrementAndGet();
      wake();
      monitor.runLocked(() -> {
        boolean isInTime = true;
        while (reached.get().isEmpty() && isInTime) {
          isInTime = monitor.awaitUntil(deadlineNanos);
        }
      });
      waiting.decrementAndGet();
    }
    return reached
        .get()
        .orElseThrow(() ->
            failure
                .map(reason -> ErrorCode.UNAVAILABLE.because("%s", reason))
                .orElseGet(() ->
                    TopicClient.unavailable("its newest records are not replicated or read yet")));
  }

  /** Makes the follower's thread fetch at once if it is pausing. Does not block. */
  void wake() {
    signal.wake();
  }

  /**
   * Returns whether the registry's state may grow by this many bytes. A tenth of the heap share is
   * reserved for other records and for deletions.
   */
  boolean hasHeapFor(long bytes) {
    boolean fits =
        bytes <= heap.freeBytes() && heap.usedBytes() + bytes <= heap.maxBytes() / 10 * 9;
    if (!fits) {
      heap.recordRefusal();
    }
    return fits;
  }

  public boolean isStopped() {
    return signal.isClosed();
  }

  public void stop() {
    signal.close();
  }

  public void join() {
    thread.ifPresent(WorldThread::join);
  }
}
