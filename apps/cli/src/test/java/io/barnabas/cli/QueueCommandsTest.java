package io.barnabas.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.admin.changes.OffsetsChange;
import io.barnabas.admin.changes.TopicDeletion;
import io.barnabas.admin.client.NodeClient;
import io.barnabas.admin.client.Reports;
import io.barnabas.admin.explain.group.GroupSurvey;
import io.barnabas.admin.groups.GroupList;
import io.barnabas.admin.topics.OffsetReset;
import io.barnabas.console.ConsoleSettings;
import io.barnabas.server.Node;
import io.barnabas.world.real.RealWorld;
import java.io.OutputStream;
import java.io.PrintStream;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Properties;
import java.util.Random;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The commands and the console's views for share groups, on one node. */
@Timeout(120)
@Tag("slow")
class QueueCommandsTest {
  private static final String TAKES_DEAD_LETTERS = "errors.deadletterqueue.group.enable=true";
  private static final String COPIES = "errors.deadletterqueue.copy.record.enable=true";

  @TempDir private static Path directory;
  private static Node node;
  private static String address;
  private static Terminal terminal;
  private static Producer<String, String> producer;

  @BeforeAll
  static void start() throws Exception {
    Map<String, String> settings =
        Map.of(
            "listeners", "PLAINTEXT://127.0.0.1:0",
            "log.dirs", directory.resolve("data").toString(),
            "offsets.topic.num.partitions", "1",
            "transaction.state.log.num.partitions", "1",
            "share.coordinator.state.topic.num.partitions", "1",
            "group.share.min.heartbeat.interval.ms", "100",
            "group.share.heartbeat.interval.ms", "100");
    node = Node.start(RealWorld.create(), ConsoleSettings.CATALOG.parse(settings));
    assertThat(node.awaitReady()).isTrue();
    address = "127.0.0.1:" + node.addresses().getFirst().getPort();
    terminal = new Terminal("-b " + address);
    producer = new KafkaProducer<>(client(), new StringSerializer(), new StringSerializer());
  }

  @AfterAll
  static void stop() {
    producer.close();
    node.close();
  }

  private static Properties client() {
    Properties properties = new Properties();
    properties.put("bootstrap.servers", address);
    return properties;
  }

  /** A topic with these values in the second of its partitions, and a share group of its name. */
  private static void queue(String name, String... values) throws Exception {
    terminal.output("topics create -p 2 " + name);
    terminal.output("groups reset %s --share -t %s --to end --execute".formatted(name, name));
    send(name, values);
  }

  private static void send(String topic, String... values) throws Exception {
    List<Header> headers = List.of(new RecordHeader("trace", new byte[] {'7'}));
    for (Future<?> sent :
        Stream.of(values)
            .map(value -> producer.send(new ProducerRecord<>(topic, 1, "k", value, headers)))
            .toList()) {
      sent.get();
    }
  }

  private static void withDeadLetters(String name) {
    terminal.output("topics create dlq.%s -c %s".formatted(name, TAKES_DEAD_LETTERS));
    set(name, "errors.deadletterqueue.topic.name=dlq." + name);
  }

  private static void set(String group, String settings) {
    terminal.output("groups config set %s %s".formatted(group, settings));
  }

  private static String work(String name, String options) {
    return terminal.output("consume %s -g %s --share %s".formatted(name, name, options).strip());
  }

  private static String explain(String group) {
    return terminal.run("explain group --json " + group).output();
  }

  @Test
  void aQueueIsDescribedWorkedResetAndDeleted() throws Exception {
    queue("jobs", "a", "b", "c");
    assertThat(terminal.output("groups list --type share")).containsPattern("jobs +Share");
    assertThat(terminal.output("groups describe jobs"))
        .contains("lag 3")
        .containsPattern("jobs +1 +3 +- +- +- +0 +\\d+ s");
    assertThat(explain("jobs")).contains("NO_MEMBERS");

    assertThat(work("jobs", "--max 1")).isEqualTo("a\n");
    assertThat(terminal.output("groups describe jobs --json"))
        .contains(
            "\"committed\":1,\"end\":3,\"lag\":2",
            "\"queue\":{\"waiting\":2,\"inFlight\":0",
            "\"oldestOffset\":1");
    assertThat(work("jobs", "")).isEqualTo("b\nc\n");
    assertThat(terminal.output("groups describe jobs"))
        .containsPattern("jobs +1 +0 +0 +\\d +0 +- +-");

    terminal.output("groups reset jobs --shift-by -1 --execute");
    assertThat(terminal.output("groups describe jobs")).contains("1 record is waiting");
    assertThat(work("jobs", "")).isEqualTo("c\n");
    terminal.output("groups delete jobs");
    assertThat(terminal.errors(1, "groups describe jobs")).contains("There is no group jobs.");
  }

