package io.barnabas.chaos.clients;

import io.barnabas.chaos.scenario.Report;
import io.barnabas.harness.ClientAccess;
import io.barnabas.harness.Until;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.GroupProtocol;
import org.apache.kafka.common.KafkaException;

/**
 * Two producers and a consumer group of each protocol on one topic, and their waits. One thread.
 */
public final class Traffic implements AutoCloseable {
  /** The topic. */
  public static final String TOPIC = "ledger";

  /** How many partitions it must have. */
  public static final int PARTITIONS = 6;

  private static final int PRODUCERS = 2;
  private static final int PROBE_MS = 5;

  /**
   * The load.
   *
   * @param perSecond records of each producer
   * @param pauseMs for which the clients work between two steps
   * @param hasStaticMembers such members keep their partitions when they restart
   */
  public record Plan(int perSecond, long pauseMs, boolean hasStaticMembers, long seed) {}

  /**
   * The longest times of one step. Gaps hide a pause of one partition; the waits of single records
   * show it.
   *
   * @param ackGapMs between two acknowledgements
   * @param ackMs from sending a record to its acknowledgement
   * @param pollGapMs between two polls with records
   * @param readMs from creating a record to reading it
   * @param threadMs for which this machine kept a thread from a processor, which explains long
   *     waits
   */
  public record Waits(long ackGapMs, long ackMs, long pollGapMs, long readMs, long threadMs) {}

  private final Plan plan;
  private final Ledger ledger;
  private final List<GroupReader> readers;
  private final Latencies delays = new Latencies();
  private final Repeater probe = new Repeater("the scheduling probe", Duration.ZERO, this::probe);
  private List<NumberedProducer> atWork;

  /** Starts the clients. The topic must exist. */
  public Traffic(ClientAccess access, Plan plan) {
    this.plan = plan;
    ledger = new Ledger(TOPIC, PARTITIONS, plan.seed());
    readers =
        Stream.of(GroupProtocol.CLASSIC, GroupProtocol.CONSUMER)
            .map(each -> new GroupReader(each, access, TOPIC, PARTITIONS, plan.hasStaticMembers()))
            .toList();
    atWork = startProducers(access);
  }

  /** Measures how long this machine lets a thread wait for a processor. */
  private void probe() throws InterruptedException {
    long beganNanos = System.nanoTime();
    Thread.sleep(PROBE_MS);
    delays.add(System.nanoTime() - beganNanos - PROBE_MS * 1_000_000L);
  }

  private List<NumberedProducer> startProducers(ClientAccess access) {
    return IntStream.range(0, PRODUCERS)
        .mapToObj(_ -> ledger.startProducer(access, plan.perSecond()))
        .toList();
  }

  /** Returns once no partition moves between members any more, and records flow. */
  public void awaitSteady() throws IOException, InterruptedException {
    for (GroupReader reader : readers) {
      Until.holds(reader + " is balanced", reader::isBalanced);
    }
    awaitProgress();
  }

  /** Returns once the producers have gone on, and the groups have read and committed as much. */
  public void awaitProgress() throws IOException, InterruptedException {
    Thread.sleep(plan.pauseMs());
    for (NumberedProducer producer : atWork) {
      producer.awaitProgress();
    }
    long written = ledger.acknowledgedCount();
    for (GroupReader reader : readers) {
      long commits = reader.acknowledgedCommits();
      Until.holds(reader + " catches up", () -> readCount(reader) >= written);
      Until.holds(reader + " commits", () -> reader.acknowledgedCommits() > commits);
    }
  }

  private static long readCount(GroupReader reader) {
    if (reader.failure().isPresent()) {
      throw new KafkaException(reader + " ended", reader.failure().get());
    }
    return reader.readCount();
  }

  /** Starts producers with another access, and ends the old ones once the new ones write. */
  public void moveProducers(ClientAccess access) throws IOException, InterruptedException {
    List<NumberedProducer> old = atWork;
    atWork = startProducers(access);
    awaitProgress();
    for (NumberedProducer producer : old) {
      producer.finish();
    }
  }

  /** Restarts one member after the other with another access. */
  public void moveReaders(ClientAccess access) throws IOException, InterruptedException {
    for (GroupReader reader : readers) {
      reader.moveTo(access);
    }
  }

  /** The longest times since the last call. Any thread, while no producer is being started. */
  public Waits takeWaits() {
    return new Waits(
        longest(ledger.producers(), NumberedProducer::takeLongestGapMs),
        (long) ledger.takeWaits().longestMs(),
        longest(readers, GroupReader::takeLongestGapMs),
        longest(readers, GroupReader::takeLongestWaitMs),
        (long) delays.take().longestMs());
  }

  private static <C> long longest(List<C> clients, ToLongFunction<C> time) {
    return clients.stream().mapToLong(time).max().orElseThrow();
  }

  /** Returns a complaint for each stored offset that is lower than an acknowledged commit. */
  public List<String> checkOffsets(Admin admin) throws InterruptedException, ExecutionException {
    List<String> complaints = new ArrayList<>();
    for (GroupReader reader : readers) {
      complaints.addAll(reader.checkOffsets(admin));
    }
    return complaints;
  }

  /** Ends the clients, and checks that the groups have read every acknowledged record. */
  public void conclude(ClientAccess access, Report report)
      throws IOException, InterruptedException {
    long records = ledger.conclude(access, report);
    for (GroupReader reader : readers) {
      Until.holds(reader + " reads all records", () -> reader.readCount() >= records);
      reader.finish();
      reader.failure().ifPresent(failure -> report.complain(reader + " ended: " + failure));
      report.tell("- %,d commits of %s acknowledged", reader.acknowledgedCommits(), reader);
    }
  }

  @Override
  public void close() {
    probe.abandon();
  }
}
