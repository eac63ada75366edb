package io.barnabas.chaos.clients;

import io.barnabas.chaos.check.Transaction;
import io.barnabas.chaos.clients.TransactionalProducer.Draft;
import io.barnabas.chaos.clients.TransactionalProducer.Intent;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.kafka.common.KafkaException;

/** Writes transactions over several topics and partitions. One thread. */
final class TransactionalWriter implements Runnable {
  private static final int MOST_RECORDS = 30;

  private final Workload work;
  private final List<Part> parts;
  private final int perSecond;
  private final Random random;
  private final TransactionalProducer producer;

  /**
   * A writer.
   *
   * @param parts that it writes to
   * @param perSecond records, at most
   * @param history takes each transaction after its end
   */
  TransactionalWriter(
      Workload work, int index, List<Part> parts, int perSecond, Consumer<Transaction> history) {
    this.work = work;
    this.parts = parts;
    this.perSecond = perSecond;
    this.random = new Random(work.seed() * 31 + index);
    this.producer = new TransactionalProducer(work, "writer-" + index, random, history);
  }

  @Override
  public void run() {
    try (producer) {
      while (!work.isStopped()) {
        write(Intent.draw(random));
      }
      // So in each run the last stable offsets depend on a time-out of the coordinator.
      write(Intent.ABANDON);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void write(Intent intent) throws InterruptedException {
    List<Draft> drafts =
        Stream.generate(() -> new Draft(parts.get(random.nextInt(parts.size())), Optional.empty()))
            .limit(1L + random.nextInt(MOST_RECORDS))
            .toList();
    long dueMs = work.acks().nowMs() + drafts.size() * 1_000L / perSecond;
    try {
      producer.transact(intent, drafts, _ -> {});
    } catch (KafkaException e) {
      work.trouble().add("producer", e);
    }
    Thread.sleep(Math.max(0, dueMs - work.acks().nowMs()));
  }
}
