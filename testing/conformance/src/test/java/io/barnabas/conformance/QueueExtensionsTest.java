package io.barnabas.conformance;

import static io.barnabas.conformance.DeadLetterTopic.headers;
import static io.barnabas.conformance.ShareRequests.ack;
import static io.barnabas.conformance.ShareRequests.acquired;
import static io.barnabas.conformance.ShareRequests.text;
import static io.barnabas.conformance.WorkQueue.LIMIT_MS;
import static org.apache.kafka.clients.consumer.AcknowledgeType.ACCEPT;
import static org.apache.kafka.clients.consumer.AcknowledgeType.REJECT;
import static org.apache.kafka.clients.consumer.AcknowledgeType.RELEASE;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What Barnabas's share groups do beyond Apache Kafka's, for unchanged clients. */
class QueueExtensionsTest {
  private static final String HUNDRED_LOCKS = "share.partition.max.record.locks=100";
  private static final long TEN_MINUTES_MS = 600_000;

  private final Subject subject = Subject.of(SubjectKind.BARNABAS);
  private final DeadLetterTopic deadLetters = new DeadLetterTopic(subject);

  @Test
  void aSlowRecordDoesNotStallItsPartition() throws Exception {
    try (WorkQueue queue = new WorkQueue(subject, HUNDRED_LOCKS)) {
      queue.append(2_001);
      RawShareMember slow = queue.member();
      assertThat(slow.acquire(1)).isEqualTo("0#1");
      RawShareMember quick = queue.member();
      for (int first = 1; first <= 2_000; first += 50) {
        assertThat(quick.acquire(50)).isEqualTo(first + "-" + (first + 49) + "#1");
        quick.acknowledge(ack(first, first + 49, ACCEPT));
      }
      queue.awaitLag(1);
      slow.acknowledge(ack(0, 0, ACCEPT));
      assertThat(queue.offsets().orElseThrow().startOffset()).isEqualTo(2_001);
    }
  }

  @Test
  void membersGetFairPartsOfOneLargeBatch() throws Exception {
    try (WorkQueue queue = new WorkQueue(subject, HUNDRED_LOCKS)) {
      List<RawShareMember> members =
          List.of(queue.member(), queue.member(), queue.member(), queue.member());
      for (RawShareMember member : members) {
        assertThat(member.poll(500)).isEmpty();
        member.beginFetch(500);
      }
      queue.append(500);
      List<String> parts = new ArrayList<>();
      for (RawShareMember member : members) {
        parts.add(text(acquired(member.endFetch())));
      }
      assertThat(parts).containsExactlyInAnyOrder("0-24#1", "25-49#1", "50-74#1", "75-99#1");
    }
  }

  @Test
  void recordsThatBackOffHoldNoLocksAndAClosedSessionCausesNoBackOff() throws Exception {
    try (WorkQueue queue =
        new WorkQueue(
            subject,
            HUNDRED_LOCKS,
            "share.release.backoff.mode=fixed",
            "share.release.backoff.ms=60000")) {
      queue.append(200);
      RawShareMember member = queue.member();
      assertThat(member.acquire(100)).isEqualTo("0-99#1");
      member.acknowledge(ack(0, 99, RELEASE));
      assertThat(member.acquire(100)).isEqualTo("100-199#1");
      member.leave();
      assertThat(queue.member().acquire(100)).isEqualTo("100-199#2");
    }
  }

  @Test
  void theEndOfABackOffWakesAFetch() throws Exception {
    try (WorkQueue queue =
        new WorkQueue(
            subject, "share.release.backoff.mode=exponential", "share.release.backoff.ms=100")) {
      queue.append(1);
      RawShareMember member = queue.member();
      for (int count = 1; count <= 3; count++) {
        member.beginFetch(1);
        assertThat(text(acquired(member.endFetch()))).isEqualTo("0#" + count);
        member.acknowledge(ack(0, 0, RELEASE));
      }
    }
  }

  @Test
  void aRecordIsDeliveredWhenItsDelayIsOver() throws Exception {
    try (WorkQueue queue = new WorkQueue(subject, "share.delivery.delay.ms=" + TEN_MINUTES_MS)) {
      RawShareMember member = queue.member();
      member.beginFetch(10);
      queue.appendAt(System.currentTimeMillis() - TEN_MINUTES_MS + 300);
      queue.appendAt(System.currentTimeMillis());
      assertThat(text(acquired(member.endFetch()))).isEqualTo("0#1");
      assertThat(member.poll(10)).isEmpty();
    }
  }

  @Test
  void expiredRecordsBecomeDeadLetters() throws Exception {
    deadLetters.create(Map.of());
    try (WorkQueue queue =
        new WorkQueue(subject, deadLetters.setting(), "share.record.ttl.ms=" + TEN_MINUTES_MS)) {
      queue.append(2);
      queue.appendAt(System.currentTimeMillis());
      assertThat(queue.member().acquire(1)).isEqualTo("2#1");
      assertThat(deadLetters.await(2))
          .allMatch(letter -> headers(letter).contains("__dlq.errors.cause=expired"));
      queue.awaitLag(1);
    }
  }

  @ParameterizedTest
  @CsvSource({"REJECT, rejected", "RELEASE, delivery-limit"})
  void aDeadLetterHasItsOwnHeadersAndTheTrueCause(AcknowledgeType last, String cause)
      throws Exception {
    deadLetters.create(Map.of());
    try (WorkQueue queue =
        new WorkQueue(
            subject, deadLetters.setting(), DeadLetterTopic.COPY, "share.delivery.count.limit=2")) {
      Header[] own = {
        new RecordHeader("trace", new byte[] {'a'}), new RecordHeader("trace", new byte[] {'b'})
      };
      subject.append(
          queue.topic(),
          0,
          MemoryRecords.withRecords(
              Compression.lz4().build(), new SimpleRecord(1, new byte[1], new byte[1], own)));
      RawShareMember member = queue.member();
      for (AcknowledgeType type : List.of(RELEASE, last)) {
        member.acquire(1);
        member.acknowledge(ack(0, 0, type));
      }
      assertThat(headers(deadLetters.await(1).getFirst()))
          .startsWith("trace=a", "trace=b")
          .contains("__dlq.errors.cause=" + cause);
    }
  }

  @Test
  void aDeadLetterWaitsForItsMissingTopic() throws Exception {
    try (WorkQueue queue = new WorkQueue(subject, deadLetters.setting())) {
      queue.append(2);
      RawShareMember member = queue.member();
      assertThat(member.acquire(1)).isEqualTo("0#1");
      member.acknowledge(ack(0, 0, REJECT));
      assertThat(member.acquire(1)).isEqualTo("1#1");
      assertThat(member.poll(10, ack(1, 1, ACCEPT))).isEmpty();
      member.leave();
      assertThat(queue.offsets().orElseThrow().startOffset()).isZero();
      deadLetters.create(Map.of());
      assertThat(headers(deadLetters.await(1).getFirst())).contains("__dlq.errors.offset=0");
      Await.until(
          "the record is archived",
          LIMIT_MS,
          () -> queue.offsets().orElseThrow().startOffset() == 2);
    }
  }
}
