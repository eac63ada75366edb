package io.barnabas.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.harness.ClassPaths;
import io.barnabas.harness.ClusterProcess;
import io.barnabas.harness.JavaProcess;
import io.barnabas.world.simulated.fixtures.FreePorts;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.config.ConfigResource;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * The commands that hand moves to the controller, and those that show them. The tests are the steps
 * of one cluster's story. Its balancer only proposes, so that all moves are the commands' own.
 */
@Tag("soak")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Execution(ExecutionMode.SAME_THREAD)
class BalancerCommandsTest {
  private static final long LIMIT_MS = 120_000;
  private static final String QUEUED = "queued. The controller goes on";

  private Path directory;
  private List<Integer> httpPorts;
  private ClusterProcess cluster;
  private Admin admin;
  private Path watcherDirectory;
  private @Nullable Process watcher;

  @BeforeAll
  void start(@TempDir Path temporary) throws Exception {
    directory = temporary;
    watcherDirectory = Files.createDirectory(directory.resolve("watcher"));
    httpPorts = FreePorts.several(4);
    String classPath = ClassPaths.ofBuild().barnabas();
    List<String> launcher =
        JavaProcess.command(
            StartCache.options(classPath, "-Xmx256m"),
            classPath,
            "io.barnabas.cli.Main",
            List.of());
    cluster = ClusterProcess.barnabas(launcher, directory.resolve("cluster"), 3, this::settings);
    admin = cluster.clients().admin();
    List<NewTopic> topics =
        List.of(
            new NewTopic("orders", 12, (short) 3), new NewTopic("single", Map.of(0, List.of(2))));
    admin.createTopics(topics).all().get();
    Path lines =
        Files.writeString(directory.resolve("lines"), ("x".repeat(999) + "\n").repeat(4_000));
    output("produce single " + lines);
  }

  private Map<String, String> settings(int node) {
    return Map.of(
        "balancer.mode", "propose",
        "balancer.check.interval.ms", "500",
        "balancer.settle.ms", "1000",
        "broker.session.timeout.ms", "15000",
        "http.listener", "http://127.0.0.1:" + httpPorts.get(node - 1));
  }

  @AfterAll
  void stop() {
    try (var _ = cluster) {
      if (watcher != null) {
        watcher.destroyForcibly();
      }
      if (admin != null) {
        admin.close(Duration.ZERO);
      }
    }
  }

  @Test
  @Order(1)
  void aFourthBrokerLeadsThreeOfTwelvePartitionsAndTheNextPlanIsEmpty() throws Exception {
    Map<String, String> broker = new HashMap<>(settings(4));
    broker.put("process.roles", "broker");
    cluster.launch(4, broker).awaitReady();
    assertThat(await("cluster status", "only propose"))
        .contains("'barnabas cluster config set balancer.mode=on'")
        .contains("'barnabas topics replicas single 3'");

    assertThat(output("cluster balance --execute")).contains(QUEUED, "The cluster is balanced.");
    Await.until(
        "broker 4 leads its share",
        LIMIT_MS,
        () -> partitions("orders").stream().filter(each -> leader(each) == 4).count() == 3);
    assertThat(output("cluster balance")).contains("Nothing is to be moved.");
  }

  @Test
  @Order(2)
  void aSlowMoveIsShownEverywhereAndIsNoAlarm() throws Exception {
    beginWatcher("topics replicas single 2 --throttle 1KiB");
    assertThat(await("cluster moves", " copied, about "))
        .contains("single", "an operator asked for another replication factor");
    assertThat(output("cluster status")).contains("The balancer has 1 move running and 0 queued");
    assertThat(output("explain cluster")).contains("single-0 moves from 2 to 2,");
    assertThat(output("explain partition single 0")).contains("single-0 moves from 2 to 2,");
    assertThat(metrics())
        .contains("barnabas_balancer_running_moves 1")
        .containsPattern("barnabas_balancer_left_bytes [1-9]")
        .containsPattern("barnabas_balancer_left_seconds [1-9]");
  }

