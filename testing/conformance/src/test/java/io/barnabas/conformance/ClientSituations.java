package io.barnabas.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.admin.explain.Explanation;
import io.barnabas.admin.explain.Finding;
import io.barnabas.admin.explain.client.ClientCause;
import io.barnabas.harness.BrokerProcess;
import io.barnabas.harness.ClassPaths;
import io.barnabas.harness.ClientAccess;
import io.barnabas.harness.ClusterProcess;
import io.barnabas.harness.JavaProcess;
import io.barnabas.harness.RawClient;
import io.barnabas.harness.TlsStores;
import io.barnabas.world.simulated.fixtures.FreePorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.NotEnoughReplicasException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/** Why do writes fail, why is a client slow, and why can it not connect? */
interface ClientSituations {
  private static Future<RecordMetadata> send(
      KafkaProducer<byte[], byte[]> producer, String topic, int bytes) {
    return producer.send(new ProducerRecord<>(topic, 0, null, new byte[bytes]));
  }

  private static void succeeds(ExplainFixture situation, String... command) {
    CommandLine.Result result = situation.run(List.of(command));
    assertThat(result.exitCode()).as(result.errors()).isZero();
  }

  @Test
  default void writesFailBecauseARecordIsTooLarge(ExplainFixture situation) throws Exception {
    String topic = situation.topic("small", 1, Map.of("max.message.bytes", "2000"));
    String id = "<b>it's $(large)";
    try (var producer = situation.clients().producer(Map.of("client.id", id))) {
      send(producer, topic, 100).get();
      assertThatThrownBy(send(producer, topic, 5_000)::get)
          .hasCauseInstanceOf(RecordTooLargeException.class);
    }

    Explanation explanation = situation.explain(ClientCause.RECORD_TOO_LARGE, "client", id);
    Finding finding = explanation.findings().getFirst();
    assertThat(finding.what()).isEqualTo("Writes to small-0 fail with MESSAGE_TOO_LARGE.");
    assertThat(finding.why().orElseThrow()).contains("2000");
    assertThat(explanation.facts().getFirst())
        .contains("User:ANONYMOUS at 127.0.0.1", "apache-kafka-java", "produces to small");
  }

  @Test
  default void writesWaitForAFollowerAndThenLackReplicas(ExplainFixture situation)
      throws Exception {
    String topic =
        situation.topic(
            new NewTopic("strict", Map.of(0, List.of(1, 2)))
                .configs(Map.of("min.insync.replicas", "2")));
    situation.awaitPartitions(topic, each -> each.leader() != null && each.leader().id() == 1);
    Map<String, Object> once =
        Map.of("client.id", "strict-writer", "retries", 0, "enable.idempotence", false);
    BrokerProcess follower = situation.cluster().node(2);
    try (RawClient raw = RawClient.connect(situation.cluster().node(1).address())) {
      Await.until("a first write", 120_000, () -> write(raw, topic, 120_000) == Errors.NONE);
      follower.pause();
      try {
        assertThat(write(raw, topic, 4_000)).isEqualTo(Errors.REQUEST_TIMED_OUT);
      } finally {
        follower.resume();
      }
    }
    Explanation slow = situation.explain(ClientCause.WRITE_TIMED_OUT, "client", "conformance");
    assertThat(ExplainFixture.problems(slow)).contains("WRITE_TIMED_OUT", "SLOW_REPLICAS");

    follower.stop();
    situation.awaitPartitions(topic, each -> each.isr().size() == 1);
    try (var producer = situation.clients().producer(once)) {
      Await.until("a refusal", 120_000, () -> lacksReplicas(send(producer, topic, 1)));
    }
    Explanation refused =
        situation.explain(ClientCause.NOT_ENOUGH_REPLICAS, "client", "strict-writer");
    Finding finding = ExplainFixture.finding(refused, ClientCause.NOT_ENOUGH_REPLICAS);
    assertThat(finding.isProblem()).isTrue();
    assertThat(ExplainFixture.commands(finding))
        .containsExactly("barnabas explain partition strict 0");
  }

