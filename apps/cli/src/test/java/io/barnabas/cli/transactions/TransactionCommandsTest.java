package io.barnabas.cli.transactions;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.admin.transactions.TransactionSummary;
import io.barnabas.cli.text.Output;
import io.barnabas.console.ConsoleSettings;
import io.barnabas.log.LogDirectory;
import io.barnabas.log.PartitionLog;
import io.barnabas.log.batch.Origin;
import io.barnabas.log.partition.AppendContext;
import io.barnabas.log.producer.TransactionStart;
import io.barnabas.log.settings.LogConfig;
import io.barnabas.log.settings.LogDirectoryOptions;
import io.barnabas.server.Node;
import io.barnabas.world.real.RealWorld;
import java.io.ByteArrayOutputStream;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeTransactionsResult;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.TransactionDescription;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.clients.admin.internals.CoordinatorKey;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** The commands tell hanging transactions from healthy ones, and report their results. */
@Timeout(600)
class TransactionCommandsTest {
  private static final String ID = "orders";

  private Path directory;
  private Node node;
  private Admin admin;
  private Uuid topic;

  @BeforeEach
  void begin(@TempDir Path temporary) throws Exception {
    directory = temporary;
    start();
    List<NewTopic> topics = List.of(new NewTopic("t", 2, (short) 1));
    topic = admin.createTopics(topics).topicId("t").get();
  }

  private void start() throws Exception {
    Map<String, String> settings =
        Map.of(
            "listeners", "PLAINTEXT://127.0.0.1:0",
            "log.dirs", directory.toString(),
            "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            "allow.everyone.if.no.acl.found", "true",
            "transaction.state.log.num.partitions", "1");
    node = Node.start(RealWorld.create(), ConsoleSettings.CATALOG.parse(settings));
    assertThat(node.awaitReady()).isTrue();
    admin = Admin.create(Map.<String, Object>of("bootstrap.servers", address()));
  }

  @AfterEach
  void stop() {
    admin.close();
    node.close();
  }

  private String address() {
    return "127.0.0.1:" + node.addresses().getFirst().getPort();
  }

  /** A producer with a transaction that is open in one partition. */
  private KafkaProducer<String, String> open(int partition) throws Exception {
    Map<String, Object> config = Map.of("bootstrap.servers", address(), "transactional.id", ID);
    KafkaProducer<String, String> producer =
        new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
    producer.initTransactions();
    producer.beginTransaction();
    producer.send(new ProducerRecord<>("t", partition, "k", "v")).get();
    return producer;
  }

  /**
   * Opens a transaction in t-0 while the node is down. The coordinator knows only its producer.
   *
   * @return the producer's id
   */
  private long hang() throws Exception {
    long producerId = admin.fenceProducers(List.of(ID)).producerId(ID).get();
    stop();
    ByteBuffer batch =
        MemoryRecords.withTransactionalRecords(
                Compression.NONE, producerId, (short) 0, 0, new SimpleRecord(new byte[1]))
            .buffer();
    try (LogDirectory logs =
        LogDirectory.open(RealWorld.create(), directory, LogDirectoryOptions.defaults())) {
      PartitionLog log =
          logs.openOrCreate(new TopicIdPartition(topic, 0, "t"), LogConfig.of(Map.of()));
      var guard = Optional.of(log.beginTransactionVerification(TransactionStart.of(batch, false)));
      log.append(batch, new AppendContext(0, Origin.CLIENT, guard));
    }
    start();
    return producerId;
  }

  private static String abort(Admin with, String... arguments) {
    ByteArrayOutputStream printed = new ByteArrayOutputStream();
    Output out = new Output(printed, false);
    CommandLine.populateCommand(new TransactionsCommand.Abort(), arguments).run(with, out);
    out.flush();
    return printed.toString(UTF_8);
  }

