package io.barnabas.admin.records;

import io.barnabas.admin.AdminException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.FetchResponseData.AbortedTransaction;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;

/** Reads a range of one partition forward, and accounts for every offset. Not thread-safe. */
final class RangeReader {
  /**
   * The number of schema lookups per page whose waiting time does not count against the scan's time
   * budget. Each page looks its schemas up again, so a slow registry would otherwise keep the scan
   * from advancing.
   */
  private static final int MAX_UNTIMED_LOOKUPS = 10;

  /**
   * The fetcher, filter, decoder and limits that the readers of all partitions share for one page.
   */
  record Context(
      TopicFetcher fetcher,
      RecordFilter filter,
      RecordDecoder decoder,
      ScanBudget budget,
      int maxRecordBytes) {}

  /** A record that matches the filter, with the reader's scan counts before and after it. */
  record Match(ScannedRecord record, Scanned before, Scanned after) {
    long offset() {
      return record.kept().offset();
    }
  }

  private final Context context;
  private final TopicPartition partition;
  private final long from;
  private final long to;
  private long next;
  private long records;
  private long bytes;
  private long markers;
  private long aborted;
  private long deleted;
  private long tooLarge;
  private long partlySearched;
  private long undecoded;

  RangeReader(Context context, TopicPartition partition, long from, long to) {
    this.context = context;
    this.partition = partition;
    this.from = from;
    this.to = to;
    next = from;
  }

  /** The first offset that is not read yet. */
  long next() {
    return next;
  }

  boolean isDone() {
    return next >= to;
  }

  Scanned scanned() {
    return new Scanned(
        next - from,
        records,
        bytes,
        markers,
        aborted,
        deleted,
        tooLarge,
        partlySearched,
        undecoded);
  }

  /**
   * Sends one fetch, and advances by at least one offset unless the partition is unavailable.
   *
   * @param matches receives each matching record, and returns whether to continue
   * @return why the partition is unavailable; empty if it is available
   */
  Optional<String> read(int fetchBytes, Predicate<Match> matches) {
    switch (context.fetcher().fetch(partition, next, fetchBytes)) {
      case TopicFetcher.Batches batches -> readBatches(batches, matches);
      case TopicFetcher.Deleted(long nextOffset) -> deleted += skipTo(nextOffset);
      // The batch's last offset is in the response, which was not read.
      case TopicFetcher.TooLarge() -> tooLarge += skipTo(next + 1);
      case TopicFetcher.Unavailable(String reason) -> {
        context.budget().excludeTimeSinceLastCheck();
        return Optional.of(reason);
      }
    }
    context.budget().checkTime();
    return Optional.empty();
  }

  /**
   * Advances the reader to an offset, at most to the end of its range, and returns the number of
   * offsets skipped.
   */
  private long skipTo(long offset) {
    long before = next;
    next = Math.clamp(offset, next, to);
    return next - before;
  }

  private void readBatches(TopicFetcher.Batches fetched, Predicate<Match> matches) {
    PriorityQueue<AbortedTransaction> later =
        new PriorityQueue<>(Comparator.comparingLong(AbortedTransaction::firstOffset));
    later.addAll(fetched.aborted());
    Set<Long> abortedProducers = new HashSet<>();
    int position = fetched.bytes().position();
    for (RecordBatch batch : MemoryRecords.readableRecords(fetched.bytes()).batches()) {
      ByteBuffer batchBytes = fetched.bytes().slice(position, batch.sizeInBytes());
      position += batch.sizeInBytes();
      while (!later.isEmpty() && later.element().firstOffset() <= batch.lastOffset()) {
        abortedProducers.add(later.remove().producerId());
      }
      skipTo(batch.baseOffset());
      if (isDone()) {
        return;
      }
      if (batch.isControlBatch()) {
        abortedProducers.remove(batch.producerId());
        markers += skip(batch);
      } else if (batch.isTransactional() && abortedProducers.contains(batch.producerId())) {
        aborted += skip(batch);
      } else if (!BatchDecoder.canDecompressWithin(batch, batchBytes, context.maxRecordBytes())) {
        tooLarge += skip(batch);
      } else if (!readRecords(batch, batchBytes, matches)) {
        return;
      }
    }
  }

  private long skip(RecordBatch batch) {
    context.budget().spend(batch.sizeInBytes());
    return skipTo(batch.nextOffset());
  }

  /**
   * Decodes a batch and passes on its matching records. Returns whether to continue with the next
   * batch.
   */
  private boolean readRecords(RecordBatch batch, ByteBuffer batchBytes, Predicate<Match> matches) {
    try (BatchDecoder decoder = decoder(batch, batchBytes)) {
      while (decoder.hasNext()) {
        ScannedRecord record = decoder.next();
        context.budget().spend(decoder.recordBytes());
        if (record.kept().offset() >= next) {
          skipTo(record.kept().offset());
          if (isDone()
              || !offerIfMatching(record, decoder.recordBytes(), matches)
              || context.budget().isOverdue()) {
            return false;
          }
        }
      }
    } catch (IOException e) {
      throw corruptBatchException(batch, e);
    }
    skipTo(batch.nextOffset());
    return true;
  }

  private BatchDecoder decoder(RecordBatch batch, ByteBuffer batchBytes) {
    try {
      batch.ensureValid();
      return new BatchDecoder(
          partition, (DefaultRecordBatch) batch, batchBytes, context.maxRecordBytes());
    } catch (KafkaException e) {
      throw corruptBatchException(batch, e);
    }
  }

  private AdminException corruptBatchException(RecordBatch batch, Exception cause) {
    return new AdminException(
        "The batch at offset %s of %s is corrupt: check its files with 'barnabas log verify'."
            .formatted(batch.baseOffset(), partition),
        cause);
  }

  private boolean offerIfMatching(ScannedRecord record, int recordBytes, Predicate<Match> matches) {
    long lookups = context.decoder().lookups();
    ReadableRecord readable = context.decoder().read(record.kept());
    Optional<ScannedRecord> match =
        context.filter().matches(readable)
            ? Optional.of(
                new ScannedRecord(
                    record.kept(), record.omittedHeaders(), readable.key(), readable.value()))
            : Optional.empty();
    if (readable.wasDecoded()
        && context.decoder().lookups() > lookups
        && lookups < MAX_UNTIMED_LOOKUPS) {
      context.budget().excludeTimeSinceLastCheck();
    } else if (readable.wasDecoded()) {
      // A few bytes can take long to decode.
      context.budget().checkTime();
    }
    if (match.isEmpty()) {
      partlySearched += record.isWhole() ? 0 : 1;
      undecoded += record.isWhole() && readable.problem().isPresent() ? 1 : 0;
      countRecord(recordBytes);
      return true;
    }
    Scanned before = scanned();
    countRecord(recordBytes);
    return matches.test(new Match(match.get(), before, scanned()));
  }

  private void countRecord(int recordBytes) {
    next++;
    records++;
    bytes += recordBytes;
  }
}
