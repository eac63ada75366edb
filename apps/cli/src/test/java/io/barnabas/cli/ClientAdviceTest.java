package io.barnabas.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.admin.explain.TopicCause;
import io.barnabas.admin.explain.client.ClientCause;
import io.barnabas.admin.explain.group.GroupProblem;
import io.barnabas.admin.units.Times;
import io.barnabas.cli.Operator.Advice;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Follows the advice about the producers of the topic t, their transactions, and the queue q. */
@Tag("slow")
class ClientAdviceTest {
  @RegisterExtension private final Operator operator = new Operator();
  @TempDir private Path directory = Path.of("target");
  private ServedNode node;
  private Terminal terminal;

  @BeforeEach
  void start() throws Exception {
    node =
        ServedNode.start(
            directory.resolve("data"),
            Map.of(
                "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "allow.everyone.if.no.acl.found", "true",
                "transaction.state.log.num.partitions", "1",
                "share.coordinator.state.topic.num.partitions", "1",
                "group.share.min.heartbeat.interval.ms", "100",
                "group.share.heartbeat.interval.ms", "100"));
    terminal = node.terminal();
    terminal.output("topics create t");
  }

  @AfterEach
  void stop() {
    node.close();
  }

  private KafkaProducer<String, String> producer(Map<String, String> more) {
    Map<String, Object> settings = new HashMap<>(more);
    settings.putAll(Map.of("bootstrap.servers", node.address(), "client.id", "writer"));
    return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
  }

  private boolean mayWrite(String value) throws Exception {
    try (var producer = producer(Map.of())) {
      producer.send(new ProducerRecord<>("t", value)).get();
      return true;
    } catch (ExecutionException e) {
      assertThat(e).hasCauseInstanceOf(TopicAuthorizationException.class);
      return false;
    }
  }

  private void followAclAdvice(String command) throws Exception {
    assertThat(mayWrite("refused")).isFalse();
    Advice advice = operator.sees(terminal, "client writer", ClientCause.NOT_AUTHORIZED);

    advice.follow(command);

    assertThat(mayWrite("allowed")).isTrue();
    advice.isNoWorse();
    assertThat(terminal.output("consume t")).isEqualTo("allowed\n");
  }

  @Test
  @Follows(cause = "NOT_AUTHORIZED", command = "acls create", in = "DenialTexts")
  void noAclAllowsAProducerToWrite() throws Exception {
    terminal.output("acls create --user ANONYMOUS --topic t read");
    followAclAdvice("acls create");
  }

  @Test
  @Follows(cause = "NOT_AUTHORIZED", command = "acls delete", in = "DenialTexts")
  void anAclDeniesAProducerToWrite() throws Exception {
    terminal.output("acls create --user ANONYMOUS --topic t all");
    terminal.output("acls create --user ANONYMOUS --topic t --prefix --deny write");
    followAclAdvice("acls delete");
  }

  /** Sends more than a small quota allows. Returns the longest throttle time of a response. */
  private double throttleMsOfABurst() throws Exception {
    try (var producer = producer(Map.of())) {
      producer.send(new ProducerRecord<>("t", "x".repeat(30_000))).get();
      return producer.metrics().entrySet().stream()
          .filter(it -> it.getKey().name().equals("produce-throttle-time-max"))
          .mapToDouble(it -> (Double) it.getValue().metricValue())
          .findAny()
          .orElseThrow();
    }
  }

  @Test
  @Follows(cause = "THROTTLED", command = "quotas set", in = "SpeedFindings")
  void aQuotaThrottlesAProducer() throws Exception {
    terminal.output("quotas set --client-id writer producer_byte_rate=10KiB");
    assertThat(throttleMsOfABurst()).isPositive();
    Advice advice = operator.sees(terminal, "client writer", ClientCause.THROTTLED);

    assertThat(advice.follow("quotas list")).contains("writer", "producer_byte_rate");
    advice.follow("quotas set", "--client-id", "writer", "producer_byte_rate=1GiB");

    Terminal.Polling polling = new Terminal.Polling();
    while (throttleMsOfABurst() > 0) {
      polling.pause("the producer is no longer throttled");
    }
    advice.isNoWorse();
  }

