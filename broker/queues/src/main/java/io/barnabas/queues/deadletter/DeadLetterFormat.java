package io.barnabas.queues.deadletter;

import io.barnabas.log.batch.BatchFormat;
import io.barnabas.queues.state.DeadLetterCause;
import io.barnabas.queues.state.StateRange;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;

/**
 * Builds the dead letters of one share partition. A record's own headers come first, then Kafka's,
 * then {@code cause}, {@code topic.id}, {@code transaction} and perhaps {@code omitted}. Those of
 * an earlier dead letter are replaced, so a record that is sent back and fails again does not grow.
 */
record DeadLetterFormat(String group, TopicIdPartition source, int maxBatchBytes) {
  private static final String PREFIX = "__dlq.errors.";

  /**
   * Builds the dead letter for a source record. If it would exceed the batch size limit, the key
   * and value are omitted, and then also the record's headers.
   */
  SimpleRecord deadLetter(
      long offset, StateRange range, SourceTransaction transaction, RecordCopy record) {
    SimpleRecord letter = build(offset, range, transaction, record);
    if (!fits(letter)) {
      letter = build(offset, range, transaction, RecordCopy.onlyHeaders(record.headers()));
    }
    return fits(letter)
        ? letter
        : build(offset, range, transaction, RecordCopy.omitted(RecordCopy.Omission.TOO_LARGE));
  }

  private boolean fits(SimpleRecord letter) {
    return BatchFormat.HEADER_BYTES + DeadLetterBatches.sizeBytes(0, letter) <= maxBatchBytes;
  }

  private SimpleRecord build(
      long offset, StateRange range, SourceTransaction transaction, RecordCopy record) {
    List<Header> headers = new ArrayList<>(record.headers());
    headers.removeIf(header -> header.key().startsWith(PREFIX));
    headers.add(header("topic", source.topic()));
    headers.add(header("partition", Integer.toString(source.partition())));
    headers.add(header("offset", Long.toString(offset)));
    headers.add(header("group", group));
    headers.add(header("delivery.count", Integer.toString(range.deliveryCount())));
    message(range.cause())
        .ifPresent(message -> {
          headers.add(header("message", message));
          headers.add(header("cause", text(range.cause())));
        });
    headers.add(header("topic.id", source.topicId().toString()));
    headers.add(header("transaction", text(transaction)));
    record.omission().ifPresent(reason -> headers.add(header("omitted", text(reason))));
    return new SimpleRecord(
        RecordBatch.NO_TIMESTAMP,
        record.key().orElse(null),
        record.value().orElse(null),
        headers.toArray(Header[]::new));
  }

  /**
   * Returns the text of the dead letter's message header for a cause, using Kafka's wording because
   * applications may match it. Returns empty for state written by Kafka, which has no cause.
   */
  private static Optional<String> message(DeadLetterCause cause) {
    return switch (cause) {
      case REJECTED -> Optional.of("Offset rejected by client.");
      case DELIVERY_LIMIT -> Optional.of("Offset delivery count exceeded the threshold.");
      case EXPIRED -> Optional.of("The record is older than share.record.ttl.ms.");
      case NONE -> Optional.empty();
    };
  }

  private static String text(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  private static Header header(String name, String value) {
    return new RecordHeader(PREFIX + name, value.getBytes(StandardCharsets.UTF_8));
  }
}
