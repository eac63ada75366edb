package io.barnabas.conformance;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.barnabas.conformance.Subject.Topic;
import io.barnabas.harness.RawClient;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;

/** The metrics say what clients did. */
@OnEverySubject
class MetricsTest {
  private static final String TRAFFIC = "server:type=BrokerTopicMetrics";
  private static final List<String> COUNTED =
      List.of(
          "MessagesInPerSec",
          "BytesInPerSec",
          "BytesOutPerSec",
          "TotalProduceRequestsPerSec",
          "FailedProduceRequestsPerSec");
  private static final String REPLICAS = "server:type=ReplicaManager";
  private static final String CONTROLLER = "controller:type=KafkaController";

  /** The MBeans of both subjects: the type of each value, or what is counted. */
  private static final Map<String, String> BEANS =
      Map.ofEntries(
          Map.entry(
              "controller:type=ControllerStats,name=UncleanLeaderElectionsPerSec", "elections"),
          Map.entry(CONTROLLER + ",name=ActiveBrokerCount", "Integer"),
          Map.entry(CONTROLLER + ",name=ActiveControllerCount", "Integer"),
          Map.entry(CONTROLLER + ",name=FencedBrokerCount", "Integer"),
          Map.entry(CONTROLLER + ",name=GlobalPartitionCount", "Integer"),
          Map.entry(CONTROLLER + ",name=GlobalTopicCount", "Integer"),
          Map.entry(CONTROLLER + ",name=OfflinePartitionsCount", "Integer"),
          Map.entry(CONTROLLER + ",name=PreferredReplicaImbalanceCount", "Integer"),
          Map.entry("log:type=LogManager,name=OfflineLogDirectoryCount", "Integer"),
          Map.entry("network:type=SocketServer,name=NetworkProcessorAvgIdlePercent", "Double"),
          Map.entry("network:type=RequestChannel,name=RequestQueueSize", "Integer"),
          Map.entry("network:type=RequestChannel,name=ResponseQueueSize", "Integer"),
          Map.entry(CONTROLLER + ",name=MetadataErrorCount", "Integer"),
          Map.entry("server:type=FetchSessionCache,name=NumIncrementalFetchSessions", "Integer"),
          Map.entry(
              "server:type=FetchSessionCache,name=IncrementalFetchSessionEvictionsPerSec",
              "evictions"),
          Map.entry(TRAFFIC + ",name=BytesRejectedPerSec", "bytes"),
          Map.entry(TRAFFIC + ",name=FetchMessageConversionsPerSec", "requests"),
          Map.entry(TRAFFIC + ",name=ProduceMessageConversionsPerSec", "requests"),
          Map.entry(TRAFFIC + ",name=ReplicationBytesInPerSec", "bytes"),
          Map.entry(TRAFFIC + ",name=ReplicationBytesOutPerSec", "bytes"),
          Map.entry(TRAFFIC + ",name=BytesInPerSec", "bytes"),
          Map.entry(TRAFFIC + ",name=BytesOutPerSec", "bytes"),
          Map.entry(TRAFFIC + ",name=FailedFetchRequestsPerSec", "requests"),
          Map.entry(TRAFFIC + ",name=FailedProduceRequestsPerSec", "requests"),
          Map.entry(TRAFFIC + ",name=MessagesInPerSec", "messages"),
          Map.entry(TRAFFIC + ",name=TotalFetchRequestsPerSec", "requests"),
          Map.entry(TRAFFIC + ",name=TotalProduceRequestsPerSec", "requests"),
          Map.entry(
              "server:type=KafkaRequestHandlerPool,name=RequestHandlerAvgIdlePercent", "percent"),
          Map.entry("server:type=KafkaServer,name=BrokerState", "Byte"),
          Map.entry("server:type=ShareSessionCache,name=SharePartitionsCount", "Long"),
          Map.entry("server:type=ShareSessionCache,name=ShareSessionsCount", "Integer"),
          Map.entry(REPLICAS + ",name=AtMinIsrPartitionCount", "Integer"),
          Map.entry(REPLICAS + ",name=IsrExpandsPerSec", "expands"),
          Map.entry(REPLICAS + ",name=IsrShrinksPerSec", "shrinks"),
          Map.entry(REPLICAS + ",name=LeaderCount", "Integer"),
          Map.entry(REPLICAS + ",name=OfflineReplicaCount", "Integer"),
          Map.entry(REPLICAS + ",name=PartitionCount", "Integer"),
          Map.entry(REPLICAS + ",name=UnderMinIsrPartitionCount", "Integer"),
          Map.entry(REPLICAS + ",name=UnderReplicatedPartitions", "Integer"));

