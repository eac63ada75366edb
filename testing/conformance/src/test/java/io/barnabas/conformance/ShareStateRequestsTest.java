package io.barnabas.conformance;

import static io.barnabas.conformance.Requests.error;
import static io.barnabas.conformance.WorkQueue.LIMIT_MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.conformance.Subject.Topic;
import io.barnabas.harness.RawClient;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DeleteShareGroupStateResponseData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.InitializeShareGroupStateRequestData;
import org.apache.kafka.common.message.InitializeShareGroupStateResponseData;
import org.apache.kafka.common.message.ReadShareGroupStateResponseData;
import org.apache.kafka.common.message.ReadShareGroupStateSummaryResponseData;
import org.apache.kafka.common.message.WriteShareGroupStateRequestData.PartitionData;
import org.apache.kafka.common.message.WriteShareGroupStateRequestData.StateBatch;
import org.apache.kafka.common.message.WriteShareGroupStateResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The share coordinator's APIs, as brokers use them. */
@OnEverySubject
class ShareStateRequestsTest {
  private static final byte AVAILABLE = 0;
  private static final byte ACKNOWLEDGED = 2;
  private static final byte ARCHIVED = 4;

  private final RawClient client;
  private final ShareStateRequests requests;

  ShareStateRequestsTest(Subject subject) throws Exception {
    Topic topic = subject.newTopic(1, Map.of());
    client = subject.connect();
    requests = new ShareStateRequests("state-of-" + topic.name(), topic.id(), 0);
  }

  @BeforeEach
  void awaitCoordinator() throws Exception {
    Await.until(
        "a coordinator",
        LIMIT_MS,
        () -> find(6, requests.findCoordinator()) == Errors.NONE && summary(1).errorCode() == 0);
  }

  @AfterEach
  void close() throws IOException {
    client.close();
  }

  private <T extends ApiMessage> T call(int version, ApiMessage request, Class<T> type)
      throws IOException {
    return client.call(ApiKeys.forId(request.apiKey()), version, request, type);
  }

  private Errors find(int version, FindCoordinatorRequestData request) throws IOException {
    return error(
        call(version, request, FindCoordinatorResponseData.class)
            .coordinators()
            .getFirst()
            .errorCode());
  }

  private Errors initialize(InitializeShareGroupStateRequestData request) throws IOException {
    var response = call(0, request, InitializeShareGroupStateResponseData.class);
    return error(response.results().getFirst().partitions().getFirst().errorCode());
  }

  private ReadShareGroupStateResponseData.PartitionResult read(int leaderEpoch) throws IOException {
    var response = call(0, requests.read(leaderEpoch), ReadShareGroupStateResponseData.class);
    return response.results().getFirst().partitions().getFirst();
  }

  private Errors write(int version, PartitionData data) throws IOException {
    var response = call(version, requests.write(data), WriteShareGroupStateResponseData.class);
    return error(response.results().getFirst().partitions().getFirst().errorCode());
  }

  private Errors delete() throws IOException {
    var response = call(0, requests.delete(), DeleteShareGroupStateResponseData.class);
    return error(response.results().getFirst().partitions().getFirst().errorCode());
  }

  private ReadShareGroupStateSummaryResponseData.PartitionResult summary(int version)
      throws IOException {
    var response = call(version, requests.summary(), ReadShareGroupStateSummaryResponseData.class);
    return response.results().getFirst().partitions().getFirst();
  }

  private static PartitionData state(
      int stateEpoch, int leaderEpoch, long startOffset, StateBatch... batches) {
    return new PartitionData()
        .setStateEpoch(stateEpoch)
        .setLeaderEpoch(leaderEpoch)
        .setStartOffset(startOffset)
        .setStateBatches(List.of(batches));
  }

