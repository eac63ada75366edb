package io.barnabas.admin.queues;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.internals.Topic;

/** A record of a dead letter topic. Any producer may have written it. */
record DeadLetter(ConsumerRecord<byte[], byte[]> record) {
  private static final String PREFIX = "__dlq.errors.";

  /**
   * The partition and offset of the original record that a dead letter stands for.
   *
   * @param topicId empty in a dead letter that Kafka wrote
   */
  record Source(TopicPartition id, long offset, Optional<String> topicId) {}

  boolean isOf(String group) {
    return header("group").equals(Optional.of(group));
  }

  /**
   * Returns the position of the original record from the dead letter's headers, or empty if a
   * header is missing or malformed.
   */
  Optional<Source> source() {
    Optional<String> topic = header("topic").filter(Topic::isValid);
    Optional<String> partition = header("partition").filter(text -> text.matches("[0-9]{1,9}"));
    Optional<String> offset = header("offset").filter(text -> text.matches("[0-9]{1,18}"));
    if (topic.isEmpty() || partition.isEmpty() || offset.isEmpty()) {
      return Optional.empty();
    }
    TopicPartition id = new TopicPartition(topic.get(), Integer.parseInt(partition.get()));
    return Optional.of(new Source(id, Long.parseLong(offset.get()), header("topic.id")));
  }

  /** Returns whether the dead letter contains a copy of the original record's key or value. */
  boolean isCopy() {
    return record.key() != null || record.value() != null;
  }

  /**
   * Returns the header with the state of the original record's transaction. Kafka and earlier
   * releases do not write it.
   */
  Optional<String> transaction() {
    return header("transaction");
  }

  List<Header> ownHeaders() {
    return Stream.of(record.headers().toArray())
        .filter(it -> !it.key().startsWith(PREFIX))
        .toList();
  }

  private Optional<String> header(String name) {
    return Optional.ofNullable(record.headers().lastHeader(PREFIX + name))
        .map(Header::value)
        .map(value -> new String(value, StandardCharsets.UTF_8));
  }
}
