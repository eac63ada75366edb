package io.barnabas.admin.records;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.barnabas.log.batch.Decompression;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.internals.ByteUtils;
import org.jspecify.annotations.Nullable;

/** Decodes the records of one batch in turn, and keeps a bounded part of each. Not thread-safe. */
final class BatchDecoder implements Closeable {
  private final TopicPartition partition;
  private final DefaultRecordBatch batch;
  private final InputStream in;
  private final int maxRecordBytes;
  private int recordsLeft;
  private int recordBytes;

  /**
   * Creates a decoder that is positioned before the batch's first record.
   *
   * @param bytes the whole batch
   * @param maxRecordBytes how much of the key and the value together is kept; the headers get half
   *     as much
   */
  BatchDecoder(
      TopicPartition partition, DefaultRecordBatch batch, ByteBuffer bytes, int maxRecordBytes) {
    this.partition = partition;
    this.batch = batch;
    this.maxRecordBytes = maxRecordBytes;
    in = Decompression.stream(batch.compressionType(), records(bytes));
    recordsLeft = batch.countOrNull();
  }

  /** Returns whether the batch can be decompressed with blocks of at most {@code maxBytes}. */
  static boolean canDecompressWithin(RecordBatch batch, ByteBuffer bytes, int maxBytes) {
    return Decompression.largestBlockBytes(batch.compressionType(), records(bytes)) <= maxBytes;
  }

  private static ByteBuffer records(ByteBuffer batch) {
    return batch.slice().position(DefaultRecordBatch.RECORD_BATCH_OVERHEAD).slice();
  }

  boolean hasNext() {
    return recordsLeft > 0;
  }

  /** The decompressed size of the last record. */
  int recordBytes() {
    return recordBytes;
  }

  ScannedRecord next() throws IOException {
    recordsLeft--;
    recordBytes = ByteUtils.readVarint(in);
    if (in.read() < 0) {
      throw new EOFException("the batch ends before a record's attributes");
    }
    long createTime = batch.baseTimestamp() + ByteUtils.readVarlong(in);
    long offset = batch.baseOffset() + ByteUtils.readVarint(in);
    int keyBytes = ByteUtils.readVarint(in);
    byte[] key = read(keyBytes, maxRecordBytes);
    int valueBytes = ByteUtils.readVarint(in);
    byte[] value = read(valueBytes, maxRecordBytes - ScannedRecord.length(key));
    RecordHeaders headers = new RecordHeaders();
    int omitted = readHeaders(headers);
    TimestampType type = batch.timestampType();
    return new ScannedRecord(
        new ConsumerRecord<>(
            partition.topic(),
            partition.partition(),
            offset,
            type == TimestampType.LOG_APPEND_TIME ? batch.maxTimestamp() : createTime,
            type,
            keyBytes,
            valueBytes,
            key,
            value,
            headers,
            Optional.empty()),
        omitted);
  }

  /** Adds the headers that fit whole, and returns the number of the others. */
  private int readHeaders(RecordHeaders headers) throws IOException {
    int omitted = 0;
    int freeBytes = maxRecordBytes / 2;
    for (int left = ByteUtils.readVarint(in); left > 0; left--) {
      int nameBytes = ByteUtils.readVarint(in);
      byte[] name = read(nameBytes, nameBytes <= freeBytes ? nameBytes : 0);
      int valueBytes = ByteUtils.readVarint(in);
      long bytes = (long) ScannedRecord.OVERHEAD_BYTES + nameBytes + Math.max(0, valueBytes);
      byte[] value = read(valueBytes, bytes <= freeBytes ? valueBytes : 0);
      if (name != null && bytes <= freeBytes) {
        freeBytes -= (int) bytes;
        headers.add(new String(name, UTF_8), value);
      } else {
        omitted++;
      }
    }
    return omitted;
  }

  /**
   * Consumes a field of this length from the stream, and returns at most its first {@code maxBytes}
   * bytes; null for a negative length.
   */
  private byte @Nullable [] read(int length, int maxBytes) throws IOException {
    if (length < 0) {
      return null;
    }
    byte[] start = new byte[Math.min(length, maxBytes)];
    if (in.readNBytes(start, 0, start.length) < start.length) {
      throw new EOFException("the batch ends in a record");
    }
    in.skipNBytes(length - start.length);
    return start;
  }

  @Override
  public void close() throws IOException {
    in.close();
  }
}
