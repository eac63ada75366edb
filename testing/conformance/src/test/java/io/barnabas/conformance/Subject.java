package io.barnabas.conformance;

import io.barnabas.harness.BrokerProcess;
import io.barnabas.harness.ClassPaths;
import io.barnabas.harness.RawClient;
import io.barnabas.world.simulated.fixtures.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.jspecify.annotations.Nullable;

/**
 * A broker under test. One process of each serves all test classes of a JVM; tests keep apart by
 * using topics of their own.
 *
 * <p>{@code -Dconformance.subjects=BARNABAS} says which take part.
 */
final class Subject {
  /**
   * How Apache Kafka's brokers run here. They do not live long enough for the second compiler,
   * which would take more time than it saves.
   */
  static final List<String> KAFKA_JVM =
      List.of("-Xmx512m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1");

  static final int MAX_SHARE_GROUP_SIZE = 20;
  static final int MAX_SHARE_SESSIONS = 50;

  private static final Path TARGET = Path.of("target");
  private static final Map<SubjectKind, Subject> SUBJECTS =
      Map.of(
          SubjectKind.APACHE_KAFKA, new Subject(SubjectKind.APACHE_KAFKA),
          SubjectKind.BARNABAS, new Subject(SubjectKind.BARNABAS));

  private final SubjectKind kind;
  private final AtomicInteger topics = new AtomicInteger();
  private @Nullable BrokerProcess broker;
  private int consolePort;

  private Subject(SubjectKind kind) {
    this.kind = kind;
  }

  static Subject of(SubjectKind kind) {
    return Objects.requireNonNull(SUBJECTS.get(kind));
  }

  @Override
  public String toString() {
    return kind.toString();
  }

  /** Whether this is the project's own node, for what only it promises. */
  boolean isBarnabas() {
    return kind == SubjectKind.BARNABAS;
  }

  /** The running broker, started by the first caller. */
  synchronized BrokerProcess broker() {
    BrokerProcess running = broker;
    if (running == null) {
      running = start();
      broker = running;
    }
    return running;
  }

