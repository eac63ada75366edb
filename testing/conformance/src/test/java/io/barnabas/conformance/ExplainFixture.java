package io.barnabas.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.admin.explain.Cause;
import io.barnabas.admin.explain.ClusterCause;
import io.barnabas.admin.explain.Explanation;
import io.barnabas.admin.explain.Finding;
import io.barnabas.cli.Commands;
import io.barnabas.harness.ClassPaths;
import io.barnabas.harness.ClientAccess;
import io.barnabas.harness.ClusterProcess;
import io.barnabas.harness.JavaProcess;
import io.barnabas.reports.json.Json;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * One test's use of three real nodes, and of the commands that explain them. What the commands
 * printed is in {@code target/explain/TEST.txt}.
 *
 * <p>Clients are anonymous, and may use every resource that has no ACL. Retention never runs. A
 * test uses its own topics, groups and client ids; nodes that it has ended are restarted after it.
 *
 * @param options name the cluster in each command
 */
record ExplainFixture(ClusterProcess cluster, Admin admin, Path transcript, List<String> options) {
  private static final Path TARGET = Path.of("target");
  private static final long LIMIT_MS = 180_000;

  /** Each look asks all nodes, so they are further apart than those of {@link Await}. */
  private static final long LOOK_PAUSE_MS = 300;

  /** The same with commands for another cluster or another user. */
  ExplainFixture withOptions(String... others) {
    return new ExplainFixture(cluster, admin, transcript, List.of(others));
  }

  ClientAccess clients() {
    return cluster.clients();
  }

  /** Creates a topic with a replica on each node, and waits until they are in the ISR. */
  String topic(String name, int partitions, Map<String, String> configs) throws Exception {
    return topic(new NewTopic(name, partitions, (short) cluster.size()).configs(configs));
  }

  String topic(NewTopic topic) throws Exception {
    admin.createTopics(List.of(topic)).all().get();
    awaitPartitions(topic.name(), each -> each.isr().size() == each.replicas().size());
    return topic.name();
  }

  /** Waits until a condition holds for all partitions of a topic. */
  void awaitPartitions(String topic, Predicate<TopicPartitionInfo> condition) throws Exception {
    Await.until(
        "the partitions of " + topic,
        LIMIT_MS,
        () -> {
          try {
            return admin.describeTopics(List.of(topic)).allTopicNames().get().values().stream()
                .flatMap(each -> each.partitions().stream())
                .allMatch(condition);
          } catch (ExecutionException e) {
            if (e.getCause() instanceof UnknownTopicOrPartitionException) {
              return false;
            }
            throw e;
          }
        });
  }

  /** Waits until {@code explain} has a finding with this cause; see the other method. */
  Explanation explain(Cause cause, String... subject) throws Exception {
    return explain(explanation -> explanation.has(cause), subject);
  }

  /**
   * Repeats {@code explain --json} until a condition holds. Then checks the exit code and the
   * suggested commands, and runs the command for people.
   *
   * @param subject such as {@code "group", "billing"}
   */
  Explanation explain(Predicate<Explanation> condition, String... subject) throws Exception {
    List<String> command = Stream.concat(Stream.of("explain"), Stream.of(subject)).toList();
    List<String> asJson = new ArrayList<>(command);
    asJson.add("--json");
    AtomicReference<CommandLine.Result> last = new AtomicReference<>();
    try {
      Await.until(
          String.join(" ", command),
          LIMIT_MS,
          LOOK_PAUSE_MS,
          () -> {
            CommandLine.Result result = run(asJson);
            assertThat(result.exitCode()).as(result.errors()).isNotEqualTo(2);
            last.set(result);
            return result.exitCode() != 1 && condition.test(parse(result));
          });
    } catch (AssertionError e) {
      throw new AssertionError(e.getMessage() + "; last: " + last.get(), e);
    }
    CommandLine.Result result = Objects.requireNonNull(last.get());
    Explanation explanation = parse(result);
    assertThat(result.exitCode())
        .isEqualTo(
            switch (explanation.verdict()) {
              case WELL -> 0;
              case NOT_WELL -> 3;
              case CANNOT_TELL -> 4;
            });
    for (Finding finding : explanation.findings()) {
      for (String suggested : commands(finding)) {
        Commands.parser(words(suggested)).parseArgs(words(suggested));
      }
    }
    CommandLine.Result forPeople = runRecorded(command);
    assertThat(forPeople.exitCode()).as(forPeople.errors()).isIn(0, 3, 4);
    assertThat(forPeople.output()).startsWith(explanation.subject());
    return explanation;
  }

  private static Explanation parse(CommandLine.Result result) {
    return Json.read(result.output(), Explanation.class);
  }

  /**
   * The causes of the errors and warnings, worst first. Whether a node flaps depends on which nodes
   * the earlier tests have killed.
   */
  static List<String> problems(Explanation explanation) {
    return explanation.findings().stream()
        .filter(it -> it.isProblem() && !it.is(ClusterCause.NODE_FLAPPING))
        .map(Finding::cause)
        .toList();
  }