  @Test
  @Follows(cause = "HELD_BY_TRANSACTION", command = "transactions abort", in = "DeliveryFindings")
  @Follows(cause = "OPEN_TRANSACTION", command = "transactions abort", in = "ClientFindings")
  void anOpenTransactionHoldsUpAGroupAndATopic() throws Exception {
    terminal.output("topics create u");
    terminal.output("groups reset g -t t --to beginning --execute");
    try (var ofGroup = openTransaction("t");
        var ofTopic = openTransaction("u")) {
      Advice group = operator.sees(terminal, "group g", GroupProblem.HELD_BY_TRANSACTION);
      assertThat(group.follow("transactions describe")).contains("pay t");
      group.follow("transactions abort");
      group.isResolved();

      Advice topic = operator.sees(terminal, "topic u", TopicCause.OPEN_TRANSACTION);
      topic.follow("transactions abort");
      topic.isResolved();
      List.of(ofGroup, ofTopic).forEach(it -> it.close(Duration.ZERO));
    }
    assertThat(terminal.output("consume t --committed")).isEqualTo("behind\n");
    assertThat(terminal.output("consume u --committed")).isEqualTo("behind\n");
  }

  private KafkaProducer<String, String> openTransaction(String topic) throws Exception {
    var producer =
        producer(Map.of("transactional.id", "pay " + topic, "transaction.timeout.ms", "900000"));
    producer.initTransactions();
    producer.beginTransaction();
    producer.send(new ProducerRecord<>(topic, "open")).get();
    produce(topic, "behind", Times.nowMs());
    return producer;
  }

  private void produce(String topic, String value, long timestampMs) throws Exception {
    String line = "{\"timestamp\":%s,\"value\":\"%s\"}\n".formatted(timestampMs, value);
    Path input = Files.writeString(directory.resolve("in"), line);
    terminal.output("produce %s --format json %s".formatted(topic, input));
  }

  private String work(String acknowledgement) {
    return terminal.output("consume t -g q --share --max 1 --ack " + acknowledgement);
  }

  @Test
  @Follows(cause = "RECORDS_DISCARDED", command = "topics create", in = "QueueFindings")
  @Follows(cause = "RECORDS_DISCARDED", command = "groups config set", in = "QueueFindings")
  @Follows(cause = "DEAD_LETTERS_WRITTEN", command = "groups redrive", in = "QueueFindings")
  @Follows(cause = "DEAD_LETTERS_WRITTEN", command = "groups redrive", in = "AbsenceFindings")
  void rejectedRecordsBecomeDeadLettersAndAreSentBack() throws Exception {
    terminal.output("groups reset q --share -t t --to end --execute");
    produce("t", "lost", Times.nowMs());
    work("reject");
    Advice discarded = operator.sees(terminal, "group q", GroupProblem.RECORDS_DISCARDED);
    discarded.follow("topics create");
    discarded.follow("groups config set");
    terminal.await(0, "explain group q", "no problem found");

    for (String group : List.of("q", "q.redrive")) {
      produce("t", group, Times.nowMs());
      work("reject");
      terminal.await("groups describe q --json", it -> it.contains("\"pendingDeadLetters\":0"));
      Advice letters = operator.sees(terminal, "group " + group, GroupProblem.DEAD_LETTERS_WRITTEN);
      assertThat(letters.follow("groups redrive", "--execute")).contains("Sent 1 record");
      assertThat(work("accept")).isEqualTo(group + "\n");
      letters.isNoWorse();
    }
  }

  @Test
  @Follows(cause = "HELD_BY_TIMESTAMP", command = "groups config set", in = "QueueFindings")
  @Follows(cause = "HELD_BY_TIMESTAMP", command = "topics config set", in = "QueueFindings")
  void aTimestampInTheFutureHoldsUpAQueue() throws Exception {
    terminal.output("groups reset q --share -t t --to end --execute");
    terminal.output("groups config set q share.delivery.delay.ms=1");
    long futureMs = Times.nowMs() + Duration.ofMinutes(50).toMillis();
    produce("t", "early", futureMs);
    produce("t", "behind", Times.nowMs());
    Map<String, Object> settings = Map.of("bootstrap.servers", node.address(), "group.id", "q");
    try (var member =
        new KafkaShareConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
      member.subscribe(List.of("t"));
      Terminal.Polling polling = new Terminal.Polling();
      while (!terminal.run("explain group q --json").output().contains("HELD_BY_TIMESTAMP")) {
        assertThat(member.poll(Duration.ofMillis(100))).isEmpty();
        polling.pause("the queue is held up");
      }
      Advice advice = operator.sees(terminal, "group q", GroupProblem.HELD_BY_TIMESTAMP);
      assertThat(advice.follow("consume")).isEqualTo("early\n");

      advice.follow("groups config set");
      assertThat(member.poll(Duration.ofMinutes(1))).hasSize(2);
      advice.isResolved();

      advice.follow("topics config set");
      terminal.output("groups config set q share.delivery.delay.ms=1");
      produce("t", "stamped by the leader", futureMs);
      assertThat(member.poll(Duration.ofMinutes(1))).hasSize(1);
    }
  }
}