  private static StateBatch batch(long first, long last, byte state, int deliveryCount) {
    return new StateBatch()
        .setFirstOffset(first)
        .setLastOffset(last)
        .setDeliveryState(state)
        .setDeliveryCount((short) deliveryCount);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void writesAreMergedAndCutAtTheStartOffset(int version) throws IOException {
    assertThat(initialize(requests.initialize(3, 10))).isEqualTo(Errors.NONE);
    assertThat(read(2).startOffset()).isEqualTo(10);
    assertThat(write(version, state(3, 2, 10, batch(10, 19, AVAILABLE, 1)))).isEqualTo(Errors.NONE);
    PartitionData later =
        state(3, 2, 12, batch(14, 15, ACKNOWLEDGED, 2), batch(19, 21, ARCHIVED, 2));
    assertThat(write(version, later.setDeliveryCompleteCount(5))).isEqualTo(Errors.NONE);
    var stored = read(2);
    assertThat(stored.stateEpoch()).isEqualTo(3);
    assertThat(stored.startOffset()).isEqualTo(12);
    assertThat(stored.stateBatches())
        .map(each ->
            batch(
                each.firstOffset(), each.lastOffset(), each.deliveryState(), each.deliveryCount()))
        .containsExactly(
            batch(12, 13, AVAILABLE, 1),
            batch(14, 15, ACKNOWLEDGED, 2),
            batch(16, 18, AVAILABLE, 1),
            batch(19, 21, ARCHIVED, 2));
    var summary = summary(version);
    assertThat(summary.startOffset()).isEqualTo(12);
    assertThat(
            List.of(summary.stateEpoch(), summary.leaderEpoch(), summary.deliveryCompleteCount()))
        .containsExactly(3, 2, version == 0 ? -1 : 5);
  }

  @Test
  void olderEpochsAreFenced() throws IOException {
    assertThat(initialize(requests.initialize(3, 0))).isEqualTo(Errors.NONE);
    assertThat(error(read(5).errorCode())).isEqualTo(Errors.NONE);
    assertThat(error(read(4).errorCode())).isEqualTo(Errors.FENCED_LEADER_EPOCH);
    assertThat(write(1, state(3, 4, 9))).isEqualTo(Errors.FENCED_LEADER_EPOCH);
    assertThat(write(1, state(2, 5, 9))).isEqualTo(Errors.FENCED_STATE_EPOCH);
    assertThat(initialize(requests.initialize(2, 9))).isEqualTo(Errors.FENCED_STATE_EPOCH);
    assertThat(read(5).startOffset()).isZero();
  }

  @Test
  void aNewStateEpochForgetsTheDeliveries() throws IOException {
    assertThat(initialize(requests.initialize(1, -1))).isEqualTo(Errors.NONE);
    assertThat(read(0).startOffset()).isEqualTo(-1);
    assertThat(write(1, state(1, 0, 7, batch(8, 9, ARCHIVED, 1)))).isEqualTo(Errors.NONE);
    assertThat(initialize(requests.initialize(2, 4))).isEqualTo(Errors.NONE);
    assertThat(read(0).startOffset()).isEqualTo(4);
    assertThat(read(0).stateBatches()).isEmpty();
  }

  @Test
  void deletedStateIsNeitherReadNorWritten() throws IOException {
    assertThat(initialize(requests.initialize(1, 5))).isEqualTo(Errors.NONE);
    assertThat(List.of(delete(), delete())).containsOnly(Errors.NONE);
    assertThat(error(read(0).errorCode())).isEqualTo(Errors.INVALID_REQUEST);
    assertThat(write(1, state(1, 0, 6))).isEqualTo(Errors.INVALID_REQUEST);
    assertThat(error(summary(1).errorCode())).isEqualTo(Errors.NONE);
    assertThat(summary(1).startOffset()).isEqualTo(-1);
  }

  @Test
  void keysThatAreRefused() throws IOException {
    assertThat(find(5, requests.findCoordinator())).isEqualTo(Errors.INVALID_REQUEST);
    assertThat(find(6, requests.findCoordinator().setCoordinatorKeys(List.of("group"))))
        .isEqualTo(Errors.INVALID_REQUEST);
    assertThat(initialize(new ShareStateRequests("g", Uuid.randomUuid(), 0).initialize(1, 0)))
        .isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION);
    assertThat(initialize(new ShareStateRequests("g", requests.topicId(), 7).initialize(1, 0)))
        .isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION);
    assertThat(initialize(new ShareStateRequests("g", requests.topicId(), -1).initialize(1, 0)))
        .isEqualTo(Errors.INVALID_REQUEST);
  }
}