  private static boolean lacksReplicas(Future<RecordMetadata> write) throws InterruptedException {
    try {
      write.get();
      return false;
    } catch (ExecutionException e) {
      return e.getCause() instanceof NotEnoughReplicasException;
    }
  }

  private static Errors write(RawClient raw, String topic, int timeoutMs) throws Exception {
    ProduceRequestData request =
        Requests.produce(new Subject.Topic(topic, Uuid.ZERO_UUID), 0, -1, Requests.batch("x"))
            .setTimeoutMs(timeoutMs);
    return Errors.forCode(
        Requests.only(raw.call(ApiKeys.PRODUCE, 12, request, ProduceResponseData.class))
            .errorCode());
  }

  @Test
  default void aClientIsSlowBecauseOfItsQuota(ExplainFixture situation) throws Exception {
    String topic = situation.topic("metered", 1, Map.of());
    succeeds(situation, "quotas", "set", "--client-id", "metered", "producer_byte_rate=10KiB");
    try (var producer = situation.clients().producer(Map.of("client.id", "metered"))) {
      Await.until(
          "a throttled write",
          120_000,
          () -> {
            send(producer, topic, 50_000).get();
            return producer.metrics().entrySet().stream()
                .filter(each -> each.getKey().name().equals("produce-throttle-time-max"))
                .anyMatch(each -> (double) each.getValue().metricValue() > 0);
          });
    }

    Explanation explanation = situation.explain(ClientCause.THROTTLED, "client", "metered");
    Finding finding = ExplainFixture.finding(explanation, ClientCause.THROTTLED);
    assertThat(finding.isProblem()).isTrue();
    assertThat(finding.why().orElseThrow()).contains("producer_byte_rate", "10.0 KiB/s");
  }

  @Test
  default void aConsumerFetchesOutOfRange(ExplainFixture situation) throws Exception {
    TopicPartition partition = new TopicPartition(situation.topic("short", 1, Map.of()), 0);
    try (var producer = situation.clients().producer(Map.of());
        var consumer =
            situation
                .clients()
                .consumer(Map.of("client.id", "beyond", "auto.offset.reset", "earliest"))) {
      send(producer, partition.topic(), 1).get();
      consumer.assign(List.of(partition));
      consumer.seek(partition, 77);
      Await.until("a record", 120_000, () -> !consumer.poll(Duration.ofMillis(100)).isEmpty());
    }

    Explanation explanation =
        situation.explain(ClientCause.OFFSET_OUT_OF_RANGE, "client", "beyond");
    Finding finding = ExplainFixture.finding(explanation, ClientCause.OFFSET_OUT_OF_RANGE);
    assertThat(finding.what()).contains("short-0 at offset 77");
    assertThat(finding.why()).contains("The log start offset was 0, and the log end offset 1.");
    assertThat(explanation.facts().getFirst()).contains("fetches from short");
  }

