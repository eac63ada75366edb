package io.barnabas.admin.records;

import io.barnabas.admin.schemas.Decoded;
import java.util.Arrays;
import java.util.Optional;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.jspecify.annotations.Nullable;

/**
 * A record that may have been too large to keep whole.
 *
 * @param kept the start of the key and of the value, with their true serialized sizes, and the
 *     headers that fitted
 * @param key as it was decoded before any truncation
 */
record ScannedRecord(
    ConsumerRecord<byte[], byte[]> kept,
    int omittedHeaders,
    Optional<Decoded> key,
    Optional<Decoded> value) {
  /**
   * The estimated heap overhead of the objects for one record or header, without their contents.
   */
  static final int OVERHEAD_BYTES = 128;

  ScannedRecord(ConsumerRecord<byte[], byte[]> kept, int omittedHeaders) {
    this(kept, omittedHeaders, Optional.empty(), Optional.empty());
  }

  boolean isWhole() {
    return omittedHeaders == 0
        && length(kept.key()) >= kept.serializedKeySize()
        && length(kept.value()) >= kept.serializedValueSize();
  }

  long heapBytes() {
    long bytes =
        (long) OVERHEAD_BYTES
            + length(kept.key())
            + length(kept.value())
            + length(key)
            + length(value);
    for (Header header : kept.headers()) {
      bytes += heapBytes(header);
    }
    return bytes;
  }

  /**
   * Returns a copy with at most this many bytes each of the key, of the value, and of all headers
   * together.
   */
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
            truncateBytes(kept.key(), maxBytes),
            truncateBytes(kept.value(), maxBytes),
            headers,
            kept.leaderEpoch()),
        omitted,
        key.map(it -> it.truncatedTo(maxBytes)),
        value.map(it -> it.truncatedTo(maxBytes)));
  }

  private static byte @Nullable [] truncateBytes(byte @Nullable [] bytes, int maxBytes) {
    return bytes == null || bytes.length <= maxBytes ? bytes : Arrays.copyOf(bytes, maxBytes);
  }

  private static long heapBytes(Header header) {
    return (long) OVERHEAD_BYTES + header.key().length() + length(header.value());
  }

  private static int length(Optional<Decoded> decoded) {
    return decoded.flatMap(it -> it.json().or(it::problem)).map(String::length).orElse(0);
  }

  static int length(byte @Nullable [] bytes) {
    return bytes == null ? 0 : bytes.length;
  }
}
