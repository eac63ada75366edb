package io.barnabas.conformance;

import static io.barnabas.conformance.Requests.error;
import static io.barnabas.conformance.ShareRequests.ack;
import static io.barnabas.conformance.ShareRequests.acquired;
import static io.barnabas.conformance.ShareRequests.fetch;
import static io.barnabas.conformance.ShareRequests.offsets;
import static io.barnabas.conformance.ShareRequests.only;
import static io.barnabas.conformance.ShareRequests.text;
import static io.barnabas.conformance.WorkQueue.LIMIT_MS;
import static org.apache.kafka.clients.consumer.AcknowledgeType.ACCEPT;
import static org.apache.kafka.clients.consumer.AcknowledgeType.RELEASE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.barnabas.conformance.ShareRequests.Ack;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.Records;
import org.junit.jupiter.api.Test;

/** Which records members get while the locks are used up, or the topic changes under them. */
@OnEverySubject
class ShareDeliveryTest {
  private static final String HUNDRED_LOCKS = "share.partition.max.record.locks=100";

  private final Subject subject;

  ShareDeliveryTest(Subject subject) {
    this.subject = subject;
  }

  @Test
  void acknowledgementsOnAFetchWakeTheFetchesThatWaitForLocks() throws Exception {
    try (WorkQueue queue = new WorkQueue(subject, HUNDRED_LOCKS)) {
      queue.append(100);
      queue.append(100);
      RawShareMember holder = queue.member();
      assertThat(holder.acquire(100)).isEqualTo("0-99#1");
      RawShareMember waiter = queue.member();
      waiter.beginFetch(10);
      assertThat(holder.poll(1)).isEmpty();
      List<Long> own = offsets(holder.poll(1, ack(0, 99, ACCEPT)));
      assertThat(offsets(acquired(waiter.endFetch())))
          .hasSize(10)
          .allMatch(offset -> offset >= 100 && !own.contains(offset));
    }
  }

  @Test
  void aReleaseInAFullWindowFreesOnlyThatRecord() throws Exception {
    try (WorkQueue queue = new WorkQueue(subject, HUNDRED_LOCKS)) {
      for (int i = 0; i < 6; i++) {
        queue.append(20);
      }
      RawShareMember holder = queue.member();
      assertThat(holder.acquire(100)).isEqualTo("0-99#1");
      holder.acknowledge(ack(50, 50, RELEASE));
      RawShareMember other = queue.member();
      var response =
          other.fetch(
              fetch(queue.topic(), 0, 500)
                  .setShareAcquireMode(ShareRequests.BATCH_OPTIMIZED)
                  .setMaxWaitMs(LIMIT_MS));
      assertThat(text(acquired(response))).isEqualTo("50#2");
      assertThat(((Records) only(response).records()).records())
          .extracting(Record::offset)
          .contains(50L);
      assertThat(other.poll(500)).isEmpty();
      holder.acknowledge(ack(0, 49, ACCEPT), ack(51, 99, ACCEPT));
      assertThat(other.acquire(20)).isEqualTo("100-119#1");
    }
  }

  @Test
  void theLogStartPassesBatchesInFlight() throws Exception {
    try (WorkQueue queue = new WorkQueue(subject)) {
      for (int i = 0; i < 5; i++) {
        queue.append(5);
      }
      RawShareMember member = queue.member();
      for (String batch : List.of("0-4#1", "5-9#1", "10-14#1")) {
        assertThat(member.acquire(5)).isEqualTo(batch);
      }
      member.acknowledge(ack(0, 9, RELEASE));
      queue
          .admin()
          .deleteRecords(Map.of(queue.partition(), RecordsToDelete.beforeOffset(20)))
          .all()
          .get();
      assertThat(member.acquire(5)).isEqualTo("20-24#1");
      member.acknowledge(ack(10, 14, RELEASE), ack(20, 24, ACCEPT));
      assertThat(member.poll(100)).isEmpty();
      queue.awaitLag(0);
    }
  }

  @Test
  void anAddedPartitionStartsAtZeroEvenWithLatest() throws Exception {
    try (WorkQueue queue = new WorkQueue(subject, "share.auto.offset.reset=latest")) {
      RawShareMember member = queue.member();
      queue
          .admin()
          .createPartitions(Map.of(queue.topic().name(), NewPartitions.increaseTo(2)))
          .all()
          .get();
      subject.append(subject.awaitTopic(queue.topic().name(), 2), 1, Requests.batch("a", "b"));
      member.awaitPartitions(2);
      assertThat(text(acquired(member.fetch(fetch(queue.topic(), 1, 10).setMaxWaitMs(LIMIT_MS)))))
          .isEqualTo("0-1#1");
    }
  }

