package io.barnabas.conformance;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.net.URLEncoder;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.jose4j.json.JsonUtil;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.openqa.selenium.Keys;

/** The console of {@code barnabas dev} in a real browser. No test may leave an error in its log. */
@Tag("soak")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Execution(ExecutionMode.SAME_THREAD)
class ConsolePagesTest {
  /** Neither is a double. */
  private static final long HUGE_OFFSET = (1L << 53) + 1;

  private static final String HUGE_SETTING = "9223372036854775805";

  private static final String ROW = "[data-partition='%s-0'] [data-node='%s'] ";

  private Browser browser;
  private DevProcess cluster;
  private Admin admin;

  @BeforeAll
  void start() throws Exception {
    browser = Browser.start();
    cluster = DevProcess.start();
    admin = cluster.clients().admin();
    // No test stops node 1, so it remembers the producer of orders-0.
    NewTopic orders = new NewTopic("orders", Map.of(0, List.of(1, 2, 3), 1, List.of(2, 3, 1)));
    admin
        .createTopics(List.of(orders.configs(Map.of("retention.bytes", HUGE_SETTING))))
        .all()
        .get();
    produce("orders", 5);
    commit("billing", 2);
  }

  @AfterAll
  void stop() {
    try (var _ = browser;
        var _ = cluster) {
      if (admin != null) {
        admin.close(Duration.ZERO);
      }
    }
  }

  @AfterEach
  void thereWereNoErrors() {
    assertThat(browser.errors()).isEmpty();
  }

  /** While a node fails, the API may refuse a poll. The page says so, and polls again. */
  private void onlyPollsWereRefused() {
    browser.open("about:blank");
    assertThat(browser.errors()).allMatch(error -> error.contains("status of 422"));
  }

  @ParameterizedTest
  @CsvSource({
    "'', .stats, Nodes running 3 of 3",
    "nodes/2, [aria-label=Disks], node-2",
    "partitions, main, No partition has a problem.",
    "topics, tbody tr, orders In sync 2 3",
    "topics/orders, [data-partition=orders-0] .leader, Leader 0 5 5",
    "topics/orders/partitions/0, .facts, cleanup.policy delete",
    "topics/orders/groups, tbody tr, billing No members Empty 0 3",
    "topics/orders/records, tbody tr, record 4",
    "topics/orders/clients, main, loader",
    "groups, tbody tr, billing No members Empty 0 3",
    "groups/billing, .stats, Lag 3 records",
    "events, .timeline, Broker unfenced",
    "clients, tbody tr, loader",
    "clients/loader, main, orders",
    "users, h1, Users",
    "acls, h1, ACLs",
    "quotas, h1, Quotas",
    "no/such/page, main, The console has no page at this address."
  })
  void eachPageShowsTheCluster(String route, String selector, String text) throws Exception {
    browser.open(cluster.page(route));
    browser.awaitText(selector, text);
    browser.awaitLoaded();
    assertThat(browser.text()).doesNotContain("undefined", "NaN", "[object");
    browser.resize(420, 900);
    try {
      browser.await(
          "it fits a narrow window",
          () -> browser.script("return document.documentElement.scrollWidth").equals(420L));
    } finally {
      browser.resize(1440, 1000);
    }
  }

  @Test
  void aProblemOfAClientIsApartFromTheClusterAndLinksToItsGroup() throws Exception {
    try (var _ =
        new GroupMember(
            cluster.clients().bootstrapServers(),
            "typo",
            "no-such-topic",
            Map.of("allow.auto.create.topics", "false"))) {
      browser.open(cluster.page(""));
      browser.awaitText(
          ".findings + .findings", "1 group is subscribed to topics that do not exist");
      assertThat(browser.texts(".findings").getFirst()).contains("Checked").doesNotContain("typo");
      browser.click("Open the group typo");
      browser.awaitText(".findings", "The group subscribes to topics that do not exist");
    }
  }

  /** An export or a search may fail during a failover, but none may seem complete and be short. */
  private static void awaitAllRecordsOfLive(ConsoleClient api, int records) throws Exception {
    Await.until(
        "an export and a search have all records",
        120_000,
        () -> {
          ConsoleClient.Response export = api.get("/topics/live/records/export");
          if (export.status() == 200) {
            assertThat(export.body().lines()).hasSize(records);
          }
          ConsoleClient.Response search = api.post("/topics/live/records/search", "{}");
          boolean hasEnded = search.status() == 200 && search.text("stop").equals("END");
          if (hasEnded) {
            assertThat((List<?>) JsonUtil.parseJson(search.body()).get("records")).hasSize(records);
          }
          return export.status() == 200 && hasEnded;
        });
  }

