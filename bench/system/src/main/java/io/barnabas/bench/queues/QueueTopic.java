package io.barnabas.bench.queues;

import io.barnabas.bench.client.Deadline;
import io.barnabas.bench.trial.NodesTrial;
import io.barnabas.harness.ClientAccess;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/** A topic of one partition for share groups, and its producers. Not thread-safe. */
final class QueueTopic implements AutoCloseable {
  static final int RECORD_BYTES = 100;

  /** Each value begins with the time at which it was due, or with this. */
  static final long UNTIMED = 0;

  private static final String NAME = "queue";

  private final NodesTrial trial;
  private final KafkaProducer<byte[], byte[]> batching;
  private final KafkaProducer<byte[], byte[]> immediate;
  private final CompletableFuture<Exception> failure = new CompletableFuture<>();
  private int endOffset;

  /** Creates the topic, and has these groups start at its beginning. */
  QueueTopic(NodesTrial trial, List<String> groups) throws Exception {
    this.trial = trial;
    trial.topics().create(NAME, 1);
    ConfigEntry earliest = new ConfigEntry("share.auto.offset.reset", "earliest");
    Map<ConfigResource, Collection<AlterConfigOp>> changes = new HashMap<>();
    for (String group : groups) {
      changes.put(
          new ConfigResource(ConfigResource.Type.GROUP, group),
          List.of(new AlterConfigOp(earliest, AlterConfigOp.OpType.SET)));
    }
    try (Admin admin = trial.admin()) {
      admin.incrementalAlterConfigs(changes).all().get();
    }
    batching = trial.producer(Map.of("linger.ms", "1000"));
    immediate = trial.producer(Map.of("linger.ms", "0"));
  }

  int endOffset() {
    return endOffset;
  }

  /** Writes full batches of the default size as fast as possible. */
  void fill(int records) throws IOException {
    byte[] value = new byte[RECORD_BYTES];
    for (int i = 0; i < records; i++) {
      send(batching, value);
    }
    flush(batching);
  }

  /** Writes evenly spaced records. */
  void pace(int records, int perSecond) throws IOException {
    long firstNanos = System.nanoTime();
    for (int i = 0; i < records; i++) {
      long dueNanos = firstNanos + TimeUnit.SECONDS.toNanos(i) / perSecond;
      Deadline.awaitTime(dueNanos);
      send(immediate, ByteBuffer.allocate(RECORD_BYTES).putLong(dueNanos).array());
    }
    flush(immediate);
  }

  private void send(KafkaProducer<byte[], byte[]> producer, byte[] value) {
    endOffset++;
    var _ =
        producer.send(
            new ProducerRecord<>(NAME, 0, null, value),
            (_, error) -> {
              if (error != null) {
                failure.complete(error);
              }
            });
  }

  private void flush(KafkaProducer<?, ?> producer) throws IOException {
    producer.flush();
    if (failure.isDone()) {
      throw new IOException("a record was not written", failure.join());
    }
  }

  /** A subscribed consumer, which the caller closes. */
  KafkaShareConsumer<byte[], byte[]> consumer(String group, Map<String, String> settings) {
    Map<String, Object> all = ClientAccess.open(trial.bootstrapServers()).with(settings);
    all.put("group.id", group);
    KafkaShareConsumer<byte[], byte[]> consumer =
        new KafkaShareConsumer<>(all, new ByteArrayDeserializer(), new ByteArrayDeserializer());
    consumer.subscribe(List.of(NAME));
    return consumer;
  }

  @Override
  public void close() {
    batching.close();
    immediate.close();
  }
}
