package io.barnabas.chaos.scenario.mirror;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.barnabas.harness.ClientAccess;
import io.barnabas.harness.Reads;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.IsolationLevel;
import org.jspecify.annotations.Nullable;

/** Writes and reads records whose keys and values are text, one character for each byte. */
final class Records {
  private Records() {}

  record Position(int partition, long offset) {}

  /** All that a consumer sees of a record. */
  record Seen(
      Position position,
      long timestampMs,
      Optional<Integer> leaderEpoch,
      String key,
      Optional<String> value,
      String headers) {
    static Seen of(ConsumerRecord<byte[], byte[]> record) {
      return new Seen(
          new Position(record.partition(), record.offset()),
          record.timestamp(),
          record.leaderEpoch(),
          text(record.key()).orElse(""),
          text(record.value()),
          Arrays.toString(record.headers().toArray()));
    }
  }

  private static Optional<String> text(byte @Nullable [] bytes) {
    return Optional.ofNullable(bytes).map(present -> new String(present, ISO_8859_1));
  }

  /** A record whose key chooses its partition. Without a value it is a tombstone. */
  static ProducerRecord<byte[], byte[]> of(String topic, String key, Optional<String> value) {
    return new ProducerRecord<>(
        topic, key.getBytes(ISO_8859_1), value.map(text -> text.getBytes(ISO_8859_1)).orElse(null));
  }

  /** Sends records together, and waits until all are acknowledged. */
  static void send(Producer<byte[], byte[]> producer, List<ProducerRecord<byte[], byte[]>> records)
      throws InterruptedException, ExecutionException {
    for (Future<?> sent : records.stream().map(producer::send).toList()) {
      sent.get();
    }
  }

  /** Reads a topic from its log start to its end, each partition in order. */
  static List<Seen> read(ClientAccess cluster, String topic, IsolationLevel isolation)
      throws IOException, InterruptedException {
    List<Seen> seen = new ArrayList<>();
    try (var consumer =
        cluster.consumer(
            Map.of(
                "isolation.level",
                isolation.toString(),
                "auto.offset.reset",
                "earliest",
                "max.poll.records",
                "100000",
                "fetch.max.wait.ms",
                "20"))) {
      Reads.topic(consumer, topic, record -> seen.add(Seen.of(record)));
    }
    return seen;
  }

  /** The records that compaction keeps. */
  static Map<String, Seen> latestByKey(List<Seen> records) {
    return records.stream().collect(Collectors.toMap(Seen::key, each -> each, (_, later) -> later));
  }
}