  @Test
  void theNodesOwnConnectionsAreListedOnlyOnRequest() throws Exception {
    browser.open(cluster.page("clients"));
    browser.awaitText("tbody", "loader");
    assertThat(browser.texts("tbody").getFirst())
        .doesNotContain("membership", "barnabas-follow", "barnabas-console");
    browser.click("Include nodes and tools");
    browser.awaitText("tbody", "barnabas-console@");
  }

  @Test
  void aFailoverIsSeenLive() throws Exception {
    admin.createTopics(List.of(new NewTopic("live", Map.of(0, List.of(2, 3, 1))))).all().get();
    produce("live", 10);
    browser.open(cluster.page("topics/live"));
    String first = ROW.formatted("live", 2);
    browser.awaitText(first, "Leader 0 10 10");

    ConsoleClient api = ConsoleClient.of(cluster.page("").replace("#/", ""));
    browser.click("Kill node 2");
    awaitAllRecordsOfLive(api, 10);
    browser.awaitText(ROW.formatted("live", 3), "Leader");
    browser.awaitText(first, "Out of ISR");
    browser.awaitText(".cause", "Node 2 has been out of the ISR for");
    assertThat(browser.texts(".cause").getFirst()).containsPattern("because .*broker 2");
    browser.awaitText(".timeline", "Leader changed");
    browser.awaitText(".findings", "live-0");

    produce("live", 30);
    browser.awaitText(first, "Out of ISR 0 10 10 30");
    browser.await("its bar shows a wide gap", () -> widthOf(first + ".missing") > 100);

    browser.click("Restart node 2");
    browser.awaitText("[data-partition=live-0]", "ISR 3 of 3");
    browser.awaitText(first, "0 40 40");
    browser.await("the gap has closed", () -> widthOf(first + ".missing") == 0);
    browser.awaitText(".timeline", "ISR expanded");
    onlyPollsWereRefused();
  }

  @Test
  void aPausedNodeIsNamedUntilItResumes() throws Exception {
    browser.open(cluster.page(""));
    browser.awaitText(".stats", "Nodes running 3 of 3");
    browser.click("Pause node 3");
    browser.awaitText("[aria-label=Nodes] tr", "Node 3 Fenced");
    browser.awaitText(".stats", "Nodes running 2 of 3");
    assertThat(browser.focused()).as("the focus after refreshes").isEqualTo("Resume node 3");
    browser.press(Keys.ENTER);
    browser.awaitText(".stats", "Nodes running 3 of 3");
    browser.awaitText(".stats", "Under-replicated 0");
    onlyPollsWereRefused();
  }

  @Test
  void markupStaysText() throws Exception {
    String group = markup("group") + "/../?#%";
    admin.createTopics(List.of(new NewTopic("markup", 1, (short) 3))).all().get();
    ProducerRecord<byte[], byte[]> record =
        new ProducerRecord<>("markup", bytes(markup("key")), bytes(markup("value")));
    record.headers().add(markup("name"), bytes(markup("header")));
    Map<String, String> member =
        Map.of("group.id", group, "client.id", markup("client"), "auto.offset.reset", "earliest");
    try (KafkaProducer<byte[], byte[]> producer = cluster.clients().producer(Map.of());
        KafkaConsumer<byte[], byte[]> consumer = cluster.clients().consumer(member)) {
      producer.send(record).get();
      consumer.subscribe(List.of("markup"));
      Await.until("it reads", 120_000, () -> !consumer.poll(Duration.ofSeconds(1)).isEmpty());

      browser.open(cluster.page("groups"));
      browser.click(group);
      showsAsText("h1", group);
      showsAsText("[aria-label=Members]", markup("client"));
      browser.awaitText("[aria-label=Members]", "markup 0");
      browser.awaitText("[aria-label=Rebalances]", markup("client"));
      browser.click(markup("client"));
      showsAsText("h1", markup("client"));
      browser.open(cluster.page("events?group=" + URLEncoder.encode(group, UTF_8)));
      showsAsText(".timeline", group);
    }
    browser.open(cluster.page("topics/markup/records"));
    browser.click("Details");
    for (String part : List.of("key", "value", "name", "header")) {
      showsAsText("main", markup(part));
    }
    browser.open(cluster.page("groups/" + URLEncoder.encode("<img>", UTF_8)));
    showsAsText(".empty", "<img>");
    browser.open("about:blank");
    assertThat(browser.errors()).allMatch(error -> error.contains("status of 404"));
  }

  private static String markup(String name) {
    return "\"><img src=%s onerror=alert(1)>&amp;".formatted(name);
  }

