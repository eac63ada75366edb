package io.barnabas.conformance;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.admin.records.ScanPage;
import io.barnabas.admin.records.Scanned;
import io.barnabas.admin.records.ShownRecord;
import io.barnabas.admin.records.ShownRecord.ShownBytes;
import io.barnabas.harness.BrokerProcess;
import io.barnabas.harness.ClassPaths;
import io.barnabas.world.simulated.fixtures.FreePorts;
import java.io.IOException;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Browsing, searching, exporting and producing through the API, on a node with a small heap. */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Execution(ExecutionMode.SAME_THREAD)
class RecordsApiTest {
  private static final long SEED = 11;
  private static final long LIMIT_MS = 120_000;
  private static final long TIME_MS = 1_700_000_000_000L;
  private static final int MIB = 1 << 20;

  private final Path directory = Path.of("target", "subjects", "records-" + System.nanoTime());
  private BrokerProcess node;
  private Admin admin;
  private RecordsApi api;

  @BeforeAll
  void start() throws Exception {
    String console = "http://127.0.0.1:" + FreePorts.one();
    ClassPaths classPaths = ClassPaths.ofBuild();
    node =
        BrokerProcess.barnabas(
            classPaths,
            directory,
            StartCache.options(classPaths.barnabas(), "-Xmx96m"),
            Map.of(
                "http.listener", console,
                "log.cleaner.backoff.ms", "100",
                "log.retention.ms", "-1",
                "transaction.state.log.num.partitions", "1"));
    admin = Admin.create(Map.of("bootstrap.servers", node.bootstrapServers()));
    api = new RecordsApi(HttpClient.newHttpClient(), console, "");
  }

  @AfterAll
  void stop() {
    try (var _ = node;
        var _ = admin) {
      api.http().shutdownNow();
    }
  }

  private void create(String topic, int partitions, Map<String, String> settings) throws Exception {
    NewTopic wanted = new NewTopic(topic, partitions, (short) 1).configs(settings);
    admin.createTopics(List.of(wanted)).all().get();
  }

  private Producer<String, String> producer(Map<String, Object> more) {
    Map<String, Object> settings = new HashMap<>(more);
    settings.put("bootstrap.servers", node.bootstrapServers());
    return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
  }

  private void produce(Map<String, Object> settings, List<ProducerRecord<String, String>> records)
      throws Exception {
    try (Producer<String, String> producer = producer(settings)) {
      for (Future<?> sent : records.stream().map(producer::send).toList()) {
        sent.get();
      }
    }
  }

  private void produceNumbers(String topic, int partition, int from, int to) throws Exception {
    produce(
        Map.of(),
        IntStream.range(from, to)
            .mapToObj(i -> new ProducerRecord<>(topic, partition, TIME_MS + i, "k" + i, "" + i))
            .toList());
  }

  private static List<ShownRecord> records(List<ScanPage> pages) {
    return pages.stream().flatMap(page -> page.records().stream()).toList();
  }

  private static List<String> values(List<ScanPage> pages) {
    return records(pages).stream()
        .map(it -> it.value().orElseThrow().text().orElseThrow())
        .toList();
  }

  private static List<Long> offsets(List<ScanPage> pages) {
    return records(pages).stream().map(ShownRecord::offset).toList();
  }