  @Test
  void aNewGroupStartsAtTheEndAndSaysSo() throws Exception {
    queue("late", "a");
    Terminal.Result result = terminal.run("consume late -g newcomers --share");
    assertThat(result.exitCode()).isZero();
    assertThat(result.output()).isEmpty();
    assertThat(result.errors()).contains("groups reset newcomers --topic late --to beginning");
  }

  @Test
  void recordsForAClosedOutputAreNotAccepted() throws Exception {
    queue("piped", "a");
    PrintStream usual = System.out;
    PrintStream closed = new PrintStream(OutputStream.nullOutputStream());
    closed.close();
    System.setOut(closed);
    try {
      Commands.run(("consume piped -g piped --share -b " + address).split(" ", -1));
    } finally {
      System.setOut(usual);
    }
    assertThat(work("piped", "")).isEqualTo("a\n");
  }

  @Test
  void retriedRecordsBecomeDeadLettersAndAreSentBackOnce() throws Exception {
    queue("mail", "a");
    withDeadLetters("mail");
    set(
        "mail",
        "share.delivery.count.limit=2 share.release.backoff.mode=fixed"
            + " share.release.backoff.ms=10");
    assertThat(work("mail", "--ack release")).isEqualTo("a\n");
    // The client may have fetched ahead, which uses the second delivery.
    assertThat(work("mail", "--ack release")).isIn("a\n", "");
    assertThat(work("mail", "")).isEmpty();
    set("mail", COPIES);
    send("mail", "b");
    work("mail", "--ack reject");
    set("others", "share.auto.offset.reset=earliest errors.deadletterqueue.topic.name=dlq.mail");
    terminal.output("consume mail -g others --share --ack reject");
    assertThat(terminal.output("groups describe mail"))
        .containsPattern("mail +1 +0 +0 +1 +2 ")
        .contains("Dead letters go to dlq.mail.");

    assertThat(terminal.output("groups redrive mail"))
        .containsPattern("mail +1 +2\n")
        .contains("other groups", "Nothing is changed yet");
    assertThat(terminal.output("groups list")).doesNotContain("mail.redrive");
    assertThat(terminal.output("groups redrive mail --execute")).contains("Sent 2 records");
    assertThat(terminal.output("groups redrive mail --execute")).contains("no new dead letters");
    assertThat(work("mail", "--offsets --headers --keys"))
        .isEqualTo("1\t2\ttrace=7\tk\ta\n1\t3\ttrace=7\tk\tb\n");
  }

  @Test
  void aRedriveNamesWhatItCannotRestore() throws Exception {
    queue("old", "a", "b");
    withDeadLetters("old");
    work("old", "--ack reject");
    ProducerRecord<String, String> stray = new ProducerRecord<>("dlq.old", "x");
    stray.headers().add("__dlq.errors.group", "old".getBytes(StandardCharsets.UTF_8));
    producer.send(stray).get();
    terminal.output("topics create foreign");
    ProducerRecord<String, String> foreign = new ProducerRecord<>("dlq.old", "y");
    Map.of("topic", "foreign", "partition", "0", "offset", "0", "group", "old")
        .forEach((name, value) ->
            foreign.headers().add("__dlq.errors." + name, value.getBytes(StandardCharsets.UTF_8)));
    producer.send(foreign).get();
    terminal.output("topics trim old:1 --before 1 --execute");
    assertThat(terminal.output("groups redrive old"))
        .containsPattern("old +1 +1\n")
        .contains(
            "3 dead letters cannot be restored",
            "no offsets for foreign",
            "old-1 no longer has offset 0",
            "name no source");
    terminal.output("topics delete old");
    String rewind = "groups reset old.redrive --share --topic dlq.old:0 --to 0 --execute";
    assertThat(terminal.output("groups redrive old --execute"))
        .contains("no offsets for old", rewind);
    terminal.output(rewind);
    assertThat(explain("old.redrive")).contains("groups redrive old").doesNotContain("NO_MEMBERS");
    queue("old", "new");
    assertThat(terminal.output("groups redrive old --execute --json"))
        .contains("\"records\":0", "\"skipped\":4", "deleted and created again");
  }

  private static Producer<String, String> inTransactions(String id) {
    Properties settings = client();
    settings.put("transactional.id", id);
    var made = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
    made.initTransactions();
    return made;
  }

  private static void begin(Producer<String, String> transactional, String topic, String value)
      throws Exception {
    transactional.beginTransaction();
    transactional.send(new ProducerRecord<>(topic, 1, "k", value)).get();
  }

