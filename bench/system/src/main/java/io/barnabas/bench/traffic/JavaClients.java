package io.barnabas.bench.traffic;

import io.barnabas.bench.client.Endpoint;
import io.barnabas.harness.ClientAccess;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.LongConsumer;
import org.apache.kafka.clients.producer.Callback;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/** Kafka's Java clients, which form their own batches. A value begins with its due time. */
public record JavaClients(Endpoint broker, String topic, Shape shape) implements Clients {
  private static final int DEFAULT_BATCH_BYTES = 16_384;

  @Override
  public Sender sender(int number, LongConsumer acknowledged) {
    return new JavaSender(number, acknowledged);
  }

  @Override
  public Receiver receiver(List<Integer> partitions, Arrivals arrivals) {
    var consumer =
        new ClientAccess(broker.settings()).consumer(Map.of("enable.auto.commit", false));
    consumer.assign(partitions.stream().map(each -> new TopicPartition(topic, each)).toList());
    consumer.assignment().forEach(partition -> consumer.seek(partition, 0));
    return new Receiver() {
      @Override
      public void poll() {
        for (var record : consumer.poll(Duration.ofMillis(100))) {
          arrivals.add(1, ByteBuffer.wrap(record.value()).getLong());
        }
      }

      @Override
      public void close() {
        consumer.close();
      }
    };
  }

  private final class JavaSender implements Sender {
    /** The producer copies a value at once. A batch must not repeat one, or it would shrink. */
    private final byte[][] values = new byte[256][];

    private final KafkaProducer<byte[], byte[]> producer;
    private final LongConsumer acknowledged;
    private volatile @Nullable Exception failure;
    private long count;

    JavaSender(int number, LongConsumer acknowledged) {
      this.acknowledged = acknowledged;
      Random random = new Random(number);
      Arrays.setAll(values, _ -> Shape.letters(random, Shape.RECORD_BYTES));
      count = (long) number * Integer.MAX_VALUE;
      Map<String, Object> settings =
          Map.of(
              "batch.size", Math.max(DEFAULT_BATCH_BYTES, shape.recordsPerBatch() * 1_024),
              "linger.ms", shape.has(Shape.Trait.NO_LINGER) ? 0 : 5,
              "compression.type", shape.has(Shape.Trait.ZSTD) ? "zstd" : "none");
      producer = new ClientAccess(broker.settings()).producer(settings);
      producer.partitionsFor(topic);
    }

    @Override
    public void add(long dueNanos) {
      Callback callback =
          (_, exception) -> {
            acknowledged.accept(dueNanos);
            if (exception != null) {
              failure = exception;
            }
          };
      for (int i = 0; i < shape.recordsPerBurst(); i++, count++) {
        Integer partition =
            shape.has(Shape.Trait.NO_LINGER) ? (int) (count % shape.partitions()) : null;
        byte[] key =
            shape.has(Shape.Trait.KEYS)
                ? ByteBuffer.allocate(Long.BYTES).putLong(count).array()
                : null;
        byte[] value =
            ByteBuffer.wrap(values[(int) (count % values.length)]).putLong(dueNanos).array();
        var _ = producer.send(new ProducerRecord<>(topic, partition, key, value), callback);
      }
    }

    @Override
    public void send() {
      // The producer's own thread decides when a batch is sent.
    }

    @Override
    public void awaitAcknowledged() throws IOException {
      producer.flush();
      if (failure != null) {
        throw new IOException("a record was not acknowledged", failure);
      }
    }

    @Override
    public void close() {
      producer.close(Duration.ZERO);
    }
  }
}
