package io.barnabas.conformance;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.harness.BrokerProcess;
import io.barnabas.harness.ClassPaths;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * What a broker leaves on disk is read by Apache Kafka's DumpLogSegments and by {@code barnabas log
 * dump}, whichever of the two wrote it, and they see the same records. No node takes over what
 * Kafka left, or what it left itself if the cluster's metadata is gone.
 */
@Tag("soak")
class LogFilesTest {
  private static final Path TARGET = Path.of("target");
  private static final int RECORDS = 600;
  private static final long DAY_MS = 86_400_000;

  /** By their times, the records go into several segments. */
  private static final long SEGMENT_MS = 10_000;

  private static final long STEP_MS = 200;

  /** A record as Apache Kafka's tool shows it. Binary values can hold Unicode's line ends. */
  private static final Pattern KAFKAS =
      Pattern.compile(
          "\\| offset: (\\d+) \\w+: (-?\\d+) keySize: -?\\d+ valueSize: -?\\d+ sequence: (-?\\d+)"
              + " headerKeys: \\[.*?]( endTxnMarker: (\\w+) .*?)?( key: (.*?))?( payload: (.*))?",
          Pattern.DOTALL);

  private static final Pattern OURS =
      Pattern.compile(
          ".*\"type\":\"record\",\"offset\":(\\d+),\"timestamp\":(-?\\d+)(,\"sequence\":(\\d+))?"
              + "(,\"control\":\"(\\w+)\",\"coordinatorEpoch\":-?\\d+)?"
              + "(,\"key\":\"(.*?)\")?.*?(,\"value\":\"(.*?)\")?,\"headers\".*");

  static List<SubjectKind> kinds() {
    return SubjectKind.both();
  }

  @ParameterizedTest
  @MethodSource("kinds")
  void bothToolsReadTheSame(SubjectKind kind) throws Exception {
    try (BrokerProcess broker = start(kind)) {
      writeTopics(broker);
      writeTransactions(broker);
      commit(broker);
      broker.stop();
      List<Path> folders;
      try (Stream<Path> all = Files.list(broker.dataDirectory())) {
        folders = all.filter(LogFilesTest::isPartition).sorted().toList();
      }
      Map<String, Integer> records = new TreeMap<>();
      for (Path folder : folders) {
        String topic = folder.getFileName().toString().replaceFirst("-\\d+$", "");
        records.merge(topic, compare(folder, topic.startsWith("__")), Integer::sum);
      }
      assertThat(records).containsEntry("plain", RECORDS).containsKey("__consumer_offsets");
      assertThat(records.get("compacted")).isBetween(1, RECORDS - 1);
      assertThat(records).containsKeys("transactional", "__transaction_state");
      CommandLine.Result verified = ours("verify", folders);
      assertThat(verified.exitCode()).as(verified.output()).isZero();
      if (kind == SubjectKind.BARNABAS) {
        Files.move(
            broker.dataDirectory().resolve("quorum"),
            broker.dataDirectory().resolveSibling("quorum"));
      }
      refusesToStartOn(
          broker.dataDirectory(),
          kind == SubjectKind.APACHE_KAFKA
              ? " is the data directory of an Apache Kafka broker, "
              : ", but the cluster's metadata is gone, ");
    }
  }

  /** A directory that is not, or no longer wholly, a node's own: it changes no file there. */
  private static void refusesToStartOn(Path data, String why) throws Exception {
    SortedMap<String, String> before = contents(data);
    Path directory = Files.createTempDirectory(TARGET, "refused");
    CommandLine.Result start =
        CommandLine.runProcess(
            directory,
            "".getBytes(UTF_8),
            List.of("start", "-o", "listeners=PLAINTEXT://127.0.0.1:0", "-o", "log.dirs=" + data));
    assertThat(start.exitCode()).isEqualTo(1);
    assertThat(start.errors()).startsWith(data + " ").contains(why).hasLineCount(1);
    assertThat(contents(data)).isEqualTo(before);
  }