  /** Offsets 0 and 2, each followed by its marker. */
  private static void abortOneAndCommitOne(String topic) throws Exception {
    try (Producer<String, String> transactional = inTransactions(topic)) {
      begin(transactional, topic, "aborted");
      transactional.abortTransaction();
      begin(transactional, topic, "committed");
      transactional.commitTransaction();
    }
    send(topic, "plain");
  }

  private static List<String> committed(String topic) {
    return terminal.output("consume %s --committed".formatted(topic)).lines().toList();
  }

  @ParameterizedTest
  @CsvSource({"copied, true, false", "uncopied, false, false", "trimmed, true, true"})
  void aRedriveSkipsAbortedRecords(String name, boolean isCopied, boolean isTrimmed)
      throws Exception {
    queue(name);
    withDeadLetters(name);
    set(name, "errors.deadletterqueue.copy.record.enable=" + isCopied);
    abortOneAndCommitOne(name);
    work(name, "--ack reject");
    if (isTrimmed) {
      terminal.output("topics trim %s:1 --before 5 --execute".formatted(name));
    }

    String output = terminal.output("groups redrive %s --execute".formatted(name));
    assertThat(committed(name)).endsWith("committed", "plain").doesNotContain("aborted");
    assertThat(output).contains("Sent 2 records", "aborted").doesNotContain("not checked");
  }

  @ParameterizedTest
  @CsvSource({"commits, 1", "aborts, 0"})
  void aRedriveStopsAtAnOpenTransactionUntilItEnds(String name, int sent) throws Exception {
    queue(name);
    withDeadLetters(name);
    set(name, COPIES);
    try (Producer<String, String> transactional = inTransactions(name)) {
      begin(transactional, name, "open");
      work(name, "--ack reject --max 1");
      terminal.await("consume dlq." + name, text -> text.contains("open"));
      assertThat(terminal.errors(1, "groups redrive %s --execute".formatted(name)))
          .contains("stops at offset 0", "transaction that is still open");
      if (sent > 0) {
        transactional.commitTransaction();
      } else {
        transactional.abortTransaction();
      }
    }
    send(name, "later");
    terminal.await("consume %s --committed".formatted(name), it -> it.contains("later"));

    assertThat(terminal.output("groups redrive %s --execute".formatted(name)))
        .contains("Sent %s record".formatted(sent));
    assertThat(committed(name)).filteredOn("open"::equals).hasSize(2 * sent);
  }

  /** Such as those of Kafka, and of earlier releases. */
  @Test
  void deadLettersThatDoNotNameTheirTransactionAreCheckedAtTheSource() throws Exception {
    queue("silent", "gone");
    withDeadLetters("silent");
    abortOneAndCommitOne("silent");
    for (var letter : Map.of(0, "gone", 1, "aborted", 3, "committed", 5, "plain").entrySet()) {
      ProducerRecord<String, String> copy = new ProducerRecord<>("dlq.silent", letter.getValue());
      Map.of("topic", "silent", "partition", "1", "offset", "" + letter.getKey(), "group", "silent")
          .forEach((name, value) ->
              copy.headers().add("__dlq.errors." + name, value.getBytes(StandardCharsets.UTF_8)));
      producer.send(copy).get();
    }
    terminal.output("topics trim silent:1 --before 1 --execute");

    String output = terminal.output("groups redrive silent --execute");
    assertThat(committed("silent"))
        .containsExactlyInAnyOrder("committed", "plain", "gone", "committed", "plain");
    assertThat(output).contains("Sent 3 records", "1 record is not checked");
  }

  @Test
  void aRedriveResumesAtTheRecordThatWasRefused() throws Exception {
    String large = new BigInteger(4_000, new Random(1)).toString();
    queue("sized", "a", large, "c");
    withDeadLetters("sized");
    work("sized", "--ack reject");
    terminal.output("topics config set sized max.message.bytes=300");
    assertThat(terminal.errors(1, "groups redrive sized --execute"))
        .contains(
            "dlq.sized-0 stops at offset 1", "--topic dlq.sized:0 --to 2", "MESSAGE_TOO_LARGE");
    terminal.output("topics config unset sized max.message.bytes");
    terminal.output("groups redrive sized --execute");
    assertThat(terminal.output("consume sized -p 1 --from 3").lines())
        .containsExactly("a", large, "c");
  }

