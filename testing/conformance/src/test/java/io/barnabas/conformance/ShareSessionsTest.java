package io.barnabas.conformance;

import static io.barnabas.conformance.Requests.error;
import static io.barnabas.conformance.ShareRequests.ack;
import static io.barnabas.conformance.ShareRequests.acknowledge;
import static io.barnabas.conformance.ShareRequests.acquired;
import static io.barnabas.conformance.ShareRequests.fetch;
import static io.barnabas.conformance.ShareRequests.only;
import static io.barnabas.conformance.ShareRequests.text;
import static io.barnabas.conformance.WorkQueue.LIMIT_MS;
import static org.apache.kafka.clients.consumer.AcknowledgeType.ACCEPT;
import static org.apache.kafka.clients.consumer.AcknowledgeType.RELEASE;
import static org.apache.kafka.clients.consumer.AcknowledgeType.RENEW;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.conformance.ShareRequests.Ack;
import io.barnabas.conformance.Subject.Topic;
import java.io.IOException;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.Records;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** ShareFetch and ShareAcknowledge: share sessions, and requests that are refused. */
@OnEverySubject
class ShareSessionsTest {
  private final Subject subject;

  ShareSessionsTest(Subject subject) {
    this.subject = subject;
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void everyVersion(int version) throws Exception {
    try (WorkQueue queue = new WorkQueue(subject)) {
      queue.append(3);
      RawShareMember member = queue.member();
      var request =
          fetch(queue.topic(), 0, 10)
              .setShareAcquireMode(ShareRequests.BATCH_OPTIMIZED)
              .setMaxWaitMs(LIMIT_MS);
      var fetched = member.call(version, member.next(request), ShareFetchResponseData.class);
      assertThat(text(acquired(fetched))).isEqualTo("0-2#1");
      assertThat(fetched.acquisitionLockTimeoutMs()).isEqualTo(WorkQueue.LOCK_MS);
      assertThat(((Records) only(fetched).records()).records()).hasSize(3);
      var accept =
          acknowledge(queue.topic(), ack(0, 2, ACCEPT))
              .setGroupId(queue.group())
              .setMemberId(member.id())
              .setShareSessionEpoch(1);
      var accepted = member.call(version, accept, ShareAcknowledgeResponseData.class);
      assertThat(accepted.responses().find(queue.topic().id()).partitions().getFirst().errorCode())
          .isZero();
      assertThat(accepted.acquisitionLockTimeoutMs())
          .isEqualTo(version < 2 ? 0 : WorkQueue.LOCK_MS);
      queue.awaitLag(0);
    }
  }

  private static Errors fetchAt(RawShareMember member, int epoch) throws IOException {
    return error(
        member
            .fetchAt(epoch, new ShareFetchRequestData().setMaxRecords(1).setBatchSize(1))
            .errorCode());
  }

  private static Errors acknowledgeAt(RawShareMember member, int epoch) throws IOException {
    return error(member.acknowledgeAt(epoch, new ShareAcknowledgeRequestData()).errorCode());
  }

  @Test
  void epochs() throws Exception {
    try (WorkQueue queue = new WorkQueue(subject)) {
      RawShareMember member = queue.member();
      assertThat(
              List.of(
                  fetchAt(member, 1),
                  fetchAt(member, -1),
                  acknowledgeAt(member, 1),
                  acknowledgeAt(member, -1)))
          .containsOnly(Errors.SHARE_SESSION_NOT_FOUND);
      assertThat(acknowledgeAt(member, 0)).isEqualTo(Errors.INVALID_SHARE_SESSION_EPOCH);
      var early = member.fetchAt(0, fetch(queue.topic(), 0, 1, ack(0, 0, ACCEPT)));
      assertThat(error(early.errorCode())).isEqualTo(Errors.INVALID_REQUEST);
      assertThat(List.of(fetchAt(member, 0), fetchAt(member, 1), acknowledgeAt(member, 2)))
          .containsOnly(Errors.NONE);
      assertThat(List.of(fetchAt(member, 2), fetchAt(member, 4), acknowledgeAt(member, 4)))
          .containsOnly(Errors.INVALID_SHARE_SESSION_EPOCH);
      assertThat(
              List.of(
                  fetchAt(member, 3), fetchAt(member, 0), fetchAt(member, 1), fetchAt(member, -1)))
          .containsOnly(Errors.NONE);
      assertThat(fetchAt(member, 2)).isEqualTo(Errors.SHARE_SESSION_NOT_FOUND);
    }
  }

  @Test
  void aRequestNamesItsGroupAndMember() throws Exception {
    try (WorkQueue queue = new WorkQueue(subject)) {
      RawShareMember member = queue.stranger();
      var request = member.next(fetch(queue.topic(), 0, 1));
      for (var bad :
          List.of(
              request.duplicate().setGroupId(null),
              request.duplicate().setMemberId(null),
              request.duplicate().setMemberId(""))) {
        assertThat(error(member.call(2, bad, ShareFetchResponseData.class).errorCode()))
            .as("%s", bad)
            .isEqualTo(Errors.INVALID_REQUEST);
      }
    }
  }

  @Test
  void aSessionKeepsItsPartitionsUntilTheyAreForgotten() throws Exception {
    try (WorkQueue queue = new WorkQueue(subject)) {
      queue.append(3);
      RawShareMember member = queue.member();
      assertThat(member.acquire(1)).isEqualTo("0#1");
      var request = fetch(queue.topic(), 0, 1).setMaxWaitMs(LIMIT_MS);
      request.topics().clear();
      assertThat(text(acquired(member.fetch(request)))).isEqualTo("1#1");
      request
          .forgottenTopicsData()
          .add(
              new ShareFetchRequestData.ForgottenTopic()
                  .setTopicId(queue.topic().id())
                  .setPartitions(List.of(0)));
      assertThat(acquired(member.fetch(request.setMaxWaitMs(100)))).isEmpty();
      member.acknowledge(ack(0, 1, ACCEPT));
      assertThat(member.acquire(1)).isEqualTo("2#1");
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void theLastRequestAcknowledgesAndReleasesTheRest(boolean isFetch) throws Exception {
    try (WorkQueue queue = new WorkQueue(subject)) {
      queue.append(3);
      RawShareMember member = queue.member();
      assertThat(member.acquire(3)).isEqualTo("0-2#1");
      if (isFetch) {
        assertThat(acquired(member.fetchAt(-1, fetch(queue.topic(), 0, 1, ack(1, 1, ACCEPT)))))
            .isEmpty();
      } else {
        assertThat(
                member.acknowledgeAt(-1, acknowledge(queue.topic(), ack(1, 1, ACCEPT))).errorCode())
            .isZero();
      }
      assertThat(queue.member().acquire(2)).isEqualTo("0#2 2#2");
    }
  }

  @Test
  void aDroppedConnectionFreesItsSessionAndItsRecords() throws Exception {
    try (WorkQueue queue = new WorkQueue(subject)) {
      queue.append(2);
      RawShareMember dropped = queue.member();
      assertThat(dropped.acquire(2)).isEqualTo("0-1#1");
      for (int i = 1; i < Subject.MAX_SHARE_SESSIONS; i++) {
        RawShareMember idle = queue.stranger();
        // The broker may not yet have noticed the closed connections of earlier tests.
        Await.until("a session", LIMIT_MS, () -> fetchAt(idle, 0) == Errors.NONE);
      }
      RawShareMember next = queue.member();
      assertThat(fetchAt(next, 0)).isEqualTo(Errors.SHARE_SESSION_LIMIT_REACHED);
      dropped.close();
      Await.until("a free session", LIMIT_MS, () -> fetchAt(next, 0) == Errors.NONE);
      assertThat(next.acquire(2)).isEqualTo("0-1#2");
      var resumed =
          next.call(2, dropped.next(fetch(queue.topic(), 0, 1)), ShareFetchResponseData.class);
      assertThat(error(resumed.errorCode())).isEqualTo(Errors.SHARE_SESSION_NOT_FOUND);
    }
  }

  @Test
  void malformedAcknowledgementsChangeNothing() throws Exception {
    List<List<Ack>> malformed =
        List.of(
            List.of(ack(2, 1, ACCEPT)),
            List.of(ack(0, 2)),
            List.of(ack(0, 2, ACCEPT, ACCEPT)),
            List.of(new Ack(0, 2, List.of((byte) 5))),
            List.of(new Ack(0, 2, List.of((byte) -1))),
            List.of(ack(0, 2, RENEW)),
            List.of(ack(0, 2, ACCEPT), ack(1, 3, ACCEPT)),
            List.of(ack(3, 4, ACCEPT), ack(0, 1, ACCEPT)));
    try (WorkQueue queue = new WorkQueue(subject)) {
      queue.append(5);
      RawShareMember member = queue.member();
      assertThat(member.acquire(5)).isEqualTo("0-4#1");
      for (List<Ack> each : malformed) {
        Ack[] acks = each.toArray(Ack[]::new);
        assertThat(member.tryAcknowledge(acks)).as("%s", each).isEqualTo(Errors.INVALID_REQUEST);
        var partition = only(member.fetch(fetch(queue.topic(), 0, 1, acks)));
        assertThat(error(partition.acknowledgeErrorCode()))
            .as("%s", each)
            .isEqualTo(Errors.INVALID_REQUEST);
        assertThat(error(partition.errorCode())).isEqualTo(Errors.NONE);
      }
      member.acknowledge(ack(0, 4, RELEASE));
      assertThat(member.acquire(5)).isEqualTo("0-4#2");
    }
  }

  @Test
  void aMemberAcknowledgesOnlyWhatItHoldsAndAllOrNothing() throws Exception {
    try (WorkQueue queue = new WorkQueue(subject)) {
      queue.append(10);
      RawShareMember member = queue.member();
      assertThat(member.acquire(4)).isEqualTo("0-3#1");
      assertThat(queue.member().acquire(2)).isEqualTo("4-5#1");
      member.acknowledge(ack(2, 3, ACCEPT, RELEASE));
      for (int offset = 2; offset <= 4; offset++) {
        assertThat(member.tryAcknowledge(ack(0, 1, ACCEPT), ack(offset, offset, ACCEPT)))
            .as("offset %s", offset)
            .isEqualTo(Errors.INVALID_RECORD_STATE);
      }
      member.acknowledge(ack(0, 1, RELEASE));
      assertThat(member.acquire(3)).isEqualTo("0-1#2 3#2");
      assertThat(member.tryAcknowledge(ack(50, 60, ACCEPT))).isEqualTo(Errors.INVALID_REQUEST);
    }
  }

  @ParameterizedTest
  @CsvSource({"true, NONE", "false, INVALID_RECORD_STATE"})
  void renewals(boolean isEnabled, Errors expected) throws Exception {
    try (WorkQueue queue = new WorkQueue(subject, "share.renew.acknowledge.enable=" + isEnabled)) {
      queue.append(2);
      RawShareMember member = queue.member();
      assertThat(member.acquire(1)).isEqualTo("0#1");
      Ack renew = ack(0, 0, RENEW);
      assertThat(member.tryAcknowledge(acknowledge(queue.topic(), renew).setIsRenewAck(true)))
          .isEqualTo(expected);
      var request =
          fetch(queue.topic(), 0, 0, renew).setIsRenewAck(true).setMinBytes(0).setMaxBytes(0);
      var partition = only(member.fetch(request));
      assertThat(error(partition.acknowledgeErrorCode())).isEqualTo(expected);
      assertThat(partition.acquiredRecords()).isEmpty();
      member.acknowledge(ack(0, 0, ACCEPT));
      assertThat(error(member.fetch(request.setMaxRecords(1)).errorCode()))
          .isEqualTo(Errors.INVALID_REQUEST);
    }
  }

  @Test
  void unknownTopicsAndPartitions() throws Exception {
    try (WorkQueue queue = new WorkQueue(subject)) {
      // With an authorizer, Kafka 4.4.0 fails the whole request with UNKNOWN_SERVER_ERROR.
      if (subject.isBarnabas()) {
        var unknown = fetch(new Topic("unknown", Uuid.randomUuid()), 0, 1);
        assertThat(error(only(queue.member().fetch(unknown)).errorCode()))
            .isEqualTo(Errors.UNKNOWN_TOPIC_ID);
      }
      assertThat(error(only(queue.member().fetch(fetch(queue.topic(), 7, 1))).errorCode()))
          .isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION);
    }
  }
}
