package io.barnabas.admin.records;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.barnabas.admin.Blocking;
import io.barnabas.admin.InvalidArgumentException;
import io.barnabas.admin.client.NodeClient;
import io.barnabas.admin.schemas.FieldEncoding;
import io.barnabas.admin.schemas.RecordPart;
import io.barnabas.admin.schemas.Subjects;
import io.barnabas.admin.topics.PartitionChoice;
import io.barnabas.admin.topics.Topics;
import io.barnabas.reports.json.Json;
import io.barnabas.world.heap.HeapLease;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.jspecify.annotations.Nullable;

/**
 * One record to write. A key or a value is given as text or in base 64, and is null if it is given
 * as neither.
 *
 * @param partition empty to choose the partition in which the key lives; see {@link KeyPlacement}
 * @param isTombstone must be set for a null value: a forgotten value must not delete a key
 * @param valueEncoding how the value becomes the bytes that are written; empty to write it as it is
 */
public record NewRecord(
    Optional<Integer> partition,
    Optional<String> key,
    Optional<String> keyBase64,
    Optional<String> value,
    Optional<String> valueBase64,
    boolean isTombstone,
    List<NewHeader> headers,
    Optional<FieldEncoding> keyEncoding,
    Optional<FieldEncoding> valueEncoding) {
  private static final String MAX_BYTES = "" + (2 << 20);
  private static final String LIMIT_MS = "10000";

  public record NewHeader(String name, Optional<String> value, Optional<String> valueBase64) {}

  /**
   * A record that was written.
   *
   * @param warning says why the earlier records of its key may be in another partition
   */
  public record Produced(
      String topic,
      int partition,
      long offset,
      long timestamp,
      @Json.OmitEmpty Optional<String> warning) {}

  /**
   * Writes the record with {@code acks=all}, and waits for the acknowledgement. A missing topic is
   * not created.
   *
   * @param properties as for a producer; this method adds to them
   */
  public Produced produce(
      Admin admin, Properties properties, Subjects registry, HeapLease heap, String topic) {
    ProducerRecord<byte[], byte[]> record = toProducerRecord(topic, registry, heap);
    TopicDescription description = Topics.describe(admin, topic);
    var _ = new PartitionChoice(topic, partition.stream().toList()).of(description);
    int partitions = description.partitions().size();
    Optional<String> warning = Optional.empty();
    byte[] keyBytes = record.key();
    if (partition.isEmpty() && keyBytes != null && partitions > 1) {
      KeyPlacement.Choice choice = choose(admin, properties, topic, keyBytes);
      int chosen = choice.partitioner().partitionOf(keyBytes, partitions);
      record = new ProducerRecord<>(topic, chosen, keyBytes, record.value(), record.headers());
      warning = choice.doubt();
    }
    properties.put("acks", "all");
    properties.put("linger.ms", "0");
    properties.put("buffer.memory", MAX_BYTES);
    properties.put("max.request.size", MAX_BYTES);
    properties.put("max.block.ms", LIMIT_MS);
    properties.put("request.timeout.ms", LIMIT_MS);
    properties.put("delivery.timeout.ms", LIMIT_MS);
    // Each idempotent producer would leave its state in the partition for a day. Without
    // idempotence, a retry could write the record twice.
    properties.put("enable.idempotence", "false");
    properties.put("retries", "0");
    Producer<byte[], byte[]> producer =
        new KafkaProducer<>(properties, new ByteArraySerializer(), new ByteArraySerializer());
    try {
      RecordMetadata written = Blocking.await(producer.send(record));
      return new Produced(
          topic, written.partition(), written.offset(), written.timestamp(), warning);
    } finally {
      producer.close(Duration.ZERO);
    }
  }

  private KeyPlacement.Choice choose(
      Admin admin, Properties properties, String topic, byte[] keyBytes) {
    try (NodeClient client = new NodeClient(properties, true, KeySampler.MAX_BYTES)) {
      return KeyPlacement.read(admin, client, topic)
          .choose(keyBytes, isTombstone, "Search for the key, and name its partition.");
    }
  }

  private ProducerRecord<byte[], byte[]> toProducerRecord(
      String topic, Subjects registry, HeapLease heap) {
    byte[] valueBytes = bytes("value", value, valueBase64);
    if (isTombstone != (valueBytes == null)) {
      throw new InvalidArgumentException("A record needs either a value, or to be a tombstone.");
    }
    RecordHeaders all = new RecordHeaders();
    headers.forEach(it -> all.add(it.name(), bytes("header", it.value(), it.valueBase64())));
    byte[] keyBytes = bytes("key", key, keyBase64);
    if (keyBytes != null && keyEncoding.isPresent()) {
      keyBytes = keyEncoding.get().encoder(topic, RecordPart.KEY, registry, heap).encode(keyBytes);
      keyEncoding.get().removeSchemaHeader(RecordPart.KEY, all);
    }
    if (valueBytes != null && valueEncoding.isPresent()) {
      valueBytes =
          valueEncoding.get().encoder(topic, RecordPart.VALUE, registry, heap).encode(valueBytes);
      valueEncoding.get().removeSchemaHeader(RecordPart.VALUE, all);
    }
    return new ProducerRecord<>(topic, partition.orElse(null), keyBytes, valueBytes, all);
  }

  private static byte @Nullable [] bytes(
      String name, Optional<String> text, Optional<String> base64) {
    if (text.isPresent() && base64.isPresent()) {
      throw new InvalidArgumentException("Give the %s as text or in base 64.".formatted(name));
    }
    if (text.isPresent() && !UTF_8.newEncoder().canEncode(text.get())) {
      throw new InvalidArgumentException("The %s is not valid Unicode.".formatted(name));
    }
    try {
      return text.map(it -> it.getBytes(UTF_8))
          .or(() -> base64.map(Base64.getDecoder()::decode))
          .orElse(null);
    } catch (IllegalArgumentException e) {
      throw new InvalidArgumentException("The %s is not in base 64.".formatted(name));
    }
  }
}
