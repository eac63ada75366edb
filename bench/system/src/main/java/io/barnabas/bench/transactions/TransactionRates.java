package io.barnabas.bench.transactions;

import io.barnabas.bench.client.Workers;
import io.barnabas.bench.trial.NodesTrial;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.producer.Producer;

/**
 * Transactions a second, and the CPU of all nodes for each. Each of Kafka's Java producers begins
 * its next transaction when it has committed the last one. One producer shows how long the steps of
 * a transaction take, and many show how much the nodes can do.
 */
final class TransactionRates implements AutoCloseable {
  private static final String TOPIC = "transactions";
  private static final int MANY_PRODUCERS = 20;
  private static final List<Integer> RECORDS_EACH = List.of(1, 10, 100);
  private static final int WARM_UP_RECORDS_EACH = 10;

  /** The warm-up lasts as long as so many loads. */
  private static final int WARM_UP_LOADS = 4;

  private final NodesTrial trial;
  private final List<Producer<byte[], byte[]>> producers = new ArrayList<>();
  private final AtomicInteger nextNumber = new AtomicInteger();

  private TransactionRates(NodesTrial trial) {
    this.trial = trial;
  }

  static void run(NodesTrial trial) throws Exception {
    trial.topics().create(TOPIC, NodesTrial.PARTITIONS);
    try (TransactionRates rates = new TransactionRates(trial)) {
      rates.startProducers();
      rates.load(
          MANY_PRODUCERS, WARM_UP_RECORDS_EACH, WARM_UP_LOADS * trial.sizes().transactionSeconds());
      for (int producers : List.of(1, MANY_PRODUCERS)) {
        for (int records : RECORDS_EACH) {
          rates.measure(producers, records);
        }
      }
      NumberedRecords.check(trial, TOPIC, rates.nextNumber.get());
    }
  }

  /** Each producer aborts its first transaction, so that the check meets aborted records. */
  private void startProducers() throws Exception {
    List<Workers.Job> jobs = new ArrayList<>();
    for (int i = 0; i < MANY_PRODUCERS; i++) {
      Producer<byte[], byte[]> producer = trial.producer(Map.of("transactional.id", "rate-" + i));
      producers.add(producer);
      jobs.add(() -> {
        producer.initTransactions();
        producer.beginTransaction();
        producer.send(NumberedRecords.to(TOPIC, NumberedRecords.ABORTED)).get();
        producer.abortTransaction();
      });
    }
    Workers.run(jobs);
  }

  private void measure(int producerCount, int recordsEach) throws Exception {
    int firstNumber = nextNumber.get();
    double cpuBefore = trial.cpuSeconds();
    long beganNanos = System.nanoTime();
    load(producerCount, recordsEach, trial.sizes().transactionSeconds());
    double seconds = (System.nanoTime() - beganNanos) / 1e9;
    double cpuMs = (trial.cpuSeconds() - cpuBefore) * 1e3;
    int transactions = (nextNumber.get() - firstNumber) / recordsEach;
    String figure =
        "%s %s, transactions of %s x %s B: "
            .formatted(
                producerCount,
                producerCount == 1 ? "producer" : "producers",
                recordsEach,
                NumberedRecords.VALUE_BYTES);
    trial.add(figure + "transactions/s", transactions / seconds);
    trial.add(figure + "broker CPU for each, ms", cpuMs / transactions);
  }

  private void load(int producerCount, int recordsEach, int seconds) throws Exception {
    long endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
    List<Workers.Job> jobs = new ArrayList<>();
    for (Producer<byte[], byte[]> producer : producers.subList(0, producerCount)) {
      jobs.add(() -> {
        while (System.nanoTime() - endNanos < 0) {
          commitOne(producer, recordsEach);
        }
      });
    }
    Workers.run(jobs);
  }

  private void commitOne(Producer<byte[], byte[]> producer, int records) {
    int first = nextNumber.getAndAdd(records);
    producer.beginTransaction();
    for (int number = first; number < first + records; number++) {
      // The commit fails if a record has failed.
      var _ = producer.send(NumberedRecords.to(TOPIC, number));
    }
    // Without this, Kafka's producer can send the commit ahead of the records. Its sender looks for
    // unsent records before it takes the lock of the transaction.
    producer.flush();
    producer.commitTransaction();
  }

  @Override
  public void close() {
    producers.forEach(Producer::close);
  }
}