  @Test
  @Order(3)
  void maintenanceTakesTheLeadersAwayAndNamesThoseThatStay() throws Exception {
    assertThat(output("cluster maintenance 2 on"))
        .contains("still leads 1 partition with no other in-sync replica: single-0.");
    Await.until(
        "broker 2 leads no orders",
        LIMIT_MS,
        () -> partitions("orders").stream().noneMatch(each -> leader(each) == 2));
    assertThat(output("explain node 2")).contains("cluster maintenance 2 off");
    assertThat(await("cluster status", " maintenance "))
        .containsPattern("(?m)^ +2 .* maintenance ");
    assertThat(failure("cluster maintenance 9 on", 1)).contains("The cluster has no broker 9");
    assertThat(failure("cluster maintenance 2 maybe", 2)).contains("on or off");
  }

  @Test
  @Order(4)
  void theConsoleShowsTheMoveAndTheMaintenance() throws Exception {
    try (Browser browser = Browser.start()) {
      browser.open("http://127.0.0.1:%s/".formatted(httpPorts.getFirst()));
      browser.awaitText("[aria-label=Balancer]", "Moves running 1");
      browser.awaitText("[aria-label=Balancer] tbody tr", "another replication factor");
      browser.awaitText("[aria-label=Nodes] tbody tr", "Maintenance");
      browser.click("Pause balancer");
      browser.click("Pause");
      browser.awaitText("[aria-label=Balancer]", "The balancer is paused.");
      browser.awaitText("[aria-label=Balancer]", "barnabas cluster balance resume");
      browser.script("document.querySelector('[aria-label=Balancer]').scrollIntoView(); return 1");
      browser.fits("balancer");
      browser.click("Resume balancer");
      browser.click("Resume");
      browser.awaitText("[aria-label=Balancer]", "Pause balancer");
      assertThat(browser.errors()).isEmpty();
    }
  }

  @Test
  @Order(5)
  void aCancelledCommandFailsAndNoneBeginsUntilTheResume() throws Exception {
    assertThat(output("cluster maintenance 2 off")).contains("is not in maintenance");
    assertThat(failure("cluster balance --execute cancel", 2)).contains("after 'cancel'");
    assertThat(output("cluster balance cancel")).contains("The moves are cancelled");
    CommandLine.Result cancelled =
        CommandLine.end(watcherDirectory, Objects.requireNonNull(watcher));
    assertThat(cancelled.exitCode()).isOne();
    assertThat(cancelled.errors()).contains("cancelled or replaced the move of single-0");

    assertThat(failure("topics replicas single 2", 1)).contains("paused, so no move was queued");
    assertThat(output("cluster balance resume")).contains("resumed");
    assertThat(await("events", "resumed the balancer"))
        .contains("put broker 2 into maintenance", "cancelled the balancer's moves");
  }

  @Test
  @Order(6)
  void theMovesOfAnInterruptedCommandGoOnAndLeaveNoThrottle() throws Exception {
    beginWatcher("topics replicas single 2 --throttle 512KiB");
    Objects.requireNonNull(watcher).destroyForcibly().waitFor();
    Await.until("the copy ends", LIMIT_MS, () -> partitions("single").getFirst().isr().size() == 2);
    List<ConfigResource> resources = new ArrayList<>();
    resources.add(new ConfigResource(ConfigResource.Type.TOPIC, "single"));
    cluster
        .ids()
        .forEach(id -> resources.add(new ConfigResource(ConfigResource.Type.BROKER, "" + id)));
    assertThat(admin.describeConfigs(resources).all().get().values())
        .flatExtracting(config -> config.entries())
        .filteredOn(entry -> entry.name().contains("throttled") && !entry.isDefault())
        .isEmpty();
  }