  @ParameterizedTest
  @ValueSource(strings = {"OLDEST_FIRST", "NEWEST_FIRST"})
  void pagesOfAnySizeHaveEachMatchOnceAndInOrder(String order) throws Exception {
    String topic = "paged-" + order;
    create(topic, 4, Map.of());
    Random random = new Random(SEED);
    List<ProducerRecord<String, String>> all = new ArrayList<>();
    for (int i = 0; i < 600; i++) {
      String value = (random.nextInt(10) == 0 ? "rare" : "") + ".".repeat(random.nextInt(1_500));
      all.add(new ProducerRecord<>(topic, random.nextInt(3), TIME_MS + i, "k" + i, value));
    }
    produce(Map.of("compression.type", "lz4", "batch.size", 4_000), all);
    for (int scanBytes : List.of(MIB * 100, 20_000)) {
      for (String text : List.of("", "rare")) {
        int max = 20 + random.nextInt(40);
        List<ScanPage> pages =
            api.pages(
                topic,
                Map.of(
                    "order",
                    order,
                    "contains",
                    List.of(text),
                    "max",
                    max,
                    "maxScanBytes",
                    scanBytes));
        List<Long> times =
            all.stream().filter(it -> it.value().contains(text)).map(it -> it.timestamp()).toList();
        assertThat(records(pages))
            .extracting(ShownRecord::timestamp)
            .containsExactlyInAnyOrderElementsOf(times);
        // A call that ends at a limit may not have seen the next record of every partition.
        boolean isMerged = pages.stream().noneMatch(it -> it.stop() == ScanPage.Stop.SCAN_LIMIT);
        Comparator<ShownRecord> oldestFirst = Comparator.comparingLong(ShownRecord::timestamp);
        for (int partition = 0; partition < 3; partition++) {
          int wanted = partition;
          assertThat(records(pages).stream().filter(it -> isMerged || it.partition() == wanted))
              .isSortedAccordingTo(
                  order.equals("OLDEST_FIRST") ? oldestFirst : oldestFirst.reversed());
        }
        assertThat(pages)
            .allMatch(page -> page.records().size() <= max)
            .allMatch(page -> page.scanned().offsets() + page.remainingOffsets() == all.size());
        assertThat(pages.getLast().scanned().records()).isEqualTo(all.size());
        assertThat(pages.getLast().cursor()).isEmpty();
        if (scanBytes < MIB) {
          assertThat(pages).extracting(ScanPage::stop).contains(ScanPage.Stop.SCAN_LIMIT);
        }
      }
    }
  }

  @Test
  void shortCallsGiveEachPartitionItsTurn() throws Exception {
    create("wide", 3, Map.of());
    for (int partition = 0; partition < 3; partition++) {
      produceNumbers("wide", partition, 0, 1);
      produce(Map.of(), Collections.nCopies(2, new ProducerRecord<>("wide", partition, null, "")));
    }
    List<ScanPage> pages = api.pages("wide", Map.of("max", 1, "maxScanBytes", 1));
    assertThat(records(pages)).extracting(ShownRecord::partition).startsWith(0, 1, 2).hasSize(9);
    assertThat(pages.getFirst().warnings()).singleElement().asString().contains("2 partitions");
  }

  @Test
  void seeksByOffsetAndTimeAndFollowsNewRecordsAndPartitions() throws Exception {
    create("sought", 1, Map.of());
    produceNumbers("sought", 0, 0, 10);
    String time = Instant.ofEpochMilli(TIME_MS + 7).toString();
    assertThat(offsets(api.pages("sought", Map.of("from", time)))).containsExactly(7L, 8L, 9L);
    assertThat(offsets(api.pages("sought", Map.of("from", "5", "until", time))))
        .containsExactly(5L, 6L);
    assertThat(offsets(api.pages("sought", Map.of("from", "-2", "order", "NEWEST_FIRST"))))
        .containsExactly(9L, 8L);
    Map<String, Object> follow = Map.of("order", "FOLLOW", "max", 2);
    ScanPage first = api.search("sought", follow);
    assertThat(first.records()).isEmpty();
    admin.createPartitions(Map.of("sought", NewPartitions.increaseTo(2))).all().get();
    produceNumbers("sought", 0, 10, 13);
    produceNumbers("sought", 1, 13, 15);
    assertThat(values(api.pagesFrom("sought", follow, api.next("sought", follow, first))))
        .containsExactlyInAnyOrder("10", "11", "12", "13", "14");
  }

  @ParameterizedTest
  @ValueSource(strings = {"OLDEST_FIRST", "NEWEST_FIRST"})
  void saysWhatWasDeletedDuringAScanAndRefusesARecreatedTopic(String order) throws Exception {
    String topic = "trimmed-" + order;
    create(topic, 1, Map.of());
    produceNumbers(topic, 0, 0, 100);
    Map<String, Object> request = Map.of("order", order, "max", 10);
    ScanPage first = api.search(topic, request);
    admin
        .deleteRecords(Map.of(new TopicPartition(topic, 0), RecordsToDelete.beforeOffset(70)))
        .all()
        .get();
    List<ScanPage> pages = api.pagesFrom(topic, request, first);
    long deleted = order.equals("OLDEST_FIRST") ? 60 : 70;
    assertThat(offsets(pages))
        .hasSize(100 - (int) deleted)
        .containsAll(LongStream.range(70, 100).boxed().toList());
    assertThat(pages.getLast().warnings())
        .containsExactly(
            "The records at " + deleted + " offsets were deleted before the scan reached them.");
    admin.deleteTopics(List.of(topic)).all().get();
    create(topic, 1, Map.of());
    String path = "topics/" + topic + "/records/search";
    assertThat(api.expect(422, "POST", path, Map.of("cursor", first.cursor().orElseThrow())))
        .contains("created again");
  }