  /** One node with four listeners. Anonymous clients are super users. */
  @Test
  default void clientsCannotConnect(ExplainFixture shared) throws Exception {
    Path directory = Path.of("target", "subjects", "listeners-" + System.nanoTime());
    TlsStores tls = TlsStores.create(directory.resolve("tls"));
    List<String> at = FreePorts.several(4).stream().map(port -> "127.0.0.1:" + port).toList();
    String common =
        "PLAINTEXT://127.0.0.1:{port},SASL://%s,SSL://%s,".formatted(at.get(0), at.get(1));
    Map<String, String> settings = new HashMap<>(tls.settings(tls));
    settings.put(
        "listeners", common + "OUTSIDE://" + at.get(2) + ",CONTROLLER://127.0.0.1:{controller}");
    settings.put("advertised.listeners", common + "OUTSIDE://" + at.get(3));
    settings.put(
        "listener.security.protocol.map",
        "PLAINTEXT:PLAINTEXT,SASL:SASL_PLAINTEXT,SSL:SSL,OUTSIDE:PLAINTEXT,CONTROLLER:PLAINTEXT");
    settings.put("sasl.enabled.mechanisms", "PLAIN");
    settings.put(
        "listener.name.sasl.plain.sasl.jaas.config", ClientAccess.plainJaas(List.of("bob")));
    settings.put(
        "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
    settings.put("super.users", "User:ANONYMOUS");
    settings.put("http.listener", "");
    String classPath = ClassPaths.ofBuild().barnabas();
    List<String> launcher =
        JavaProcess.command(
            StartCache.options(classPath, "-Xmx256m"),
            classPath,
            "io.barnabas.cli.Main",
            List.of());
    try (ClusterProcess node = ClusterProcess.barnabas(launcher, directory, 1, settings)) {
      ExplainFixture situation = shared.withOptions("-b", node.bootstrapServers());
      succeeds(situation, "topics", "create", "orders");
      Map<String, Object> overTls = new HashMap<>(tls.trusting());
      overTls.put("security.protocol", "SSL");

      Finding plaintext =
          attempt(situation, ClientAccess.open(at.get(1)), Map.of(), "PLAINTEXT_ON_TLS_LISTENER");
      assertThat(plaintext.details().getFirst()).contains("from 127.0.0.1");
      attempt(situation, node.clients(), overTls, "TLS_ON_PLAINTEXT_LISTENER");
      attempt(situation, ClientAccess.open(at.get(0)), Map.of(), "SASL_REQUIRED");
      attempt(situation, bob(at.get(0), "wrong"), Map.of(), "AUTHENTICATION_FAILED");
      attempt(situation, bob(node.bootstrapServers(), "any"), Map.of(), "SASL_NOT_EXPECTED");
      Finding address =
          attempt(situation, ClientAccess.open(at.get(2)), Map.of(), "ADVERTISED_ADDRESS");
      assertThat(address.why().orElseThrow())
          .startsWith(
              "It reached node 1 at %s, but the node advertises %s."
                  .formatted(at.get(2), at.get(3)));
      aclsDeny(situation, bob(at.get(0), ClientAccess.passwordOf("bob")));
    }
  }

  private static ClientAccess bob(String address, String password) {
    return ClientAccess.withLogin(address, ClientAccess.PLAIN, "bob", password);
  }

  /** Lets a client try until the cause is found. The client's id is the name of the cause. */
  private static Finding attempt(
      ExplainFixture situation, ClientAccess access, Map<String, ?> more, String cause)
      throws Exception {
    Map<String, Object> settings = access.with(more);
    settings.put("client.id", cause);
    Admin admin = Admin.create(settings);
    try {
      var _ = admin.describeTopics(List.of("orders"));
      Explanation explanation = situation.explain(ClientCause.valueOf(cause), "client", cause);
      assertThat(ExplainFixture.problems(explanation)).contains(cause);
      return ExplainFixture.finding(explanation, ClientCause.valueOf(cause));
    } finally {
      admin.close(Duration.ZERO);
    }
  }

  /** The suggested commands lead to a write that succeeds. */
  private static void aclsDeny(ExplainFixture situation, ClientAccess bob) throws Exception {
    succeeds(situation, "acls", "create", "--user", "bob", "--topic", "orders", "describe");
    succeeds(
        situation,
        "acls",
        "create",
        "--deny",
        "--user",
        "*",
        "--topic",
        "ord",
        "--prefix",
        "write");
    Map<String, Object> settings = Map.of("client.id", "denied", "enable.idempotence", false);
    for (String why : List.of("An ACL denies User:* the operation write", "No ACL allows it.")) {
      try (var producer = bob.producer(settings)) {
        assertThatThrownBy(() -> send(producer, "orders", 1).get())
            .hasCauseInstanceOf(TopicAuthorizationException.class);
      }
      Explanation explanation = situation.explain(ClientCause.NOT_AUTHORIZED, "client", "denied");
      Finding finding = explanation.findings().getFirst();
      assertThat(finding.what())
          .isEqualTo("User:bob is denied the operation write on the topic orders.");
      assertThat(finding.why().orElseThrow()).startsWith(why);
      assertThat(situation.runSuggested(ExplainFixture.commands(finding).getFirst()).exitCode())
          .isZero();
    }
    try (var producer = bob.producer(settings)) {
      assertThat(send(producer, "orders", 1).get().offset()).isZero();
    }
  }
}
