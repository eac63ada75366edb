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

  /** Longer than any rule waits. */
  private static final int MINUTES = 70;

  /** These are about the machine that runs the tests. */
  private static final Pattern OF_MACHINE = Pattern.compile("_free_bytes|avgidle_percent");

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
          Stream.concat(Stream.of("up 1"), node.get("/metrics").lines())
              .filter(line -> !line.startsWith("#") && !OF_MACHINE.matcher(line).find())
              .filter(line -> rules.contains(line.split("[{ ]", -1)[0]))
              .toList();
      evaluate(directory, List.of(new Case(samples, List.of(alerts))));
    }
  }

  static void evaluate(Path directory, List<Case> cases) throws Exception {
    String tests =
        "rule_files: ['%s']\ntests:\n%s"
            .formatted(RULES, cases.stream().map(Alerts::yaml).collect(Collectors.joining()));
    promtool("test", Files.writeString(directory.resolve("alerts-test.yml"), tests));
  }

  private static String yaml(Case test) {
    return """
    - interval: 1m
      input_series: [%s]
      promql_expr_test:
      - expr: 'group by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: %sm
        exp_samples: [%s]
    """
        .formatted(
            test.samples().stream().map(Alerts::series).collect(Collectors.joining(", ")),
            MINUTES,
            test.alerts().stream()
                .map(name -> "{labels: '{alertname=\"%s\"}', value: 1}".formatted(name))
                .collect(Collectors.joining(", ")));
  }

  private static String series(String line) {
    Matcher sample = SAMPLE.matcher(line);
    assertThat(sample.matches()).as(line).isTrue();
    String value = sample.group(3);
    return "{series: '%s{job=\"barnabas\",instance=\"node\",%s}', values: '%sx%s'}"
        .formatted(
            sample.group(1),
            Objects.requireNonNullElse(sample.group(2), "").replace("'", "''"),
            value.matches("\\d+[+-]\\d+") ? value : value + "+0",
            MINUTES);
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
