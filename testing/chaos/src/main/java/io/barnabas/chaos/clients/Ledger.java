package io.barnabas.chaos.clients;

import io.barnabas.chaos.check.Findings;
import io.barnabas.chaos.check.PartitionHistory;
import io.barnabas.chaos.check.Value;
import io.barnabas.chaos.scenario.Report;
import io.barnabas.harness.ClientAccess;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.TopicPartition;

/**
 * The producers of one topic and what was acknowledged to them. The topic is judged by {@link
 * PartitionHistory}, as after random faults. For one thread.
 */
public final class Ledger {
  private final String topic;
  private final int partitions;
  private final long seed;
  private final List<NumberedProducer> producers = new ArrayList<>();
  private final WaitHistogram waits = new WaitHistogram();

  /** For a topic that exists and has no records. */
  public Ledger(String topic, int partitions, long seed) {
    this.topic = topic;
    this.partitions = partitions;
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
            new NumberedProducer.Load(topic, partitions, compression, perSecond, seed + id),
            waits));
    return producers.getLast();
  }

  /** All that were started, also those that have finished. */
  List<NumberedProducer> producers() {
    return List.copyOf(producers);
  }

  /** The waits of all producers for their acknowledgements, since the last call. */
  public WaitHistogram takeWaits() {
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
    for (NumberedProducer producer : producers) {
      producer.finish();
    }
    List<SentRecords> sent = producers.stream().map(NumberedProducer::sent).toList();
    Findings findings = new Findings();
    long read = 0;
    for (int number = 0; number < partitions; number++) {
      TopicPartition partition = new TopicPartition(topic, number);
      Audit audit = new Audit(partition, sent, findings);
      access.readAll(
          partition,
          record -> audit.read(record.offset(), Value.of(ByteBuffer.wrap(record.key()).getLong())));
      read += audit.end();
    }
    findings.forbidden().forEach(report::complain);
    return read;
  }

  /** The same, with a line in the report. */
  public long conclude(ClientAccess access, Report report)
      throws IOException, InterruptedException {
    long read = check(access, report);
    report.tell(
        "%n- %,d records acknowledged with acks=all, %,d in %s", acknowledgedCount(), read, topic);
    return read;
  }

  /** The final reading of one partition. */
  static final class Audit {
    private final List<SentRecords> sent;
    private final PartitionHistory history;
    private final PartitionHistory.Session reading;

    Audit(TopicPartition partition, List<SentRecords> sent, Findings findings) {
      this.sent = sent;
      history = new PartitionHistory(partition.toString(), findings);
      reading = history.session("the final reading");
      sent.forEach(each -> each.replay(partition.partition(), history));
    }

    void read(long offset, Value value) {
      reading.readFinally(offset, value.packed());
      sent.forEach(each -> each.found(value, offset, history));
    }

    /** Judges the partition, and returns how many records it has. */
    long end() {
      // These producers never give up a record, so no new epoch excuses a duplicate.
      history.check(_ -> 0);
      return history.finalCount();
    }
  }
}
