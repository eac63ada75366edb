package io.barnabas.admin.records;

import io.barnabas.admin.AdminException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;

/** Reads records by their offsets. Ascending offsets share their fetches. Not thread-safe. */
public final class OffsetReader implements RecordLookup, AutoCloseable {
  /**
   * The settings for an offset reader's consumer. Its fetches do not wait, because one that waits
   * at the end of a log would delay the next seek.
   */
  public static final Map<String, String> SETTINGS =
      Map.of(
          "auto.offset.reset", "earliest",
          "enable.auto.commit", "false",
          "allow.auto.create.topics", "false",
          "isolation.level", "read_uncommitted",
          "max.partition.fetch.bytes", "65536",
          "fetch.max.wait.ms", "0");

  private static final Duration POLL_LIMIT = Duration.ofMillis(200);
  private static final int MAX_IDLE_POLLS = 150;

  private final Consumer<byte[], byte[]> consumer;

  /** The records from {@link #fromOffset} to the consumer's position. */
  private final Deque<ConsumerRecord<byte[], byte[]>> fetched = new ArrayDeque<>();

  private long fromOffset;

  public OffsetReader(Consumer<byte[], byte[]> consumer) {
    this.consumer = consumer;
  }

  public long logStartOffset(TopicPartition id) {
    return Objects.requireNonNull(consumer.beginningOffsets(List.of(id)).get(id));
  }

  @Override
  public long endOffset(TopicPartition id) {
    return Objects.requireNonNull(consumer.endOffsets(List.of(id)).get(id));
  }

  @Override
  public Optional<ConsumerRecord<byte[], byte[]>> firstRecordInRange(
      TopicPartition id, long from, long end) {
    if (!consumer.assignment().contains(id) || from < fromOffset || from > consumer.position(id)) {
      consumer.assign(List.of(id));
      consumer.seek(id, from);
      fetched.clear();
    }
    fromOffset = from;
    while (!fetched.isEmpty() && fetched.getFirst().offset() < from) {
      fetched.removeFirst();
    }
    int idlePolls = 0;
    while (fetched.isEmpty() && consumer.position(id) < end) {
      long before = consumer.position(id);
      fetched.addAll(consumer.poll(POLL_LIMIT).records(id));
      idlePolls = consumer.position(id) > before ? 0 : idlePolls + 1;
      if (idlePolls == MAX_IDLE_POLLS) {
        throw new TimeoutException("no records from " + id);
      }
    }
    Optional<ConsumerRecord<byte[], byte[]>> first = Optional.ofNullable(fetched.peekFirst());
    if (first.isPresent() && first.get().offset() < from) {
      throw new AdminException("%s was truncated meanwhile: start again.".formatted(id));
    }
    return first.filter(record -> record.offset() < end);
  }

  @Override
  public void close() {
    consumer.close();
  }
}
