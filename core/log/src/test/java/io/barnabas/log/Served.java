package io.barnabas.log;

import io.barnabas.log.partition.OffsetAndTimestamp;
import io.barnabas.log.producer.ActiveProducer;
import io.barnabas.log.segment.EpochEnd;
import io.barnabas.log.segment.LeaderEpoch;
import io.barnabas.log.segment.LogSlice;
import io.barnabas.world.FileRegion;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;

/** The read results of a log. Checksums are not verified, because clients need not do that. */
final class Served {
  private Served() {}

  /** All results except records. */
  record Responses(
      long start,
      long end,
      long watermark,
      LeaderEpoch latestEpoch,
      List<EpochEnd> epochs,
      List<ActiveProducer> producers,
      List<Optional<OffsetAndTimestamp>> times,
      OffsetAndTimestamp greatest,
      long lastStableOffset,
      List<Long> committed) {

    /** The same but for these two. */
    Responses with(long otherWatermark, List<EpochEnd> otherEpochs) {
      return new Responses(
          start,
          end,
          otherWatermark,
          latestEpoch,
          otherEpochs,
          producers,
          times,
          greatest,
          lastStableOffset,
          committed);
    }
  }

  static Responses results(PartitionLog log, long fromMs, long stepMs, int steps)
      throws IOException {
    List<EpochEnd> epochs = new ArrayList<>();
    for (int epoch = 0; epoch < 6; epoch++) {
      epochs.add(log.endOffsetForEpoch(epoch));
    }
    List<Optional<OffsetAndTimestamp>> times = new ArrayList<>();
    for (int i = 0; i < steps; i++) {
      times.add(log.offsetForTimestamp(fromMs + i * stepMs));
    }
    List<ActiveProducer> producers = new ArrayList<>(log.producers());
    producers.sort(Comparator.comparingLong(ActiveProducer::producerId));
    LogView view = log.view();
    long stable = log.lastStableOffset(view.logEndOffset());
    return new Responses(
        view.logStartOffset(),
        view.logEndOffset(),
        log.recoveredHighWatermark(),
        log.latestEpoch(),
        epochs,
        producers,
        times,
        log.maxTimestamp(view.logEndOffset()),
        stable,
        new CommittedReader(log, 1 << 14).offsets(view.logStartOffset(), stable));
  }

  /** Adds the records from an offset on to a text, up to a limit. */
  static void read(PartitionLog log, long from, int mostBytes, boolean once, List<String> records)
      throws IOException {
    long end = log.view().logEndOffset();
    long next = from;
    while (next < end) {
      long before = next;
      try (LogSlice slice = log.read(next, end, mostBytes, true)) {
        for (FileRegion region : slice.regions()) {
          ByteBuffer bytes = ByteBuffer.allocate(region.length());
          region.file().read(bytes, region.position());
          for (RecordBatch batch : MemoryRecords.readableRecords(bytes.flip()).batches()) {
            for (Record record : batch) {
              if (record.offset() >= next) {
                records.add(text(batch, record));
              }
            }
            next = batch.lastOffset() + 1;
          }
        }
      }
      if (next == before) {
        throw new IllegalStateException("nothing was read at " + next + " below " + end);
      }
      if (once) {
        return;
      }
    }
  }

  private static String text(RecordBatch batch, Record record) {
    return "%s@%s of %s, producer %s:%s, sequence %s: %s=%s"
        .formatted(
            record.offset(),
            record.timestamp(),
            batch.partitionLeaderEpoch(),
            batch.producerId(),
            batch.producerEpoch(),
            record.sequence(),
            StandardCharsets.UTF_8.decode(record.key()),
            StandardCharsets.UTF_8.decode(record.value()));
  }
}
