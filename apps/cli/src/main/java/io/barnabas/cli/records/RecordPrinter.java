package io.barnabas.cli.records;

import io.barnabas.admin.records.RecordLine;
import io.barnabas.admin.units.Amounts;
import io.barnabas.cli.text.Output;
import java.nio.charset.StandardCharsets;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/**
 * Prints records. For people, it prints the wanted parts and the unchanged bytes of the value,
 * separated by tabs. For programs, it prints one JSON object in each line.
 *
 * @param withPlace whether to print partition and offset
 */
record RecordPrinter(
    boolean withPlace, boolean withTimestamp, boolean withHeaders, boolean withKey, Output out) {
  private static final byte[] TAB = {'\t'};
  private static final byte[] NEW_LINE = {'\n'};
  private static final byte[] NULL = "null".getBytes(StandardCharsets.UTF_8);

  void print(ConsumerRecord<byte[], byte[]> record) {
    if (out.isJson()) {
      out.json(RecordLine.of(record));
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
      bytes(record.key());
      out.bytes(TAB);
    }
    bytes(record.value());
    out.bytes(NEW_LINE);
  }

  private void text(String text) {
    out.bytes(text.getBytes(StandardCharsets.UTF_8));
    out.bytes(TAB);
  }

  private void bytes(byte @Nullable [] bytes) {
    out.bytes(bytes == null ? NULL : bytes);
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