  private final Subject subject;

  MetricsTest(Subject subject) {
    this.subject = subject;
  }

  @Test
  void beansCountRecordsBytesAndRequests() throws Exception {
    Topic topic = subject.newTopic(1, Map.of("cleanup.policy", "delete"));
    Topic compacted = subject.newTopic(1, Map.of("cleanup.policy", "compact"));
    long bytes =
        (long) Requests.batch("one", "two").sizeInBytes()
            + Requests.batch("a longer one", "4", "5").sizeInBytes();
    try (BrokerBeans beans = BrokerBeans.of(subject.broker())) {
      List<Long> before = counts(beans, topic);
      subject.append(topic, "one", "two");
      subject.append(topic, "a longer one", "4", "5");
      assertThat(subject.read(topic)).hasSize(5);
      assertThat(growth(before, counts(beans, topic))).containsExactly(5L, bytes, bytes, 2L, 0L);

      List<Long> beforeRefusal = counts(beans, compacted);
      assertThat(appendWithoutKey(compacted)).isEqualTo(Errors.INVALID_RECORD);
      assertThat(growth(beforeRefusal, counts(beans, compacted)))
          .containsExactly(0L, 0L, 0L, 1L, 1L);
    }
  }

  /** Those of the topic in Apache Kafka, which also counts what it writes to internal topics. */
  private List<Long> counts(BrokerBeans beans, Topic topic) throws Exception {
    List<Long> counts = new ArrayList<>();
    for (String name : COUNTED) {
      counts.add(
          subject.isBarnabas()
              ? beans.count(TRAFFIC, name)
              : beans.countOfTopic(TRAFFIC, name, topic.name()));
    }
    return counts;
  }

  private static List<Long> growth(List<Long> before, List<Long> after) {
    return IntStream.range(0, before.size()).mapToObj(i -> after.get(i) - before.get(i)).toList();
  }

  private Errors appendWithoutKey(Topic topic) throws Exception {
    MemoryRecords batch =
        MemoryRecords.withRecords(Compression.NONE, new SimpleRecord("x".getBytes(UTF_8)));
    try (RawClient client = subject.connect()) {
      ProduceResponseData response =
          client.call(
              ApiKeys.PRODUCE,
              13,
              Requests.produce(topic, 0, -1, batch),
              ProduceResponseData.class);
      return Errors.forCode(Requests.only(response).errorCode());
    }
  }

  @Test
  void beansHaveAttributesOfTheSameNamesAndTypes() throws Exception {
    // Apache Kafka has the MBeans of traffic once a client has written.
    subject.append(subject.newTopic(1, Map.of()), "one");
    try (BrokerBeans beans = BrokerBeans.of(subject.broker())) {
      for (Map.Entry<String, String> each : BEANS.entrySet()) {
        beans.await(each.getKey());
        assertThat(beans.offer(each.getKey())).as(each.getKey()).isEqualTo(offer(each.getValue()));
      }
    }
  }

  static String offer(String kind) {
    if (Character.isUpperCase(kind.charAt(0))) {
      return "Value Object of " + kind + ", objectName()";
    }
    return "Count long of Long, EventType String="
        + kind
        + ", FifteenMinuteRate double of Double, FiveMinuteRate double of Double,"
        + " MeanRate double of Double, OneMinuteRate double of Double, RateUnit TimeUnit="
        + (kind.equals("percent") ? TimeUnit.NANOSECONDS : TimeUnit.SECONDS)
        + ", objectName()";
  }

