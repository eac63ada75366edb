package io.barnabas.chaos.clients;

import io.barnabas.chaos.secured.SecuredRun;
import io.barnabas.chaos.secured.User;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Makes the clients that work under random faults. None of them waits long for one node.
 *
 * @param secured empty if the cluster asks for no authentication
 */
public record Clients(String bootstrapServers, Optional<SecuredRun> secured) {
  public Admin admin(User user) {
    return Admin.create(config(user, Map.of("default.api.timeout.ms", 12_000)));
  }

  /** An idempotent producer with acks=all. */
  KafkaProducer<byte[], byte[]> producer(String name, int deliveryTimeoutMs, Map<String, ?> more) {
    Map<String, Object> config = config(User.WRITER, more);
    config.put("client.id", name);
    config.put("acks", "all");
    config.put("enable.idempotence", true);
    config.put("linger.ms", 2);
    config.put("delivery.timeout.ms", deliveryTimeoutMs);
    config.putIfAbsent("max.block.ms", 1_000);
    return new KafkaProducer<>(config, new ByteArraySerializer(), new ByteArraySerializer());
  }

  KafkaConsumer<byte[], byte[]> consumer(IsolationLevel isolation, Map<String, ?> more) {
    Map<String, Object> config = config(User.READER, more);
    config.put("isolation.level", isolation.toString());
    config.put("enable.auto.commit", false);
    config.putIfAbsent("auto.offset.reset", "none");
    config.putIfAbsent("max.poll.records", 5_000);
    return new KafkaConsumer<>(config, new ByteArrayDeserializer(), new ByteArrayDeserializer());
  }

  KafkaShareConsumer<byte[], byte[]> shareConsumer(Map<String, ?> more) {
    return new KafkaShareConsumer<>(
        config(User.READER, more), new ByteArrayDeserializer(), new ByteArrayDeserializer());
  }

  private Map<String, Object> config(User user, Map<String, ?> more) {
    Map<String, Object> config = new HashMap<>();
    config.put("bootstrap.servers", bootstrapServers);
    config.put("request.timeout.ms", 3_000);
    config.put("default.api.timeout.ms", 5_000);
    config.put("reconnect.backoff.max.ms", 200);
    config.put("socket.connection.setup.timeout.ms", 2_000);
    secured.ifPresent(run -> config.putAll(run.clientSettings(user)));
    config.putAll(more);
    return config;
  }
}
