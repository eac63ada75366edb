package io.barnabas.chaos.clients;

import io.barnabas.chaos.check.AnomalyKind;
import io.barnabas.chaos.check.Findings;
import io.barnabas.chaos.check.Value;
import io.barnabas.harness.Reads;
import io.barnabas.harness.Until;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.apache.kafka.clients.producer.ProducerRecord;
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

  private static final int UNCHECKED_TIMEOUT_MS = 5_000;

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

  /** The work on one more topic, which ends with this one and shares its findings. */
  public Workload beside(String topic) {
    Parts more = new Parts(List.of(topic), parts.all().size() / parts.topics().size(), findings);
    AckTimes clock = new AckTimes(more.all().size(), 0);
    return new Workload(
        clients, more, clock, trouble, findings, seed + 1, lifeMs, new AtomicInteger(), stopped);
  }

  /** The same work at another cluster, which asks for no authentication. */
  public Workload at(String bootstrapServers) {
    Clients others = new Clients(bootstrapServers, Optional.empty());
    return new Workload(others, parts, acks, trouble, findings, seed, lifeMs, producers, stopped);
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

  /**
   * Checks that the partitions have only got markers since they had these high watermarks. One can
   * follow the final reading if a new coordinator repeats it, or if a transaction times out that
   * had added the partition without writing to it.
   */
  public void checkOnlyMarkersFollow(Map<TopicPartition, Long> ends) throws IOException {
    Duration limit = Duration.ofMillis(Until.LIMIT_MS);
    try (var consumer = clients.consumer(IsolationLevel.READ_UNCOMMITTED, Map.of())) {
      consumer.assign(ends.keySet());
      ends.forEach(consumer::seek);
      Map<TopicPartition, Long> present = consumer.endOffsets(ends.keySet(), limit);
      ends.forEach((id, end) -> {
        long now = present.getOrDefault(id, 0L);
        if (now < end) {
          findings.add(
              AnomalyKind.WATERMARK_BACK, "%s ended at %s, and then at %s".formatted(id, end, now));
        }
      });
      Reads.upTo(
          consumer,
          present,
          limit,
          late ->
              findings.add(
                  AnomalyKind.NOT_WELL,
                  "%s got offset %s after the final reading"
                      .formatted(parts.of(late).id(), late.offset())));
    }
  }

  /**
   * Reads the committed records of a copy of these topics, which must be those of the final
   * reading.
   *
   * @return their number
   */
  public long readCopy(String copy, List<String> topics) throws IOException {
    AtomicLong count = new AtomicLong();
    var reader = parts.reader(copy).andThen(_ -> count.incrementAndGet());
    try (var consumer = clients.consumer(IsolationLevel.READ_COMMITTED, Map.of())) {
      for (String topic : topics) {
        Reads.topic(consumer, topic, reader);
      }
    }
    long expected =
        parts.all().stream()
            .filter(part -> topics.contains(part.id().topic()))
            .mapToLong(part -> part.history().finalCount())
            .sum();
    if (count.get() != expected) {
      findings.add(
          AnomalyKind.REPLICAS_DIFFER, "%s has %s of %s records".formatted(copy, count, expected));
    }
    return count.get();
  }

  /** Writes a record that no check looks for, to a topic that may be gone. */
  public void writeUnchecked(String topic) throws InterruptedException, ExecutionException {
    try (var producer = clients.producer(topic, UNCHECKED_TIMEOUT_MS, Map.of())) {
      producer.send(new ProducerRecord<>(topic, new byte[Long.BYTES])).get();
    } catch (KafkaException e) {
      throw new ExecutionException(e);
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
