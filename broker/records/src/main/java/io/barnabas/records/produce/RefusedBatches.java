package io.barnabas.records.produce;

import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongPredicate;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.protocol.Errors;

/**
 * Keeps an idempotent producer's batch from overtaking an earlier batch that was refused and will
 * be retried. A log accepts any sequence from an unknown producer, so appending the second batch
 * would leave the first permanently out of order. The second therefore gets the same error as the
 * first. Thread-safe.
 *
 * <p>A batch refused here passes on its next attempt, unless an earlier batch was refused again
 * meanwhile. So a stale entry costs one retry, and entries need no expiry.
 */
public final class RefusedBatches {
  /** The limit for remembered refusals, because a client can invent any number of producer IDs. */
  private static final int MAX_ENTRIES = 10_000;

  /**
   * Identifies a producer in one partition. It stores a hash of the topic because names can be
   * long; a collision only costs one retry.
   */
  private record Key(long producerId, short producerEpoch, int topicHash, int partition) {}

  private record Refused(int firstSequence, Errors error) {
    /**
     * Returns whether the refused batch's first sequence number precedes the given one, allowing
     * for wrap-around to 0 after the largest integer.
     */
    boolean comesBefore(int sequence) {
      int distance = (sequence - firstSequence) & Integer.MAX_VALUE;
      return distance > 0 && distance <= Integer.MAX_VALUE / 2;
    }
  }

  private final ReentrantLock lock = new ReentrantLock();

  /** The last refusal of each producer in each partition, oldest first. Guarded by lock. */
  private final LinkedHashMap<Key, Refused> last = new LinkedHashMap<>();

  /** Notes the refusal of a batch, if its producer will repeat it. */
  public void recordRefusal(
      TopicProduceData topic, PartitionProduceData data, ApiException reason) {
    Optional<ByteBuffer> header = ProducedBatch.headerOfProducer(data.records());
    if (header.isEmpty() || !(reason instanceof RetriableException)) {
      return;
    }
    Refused refused =
        new Refused(ProducedBatch.firstSequence(header.get()), Errors.forException(reason));
    lock.lock();
    try {
      last.putLast(key(topic, data, header.get()), refused);
      if (last.size() > MAX_ENTRIES) {
        last.pollFirstEntry();
      }
    } finally {
      lock.unlock();
    }
  }

  /**
   * Refuses a batch that would overtake an earlier refused batch of the same producer.
   *
   * @param isKnown tests whether the log has state for a producer ID, and so checks its sequences
   *     itself
   * @throws ApiException with the earlier batch's error; the caller must {@link #recordRefusal}
   *     this refusal too
   */
  public void check(TopicProduceData topic, PartitionProduceData data, LongPredicate isKnown) {
    Optional<ByteBuffer> header = ProducedBatch.headerOfProducer(data.records());
    if (header.isEmpty()) {
      return;
    }
    Key key = key(topic, data, header.get());
    Refused before;
    lock.lock();
    try {
      before = last.remove(key);
    } finally {
      lock.unlock();
    }
    if (before != null
        && before.comesBefore(ProducedBatch.firstSequence(header.get()))
        && !isKnown.test(key.producerId())) {
      throw before.error().exception("An earlier batch was refused, and must come first");
    }
  }

  private static Key key(TopicProduceData topic, PartitionProduceData data, ByteBuffer header) {
    return new Key(
        ProducedBatch.producerId(header),
        ProducedBatch.producerEpoch(header),
        topic.name().hashCode() ^ topic.topicId().hashCode(),
        data.index());
  }
}
