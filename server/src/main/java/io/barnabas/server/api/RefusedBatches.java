package io.barnabas.server.api;

import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongPredicate;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;

/**
 * Keeps a batch from overtaking the one before it, which was refused and will be sent again. A log
 * takes any sequence from a producer that it does not know. If it took the second batch, the first
 * would be out of order for good. So the second gets the same error as the first. Thread-safe.
 *
 * <p>Only the batch that directly follows a refused one is refused, and only once. So an entry is
 * harmless when it is outdated, and needs no time limit.
 */
final class RefusedBatches {
  /** A client can invent any number of producers. */
  private static final int MOST_ENTRIES = 10_000;

  /** A topic's name may be long, so its hash stands for it. A collision costs one retry. */
  private record Key(long producerId, short producerEpoch, int topicHash, int partition) {}

  private record Refused(int nextSequence, Errors error) {}

  private final Map<Key, Refused> last = new ConcurrentHashMap<>();

  /** Notes the refusal of a batch, if its producer will repeat it. */
  void note(TopicProduceData topic, PartitionProduceData data, ApiException reason) {
    Optional<ByteBuffer> header = ProducedBatch.headerOfProducer(data.records());
    if (header.isEmpty() || !(reason instanceof RetriableException)) {
      return;
    }
    if (last.size() >= MOST_ENTRIES) {
      last.clear();
    }
    int next =
        DefaultRecordBatch.incrementSequence(
            ProducedBatch.firstSequence(header.get()), ProducedBatch.recordCount(header.get()));
    last.put(key(topic, data, header.get()), new Refused(next, Errors.forException(reason)));
  }

  /**
   * Checks a batch that is about to be appended.
   *
   * @param isKnown whether the log knows a producer, and so checks its sequences itself
   * @throws ApiException if the batch would overtake; the caller must {@link #note} that, too
   */
  void check(TopicProduceData topic, PartitionProduceData data, LongPredicate isKnown) {
    if (last.isEmpty()) {
      return;
    }
    Optional<ByteBuffer> header = ProducedBatch.headerOfProducer(data.records());
    if (header.isEmpty()) {
      return;
    }
    Key key = key(topic, data, header.get());
    Refused before = last.remove(key);
    if (before != null
        && before.nextSequence() == ProducedBatch.firstSequence(header.get())
        && !isKnown.test(key.producerId())) {
      throw before.error().exception("The batch before this one was refused, and must come first");
    }
  }

  private static Key key(TopicProduceData topic, PartitionProduceData data, ByteBuffer header) {
    return new Key(
        ProducedBatch.producerId(header),
        ProducedBatch.producerEpoch(header),
        Objects.hash(topic.name(), topic.topicId()),
        data.index());
  }
}