  @Test
  void accountsForMarkersAbortedRecordsAndAnOpenTransaction() throws Exception {
    create("paid", 1, Map.of());
    try (Producer<String, String> producer = producer(Map.of("transactional.id", "pay-svc-1"))) {
      producer.initTransactions();
      for (String value : List.of("committed", "aborted", "again", "open")) {
        producer.beginTransaction();
        producer.send(new ProducerRecord<>("paid", value)).get();
        switch (value) {
          case "aborted" -> producer.abortTransaction();
          case "open" -> producer.flush();
          default -> producer.commitTransaction();
        }
      }
      assertThat(values(api.pages("paid", Map.of())))
          .containsExactly("committed", "aborted", "again", "open");
      for (String order : List.of("OLDEST_FIRST", "NEWEST_FIRST")) {
        List<ScanPage> pages =
            api.pages("paid", Map.of("committed", true, "max", 1, "order", order));
        assertThat(values(pages)).containsExactlyInAnyOrder("committed", "again");
        assertThat(pages.getLast().notes())
            .containsExactly(
                "Transaction markers take 3 offsets.", "Aborted transactions take 1 offset.");
        assertThat(pages.getLast().warnings())
            .singleElement()
            .asString()
            .startsWith("paid-0 is held up by the transaction pay-svc-1");
      }
    }
  }

  @Test
  void crossesTheGapsOfCompactionInBothDirections() throws Exception {
    create(
        "compacted",
        1,
        Map.of("cleanup.policy", "compact", "segment.ms", "1", "min.cleanable.dirty.ratio", "0"));
    produce(
        Map.of("linger.ms", 1_000, "batch.size", MIB / 2),
        IntStream.range(0, 20_000)
            .mapToObj(i -> new ProducerRecord<>("compacted", i == 0 ? "first" : "same", "" + i))
            .toList());
    Map<String, Object> request = Map.of("until", "20000", "max", 5);
    try (Producer<String, String> producer = producer(Map.of())) {
      Await.until(
          "the log is compacted",
          LIMIT_MS,
          500,
          () -> {
            producer.send(new ProducerRecord<>("compacted", "roll", "")).get();
            return api.search("compacted", request).records().size() == 2;
          });
    }
    List<ScanPage> pages =
        api.pages("compacted", Map.of("until", "20000", "order", "NEWEST_FIRST"));
    assertThat(offsets(pages)).containsExactly(19_999L, 0L);
    assertThat(pages.getLast().notes())
        .containsExactly("Compaction has removed the records at 19,998 offsets.");
  }

