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
 * Records on their way to the audit's topic. Never makes a client wait. The records per minute and
 * the memory of waiting records are limited. A record of its own counts the omitted ones.
 * Thread-safe.
 */
public final class AuditTrail {
  static final int MAX_PER_MINUTE = 5_000;
  static final int MAX_OF_TOKENS_PER_MINUTE = 500;
  private static final int MAX_OF_STREAMS_PER_MINUTE = 500;

  /** Further kinds of refusals within a minute share one record. */
  private static final int MAX_KINDS = 300;

  private static final int MAX_WAITING_CHARACTERS = 4 << 20;

  /** Records of tokens, Streams and unknown outcomes are omitted while so much waits. */
  private static final int SMALL_SHARE_CHARACTERS = MAX_WAITING_CHARACTERS / 8;

  /** Refusals are omitted while so much waits. The rest is for changes that were made. */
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

  // Under the monitor.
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
   * Has no records yet.
   *
   * @param isOn whether there is a topic; without one, records are dropped at once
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

  public void changed(AuditRecord record) {
    if (isOn) {
      add(budget(record), record, record.fields(), MAX_WAITING_CHARACTERS);
    }
  }

  /** Records a change with an unknown outcome. A client without any ACL can cause one. */
  public void mayHaveChanged(AuditRecord record) {
    if (isOn) {
      boolean hasOwnShare =
          AuditCategory.of(record.api(), record.resource()) != AuditCategory.OTHERS;
      add(
          hasOwnShare ? budget(record) : ofUnknown,
          record,
          record.fields(),
          MAX_WAITING_CHARACTERS);
    }
  }

  /** Records a refusal. The same refusal gets one record in a minute. */
  public void refused(AuditRecord record) {
    if (isOn) {
      String fields = record.fields();
      Budget budget = budget(record);
      if (budget.refusals().tryLog(record.source(), fields).isPresent()) {
        add(budget, record, fields, MAX_REFUSAL_CHARACTERS);
      } else {
        omit(1);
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
          || budget.records().take(record.client()).isEmpty()) {
        omit(1);
      } else {
        put(fields);
      }
    } finally {
      monitor.unlock();
    }
  }

  private void put(String fields) {
    long nowMs = world.clock().wallTimeMillis();
    Instant time = Instant.ofEpochMilli(nowMs);
    Line line = new Line(nowMs, "{\"time\":\"%s\",\"node\":%s,%s}".formatted(time, nodeId, fields));
    waiting.add(line);
    waitingCharacters += line.json().length();
    monitor.signalAll();
  }

  /** Counts records that the topic does not get. */
  public void omit(int records) {
    monitor.lock();
    try {
      // Clients are still served after the close. Counting then would keep the writer going.
      omitted += closed ? 0 : records;
      monitor.signalAll();
    } finally {
      monitor.unlock();
    }
  }

  /**
   * Takes the oldest records, as many as fit into a batch. Waits until there are some.
   *
   * @return nothing once the trail is closed and empty
   */
  public List<Line> next() {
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
        put("\"omitted\":" + omitted);
        omitted = 0;
        countedNanos = world.clock().nanoTime();
      }
      return take();
    } finally {
      monitor.unlock();
    }
  }

  private boolean isCountDue() {
    return omitted > 0 && (closed || world.clock().nanoTime() - countedNanos >= PERIOD_NANOS);
  }

  private List<Line> take() {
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

  /** Takes no more records. */
  public void close() {
    monitor.update(() -> closed = true);
  }

  /** Whether the node stops. */
  public boolean isClosed() {
    return monitor.locked(() -> closed);
  }
}
