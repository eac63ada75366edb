package io.barnabas.conformance;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.barnabas.harness.ClientAccess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;

/** The traffic of a small web shop, which gives the console something believable to show. */
final class Shop implements AutoCloseable {
  private static final Map<String, Integer> PARTITIONS =
      Map.of("orders", 4, "payments", 3, "shipments", 3, "inventory", 2, "page-views", 6);
  private static final List<String> CITIES = List.of("Lisbon", "Oslo", "Kyoto", "Austin", "Accra");
  private static final long TICK_MS = 200;

  private final ClientAccess clients;
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final List<Future<?>> running = new ArrayList<>();

  Shop(ClientAccess clients) throws ExecutionException, InterruptedException {
    this.clients = clients;
    try (Admin admin = clients.admin()) {
      List<NewTopic> topics = new ArrayList<>();
      PARTITIONS.forEach((name, count) -> topics.add(new NewTopic(name, count, (short) 3)));
      admin.createTopics(topics).all().get();
    }
    run(() -> produce("checkout", Map.of("orders", 90, "inventory", 12)));
    run(() -> produce("payment-gateway", Map.of("payments", 40, "shipments", 8)));
    run(() -> produce("storefront", Map.of("page-views", 160)));
    join("billing", "billing-1", "orders", 60, 500);
    join("billing", "billing-2", "orders", 60, 500);
    join("fraud-detection", "fraud-1", "payments", 500, 500);
    join("analytics", "analytics-1", "page-views", 2_000, 1_000);
    join("warehouse", "warehouse-1", "shipments", 500, 1_000);
  }

  /** Adds a consumer that takes a number of records and then works on them for a while. */
  void join(String group, String client, String topic, int records, long workMs) {
    Map<String, ?> settings =
        Map.of(
            "group.id",
            group,
            "client.id",
            client,
            "max.poll.records",
            records,
            "auto.offset.reset",
            "earliest",
            "auto.commit.interval.ms",
            1_000,
            "fetch.min.bytes",
            100_000);
    run(() -> {
      try (KafkaConsumer<byte[], byte[]> consumer = clients.consumer(settings)) {
        consumer.subscribe(List.of(topic));
        while (true) {
          if (!consumer.poll(Duration.ofSeconds(1)).isEmpty()) {
            Thread.sleep(workMs);
          }
        }
      }
    });
  }

  private Void produce(String client, Map<String, Integer> recordsPerTick) throws Exception {
    Random random = new Random(client.hashCode());
    try (KafkaProducer<byte[], byte[]> producer =
        clients.producer(Map.of("client.id", client, "linger.ms", 50))) {
      for (int tick = 0, order = 4_810_000; ; tick++) {
        double demand =
            1 + 0.25 * Math.sin(tick / 70.0 + client.length()) + 0.1 * Math.sin(tick / 19.0);
        for (Map.Entry<String, Integer> topic : recordsPerTick.entrySet()) {
          for (int n = 0; n < topic.getValue() * demand; n++) {
            var _ = producer.send(recordOf(topic.getKey(), order++, random));
          }
        }
        Thread.sleep(TICK_MS);
      }
    }
  }

  private static ProducerRecord<byte[], byte[]> recordOf(String topic, int order, Random random) {
    String value =
        """
        {"order":%s,"customer":"c-%s","city":"%s","items":%s,"total":%s.90,"currency":"EUR"}\
        """
            .formatted(
                order,
                random.nextInt(10_000, 99_999),
                CITIES.get(random.nextInt(CITIES.size())),
                random.nextInt(1, 6),
                random.nextInt(9, 400));
    ProducerRecord<byte[], byte[]> record =
        new ProducerRecord<>(topic, ("order-" + order).getBytes(UTF_8), value.getBytes(UTF_8));
    record.headers().add("trace-id", Long.toHexString(random.nextLong()).getBytes(UTF_8));
    return record;
  }

  private void run(Callable<Void> client) {
    running.add(threads.submit(client));
  }

  /** Stops the clients, and fails if one of them had failed. */
  @Override
  public void close() {
    List<Future<?>> failed = running.stream().filter(Future::isDone).toList();
    threads.shutdownNow();
    threads.close();
    if (!failed.isEmpty()) {
      throw new IllegalStateException("A client failed.", failed.getFirst().exceptionNow());
    }
  }
}
