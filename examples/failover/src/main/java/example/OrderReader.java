package example;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;

/** Reads orders on a thread of its own, as a member of a group. */
final class OrderReader implements AutoCloseable {
  private final List<String> orders = new CopyOnWriteArrayList<>();
  private final FutureTask<Void> reading;
  private volatile boolean isClosed;

  OrderReader(String servers, String group, String topic) {
    Map<String, Object> config =
        Map.of(
            "bootstrap.servers",
            servers,
            "group.id",
            group,
            "auto.offset.reset",
            "earliest",
            "auto.commit.interval.ms",
            100);
    reading = new FutureTask<>(() -> read(config, topic), null);
    new Thread(reading, group).start();
  }

  private void read(Map<String, Object> config, String topic) {
    try (var consumer =
        new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
      consumer.subscribe(List.of(topic));
      while (!isClosed) {
        consumer.poll(Duration.ofMillis(100)).forEach(record -> orders.add(record.value()));
      }
    }
  }

  List<String> orders() {
    return List.copyOf(orders);
  }

  @Override
  public void close() throws ExecutionException, InterruptedException {
    isClosed = true;
    reading.get();
  }
}