  @Test
  void aRedriveGuardsCompactedTopicsAndGoesOnWithOtherPartitions() throws Exception {
    queue("plain", "a");
    terminal.output("topics create keyed -c cleanup.policy=compact");
    terminal.output("topics create dlq.plain -p 2 -c " + TAKES_DEAD_LETTERS);
    set("plain", "share.auto.offset.reset=earliest errors.deadletterqueue.topic.name=dlq.plain");
    producer.send(new ProducerRecord<>("keyed", "k", "b")).get();
    work("plain", "--ack reject");
    terminal.output("consume keyed -g plain --share --ack reject");
    assertThat(terminal.errors(1, "groups redrive plain --execute")).contains("add --compacted");
    assertThat(terminal.output("consume plain").lines()).containsExactly("a", "a");
    assertThat(terminal.output("groups redrive plain --compacted --execute"))
        .containsPattern("keyed +0 +1")
        .contains("Sent 1 record");

    try (Admin admin = Admin.create(client())) {
      admin
          .alterShareGroupOffsets("plain.redrive", Map.of(new TopicPartition("dlq.plain", 1), 9L))
          .all()
          .get();
    }
    assertThat(terminal.errors(1, "groups redrive plain"))
        .contains("now ends at 1", "groups reset plain.redrive");
  }

  @Test
  void discardedRecordsAndFailingDeadLettersAreExplained() throws Exception {
    queue("bad", "a", "b");
    work("bad", "--ack reject --max 1");
    assertThat(explain("bad")).contains("RECORDS_DISCARDED", "topics create dlq.bad");
    withDeadLetters("bad");
    terminal.output("topics delete dlq.bad");
    work("bad", "--ack reject --max 1");
    terminal.await("explain group bad --json", text -> text.contains("DEAD_LETTERS_FAILING"));
    assertThat(terminal.output("groups describe bad"))
        .contains("0 records are waiting", "1 dead letter is not written yet");
    withDeadLetters("bad");
    terminal.await("explain group bad --json", text -> text.contains("DEAD_LETTERS_WRITTEN"));
  }

  @Test
  void aFullWindowAndASlowRecordAreExplained() throws Exception {
    queue("busy", Collections.nCopies(150, "a").toArray(String[]::new));
    set(
        "busy",
        "share.partition.max.record.locks=100 share.record.lock.duration.ms=1m"
            + " share.delivery.count.limit=10");
    work("busy", "--ack release --max 1");
    Properties settings = client();
    settings.putAll(
        Map.of("group.id", "busy", "client.id", "snail", "share.acknowledgement.mode", "explicit"));
    try (var member =
        new KafkaShareConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
      member.subscribe(List.of("busy"));
      assertThat(member.poll(Duration.ofMinutes(1)).count()).isEqualTo(100);
      assertThat(terminal.output("groups describe busy --members"))
          .contains("snail", "50 records are waiting, and 100 in flight.");
      assertThat(explain("busy"))
          .contains("WINDOW_FULL", "SLOW_RECORD", "offset 0 of busy-1", "client snail");
      assertThat(terminal.errors(1, "groups reset busy --to end")).contains("has members");
      assertThat(terminal.errors(1, "groups delete busy")).contains("has members");
      List.of("cluster status", "explain topic busy", "explain client snail", "events --group busy")
          .forEach(terminal::output);
      // The refused writes of another test on this node are a warning for some seconds.
      terminal.await(0, "explain cluster", "no problem found");
    }
  }

  @Test
  void theConsolesViewsHaveShareGroupsBesideConsumerGroups() throws Exception {
    queue("both", "a", "b", "c");
    terminal.output("groups reset readers -t both --to beginning --execute");
    assertThat(terminal.errors(1, "groups reset readers --share --to end"))
        .contains("is not a share group");
    assertThat(terminal.output("groups describe readers --json")).doesNotContain("queue");
    try (Admin admin = Admin.create(client());
        NodeClient nodes = new NodeClient(client(), true);
        Reports reports = new Reports(client())) {
      OffsetsChange.plan(admin, "both", List.of(), new OffsetReset.By(1)).confirm(admin);
      GroupList.Page page =
          new GroupList.Page(
              Optional.empty(),
              Optional.of("both"),
              Optional.of(GroupList.Order.NAME),
              OptionalInt.empty(),
              OptionalInt.empty());
      assertThat(
              GroupList.read(admin, nodes, reports, page, GroupSurvey.ofList(admin, reports))
                  .groups())
          .extracting(row -> row.group() + " " + row.lag().orElseThrow())
          .containsExactly("both 2", "readers 3");
      assertThat(TopicDeletion.plan(admin, reports, "both").groups())
          .containsExactly("both", "readers");
    }
  }

  @Test
  void mistakesAreRefusedWithAdvice() {
    assertThat(terminal.errors(2, "consume t --share")).contains("--group NAME --share");
    assertThat(terminal.errors(2, "consume t -g g --ack reject")).contains("--group NAME --share");
    assertThat(terminal.errors(2, "consume t -g g --share --from end"))
        .contains("share.auto.offset.reset");
    assertThat(terminal.errors(1, "consume t -g g --share")).contains("There is no topic t.");
    assertThat(terminal.errors(1, "groups redrive g")).contains("has no dead letter topic");
  }
}
