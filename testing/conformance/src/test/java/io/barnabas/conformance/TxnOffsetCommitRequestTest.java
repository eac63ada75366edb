package io.barnabas.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.conformance.Subject.Topic;
import io.barnabas.harness.RawClient;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.message.AddOffsetsToTxnRequestData;
import org.apache.kafka.common.message.AddOffsetsToTxnResponseData;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.EndTxnResponseData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartitions;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** TxnOffsetCommit in every version, as raw requests. */
@OnEverySubject
class TxnOffsetCommitRequestTest {
  private static final int LIMIT_MS = 180_000;
  private static final int FIRST_WITH_ABORTABLE = 4;
  private static final int FIRST_THAT_ADDS = 5;

  private final Subject subject;

  TxnOffsetCommitRequestTest(Subject subject) {
    this.subject = subject;
  }

  static Stream<Integer> versions() {
    return Requests.servedVersions(ApiKeys.TXN_OFFSET_COMMIT);
  }

  private static void awaitCoordinators(RawClient client, String id) throws Exception {
    for (byte type : new byte[] {0, 1}) {
      Await.until(
          "a coordinator",
          LIMIT_MS,
          () ->
              client
                      .call(
                          ApiKeys.FIND_COORDINATOR,
                          4,
                          new FindCoordinatorRequestData()
                              .setKeyType(type)
                              .setCoordinatorKeys(List.of(id)),
                          FindCoordinatorResponseData.class)
                      .coordinators()
                      .getFirst()
                      .errorCode()
                  == Errors.NONE.code());
    }
  }

  private static InitProducerIdResponseData awaitProducer(RawClient client, String id)
      throws Exception {
    InitProducerIdRequestData request =
        new InitProducerIdRequestData().setTransactionalId(id).setTransactionTimeoutMs(LIMIT_MS);
    InitProducerIdResponseData[] producer = new InitProducerIdResponseData[1];
    Await.until(
        "a producer id",
        LIMIT_MS,
        () -> {
          producer[0] =
              client.call(ApiKeys.INIT_PRODUCER_ID, 4, request, InitProducerIdResponseData.class);
          return producer[0].errorCode() == Errors.NONE.code();
        });
    return producer[0];
  }

  private static Errors commit(
      RawClient client, int version, Topic topic, InitProducerIdResponseData producer)
      throws IOException {
    TxnOffsetCommitRequestTopic offsets =
        new TxnOffsetCommitRequestTopic()
            .setName(topic.name())
            .setTopicId(topic.id())
            .setPartitions(
                List.of(
                    new TxnOffsetCommitRequestPartition()
                        .setPartitionIndex(0)
                        .setCommittedOffset(7)));
    return Errors.forCode(
        client
            .call(
                ApiKeys.TXN_OFFSET_COMMIT,
                version,
                new TxnOffsetCommitRequestData()
                    .setTransactionalId(topic.name())
                    .setGroupId(topic.name())
                    .setProducerId(producer.producerId())
                    .setProducerEpoch(producer.producerEpoch())
                    .setTopics(List.of(offsets)),
                TxnOffsetCommitResponseData.class)
            .topics()
            .getFirst()
            .partitions()
            .getFirst()
            .errorCode());
  }

  private static void addOffsets(RawClient client, Topic topic, InitProducerIdResponseData producer)
      throws IOException {
    AddOffsetsToTxnResponseData response =
        client.call(
            ApiKeys.ADD_OFFSETS_TO_TXN,
            3,
            new AddOffsetsToTxnRequestData()
                .setTransactionalId(topic.name())
                .setGroupId(topic.name())
                .setProducerId(producer.producerId())
                .setProducerEpoch(producer.producerEpoch()),
            AddOffsetsToTxnResponseData.class);
    assertThat(Errors.forCode(response.errorCode())).isEqualTo(Errors.NONE);
  }

  private static OffsetFetchResponsePartitions committed(RawClient client, Topic topic)
      throws IOException {
    OffsetFetchRequestTopics wanted =
        new OffsetFetchRequestTopics().setName(topic.name()).setPartitionIndexes(List.of(0));
    return client
        .call(
            ApiKeys.OFFSET_FETCH,
            9,
            new OffsetFetchRequestData()
                .setRequireStable(true)
                .setGroups(
                    List.of(
                        new OffsetFetchRequestGroup()
                            .setGroupId(topic.name())
                            .setTopics(List.of(wanted)))),
            OffsetFetchResponseData.class)
        .groups()
        .getFirst()
        .topics()
        .getFirst()
        .partitions()
        .getFirst();
  }

  /** Up to version 4 the group's offsets have to be added to the transaction before. */
  @ParameterizedTest
  @MethodSource("versions")
  void offsetsCountWhenTheTransactionCommits(int version) throws Exception {
    Topic topic = subject.newTopic(1, Map.of());
    try (RawClient client = subject.connect()) {
      awaitCoordinators(client, topic.name());
      InitProducerIdResponseData producer = awaitProducer(client, topic.name());
      if (version < FIRST_THAT_ADDS) {
        assertThat(commit(client, version, topic, producer))
            .isEqualTo(
                version < FIRST_WITH_ABORTABLE
                    ? Errors.INVALID_TXN_STATE
                    : Errors.TRANSACTION_ABORTABLE);
        addOffsets(client, topic, producer);
      }
      assertThat(commit(client, version, topic, producer)).isEqualTo(Errors.NONE);
      assertThat(Errors.forCode(committed(client, topic).errorCode()))
          .isEqualTo(Errors.UNSTABLE_OFFSET_COMMIT);
      EndTxnResponseData ended =
          client.call(
              ApiKeys.END_TXN,
              version < FIRST_THAT_ADDS ? 3 : 5,
              new EndTxnRequestData()
                  .setTransactionalId(topic.name())
                  .setProducerId(producer.producerId())
                  .setProducerEpoch(producer.producerEpoch())
                  .setCommitted(true),
              EndTxnResponseData.class);
      assertThat(Errors.forCode(ended.errorCode())).isEqualTo(Errors.NONE);
      Await.until(
          "the committed offset", LIMIT_MS, () -> committed(client, topic).committedOffset() == 7);
    }
  }
}