  private static Stream<String> list(Admin with) {
    return TransactionSummary.all(with, false).stream().map(each -> each.state() + each.holdsUp());
  }

  private static Admin proxy(InvocationHandler handler) {
    return (Admin)
        Proxy.newProxyInstance(Admin.class.getClassLoader(), new Class<?>[] {Admin.class}, handler);
  }

  /** Ends the open transaction just before the coordinators are asked. */
  private Admin endingInBetween() {
    return proxy((_, method, arguments) -> {
      if (method.getName().equals("listTransactions")) {
        admin.fenceProducers(List.of(ID)).all().get();
      }
      return method.invoke(admin, arguments);
    });
  }

  @Test
  void aHangingTransactionIsAbortedWhileItsProducerWritesElsewhere() throws Exception {
    long producerId = hang();
    try (var _ = open(1)) {
      assertThat(list(admin))
          .containsExactlyInAnyOrder("Hanging[t-0: 1 record]", "Ongoing[t-1: 1 record]");
      assertThatThrownBy(() -> abort(admin, "--hanging", "t:1"))
          .hasMessageContaining("t-1 is held up by orders, which its coordinator knows");
      assertThat(abort(admin, "--hanging", "t:0"))
          .isEqualTo("Aborted the transaction of producer %s in t-0.\n".formatted(producerId));
      assertThat(list(admin)).containsExactly("Ongoing[t-1: 1 record]");
    }
  }

  @Test
  void aTransactionThatAnAclHidesIsNotAbortedAsHanging() throws Exception {
    try (var _ = open(0)) {
      var id = new ResourcePattern(ResourceType.TRANSACTIONAL_ID, ID, PatternType.LITERAL);
      var denial =
          new AccessControlEntry("User:*", "*", AclOperation.DESCRIBE, AclPermissionType.DENY);
      admin.createAcls(List.of(new AclBinding(id, denial))).all().get();
      assertThatThrownBy(() -> abort(admin, "--hanging", "t:0"))
          .hasMessageContaining("t-0 does not hang");
      assertThat(list(admin)).singleElement().asString().endsWith("[t-0: 1 record]");
    }
  }

  @Test
  void aTransactionThatEndsBetweenTwoReadsIsNotListedAsHanging() throws Exception {
    try (var _ = open(0)) {
      assertThat(list(endingInBetween())).isEmpty();
    }
  }

  @Test
  void aTransactionThatEndsBetweenTwoReadsIsNotAbortedAsHanging() throws Exception {
    try (var _ = open(0)) {
      assertThatThrownBy(() -> abort(endingInBetween(), "--hanging", "t:0"))
          .hasMessage("The transaction in t-0 has ended meanwhile.");
    }
  }

  @Test
  void onlyAnOpenTransactionIsSaidToBeAborted() throws Exception {
    try (var _ = open(0)) {
      assertThat(abort(admin, ID)).isEqualTo("Aborted the transaction of orders.\n");
      assertThat(abort(admin, ID))
          .isEqualTo("orders had no open transaction. Its producer is fenced.\n");
    }
  }

  @Test
  void aTransactionThatCommitsIsNotSaidToBeAborted() throws Exception {
    TransactionDescription commits =
        new TransactionDescription(
            1, TransactionState.PREPARE_COMMIT, 5, 0, 1_000, OptionalLong.of(1), Set.of());
    Constructor<DescribeTransactionsResult> result =
        DescribeTransactionsResult.class.getDeclaredConstructor(Map.class);
    result.setAccessible(true);
    Admin committing =
        proxy((_, method, arguments) ->
            method.getName().equals("describeTransactions")
                ? result.newInstance(
                    Map.of(
                        CoordinatorKey.byTransactionalId(ID), KafkaFuture.completedFuture(commits)))
                : method.invoke(admin, arguments));
    assertThatThrownBy(() -> abort(committing, ID))
        .hasMessage("The transaction of orders is being committed. It can no longer be aborted.");
  }
}
