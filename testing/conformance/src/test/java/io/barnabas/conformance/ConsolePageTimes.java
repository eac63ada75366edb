package io.barnabas.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.harness.ClientAccess;
import io.barnabas.world.simulated.fixtures.FreePorts;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/**
 * Prints how long each page of the console takes to show in Chromium. The launcher starts the node,
 * so it has a user's JIT and AOT cache. Half of the partitions are in one topic, and the others in
 * topics of ten. There is a group for every ten partitions; one reads the large topic. It runs only
 * by hand, on a quiet machine:
 *
 * <pre>
 * mvn verify -Ptools -pl testing/conformance -am -Dtest=ConsolePageTimes \
 *     -Dpage.times.partitions=10000
 * </pre>
 *
 * Each visit loads the document anew. The first visit of all is also the node's first API request.
 */
@EnabledIfSystemProperty(named = "page.times.partitions", matches = "\\d+")
class ConsolePageTimes {
  private static final Path LAUNCHER = Path.of("../../barnabas");
  private static final int SMALL_TOPIC_PARTITIONS = 10;
  private static final int LATER_VISITS = 3;
  private static final String ROW = "%-30s %15s %15s %15s%n";
  private static final String ROWS = "tbody tr";
  private static final String LOADED = "main:not(:has([aria-busy])) h1";

  /**
   * The milliseconds from the navigation to the first frames with the main content, with the
   * findings (-1 if there are none) and with nothing left to load.
   */
  private static final String WATCH =
      """
      const [selector, text, loaded] = arguments;
      const shows = (what, part = '') =>
        [...document.querySelectorAll(what)].some((it) => it.textContent.includes(part));
      let contentMs = -1;
      let findingsMs = -1;
      return new Promise((done) => {
        const afterNextFrame = () => requestAnimationFrame(() => {
          const has =
            { content: shows(selector, text), findings: shows('.findings'), all: shows(loaded) };
          setTimeout(() => {
            const nowMs = Math.round(performance.now());
            if (contentMs < 0 && has.content) contentMs = nowMs;
            if (findingsMs < 0 && has.findings) findingsMs = nowMs;
            if (has.all) done([contentMs, findingsMs, nowMs]);
            else afterNextFrame();
          });
        });
        afterNextFrame();
      });
      """;

  /** A page, whose main content is there when an element that the selector finds has the text. */
  private record Page(String route, String selector, String text, boolean hasFindings) {}

  private static final List<Page> PAGES =
      List.of(
          new Page("", "main", "Nodes running", true),
          new Page("nodes/1", "main", "Metadata lag", true),
          new Page("topics", ROWS, "small-", false),
          new Page("topics/large", ".replicas", "Leader", true),
          new Page("topics/large/partitions/0", ".replicas", "Leader", true),
          new Page("topics/large/records", ROWS, "a record", false),
          new Page("topics/large/groups", ROWS, "large-reader", false),
          new Page("topics/large/clients", LOADED, "", false),
          new Page("topics/large/settings", ROWS, "retention.ms", false),
          new Page("topics/small-0", ".replicas", "Leader", true),
          new Page("groups", ROWS, "reader", false),
          new Page("groups/large-reader", ROWS, "large", true),
          new Page("groups/reader-1", ROWS, "small-", true),
          new Page("clients", ROWS, "writer", false),
          new Page("clients/writer", ROWS, "", true),
          new Page("events", LOADED, "", false),
          new Page("users", LOADED, "", false),
          new Page("acls", LOADED, "", false),
          new Page("quotas", LOADED, "", false));

  @TempDir Path directory;

  @Test
  @Timeout(1800)
  void measure() throws Exception {
    int partitions = Integer.getInteger("page.times.partitions");
    List<Integer> ports = FreePorts.several(2);
    String bootstrap = "127.0.0.1:" + ports.getFirst();
    String console = "http://127.0.0.1:" + ports.getLast();
    Process node = start(bootstrap, console);
    try (Browser browser = Browser.start()) {
      Await.until("the node is ready", 600_000, 500, () -> output(node).contains("ready node.id"));
      try (var caches = Files.newDirectoryStream(directory.resolve("cache"), "node-*.aot")) {
        assertThat(caches.iterator()).as("the AOT cache").hasNext();
      }
      fill(ClientAccess.open(bootstrap), partitions);
      System.out.printf(
          "%s partitions; ms at the first visit / median of %s more%n", partitions, LATER_VISITS);
      System.out.printf(ROW, "page", "main content", "findings", "everything");
      for (Page page : PAGES) {
        List<List<Long>> visits = new ArrayList<>();
        while (visits.size() <= LATER_VISITS) {
          visits.add(visit(browser, console, page));
        }
        String findings = page.hasFindings() ? cell(visits, 1) : "-";
        System.out.printf(ROW, "/" + page.route(), cell(visits, 0), findings, cell(visits, 2));
      }
    } finally {
      node.descendants().forEach(ProcessHandle::destroyForcibly);
      node.destroyForcibly().waitFor();
    }
  }

