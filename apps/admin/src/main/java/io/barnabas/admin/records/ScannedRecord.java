package io.barnabas.admin.records;

import java.util.Arrays;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.jspecify.annotations.Nullable;

/**
 * A record that may have been too large to keep whole.
 *
 * @param kept the start of the key and of the value, with their true serialized sizes, and the
 *     headers that fitted
 */
record ScannedRecord(ConsumerRecord<byte[], byte[]> kept, int omittedHeaders) {
  /** The objects of a record or a header, without their bytes. */
  static final int OVERHEAD_BYTES = 128;

  boolean isWhole() {
    return omittedHeaders == 0
        && length(kept.key()) >= kept.serializedKeySize()
        && length(kept.value()) >= kept.serializedValueSize();
  }

  long heapBytes() {
    long bytes = (long) OVERHEAD_BYTES + length(kept.key()) + length(kept.value());
    for (Header header : kept.headers()) {
      bytes += heapBytes(header);
    }
    return bytes;
  }

  /** With at most this many bytes of the key, of the value, and of all headers. */
  ScannedRecord truncatedTo(int maxBytes) {
    RecordHeaders headers = new RecordHeaders();
    int omitted = omittedHeaders;
    long freeBytes = maxBytes;
    for (Header header : kept.headers()) {
      if (heapBytes(header) <= freeBytes) {
        freeBytes -= heapBytes(header);
        headers.add(header);
      } else {
        omitted++;
      }
    }
    return new ScannedRecord(
        new ConsumerRecord<>(
            kept.topic(),
            kept.partition(),
            kept.offset(),
            kept.timestamp(),
            kept.timestampType(),
            kept.serializedKeySize(),
            kept.serializedValueSize(),
            start(kept.key(), maxBytes),
            start(kept.value(), maxBytes),
            headers,
            kept.leaderEpoch()),
        omitted);
  }

  private static byte @Nullable [] start(byte @Nullable [] bytes, int maxBytes) {
    return bytes == null || bytes.length <= maxBytes ? bytes : Arrays.copyOf(bytes, maxBytes);
  }

  private static long heapBytes(Header header) {
    return (long) OVERHEAD_BYTES + header.key().length() + length(header.value());
  }

  static int length(byte @Nullable [] bytes) {
    return bytes == null ? 0 : bytes.length;
  }
}
