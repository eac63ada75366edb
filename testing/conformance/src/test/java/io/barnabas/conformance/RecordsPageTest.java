package io.barnabas.conformance;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.harness.BrokerProcess;
import io.barnabas.harness.ClassPaths;
import io.barnabas.world.simulated.fixtures.FreePorts;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The pages for records and for changes of topics and offsets, in a real browser. */
@Tag("soak")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Execution(ExecutionMode.SAME_THREAD)
class RecordsPageTest {
  private static final String MARKUP = "<img src=x onerror=alert(1)>";
  private static final String ROWS = "[aria-label=Records] tbody tr";

  /** Indents seeded values and damaged copies, and returns those on which JSON.parse disagrees. */
  private static final String COMPARE_WITH_JSON_PARSE =
      """
      let seed = 7;
      const next = (bound) => (seed = (seed * 48271) % 2147483647) % bound;
      const some = (depth) => Array.from({ length: next(4) }, () => value(depth - 1));
      const value = (depth) =>
        depth === 0 ? [1.5, -7, 'a"\\\\,]\\n', null, true][next(5)]
        : next(2) ? some(depth) : Object.fromEntries(some(depth).map((it, i) => ['k' + i, it]));
      const parsed = (text) => { try { return JSON.parse(text); } catch { return null; } };
      return import('./static/pages/records/bytes.js').then(({ indentJson }) =>
        Array.from({ length: 2000 }, () => JSON.stringify(value(1 + next(3)))).filter((text) => {
          const at = next(text.length);
          const damaged = text.slice(0, at) + ' ,:[]{}"0'.charAt(next(10)) + text.slice(at + 1);
          return indentJson(text) !== JSON.stringify(parsed(text), null, 2)
            || (indentJson(damaged) === null) === (parsed(damaged) instanceof Object);
        }));
      """;

  private final String console = "http://127.0.0.1:" + FreePorts.one();
  private Browser browser;
  private BrokerProcess node;
  private Admin admin;
  private Producer<String, String> producer;

  @BeforeAll
  void start(@TempDir Path store) throws Exception {
    browser = Browser.start();
    ClassPaths classPaths = ClassPaths.ofBuild();
    node =
        BrokerProcess.barnabas(
            classPaths,
            Path.of("target", "subjects", "records-page-" + System.nanoTime()),
            StartCache.options(classPaths.barnabas(), "-Xmx256m"),
            Map.of(
                "http.listener", console,
                "offsets.topic.num.partitions", "1",
                "share.coordinator.state.topic.num.partitions", "1",
                "remote.log.storage.system.enable", "true",
                "remote.storage.directory", store.toString()));
    Map<String, Object> settings = Map.of("bootstrap.servers", node.bootstrapServers());
    admin = Admin.create(settings);
    producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
  }

  @AfterAll
  void stop() {
    try (var _ = browser;
        var _ = node;
        var _ = admin) {
      if (producer != null) {
        producer.close();
      }
    }
  }

  @AfterEach
  void thereWereNoErrors() {
    assertThat(browser.errors()).isEmpty();
  }

  private void create(String topic, int records) throws Exception {
    admin.createTopics(List.of(new NewTopic(topic, 1, (short) 1))).all().get();
    for (int i = 0; i < records; i++) {
      var _ = producer.send(new ProducerRecord<>(topic, "order-" + i, "{\"n\":" + i + "}"));
    }
    producer.flush();
  }

  @Test
  void browsesSearchesAndFollows() throws Exception {
    create("orders", 60);
    browser.open(console + "/#/topics/orders/records");
    browser.awaitText(ROWS + ":first-child", "order-59");
    browser.click("Load more");
    browser.awaitText(".progress", "60 of 60 offsets");
    assertThat(browser.texts(ROWS)).hasSize(60);

    browser.fill("JSON field", "n=7");
    browser.click("Search");
    browser.awaitText(".progress", "1 match. Scanned 60 records");
    assertThat(browser.url()).endsWith("field=n%3D7");
    browser.open(console + "/#/topics/orders/records?order=oldest&from=58");
    browser.awaitText(ROWS + ":first-child", "order-58");

    browser.click("Clear");
    browser.click("Live");
    browser.awaitText("Waiting for new records.");
    producer.send(new ProducerRecord<>("orders", "first", "")).get();
    browser.awaitText(ROWS, "first empty");
    browser.click("Pause");
    producer.send(new ProducerRecord<>("orders", "meanwhile", null)).get();
    browser.click("Continue");
    browser.awaitText(ROWS + ":first-child", "meanwhile tombstone");
    assertThat(browser.texts(ROWS)).hasSize(2);
  }

