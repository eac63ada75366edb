package io.barnabas.admin.records;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.client.NodeClient;
import io.barnabas.admin.topics.LedPartitions;
import io.barnabas.admin.topics.Topics;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;

/**
 * Looks up records by offset with bounded memory, so that it can run inside a node. Unlike a
 * consumer, it refuses a record that is too large. Lookups of ascending offsets share their
 * fetches. Not thread-safe.
 */
public final class BoundedLookup implements RecordLookup {
  private static final int FETCH_BYTES = 64 << 10;

  private final Admin admin;
  private final NodeClient client;
  private final IsolationLevel isolation;
  private final int maxRecordBytes;
  private final Map<String, TopicFetcher> fetchers = new HashMap<>();

  /** The records of one partition, from {@link #fromOffset} to {@link #nextOffset}. */
  private final Deque<ScannedRecord> fetched = new ArrayDeque<>();

  private Optional<TopicPartition> partition = Optional.empty();
  private long fromOffset;
  private long nextOffset;

  /**
   * Creates a lookup. The caller remains responsible for closing both clients.
   *
   * @param client its limit on responses decides how large a batch may be
   */
  public BoundedLookup(
      Admin admin, NodeClient client, IsolationLevel isolation, int maxRecordBytes) {
    this.admin = admin;
    this.client = client;
    this.isolation = isolation;
    this.maxRecordBytes = maxRecordBytes;
  }

  @Override
  public long endOffset(TopicPartition id) {
    Long end = LedPartitions.find(admin, Set.of(id)).endOffsets(isolation).get(id);
    if (end == null) {
      throw new AdminException("%s is deleted, or has no leader.".formatted(id));
    }
    return end;
  }

  @Override
  public Optional<ConsumerRecord<byte[], byte[]>> firstRecordInRange(
      TopicPartition id, long from, long end) {
    if (!partition.equals(Optional.of(id)) || from < fromOffset || from > nextOffset) {
      partition = Optional.of(id);
      nextOffset = from;
      fetched.clear();
    }
    fromOffset = from;
    while (!fetched.isEmpty() && fetched.getFirst().kept().offset() < from) {
      fetched.removeFirst();
    }
    while (fetched.isEmpty() && nextOffset < end) {
      fetch(id, end);
    }
    Optional<ScannedRecord> first =
        Optional.ofNullable(fetched.peekFirst()).filter(it -> it.kept().offset() < end);
    if (first.isPresent() && !first.get().isWhole()) {
      throw tooLarge(id, first.get().kept().offset());
    }
    return first.map(ScannedRecord::kept);
  }

  /**
   * Fetches the next records into the buffer. It stops at a batch that is too large to read, so
   * that no record is skipped unnoticed.
   */
  private void fetch(TopicPartition id, long end) {
    TopicFetcher fetcher =
        fetchers.computeIfAbsent(
            id.topic(),
            topic -> new TopicFetcher(admin, client, Topics.describe(admin, topic), isolation));
    ScanBudget endless = new ScanBudget(Long.MAX_VALUE, Long.MAX_VALUE);
    RangeReader reader =
        new RangeReader(
            new RangeReader.Context(
                fetcher, RecordFilter.ALL, RecordDecoder.NONE, endless, maxRecordBytes),
            id,
            nextOffset,
            end);
    AtomicLong heapBytes = new AtomicLong();
    Optional<String> unavailable =
        reader.read(
            FETCH_BYTES,
            match ->
                match.before().tooLarge() == 0
                    && fetched.add(match.record())
                    && heapBytes.addAndGet(match.record().heapBytes()) < FETCH_BYTES);
    if (unavailable.isPresent()) {
      throw new AdminException("%s cannot be read now: %s.".formatted(id, unavailable.get()));
    }
    if (fetched.isEmpty() && reader.scanned().tooLarge() > 0) {
      throw tooLarge(id, nextOffset);
    }
    nextOffset = fetched.isEmpty() ? reader.next() : fetched.getLast().kept().offset() + 1;
  }

  private static AdminException tooLarge(TopicPartition id, long offset) {
    return new AdminException(
        "Offset %s of %s is too large for a node's heap. The command line has no such limit."
            .formatted(offset, id));
  }
}
