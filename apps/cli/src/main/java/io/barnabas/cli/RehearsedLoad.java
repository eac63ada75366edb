package io.barnabas.cli;

import io.barnabas.world.World;
import io.barnabas.world.real.RealWorld;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * An AOT training program that sends thousands of produce and fetch requests of mixed sizes, about
 * 4 MB per second. The AOT cache stores the resulting JIT profile, so that a node need not run slow
 * profiling code under its first load.
 */
final class RehearsedLoad {
  private static final long STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(1);
  private static final int STEPS_IN_FLIGHT = 8;
  private static final int STEPS_PER_BURST = 128;
  private static final int BURST_RECORDS = 400;

  private RehearsedLoad() {}

  /**
   * Runs the training load. The arguments are the bootstrap server, the topic, and the duration in
   * seconds.
   */
  static void main(String[] arguments) throws ExecutionException, InterruptedException {
    World world = RealWorld.create();
    Map<String, Object> settings = Map.of("bootstrap.servers", arguments[0], "linger.ms", "0");
    String topic = arguments[1];
    long endNanos =
        world.clock().nanoTime() + TimeUnit.SECONDS.toNanos(Long.parseLong(arguments[2]));
    try (Producer<byte[], byte[]> producer =
            new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer());
        Consumer<byte[], byte[]> consumer =
            new KafkaConsumer<>(
                settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
      int partitions = producer.partitionsFor(topic).size();
      consumer.assign(List.of(new TopicPartition(topic, 0)));
      for (int step = 1; world.clock().nanoTime() - endNanos < 0; step++) {
        Future<RecordMetadata> last = send(producer, topic, partitions, step);
        if (step % STEPS_IN_FLIGHT == 0) {
          last.get();
          consumer.poll(Duration.ZERO);
        }
        world.threads().sleep(STEP_NANOS);
      }
    }
  }

  private static Future<RecordMetadata> send(
      Producer<byte[], byte[]> producer, String topic, int partitions, int step) {
    int records = step % STEPS_PER_BURST == 0 ? BURST_RECORDS : 1 + step % 5;
    byte[] value = new byte[step % 3 == 0 ? 100 : 1_000];
    for (int i = 1; i < records; i++) {
      var _ = producer.send(new ProducerRecord<>(topic, (step + i) % partitions, null, value));
    }
    return producer.send(new ProducerRecord<>(topic, step % partitions, null, value));
  }
}
