package io.barnabas.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.server.NodeCatalog;
import io.barnabas.world.heap.HeapShare;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The shipped alert rules. The tests of faults also evaluate them with real scrapes. */
@Tag("soak")
class AlertRulesTest {
  private static final String CONTROLLER = "kafka_controller_kafkacontroller_";
  private static final String REPLICAS = "kafka_server_replicamanager_";
  private static final String REMOTE = "kafka_server_brokertopicmetrics_remote";
  private static final String DIRECTORY = "barnabas_log_directory_%s{directory=\"/data\"} %s";
  private static final String MIRROR = "barnabas_mirror_%s{mirror=\"m\"} %s";
  private static final String MIRRORED = "barnabas_mirror_%s{mirror=\"m\",topic=\"t\"} %s";
  private static final String HEAP_REFUSALS =
      "barnabas_heap_share_refusals_total{share=\"%s\"} 0+1";
  private static final String STARTING = "kafka_server_kafkaserver_brokerstate 1";
  private static final String VOTERS = "kafka_server_raftmetrics_number_of_voters ";

  /** The time of promtool's tests begins at 0. */
  private static final String CERTIFICATE =
      "barnabas_certificate_expiry_timestamp_seconds{listener=\"TLS\"} ";

  private static final String QUEUE =
      "barnabas_queue_%s{group=\"g\",topic=\"t\",partition=\"0\"} %s";

  /** One for each rule, and for each side of an {@code or}. */
  private static final List<Alerts.Case> CASES =
      List.of(
          fires("NodeDown", "up 0"),
          fires("ClusterMissing", "up " + Alerts.VANISHES),
          fires("VoterMissing", VOTERS + 2),
          fires(
              "VoterMissing",
              VOTERS + 1,
              "kafka_server_raftmetrics_current_state{current_state=\"observer\"} 1",
              "up 1"),
          fires("NodeDoesNotServe", STARTING, CONTROLLER + "activecontrollercount 1"),
          fires("NodeDoesNotServe NoActiveController", STARTING),
          fires("CertificateExpiresSoon", CERTIFICATE + 1_000_000),
          fires("CertificateExpires", CERTIFICATE + 1),
          fires("NoActiveController", CONTROLLER + "activecontrollercount 0"),
          fires("PartitionsWithoutLeader", CONTROLLER + "offlinepartitionscount 1"),
          fires(
              "UncleanElection",
              "kafka_controller_controllerstats_uncleanleaderelections_total 0+1"),
          fires("WritesRefused", REPLICAS + "underminisrpartitioncount 1"),
          fires("UnderReplicated", REPLICAS + "underreplicatedpartitions 1"),
          fires("BrokerAway", CONTROLLER + "fencedbrokercount 1"),
          fires("BrokerFlaps", "barnabas_broker_recent_failures{broker=\"1\"} 3"),
          fires(
              "HealingStalled UnderReplicated",
              "barnabas_balancer_stalled{cause=\"any\"} 1",
              REPLICAS + "underreplicatedpartitions 1"),
          fires("DataDirectoryFailed", "kafka_log_logmanager_offlinelogdirectorycount 1"),
          fires("DiskHangs", DIRECTORY.formatted("unanswered_seconds", 2)),
          fires(
              "DiskFills",
              DIRECTORY.formatted("free_bytes", 10),
              DIRECTORY.formatted("size_bytes", 100)),
          fires(
              "DiskFills",
              DIRECTORY.formatted("free_bytes", "1000-1"),
              DIRECTORY.formatted("size_bytes", 1000)),
          fires("RecordsLost", DIRECTORY.formatted("unaccepted_losses", 1)),
          fires("StrayFolders", DIRECTORY.formatted("stray_folders", 1)),
          fires("BackgroundTaskFails", "barnabas_task_failing{task=\"SWEEP\"} 1"),
          fires("BackupIsOld", "barnabas_task_success_age_seconds{task=\"BACKUPS\"} 0+60"),
          fires("BackupIsOld", REMOTE + "logmetadatacount{topic=\"t\"} 1"),
          fires("GroupIsStuck", "barnabas_group_stuck_partitions{consumergroup=\"g\"} 1"),
          fires(
              "GroupFallsBehind",
              "kafka_consumergroup_lag{consumergroup=\"g\",topic=\"t\",partition=\"0\"} 20000+1"),
          fires(
              "DeadLettersNotWritten",
              QUEUE.formatted("pending_dead_letters", 1),
              QUEUE.formatted("writes_failing", 1)),
          fires("MirrorLacksRecords", MIRROR.formatted("stopped_partitions", 1)),
          fires("MirrorLacksRecords", MIRROR.formatted("late_writes", 1)),
          fires("MirrorDiffers", MIRROR.formatted("differing_topics", 1)),
          fires("MirrorFallsBehind", MIRRORED.formatted("lag_seconds", 400)),
          fires("MirrorFallsBehind", MIRRORED.formatted("failing_partitions", 1)),
          fires("MirrorFallsBehind", MIRROR.formatted("source_failing", 1)),
          fires("ObjectStoreFails", "barnabas_tiering_failing_partitions 1"),
          fires("ObjectStoreFails", REMOTE + "fetcherrors_total 0+1"),
          fires("HeapRefusesWork", HEAP_REFUSALS.formatted("groups")),
          fires("ManyOpenFiles", "process_open_fds 90", "process_max_fds 100"),
          fires("Busy", "kafka_server_kafkarequesthandlerpool_requesthandleravgidle_percent 0.05"));

