package io.barnabas.cli;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/**
 * An AOT training program in which one consumer group per group protocol reads and commits, so that
 * the next group coordinator has records to load after a failover.
 */
final class RehearsedGroups {
  private static final Duration POLL_LIMIT = Duration.ofMinutes(1);

  private RehearsedGroups() {}

  /**
   * Consumes and commits with both group protocols. The arguments are the bootstrap servers and a
   * topic that has records.
   */
  static void main(String[] arguments) {
    for (String protocol : List.of("classic", "consumer")) {
      Map<String, Object> settings =
          Map.ofEntries(
              Map.entry("bootstrap.servers", arguments[0]),
              Map.entry("group.id", protocol),
              Map.entry("group.protocol", protocol),
              Map.entry("auto.offset.reset", "earliest"));
      try (Consumer<byte[], byte[]> consumer =
          new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
        consumer.subscribe(List.of(arguments[1]));
        if (consumer.poll(POLL_LIMIT).isEmpty()) {
          throw new TimeoutException("The group " + protocol + " has received no record");
        }
        consumer.commitSync();
      }
    }
  }
}
