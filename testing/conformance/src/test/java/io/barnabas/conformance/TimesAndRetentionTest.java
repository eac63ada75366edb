package io.barnabas.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.conformance.Subject.Topic;
import io.barnabas.harness.BrokerProcess;
import io.barnabas.harness.ClassPaths;
import io.barnabas.harness.RawClient;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteRecordsResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The same batches for Apache Kafka and Barnabas: offsets are found by time in the same way, and
 * retention leaves the same.
 */
@Tag("soak")
class TimesAndRetentionTest {
  private static final Path TARGET = Path.of("target");
  private static final int BATCHES = 60;
  private static final long SEGMENT_MS = 10_000;
  private static final long DAY_MS = 86_400_000;
  private static final int MAX_WAIT_MS = 60_000;

  /** Longer than retention takes to look at everything a few times. */
  private static final int SETTLED_MS = 3_000;

  /** Produce by the name of the topic. */
  private static final int PRODUCE = 12;

  private static BrokerProcess kafka;
  private static BrokerProcess barnabas;

  @BeforeAll
  static void start() throws Exception {
    ClassPaths classPaths = ClassPaths.ofBuild();
    Path directory = TARGET.resolve("subjects").resolve("times-" + System.nanoTime());
    Map<String, String> settings = new TreeMap<>();
    settings.put("log.retention.check.interval.ms", "300");
    barnabas =
        BrokerProcess.barnabas(
            classPaths,
            directory.resolve("barnabas"),
            StartCache.options(classPaths.barnabas(), "-Xmx512m"),
            settings);
    settings.put("log.initial.task.delay.ms", "300");
    kafka =
        BrokerProcess.kafka(classPaths, directory.resolve("kafka"), Subject.KAFKA_JVM, settings);
  }

  @AfterAll
  static void stop() {
    kafka.close();
    barnabas.close();
  }

  private interface Task<T> {
    T at(RawClient client) throws Exception;
  }

  private static <T> T at(BrokerProcess broker, Task<T> task) throws Exception {
    try (RawClient client = RawClient.connect(broker.address())) {
      return task.at(client);
    }
  }

  private static void createTopic(String name, Map<String, String> configs) throws Exception {
    for (BrokerProcess broker : List.of(kafka, barnabas)) {
      try (Admin admin = Admin.create(Map.of("bootstrap.servers", broker.bootstrapServers()))) {
        admin.createTopics(List.of(new NewTopic(name, 1, (short) 1).configs(configs))).all().get();
      }
      long deadline = System.currentTimeMillis() + MAX_WAIT_MS;
      while (at(broker, client -> list(client, name, -1, 0)).errorCode() != 0) {
        assertThat(System.currentTimeMillis()).isLessThan(deadline);
        Thread.sleep(20);
      }
    }
  }

  /** Batches of all codecs, whose records are in no order of time; a group of them is a segment. */
  private static List<MemoryRecords> batches(long seed, long firstMs) {
    Random random = new Random(seed);
    List<MemoryRecords> batches = new ArrayList<>();
    for (int i = 0; i < BATCHES; i++) {
      SimpleRecord[] records = new SimpleRecord[1 + random.nextInt(4)];
      long group = firstMs + i / 10 * 2L * SEGMENT_MS;
      for (int j = 0; j < records.length; j++) {
        byte[] value = "x".repeat(random.nextInt(1_000)).getBytes(StandardCharsets.UTF_8);
        records[j] = new SimpleRecord(group + random.nextInt(50), new byte[] {1}, value);
      }
      CompressionType[] types = CompressionType.values();
      Compression codec = Compression.of(types[random.nextInt(types.length)]).build();
      batches.add(MemoryRecords.withRecords(codec, records));
    }
    return batches;
  }

  private static ProduceResponseData.PartitionProduceResponse append(
      RawClient client, String topic, MemoryRecords batch) throws IOException {
    return Requests.only(
        client.call(
            ApiKeys.PRODUCE,
            PRODUCE,
            Requests.produce(new Topic(topic, Uuid.ZERO_UUID), 0, -1, copy(batch)),
            ProduceResponseData.class));
  }

