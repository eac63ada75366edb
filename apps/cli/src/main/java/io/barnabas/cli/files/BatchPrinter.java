package io.barnabas.cli.files;

import io.barnabas.admin.records.RecordContent;
import io.barnabas.admin.units.Amounts;
import io.barnabas.cli.text.Bytes;
import io.barnabas.cli.text.Output;
import io.barnabas.log.inspect.BatchHeader;
import io.barnabas.log.inspect.BatchReader;
import io.barnabas.log.inspect.InternalRecord;
import io.barnabas.reports.json.Json;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.Record;
import org.jspecify.annotations.Nullable;

/** Prints the batches of a file, each on a line, and the records in them on lines of their own. */
final class BatchPrinter {
  private static final int LINES_PER_FLUSH = 1_000;

  private final Path file;
  private final boolean withRecords;
  private final Output out;
  private long lines;
  private boolean isOutputClosed;

  BatchPrinter(Path file, boolean withRecords, Output out) {
    this.file = file;
    this.withRecords = withRecords;
    this.out = out;
  }

  /**
   * Returns whether standard output has been closed, such as by {@code head}, so that printing
   * should stop.
   */
  boolean isOutputClosed() {
    return isOutputClosed;
  }

  private void countLineAndCheckOutput() {
    lines++;
    isOutputClosed |= lines % LINES_PER_FLUSH == 0 && !out.flush();
  }

  void print(BatchReader reader, BatchHeader batch) throws IOException {
    if (out.isJson()) {
      out.json(json(batch));
    } else {
      out.line(text(batch));
    }
    countLineAndCheckOutput();
    if (withRecords) {
      reader.forEachRecord(
          batch,
          record -> {
            print(batch, record);
            return !isOutputClosed;
          });
    }
  }

  private static String text(BatchHeader batch) {
    StringBuilder text = new StringBuilder();
    text.append(
        "offsets %s to %s at byte %s: "
            .formatted(batch.baseOffset(), batch.lastOffset(), batch.position()));
    text.append(
        "%s, %s bytes, leader epoch %s, %s to %s"
            .formatted(
                Amounts.count(batch.count(), "record"),
                batch.sizeBytes(),
                batch.leaderEpoch(),
                Amounts.time(batch.baseTimestampMs()),
                Amounts.time(batch.maxTimestampMs())));
    text.append(batch.isLogAppendTime() ? " (log append time), " : ", ");
    text.append(batch.compression().name);
    if (batch.producerId() >= 0) {
      text.append(", producer %s epoch %s".formatted(batch.producerId(), batch.producerEpoch()));
    }
    if (batch.baseSequence() >= 0) {
      text.append(" sequence %s to %s".formatted(batch.baseSequence(), batch.lastSequence()));
    }
    text.append(batch.isTransactional() ? ", transactional" : "");
    text.append(batch.isControl() ? ", control" : "");
    batch
        .deleteHorizonMs()
        .ifPresent(ms -> text.append(", delete horizon ").append(Amounts.time(ms)));
    return text.toString();
  }

  private record BatchLine(
      Path file,
      String type,
      long position,
      long size,
      long baseOffset,
      long lastOffset,
      long records,
      long leaderEpoch,
      long crc,
      String compression,
      TimestampType timestampType,
      long baseTimestamp,
      long maxTimestamp,
      long producerId,
      int producerEpoch,
      long baseSequence,
      long lastSequence,
      boolean isTransactional,
      boolean isControl,
      @Json.OmitEmpty OptionalLong deleteHorizon) {}

  private BatchLine json(BatchHeader it) {
    return new BatchLine(
        file,
        "batch",
        it.position(),
        it.sizeBytes(),
        it.baseOffset(),
        it.lastOffset(),
        it.count(),
        it.leaderEpoch(),
        it.crc(),
        it.compression().name,
        it.isLogAppendTime() ? TimestampType.LOG_APPEND_TIME : TimestampType.CREATE_TIME,
        it.baseTimestampMs(),
        it.maxTimestampMs(),
        it.producerId(),
        it.producerEpoch(),
        it.baseSequence(),
        it.lastSequence(),
        it.isTransactional(),
        it.isControl(),
        it.deleteHorizonMs());
  }

  private void print(BatchHeader batch, Record record) {
    if (out.isJson()) {
      out.json(json(batch, record));
    } else {
      String content =
          batch.isControl()
              ? marker(record)
              : InternalRecord.of(file, record)
                  .map(InternalRecords::text)
                  .orElseGet(() -> content(record));
      out.line("  %s %s %s".formatted(record.offset(), Amounts.time(record.timestamp()), content));
    }
    countLineAndCheckOutput();
  }

  private static String content(Record record) {
    StringBuilder text = new StringBuilder();
    text.append("key ").append(Bytes.quoted(bytes(record.key())));
    text.append(" value ").append(Bytes.quoted(bytes(record.value())));
    String separator = " headers ";
    for (Header header : record.headers()) {
      text.append(separator).append(header.key()).append('=').append(Bytes.quoted(header.value()));
      separator = ", ";
    }
    return text.toString();
  }

  private static String marker(Record record) {
    ControlRecordType type = ControlRecordType.parse(record.key());
    return endsTransaction(type)
        ? "%s by the coordinator of epoch %s"
            .formatted(type, EndTransactionMarker.deserialize(record).coordinatorEpoch())
        : type + " " + content(record);
  }

  private static boolean endsTransaction(ControlRecordType type) {
    return type == ControlRecordType.COMMIT || type == ControlRecordType.ABORT;
  }

  private record RecordLine(
      Path file,
      String type,
      long offset,
      long timestamp,
      @Json.OmitEmpty OptionalInt sequence,
      @Json.OmitEmpty Optional<ControlRecordType> control,
      @Json.OmitEmpty Optional<Integer> coordinatorEpoch,
      @Json.Inline RecordContent content,
      @Json.OmitEmpty Optional<InternalRecords.Decoded> decoded) {}

  private RecordLine json(BatchHeader batch, Record record) {
    Optional<ControlRecordType> control =
        batch.isControl() ? Optional.of(ControlRecordType.parse(record.key())) : Optional.empty();
    return new RecordLine(
        file,
        "record",
        record.offset(),
        record.timestamp(),
        record.sequence() < 0 ? OptionalInt.empty() : OptionalInt.of(record.sequence()),
        control,
        control
            .filter(BatchPrinter::endsTransaction)
            .map(_ -> EndTransactionMarker.deserialize(record).coordinatorEpoch()),
        contentOf(record),
        InternalRecord.of(file, record).map(InternalRecords::json));
  }

  static RecordContent contentOf(Record record) {
    return RecordContent.of(bytes(record.key()), bytes(record.value()), record.headers());
  }

  private static byte @Nullable [] bytes(@Nullable ByteBuffer buffer) {
    if (buffer == null) {
      return null;
    }
    byte[] bytes = new byte[buffer.remaining()];
    buffer.duplicate().get(bytes);
    return bytes;
  }
}