  @Test
  void beansCountPartitions() throws Exception {
    try (BrokerBeans beans = BrokerBeans.of(subject.broker())) {
      long here = beans.value(REPLICAS, "PartitionCount");
      long led = beans.value(REPLICAS, "LeaderCount");
      long atMinimum = beans.value(REPLICAS, "AtMinIsrPartitionCount");
      long topics = beans.value(CONTROLLER, "GlobalTopicCount");
      long partitions = beans.value(CONTROLLER, "GlobalPartitionCount");
      subject.newTopic(3, Map.of());
      Await.until(
          "the partitions count",
          60_000,
          () -> beans.value(CONTROLLER, "GlobalPartitionCount") - partitions == 3);
      assertThat(beans.value(CONTROLLER, "GlobalTopicCount") - topics).isEqualTo(1);
      assertThat(beans.value(REPLICAS, "PartitionCount") - here).isEqualTo(3);
      assertThat(beans.value(REPLICAS, "LeaderCount") - led).isEqualTo(3);
      assertThat(beans.value(REPLICAS, "AtMinIsrPartitionCount") - atMinimum).isEqualTo(3);
      for (String none :
          List.of(
              "UnderReplicatedPartitions", "UnderMinIsrPartitionCount", "OfflineReplicaCount")) {
        assertThat(beans.value(REPLICAS, none)).as(none).isZero();
      }
      assertThat(beans.value(CONTROLLER, "ActiveControllerCount")).isEqualTo(1);
      assertThat(beans.value(CONTROLLER, "ActiveBrokerCount")).isEqualTo(1);
      assertThat(beans.value(CONTROLLER, "FencedBrokerCount")).isZero();
      assertThat(beans.value(CONTROLLER, "OfflinePartitionsCount")).isZero();
      assertThat(beans.value(CONTROLLER, "PreferredReplicaImbalanceCount")).isZero();
      assertThat(beans.value("server:type=KafkaServer", "BrokerState")).isEqualTo(3);
      assertThat(beans.value("log:type=LogManager", "OfflineLogDirectoryCount")).isZero();
      assertThat(beans.count(REPLICAS, "IsrShrinksPerSec")).isZero();
      assertThat(beans.count("controller:type=ControllerStats", "UncleanLeaderElectionsPerSec"))
          .isZero();
    }
  }

  @Test
  void acknowledgementsOfAShareGroupAreCountedByType() throws Exception {
    Topic topic = subject.newTopic(1, Map.of());
    subject.append(topic, "ACCEPT", "ACCEPT", "REJECT");
    String group = "workers-" + topic.name();
    try (Admin admin = subject.admin()) {
      var earliest =
          new AlterConfigOp(new ConfigEntry("share.auto.offset.reset", "earliest"), OpType.SET);
      admin
          .incrementalAlterConfigs(
              Map.of(new ConfigResource(ConfigResource.Type.GROUP, group), List.of(earliest)))
          .all()
          .get();
    }
    Map<String, Object> config =
        Map.of(
            "bootstrap.servers",
            subject.broker().bootstrapServers(),
            "group.id",
            group,
            "share.acknowledgement.mode",
            "explicit");
    try (BrokerBeans beans = BrokerBeans.of(subject.broker());
        var worker =
            new KafkaShareConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
      List<Long> before = acknowledgements(beans);
      worker.subscribe(List.of(topic.name()));
      var records = worker.poll(Duration.ofMinutes(3));
      assertThat(records.count()).isEqualTo(3);
      if (subject.isBarnabas()) {
        String labels =
            "{group=\"%s\",topic=\"%s\",partition=\"0\"}".formatted(group, topic.name());
        assertThat(page("/metrics").lines())
            .contains(
                "barnabas_queue_lag" + labels + " 3",
                "kafka_server_sharepartitionmetrics_inflightmessagecount" + labels + " 3",
                "kafka_consumergroup_members{consumergroup=\"%s\"} 1".formatted(group))
            .anyMatch(line -> line.matches(".*_share_group_count.state=.Stable.. [1-9].*"));
      }
      records.forEach(each -> worker.acknowledge(each, AcknowledgeType.valueOf(each.value())));
      assertThat(worker.commitSync().values()).containsOnly(Optional.empty());
      assertThat(growth(before, acknowledgements(beans))).containsExactly(2L, 0L, 1L, 0L);
      assertThat(beans.value("server:type=ShareSessionCache", "ShareSessionsCount")).isPositive();
    }
  }

