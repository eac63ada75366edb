package io.barnabas.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.console.ConsoleSettings;
import io.barnabas.server.Node;
import io.barnabas.world.real.RealWorld;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The commands that write, copy, delete and count records, on one node. */
@Timeout(600)
@Tag("slow")
class RecordCommandsTest {
  private static final long SEED = 7;
  private static final int RECORDS = 2_000;
  private static final int PARTITIONS = 3;
  private static final int[] CODE_POINTS = {
    0, 0x1b, '\n', '\r', '\t', ' ', '"', '\\', '/', 'a', 'u', 0x7f, 0x85, 0xfc, 0x2028, 0x202e,
    0xfeff, 0xfffd, 0x1f600, 0xe0041
  };

  @TempDir private static Path directory;
  private static Node node;
  private static String address;
  private static Terminal terminal;

  @BeforeAll
  static void start() throws Exception {
    Map<String, String> settings =
        Map.of(
            "listeners", "PLAINTEXT://127.0.0.1:0",
            "log.dirs", directory.resolve("data").toString(),
            "offsets.topic.num.partitions", "1",
            "transaction.state.log.num.partitions", "1");
    node = Node.start(RealWorld.create(), ConsoleSettings.CATALOG.parse(settings));
    assertThat(node.awaitReady()).isTrue();
    address = "127.0.0.1:" + node.addresses().getFirst().getPort();
    terminal = new Terminal("-b " + address);
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  private static Path file(String text) throws Exception {
    return Files.writeString(directory.resolve("input"), text);
  }

  private static Producer<byte[], byte[]> producer(Map<String, Object> more) {
    Map<String, Object> settings = new HashMap<>(more);
    settings.put("bootstrap.servers", address);
    return new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer());
  }

  @Test
  void anImportHasTheRecordsOfTheExport() throws Exception {
    terminal.output("topics create original copy -c retention.ms=-1 -p " + PARTITIONS);
    Random random = new Random(SEED);
    List<ProducerRecord<byte[], byte[]>> records =
        IntStream.range(0, RECORDS).mapToObj(_ -> randomRecord(random)).toList();
    try (Producer<byte[], byte[]> producer = producer(Map.of())) {
      for (Future<?> sent : records.stream().map(producer::send).toList()) {
        sent.get();
      }
    }
    terminal.output(
        "produce copy --format json " + file(terminal.output("consume original --json")));
    for (int i = 0; i < PARTITIONS; i++) {
      int partition = i;
      assertThat(read(new TopicPartition("copy", partition)))
          .as("seed %s", SEED)
          .isEqualTo(
              records.stream()
                  .filter(each -> each.partition() == partition)
                  .map(each -> text(each.timestamp(), each.key(), each.value(), each.headers()))
                  .toList());
    }
  }

  private static ProducerRecord<byte[], byte[]> randomRecord(Random random) {
    List<Header> headers = new ArrayList<>();
    for (int i = random.nextInt(4); i > 0; i--) {
      String name = random.nextBoolean() ? "repeated" : randomText(random);
      headers.add(new RecordHeader(name, randomBytes(random)));
    }
    return new ProducerRecord<>(
        "original",
        random.nextInt(PARTITIONS),
        random.nextLong(1L << 40),
        randomBytes(random),
        randomBytes(random),
        headers);
  }

  private static String randomText(Random random) {
    int[] chosen =
        random.ints(random.nextInt(8), 0, CODE_POINTS.length).map(i -> CODE_POINTS[i]).toArray();
    return new String(chosen, 0, chosen.length);
  }

  private static byte @Nullable [] randomBytes(Random random) {
    byte[] binary = new byte[random.nextInt(8)];
    random.nextBytes(binary);
    return switch (random.nextInt(4)) {
      case 0 -> null;
      case 1 -> binary;
      default -> randomText(random).getBytes(UTF_8);
    };
  }

  private static String text(long timestamp, byte[] key, byte[] value, Iterable<Header> headers) {
    StringBuilder text =
        new StringBuilder(timestamp + Arrays.toString(key) + Arrays.toString(value));
    headers.forEach(each -> text.append(each.key()).append(Arrays.toString(each.value())));
    return text.toString();
  }

  private static List<String> read(TopicPartition id) {
    List<String> read = new ArrayList<>();
    try (Consumer<byte[], byte[]> consumer =
        new KafkaConsumer<>(
            Map.of("bootstrap.servers", address, "fetch.max.wait.ms", 1),
            new ByteArrayDeserializer(),
            new ByteArrayDeserializer())) {
      consumer.assign(List.of(id));
      consumer.seek(id, 0);
      long end = consumer.endOffsets(List.of(id)).getOrDefault(id, 0L);
      while (consumer.position(id) < end) {
        for (ConsumerRecord<byte[], byte[]> each : consumer.poll(Duration.ofMinutes(1))) {
          read.add(text(each.timestamp(), each.key(), each.value(), each.headers()));
        }
      }
    }
    return read;
  }

