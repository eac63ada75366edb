package io.barnabas.conformance;

import static io.barnabas.conformance.ShareRequests.ack;
import static io.barnabas.conformance.WorkQueue.LIMIT_MS;
import static org.apache.kafka.clients.consumer.AcknowledgeType.ACCEPT;
import static org.apache.kafka.clients.consumer.AcknowledgeType.REJECT;
import static org.apache.kafka.clients.consumer.AcknowledgeType.RELEASE;
import static org.apache.kafka.clients.consumer.AcknowledgeType.RENEW;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.barnabas.conformance.Subject.Topic;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.admin.SharePartitionOffsetInfo;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Kafka's share consumer. Deliveries are written as offset#count. */
@OnEverySubject
class ShareConsumerTest {
  private static final Map<String, String> EXPLICIT =
      Map.of("share.acknowledgement.mode", "explicit");

  private final Subject subject;

  ShareConsumerTest(Subject subject) {
    this.subject = subject;
  }

  /** The next records that a poll returns. */
  private static List<ConsumerRecord<String, String>> poll(ShareConsumer<String, String> consumer)
      throws Exception {
    List<ConsumerRecord<String, String>> records = new ArrayList<>();
    Await.until(
        "records",
        LIMIT_MS,
        0,
        () -> {
          consumer.poll(Duration.ofMillis(50)).forEach(records::add);
          return !records.isEmpty();
        });
    return records;
  }

  private static String delivery(ConsumerRecord<String, String> record) {
    return record.offset() + "#" + record.deliveryCount().orElseThrow();
  }

  private static void commit(ShareConsumer<String, String> consumer) {
    assertThat(consumer.commitSync().values()).containsExactly(Optional.empty());
  }

  /** Takes one record for each type, and acknowledges it with that type. */
  private static List<String> work(ShareConsumer<String, String> consumer, AcknowledgeType... types)
      throws Exception {
    List<String> deliveries = new ArrayList<>();
    while (deliveries.size() < types.length) {
      for (var record : poll(consumer)) {
        assertThat(deliveries).as("before %s", delivery(record)).hasSizeLessThan(types.length);
        consumer.acknowledge(record, types[deliveries.size()]);
        deliveries.add(delivery(record));
      }
      commit(consumer);
    }
    return deliveries;
  }

  @Test
  void theNextPollAcceptsImplicitly() throws Exception {
    try (WorkQueue queue = new WorkQueue(subject)) {
      queue.append(2);
      var consumer = queue.consumer(Map.of());
      assertThat(poll(consumer))
          .extracting(ConsumerRecord::key, ConsumerRecord::value)
          .containsExactly(tuple("key", "job 0"), tuple("key", "job 1"));
      assertThat(consumer.acquisitionLockTimeoutMs()).contains(WorkQueue.LOCK_MS);
      queue.append(1);
      assertThat(poll(consumer)).map(ShareConsumerTest::delivery).containsExactly("2#1");
      consumer.close();
      assertThat(queue.member().acquire(1)).isEqualTo("2#2");
    }
  }

  @Test
  void onlyReleasedRecordsComeAgainUpToTheDeliveryLimit() throws Exception {
    try (WorkQueue queue = new WorkQueue(subject, "share.delivery.count.limit=3")) {
      queue.append(4);
      var consumer = queue.consumer(EXPLICIT);
      assertThat(work(consumer, ACCEPT, RELEASE, REJECT, RELEASE))
          .containsExactly("0#1", "1#1", "2#1", "3#1");
      assertThat(work(consumer, ACCEPT, RELEASE)).containsExactly("1#2", "3#2");
      assertThat(work(consumer, RELEASE)).containsExactly("3#3");
      queue.append(1);
      assertThat(work(consumer, ACCEPT)).containsExactly("4#1");
      queue.awaitLag(0);
    }
  }

