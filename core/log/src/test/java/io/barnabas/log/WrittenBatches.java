package io.barnabas.log;

import io.barnabas.log.LogModel.Batch;
import io.barnabas.log.LogModel.Producer;
import io.barnabas.world.Randomness;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MemoryRecordsBuilder;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;

/** Random batches that follow from the earlier ones, and their bytes. */
final class WrittenBatches {
  private static final int PRODUCERS = 3;
  private static final int KEYS = 9;
  private static final int MOST_RECORDS = 3;
  private static final int SPREAD_MS = 3_000;
  private static final int CAPACITY_BYTES = 512;
  private static final ByteBuffer[] KEY_BYTES = new ByteBuffer[KEYS];

  static {
    for (int i = 0; i < KEYS; i++) {
      KEY_BYTES[i] = bytes("k" + i);
    }
  }

  private final LogModel model;
  private final Randomness random;
  private final int paddingBytes;
  private long values;

  /**
   * The batches of a log.
   *
   * @param paddingBytes the greatest length that is added to some values
   */
  WrittenBatches(LogModel model, Randomness random, int paddingBytes) {
    this.model = model;
    this.random = random;
    this.paddingBytes = paddingBytes;
  }

  private static ByteBuffer bytes(String text) {
    return ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8)).asReadOnlyBuffer();
  }

  private SimpleRecord record(long nowMs) {
    ByteBuffer value = null;
    if (random.nextInt(4) > 0) {
      values++;
      byte[] all = ("v" + values).getBytes(StandardCharsets.UTF_8);
      boolean isLong = paddingBytes > 0 && random.nextInt(4) == 0;
      value = ByteBuffer.wrap(isLong ? java.util.Arrays.copyOf(all, paddingBytes) : all);
    }
    return new SimpleRecord(
        nowMs - random.nextInt(SPREAD_MS), KEY_BYTES[random.nextInt(KEYS)], value);
  }

  private List<SimpleRecord> records(long nowMs) {
    List<SimpleRecord> records = new ArrayList<>();
    for (int i = random.nextInt(MOST_RECORDS); i >= 0; i--) {
      records.add(record(nowMs));
    }
    return records;
  }

  /** A batch that can come next. */
  Batch next(long baseOffset, int leaderEpoch, long nowMs) {
    long id = random.nextInt(2 * PRODUCERS) - (long) PRODUCERS;
    if (id < 0) {
      return Batch.plain(baseOffset, leaderEpoch, records(nowMs));
    }
    Producer producer = model.producers().getOrDefault(id, Producer.NEW);
    boolean isOpen = producer.transactionStart() >= 0;
    if (isOpen && random.nextInt(2) == 0) {
      return marker(baseOffset, leaderEpoch, id, producer, nowMs);
    }
    boolean isNew = !isOpen && random.nextInt(12) == 0;
    short epoch = (short) (producer.epoch() + (isNew ? 1 : 0));
    int sequence = isNew ? 0 : producer.lastSequence() + 1;
    boolean transactional = isOpen || random.nextInt(2) == 0;
    return new Batch(
        baseOffset,
        leaderEpoch,
        id,
        epoch,
        sequence,
        transactional,
        Optional.empty(),
        false,
        -1,
        records(nowMs));
  }

  private Batch marker(long baseOffset, int leaderEpoch, long id, Producer producer, long nowMs) {
    ControlRecordType type =
        random.nextInt(2) == 0 ? ControlRecordType.COMMIT : ControlRecordType.ABORT;
    int coordinatorEpoch = Math.max(0, producer.coordinatorEpoch()) + random.nextInt(2);
    // From transaction.version 2 on.
    short epoch = (short) (producer.epoch() + random.nextInt(2));
    return new Batch(
        baseOffset,
        leaderEpoch,
        id,
        epoch,
        -1,
        true,
        Optional.of(new EndTransactionMarker(type, coordinatorEpoch)),
        false,
        nowMs,
        List.of());
  }

  /**
   * The bytes of a batch as a producer or a leader sends them.
   *
   * @param ofLeader whether the batch has its offset already
   */
  ByteBuffer bytes(Batch batch, boolean ofLeader) {
    if (batch.marker().isPresent()) {
      return MemoryRecords.withEndTransactionMarker(
              ofLeader ? batch.baseOffset() : 0,
              batch.sinceMs(),
              batch.leaderEpoch(),
              batch.producerId(),
              batch.producerEpoch(),
              batch.marker().get())
          .buffer();
    }
    boolean stamped = ofLeader && batch.stamped();
    int room = CAPACITY_BYTES + batch.records().size() * (paddingBytes + CAPACITY_BYTES);
    MemoryRecordsBuilder builder =
        MemoryRecords.builder(
            ByteBuffer.allocate(room),
            RecordBatch.MAGIC_VALUE_V2,
            codec(),
            stamped ? TimestampType.LOG_APPEND_TIME : TimestampType.CREATE_TIME,
            ofLeader ? batch.baseOffset() : 0,
            stamped ? batch.records().getFirst().timestamp() : -1,
            batch.producerId(),
            batch.producerEpoch(),
            batch.baseSequence(),
            batch.transactional(),
            ofLeader ? batch.leaderEpoch() : -1);
    batch.records().forEach(builder::append);
    return builder.build().buffer();
  }

  private Compression codec() {
    CompressionType type =
        switch (random.nextInt(8)) {
          case 0 -> CompressionType.LZ4;
          case 1 -> CompressionType.GZIP;
          default -> CompressionType.NONE;
        };
    return Compression.of(type).build();
  }
}