  @Test
  void anImportStopsAtALineWhosePartitionIsMissing() throws Exception {
    terminal.output("topics create narrow -p 1");
    String command =
        "produce narrow --format json "
            + file("{\"value\":\"a\"}\n{\"value\":\"b\",\"partition\":1}\n");
    assertThat(terminal.errors(1, command))
        .startsWith("Line 2 is for partition 1, but narrow has 1 partition")
        .endsWith("line 1 was written.\n");
    assertThat(terminal.output(command + " --ignore-partitions")).startsWith("Wrote 2 records");
  }

  @Test
  void anExportOrAFileFromWindowsAsTextGetsAWarning() throws Exception {
    terminal.output("topics create warned");
    assertThat(terminal.errors(0, "produce warned " + file("\uFEFFa\r\nb\r\n")))
        .contains("byte order mark", "CRLF");
    Path export = file(terminal.output("consume warned --json"));
    assertThat(terminal.errors(0, "produce warned --json " + export))
        .startsWith("{\"warning\":")
        .contains("--format json");
  }

  @Test
  void produceSaysWhenItHasCreatedTheTopic() throws Exception {
    assertThat(terminal.errors(0, "produce ntoes " + file("x")))
        .startsWith("Created the topic ntoes");
    assertThat(terminal.errors(0, "produce ntoes " + file("x"))).isEmpty();
  }

  @Test
  void trimShowsFirstAndThenDeletesTheOldestRecords() throws Exception {
    terminal.output("topics create trimmed");
    terminal.output("produce trimmed " + file("a\nb\nc\n"));
    assertThat(terminal.output("topics trim trimmed --before -1")).contains("--execute");
    assertThat(terminal.output("consume trimmed")).isEqualTo("a\nb\nc\n");
    terminal.output("groups reset late -t trimmed --to beginning --execute");
    terminal.output("topics trim trimmed --before -1 --execute");
    assertThat(terminal.output("consume trimmed")).isEqualTo("c\n");
    assertThat(terminal.output("groups describe late")).contains(" lag 1,");
    assertThat(terminal.errors(1, "topics trim __consumer_offsets --before end --execute"))
        .contains("--force");
  }

  @Test
  void trimRefusesAnOffsetBeyondTheEndAndMinutesThatLookLikeMonths() throws Exception {
    terminal.output("topics create kept");
    terminal.output("produce kept " + file("a\nb\n"));
    assertThat(terminal.errors(1, "topics trim kept --before 1795266000000 --execute"))
        .contains("kept-0 ends at offset 2");
    assertThat(terminal.errors(2, "topics trim kept --before 6M --execute")).contains("180d");
    assertThat(terminal.output("consume kept")).isEqualTo("a\nb\n");
    terminal.output("topics trim kept --before 2 --execute");
    assertThat(terminal.output("consume kept")).isEmpty();
  }

  @Test
  void sizesTakeUnitsAndATinyRetentionGetsARemark() {
    assertThat(terminal.output("topics create sized -c segment.bytes=16MiB -c retention.ms=7d"))
        .hasLineCount(1);
    assertThat(terminal.output("topics config set sized retention.bytes=10MiB retention.ms=7"))
        .contains("retention.bytes=10485760\n", "segment.bytes=16777216\n", "retention.ms=7d.");
    terminal.errors(2, "topics config set sized retention.bytes=16777217TiB");
    assertThat(terminal.errors(2, "topics config set sized retention.ms=6M")).contains("months");
    assertThat(terminal.errors(2, "topics create monthly -c retention.ms=6M")).contains("months");
  }

  @Test
  void theLagLeavesOutMarkersAtTheEndAndNamesRecordsWithoutACommit() throws Exception {
    terminal.output("topics create paid -p 2");
    try (Producer<byte[], byte[]> first = producer(Map.of("transactional.id", "first"));
        Producer<byte[], byte[]> second = producer(Map.of("transactional.id", "second"))) {
      for (Producer<byte[], byte[]> producer : List.of(first, second)) {
        producer.initTransactions();
        producer.beginTransaction();
        producer.send(new ProducerRecord<>("paid", 0, null, new byte[1_000])).get();
        producer.send(new ProducerRecord<>("paid", 1, null, new byte[1_000])).get();
      }
      first.commitTransaction();
      second.commitTransaction();
    }
    terminal.await("topics describe paid", table -> table.split(" 4\n", -1).length == 3);
    terminal.output("groups reset payer -t paid:0 --to 2 --execute");
    assertThat(terminal.output("groups describe payer"))
        .contains(" lag 0,", "The lag leaves out 2 records")
        .containsPattern("paid +1 +- +4 +- ");
    terminal.output("groups reset payer -t paid:0 --to 1 --execute");
    assertThat(terminal.output("groups describe payer")).contains(" lag 1,");
  }