  @Test
  void aRenewedRecordStaysWithItsConsumer() throws Exception {
    try (WorkQueue queue = new WorkQueue(subject)) {
      queue.append(2);
      var consumer = queue.consumer(EXPLICIT);
      assertThat(work(consumer, RENEW, ACCEPT)).containsExactly("0#1", "1#1");
      assertThat(queue.member().poll(10)).isEmpty();
      // Without a commit, the renewal goes with the next fetch.
      consumer.acknowledge(poll(consumer).getFirst(), RENEW);
      assertThat(work(consumer, ACCEPT)).containsExactly("0#1");
      queue.awaitLag(0);
    }
  }

  @Test
  void aLockRunsOutAndALateAcknowledgementFails() throws Exception {
    try (WorkQueue queue =
        new WorkQueue(
            subject, "share.record.lock.duration.ms=1000", "share.delivery.count.limit=2")) {
      queue.append(1);
      RawShareMember slow = queue.member();
      assertThat(slow.acquire(1)).isEqualTo("0#1");
      var consumer = queue.consumer(EXPLICIT);
      var record = poll(consumer).getFirst();
      assertThat(delivery(record)).isEqualTo("0#2");
      assertThat(slow.tryAcknowledge(ack(0, 0, ACCEPT))).isEqualTo(Errors.INVALID_RECORD_STATE);
      queue.awaitLag(0);
    }
  }

  @ParameterizedTest
  @CsvSource({"batch_optimized, 5", "record_limit, 3"})
  void acquireModes(String mode, int expected) throws Exception {
    try (WorkQueue queue = new WorkQueue(subject)) {
      queue.append(5);
      queue.append(5);
      var consumer = queue.consumer(Map.of("share.acquire.mode", mode, "max.poll.records", "3"));
      var records = poll(consumer);
      assertThat(records).hasSize(expected);
      while (records.size() < 10) {
        records.addAll(poll(consumer));
      }
      assertThat(records)
          .map(ShareConsumerTest::delivery)
          .isEqualTo(IntStream.range(0, 10).mapToObj(i -> i + "#1").toList());
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"read_committed", "read_uncommitted"})
  void transactions(String isolation) throws Exception {
    Map<String, Object> config =
        Map.of(
            "bootstrap.servers",
            subject.broker().bootstrapServers(),
            "transactional.id",
            subject.newTopicName());
    try (WorkQueue queue = new WorkQueue(subject, "share.isolation.level=" + isolation);
        var producer =
            new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
      var record = new ProducerRecord<String, String>(queue.topic().name(), "job");
      producer.initTransactions();
      producer.beginTransaction();
      producer.send(record).get();
      producer.abortTransaction();
      producer.beginTransaction();
      producer.send(record).get();
      producer.commitTransaction();
      producer.beginTransaction();
      producer.send(record).get();
      var consumer = queue.consumer(EXPLICIT);
      if (isolation.equals("read_committed")) {
        assertThat(work(consumer, ACCEPT)).containsExactly("2#1");
        assertThat(consumer.poll(Duration.ofMillis(200))).isEmpty();
        producer.commitTransaction();
        assertThat(work(consumer, ACCEPT)).containsExactly("4#1");
      } else {
        assertThat(work(consumer, ACCEPT, ACCEPT, ACCEPT)).containsExactly("0#1", "2#1", "4#1");
        producer.commitTransaction();
      }
      Await.until(
          "the markers are no lag",
          LIMIT_MS,
          () -> {
            assertThat(consumer.poll(Duration.ofMillis(50))).isEmpty();
            return queue.offsets().orElseThrow().lag().equals(Optional.of(0L));
          });
    }
  }