  static Finding finding(Explanation explanation, Cause cause) {
    assertThat(explanation.findings()).extracting(Finding::cause).contains(cause.name());
    return explanation.findings().stream().filter(each -> each.is(cause)).findFirst().orElseThrow();
  }

  /** The commands that a finding suggests, as lines for the shell. */
  static List<String> commands(Finding finding) {
    return finding.steps().stream().flatMap(step -> step.command().stream()).toList();
  }

  /** Runs a suggested command, with the arguments that bash makes of it. */
  CommandLine.Result runSuggested(String line) throws IOException, InterruptedException {
    return run(List.of(words(line)));
  }

  private static String[] words(String line) throws IOException, InterruptedException {
    Process bash = new ProcessBuilder("bash").redirectErrorStream(true).start();
    try (var input = bash.outputWriter(StandardCharsets.UTF_8)) {
      input.write("barnabas() { printf '%s\\0' \"$@\"; }\n" + line + "\n");
    }
    String output = new String(bash.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(bash.waitFor()).as("%s: %s", line, output).isZero();
    return output.substring(0, output.length() - 1).split("\0", -1);
  }

  CommandLine.Result run(List<String> command) {
    return CommandLine.run(withCluster(command));
  }

  /** Runs a command, and adds what it printed to the transcript. */
  CommandLine.Result runRecorded(List<String> command) throws IOException {
    CommandLine.Result result = run(command);
    Files.writeString(
        transcript,
        "%s$ barnabas %s\n%s%s(exit code %s)\n\n"
            .formatted(
                Files.readString(transcript),
                String.join(" ", command),
                result.output(),
                result.errors(),
                result.exitCode()));
    return result;
  }

  List<String> withCluster(List<String> command) {
    List<String> all = new ArrayList<>(command);
    all.addAll(all.contains("--") ? all.indexOf("--") : all.size(), options);
    return all;
  }

  /** Gives each test that has such a parameter a situation on the cluster of its class. */
  static final class Provider implements ParameterResolver, AfterEachCallback, AfterAllCallback {
    private static final Map<String, String> SETTINGS =
        Map.ofEntries(
            Map.entry(
                "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer"),
            Map.entry("allow.everyone.if.no.acl.found", "true"),
            Map.entry("http.listener", ""),
            Map.entry("offsets.topic.num.partitions", "3"),
            Map.entry("transaction.state.log.num.partitions", "3"),
            Map.entry("group.initial.rebalance.delay.ms", "0"),
            Map.entry("group.min.session.timeout.ms", "1000"),
            // Only the tests move leaders and delete records, also on a busy machine.
            Map.entry("auto.leader.rebalance.enable", "false"),
            Map.entry("broker.session.timeout.ms", "15000"),
            Map.entry("controller.quorum.election.timeout.ms", "1500"),
            Map.entry("log.retention.check.interval.ms", "86400000"));

    private final int nodes;
    private @Nullable ExplainFixture shared;

    Provider() {
      this(3);
    }

    Provider(int nodes) {
      this.nodes = nodes;
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
      return parameter.getParameter().getType() == ExplainFixture.class;
    }

    @Override
    public ExplainFixture resolveParameter(ParameterContext parameter, ExtensionContext context) {
      try {
        Path directory = Files.createDirectories(TARGET.resolve("explain"));
        Path transcript = directory.resolve(context.getRequiredTestMethod().getName() + ".txt");
        if (shared == null) {
          shared = start(transcript);
        }
        return new ExplainFixture(
            shared.cluster, shared.admin, Files.writeString(transcript, ""), shared.options);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new IllegalStateException(e);
      }
    }

    private ExplainFixture start(Path transcript) throws IOException, InterruptedException {
      String classPath = ClassPaths.ofBuild().barnabas();
      List<String> jvm = StartCache.options(classPath, "-Xmx256m");
      ClusterProcess cluster =
          ClusterProcess.barnabas(
              JavaProcess.command(jvm, classPath, "io.barnabas.cli.Main", List.of()),
              TARGET.resolve("subjects").resolve("situations-" + System.nanoTime()),
              nodes,
              SETTINGS);
      return new ExplainFixture(
          cluster,
          cluster.clients().admin(),
          transcript,
          List.of("-b", cluster.bootstrapServers()));
    }

    @Override
    public void afterEach(ExtensionContext context) throws Exception {
      if (shared != null) {
        shared.restartNodes();
      }
    }

    @Override
    public void afterAll(ExtensionContext context) {
      if (shared != null) {
        shared.admin.close();
        shared.cluster.close();
      }
    }
  }

  /** Starts the nodes that have ended, and waits until every node finds the cluster healthy. */
  void restartNodes() throws Exception {
    List<Integer> ended = cluster.ids().stream().filter(id -> !cluster.node(id).isAlive()).toList();
    if (ended.isEmpty()) {
      return;
    }
    for (int id : ended) {
      cluster.node(id).relaunch();
    }
    cluster.awaitAllReady();
    for (int id : cluster.ids()) {
      ExplainFixture at = withOptions("-b", cluster.node(id).bootstrapServers());
      Await.until(
          "a healthy cluster",
          LIMIT_MS,
          LOOK_PAUSE_MS,
          () -> at.run(List.of("cluster", "status")).exitCode() == 0);
    }
  }
}
