package io.barnabas.conformance;

import static io.barnabas.conformance.DeadLetterTopic.headers;
import static io.barnabas.conformance.ShareRequests.ack;
import static io.barnabas.conformance.WorkQueue.LIMIT_MS;
import static org.apache.kafka.clients.consumer.AcknowledgeType.ACCEPT;
import static org.apache.kafka.clients.consumer.AcknowledgeType.REJECT;
import static org.apache.kafka.clients.consumer.AcknowledgeType.RELEASE;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The dead letters of share groups. */
@OnEverySubject
class DeadLettersTest {
  private final Subject subject;
  private final DeadLetterTopic deadLetters;

  DeadLettersTest(Subject subject) {
    this.subject = subject;
    deadLetters = new DeadLetterTopic(subject);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aRejectedRecordBecomesADeadLetterWithTheTimeOfItsWrite(boolean copies) throws Exception {
    deadLetters.create(Map.of());
    try (WorkQueue queue =
        new WorkQueue(
            subject,
            deadLetters.setting(),
            "errors.deadletterqueue.copy.record.enable=" + copies)) {
      long beforeMs = System.currentTimeMillis();
      queue.append(3);
      var consumer = queue.consumer(Map.of("share.acknowledgement.mode", "explicit"));
      for (var record : consumer.poll(Duration.ofMillis(LIMIT_MS))) {
        consumer.acknowledge(record, record.offset() == 1 ? REJECT : ACCEPT);
      }
      assertThat(consumer.commitSync().values()).containsExactly(Optional.empty());
      Record letter = deadLetters.await(1).getFirst();
      assertThat(headers(letter))
          .contains(
              "__dlq.errors.topic=" + queue.topic().name(),
              "__dlq.errors.partition=0",
              "__dlq.errors.offset=1",
              "__dlq.errors.group=" + queue.group(),
              "__dlq.errors.delivery.count=1")
          .anyMatch(header -> header.startsWith("__dlq.errors.message="));
      assertThat(letter.key()).isEqualTo(copies ? StandardCharsets.UTF_8.encode("key") : null);
      assertThat(letter.value()).isEqualTo(copies ? StandardCharsets.UTF_8.encode("job 1") : null);
      assertThat(letter.timestamp()).isBetween(beforeMs, System.currentTimeMillis());
      queue.awaitLag(0);
    }
  }

  @Test
  void theLastDeliveryEndsByAReleaseOrADroppedConnection() throws Exception {
    deadLetters.create(Map.of());
    try (WorkQueue queue =
        new WorkQueue(subject, deadLetters.setting(), "share.delivery.count.limit=2")) {
      queue.append(2);
      RawShareMember member = queue.member();
      assertThat(member.acquire(2)).isEqualTo("0-1#1");
      member.acknowledge(ack(0, 1, RELEASE));
      assertThat(member.acquire(2)).isEqualTo("0-1#2");
      member.acknowledge(ack(0, 0, RELEASE));
      assertThat(headers(deadLetters.await(1).getLast()))
          .contains("__dlq.errors.offset=0", "__dlq.errors.delivery.count=2");
      member.close();
      assertThat(headers(deadLetters.await(2).getLast()))
          .contains("__dlq.errors.offset=1", "__dlq.errors.delivery.count=2");
      queue.awaitLag(0);
    }
  }

  private static void rejectAll(WorkQueue queue, int records) throws Exception {
    RawShareMember member = queue.member();
    member.acquire(records);
    member.acknowledge(ack(0, records - 1, REJECT));
  }

  @Test
  void deadLettersThatTogetherExceedMaxMessageBytesAllArrive() throws Exception {
    deadLetters.create(Map.of("max.message.bytes", "10000"));
    try (WorkQueue queue = new WorkQueue(subject, deadLetters.setting(), DeadLetterTopic.COPY)) {
      for (int i = 0; i < 10; i++) {
        subject.append(queue.topic(), "x".repeat(4_000));
      }
      rejectAll(queue, 10);
      assertThat(deadLetters.await(10)).extracting(Record::valueSize).containsOnly(4_000);
      queue.awaitLag(0);
    }
  }

  @Test
  void aRecordThatUnpacksToAHugeSizeGetsADeadLetterWithoutACopy() throws Exception {
    deadLetters.create(Map.of());
    try (WorkQueue queue = new WorkQueue(subject, deadLetters.setting(), DeadLetterTopic.COPY)) {
      subject.append(
          queue.topic(),
          0,
          MemoryRecords.withRecords(
              Compression.zstd().build(), new SimpleRecord(new byte[40_000_000])));
      rejectAll(queue, 1);
      Record letter = deadLetters.await(1).getFirst();
      assertThat(letter.hasValue()).isFalse();
      assertThat(headers(letter)).contains("__dlq.errors.offset=0");
      queue.awaitLag(0);
    }
  }
}
