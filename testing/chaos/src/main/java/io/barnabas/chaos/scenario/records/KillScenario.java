package io.barnabas.chaos.scenario.records;

import io.barnabas.chaos.clients.Ledger;
import io.barnabas.chaos.scenario.Report;
import io.barnabas.chaos.scenario.Scenario;
import io.barnabas.chaos.scenario.Testbed;
import io.barnabas.harness.BrokerProcess;
import io.barnabas.harness.Until;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.kafka.clients.admin.NewTopic;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * SIGKILL of a broker in the middle of a load by idempotent producers, again and again on the same
 * directory. Afterwards every acknowledged record is where it was acknowledged, once and in order,
 * and Kafka's DumpLogSegments reads every file without a complaint.
 */
@Command(
    name = "kill",
    header = "SIGKILL of a node under load.",
    description = "Kills a broker under load, again and again, and checks what it kept.")
public final class KillScenario extends Scenario {
  private static final String TOPIC = "killed";
  private static final int PARTITIONS = 6;
  private static final int LEAST_DELAY_MS = 100;
  private static final int MOST_DELAY_MS = 2_000;
  private static final int PROGRESS_LIMIT_SECONDS = 60;
  private static final List<String> COMPRESSIONS = List.of("none", "lz4", "zstd");

  @Option(
      names = "--kills",
      defaultValue = "20",
      description = "How many times (default: ${DEFAULT-VALUE}).")
  private int kills;

  @Option(
      names = "--seed",
      defaultValue = "1",
      description = "Of the times and the records (default: ${DEFAULT-VALUE}).")
  private long seed;

  @Option(
      names = "--per-second",
      defaultValue = "6000",
      description = "Records a second of each of three producers (default: ${DEFAULT-VALUE}).")
  private int perSecond;

  @Override
  protected String run(Testbed bed, Report report) throws IOException, InterruptedException {
    try (BrokerProcess broker = bed.startNode()) {
      broker
          .clients()
          .createTopic(
              new NewTopic(TOPIC, PARTITIONS, (short) 1)
                  .configs(Map.of("segment.bytes", "4194304")));
      Ledger ledger = new Ledger(TOPIC, PARTITIONS, seed);
      COMPRESSIONS.forEach(each -> ledger.startProducer(broker.clients(), perSecond, each));
      killAgainAndAgain(broker, ledger, report);
      ledger.conclude(broker.clients(), report);
      broker.stop();
      SegmentDump.check(broker.dataDirectory(), TOPIC, report);
    }
    return "Each acknowledged record is there once, in order, at its offset.";
  }

  @Override
  protected boolean supportsKafka() {
    return true;
  }

  private void killAgainAndAgain(BrokerProcess broker, Ledger ledger, Report report)
      throws IOException, InterruptedException {
    Random random = new Random(seed);
    report.table(
        "kill",
        "after the restart, ms",
        "acknowledged before",
        "restart to ready, ms",
        "kill to next acknowledgement, ms");
    awaitMore(ledger, 0);
    for (int kill = 1; kill <= kills; kill++) {
      int delayMs = random.nextInt(LEAST_DELAY_MS, MOST_DELAY_MS);
      Thread.sleep(delayMs);
      broker.kill();
      long killedNanos = System.nanoTime();
      long before = ledger.acknowledgedCount();
      broker.restart();
      long readyMs = broker.uptimeMs();
      awaitMore(ledger, before);
      report.row(kill, delayMs, before, readyMs, Until.millisSince(killedNanos));
    }
  }

  private static void awaitMore(Ledger ledger, long than) throws IOException, InterruptedException {
    long deadline = System.nanoTime() + PROGRESS_LIMIT_SECONDS * 1_000_000_000L;
    while (ledger.acknowledgedCount() <= than) {
      if (System.nanoTime() > deadline) {
        throw new IOException("no acknowledgement for " + PROGRESS_LIMIT_SECONDS + " s");
      }
      Thread.sleep(1);
    }
  }
}