  private static List<Long> acknowledgements(BrokerBeans beans) throws Exception {
    List<Long> counts = new ArrayList<>();
    for (String type : List.of("Accept", "Release", "Reject", "Renew")) {
      String name = "RecordAcknowledgementsPerSec,ackType=" + type;
      assertThat(beans.offer("server:type=ShareGroupMetrics,name=" + name))
          .isEqualTo(offer("records"));
      counts.add(beans.count("server:type=ShareGroupMetrics", name));
    }
    return counts;
  }

  /** Kafka needs other programs for such a page. */
  @Test
  void theConsoleSaysTheSameOfTopicsAndGroups() throws Exception {
    assumeTrue(subject.isBarnabas(), "Apache Kafka has no console");
    Topic topic = subject.newTopic(1, Map.of());
    subject.append(topic, "one", "two", "three");
    subject.read(topic);
    String group = "lagging-" + topic.name();
    try (Admin admin = subject.admin()) {
      admin
          .alterConsumerGroupOffsets(
              group, Map.of(new TopicPartition(topic.name(), 0), new OffsetAndMetadata(1)))
          .all()
          .get();
    }
    int bytes = Requests.batch("one", "two", "three").sizeInBytes();
    String named = "{topic=\"%s\"}".formatted(topic.name());
    String partition = "topic=\"%s\",partition=\"0\"}".formatted(topic.name());
    String ofGroup = "{consumergroup=\"%s\",%s".formatted(group, partition);
    assertThat(page("/metrics").lines())
        .contains(
            "kafka_server_brokertopicmetrics_messagesin_total" + named + " 3",
            "kafka_server_brokertopicmetrics_bytesin_total" + named + " " + bytes,
            "kafka_server_brokertopicmetrics_bytesout_total" + named + " " + bytes,
            "kafka_server_brokertopicmetrics_totalproducerequests_total" + named + " 1",
            "kafka_log_log_logendoffset{" + partition + " 3",
            "kafka_log_log_size{" + partition + " " + bytes,
            "kafka_topic_partition_current_offset{" + partition + " 3",
            "kafka_consumergroup_current_offset" + ofGroup + " 1",
            "kafka_consumergroup_lag" + ofGroup + " 2");
    assertThat(page("/ready")).isEqualTo("The node serves clients.\n");
  }

  /** Kafka needs a plugin that takes the metrics. */
  @Test
  void whatAProducerPushesIsOnTheConsole() throws Exception {
    assumeTrue(subject.isBarnabas(), "Apache Kafka has no console");
    Topic topic = subject.newTopic(1, Map.of());
    subscribe(topic.name(), "org.apache.kafka.producer.record.send", OpType.SET);
    try (KafkaProducer<String, String> producer =
        new KafkaProducer<>(
            Map.of(
                "bootstrap.servers",
                subject.broker().bootstrapServers(),
                "client.id",
                topic.name()),
            new StringSerializer(),
            new StringSerializer())) {
      producer.send(new ProducerRecord<>(topic.name(), "x")).get();
      Uuid id = producer.clientInstanceId(Duration.ofMinutes(1));
      String sample =
          ("org_apache_kafka_producer_record_send_total{client_id=\"%s\",client_instance_id=\"%s\","
                  + "client_software_name=\"apache-kafka-java\"} 1")
              .formatted(topic.name(), id);
      Await.until(
          "the metric is there", 180_000, () -> page("/metrics").lines().anyMatch(sample::equals));
    } finally {
      subscribe(topic.name(), "", OpType.DELETE);
    }
  }

  /** To the metrics of the client that has the subscription's name. */
  private void subscribe(String client, String metrics, OpType change) throws Exception {
    try (Admin admin = subject.admin()) {
      Map<String, String> settings =
          Map.of("interval.ms", "100", "match", "client_id=" + client, "metrics", metrics);
      admin
          .incrementalAlterConfigs(
              Map.of(
                  new ConfigResource(ConfigResource.Type.CLIENT_METRICS, client),
                  settings.entrySet().stream()
                      .map(
                          e -> new AlterConfigOp(new ConfigEntry(e.getKey(), e.getValue()), change))
                      .toList()))
          .all()
          .get();
    }
  }

  private String page(String path) throws Exception {
    try (HttpClient client = HttpClient.newHttpClient()) {
      return client
          .send(HttpRequest.newBuilder(subject.page(path)).build(), BodyHandlers.ofString())
          .body();
    }
  }
}
