package io.barnabas.admin.records;

import io.barnabas.reports.json.Json;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.record.TimestampType;

/** A whole record as one line of an export, which {@code produce --format json} reads back. */
public record RecordLine(
    String topic,
    int partition,
    long offset,
    long timestamp,
    TimestampType timestampType,
    @Json.Inline RecordContent content) {
  public static RecordLine of(ConsumerRecord<byte[], byte[]> record) {
    return new RecordLine(
        record.topic(),
        record.partition(),
        record.offset(),
        record.timestamp(),
        record.timestampType(),
        RecordContent.of(record.key(), record.value(), record.headers().toArray()));
  }
}
