package io.barnabas.console;

import static io.barnabas.console.ReferencePage.code;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.console.metrics.MirrorSamples;
import io.barnabas.log.disk.AtomicFiles;
import io.barnabas.world.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/**
 * The page has a row for each metric of a node with all features. Names, types and meanings come
 * from a scrape. The labels are edited in the page, because some metrics have samples only during a
 * fault, and they are compared with the samples that the scrape has.
 */
class MetricsDocsTest {
  private static final Pattern LABEL = Pattern.compile("[{,](\\w+)=\"");

  /** A metric belongs to the first section whose pattern is found in its name. */
  private static final List<Map.Entry<String, String>> SECTIONS =
      List.of(
          Map.entry("Mirrors", "_mirror_"),
          Map.entry("The balancer", "_balancer_"),
          Map.entry("The schema registry", "_schema_"),
          Map.entry("Tiered storage", "_tiering_|topicmetrics_remote"),
          Map.entry("The process and its heap", "^(jvm|java|process)_|_heap_share_|_linux_"),
          Map.entry("Queues", "_queue_|_share"),
          Map.entry("Groups and transactions", "group_|_coordinator_"),
          Map.entry("The quorum and the cluster", "_raft|_controller_|_brokers$|_broker_"),
          Map.entry("Client quotas", "^kafka_server_(quota|produce|fetch|request)_"),
          Map.entry("Requests and connections", "_network_|_socket|handler|fetchsession"),
          Map.entry("Traffic", "_brokertopicmetrics_"),
          Map.entry("Partitions, replicas and disks", "_partition|_replica|_log_"),
          Map.entry("The node", ""));

  private record Metric(String name, String type, String meaning, List<String> labels) {
    /** Parses the text of one metric, from the name in its HELP line on. */
    static Metric of(String text) {
      List<String> lines = text.lines().toList();
      String[] help = lines.getFirst().split(" ", 2);
      return new Metric(
          help[0],
          lines.get(1).substring(lines.get(1).lastIndexOf(' ') + 1),
          help[1],
          LABEL.matcher(text).results().map(it -> code(it.group(1))).distinct().toList());
    }
  }

  @Test
  void thePageHasEachMetric() throws IOException {
    List<Metric> metrics = scrape();
    ReferencePage page = new ReferencePage("metrics.md");
    for (Map.Entry<String, String> section : SECTIONS) {
      List<Metric> matching =
          metrics.stream()
              .filter(it -> Pattern.compile(section.getValue()).matcher(it.name()).find())
              .toList();
      metrics.removeAll(matching);
      page.table(section.getKey(), matching.stream().map(it -> row(page, section.getKey(), it)));
    }
    page.assertCurrent();

    // A metric that the scraped node lacks is noticed by its sentence in the sources.
    assertThat(
            ReferencePage.inSources(
                    "apps/console/src/main/java/io/barnabas/console/metrics",
                    "\"([A-Z0-9][^\"\\n]* [^\"\\n]*\\.)\"")
                .stream()
                .map(match -> match.group(1))
                .filter(meaning -> !page.text().contains(meaning)))
        .as("meanings of metrics that the page lacks; make scrape() provoke these metrics")
        .isEmpty();
  }

  private static List<String> row(ReferencePage page, String heading, Metric metric) {
    String labels = page.edited(heading, code(metric.name()), 2);
    if (!metric.labels().stream().allMatch(labels::contains)) {
      labels = String.join(", ", metric.labels());
    }
    return List.of(code(metric.name()), metric.type(), labels, metric.meaning());
  }

  private static List<Metric> scrape() throws IOException {
    StringBuilder text = new StringBuilder(MirrorSamples.page());
    StartedNode.run(
        1,
        Map.of(
            "remote.log.storage.system.enable", "true",
            "remote.storage.directory", "/store",
            "schema.registry.listener", "http://127.0.0.1:8081"),
        node -> {
          Disk disk = node.machine().disk();
          disk.createDirectories(Path.of("/store"));
          disk.createDirectories(Path.of("/proc/self"));
          AtomicFiles.replace(disk, Path.of("/proc/self/io"), "read_bytes: 1\nwrite_bytes: 1\n");
          AtomicFiles.replace(disk, Path.of("/proc/self/status"), "VmRSS: 1 kB\n");
          node.complete();
          var _ = node.parts().controller().submit(StartedNode.newTopic()).join();
          node.pass(1);
          node.send(StartedNode.produce(0));
          text.append(node.get("/metrics").body());
        });
    return new ArrayList<>(
        Arrays.stream(text.toString().split("# HELP ", -1))
            .skip(1)
            .map(Metric::of)
            .sorted(Comparator.comparing(Metric::name))
            .toList());
  }
}