  /** A node without queues, stuck groups, TLS or anything to heal has no samples of these. */
  private static final Pattern ONLY_DECLARED =
      Pattern.compile("barnabas_(queue|balancer|group_stuck|certificate)_.*");

  @TempDir private Path directory = Path.of("target");

  private static Alerts.Case fires(String alerts, String... samples) {
    return new Alerts.Case(
        List.of(samples), Stream.of(alerts.split(" ", -1)).map(it -> "Barnabas" + it).toList());
  }

  @Test
  void eachRuleHasACase() throws IOException {
    assertThat(
            Pattern.compile("- alert: (\\w+)")
                .matcher(Files.readString(Alerts.RULES))
                .results()
                .map(found -> found.group(1)))
        .hasSameElementsAs(CASES.stream().flatMap(each -> each.alerts().stream()).toList());
  }

  @Test
  void eachCaseFiresItsRuleAndNoOther() throws Exception {
    Assumptions.assumeTrue(Alerts.canBeEvaluated(), "Install promtool, from Prometheus.");
    Alerts.promtool("check", Alerts.RULES);
    Alerts.evaluate(directory, CASES);
  }

  @Test
  void eachCaseFiresForItsOwnClusterAlone() throws Exception {
    Assumptions.assumeTrue(Alerts.canBeEvaluated(), "Install promtool, from Prometheus.");
    Alerts.evaluateAmongHealthy(directory, CASES);
  }

  @Test
  void aJobThatHasNeverHadATargetIsMissing() throws Exception {
    Assumptions.assumeTrue(Alerts.canBeEvaluated(), "Install promtool, from Prometheus.");
    Alerts.evaluate(directory, List.of(fires("ClusterMissing", "up " + Alerts.NEVER)));
  }

  @Test
  void aShortLivedCertificateThatIsRenewedFiresNothing() throws Exception {
    Assumptions.assumeTrue(Alerts.canBeEvaluated(), "Install promtool, from Prometheus.");
    Alerts.evaluate(
        directory, List.of(new Alerts.Case(List.of(CERTIFICATE + "86400+60"), List.of())));
  }

  @Test
  void alertsAboutGroupsCanBeRoutedApart() throws IOException {
    assertThat(Files.readString(Alerts.RULES).split("- alert: ", -1))
        .filteredOn(rule -> rule.startsWith("Barnabas"))
        .isNotEmpty()
        .allSatisfy(rule ->
            assertThat(rule)
                .contains(
                    rule.matches("(?s).*labels[.](consumer)?group\\b.*")
                        ? "scope: application"
                        : "scope: cluster"));
  }

  @Test
  void theDashboardShowsOneCluster() throws IOException {
    assertThat(Files.readAllLines(Alerts.RULES.resolveSibling("dashboard.json")))
        .filteredOn(line -> line.contains("\"expr\""))
        .isNotEmpty()
        .allMatch(line -> line.contains("$namespace") && line.contains("$cluster"));
  }

  @Test
  void theHeapAlertsForTheSharesOfWhichExplainWarns() throws Exception {
    Assumptions.assumeTrue(Alerts.canBeEvaluated(), "Install promtool, from Prometheus.");
    Alerts.evaluate(
        directory,
        NodeCatalog.HEAP_SHARES.stream()
            .filter(HeapShare::borrows)
            .map(share ->
                new Alerts.Case(
                    List.of(HEAP_REFUSALS.formatted(share.label())),
                    share.holdsUpClients() ? List.of("BarnabasHeapRefusesWork") : List.of()))
            .toList());
  }

  @Test
  void aHealthyNodeFiresNothingAndHasTheMetricsOfTheCases() throws Exception {
    try (ServedNode source = ServedNode.start(directory.resolve("source"), Map.of());
        ServedNode node =
            ServedNode.start(
                directory.resolve("data"),
                TieringCommandsTest.settings(directory.resolve("store")))) {
      Terminal terminal = node.terminal();
      source.terminal().output("topics create copied");
      terminal.output("mirror create m --from " + source.address());
      terminal.output("topics create t" + TieringCommandsTest.TIERED);
      TieringCommandsTest.upload(node, directory, "t", 0);
      terminal.output("consume t --group g --max 1");
      terminal.await(0, "mirror status m --json", "\"caughtUp\":true");
      node.awaitMetric("kafka_consumergroup_lag{");
      node.awaitMetric("barnabas_task_success_age_seconds{task=\"BACKUPS\"}");

      String scrape = node.get("/metrics");
      List<String> real =
          scrape.lines().filter(it -> !it.startsWith("#")).map(AlertRulesTest::shape).toList();
      assertThat(CASES.stream().flatMap(each -> each.samples().stream()).map(AlertRulesTest::shape))
          .filteredOn(shape -> !shape.startsWith("up ") && !real.contains(shape))
          .allMatch(ONLY_DECLARED.asMatchPredicate())
          .allMatch(
              shape -> scrape.contains("# TYPE " + shape.substring(0, shape.indexOf(' ') + 1)));
      Alerts.assertFiring(node, directory);
    }
  }

  /** A sample's name and the names of its labels. */
  private static String shape(String line) {
    Matcher sample = Alerts.SAMPLE.matcher(line);
    assertThat(sample.matches()).as(line).isTrue();
    return sample.group(1)
        + " "
        + Pattern.compile("(\\w+)=\"")
            .matcher(Objects.requireNonNullElse(sample.group(2), ""))
            .results()
            .map(label -> label.group(1))
            .sorted()
            .toList();
  }
}
