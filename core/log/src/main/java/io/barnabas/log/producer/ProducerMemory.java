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
 * Keeps a log's producers within its part of the heap, because a client can invent any number of
 * them. At the limit, idle producers expire early, and a leader refuses new ones. So a producer
 * that may still repeat a batch stays known. Followers cannot refuse; far above the limit, a log
 * forgets active producers, too. Open transactions always stay. Used under the log's lock.
 */
final class ProducerMemory {
  private static final Logger LOG = LoggerFactory.getLogger(ProducerMemory.class);

  /** By default, no common client repeats a batch for longer than this. */
  private static final long IDLE_MS = 300_000;

  private static final long PAUSE_MS = 1_000;
  private static final int MOST_FIRST_SEQUENCES = 1_000;
  private static final int FIRST_SEQUENCE_BYTES = 80;

  private static final Comparator<Producer> OLDEST_FIRST =
      Comparator.comparingLong(Producer::lastSeenMs).thenComparingLong(Producer::lastKnownOffset);

  private final ProducersById producers;
  private final HeapBudget.Account account;
  private final String name;

  /**
   * The lowest sequences with which transactions were to begin here, by producers that are unknown.
   */
  private final Map<Long, Integer> firstSequences = new HashMap<>();

  private long producerBytes;

  /** When idle producers were last looked for. */
  private long searchedMs = -PAUSE_MS;

  /** What was left when active producers were last forgotten. */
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

  /** Notes that a producer was added or has changed. */
  void changed(Producer producer, long bytesBefore, long nowMs) {
    firstSequences.remove(producer.id);
    producerBytes += producer.heapBytes() - bytesBefore;
    if (producer.heapBytes() > bytesBefore) {
      limit(nowMs);
    }
  }

  void noteFirstSequence(long producerId, int sequence, long nowMs) {
    limit(nowMs);
    if (firstSequences.size() == MOST_FIRST_SEQUENCES) {
      firstSequences.clear();
    }
    firstSequences.merge(producerId, sequence, Math::min);
  }

  int firstSequence(long producerId, int otherwise) {
    return firstSequences.getOrDefault(producerId, otherwise);
  }

  /**
   * Checks that the log can take another producer.
   *
   * @throws ThrottlingQuotaExceededException if it cannot; the producer tries again
   */
  void checkCapacity(long nowMs) {
    limit(nowMs);
    if (producerBytes >= account.allowedBytes()) {
      warn();
      account.refused();
      throw new ThrottlingQuotaExceededException(
          "%s takes no new producer now, because its active ones fill its part of the heap"
              .formatted(name));
    }
  }

  /** Forgets producers if they take too much. */
  void limit(long nowMs) {
    long allowed = account.allowedBytes();
    if (bytes() >= allowed && Math.abs(nowMs - searchedMs) >= PAUSE_MS) {
      searchedMs = nowMs;
      forgetOldest(allowed - allowed / 4, nowMs - IDLE_MS);
    }
    // Other shares of the heap must not make a log forget active producers.
    long part = account.partBytes();
    // Open transactions may be all that is left, and each append must not search them again.
    if (bytes() > Math.max(HeapBudget.PARTS * part, leftBytes + leftBytes / 8)) {
      warn();
      firstSequences.clear();
      forgetOldest(2 * part, Long.MAX_VALUE);
      leftBytes = producerBytes;
    }
    leftBytes = Math.min(leftBytes, producerBytes);
    account.set(bytes());
  }

  private void forgetOldest(long keptBytes, long seenUpToMs) {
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
    forget(gone::contains);
  }

  /** Forgets some producers. None of them may have an open transaction. */
  void forget(Predicate<Producer> isGone) {
    producers.removeIf(isGone);
    producerBytes = producers.all().stream().mapToLong(Producer::heapBytes).sum();
    account.set(bytes());
  }

  void clear() {
    firstSequences.clear();
    forget(producer -> true);
  }

  private void warn() {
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