  @Test
  void aTopicIsDeletedUnderFetchesAndAcknowledgements() throws Exception {
    assumeTrue(subject.isBarnabas(), "With an authorizer, Kafka 4.4.0 says UNKNOWN_SERVER_ERROR.");
    try (WorkQueue queue = new WorkQueue(subject)) {
      queue.append(2);
      RawShareMember holder = queue.member();
      assertThat(holder.acquire(2)).isEqualTo("0-1#1");
      RawShareMember waiter = queue.member();
      waiter.beginFetch(1);
      assertThat(holder.poll(1)).isEmpty();
      queue.admin().deleteTopics(List.of(queue.topic().name())).all().get();
      Await.until(
          "the topic is gone",
          LIMIT_MS,
          () -> !queue.admin().listTopics().names().get().contains(queue.topic().name()));
      assertThat(holder.tryAcknowledge(ack(0, 0, ACCEPT))).isEqualTo(Errors.UNKNOWN_TOPIC_ID);
      var partition = only(holder.fetch(fetch(queue.topic(), 0, 1, ack(1, 1, ACCEPT))));
      assertThat(error(partition.acknowledgeErrorCode())).isEqualTo(Errors.UNKNOWN_TOPIC_ID);
      assertThat(error(partition.errorCode())).isEqualTo(Errors.UNKNOWN_TOPIC_ID);
      assertThat(error(only(waiter.endFetch()).errorCode())).isEqualTo(Errors.UNKNOWN_TOPIC_ID);
      holder.leave();
    }
  }

  @Test
  void theLastAttemptGetsItsRecordAlone() throws Exception {
    try (WorkQueue queue = new WorkQueue(subject, "share.delivery.count.limit=3")) {
      queue.append(4);
      RawShareMember member = queue.member();
      for (int count = 1; count <= 2; count++) {
        assertThat(member.acquire(4)).isEqualTo("0-3#" + count);
        member.acknowledge(ack(0, 3, RELEASE));
      }
      member.beginFetch(100);
      assertThat(text(acquired(member.endFetch()))).isEqualTo("0#3");
    }
  }

  @Test
  void manyMembersGetEachRecordOnceAndTheirFetchesAreNotKept() throws Exception {
    int members = 12;
    int records = 3_000;
    try (WorkQueue queue = new WorkQueue(subject, HUNDRED_LOCKS);
        ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      Collection<Long> accepted = new ConcurrentLinkedQueue<>();
      List<Future<?>> workers = new ArrayList<>();
      for (int i = 0; i < members; i++) {
        RawShareMember member = queue.member();
        workers.add(
            threads.submit(() -> {
              work(member, accepted, records);
              return member;
            }));
      }
      for (int i = 0; i < records; i += 50) {
        queue.append(50);
      }
      for (Future<?> worker : workers) {
        worker.get();
      }
      assertThat(accepted).hasSize(records).doesNotHaveDuplicates();
      queue.awaitLag(0);
      if (subject.isBarnabas()) {
        RawShareMember member = queue.member();
        queue.append(100);
        // These get responses long before their time is up.
        for (int i = 0; i < 100; i++) {
          member.beginFetch(1);
          assertThat(acquired(member.endFetch())).hasSize(1);
        }
        // A connection may keep its last request.
        assertThat(liveObjects(ShareFetchRequestData.class)).isLessThanOrEqualTo(members + 1);
      }
    }
  }

  /** Accepts the records of each fetch with the next one. */
  private static void work(RawShareMember member, Collection<Long> accepted, int records)
      throws Exception {
    List<Long> held = new ArrayList<>();
    Await.until(
        "all records",
        LIMIT_MS,
        0,
        () -> {
          Ack[] acks = held.stream().map(offset -> ack(offset, offset, ACCEPT)).toArray(Ack[]::new);
          List<Long> next = offsets(member.poll(7, acks));
          accepted.addAll(held);
          held.clear();
          held.addAll(next);
          return held.isEmpty() && accepted.size() >= records;
        });
  }

  private int liveObjects(Class<?> type) throws Exception {
    String histogram = subject.broker().jcmd("GC.class_histogram");
    assertThat(histogram).contains("java.lang.String");
    return histogram
        .lines()
        .filter(line -> line.endsWith(" " + type.getName()))
        .mapToInt(line -> Integer.parseInt(line.strip().split(" +", -1)[1]))
        .sum();
  }
}