  @Test
  void recordsThatAreLargerThanTheFreeHeapAreTruncatedOrSkippedAndSaySo() throws Exception {
    create("huge", 1, Map.of("max.message.bytes", "" + 8 * MIB));
    Map<String, Object> large = Map.of("max.request.size", 99 * MIB, "buffer.memory", 99L * MIB);
    Map<String, Object> zstd = new HashMap<>(large);
    zstd.put("compression.type", "zstd");
    ProducerRecord<String, String> bomb =
        new ProducerRecord<>("huge", "bomb", "€" + "ü".repeat(35 * MIB) + "needle");
    bomb.headers().add("after", "the value".getBytes(UTF_8));
    produce(zstd, List.of(bomb));
    produce(large, List.of(new ProducerRecord<>("huge", "wide", "x".repeat(4 * MIB))));
    produce(Map.of(), List.of(new ProducerRecord<>("huge", "small", "needle")));

    ScanPage found = api.pages("huge", Map.of("header", List.of("after"))).getFirst();
    assertThat(found.records().getFirst().value())
        .contains(
            new ShownBytes(
                Optional.of("€" + "ü".repeat(1_022)),
                Optional.empty(),
                70 * MIB + 9,
                true,
                Optional.empty()));
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Callable<List<ScanPage>>> searches = new ArrayList<>();
      for (String order : List.of("OLDEST_FIRST", "NEWEST_FIRST", "OLDEST_FIRST")) {
        searches.add(
            () -> api.pages("huge", Map.of("contains", List.of("needle"), "order", order)));
      }
      for (Future<List<ScanPage>> search : threads.invokeAll(searches)) {
        assertThat(offsets(search.get())).containsExactly(2L);
        ScanPage last = search.get().getLast();
        assertThat(last.scanned())
            .extracting(Scanned::records, Scanned::tooLarge, Scanned::partlySearched)
            .containsExactly(2L, 1L, 1L);
        assertThat(last.warnings()).hasSize(2).allMatch(it -> it.contains("'barnabas consume'"));
      }
    }
    assertThat(api.expect(422, "GET", "topics/huge/records/export", "")).contains("offset 0");
    produce(large, List.of(new ProducerRecord<>("huge", "wide", "x".repeat(4 * MIB))));
    assertThatThrownBy(() -> api.send("GET", "topics/huge/records/export?from=2", ""))
        .isInstanceOf(IOException.class);
  }

  @Test
  void producesAnyBytesAndExportsThemAsConsumeDoes() throws Exception {
    create("written", 2, Map.of());
    List<Map<String, ?>> headers =
        List.of(Map.of("name", "h"), Map.of("name", "h", "valueBase64", "/w=="));
    for (Map<String, ?> record :
        List.<Map<String, ?>>of(
            Map.of("partition", 1, "key", "", "value", "<b>\u202e\u0085\n\uD83D\uDE00"),
            Map.of("partition", 1, "keyBase64", "/wA=", "tombstone", true, "headers", headers),
            Map.of("partition", 1, "value", ""))) {
      assertThat(api.expect(200, "POST", "topics/written/records", Map.of("record", record)))
          .contains("\"partition\":1,\"offset\":\"");
    }
    produce(Map.of(), List.of(new ProducerRecord<>("written", 1, null, "\0".repeat(1_000_000))));
    List<ShownRecord> shown = records(api.pages("written", Map.of()));
    assertThat(shown.get(0).key().flatMap(ShownBytes::text)).contains("");
    assertThat(shown.get(1).key().flatMap(ShownBytes::base64)).contains("/wA=");
    assertThat(shown.get(1).value()).isEmpty();
    assertThat(shown.get(1).headers().stream().map(it -> it.value().isPresent()))
        .containsExactly(false, true);
    assertThat(shown.get(2).key()).isEmpty();
    List<String> consume = List.of("consume", "written", "--json", "-b", node.bootstrapServers());
    String exported = api.expect(200, "GET", "topics/written/records/export", "");
    assertThat(exported.equals(CommandLine.run(consume).output())).isTrue();
    assertThat(exported.lines()).hasSize(4);
    assertThat(api.expect(200, "GET", "topics/written/records/export?header=h&partition=1", ""))
        .isEqualTo(exported.lines().toList().get(1) + "\n");
  }

  @Test
  void refusesBadInput() throws Exception {
    create("strict", 1, Map.of());
    for (Map<String, ?> search :
        List.<Map<String, ?>>of(
            Map.of("cursor", "AAAA"),
            Map.of("max", 0),
            Map.of("maxFieldBytes", 100 * MIB),
            Map.of("from", "yesterday"),
            Map.of("field", List.of("=1")),
            Map.of("contains", List.of("x".repeat(2_000))),
            Map.of("order", "FOLLOW", "until", "5"))) {
      api.expect(400, "POST", "topics/strict/records/search", search);
    }
    api.expect(422, "POST", "topics/strict/records/search", Map.of("partition", List.of(1)));
    for (Map<String, ?> record :
        List.<Map<String, ?>>of(
            Map.of("key", "no value"),
            Map.of("value", "v", "tombstone", true),
            Map.of("valueBase64", "!"))) {
      api.expect(400, "POST", "topics/strict/records", Map.of("record", record));
    }
    api.expect(404, "POST", "topics/typo/records", Map.of("record", Map.of("value", "v")));
    assertThat(admin.listTopics().names().get()).doesNotContain("typo");
    assertThat(api.search("strict", Map.of()).records()).isEmpty();
  }
}
