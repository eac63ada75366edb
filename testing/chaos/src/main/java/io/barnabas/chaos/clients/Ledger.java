package io.barnabas.chaos.clients;

import io.barnabas.chaos.check.Findings;
import io.barnabas.chaos.check.PartitionHistory;
import io.barnabas.chaos.scenario.Report;
import io.barnabas.harness.ClientAccess;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;

/**
 * The producers of one topic and what was acknowledged to them. The topic is judged by {@link
 * PartitionHistory}, as after random faults. For one thread.
 */
public final class Ledger {
  private static final int MEMBER_LIFE_MS = 20_000;

  private final String topic;
  private final Findings findings = new Findings();
  private final Parts parts;
  private final long seed;
  private final List<NumberedProducer> producers = new ArrayList<>();
  private final Latencies waits = new Latencies();

  /** For a topic that exists and has no records. */
  public Ledger(String topic, int partitions, long seed) {
    this.topic = topic;
    parts = new Parts(List.of(topic), partitions, findings);
    this.seed = seed;
  }

  /** Starts one more producer, without compression. */
  public NumberedProducer startProducer(ClientAccess access, int perSecond) {
    return startProducer(access, perSecond, "none");
  }

  /** Starts one more producer. */
  public NumberedProducer startProducer(ClientAccess access, int perSecond, String compression) {
    int id = producers.size();
    producers.add(
        new NumberedProducer(
            id,
            access,
            new NumberedProducer.Load(parts.all(), compression, perSecond, seed + id),
            waits));
    return producers.getLast();
  }

  /** A share group on the topic, which has not begun. Its anomalies count as this ledger's. */
  public QueueRun queue(ClientAccess access) {
    Clients clients = new Clients(access.bootstrapServers(), Optional.empty());
    AckTimes clock = new AckTimes(parts.all().size(), 0);
    return new QueueRun(new Workload(clients, parts, clock, findings, seed, MEMBER_LIFE_MS));
  }

  /** Reads what the topic has so far. The final check compares this reading too. */
  public void readSoFar(ClientAccess access, String reader) throws IOException {
    read(access, parts.reader(reader));
  }

  /** All that were started, also those that have finished. */
  List<NumberedProducer> producers() {
    return List.copyOf(producers);
  }

  /** The waits of all producers for their acknowledgements, since the last call. Any thread. */
  public Latencies.Summary takeWaits() {
    return waits.take();
  }

  /** How many records all producers have had acknowledged. */
  public long acknowledgedCount() {
    return producers.stream().mapToLong(NumberedProducer::acknowledgedCount).sum();
  }

  /**
   * Finishes the producers, reads the topic, and complains of records that are lost, duplicated,
   * misplaced or out of order.
   *
   * @return how many records the topic has
   */
  public long check(ClientAccess access, Report report) throws IOException, InterruptedException {
    readFinally(access);
    return judge(report);
  }

  /** The first half of {@link #check}. */
  public void readFinally(ClientAccess access) throws IOException, InterruptedException {
    for (NumberedProducer producer : producers) {
      producer.finish();
    }
    read(access, parts.finalReader(parts.ids()));
  }

  private void read(ClientAccess access, Consumer<ConsumerRecord<byte[], byte[]>> reader)
      throws IOException {
    for (TopicPartition partition : parts.ids()) {
      access.readAll(partition, reader);
    }
  }

  /** The second half of {@link #check}. */
  public long judge(Report report) {
    // These producers never give up a record, so no new epoch excuses a duplicate.
    parts.all().forEach(part -> part.history().check(_ -> 0));
    findings.forbidden().forEach(report::complain);
    return parts.sum(PartitionHistory::finalCount);
  }

  /** The same, with a line in the report. */
  public long conclude(ClientAccess access, Report report)
      throws IOException, InterruptedException {
    long read = check(access, report);
    report.tell(
        "%n- %,d records acknowledged with acks=all, %,d in %s", acknowledgedCount(), read, topic);
    return read;
  }
}
