package example;

import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;

/** Writes orders, and waits for each acknowledgement. */
final class OrderWriter implements AutoCloseable {
  private final KafkaProducer<String, String> producer;

  OrderWriter(String servers, boolean isIdempotent) {
    Map<String, Object> config =
        Map.of("bootstrap.servers", servers, "enable.idempotence", isIdempotent);
    producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
  }

  void write(String topic, String order) throws ExecutionException, InterruptedException {
    producer.send(new ProducerRecord<>(topic, order)).get();
  }

  @Override
  public void close() {
    producer.close();
  }
}
