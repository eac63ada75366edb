package io.barnabas.log.partition;

import io.barnabas.log.batch.BatchFormat;
import io.barnabas.log.batch.Origin;
import io.barnabas.log.disk.HeapBudget;
import io.barnabas.log.disk.NotWrittenException;
import io.barnabas.log.producer.ActiveProducer;
import io.barnabas.log.producer.IdleTransaction;
import io.barnabas.log.producer.ProducerLoader;
import io.barnabas.log.producer.ProducerStates;
import io.barnabas.log.producer.ProducerTimes;
import io.barnabas.log.producer.TransactionStart;
import io.barnabas.log.producer.UnstableTransactions;
import io.barnabas.log.producer.VerificationGuard;
import io.barnabas.log.segment.AbortedTransaction;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Owns the state of a log's producers, and publishes their open transactions to readers. Callers
 * hold the log's lock, unless a method is public or says otherwise.
 */
public final class LogProducers {
  private static final Logger LOG = LoggerFactory.getLogger(LogProducers.class);
  private static final long MIN_SAVE_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final LogContext log;
  private final LogSegments segments;
  private final LogEpochs epochs;
  private final ProducerStates states;

  /**
   * The transactions that determine the last stable offset. They are published before the segments'
   * state, so that no reader sees records of a transaction that is missing here.
   */
  private volatile UnstableTransactions unstable = UnstableTransactions.NONE;

  /** When a retention check last saved the last-seen times. Guarded by the maintenance lock. */
  private OptionalLong timesSavedNanos = OptionalLong.empty();

  LogProducers(LogContext log, LogSegments segments, LogEpochs epochs, HeapBudget.Account heap) {
    this.log = log;
    this.segments = segments;
    this.epochs = epochs;
    states = new ProducerStates(heap, log.id.topicPartition().toString());
  }

  /** Loads the producer state and the transaction indexes when the log is opened. */
  ProducerLoader.Producers load(List<Path> names) throws IOException {
    LogState now = segments.state();
    ProducerLoader.Producers loaded =
        new ProducerLoader(log.disk, log.folder, names, states, now.segments(), log.nowMs())
            .open(now.startOffset(), now.endOffset());
    unstable = states.unstableTransactions(now.startOffset());
    boolean hadOtherTimes = !restoreTimes(loaded.snapshot());
    expireIdleProducers(log.nowMs());
    return new ProducerLoader.Producers(
        loaded.snapshot(), loaded.removed(), loaded.needsFsyncBeforeAppend() || hadOtherTimes);
  }

  /**
   * Restores each producer's last-seen time from the {@code producer-times} file. Returns false if
   * that file described other records and was deleted.
   */
  private boolean restoreTimes(long snapshotOffset) throws IOException {
    Optional<ProducerTimes> found = ProducerTimes.read(log.disk, log.folder);
    if (found.isEmpty()) {
      return true;
    }
    long end = found.get().endOffset();
    if (end <= segments.state().endOffset() && epochs.epochBefore(end) == found.get().lastEpoch()) {
      states.restoreLastSeenTimes(found.get(), snapshotOffset);
      return true;
    }
    log.disk.delete(log.folder.resolve(ProducerTimes.FILE));
    return false;
  }

  /**
   * Reloads the producer state for a truncated log, before readers see the truncation.
   *
   * @param times the producers' last-seen times from before the truncation
   */
  void reload(LogState truncated, ProducerTimes times) throws IOException {
    List<Path> names = log.disk.list(log.folder);
    long start = Math.min(truncated.startOffset(), segments.recoveryStartOffset());
    ProducerLoader.Producers loaded =
        new ProducerLoader(log.disk, log.folder, names, states, truncated.segments(), log.nowMs())
            .loadAfterTruncation(start, truncated.endOffset());
    states.restoreLastSeenTimes(times, loaded.snapshot());
    states.markTimesUnsaved();
    if (loaded.removed()) {
      log.disk.fsyncDirectory(log.folder);
    }
    publishUnstableTransactions();
  }

