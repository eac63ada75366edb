package io.barnabas.cli.records;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.records.ReadableRecord;
import io.barnabas.admin.records.RecordDecoder;
import io.barnabas.admin.records.RecordLine;
import io.barnabas.admin.schemas.Decoded;
import io.barnabas.admin.units.Amounts;
import io.barnabas.cli.text.Output;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/**
 * Prints consumed records, either as tab-separated fields or as one JSON object per line. In the
 * text form, keys and values appear as decoded JSON or as their unchanged bytes.
 *
 * @param withPlace whether to print partition and offset
 * @param isConsumed whether a group commits the printed records, and so will not get them again
 */
record RecordPrinter(
    boolean withPlace,
    boolean withTimestamp,
    boolean withHeaders,
    boolean withKey,
    RecordDecoder decoder,
    DecodeWarnings warnings,
    boolean isConsumed,
    Output out) {
  private static final byte[] TAB = {'\t'};
  private static final byte[] NEW_LINE = {'\n'};
  private static final byte[] NULL = "null".getBytes(StandardCharsets.UTF_8);

  /** Decodes a record and prints it if it matches the predicate. Returns whether it was printed. */
  boolean printIf(ConsumerRecord<byte[], byte[]> record, Predicate<ReadableRecord> wanted) {
    ReadableRecord readable = decoder.read(record);
    if (isConsumed) {
      requireSchemas(readable);
    }
    boolean isWanted = wanted.test(readable);
    if (isWanted) {
      print(readable);
    }
    warnings.warnIfUndecoded(readable);
    return isWanted;
  }

  private void requireSchemas(ReadableRecord record) {
    boolean hasFailed =
        Stream.of(record.key(), record.value())
            .anyMatch(part -> part.flatMap(Decoded::problem).isPresent());
    if (hasFailed && decoder.outage().isPresent()) {
      throw new AdminException(
          "Offset %s of partition %s cannot be decoded now, so the group does not consume it. %s"
              .formatted(record.raw().offset(), record.raw().partition(), decoder.outage().get()));
    }
  }

  private void print(ReadableRecord readable) {
    ConsumerRecord<byte[], byte[]> record = readable.raw();
    if (out.isJson()) {
      out.json(RecordLine.of(record, readable.key(), readable.value()));
      return;
    }
    if (withPlace) {
      printTextColumn(record.partition() + "\t" + record.offset());
    }
    if (withTimestamp) {
      printTextColumn(Amounts.time(record.timestamp()));
    }
    if (withHeaders) {
      printTextColumn(headers(record));
    }
    if (withKey) {
      printKeyOrValue(readable.key(), record.key());
      out.bytes(TAB);
    }
    printKeyOrValue(readable.value(), record.value());
    out.bytes(NEW_LINE);
  }

  private void printTextColumn(String text) {
    out.bytes(text.getBytes(StandardCharsets.UTF_8));
    out.bytes(TAB);
  }

  private void printKeyOrValue(Optional<Decoded> decoded, byte @Nullable [] bytes) {
    out.bytes(
        decoded
            .flatMap(Decoded::text)
            .map(it -> it.getBytes(StandardCharsets.UTF_8))
            .orElse(bytes == null ? NULL : bytes));
  }

  private static String headers(ConsumerRecord<byte[], byte[]> record) {
    StringBuilder text = new StringBuilder();
    for (Header header : record.headers()) {
      byte @Nullable [] value = header.value();
      text.append(text.isEmpty() ? "" : ",").append(header.key()).append('=');
      text.append(value == null ? "null" : new String(value, StandardCharsets.UTF_8));
    }
    return text.isEmpty() ? "-" : text.toString();
  }
}
