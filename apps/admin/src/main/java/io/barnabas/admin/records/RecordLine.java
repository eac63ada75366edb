package io.barnabas.admin.records;

import io.barnabas.admin.schemas.Decoded;
import io.barnabas.reports.json.Json;
import java.util.Optional;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.record.TimestampType;

/**
 * A whole record as one line of an export, which {@code produce --format json} reads back. The
 * decoded key and value are included in addition to the raw bytes.
 */
public record RecordLine(
    String topic,
    int partition,
    long offset,
    long timestamp,
    TimestampType timestampType,
    @Json.Inline RecordContent content,
    @Json.OmitEmpty Optional<Json.Raw> keyJson,
    @Json.OmitEmpty Optional<String> keyProblem,
    @Json.OmitEmpty Optional<Json.Raw> valueJson,
    @Json.OmitEmpty Optional<String> valueProblem) {

  public static RecordLine of(
      ConsumerRecord<byte[], byte[]> record, Optional<Decoded> key, Optional<Decoded> value) {
    return new RecordLine(
        record.topic(),
        record.partition(),
        record.offset(),
        record.timestamp(),
        record.timestampType(),
        RecordContent.of(record.key(), record.value(), record.headers().toArray()),
        key.flatMap(Decoded::json).map(Json.Raw::new),
        key.flatMap(Decoded::problem),
        value.flatMap(Decoded::json).map(Json.Raw::new),
        value.flatMap(Decoded::problem));
  }
}
