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
 * Keeps a batch from overtaking the one before it, which was refused and will be sent again. A log
 * takes any sequence from a producer that it does not know. If it took the second batch, the first
 * would be out of order for good. So the second gets the same error as the first. Thread-safe.
 *
 * <p>A batch that was refused here passes at its next try, unless an earlier one was refused again
 * meanwhile. So an outdated entry costs one retry, and entries need no time limit.
 */
public final class RefusedBatches {
  /** A client can invent any number of producers. */
  private static final int MOST_ENTRIES = 10_000;

  /** A topic's name may be long, so its hash stands for it. A collision costs one retry. */
  private record Key(long producerId, short producerEpoch, int topicHash, int partition) {}

  private record Refused(int firstSequence, Errors error) {
    /** Sequences begin again with 0 after the greatest integer. */
    boolean comesBefore(int sequence) {
      int distance = (sequence - firstSequence) & Integer.MAX_VALUE;
      return distance > 0 && distance <= Integer.MAX_VALUE / 2;
    }
  }

  private final ReentrantLock lock = new ReentrantLock();

  /** The last refusal of each producer in each partition, oldest first. Under the lock. */
  private final LinkedHashMap<Key, Refused> last = new LinkedHashMap<>();

  /** Notes the refusal of a batch, if its producer will repeat it. */
  public void note(TopicProduceData topic, PartitionProduceData data, ApiException reason) {
    Optional<ByteBuffer> header = ProducedBatch.headerOfProducer(data.records());
    if (header.isEmpty() || !(reason instanceof RetriableException)) {
      return;
    }
    Refused refused =
        new Refused(ProducedBatch.firstSequence(header.get()), Errors.forException(reason));
    lock.lock();
    try {
      last.putLast(key(topic, data, header.get()), refused);
      if (last.size() > MOST_ENTRIES) {
        last.pollFirstEntry();
      }
    } finally {
      lock.unlock();
    }
  }

  /**
   * Checks a batch that is about to be appended.
   *
   * @param isKnown whether the log knows a producer, and so checks its sequences itself
   * @throws ApiException if the batch would overtake; the caller must {@link #note} that, too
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
