package io.barnabas.conformance.load;

import io.barnabas.harness.ClientAccess;
import io.barnabas.harness.Until;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.GroupProtocol;

/** The clients of a cluster that is being secured, and their waits in each step. For one thread. */
final class SecuringRun {
  static final String TOPIC = "ledger";

  private static final String USER = "app";
  private static final int PARTITIONS = 6;
  private static final int PRODUCERS = 2;

  /**
   * The limit and the load.
   *
   * @param pauseMs for which the clients work between two restarts
   * @param perSecond records of each producer
   */
  record Plan(long longestWaitMs, long pauseMs, int perSecond) {}

  private final SecuringCluster cluster;
  private final LoadReport report;
  private final Plan plan;

  /** All that have ever written, by id. The last {@link #PRODUCERS} are at work. */
  private final List<NumberedProducer> producers = new ArrayList<>();

  private final List<GroupReader> readers = new ArrayList<>();

  SecuringRun(SecuringCluster cluster, LoadReport report, Plan plan) {
    this.cluster = cluster;
    this.report = report;
    this.plan = plan;
  }

  void run() throws IOException, InterruptedException, ExecutionException {
    WaysIn ways = new WaysIn(cluster);
    begin();
    try (LateThread late = new LateThread()) {
      report.table(
          "step; longest times, ms",
          "between acknowledgements",
          "until one",
          "between polls with records",
          "until a record is read",
          "a thread");
      cluster.createUser(SecuringCluster.ADMIN);
      endStep("the nodes' user", late);
      restartEach("1, new listener", cluster::addListener, late);
      admitUser();
      endStep("users and rules", late);
      moveProducers(late);
      ways.tryOldWays();
      moveReaders(late);
      restartEach("2, nodes move", (_, settings) -> cluster.moveNode(settings), late);
      restartEach("3, old ways close", cluster::closeOldWays, late);
    }
    ways.conclude(report);
    conclude();
  }

  private void begin() throws IOException, InterruptedException, ExecutionException {
    try (Admin admin = cluster.open().admin()) {
      NewTopic topic = new NewTopic(TOPIC, PARTITIONS, (short) SecuringCluster.NODES);
      admin.createTopics(List.of(topic)).all().get();
    }
    for (GroupProtocol protocol : List.of(GroupProtocol.CLASSIC, GroupProtocol.CONSUMER)) {
      readers.add(new GroupReader(protocol, cluster.open(), TOPIC, PARTITIONS, true));
    }
    startProducers(cluster.open());
    for (GroupReader reader : readers) {
      Until.holds(reader + " is balanced", reader::isBalanced);
    }
    awaitProgress();
    var _ = takeWaits();
  }

  private void startProducers(ClientAccess access) {
    for (int i = 0; i < PRODUCERS; i++) {
      int id = producers.size();
      producers.add(
          new NumberedProducer(
              id,
              access,
              new NumberedProducer.Load(TOPIC, PARTITIONS, "none", plan.perSecond(), id)));
    }
  }

  private List<NumberedProducer> atWork() {
    return List.copyOf(producers.subList(producers.size() - PRODUCERS, producers.size()));
  }

  private void restartEach(String step, SecuringCluster.Edit edit, LateThread late)
      throws IOException, InterruptedException {
    for (int id : cluster.nodes().ids()) {
      cluster.restart(id, edit);
      endStep(step + ": node " + id, late);
    }
  }

  private void admitUser() throws IOException, InterruptedException {
    cluster.moveOperator();
    cluster.createUser(USER);
    cluster.createUser(WaysIn.USER_WITHOUT_RIGHTS);
    cluster.command("", "acls create --user app --topic " + TOPIC + " read write");
    cluster.command("", "acls create --user app --group readers- --prefix read");
  }

  /**
   * New producers log in, and the old ones end once the new ones write. So a new producer's wait
   * for its first acknowledgement is no pause. Its first records are older by that wait when they
   * are read, so only the gaps of the readers count here.
   */
  private void moveProducers(LateThread late) throws IOException, InterruptedException {
    List<NumberedProducer> old = atWork();
    startProducers(cluster.secured(USER));
    awaitProgress();
    for (NumberedProducer producer : old) {
      producer.finish();
    }
    awaitProgress();
    Waits waits = takeWaits();
    tell("producers move (no limit until a record is read)", waits, late);
    judge("producers move", Math.max(waits.ofProducersMs(), waits.pollGapMs()));
  }