  @Test
  void offsetsThatCompactionRemovedAreSkipped() throws Exception {
    Topic topic =
        subject.newTopic(
            1,
            Map.of(
                "cleanup.policy",
                "compact",
                "segment.ms",
                "10000",
                "min.cleanable.dirty.ratio",
                "0"));
    // Each letter is a key. The last batch is later, so that it begins a segment.
    for (String keys : List.of("abc", "bc", "bdb", "c", "z")) {
      long timestampMs = 1_700_000_000_000L + (keys.equals("z") ? 20_000 : 0);
      SimpleRecord[] records =
          keys.chars()
              .mapToObj(key -> new SimpleRecord(timestampMs, new byte[] {(byte) key}, new byte[1]))
              .toArray(SimpleRecord[]::new);
      subject.append(topic, 0, MemoryRecords.withRecords(Compression.NONE, records));
    }
    Await.until("compaction", LIMIT_MS, () -> subject.records(topic, 0).size() == 5);
    try (WorkQueue queue = new WorkQueue(subject)) {
      var consumer = queue.consumer(EXPLICIT);
      consumer.subscribe(List.of(topic.name()));
      assertThat(work(consumer, ACCEPT, RELEASE, ACCEPT, ACCEPT, ACCEPT, ACCEPT))
          .hasSize(6)
          .contains("0#1", "6#1", "6#2", "7#1", "8#1", "9#1");
      var offsets =
          queue
              .admin()
              .listShareGroupOffsets(Map.of(queue.group(), new ListShareGroupOffsetsSpec()));
      assertThat(offsets.partitionsToOffsetInfo(queue.group()).get().values())
          .map(SharePartitionOffsetInfo::lag)
          .containsExactly(Optional.of(0L));
    }
  }

  @ParameterizedTest
  @CsvSource({"earliest, 1", "by_duration:PT2H, 2", "latest, 3"})
  void whereANewGroupStarts(String reset, long expected) throws Exception {
    try (WorkQueue queue = new WorkQueue(subject, "share.auto.offset.reset=" + reset)) {
      queue.append(2);
      queue.appendAt(System.currentTimeMillis() - 3_600_000);
      queue
          .admin()
          .deleteRecords(Map.of(queue.partition(), RecordsToDelete.beforeOffset(1)))
          .all()
          .get();
      var consumer = queue.consumer(Map.of());
      if (reset.equals("latest")) {
        // A client cannot see when the leader chooses the offset.
        List<Long> offsets = new ArrayList<>();
        Await.until(
            "a new record",
            LIMIT_MS,
            () -> {
              queue.append(1);
              consumer.poll(Duration.ofMillis(50)).forEach(record -> offsets.add(record.offset()));
              return !offsets.isEmpty();
            });
        assertThat(offsets.getFirst()).isGreaterThanOrEqualTo(expected);
      } else {
        assertThat(poll(consumer).getFirst().offset()).isEqualTo(expected);
      }
    }
  }

  @Test
  void fetchesCountAgainstTheConsumersQuota() throws Exception {
    String clientId = subject.newTopicName();
    try (Admin admin = subject.admin()) {
      var quota =
          new ClientQuotaAlteration(
              new ClientQuotaEntity(Map.of("client-id", clientId)),
              List.of(new ClientQuotaAlteration.Op("consumer_byte_rate", 10_000.0)));
      admin.alterClientQuotas(List.of(quota)).all().get();
    }
    try (WorkQueue queue = new WorkQueue(subject)) {
      var consumer = queue.consumer(Map.of("client.id", clientId));
      // No backlog grows while it joins.
      queue.append(1);
      var records = poll(consumer);
      Await.until(
          "a throttled fetch",
          LIMIT_MS,
          0,
          () -> {
            subject.append(queue.topic(), "x".repeat(10_000));
            consumer.poll(Duration.ofMillis(500)).forEach(records::add);
            return consumer.metrics().values().stream()
                .anyMatch(metric ->
                    metric.metricName().name().equals("fetch-throttle-time-max")
                        && (double) metric.metricValue() > 0);
          });
      // Kafka withholds a throttled fetch's records also from later fetches.
      if (subject.isBarnabas()) {
        int written = subject.records(queue.topic(), 0).size();
        while (records.size() < written) {
          records.addAll(poll(consumer));
        }
        assertThat(records)
            .map(ShareConsumerTest::delivery)
            .isEqualTo(IntStream.range(0, written).mapToObj(i -> i + "#1").toList());
      }
    }
  }
}