  private void showsAsText(String selector, String text) throws Exception {
    browser.awaitText(selector, text);
    browser.awaitLoaded();
    assertThat(browser.texts("main img")).isEmpty();
  }

  @Test
  void numbersBeyondDoublesStayExact() throws Exception {
    commit("far-ahead", HUGE_OFFSET);
    browser.open(cluster.page("groups/far-ahead"));
    browser.awaitText("[aria-label=Partitions]", "9,007,199,254,740,993");
    browser.open(cluster.page("topics/orders/settings"));
    browser.awaitText("main", HUGE_SETTING);
  }

  /** No cluster of a test reaches such offsets, so this asks the page's own module. */
  @Test
  void aSmallLagIsPlainAtAnyOffset() throws Exception {
    browser.open(cluster.page("topics"));
    String narrowestGap =
        """
        return import('./static/pages/topics/replica-scale.js').then(({ place, track }) => {
          const replica = (node, end) =>
            ({ node, logStartOffset: '0', highWatermark: `${end}`, logEndOffset: `${end}` });
          const gaps = [];
          for (const base of [0n, 987n, 10n ** 9n, 2n ** 53n + 1n, 2n ** 62n]) {
            for (const step of [1n, 7n, 1000n, 123456789n]) {
              let drawn;
              for (let second = 0n; second < 200n; second++) {
                const end = base + second * step;
                const replicas = [replica(1, end), replica(2, base)];
                drawn = track(drawn, { leader: 1, replicas }, Number(second) * 1000, 0);
                if (second >= 20n) gaps.push(place(drawn.scale, end) - place(drawn.scale, base));
              }
            }
          }
          return Math.min(...gaps);
        });
        """;
    assertThat(((Number) browser.script(narrowestGap)).doubleValue()).isBetween(0.15, 1.0);
  }

  @Test
  void theKeyboardSufficesAndTheAddressKeepsTheState() throws Exception {
    List<NewTopic> topics =
        IntStream.range(100, 152).mapToObj(n -> new NewTopic("shelf-" + n, 1, (short) 1)).toList();
    admin.createTopics(topics).all().get();
    browser.open(cluster.page("groups"));
    browser.awaitLoaded();
    browser.press(Keys.TAB);
    assertThat(browser.focused()).isEqualTo("Skip to the content");
    browser.press(Keys.TAB, Keys.TAB);
    assertThat(browser.focused()).isEqualTo("Topics");
    browser.press(Keys.ENTER);
    browser.awaitText("h1", "Topics");
    browser.press("/", "shelf");
    assertThat(browser.focused()).isEqualTo("Filter topics");
    browser.awaitText(".pager", "1–50 of 52");
    browser.click("Next page");
    browser.awaitText(".pager", "51–52 of 52");

    assertThat(browser.url()).isEqualTo(cluster.page("topics?q=shelf&page=2"));
    browser.open(browser.url());
    browser.awaitText("tbody", "shelf-150");
    browser.press("/");
    for (int tabs = 0; tabs < 12 && !browser.focused().equals("shelf-151"); tabs++) {
      browser.press(Keys.TAB);
    }
    browser.press(Keys.ENTER);
    browser.awaitText("h1", "shelf-151");
    browser.open("about:blank");
    admin.deleteTopics(topics.stream().map(NewTopic::name).toList()).all().get();
  }

  @Test
  void theThemeFollowsTheSystemUntilOneIsChosen() throws Exception {
    String background = "return getComputedStyle(document.body).backgroundColor";
    browser.open(cluster.page("topics"));
    browser.prefer("dark");
    Object dark = browser.script(background);
    browser.prefer("light");
    assertThat(browser.script(background)).isNotEqualTo(dark);
    browser.click("Dark theme");
    browser.open(cluster.page("topics"));
    assertThat(browser.script(background)).isEqualTo(dark);
  }

  private long widthOf(String selector) {
    return (long)
        browser.script("return document.querySelector(arguments[0]).offsetWidth", selector);
  }

  private void produce(String topic, int count) throws Exception {
    try (KafkaProducer<byte[], byte[]> producer =
        cluster.clients().producer(Map.of("client.id", "loader"))) {
      var sent =
          IntStream.range(0, count)
              .mapToObj(
                  n -> producer.send(new ProducerRecord<>(topic, 0, null, bytes("record " + n))))
              .toList();
      for (var each : sent) {
        each.get();
      }
    }
  }

  private void commit(String group, long offset) throws Exception {
    var offsets = Map.of(new TopicPartition("orders", 0), new OffsetAndMetadata(offset));
    admin.alterConsumerGroupOffsets(group, offsets).all().get();
  }

  private static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }
}