  /** A member does not read while it restarts. That pause is its own, so it has no limit. */
  private void moveReaders(LateThread late) throws IOException, InterruptedException {
    for (GroupReader reader : readers) {
      reader.moveTo(cluster.secured(USER));
    }
    awaitProgress();
    Waits waits = takeWaits();
    tell("consumers restart to move (no limit for them)", waits, late);
    judge("consumers move", waits.ofProducersMs());
  }

  private void endStep(String step, LateThread late) throws IOException, InterruptedException {
    awaitProgress();
    Waits waits = takeWaits();
    tell(step, waits, late);
    judge(step, Math.max(waits.ofProducersMs(), waits.ofReadersMs()));
  }

  private void tell(String step, Waits waits, LateThread late) {
    report.row(
        step, waits.ackGapMs(), waits.ackMs(), waits.pollGapMs(), waits.readMs(), late.takeMs());
  }

  private void judge(String step, long waitedMs) {
    if (waitedMs > plan.longestWaitMs()) {
      report.complain(step + ": a client waited for " + waitedMs + " ms");
    }
  }

  /** Returns once the producers have gone on, and the groups have read and committed as much. */
  private void awaitProgress() throws IOException, InterruptedException {
    Thread.sleep(plan.pauseMs());
    for (NumberedProducer producer : atWork()) {
      long before = producer.acknowledgedCount();
      Until.holds("a producer goes on", () -> producer.acknowledgedCount() > before);
    }
    long written = acknowledgedCount();
    for (GroupReader reader : readers) {
      long commits = reader.acknowledgedCommits();
      Until.holds(reader + " catches up", () -> readCount(reader) >= written);
      Until.holds(reader + " commits", () -> reader.acknowledgedCommits() > commits);
    }
  }

  private static long readCount(GroupReader reader) {
    if (reader.failure().isPresent()) {
      throw new AssertionError(reader + " ended", reader.failure().get());
    }
    return reader.readCount();
  }

  private long acknowledgedCount() {
    return producers.stream().mapToLong(NumberedProducer::acknowledgedCount).sum();
  }

  /** Gaps hide a pause of one partition. The times of single records show it. */
  private record Waits(long ackGapMs, long ackMs, long pollGapMs, long readMs) {
    long ofProducersMs() {
      return Math.max(ackGapMs, ackMs);
    }

    long ofReadersMs() {
      return Math.max(pollGapMs, readMs);
    }
  }

  private Waits takeWaits() {
    return new Waits(
        longest(producers, NumberedProducer::takeLongestGapMs),
        TimeUnit.NANOSECONDS.toMillis(longest(producers, NumberedProducer::takeLongestWaitNanos)),
        longest(readers, GroupReader::takeLongestGapMs),
        longest(readers, GroupReader::takeLongestWaitMs));
  }

  private static <C> long longest(List<C> clients, ToLongFunction<C> time) {
    return clients.stream().mapToLong(time).max().orElseThrow();
  }

  /** Ends the load, and compares the topic and the offsets with the answers that clients got. */
  private void conclude() throws IOException, InterruptedException, ExecutionException {
    for (NumberedProducer producer : atWork()) {
      producer.finish();
    }
    Ledger.Verdict records =
        Ledger.check(cluster.secured(USER), TOPIC, PARTITIONS, producers, Set.of());
    records.complaints().forEach(report::complain);
    try (Admin admin = cluster.secured(SecuringCluster.ADMIN).admin()) {
      for (GroupReader reader : readers) {
        Until.holds(reader + " reads all records", () -> reader.readCount() >= records.read());
        reader.finish();
        reader.failure().ifPresent(failure -> report.complain(reader + " ended: " + failure));
        reader.checkOffsets(admin).forEach(report::complain);
      }
    }
    for (int id : cluster.nodes().ids()) {
      cluster.checkOutput(id);
    }
    report.tell(
        "\n%s records acknowledged, %s in the topic\n"
            .formatted(acknowledgedCount(), records.read()));
  }
}
