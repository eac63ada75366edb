package io.barnabas.chaos.clients;

import io.barnabas.chaos.check.AnomalyKind;
import io.barnabas.chaos.check.Findings;
import io.barnabas.chaos.check.Value;
import io.barnabas.harness.Reads;
import io.barnabas.harness.Until;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;

/**
 * What all clients have in common.
 *
 * @param clients how they reach the cluster
 * @param parts that they work on
 * @param acks when acknowledgements came
 * @param trouble errors that they were told of
 * @param findings what must not be
 * @param seed of what they do
 * @param lifeMs how long a client lives, about; then another one takes its place
 * @param producers how many there have been
 * @param stopped whether they shall end
 */
public record Workload(
    Clients clients,
    Parts parts,
    AckTimes acks,
    ClientErrors trouble,
    Findings findings,
    long seed,
    int lifeMs,
    AtomicInteger producers,
    AtomicBoolean stopped) {

  /** Before any client has started. */
  public Workload(
      Clients clients, Parts parts, AckTimes acks, Findings findings, long seed, int lifeMs) {
    this(
        clients,
        parts,
        acks,
        new ClientErrors(findings),
        findings,
        seed,
        lifeMs,
        new AtomicInteger(),
        new AtomicBoolean());
  }

  /** One client from its beginning to its end, which should come at the given time. */
  interface Life {
    void live(long endMs) throws InterruptedException;
  }

  /** Runs one client after the other until told to stop. An error ends only the present one. */
  void repeat(String client, BooleanSupplier isOver, Random random, Life life) {
    while (!isOver.getAsBoolean()) {
      try {
        life.live(acks.nowMs() + lifeMs / 2 + random.nextInt(lifeMs));
      } catch (KafkaException e) {
        trouble.add(client, e);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return;
      }
    }
  }

  /** Puts the records below these ends into their histories, when nothing is written any more. */
  public void readFinally(Map<TopicPartition, Long> ends, IsolationLevel isolation) {
    try (var consumer = clients.consumer(isolation, Map.of())) {
      consumer.assign(ends.keySet());
      consumer.seekToBeginning(ends.keySet());
      Reads.upTo(
          consumer, ends, Duration.ofMillis(Until.LIMIT_MS), parts.finalReader(ends.keySet()));
    } catch (IOException | TimeoutException e) {
      findings.add(AnomalyKind.NOT_WELL, "the final reading: " + e.getMessage());
    }
  }

  boolean isStopped() {
    return stopped.get();
  }

  /** The cluster has promised to keep a value. In a transaction, the commit is that promise. */
  void acknowledged(Part part, Value value, RecordMetadata where) {
    part.history().acknowledged(value, where.hasOffset() ? where.offset() : -1);
    acks.acknowledged(part.index());
  }
}
