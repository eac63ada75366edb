package io.barnabas.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Evaluates the shipped alert rules with promtool. */
final class Alerts {
  static final Path RULES = Path.of("../../packaging/monitoring/alerts.yml").toAbsolutePath();

  /** A line of a scrape. Its value may change with each minute, as in {@code 10+5}. */
  static final Pattern SAMPLE = Pattern.compile("(\\w+)(?:\\{(.*)})? (\\S+)");

  /** The value of a sample whose target is removed after a few minutes. */
  static final String VANISHES = "vanishes";

  /** The value of a sample that is never scraped. */
  static final String NEVER = "never";

  /** Longer than any rule waits. */
  private static final int MINUTES = 70;

  /** These are about the machine that runs the tests, or about nodes that are not scraped. */
  private static final Pattern LEFT_OUT =
      Pattern.compile("_free_bytes|avgidle_percent|number_of_voters");

  /** The samples of a healthy cluster that could hide another's fault, or add up to a false one. */
  private static final List<String> HEALTHY =
      List.of(
          "up 1",
          "kafka_server_kafkaserver_brokerstate 3",
          "kafka_server_raftmetrics_number_of_voters 1",
          "kafka_controller_kafkacontroller_activecontrollercount 1",
          "barnabas_balancer_stalled{cause=\"any\"} 1",
          "barnabas_task_success_age_seconds{task=\"BACKUPS\"} 1");

  /** Samples that last, and all alerts that they fire. */
  record Case(List<String> samples, List<String> alerts) {}

  private Alerts() {}

  /** Without promtool its checks are skipped, unless all foreign programs are required. */
  static boolean canBeEvaluated() {
    return "required".equals(System.getProperty("foreign.clients"))
        || Stream.of(System.getenv("PATH").split(File.pathSeparator, -1))
            .anyMatch(folder -> Files.isExecutable(Path.of(folder, "promtool")));
  }

  /** Checks which alerts fire if a node's metrics stay as they are now. */
  static void assertFiring(ServedNode node, Path directory, String... alerts) throws Exception {
    if (canBeEvaluated()) {
      String rules = Files.readString(RULES);
      List<String> samples =
          node.get("/metrics")
              .lines()
              .filter(line -> !line.startsWith("#") && !LEFT_OUT.matcher(line).find())
              .filter(line -> rules.contains(line.split("[{ ]", -1)[0]))
              .toList();
      evaluate(directory, List.of(new Case(samples, List.of(alerts))));
    }
  }

  /** Evaluates cases as those of the only cluster, whose targets have no further labels. */
  static void evaluate(Path directory, List<Case> cases) throws Exception {
    run(directory, cases.stream().map(each -> yaml(each, "", Stream.empty())));
  }

  /** Evaluates cases as those of one release, beside healthy ones that share one of its labels. */
  static void evaluateAmongHealthy(Path directory, List<Case> cases) throws Exception {
    List<String> others =
        Stream.of(labels("a", "other"), labels("other", "x"))
            .flatMap(labels -> HEALTHY.stream().map(sample -> series(sample, labels)))
            .toList();
    run(directory, cases.stream().map(each -> yaml(each, labels("a", "x"), others.stream())));
  }

  private static String labels(String namespace, String cluster) {
    return "namespace=\"%s\",cluster=\"%s\",".formatted(namespace, cluster);
  }

  private static void run(Path directory, Stream<String> tests) throws Exception {
    String file =
        "rule_files: ['%s']\ntests:\n%s".formatted(RULES, tests.collect(Collectors.joining()));
    promtool("test", Files.writeString(directory.resolve("alerts-test.yml"), file));
  }

  private static String yaml(Case test, String labels, Stream<String> others) {
    boolean hasUp = test.samples().stream().anyMatch(sample -> sample.startsWith("up "));
    Stream<String> own =
        Stream.concat(test.samples().stream(), hasUp ? Stream.empty() : Stream.of("up 1"));
    return """
    - interval: 1m
      input_series: [%s]
      promql_expr_test:
      - expr: 'group by (alertname, namespace, cluster) (ALERTS{alertstate="firing"})'
        eval_time: %sm
        exp_samples: [%s]
    """
        .formatted(
            Stream.concat(own.map(sample -> series(sample, labels)), others)
                .collect(Collectors.joining(", ")),
            MINUTES,
            test.alerts().stream()
                .map(name -> "{labels: '{%salertname=\"%s\"}', value: 1}".formatted(labels, name))
                .collect(Collectors.joining(", ")));
  }

  private static String series(String line, String labels) {
    Matcher sample = SAMPLE.matcher(line);
    assertThat(sample.matches()).as(line).isTrue();
    String value = sample.group(3);
    String lasting = (value.matches("\\d+[+-]\\d+") ? value : value + "+0") + "x" + MINUTES;
    return "{series: '%s{job=\"barnabas\",instance=\"node\",%s%s}', values: '%s'}"
        .formatted(
            sample.group(1),
            labels,
            Objects.requireNonNullElse(sample.group(2), "").replace("'", "''"),
            switch (value) {
              case VANISHES -> "1x5 stale";
              case NEVER -> "_";
              default -> lasting;
            });
  }

  static void promtool(String command, Path file) throws IOException, InterruptedException {
    Process process =
        new ProcessBuilder("promtool", command, "rules", file.toString())
            .redirectErrorStream(true)
            .start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).as(output).isZero();
  }
}