  /**
   * Replaces the producer state when the log is emptied, with that of an intact snapshot or with no
   * producers.
   */
  void reset(Optional<ByteBuffer> snapshot) {
    states.clear();
    snapshot.ifPresent(it -> states.load(it.slice(), log.nowMs()));
    publishUnstableTransactions();
  }

  /**
   * Builds the producer snapshot of the batches that end below an offset. It reads the log's files,
   * and does not block appends.
   */
  public ByteBuffer snapshotAt(long offset) throws IOException {
    HeapBudget.Account heap = log.directory.heap().producers().openAccount();
    log.maintenance.lock();
    try {
      LogState now = segments.state();
      ProducerStates earlier = new ProducerStates(heap, log.id.topicPartition().toString());
      new ProducerLoader(
              log.disk, log.folder, log.disk.list(log.folder), earlier, now.segments(), log.nowMs())
          .replayTo(segments.recoveryStartOffset(), now.startOffset(), offset);
      return earlier.snapshot();
    } finally {
      log.maintenance.unlock();
      heap.close();
    }
  }

  /**
   * On a leader, drops the producers of an earlier era, such as a mirror's source, once none of
   * their transactions is open. Sequences are then checked only against this cluster's records.
   */
  private void enterEraOfLeader() {
    if (states.firstOpenTransactionOffset() == Long.MAX_VALUE) {
      states.enterEraOf(epochs.leaderEpoch());
    }
  }

  /**
   * Returns the guard that a transactional batch needs for its append. It tells whether the
   * transaction coordinator must first confirm the partition.
   */
  public VerificationGuard beginTransactionVerification(TransactionStart start) {
    log.lock.lock();
    try {
      enterEraOfLeader();
      return states.beginTransactionVerification(
          start, epochs.leaderEpoch(), segments.state().endOffset(), log.nowMs());
    } finally {
      log.lock.unlock();
    }
  }

  /**
   * Returns whether the log has state for a producer, and therefore checks its sequence numbers.
   */
  public boolean knowsProducer(long producerId) {
    log.lock.lock();
    try {
      enterEraOfLeader();
      return states.knowsProducer(producerId);
    } finally {
      log.lock.unlock();
    }
  }

  /**
   * Returns the open transactions whose producers have not written to this log for {@code forMs}
   * milliseconds.
   */
  public List<IdleTransaction> idleTransactions(long forMs) {
    return log.queryUnderLock(() ->
        states.idleTransactions(
            log.nowMs() - forMs, epochs.leaderEpoch(), segments.state().endOffset()));
  }

  /** Returns the state of every producer that the log knows, as DescribeProducers reports it. */
  public List<ActiveProducer> activeProducers() {
    return log.queryUnderLock(states::activeProducers);
  }

  /** Returns the epoch and the last offset of each known producer, by producer ID. */
  public Map<Long, ProducerStates.Last> lastBatchesByProducer() {
    return log.queryUnderLock(states::lastBatchesByProducer);
  }

  /**
   * Returns the first offset of the oldest open transaction, or {@code Long.MAX_VALUE} if there is
   * none.
   */
  public long firstOpenTransactionOffset() {
    return log.queryUnderLock(states::firstOpenTransactionOffset);
  }

  /** Returns the last stable offset for the given high watermark. It takes no lock. */
  public long lastStableOffset(long replicatedEnd) {
    long first = unstable.firstOffset(replicatedEnd);
    return Math.max(Math.min(first, replicatedEnd), segments.state().startOffset());
  }