  /** All files and folders, each file with its size and a digest of its bytes. */
  private static SortedMap<String, String> contents(Path data) throws Exception {
    SortedMap<String, String> contents = new TreeMap<>();
    try (Stream<Path> all = Files.walk(data)) {
      for (Path path : all.toList()) {
        String content = "folder";
        if (Files.isRegularFile(path)) {
          byte[] digest = MessageDigest.getInstance("SHA-256").digest(Files.readAllBytes(path));
          content = Files.size(path) + " " + HexFormat.of().formatHex(digest);
        }
        contents.put(data.relativize(path).toString(), content);
      }
    }
    return contents;
  }

  private static BrokerProcess start(SubjectKind kind) throws Exception {
    ClassPaths classPaths = ClassPaths.ofBuild();
    Path directory = TARGET.resolve("subjects").resolve("files-" + kind + "-" + System.nanoTime());
    Map<String, String> settings = new TreeMap<>();
    settings.put("log.cleaner.backoff.ms", "100");
    settings.put("offsets.topic.num.partitions", "2");
    settings.put("transaction.state.log.num.partitions", "1");
    settings.put("group.initial.rebalance.delay.ms", "0");
    if (kind == SubjectKind.BARNABAS) {
      return BrokerProcess.barnabas(
          classPaths, directory, StartCache.options(classPaths.barnabas(), "-Xmx512m"), settings);
    }
    settings.put("log.initial.task.delay.ms", "500");
    settings.put("log.cleaner.dedupe.buffer.size", "4000000");
    return BrokerProcess.kafka(classPaths, directory, Subject.KAFKA_JVM, settings);
  }

  private static void writeTopics(BrokerProcess broker) throws Exception {
    create(broker, "plain", Map.of());
    create(
        broker, "compacted", Map.of("cleanup.policy", "compact", "min.cleanable.dirty.ratio", "0"));
    try (KafkaProducer<String, String> producer = producer(broker, Map.of())) {
      for (int i = 0; i < RECORDS; i++) {
        var _ = producer.send(record("plain", i));
        var _ = producer.send(record("compacted", i));
      }
    }
    Await.until("the first record is compacted away", 120_000, () -> first(broker) > 0);
  }