  @Test
  void showsMarkupAsTextAndNumbersExactly() throws Exception {
    create("marked", 0);
    String padding = "x".repeat(5_000);
    ProducerRecord<String, String> record =
        new ProducerRecord<>(
            "marked",
            MARKUP,
            "{\"id\":9007199254740993,\"html\":\"%s\",\"end\":\"%s\"}".formatted(MARKUP, padding));
    record.headers().add(MARKUP, MARKUP.getBytes(UTF_8)).add("raw", new byte[] {-1, 0, 65});
    producer.send(record).get();
    browser.open(console + "/#/topics/marked/records");
    browser.click("Details");
    browser.awaitText(".record pre", "\"id\": 9007199254740993, \"html\": \"" + MARKUP);
    browser.awaitText(".record pre", padding);
    assertThat(browser.texts(".record .content"))
        .anyMatch(text -> text.startsWith("Header " + MARKUP) && text.endsWith(MARKUP))
        .anyMatch(text -> text.endsWith("00000000 ff 00 41 ..A"));
    assertThat(browser.texts("main img")).isEmpty();
    assertThat((List<?>) browser.script(COMPARE_WITH_JSON_PARSE)).isEmpty();
  }

  @Test
  void createsFillsConfiguresAndDeletesATopic() throws Exception {
    browser.open(console + "/#/topics");
    browser.click("Create topic");
    browser.fill("Name", "notes");
    browser.fill("Settings", "retention.ms=30d");
    browser.click("Create");
    browser.click("Add partitions");
    browser.fill("New total of partitions", "2");
    browser.click("Add partitions");
    browser.awaitText("notes has 2 partitions now.");

    browser.click("Records");
    browser.click("Produce");
    browser.fill("Key", "greeting");
    browser.fill("Value", "hello");
    browser.click("Add header");
    browser.fill("Header name", "lang");
    browser.click("Produce");
    browser.awaitText(ROWS, "greeting hello");
    browser.click("Details");
    browser.awaitText(".record", "Header lang empty");
    browser.script(
        "URL.createObjectURL = (blob) => (blob.text().then((it) => (document.title = it)), '');"
            + " HTMLAnchorElement.prototype.click = () => {}; return 1");
    browser.click("Export");
    browser.click("Save file");
    browser.awaitText("title", "\"key\":\"greeting\",\"value\":\"hello\"");
    browser.click("Done");

    browser.click("Settings");
    browser.click("Edit retention.ms");
    browser.fill("Value", "1d");
    browser.click("Show the effect");
    browser.awaitText("dialog", "now up to 0 of 1 record.");
    browser.click("Apply");
    browser.awaitText("tbody tr", "retention.ms 86400000 1 d topic");

    browser.click("Delete topic");
    browser.awaitText("dialog", "Records up to 1");
    browser.fill("Type notes to confirm", "notes");
    browser.click("Delete permanently");
    browser.awaitText("Deleted notes.");
    assertThat(admin.listTopics().names().get()).doesNotContain("notes");
  }

  @Test
  void resetsOffsetsAfterShowingTheEffect() throws Exception {
    create("billed", 10);
    TopicPartition partition = new TopicPartition("billed", 0);
    var committed = Map.of(partition, new OffsetAndMetadata(4));
    admin.alterConsumerGroupOffsets("billing", committed).all().get();
    browser.open(console + "/#/groups/billing");
    browser.click("Reset offsets");
    browser.choose("Move to", "The end");
    browser.click("Show the effect");
    browser.awaitText("dialog", "The group skips up to 6 records.");
    browser.click("Reset offsets");
    browser.awaitText("Reset the offsets of 1 partition.");
    assertThat(admin.listConsumerGroupOffsets("billing").partitionsToOffsetAndMetadata().get())
        .hasEntrySatisfying(partition, it -> assertThat(it.offset()).isEqualTo(10));
  }

  @Test
  void trimsATopicAndDeletesItsGroup() throws Exception {
    create("spent", 10);
    var committed = Map.of(new TopicPartition("spent", 0), new OffsetAndMetadata(4));
    admin.alterConsumerGroupOffsets("spenders", committed).all().get();
    browser.open(console + "/#/topics/spent");
    browser.click("Delete records");
    browser.choose("Delete", "Before an offset");
    browser.fill("Offset", "3");
    browser.click("Show the effect");
    browser.awaitText("dialog", "Up to 3 of 10 records will be deleted.");
    browser.fill("Type spent to confirm", "spent");
    browser.click("Delete permanently");
    browser.awaitText(".replica", "Leader 3 10 10");

    browser.open(console + "/#/groups/spenders");
    browser.click("Delete group");
    browser.awaitText("dialog", "Lag 6");
    browser.click("Delete permanently");
    browser.awaitText("Deleted spenders.");
    assertThat(admin.listGroups().all().get()).noneMatch(it -> it.groupId().equals("spenders"));
  }