  private BrokerProcess start() {
    ClassPaths classPaths = ClassPaths.ofBuild();
    Path directory = TARGET.resolve("subjects").resolve(kind + "-" + ProcessHandle.current().pid());
    // Tests begin many groups, each of which would wait for three seconds; the last two allow
    // groups that do not wait long for members that are gone.
    Map<String, String> settings =
        Map.of(
            "num.partitions",
            "1",
            "group.initial.rebalance.delay.ms",
            "100",
            "group.consumer.min.session.timeout.ms",
            "6000",
            "group.consumer.min.heartbeat.interval.ms",
            "500",
            "group.consumer.session.timeout.ms",
            "6000",
            "group.consumer.heartbeat.interval.ms",
            "500",
            // The tests' records are years old, and would be deleted in the middle of a test.
            "log.retention.check.interval.ms",
            "86400000",
            // Access rules need one. The tests' clients are anonymous, and may do everything.
            "authorizer.class.name",
            "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            "super.users",
            "User:ANONYMOUS",
            // Without it, Kafka stores no topology descriptions.
            "group.streams.topology.description.plugin.class",
            "org.apache.kafka.server.streams.InMemoryTopologyDescriptionPlugin");
    try {
      return switch (kind) {
        case APACHE_KAFKA ->
            BrokerProcess.kafka(classPaths, directory, KAFKA_JVM, withShareGroups(settings));
        case BARNABAS ->
            BrokerProcess.barnabas(
                classPaths,
                directory,
                // With the last one the node has Kafka's MBeans.
                StartCache.options(
                    classPaths.barnabas(), "-Xmx512m", "-Dcom.sun.management.jmxremote"),
                withConsole(withShareGroups(settings)));
      };
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }

  /** Quick assignments and compaction, any lock duration, and limits that a test can reach. */
  private Map<String, String> withShareGroups(Map<String, String> settings) {
    Map<String, String> all = new TreeMap<>(settings);
    all.put("group.share.min.heartbeat.interval.ms", "100");
    all.put("group.share.heartbeat.interval.ms", "100");
    all.put("group.share.min.record.lock.duration.ms", "1000");
    all.put("group.share.max.record.lock.duration.ms", "3600000");
    all.put("group.share.max.size", Integer.toString(MAX_SHARE_GROUP_SIZE));
    all.put("group.share.max.share.sessions", Integer.toString(MAX_SHARE_SESSIONS));
    all.put("share.coordinator.state.topic.num.partitions", "3");
    all.put("log.cleaner.backoff.ms", "1000");
    if (!isBarnabas()) {
      all.put("group.share.assignment.interval.ms", "0");
    }
    return all;
  }

  private Map<String, String> withConsole(Map<String, String> settings) throws IOException {
    consolePort = FreePorts.one();
    Map<String, String> all = new TreeMap<>(settings);
    all.put("http.listener", "http://127.0.0.1:" + consolePort);
    return all;
  }

  /** A page of the console, which only Barnabas has. */
  synchronized URI page(String path) {
    return URI.create("http://127.0.0.1:" + consolePort + path);
  }

  /** A topic name that no other test uses. */
  String newTopicName() {
    return "conformance-" + topics.incrementAndGet();
  }

  /** A Kafka admin client, to be closed by the caller. */
  Admin admin() {
    return admin("");
  }

  /** The same with a client id. */
  Admin admin(String clientId) {
    return Admin.create(
        Map.of(
            AdminClientConfig.BOOTSTRAP_SERVERS_CONFIG,
            broker().bootstrapServers(),
            AdminClientConfig.CLIENT_ID_CONFIG,
            clientId));
  }

  /** A connection for raw requests, to be closed by the caller. */
  RawClient connect() throws IOException {
    return RawClient.connect(broker().address());
  }

  /** Creates a topic and waits until the broker leads all its partitions. */
  Topic newTopic(int partitions, Map<String, String> configs) throws Exception {
    return newTopic(newTopicName(), partitions, configs);
  }

  /** The same with a name. */
  Topic newTopic(String name, int partitions, Map<String, String> configs) throws Exception {
    try (Admin admin = admin()) {
      admin
          .createTopics(List.of(new NewTopic(name, partitions, (short) 1).configs(configs)))
          .all()
          .get();
    }
    return awaitTopic(name, partitions);
  }

  /** Waits until the broker's metadata shows a topic with that many led partitions. */
  Topic awaitTopic(String name, int partitions) throws Exception {
    try (RawClient client = connect()) {
      while (true) {
        MetadataResponseData.MetadataResponseTopic topic = describe(client, name);
        if (topic.errorCode() == 0
            && topic.partitions().size() == partitions
            && allServed(client, name, partitions)) {
          return new Topic(name, topic.topicId());
        }
        Thread.sleep(10);
      }
    }
  }

  /** Appends one batch to partition 0 of a topic. */
  void append(Topic topic, String... values) throws IOException {
    append(topic, 0, Requests.batch(values));
  }

  /** Appends a batch to a partition. */
  void append(Topic topic, int partition, MemoryRecords batch) throws IOException {
    try (RawClient client = connect()) {
      ProduceResponseData response =
          client.call(
              ApiKeys.PRODUCE,
              13,
              Requests.produce(topic, partition, -1, batch),
              ProduceResponseData.class);
      Errors.forCode(Requests.only(response).errorCode()).maybeThrow();
    }
  }

  /** The values of the records in partition 0 of a topic. */
  List<String> read(Topic topic) throws IOException {
    try (RawClient client = connect()) {
      FetchResponseData response =
          client.call(ApiKeys.FETCH, 13, Requests.fetch(topic, 0, 0), FetchResponseData.class);
      return Requests.valuesOf(Requests.only(response));
    }
  }

  /** All records of a partition. */
  List<Record> records(Topic topic, int partition) throws IOException {
    List<Record> records = new ArrayList<>();
    try (RawClient client = connect()) {
      ListOffsetsRequestData earliest =
          Requests.listOffsets(topic.name(), partition, -1, ListOffsetsRequest.EARLIEST_TIMESTAMP);
      ListOffsetsResponseData start =
          client.call(ApiKeys.LIST_OFFSETS, 7, earliest, ListOffsetsResponseData.class);
      long offset = start.topics().getFirst().partitions().getFirst().offset();
      while (true) {
        var request = Requests.fetch(topic, partition, offset).setMaxWaitMs(0);
        var data = Requests.only(client.call(ApiKeys.FETCH, 13, request, FetchResponseData.class));
        Errors.forCode(data.errorCode()).maybeThrow();
        for (var batch : ((MemoryRecords) data.records()).batches()) {
          batch.forEach(records::add);
          offset = batch.nextOffset();
        }
        if (offset >= data.highWatermark()) {
          return records;
        }
      }
    }
  }

  /** Metadata may show a leader a moment before that broker serves the partition. */
  private static boolean allServed(RawClient client, String name, int partitions)
      throws IOException {
    for (int partition = 0; partition < partitions; partition++) {
      ListOffsetsRequestData request =
          Requests.listOffsets(name, partition, -1, ListOffsetsRequest.LATEST_TIMESTAMP);
      ListOffsetsResponseData response =
          client.call(ApiKeys.LIST_OFFSETS, 7, request, ListOffsetsResponseData.class);
      if (response.topics().getFirst().partitions().getFirst().errorCode() != 0) {
        return false;
      }
    }
    return true;
  }

  private static MetadataResponseData.MetadataResponseTopic describe(RawClient client, String name)
      throws IOException {
    MetadataRequestData request =
        new MetadataRequestData()
            .setAllowAutoTopicCreation(false)
            .setTopics(List.of(new MetadataRequestData.MetadataRequestTopic().setName(name)));
    return client
        .call(ApiKeys.METADATA, 12, request, MetadataResponseData.class)
        .topics()
        .iterator()
        .next();
  }

  /**
   * A topic on a subject.
   *
   * @param name its name
   * @param id its id
   */
  record Topic(String name, Uuid id) {}
}
