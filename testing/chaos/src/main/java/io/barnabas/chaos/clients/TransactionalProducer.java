package io.barnabas.chaos.clients;

import io.barnabas.chaos.check.Transaction;
import io.barnabas.chaos.check.Transaction.End;
import io.barnabas.chaos.check.Transaction.Input;
import io.barnabas.chaos.check.Transaction.Write;
import io.barnabas.chaos.check.Value;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.KafkaException;
import org.jspecify.annotations.Nullable;

/**
 * Runs transactions and records them. A new Java producer with the same transactional id takes the
 * place of one that cannot go on. One thread.
 */
final class TransactionalProducer implements AutoCloseable {
  private static final int TRANSACTION_TIMEOUT_MS = 10_000;
  private static final int DELIVERY_TIMEOUT_MS = 8_000;
  private static final int MAX_BLOCK_MS = 4_000;

  private final Workload work;
  private final String name;
  private final Random random;
  private final Consumer<Transaction> history;
  private @Nullable Life current;
  private int abandonedIds;

  /** How a transaction is to end. */
  enum Intent {
    COMMIT,
    /** After the records are acknowledged. */
    ABORT,
    /** While the records are on their way. */
    ABORT_EARLY,
    /** A new producer takes the transactional id. Then the old one tries to commit. */
    REPLACE,
    /** The next producer has another transactional id, so only the time-out ends this one. */
    ABANDON;

    static Intent draw(Random random) {
      int lot = random.nextInt(10_000);
      if (lot < 1_000) {
        return lot < 500 ? ABORT : ABORT_EARLY;
      }
      if (lot < 1_100) {
        return REPLACE;
      }
      // Rare, because readers wait for the whole time-out.
      return lot == 1_100 ? ABANDON : COMMIT;
    }
  }

  /** A record that is to be sent. */
  record Draft(Part part, Optional<Input> input) {}

  /** One Java producer, and its number in the values that it sends. */
  private record Life(Producer<byte[], byte[]> producer, int id) {
    /** A close that may wait would abort the open transaction. */
    void end() {
      producer.close(Duration.ZERO);
    }
  }

  /**
   * Does not connect yet.
   *
   * @param history takes each transaction after its end
   */
  TransactionalProducer(Workload work, String name, Random random, Consumer<Transaction> history) {
    this.work = work;
    this.name = name;
    this.random = random;
    this.history = history;
  }

  /** Makes a producer if there is none, which ends the transaction of the last one. */
  void prepare() {
    var _ = life();
  }

  private Life life() {
    if (current == null) {
      current = newLife();
    }
    return current;
  }

  private Life newLife() {
    Map<String, ?> more =
        Map.of(
            "transactional.id",
            name + "-" + abandonedIds,
            "transaction.timeout.ms",
            TRANSACTION_TIMEOUT_MS,
            "max.block.ms",
            MAX_BLOCK_MS);
    var producer = work.clients().producer(name, DELIVERY_TIMEOUT_MS, more);
    try {
      producer.initTransactions();
    } catch (KafkaException e) {
      producer.close(Duration.ZERO);
      throw e;
    }
    return new Life(producer, work.producers().getAndIncrement());
  }

  /**
   * Runs one transaction.
   *
   * @param drafts at least one
   * @param sendOffsets adds a group's offsets to the transaction
   * @throws KafkaException if no producer could be made, so that no transaction began
   */
  End transact(Intent intent, List<Draft> drafts, Consumer<Producer<?, ?>> sendOffsets)
      throws InterruptedException {
    Attempt attempt = new Attempt(life());
    try {
      attempt.run(intent, drafts, sendOffsets);
    } catch (KafkaException | IllegalStateException e) {
      // The Java producer throws the second if an error has left it in a state without a way out.
      work.trouble().add("producer", e);
      close();
    } finally {
      String label = "the transaction of %s until %s ms".formatted(name, work.acks().nowMs());
      history.accept(new Transaction(label, attempt.end, List.copyOf(attempt.writes)));
    }
    return attempt.end;
  }

  @Override
  public void close() {
    if (current != null) {
      current.end();
      current = null;
    }
  }

  /** One transaction from its beginning to its end. */
  private final class Attempt {
    private final Life life;
    private final List<Write> writes = new ArrayList<>();
    private final List<Future<RecordMetadata>> responses = new ArrayList<>();
    private final List<RecordMetadata> places = new ArrayList<>();

    /** Until the producer asks for a commit, each way out is an abort. */
    private End end = End.ABORTED;

    Attempt(Life life) {
      this.life = life;
    }

    void run(Intent intent, List<Draft> drafts, Consumer<Producer<?, ?>> sendOffsets)
        throws InterruptedException {
      life.producer().beginTransaction();
      try {
        drafts.forEach(this::send);
        if (intent != Intent.ABORT_EARLY) {
          sendOffsets.accept(life.producer());
          for (Future<RecordMetadata> response : responses) {
            places.add(response.get(DELIVERY_TIMEOUT_MS, TimeUnit.MILLISECONDS));
          }
        }
      } catch (KafkaException | ExecutionException | TimeoutException e) {
        work.trouble().add("producer", e);
        life.producer().abortTransaction();
        return;
      }
      switch (intent) {
        case COMMIT -> commit();
        case ABORT, ABORT_EARLY -> life.producer().abortTransaction();
        case REPLACE -> replace(drafts.getFirst().part());
        case ABANDON -> abandon();
      }
    }

    private void send(Draft draft) {
      Value value = draft.part().history().send(life.id());
      writes.add(new Write(draft.part().id(), value, draft.input()));
      responses.add(life.producer().send(Writer.record(draft.part(), value, random)));
    }

    private void commit() {
      end = End.UNKNOWN;
      life.producer().commitTransaction();
      end = End.COMMITTED;
      for (int i = 0; i < writes.size(); i++) {
        Write write = writes.get(i);
        work.acknowledged(work.parts().of(write.partition()), write.value(), places.get(i));
      }
    }

    private void replace(Part part) {
      current = newLife();
      end = End.REPLACED;
      try {
        if (random.nextBoolean()) {
          send(new Draft(part, Optional.empty()));
        }
        life.producer().commitTransaction();
        end = End.NOT_FENCED;
      } catch (KafkaException | IllegalStateException e) {
        work.trouble().add("replaced producer", e);
      } finally {
        life.end();
      }
    }

    private void abandon() {
      end = End.ABANDONED;
      abandonedIds++;
      close();
    }
  }
}
