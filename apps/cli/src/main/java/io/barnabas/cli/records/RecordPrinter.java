package io.barnabas.cli.records;

import io.barnabas.admin.records.ReadableRecord;
import io.barnabas.admin.records.RecordDecoder;
import io.barnabas.admin.records.RecordLine;
import io.barnabas.admin.schemas.Decoded;
import io.barnabas.admin.units.Amounts;
import io.barnabas.cli.text.Output;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.function.Predicate;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/**
 * Prints records. For people, it prints the wanted parts and the value, as its JSON or its
 * unchanged bytes, separated by tabs. For programs, it prints one JSON object in each line.
 *
 * @param withPlace whether to print partition and offset
 */
record RecordPrinter(
    boolean withPlace,
    boolean withTimestamp,
    boolean withHeaders,
    boolean withKey,
    RecordDecoder decoder,
    DecodeWarnings warnings,
    Output out) {
  private static final byte[] TAB = {'\t'};
  private static final byte[] NEW_LINE = {'\n'};
  private static final byte[] NULL = "null".getBytes(StandardCharsets.UTF_8);

  /** Prints a record if it is wanted, and says whether it was. */
  boolean printIf(ConsumerRecord<byte[], byte[]> record, Predicate<ReadableRecord> wanted) {
    ReadableRecord readable = decoder.read(record);
    boolean isWanted = wanted.test(readable);
    if (isWanted) {
      print(readable);
    }
    warnings.note(readable);
    return isWanted;
  }

  private void print(ReadableRecord readable) {
    ConsumerRecord<byte[], byte[]> record = readable.raw();
    if (out.isJson()) {
      out.json(RecordLine.of(record, readable.key(), readable.value()));
      return;
    }
    if (withPlace) {
      text(record.partition() + "\t" + record.offset());
    }
    if (withTimestamp) {
      text(Amounts.time(record.timestamp()));
    }
    if (withHeaders) {
      text(headers(record));
    }
    if (withKey) {
      field(readable.key(), record.key());
      out.bytes(TAB);
    }
    field(readable.value(), record.value());
    out.bytes(NEW_LINE);
  }

  private void text(String text) {
    out.bytes(text.getBytes(StandardCharsets.UTF_8));
    out.bytes(TAB);
  }

  private void field(Optional<Decoded> decoded, byte @Nullable [] bytes) {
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