  /** Sending reads it. */
  private static MemoryRecords copy(MemoryRecords batch) {
    return MemoryRecords.readableRecords(batch.buffer().duplicate());
  }

  private static ListOffsetsPartitionResponse list(
      RawClient client, String topic, long timestampMs, int isolation) throws IOException {
    return client
        .call(
            ApiKeys.LIST_OFFSETS,
            11,
            Requests.listOffsets(topic, 0, -1, timestampMs).setIsolationLevel((byte) isolation),
            ListOffsetsResponseData.class)
        .topics()
        .getFirst()
        .partitions()
        .getFirst();
  }

  /** The responses for all of these times, and those that have a meaning of their own. */
  private static Map<String, ListOffsetsPartitionResponse> offsets(
      BrokerProcess broker, String topic, Iterable<Long> times) throws Exception {
    return at(
        broker,
        client -> {
          Map<String, ListOffsetsPartitionResponse> responses = new TreeMap<>();
          for (int isolation = 0; isolation <= 1; isolation++) {
            for (long special = -7; special < 0; special++) {
              responses.put(special + "/" + isolation, list(client, topic, special, isolation));
            }
            for (long time : times) {
              responses.put(time + "/" + isolation, list(client, topic, time, isolation));
            }
          }
          return responses;
        });
  }

  private static Set<Long> timesOf(List<MemoryRecords> batches) {
    Set<Long> times = new TreeSet<>();
    times.add(0L);
    for (MemoryRecords batch : batches) {
      batch
          .records()
          .forEach(record -> {
            for (long near = -1; near <= 1; near++) {
              times.add(record.timestamp() + near);
            }
          });
    }
    return times;
  }

  private static void deleteBefore(String topic, long offset) throws Exception {
    DeleteRecordsRequestData request =
        new DeleteRecordsRequestData()
            .setTimeoutMs(MAX_WAIT_MS)
            .setTopics(
                List.of(
                    new DeleteRecordsRequestData.DeleteRecordsTopic()
                        .setName(topic)
                        .setPartitions(
                            List.of(
                                new DeleteRecordsRequestData.DeleteRecordsPartition()
                                    .setPartitionIndex(0)
                                    .setOffset(offset)))));
    for (BrokerProcess broker : List.of(kafka, barnabas)) {
      DeleteRecordsResponseData response =
          at(
              broker,
              client ->
                  client.call(ApiKeys.DELETE_RECORDS, 2, request, DeleteRecordsResponseData.class));
      assertThat(response.topics().iterator().next().partitions().iterator().next().errorCode())
          .isZero();
    }
  }

  @Test
  void offsetsAreFoundByTheRecordsTimes() throws Exception {
    String topic = "create-time";
    createTopic(topic, Map.of("segment.ms", Long.toString(SEGMENT_MS), "retention.ms", "-1"));
    List<MemoryRecords> batches = batches(1, System.currentTimeMillis() - DAY_MS);
    for (MemoryRecords batch : batches) {
      long expected = at(kafka, client -> append(client, topic, batch)).baseOffset();
      assertThat(at(barnabas, client -> append(client, topic, batch)).baseOffset())
          .isEqualTo(expected);
    }
    Set<Long> times = timesOf(batches);
    assertThat(offsets(barnabas, topic, times)).isEqualTo(offsets(kafka, topic, times));
    deleteBefore(topic, 33);
    Map<String, ListOffsetsPartitionResponse> ours = offsets(barnabas, topic, times);
    Map<String, ListOffsetsPartitionResponse> theirs = offsets(kafka, topic, times);
    for (Map.Entry<String, ListOffsetsPartitionResponse> response : theirs.entrySet()) {
      ListOffsetsPartitionResponse found =
          Objects.requireNonNull(ours.get(response.getKey()), response.getKey());
      // Kafka looks no further than into the segment with such a time, even if it is deleted.
      boolean isBetter = response.getValue().offset() < 0 && found.offset() >= 33;
      if (!isBetter) {
        assertThat(found).as(response.getKey()).isEqualTo(response.getValue());
      }
    }
  }

