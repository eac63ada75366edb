package io.barnabas.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.harness.BrokerProcess;
import io.barnabas.harness.ClassPaths;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Test;

/** Kafka's own {@code kafka-transactions.sh}. */
@OnEverySubject
class TransactionToolsTest {
  private static final String TOOL = "org.apache.kafka.tools.TransactionsCommand";
  private static final int LONG_MS = 60_000;
  private static final Path TARGET = Path.of("target");
  private static final String HELD_UP = "held-up";

  private final Subject subject;

  TransactionToolsTest(Subject subject) {
    this.subject = subject;
  }

  private String run(String... arguments) {
    return run(subject.broker(), arguments);
  }

  private static String run(BrokerProcess broker, String... arguments) {
    List<String> all = new ArrayList<>(List.of("--bootstrap-server", broker.bootstrapServers()));
    all.addAll(List.of(arguments));
    Tools.Result result = Tools.run(TOOL, all);
    assertThat(result.exitCode()).as(result.output()).isZero();
    return result.output();
  }

  @Test
  void anOpenTransactionIsFoundAndEnded() throws Exception {
    String id = subject.newTopic(1, Map.of()).name();
    Map<String, Object> config =
        Map.of("bootstrap.servers", subject.broker().bootstrapServers(), "transactional.id", id);
    try (KafkaProducer<String, String> producer =
        new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
      producer.initTransactions();
      producer.beginTransaction();
      producer.send(new ProducerRecord<>(id, "open")).get();
      assertThat(run("list")).containsPattern(id + "\\s+\\d+\\s+\\d+\\s+Ongoing");
      assertThat(run("list", "--transactional-id-pattern", id + ".?")).contains(id);
      assertThat(run("list", "--transactional-id-pattern", "other")).doesNotContain(id);
      assertThat(run("list", "--duration-filter", "3600000")).doesNotContain(id);
      assertThat(run("describe", "--transactional-id", id)).contains("Ongoing", id + "-0");
      String ended = run("forceTerminateTransaction", "--transactionalId", id);
      assertThat(ended).doesNotContain("rror");
      assertThatThrownBy(producer::commitTransaction).isInstanceOf(ProducerFencedException.class);
    }
    Await.until(
        "the end of the transaction",
        LONG_MS,
        () -> !run("describe", "--transactional-id", id).contains("Ongoing"));
  }

  /** Its record is years old, so the tool asks the coordinator about it. */
  @Test
  void aTransactionThatItsCoordinatorKnowsDoesNotHang() throws Exception {
    try (RawProducer producer = RawProducer.start(subject)) {
      producer.write(0, "open", false);
      assertThat(run("describe-producers", "--topic", producer.name(), "--partition", "0"))
          .containsPattern(openProducer(producer.id()));
      assertThat(run("find-hanging", "--topic", producer.name()))
          .contains("StartOffset")
          .doesNotContain(producer.name());
    }
  }

  @Test
  void aHangingTransactionIsFoundAndAborted() throws Exception {
    try (BrokerProcess broker = ownBroker()) {
      plantHangingTransaction(broker);
      String[] describe = {"describe-producers", "--topic", HELD_UP, "--partition", "0"};
      String[] find = {"find-hanging", "--broker-id", "1"};
      assertThat(run(broker, describe)).containsPattern(openProducer(77));
      assertThat(run(broker, find)).containsPattern(HELD_UP + "\\s+0\\s+77\\s+0\\s+-1\\s+0\\s");
      assertThat(read(broker, "read_committed")).isEmpty();
      run(broker, "abort", "--topic", HELD_UP, "--partition", "0", "--start-offset", "0");
      assertThat(read(broker, "read_committed")).containsExactly("behind");
      assertThat(run(broker, describe)).containsPattern("(?m)^77\\s.*\\sNone");
      assertThat(run(broker, find)).doesNotContain(HELD_UP);
    }
  }

  /** Epoch 0, no marker yet, sequence 0, the record's time, and a transaction from offset 0. */
  private static String openProducer(long id) {
    return "(?m)^" + id + "\\s+0\\s+-1\\s+0\\s+1700000000000\\s+0\\s";
  }

  private BrokerProcess ownBroker() throws Exception {
    ClassPaths paths = ClassPaths.ofBuild();
    Path directory = TARGET.resolve("subjects").resolve("hanging-" + System.nanoTime());
    return subject.isBarnabas()
        ? BrokerProcess.barnabas(
            paths, directory, StartCache.options(paths.barnabas(), "-Xmx512m"), Map.of())
        : BrokerProcess.kafka(paths, directory, Subject.KAFKA_JVM, Map.of());
  }

  /** No request leaves a hanging transaction, so this writes one into the log's file. */
  private static void plantHangingTransaction(BrokerProcess broker) throws Exception {
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", broker.bootstrapServers()))) {
      // The records are years old, and must stay.
      NewTopic topic = new NewTopic(HELD_UP, 1, (short) 1).configs(Map.of("retention.ms", "-1"));
      admin.createTopics(List.of(topic)).all().get();
    }
    assertThat(read(broker, "read_uncommitted")).isEmpty();
    broker.kill();
    MemoryRecords hanging =
        MemoryRecords.withTransactionalRecords(
            0L, Compression.NONE, 77L, (short) 0, 0, 0, Requests.records("hanging"));
    MemoryRecords behind =
        MemoryRecords.withRecords(1L, Compression.NONE, 0, Requests.records("behind"));
    Path folder = Files.createDirectories(broker.dataDirectory().resolve(HELD_UP + "-0"));
    try (OutputStream log = Files.newOutputStream(folder.resolve("0".repeat(20) + ".log"))) {
      log.write(Utils.toArray(hanging.buffer()));
      log.write(Utils.toArray(behind.buffer()));
    }
    broker.restart();
    assertThat(read(broker, "read_uncommitted")).containsExactly("hanging", "behind");
  }

  private static List<String> read(BrokerProcess broker, String isolation) {
    return IsolatedReads.values(broker.bootstrapServers(), HELD_UP, 1, isolation).getFirst();
  }
}