  private static void create(BrokerProcess broker, String name, Map<String, String> configs)
      throws Exception {
    Map<String, String> all = new HashMap<>(configs);
    all.put("segment.ms", Long.toString(SEGMENT_MS));
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", broker.bootstrapServers()))) {
      admin.createTopics(List.of(new NewTopic(name, 1, (short) 1).configs(all))).all().get();
    }
  }

  private static ProducerRecord<String, String> record(String topic, int number) {
    long timestampMs = System.currentTimeMillis() - DAY_MS + number * STEP_MS;
    return new ProducerRecord<>(topic, 0, timestampMs, "k" + number % 17, "v" + number);
  }

  private static KafkaProducer<String, String> producer(
      BrokerProcess broker, Map<String, Object> more) {
    Map<String, Object> settings = new HashMap<>(more);
    settings.put("bootstrap.servers", broker.bootstrapServers());
    settings.put("batch.size", 300);
    settings.put("compression.type", "lz4");
    return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
  }

  private static long first(BrokerProcess broker) {
    TopicPartition partition = new TopicPartition("compacted", 0);
    try (KafkaConsumer<String, String> consumer = consumer(broker)) {
      consumer.assign(List.of(partition));
      ConsumerRecords<String, String> records = consumer.poll(Duration.ofSeconds(10));
      return records.isEmpty() ? -1 : records.iterator().next().offset();
    }
  }

  private static KafkaConsumer<String, String> consumer(BrokerProcess broker) {
    return new KafkaConsumer<>(
        Map.of(
            "bootstrap.servers",
            broker.bootstrapServers(),
            "group.id",
            "readers",
            "enable.auto.commit",
            false,
            "auto.offset.reset",
            "earliest"),
        new StringDeserializer(),
        new StringDeserializer());
  }

  /** Every third transaction is aborted. */
  private static void writeTransactions(BrokerProcess broker) throws Exception {
    create(broker, "transactional", Map.of());
    try (KafkaProducer<String, String> producer =
        producer(broker, Map.of("transactional.id", "writer"))) {
      producer.initTransactions();
      for (int i = 0; i < 30; i++) {
        producer.beginTransaction();
        var _ = producer.send(record("transactional", 20 * i));
        var _ = producer.send(record("transactional", 20 * i + 1));
        producer.flush();
        if (i % 3 == 0) {
          producer.abortTransaction();
        } else {
          producer.commitTransaction();
        }
      }
    }
  }

  /** As a member of a group, so that there are records of that, too. */
  private static void commit(BrokerProcess broker) throws Exception {
    try (KafkaConsumer<String, String> consumer = consumer(broker)) {
      consumer.subscribe(List.of("plain"));
      Await.until("records come", 180_000, () -> !consumer.poll(Duration.ofMillis(500)).isEmpty());
      consumer.commitSync();
    }
  }

  private static boolean isPartition(Path path) {
    return Files.isDirectory(path)
        && path.getFileName().toString().matches("[a-z_]+-\\d+")
        && !path.getFileName().toString().startsWith("__cluster_metadata");
  }

  /** How many records there are, which both see. */
  private static int compare(Path folder, boolean isInternal) throws Exception {
    List<Path> files;
    try (Stream<Path> all = Files.list(folder)) {
      files =
          all.filter(f -> f.toString().matches(".*\\.(log|index|timeindex|txnindex|snapshot)"))
              .sorted()
              .toList();
    }
    String names = files.stream().map(f -> f.toAbsolutePath().toString()).collect(joining(","));
    Tools.Result dumped =
        Tools.run(
            "org.apache.kafka.tools.DumpLogSegments",
            List.of("--deep-iteration", "--print-data-log", "--files", names));
    assertThat(dumped.exitCode()).as(dumped.output()).isZero();
    assertThat(dumped.output()).doesNotContain("isvalid: false", "Mismatches", "Exception");
    CommandLine.Result ours = ours("dump", files);
    assertThat(ours.exitCode()).as(ours.output()).isZero();
    List<String> records = records(KAFKAS, dumped.output(), isInternal, 1, 2, 3, 5, 7, 9);
    assertThat(records(OURS, ours.output(), isInternal, 1, 2, 4, 6, 8, 10)).isEqualTo(records);
    if (isInternal) {
      assertThat(ours.output().lines().filter(line -> line.contains("\"type\":\"record\"")))
          .allMatch(line -> line.contains("\"decoded\":") || line.contains("\"control\":"));
    }
    return records.size();
  }

  /** Each as text; of internal topics without key and value, which are bytes. */
  private static List<String> records(
      Pattern pattern, String output, boolean isInternal, int... groups) {
    List<String> records = new ArrayList<>();
    for (String line : output.lines().toList()) {
      Matcher matcher = pattern.matcher(line);
      if (matcher.matches()) {
        StringBuilder text = new StringBuilder();
        boolean isMarker = matcher.group(groups[3]) != null;
        int parts = isInternal ? 2 : isMarker ? 4 : groups.length;
        for (int i = 0; i < parts; i++) {
          String part = matcher.group(groups[i]);
          text.append(part == null || part.equals("-1") ? "-" : part).append(' ');
        }
        records.add(text.toString());
      }
    }
    return records;
  }

  private static CommandLine.Result ours(String command, List<Path> paths)
      throws IOException, InterruptedException {
    List<String> arguments = new ArrayList<>(List.of("log", command, "--json"));
    if (command.equals("dump")) {
      arguments.add("--records");
    }
    paths.forEach(path -> arguments.add(path.toString()));
    return CommandLine.run(arguments);
  }
}