  @Test
  void aTrimEmptiesNoPartitionThatEndsBeforeItsOffset() throws Exception {
    terminal.output("topics create uneven -p 3");
    terminal.output("produce uneven --partition 0 " + file("long\n".repeat(6)));
    terminal.output("produce uneven --partition 1 " + file("short\n"));

    assertThat(terminal.errors(1, "topics trim uneven --before 5 --execute"))
        .contains("uneven-1 ends at offset 1", "as in uneven:0,2.");
    assertThat(terminal.output("consume uneven")).hasLineCount(7);

    // The third partition is shorter too, but has nothing to lose.
    terminal.output("topics trim uneven:0,2 --before 5 --execute");
    assertThat(terminal.output("consume uneven").lines())
        .containsExactlyInAnyOrder("long", "short");
  }

  @Test
  void aResetRefusesATimestampAndSaysWhatItSkipsAndRepeats() throws Exception {
    terminal.output("topics create replayed -p 1 -c retention.ms=-1");
    String line = "{\"value\":\"v\",\"timestamp\":1795266000000}\n";
    terminal.output("produce replayed --format json " + file(line.repeat(10)));
    terminal.output("groups reset replayer -t replayed --to 4 --execute");

    assertThat(terminal.errors(2, "groups reset replayer --to 1795266000000 --execute"))
        .contains("write @1795266000000");
    assertThat(terminal.errors(2, "consume replayed --until 1795266000"))
        .contains("write @1795266000000");
    assertThat(terminal.output("groups reset replayer --to @1795266000000"))
        .contains("The group skips no records, and reads up to 4 records again.")
        .doesNotContain("clamped");
    assertThat(terminal.output("groups reset replayer --to 99"))
        .contains("newest record of replayed-0, so it is clamped", "skips up to 6 records");
    assertThat(terminal.output("groups reset replayer --to 99 --json"))
        .contains("\"skipped\":6,\"repeated\":0", "clamped");
  }

  @Test
  void consumeSearchesAndSaysHowMuchItHasScanned() throws Exception {
    terminal.output("topics create searched");
    terminal.output(
        "produce searched --format json "
            + file(
                """
                {"key":"a","value":"{\\"id\\":9007199254740992}","timestamp":1795266000000}
                {"key":"ab","value":"{\\"id\\":9007199254740993}","timestamp":1795266001000}
                {"key":"a","value":null,"timestamp":1795266002000,\
                "headers":[{"name":"h","value":"x"}]}
                {"valueBase64":"/wBuZWVkbGU=","timestamp":1795266003000}
                """));
    assertThat(offsets("--key a")).containsExactly("0", "2");
    assertThat(offsets("--key a --header h=x")).containsExactly("2");
    assertThat(offsets("--field id=9007199254740993")).containsExactly("1");
    assertThat(offsets("--contains needle --max 1")).containsExactly("3");
    assertThat(offsets("--from 1 --until 3")).containsExactly("1", "2");
    assertThat(offsets("--until 2026-11-21T13:00:01Z")).containsExactly("0");
    assertThat(offsets("--until 2 --group until")).containsExactly("0", "1");
    assertThat(offsets("--group until")).containsExactly("2", "3");
    assertThat(terminal.errors(0, "consume searched --key ab"))
        .matches("Scanned 4 records \\(58 B\\) in .* s; 1 matched.\n");
    assertThat(terminal.errors(0, "consume searched --key ab --until 1 --json"))
        .isEqualTo("{\"scanned\":{\"records\":1,\"bytes\":24,\"matches\":0}}\n");
    assertThat(terminal.errors(0, "consume searched --committed")).isEmpty();
    assertThat(terminal.errors(2, "consume searched --key a --group g")).contains("would skip");
    assertThat(terminal.errors(2, "consume searched --until 1 --follow")).contains("--follow");
  }

  private static List<String> offsets(String options) {
    return terminal
        .output("consume searched --offsets " + options)
        .lines()
        .map(line -> line.split("\t", -1)[1])
        .toList();
  }

  @Test
  void consumeNamesTheTransactionThatHoldsItUp() throws Exception {
    terminal.output("topics create held");
    try (Producer<byte[], byte[]> producer = producer(Map.of("transactional.id", "pay-svc-1"))) {
      producer.initTransactions();
      producer.beginTransaction();
      producer.send(new ProducerRecord<>("held", new byte[1])).get();
      terminal.output("produce held " + file("a\nb\n"));
      assertThat(terminal.run("consume held --committed"))
          .isEqualTo(
              new Terminal.Result(
                  0,
                  "",
                  "held-0 is held up by the transaction pay-svc-1: 3 records from offset 0 on"
                      + " cannot be read until it ends.\n"));
      producer.abortTransaction();
    }
    terminal.await("consume held --committed", "a\nb\n"::equals);
  }

  @Test
  void anAclForATopicWithAStarIsRefused() {
    assertThat(terminal.errors(2, "acls create --user carol --topic ord* read"))
        .contains("match by prefix, without the star");
  }
}