  private Process start(String bootstrap, String console) throws IOException {
    ProcessBuilder launcher = new ProcessBuilder(LAUNCHER.toString(), "start");
    for (String setting :
        List.of(
            "node.id=1",
            "listeners=PLAINTEXT://" + bootstrap,
            "http.listener=" + console,
            "log.dirs=" + directory.resolve("data"))) {
      launcher.command().addAll(List.of("-o", setting));
    }
    launcher.environment().remove("BARNABAS_JVM_OPTIONS");
    launcher.environment().put("BARNABAS_CACHE", directory.resolve("cache").toString());
    launcher.environment().put("BARNABAS_CACHE_WAIT", "true");
    return launcher.redirectErrorStream(true).redirectOutput(log().toFile()).start();
  }

  private Path log() {
    return directory.resolve("node.log");
  }

  private String output(Process node) throws IOException {
    String output = Files.readString(log());
    assertThat(node.isAlive()).as("the node runs; it printed:%n%s", output).isTrue();
    return output;
  }

  /** Each partition gets a record, which no group has read. */
  private static void fill(ClientAccess clients, int partitions) throws Exception {
    NewTopic large = new NewTopic("large", partitions / 2, (short) 1);
    List<NewTopic> small =
        IntStream.range(0, partitions / 2 / SMALL_TOPIC_PARTITIONS)
            .mapToObj(number -> new NewTopic("small-" + number, SMALL_TOPIC_PARTITIONS, (short) 1))
            .toList();
    try (Admin admin = clients.admin();
        var producer = clients.producer(Map.of("client.id", "writer"))) {
      admin.createTopics(List.of(large)).all().get();
      produce(producer, large);
      admin.createTopics(small).all().get();
      for (NewTopic topic : small) {
        produce(producer, topic);
      }
      commit(admin, "large-reader", large);
      for (int number = 1; number < partitions / SMALL_TOPIC_PARTITIONS; number++) {
        commit(admin, "reader-" + number, small.get(number % small.size()));
      }
    }
  }

  private static void produce(Producer<byte[], byte[]> producer, NewTopic topic) throws Exception {
    byte[] value = "a record".getBytes(StandardCharsets.UTF_8);
    List<Future<?>> sent = new ArrayList<>();
    for (int number = 0; number < topic.numPartitions(); number++) {
      sent.add(producer.send(new ProducerRecord<>(topic.name(), number, null, value)));
    }
    for (Future<?> each : sent) {
      each.get();
    }
  }

  private static void commit(Admin admin, String group, NewTopic topic) throws Exception {
    Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
    for (int number = 0; number < topic.numPartitions(); number++) {
      offsets.put(new TopicPartition(topic.name(), number), new OffsetAndMetadata(0));
    }
    admin.alterConsumerGroupOffsets(group, offsets).all().get();
  }

  private static List<Long> visit(Browser browser, String console, Page page) {
    browser.open(console + "/#/" + page.route());
    List<Long> timesMs =
        ((List<?>) browser.script(WATCH, page.selector(), page.text(), LOADED))
            .stream().map(Long.class::cast).toList();
    String shown = "/%s shows: %s".formatted(page.route(), browser.text());
    assertThat(shown).doesNotContain("could not be loaded", "This page failed");
    assertThat(timesMs.get(0)).as(shown).isPositive();
    assertThat(timesMs.get(1) > 0).as(shown).isEqualTo(page.hasFindings());
    return timesMs;
  }

  private static String cell(List<List<Long>> visits, int column) {
    List<Long> laterMs = visits.stream().skip(1).map(visit -> visit.get(column)).sorted().toList();
    return "%s / %s".formatted(visits.getFirst().get(column), laterMs.get(laterMs.size() / 2));
  }
}
