package io.barnabas.log.producer;

import io.barnabas.log.disk.HeapBudget;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.kafka.common.errors.ThrottlingQuotaExceededException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a log's producer state within its heap budget, because a client can invent any number of
 * producers. At the limit, idle producers expire early and a leader refuses new producers, so that
 * a producer that may still retry a batch stays known. Followers cannot refuse, so far above the
 * limit a log also forgets active producers. Producers with open transactions always stay. Guarded
 * by the log's lock.
 */
final class ProducerMemory {
  private static final Logger LOG = LoggerFactory.getLogger(ProducerMemory.class);

  /**
   * The idle time after which a producer may expire early when heap is short. By default, no common
   * client retries a batch for longer.
   */
  private static final long IDLE_MS = 300_000;

  private static final long PAUSE_MS = 1_000;
  private static final int MAX_FIRST_SEQUENCES = 1_000;
  private static final int FIRST_SEQUENCE_BYTES = 80;

  private static final Comparator<Producer> OLDEST_FIRST =
      Comparator.comparingLong(Producer::lastSeenMs).thenComparingLong(Producer::lastKnownOffset);

  private final ProducersById producers;
  private final HeapBudget.Account account;
  private final String name;

  /**
   * For each unknown producer, the lowest sequence number with which it has tried to begin a
   * transaction in this log.
   */
  private final Map<Long, Integer> firstSequences = new HashMap<>();

  private long producerBytes;

  /** The time of the last search for idle producers to expire. */
  private long searchedMs = -PAUSE_MS;

  /** The heap in bytes that the producers still used after active producers were last evicted. */
  private long leftBytes;

  private boolean hasWarned;

  ProducerMemory(ProducersById producers, HeapBudget.Account account, String name) {
    this.producers = producers;
    this.account = account;
    this.name = name;
  }

  long bytes() {
    return producerBytes + (long) FIRST_SEQUENCE_BYTES * firstSequences.size();
  }

  /**
   * Updates the heap accounting after a producer was added or has changed, and enforces the budget
   * if it has grown.
   */
  void onProducerChanged(Producer producer, long bytesBefore, long nowMs) {
    firstSequences.remove(producer.id);
    producerBytes += producer.heapBytes() - bytesBefore;
    if (producer.heapBytes() > bytesBefore) {
      enforceLimit(nowMs);
    }
  }

  void recordFirstSequence(long producerId, int sequence, long nowMs) {
    enforceLimit(nowMs);
    if (firstSequences.size() == MAX_FIRST_SEQUENCES) {
      firstSequences.clear();
    }
    firstSequences.merge(producerId, sequence, Math::min);
  }

  int firstSequence(long producerId, int otherwise) {
    return firstSequences.getOrDefault(producerId, otherwise);
  }

  /**
   * Checks that the log's heap budget has space for another producer.
   *
   * @throws ThrottlingQuotaExceededException if it does not, which makes the producer retry
   */
  void checkCapacity(long nowMs) {
    enforceLimit(nowMs);
    if (producerBytes >= account.allowedBytes()) {
      warnOnce();
      account.recordRefusal();
      throw new ThrottlingQuotaExceededException(
          "%s takes no new producer now, because its active ones fill its part of the heap"
              .formatted(name));
    }
  }

  /**
   * Evicts producers if they exceed the log's heap budget: idle producers at the limit, and active
   * producers far above it.
   */
  void enforceLimit(long nowMs) {
    long allowed = account.allowedBytes();
    if (bytes() >= allowed && Math.abs(nowMs - searchedMs) >= PAUSE_MS) {
      searchedMs = nowMs;
      evictOldest(allowed - allowed / 4, nowMs - IDLE_MS);
    }
    // This limit ignores the other heap shares, whose use must not make a log evict active
    // producers.
    long part = account.directoryShareBytes();
    // Only open transactions may be left, so the state must grow by an eighth before the next
    // search.
    if (bytes() > Math.max(HeapBudget.PARTS * part, leftBytes + leftBytes / 8)) {
      warnOnce();
      firstSequences.clear();
      evictOldest(2 * part, Long.MAX_VALUE);
      leftBytes = producerBytes;
    }
    leftBytes = Math.min(leftBytes, producerBytes);
    account.setUsedBytes(bytes());
  }

  private void evictOldest(long keptBytes, long seenUpToMs) {
    List<Producer> candidates =
        producers.all().stream()
            .filter(p -> !p.hasOpenTransaction() && p.lastSeenMs() <= seenUpToMs)
            .sorted(OLDEST_FIRST)
            .toList();
    Set<Producer> gone = new HashSet<>();
    long left = producerBytes;
    for (int i = 0; i < candidates.size() && left > keptBytes; i++) {
      gone.add(candidates.get(i));
      left -= candidates.get(i).heapBytes();
    }
    removeProducers(gone::contains);
  }

  /** Removes the producers that match a predicate. None of them may have an open transaction. */
  void removeProducers(Predicate<Producer> isGone) {
    producers.removeIf(isGone);
    producerBytes = producers.all().stream().mapToLong(Producer::heapBytes).sum();
    account.setUsedBytes(bytes());
  }

  void clear() {
    firstSequences.clear();
    removeProducers(producer -> true);
  }

  private void warnOnce() {
    if (!hasWarned) {
      hasWarned = true;
      LOG.warn(
          "The active producers of {} fill its part of the heap. A leader refuses new ones, and far"
              + " above the limit a replica forgets the oldest. Reuse producers, or raise the heap"
              + " size",
          name);
    }
  }
}