  @Test
  void offsetsAreFoundByTheBrokersTime() throws Exception {
    String topic = "append-time";
    createTopic(topic, Map.of("message.timestamp.type", "LogAppendTime"));
    List<List<Long>> times = new ArrayList<>();
    List<MemoryRecords> batches = batches(2, System.currentTimeMillis() - DAY_MS);
    List<BrokerProcess> brokers = List.of(kafka, barnabas);
    for (BrokerProcess broker : brokers) {
      List<Long> appended = new ArrayList<>();
      for (MemoryRecords batch : batches) {
        appended.add(at(broker, client -> append(client, topic, batch)).logAppendTimeMs());
        Thread.sleep(3);
      }
      times.add(appended);
    }
    for (int near = -1; near <= 1; near++) {
      for (int i = 0; i < batches.size(); i++) {
        List<Long> found = new ArrayList<>();
        for (int j = 0; j < brokers.size(); j++) {
          long time = times.get(j).get(i) + near;
          found.add(at(brokers.get(j), client -> list(client, topic, time, 0)).offset());
        }
        assertThat(found.get(1)).as("%s near batch %s", near, i).isEqualTo(found.get(0));
      }
    }
    for (long special = -7; special < 0; special++) {
      long asked = special;
      assertThat(at(barnabas, client -> list(client, topic, asked, 0)).offset())
          .as("%s", special)
          .isEqualTo(at(kafka, client -> list(client, topic, asked, 0)).offset());
    }
  }

  /** What is left of a topic of old records in segments, with these settings. */
  private static void checkRetention(String topic, long ageMs, Map<String, String> configs)
      throws Exception {
    Map<String, String> all = new HashMap<>(configs);
    all.put("segment.ms", Long.toString(SEGMENT_MS));
    createTopic(topic, all);
    long firstMs = System.currentTimeMillis() - ageMs;
    for (MemoryRecords batch : batches(3, firstMs)) {
      for (BrokerProcess broker : List.of(kafka, barnabas)) {
        assertThat(at(broker, client -> append(client, topic, batch)).errorCode()).isZero();
      }
    }
    Thread.sleep(SETTLED_MS);
    // Either may need longer on a busy machine.
    Await.until(
        topic + " is the same",
        MAX_WAIT_MS,
        () -> left(barnabas, topic).equals(left(kafka, topic)));
  }

  private static String left(BrokerProcess broker, String topic) throws Exception {
    return at(
        broker,
        client ->
            list(client, topic, -2, 0).offset() + " to " + list(client, topic, -1, 0).offset());
  }

  @Test
  void retentionLeavesTheSame() throws Exception {
    checkRetention("all-old", DAY_MS, Map.of("retention.ms", "3600000"));
    checkRetention("half-old", 3_660_000, Map.of("retention.ms", "3600000"));
    for (int bytes : new int[] {0, 1, 5_000, 12_345, 20_000, 1_000_000}) {
      checkRetention(
          "size-" + bytes,
          DAY_MS,
          Map.of("retention.ms", "-1", "retention.bytes", Integer.toString(bytes)));
    }
    checkRetention(
        "for-ever",
        DAY_MS,
        Map.of("cleanup.policy", "", "retention.ms", "1", "retention.bytes", "1"));
  }

  /** A batch that is larger than a segment, or than the topic allows. */
  @Test
  void batchesAreRefusedForTheirSizeInTheSameWay() throws Exception {
    String topic = "sizes";
    createTopic(topic, Map.of("segment.bytes", "1048576", "max.message.bytes", "2000000"));
    for (int bytes : new int[] {1_000_000, 1_048_576, 1_500_000, 2_500_000}) {
      MemoryRecords batch =
          MemoryRecords.withRecords(
              Compression.NONE, new SimpleRecord(1_700_000_000_000L, null, new byte[bytes]));
      assertThat(at(barnabas, client -> append(client, topic, batch)).errorCode())
          .as("%s bytes", bytes)
          .isEqualTo(at(kafka, client -> append(client, topic, batch)).errorCode());
    }
  }
}
