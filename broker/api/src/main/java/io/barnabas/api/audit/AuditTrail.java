package io.barnabas.api.audit;

import io.barnabas.world.Clock;
import io.barnabas.world.Monitor;
import io.barnabas.world.RareLog;
import io.barnabas.world.World;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The queue of audit records that wait to be written to the audit topic. Adding never blocks a
 * client: records beyond the limits per minute or on memory are dropped, and a separate record
 * reports how many. Thread-safe.
 */
public final class AuditTrail {
  static final int MAX_PER_MINUTE = 5_000;
  static final int MAX_OF_TOKENS_PER_MINUTE = 500;
  private static final int MAX_OF_STREAMS_PER_MINUTE = 500;

  /**
   * The most distinct refusals that get their own record within a minute. Further ones share one
   * record.
   */
  private static final int MAX_KINDS = 300;

  private static final int MAX_WAITING_CHARACTERS = 4 << 20;

  /**
   * Records about tokens, Kafka Streams and unknown outcomes are dropped once the queue holds this
   * many characters.
   */
  private static final int SMALL_SHARE_CHARACTERS = MAX_WAITING_CHARACTERS / 8;

  /**
   * Refusals are dropped once the queue holds this many characters, which leaves the rest for
   * successful changes.
   */
  private static final int MAX_REFUSAL_CHARACTERS = MAX_WAITING_CHARACTERS / 2;

  private static final int MAX_BATCH_CHARACTERS = 256 << 10;
  private static final long PERIOD_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final World world;
  private final int nodeId;
  private final boolean isOn;
  private final Budget ofTokens;
  private final Budget ofStreams;
  private final Budget ofOthers;
  private final Budget ofUnknown;
  private final Monitor monitor;

  // The queue and the counters below are guarded by monitor.
  private final Deque<Line> waiting = new ArrayDeque<>();
  private int waitingCharacters;
  private long omitted;
  private long countedNanos;
  private boolean closed;

  public record Line(long timeMs, String json) {}

  private record Budget(RareLog refusals, AuditBudget records, int maxWaitingCharacters) {
    Budget(Clock clock, int maxPerMinute, int maxWaitingCharacters) {
      this(
          new RareLog(clock, PERIOD_NANOS, MAX_KINDS),
          new AuditBudget(clock, maxPerMinute),
          maxWaitingCharacters);
    }
  }

  /**
   * Creates an empty queue.
   *
   * @param isOn whether an audit topic is configured; if not, all records are dropped
   */
  public AuditTrail(World world, int nodeId, boolean isOn) {
    this.world = world;
    this.nodeId = nodeId;
    this.isOn = isOn;
    ofTokens = new Budget(world.clock(), MAX_OF_TOKENS_PER_MINUTE, SMALL_SHARE_CHARACTERS);
    ofStreams = new Budget(world.clock(), MAX_OF_STREAMS_PER_MINUTE, SMALL_SHARE_CHARACTERS);
    ofOthers = new Budget(world.clock(), MAX_PER_MINUTE, MAX_WAITING_CHARACTERS);
    ofUnknown = new Budget(world.clock(), MAX_PER_MINUTE, SMALL_SHARE_CHARACTERS);
    monitor = world.threads().newMonitor();
    countedNanos = world.clock().nanoTime();
  }

  public boolean isOn() {
    return isOn;
  }

  public void recordChange(AuditRecord record) {
    if (isOn) {
      add(budget(record), record, record.toJsonFields(), MAX_WAITING_CHARACTERS);
    }
  }

  /** Records a change with an unknown outcome. A client without any ACL can cause one. */
  public void recordUnknownOutcome(AuditRecord record) {
    if (isOn) {
      boolean hasOwnShare =
          AuditCategory.of(record.api(), record.resource()) != AuditCategory.OTHERS;
      add(
          hasOwnShare ? budget(record) : ofUnknown,
          record,
          record.toJsonFields(),
          MAX_WAITING_CHARACTERS);
    }
  }

  /** Queues a record about a refused request. Identical refusals get one record per minute. */
  public void recordRefusal(AuditRecord record) {
    if (isOn) {
      String fields = record.toJsonFields();
      Budget budget = budget(record);
      if (budget.refusals().tryLog(record.rateLimitKey(), fields).isPresent()) {
        add(budget, record, fields, MAX_REFUSAL_CHARACTERS);
      } else {
        countOmitted(1);
      }
    }
  }

  private Budget budget(AuditRecord record) {
    return switch (AuditCategory.of(record.api(), record.resource())) {
      case TOKENS -> ofTokens;
      case STREAMS -> ofStreams;
      case OTHERS -> ofOthers;
    };
  }

  private void add(Budget budget, AuditRecord record, String fields, int maxWaitingCharacters) {
    int maxWaiting = Math.min(maxWaitingCharacters, budget.maxWaitingCharacters());
    monitor.lock();
    try {
      if (closed
          || waitingCharacters + fields.length() > maxWaiting
          || budget.records().tryAcquire(record.client()).isEmpty()) {
        countOmitted(1);
      } else {
        enqueue(fields);
      }
    } finally {
      monitor.unlock();
    }
  }

  private void enqueue(String fields) {
    long nowMs = world.clock().wallTimeMillis();
    Instant time = Instant.ofEpochMilli(nowMs);
    Line line = new Line(nowMs, "{\"time\":\"%s\",\"node\":%s,%s}".formatted(time, nodeId, fields));
    waiting.add(line);
    waitingCharacters += line.json().length();
    monitor.signalAll();
  }

  /** Adds to the count of records that were dropped instead of being written to the audit topic. */
  public void countOmitted(int records) {
    monitor.lock();
    try {
      // Clients are still served after close. Counting their records would keep the writer running.
      omitted += closed ? 0 : records;
      monitor.signalAll();
    } finally {
      monitor.unlock();
    }
  }

  /**
   * Removes and returns the oldest queued records, as many as fit into a batch. Blocks until there
   * are some.
   *
   * @return an empty list once the trail is closed and drained
   */
  public List<Line> awaitBatch() {
    monitor.lock();
    try {
      while (waiting.isEmpty() && !closed && !isCountDue()) {
        if (omitted > 0) {
          boolean _ = monitor.awaitUntil(countedNanos + PERIOD_NANOS);
        } else {
          monitor.await();
        }
      }
      if (isCountDue()) {
        enqueue("\"omitted\":" + omitted);
        omitted = 0;
        countedNanos = world.clock().nanoTime();
      }
      return drainBatch();
    } finally {
      monitor.unlock();
    }
  }

  private boolean isCountDue() {
    return omitted > 0 && (closed || world.clock().nanoTime() - countedNanos >= PERIOD_NANOS);
  }

  private List<Line> drainBatch() {
    List<Line> batch = new ArrayList<>();
    int characters = 0;
    while (!waiting.isEmpty() && characters < MAX_BATCH_CHARACTERS) {
      Line line = waiting.remove();
      characters += line.json().length();
      batch.add(line);
    }
    waitingCharacters -= characters;
    return batch;
  }

  /** Stops accepting records. Those already queued can still be read. */
  public void close() {
    monitor.update(() -> closed = true);
  }

  /** Returns whether the trail was closed, which happens when the node shuts down. */
  public boolean isClosed() {
    return monitor.locked(() -> closed);
  }
}
