package io.barnabas.admin.records;

import io.barnabas.admin.schemas.Decoded;
import io.barnabas.reports.json.Json;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.record.TimestampType;
import org.jspecify.annotations.Nullable;

/**
 * A record for display. A null key or value is absent, and an empty one has no bytes.
 *
 * @param omittedHeaders how many headers were too large or too many to show
 */
public record ShownRecord(
    int partition,
    long offset,
    long timestamp,
    TimestampType timestampType,
    Optional<ShownBytes> key,
    Optional<ShownBytes> value,
    List<ShownHeader> headers,
    int omittedHeaders) {
  private static final int MAX_CHARACTER_BYTES = 4;

  public record ShownHeader(String name, Optional<ShownBytes> value) {}

  /**
   * Bytes as text if they are UTF-8, and otherwise in base 64.
   *
   * @param bytes the size in the log
   * @param isTruncated whether only the start is here
   * @param decoded empty unless the search asks for a format that applies to these bytes
   */
  public record ShownBytes(
      Optional<String> text,
      Optional<String> base64,
      int bytes,
      boolean isTruncated,
      @Json.OmitEmpty Optional<Decoded> decoded) {}

  static ShownRecord of(ScannedRecord scanned) {
    ConsumerRecord<byte[], byte[]> record = scanned.kept();
    return new ShownRecord(
        record.partition(),
        record.offset(),
        record.timestamp(),
        record.timestampType(),
        toShownBytes(record.key(), record.serializedKeySize(), scanned.key()),
        toShownBytes(record.value(), record.serializedValueSize(), scanned.value()),
        Arrays.stream(record.headers().toArray())
            .map(it ->
                new ShownHeader(
                    it.key(),
                    toShownBytes(it.value(), ScannedRecord.length(it.value()), Optional.empty())))
            .toList(),
        scanned.omittedHeaders());
  }

  private static Optional<ShownBytes> toShownBytes(
      byte @Nullable [] start, int size, Optional<Decoded> decoded) {
    if (start == null) {
      return Optional.empty();
    }
    boolean isTruncated = start.length < size;
    Optional<String> text = RecordContent.text(start);
    // Truncation may have split the last character.
    int maxSplitBytes = isTruncated ? Math.min(MAX_CHARACTER_BYTES, start.length) - 1 : 0;
    for (int split = 1; text.isEmpty() && split <= maxSplitBytes; split++) {
      text = RecordContent.text(Arrays.copyOf(start, start.length - split));
    }
    Optional<String> base64 =
        text.isEmpty() ? Optional.of(Base64.getEncoder().encodeToString(start)) : Optional.empty();
    return Optional.of(new ShownBytes(text, base64, size, isTruncated, decoded));
  }
}