  @Test
  void showsAndRedrivesDeadLetters() throws Exception {
    PlantedDeadLetters queue = PlantedDeadLetters.create(admin, "jobs", Map.of());
    producer.send(new ProducerRecord<>("jobs", "job-1", "print")).get();
    producer.send(queue.letter(0, null)).get();
    browser.open(console + "/#/topics/dlq.jobs/records");
    browser.click("Details");
    browser.awaitText(".record", "Value not copied");
    assertThat(browser.text()).doesNotContain("tombstone");

    browser.open(console + "/#/groups/jobs");
    browser.click("Redrive");
    browser.click("Show the effect");
    browser.awaitText("dialog", "1 record from dlq.jobs");
    browser.click("Send back");
    browser.awaitText("Sent 1 record back.");
    browser.open(console + "/#/topics/jobs/records");
    browser.awaitText(ROWS + ":first-child", "0 1 job-1 print");
  }

  @Test
  void showsTheSettingsOfANode() throws Exception {
    browser.open(console + "/#/nodes/1");
    browser.click("Settings");
    browser.fill("Filter settings", "offsets.topic.num");
    browser.awaitText("tbody tr:first-child", "offsets.topic.num.partitions 1 file");
  }

  @Test
  void theConsolesOwnClientIsListedOnlyOnRequest() throws Exception {
    create("browsed", 1);
    browser.open(console + "/#/topics/browsed/records");
    browser.awaitText(ROWS, "order-0");
    for (String route : List.of("nodes/1", "topics/browsed/clients", "clients")) {
      browser.open(console + "/#/" + route);
      browser.awaitText("tbody", "producer-");
      assertThat(browser.texts("tbody")).as(route).noneMatch(it -> it.contains("barnabas-console"));
    }
    browser.click("Include nodes and tools");
    browser.awaitText("tbody", "barnabas-console@");
  }

  @ParameterizedTest
  @ValueSource(ints = {390, 900})
  void aNarrowWindowShowsEveryColumnAndTheTimeZone(int width) throws Exception {
    String name = "narrow-" + width;
    create(name, 0);
    producer.send(new ProducerRecord<>(name, "a-long-key-".repeat(3), "a value ".repeat(30))).get();
    var committed = Map.of(new TopicPartition(name, 0), new OffsetAndMetadata(0));
    admin.alterConsumerGroupOffsets(name, committed).all().get();
    String fits =
        "return [...document.querySelectorAll('.scroll')].every((it) => it.scrollWidth <="
            + " it.clientWidth + 1)";
    browser.resize(width, 900);
    try {
      for (String route :
          List.of("groups/" + name, "topics/" + name, "topics/" + name + "/records")) {
        browser.open(console + "/#/" + route);
        browser.awaitText("tbody", route.endsWith("records") ? "a value" : name + "-0");
        browser.await("no table scrolls sideways", () -> browser.script(fits).equals(true));
      }
      String zone = "return Intl.DateTimeFormat().resolvedOptions().timeZone";
      browser.awaitText(".sidebar", "Times in " + browser.script(zone));
      browser.click("Details");
      assertThat(browser.texts(".record .facts").getFirst()).containsPattern("\\.\\d{3} UTC");
    } finally {
      browser.resize(1440, 1000);
    }
  }

  @Test
  void aNarrowChartHasTwoTimesOnItsAxisWhateverItsSpan() throws Exception {
    browser.open(console + "/#/quotas");
    browser.awaitLoaded();
    String spansWithFewLabels =
        """
        return (async () => {
          const { html, render } = await import('./static/vendor/preact.js');
          const { Chart } = await import('./static/components/chart.js');
          const few = [];
          for (const minutes of [0.2, 1.5, 4, 8, 14, 25, 40, 60]) {
            const box = document.body.appendChild(document.createElement('div'));
            box.style.width = '290px';
            const labels = new Set();
            const times = [0, minutes * 60_000].map((ms) => 1_700_000_050_000 + ms);
            await new Promise((drawn) => {
              CanvasRenderingContext2D.prototype.fillText = (text) => (labels.add(text), drawn());
              render(html`<${Chart} times=${times} series=${[{ values: [1, 2] }]} />`, box);
            });
            render(null, box);
            if ([...labels].filter((text) => text.includes(':')).length < 2) few.push(minutes);
          }
          return few;
        })();
        """;
    assertThat((List<?>) browser.script(spansWithFewLabels)).isEmpty();
  }

  @Test
  void theBarOfATieredReplicaShowsWhatIsOnlyInTheStore() throws Exception {
    Map<String, String> settings =
        Map.of(
            "remote.storage.enable", "true", "local.retention.ms", "1", "segment.bytes", "1048576");
    admin.createTopics(List.of(new NewTopic("tiered", 1, (short) 1).configs(settings))).all().get();
    for (int i = 0; i < 3; i++) {
      producer.send(new ProducerRecord<>("tiered", "x".repeat(600_000))).get();
    }
    browser.open(console + "/#/topics/tiered");
    browser.awaitText(".replicas", "Remote only");
    String width = "return document.querySelector('.bar .remote').offsetWidth > 0";
    browser.await("the bar has that part", () -> browser.script(width).equals(true));
    browser.open(console + "/#/");
    browser.awaitText("[aria-label='Tiered storage']", "Tiered partitions 1");
  }
}
