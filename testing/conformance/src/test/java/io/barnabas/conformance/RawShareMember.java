package io.barnabas.conformance;

import static io.barnabas.conformance.Requests.error;
import static io.barnabas.conformance.ShareRequests.acquired;
import static io.barnabas.conformance.ShareRequests.offsets;
import static io.barnabas.conformance.ShareRequests.text;
import static io.barnabas.conformance.WorkQueue.LIMIT_MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.conformance.ShareRequests.Ack;
import io.barnabas.conformance.Subject.Topic;
import io.barnabas.harness.RawClient;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.message.ShareFetchResponseData.AcquiredRecords;
import org.apache.kafka.common.message.ShareGroupDescribeRequestData;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/** A member of a share group made of raw requests, on one connection. It counts its epochs. */
final class RawShareMember implements Closeable {
  private static final int SHORT_WAIT_MS = 100;

  /** Longer than the client reads: such a fetch fails the test unless something wakes it. */
  private static final int ENDLESS_WAIT_MS = 600_000;

  private final RawClient client;
  private final String group;
  private final Topic topic;
  private final String id = Uuid.randomUuid().toString();
  private int memberEpoch;
  private int sessionEpoch;

  RawShareMember(RawClient client, String group, Topic topic) {
    this.client = client;
    this.group = group;
    this.topic = topic;
  }

  String id() {
    return id;
  }

  int memberEpoch() {
    return memberEpoch;
  }

  <T extends ApiMessage> T call(int version, ApiMessage request, Class<T> type) throws IOException {
    return client.call(ApiKeys.forId(request.apiKey()), version, request, type);
  }

  ShareGroupHeartbeatRequestData heartbeatRequest(int epoch) {
    return new ShareGroupHeartbeatRequestData()
        .setGroupId(group)
        .setMemberId(id)
        .setMemberEpoch(epoch)
        .setSubscribedTopicNames(List.of(topic.name()));
  }

  Errors heartbeat(ShareGroupHeartbeatRequestData request) throws IOException {
    return error(call(1, request, ShareGroupHeartbeatResponseData.class).errorCode());
  }

  /** Joins with epoch 0, and waits for an assignment. */
  void join() throws Exception {
    awaitCoordinator();
    memberEpoch = 0;
    awaitPartitions(1);
  }

  /** Waits until the group's coordinator has loaded its groups. */
  void awaitCoordinator() throws Exception {
    var find = new FindCoordinatorRequestData().setKey(group);
    Await.until(
        "a coordinator",
        LIMIT_MS,
        () ->
            call(3, find, FindCoordinatorResponseData.class).errorCode() == 0
                && !(error(describe().errorCode()).exception() instanceof RetriableException));
  }

  ShareGroupDescribeResponseData.DescribedGroup describe() throws IOException {
    var request = new ShareGroupDescribeRequestData().setGroupIds(List.of(group));
    return call(1, request, ShareGroupDescribeResponseData.class).groups().getFirst();
  }

  /** Sends heartbeats until it is assigned at least so many partitions. */
  void awaitPartitions(int count) throws Exception {
    Await.until(
        count + " assigned partitions",
        LIMIT_MS,
        () -> {
          var response =
              call(1, heartbeatRequest(memberEpoch), ShareGroupHeartbeatResponseData.class);
          assertThat(error(response.errorCode())).isEqualTo(Errors.NONE);
          memberEpoch = response.memberEpoch();
          return response.assignment() != null
              && response.assignment().topicPartitions().stream()
                  .anyMatch(each -> each.partitions().size() >= count);
        });
  }

  /** Closes its share session, if it has one, and leaves the group. */
  void leave() throws IOException {
    if (sessionEpoch > 0) {
      assertThat(acknowledgeAt(-1, new ShareAcknowledgeRequestData()).errorCode()).isZero();
      sessionEpoch = 0;
    }
    assertThat(heartbeat(heartbeatRequest(-1))).isEqualTo(Errors.NONE);
  }

  /** Makes a fetch the next request of its share session. */
  ShareFetchRequestData next(ShareFetchRequestData request) {
    return request.setGroupId(group).setMemberId(id).setShareSessionEpoch(sessionEpoch++);
  }

  ShareFetchResponseData fetch(ShareFetchRequestData request) throws IOException {
    return fetchAt(sessionEpoch++, request);
  }

  /** A fetch with a session epoch of the caller's choice. */
  ShareFetchResponseData fetchAt(int epoch, ShareFetchRequestData request) throws IOException {
    return call(
        2,
        request.setGroupId(group).setMemberId(id).setShareSessionEpoch(epoch),
        ShareFetchResponseData.class);
  }

  /** One fetch that waits briefly. */
  List<AcquiredRecords> poll(int maxRecords, Ack... acks) throws IOException {
    return acquired(
        fetch(ShareRequests.fetch(topic, 0, maxRecords, acks).setMaxWaitMs(SHORT_WAIT_MS)));
  }

  /** Fetches until it has so many records; returns them as {@link ShareRequests#text}. */
  String acquire(int records) throws Exception {
    List<AcquiredRecords> ranges = new ArrayList<>();
    Await.until(
        records + " records",
        LIMIT_MS,
        0,
        () -> {
          ranges.addAll(poll(records - offsets(ranges).size()));
          return offsets(ranges).size() >= records;
        });
    return text(ranges);
  }

  /** Sends a fetch that waits until the broker has something to say. */
  void beginFetch(int maxRecords) throws IOException {
    client.send(
        ApiKeys.SHARE_FETCH,
        2,
        next(ShareRequests.fetch(topic, 0, maxRecords).setMaxWaitMs(ENDLESS_WAIT_MS)));
  }

  ShareFetchResponseData endFetch() throws IOException {
    return (ShareFetchResponseData) client.receive(ApiKeys.SHARE_FETCH, 2);
  }

  /** Acknowledgements that must succeed. */
  void acknowledge(Ack... acks) throws IOException {
    assertThat(tryAcknowledge(acks)).isEqualTo(Errors.NONE);
  }

  /** Returns the partition's error. */
  Errors tryAcknowledge(Ack... acks) throws IOException {
    return tryAcknowledge(ShareRequests.acknowledge(topic, acks));
  }

  Errors tryAcknowledge(ShareAcknowledgeRequestData request) throws IOException {
    ShareAcknowledgeResponseData response = acknowledgeAt(sessionEpoch++, request);
    assertThat(error(response.errorCode())).isEqualTo(Errors.NONE);
    return error(response.responses().find(topic.id()).partitions().getFirst().errorCode());
  }

  ShareAcknowledgeResponseData acknowledgeAt(int epoch, ShareAcknowledgeRequestData request)
      throws IOException {
    return call(
        2,
        request.setGroupId(group).setMemberId(id).setShareSessionEpoch(epoch),
        ShareAcknowledgeResponseData.class);
  }

  /** Drops the connection. */
  @Override
  public void close() throws IOException {
    client.close();
  }
}