  @Test
  @Order(7)
  void theStatusSaysWhenADeadBrokerIsReplacedAndItCanBeRemovedBefore() throws Exception {
    output("cluster config set balancer.mode=on");
    cluster.node(4).kill();
    assertThat(await("cluster status", "The balancer begins to replace the "))
        .containsPattern("replicas of node 4 in about \\d+ m");
    assertThat(output("cluster remove-broker 4")).contains(QUEUED, "Node 4 is unregistered.");
    await("cluster status", "All partitions have a leader and all their replicas in sync.");
  }

  @Test
  @Order(8)
  void pinsAreListedAndReleasedAndAFillWaitsUntilTheClusterIsStill() throws Exception {
    admin.createTopics(List.of(new NewTopic("placed", Map.of(0, List.of(2, 1))))).all().get();
    assertThat(await("cluster pins list placed --json", "pinnedTo"))
        .contains("{\"topic\":\"placed\",\"partition\":0,\"pinnedTo\":[2,1],\"replicas\":[2,1]}");
    assertThat(output("cluster pins add orders -p 3")).contains("Added 1 pin.");
    assertThat(output("cluster pins list")).containsPattern("(?m)^orders +3 ");
    assertThat(failure("cluster pins release", 2)).contains("--all");
    assertThat(failure("cluster pins release absent", 1)).contains("no such topic");
    output("cluster pins release --all");
    assertThat(output("cluster pins list")).contains("No partition is pinned.");

    output("cluster config set balancer.settle.ms=1h");
    cluster.launch(5, Map.of("process.roles", "broker", "http.listener", "")).awaitReady();
    assertThat(await("cluster status", "The balancer waits to fill broker 5"))
        .contains("It begins in about ");
    assertThat(output("explain node 5")).contains("waits to fill broker 5");
  }

  private void beginWatcher(String command) throws Exception {
    watcher = CommandLine.begin(watcherDirectory, arguments(command));
    Await.until(
        "the moves are queued",
        LIMIT_MS,
        () -> Files.readString(watcherDirectory.resolve("out")).contains(QUEUED));
  }

  private List<TopicPartitionInfo> partitions(String topic) throws Exception {
    var all = admin.describeTopics(List.of(topic)).allTopicNames().get();
    return Objects.requireNonNull(all.get(topic)).partitions();
  }

  private static int leader(TopicPartitionInfo partition) {
    return partition.leader() == null ? -1 : partition.leader().id();
  }

  private String metrics() throws IOException {
    StringBuilder all = new StringBuilder();
    for (int port : httpPorts) {
      URI page = URI.create("http://127.0.0.1:%s/metrics".formatted(port));
      try (InputStream in = page.toURL().openStream()) {
        all.append(new String(in.readAllBytes(), StandardCharsets.UTF_8));
      }
    }
    return String.join("\n", all.toString().lines().filter(it -> it.contains("balancer")).toList());
  }

  private String await(String command, String text) throws Exception {
    List<String> outputs = new ArrayList<>();
    Await.until(
        "'%s' says '%s'".formatted(command, text),
        LIMIT_MS,
        500,
        () -> outputs.add(run(command).output()) && outputs.getLast().contains(text));
    return outputs.getLast();
  }

  private String output(String command) throws Exception {
    CommandLine.Result result = run(command);
    assertThat(result.exitCode()).as("%s: %s", command, result).isZero();
    return result.output();
  }

  private String failure(String command, int exitCode) throws Exception {
    CommandLine.Result result = run(command);
    assertThat(result.exitCode()).as("%s: %s", command, result).isEqualTo(exitCode);
    return result.errors();
  }

  private CommandLine.Result run(String command) throws Exception {
    return CommandLine.run(arguments(command));
  }

  private List<String> arguments(String command) {
    return List.of((command + " -b " + cluster.node(1).bootstrapServers()).split(" ", -1));
  }
}