  /**
   * Checks batches against the producer state before an append. Throws if a producer is fenced, out
   * of sequence, or outside its transaction.
   *
   * @return the result of the earlier append if the batches are a duplicate, and otherwise null
   */
  @Nullable Appended validateAndFindDuplicate(
      ByteBuffer batches, AppendContext context, long nowMs) {
    if (context.origin() == Origin.FOLLOWER) {
      return null;
    }
    boolean client = context.origin() == Origin.CLIENT;
    int end = batches.limit();
    for (int at = batches.position(); at < end; at += BatchFormat.size(batches, at)) {
      if (batches.getLong(at + BatchFormat.PRODUCER_ID) < 0) {
        continue;
      }
      if ((BatchFormat.attributes(batches, at) & BatchFormat.CONTROL) != 0) {
        enterEraOfLeader();
        context.guard().ifPresent(guard -> states.checkStillIdle(guard, epochs.leaderEpoch()));
        if (states.checkMarker(batches, at, context.transactionVersion())) {
          // The coordinator has retried a marker that is already written. It still waits for that
          // marker's replication.
          long last = segments.state().endOffset() - 1;
          return new Appended(last, last, -1, segments.state().startOffset(), true);
        }
        continue;
      }
      states.enterEraOf(context.leaderEpoch());
      ProducerStates.Written old = client ? states.duplicateOf(batches, at) : null;
      if (old != null) {
        long start = segments.state().startOffset();
        return new Appended(old.firstOffset(), old.lastOffset(), -1, start, true);
      }
      states.checkEpoch(batches, at);
      states.checkTransaction(batches, at, context.guard(), epochs.leaderEpoch());
      if (client) {
        states.checkSequence(batches, at, context.guard());
        states.checkCapacity(batches, at, nowMs);
      }
    }
    return null;
  }

  /**
   * Updates the producer state for an appended batch, and returns the transaction that it aborts,
   * or null. Readers see the change after {@link #publishUnstableTransactions}.
   */
  @Nullable AbortedTransaction recordBatch(ByteBuffer batches, int at, long nowMs) {
    return states.recordBatch(batches, at, nowMs);
  }

  /** Publishes the current unstable transactions to readers. */
  void publishUnstableTransactions() {
    if (!unstable.isEmpty() || states.hasUnstable()) {
      unstable = states.unstableTransactions(segments.replicatedEnd());
    }
  }

  /** Forgets the producers that have been idle for producer.id.expiration.ms. */
  void expireIdleProducers(long nowMs) {
    states.expireIdleProducers(nowMs, log.directory.options().producerIdExpirationMs());
  }

  ByteBuffer snapshot() {
    return states.snapshot();
  }

  long heapBytes() {
    return states.heapBytes();
  }

  /** Returns the time at which each producer last wrote to this log, by this node's clock. */
  ProducerTimes lastSeenTimes() {
    long end = segments.state().endOffset();
    return states.lastSeenTimes(end, epochs.epochBefore(end));
  }

  /**
   * Calls {@link #saveLastSeenTimes} at most once a minute, so that frequent retention checks do
   * not rewrite a file for each active log. The caller holds the maintenance lock.
   */
  void saveLastSeenTimesIfDue() throws IOException {
    long nowNanos = log.directory.world().clock().nanoTime();
    if (timesSavedNanos.isEmpty()
        || nowNanos - timesSavedNanos.getAsLong() >= MIN_SAVE_INTERVAL_NANOS) {
      timesSavedNanos = OptionalLong.of(nowNanos);
      saveLastSeenTimes();
    }
  }

  /**
   * Writes the producers' last-seen times to their file if they have changed. It takes the log's
   * lock. Once the log is open, the caller holds the maintenance lock.
   */
  void saveLastSeenTimes() throws IOException {
    ProducerTimes times;
    log.lock.lock();
    try {
      if (!states.getAndClearTimesChanged()) {
        return;
      }
      times = lastSeenTimes();
    } finally {
      log.lock.unlock();
    }
    try {
      times.write(log.disk, log.folder);
    } catch (NotWrittenException e) {
      LOG.warn("Producer times were not saved, so producers may expire later: {}", e.getMessage());
    }
  }
}
