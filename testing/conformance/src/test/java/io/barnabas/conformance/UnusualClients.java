package io.barnabas.conformance;

import io.barnabas.harness.ClientAccess;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/** Clients that work until they are closed. Each has its name as its client id and its group. */
final class UnusualClients implements AutoCloseable {
  static final int PARTITIONS = 3;
  private static final long TRANSACTION_NANOS = TimeUnit.SECONDS.toNanos(20);
  private static final long RUN_NANOS = TimeUnit.SECONDS.toNanos(10);
  private static final Duration POLL = Duration.ofMillis(500);

  private final ClientAccess access;
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final CountDownLatch stop = new CountDownLatch(1);
  private final List<Future<?>> running = new ArrayList<>();
  private final List<String> names = new ArrayList<>();
  private final List<String> groups = new ArrayList<>();

  UnusualClients(ClientAccess access) {
    this.access = access;
  }

  private interface Work {
    void run() throws Exception;
  }

  private void start(String name, Work work) {
    names.add(name);
    running.add(
        threads.submit(() -> {
          work.run();
          return name;
        }));
  }

  private boolean goesOnAfter(long millis) throws InterruptedException {
    return !stop.await(millis, TimeUnit.MILLISECONDS);
  }

  static void send(KafkaProducer<byte[], byte[]> producer, String topic, int records) {
    byte[] line = "some words".getBytes(StandardCharsets.UTF_8);
    for (int i = 0; i < records; i++) {
      var _ = producer.send(new ProducerRecord<>(topic, i % PARTITIONS, null, line));
    }
    producer.flush();
  }

  void producer(String name, String topic, int records, long pauseMs) {
    start(
        name,
        () -> {
          try (var producer = access.producer(Map.of("client.id", name))) {
            do {
              send(producer, topic, records);
            } while (goesOnAfter(pauseMs));
          }
        });
  }

  /** Each transaction stays open for 20 seconds, and every third is aborted. */
  void transactionalProducer(String name, String topic) {
    start(
        name,
        () -> {
          try (var producer =
              access.producer(Map.of("client.id", name, "transactional.id", name))) {
            producer.initTransactions();
            for (int number = 1; goesOnAfter(2_000); number++) {
              producer.beginTransaction();
              long beganNanos = System.nanoTime();
              while (System.nanoTime() - beganNanos < TRANSACTION_NANOS && goesOnAfter(1_000)) {
                send(producer, topic, PARTITIONS);
              }
              if (number % 3 == 0) {
                producer.abortTransaction();
              } else {
                producer.commitTransaction();
              }
            }
          }
        });
  }

  private Map<String, Object> settings(String name, Map<String, String> others) {
    groups.add(name);
    Map<String, Object> all = new HashMap<>(Map.of("client.id", name, "group.id", name));
    all.put("auto.offset.reset", "earliest");
    all.putAll(others);
    return all;
  }

  /** A member that takes a time for each record. */
  void member(String name, String topic, int recordMs, Map<String, String> others) {
    Map<String, Object> settings = settings(name, others);
    start(
        name,
        () -> {
          try (var consumer = access.consumer(settings)) {
            consumer.subscribe(Set.of(topic));
            int records;
            do {
              records = consumer.poll(POLL).count();
            } while (goesOnAfter((long) recordMs * records));
          }
        });
  }

  /** Members that join, read for ten seconds, leave, and all come back after a pause. */
  void job(String name, String topic, int members, int pauseSeconds, Map<String, String> others) {
    Map<String, Object> settings = settings(name, others);
    start(
        name,
        () -> {
          do {
            Callable<Boolean> run = () -> runOnce(settings, topic);
            for (Future<Boolean> each : threads.invokeAll(Collections.nCopies(members, run))) {
              each.get();
            }
          } while (goesOnAfter(TimeUnit.SECONDS.toMillis(pauseSeconds)));
        });
  }

  private boolean runOnce(Map<String, Object> settings, String topic) throws InterruptedException {
    try (var consumer = access.consumer(settings)) {
      consumer.subscribe(Set.of(topic));
      while (consumer.assignment().isEmpty() && goesOnAfter(0)) {
        consumer.poll(POLL);
      }
      long beganNanos = System.nanoTime();
      while (System.nanoTime() - beganNanos < RUN_NANOS && goesOnAfter(0)) {
        consumer.poll(POLL);
      }
      return true;
    }
  }

  /** A consumer that assigns its own partitions. Its first commit creates its group. */
  void outsider(String name, String topic, Map<String, String> others) {
    Map<String, Object> settings = settings(name, others);
    start(
        name,
        () -> {
          try (var consumer = access.consumer(settings)) {
            consumer.assign(
                consumer.partitionsFor(topic).stream()
                    .map(each -> new TopicPartition(topic, each.partition()))
                    .toList());
            consumer.assignment().forEach(consumer::position);
            consumer.commitSync();
            do {
              consumer.poll(POLL);
            } while (goesOnAfter(0));
          }
        });
  }

  void shareMember(String name, String topic) {
    groups.add(name);
    Map<String, Object> settings = access.with(Map.of("client.id", name, "group.id", name));
    start(
        name,
        () -> {
          try (var consumer =
              new KafkaShareConsumer<>(
                  settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            consumer.subscribe(Set.of(topic));
            do {
              consumer.poll(POLL);
            } while (goesOnAfter(0));
          }
        });
  }

  List<String> names() {
    return List.copyOf(names);
  }

  List<String> groups() {
    return List.copyOf(groups);
  }

  /** Fails if a client has. */
  @Override
  public void close() throws ExecutionException {
    stop.countDown();
    threads.close();
    for (Future<?> each : running) {
      if (each.state() == Future.State.FAILED) {
        throw new ExecutionException(each.exceptionNow());
      }
    }
  }
}
