package io.barnabas.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.conformance.Subject.Topic;
import io.barnabas.harness.RawClient;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopic;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData.AddPartitionsToTxnTopicResult;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData.TransactionState;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.EndTxnResponseData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;

/**
 * A transactional producer made of raw requests, with a topic of two partitions. Its transactional
 * id is the topic's name. It leaves no transaction open.
 */
final class RawProducer implements AutoCloseable {
  static final int TIMEOUT_MS = 180_000;

  private final RawClient client;
  private final Topic topic;
  private long id;
  private short epoch;

  private RawProducer(RawClient client, Topic topic) {
    this.client = client;
    this.topic = topic;
  }

  /** A producer that has its first epoch from this version of InitProducerId. */
  static RawProducer start(Subject subject, int version) throws Exception {
    Topic topic = subject.newTopic(2, Map.of());
    RawProducer producer = new RawProducer(subject.connect(), topic);
    producer.awaitCoordinator(0);
    producer.awaitCoordinator(1);
    producer.initialise(version);
    return producer;
  }

  static RawProducer start(Subject subject) throws Exception {
    return start(subject, 4);
  }

  String name() {
    return topic.name();
  }

  long id() {
    return id;
  }

  short epoch() {
    return epoch;
  }

  <T extends ApiMessage> T call(int version, ApiMessage request, Class<T> type) throws IOException {
    return client.call(ApiKeys.forId(request.apiKey()), version, request, type);
  }

  private void awaitCoordinator(int keyType) throws Exception {
    FindCoordinatorRequestData request =
        new FindCoordinatorRequestData().setKeyType((byte) keyType).setKey(name());
    Await.until(
        "a coordinator",
        TIMEOUT_MS,
        () -> call(3, request, FindCoordinatorResponseData.class).errorCode() == 0);
  }

  InitProducerIdRequestData initRequest() {
    return new InitProducerIdRequestData()
        .setTransactionalId(name())
        .setTransactionTimeoutMs(TIMEOUT_MS);
  }

  /** Takes over the transactional id as a new producer does, which waits for the coordinator. */
  void initialise(int version) throws Exception {
    Await.until(
        "a producer id",
        TIMEOUT_MS,
        () -> {
          InitProducerIdResponseData response =
              call(version, initRequest(), InitProducerIdResponseData.class);
          id = response.producerId();
          epoch = response.producerEpoch();
          return response.errorCode() == 0;
        });
  }

  AddPartitionsToTxnTopic partitions(Integer... numbers) {
    return new AddPartitionsToTxnTopic().setName(name()).setPartitions(List.of(numbers));
  }

  /** AddPartitionsToTxn of a client; returns the error of each partition. */
  List<Errors> add(int version, long producerId, int producerEpoch, Integer... numbers)
      throws IOException {
    AddPartitionsToTxnRequestData request =
        new AddPartitionsToTxnRequestData()
            .setV3AndBelowTransactionalId(name())
            .setV3AndBelowProducerId(producerId)
            .setV3AndBelowProducerEpoch((short) producerEpoch);
    request.v3AndBelowTopics().add(partitions(numbers));
    return errors(
        call(version, request, AddPartitionsToTxnResponseData.class)
            .resultsByTopicV3AndBelow()
            .find(name()));
  }

  /** By the partitions' numbers. */
  static List<Errors> errors(AddPartitionsToTxnTopicResult result) {
    return result.resultsByPartition().stream()
        .sorted(Comparator.comparingInt(each -> each.partitionIndex()))
        .map(each -> Errors.forCode(each.partitionErrorCode()))
        .toList();
  }

  /**
   * Writes the first record of this epoch in a partition.
   *
   * @param hasOwnEpoch whether it does so as clients of transaction.version 2, which add no
   *     partitions
   */
  void write(int partition, String value, boolean hasOwnEpoch) throws IOException {
    if (!hasOwnEpoch) {
      assertThat(add(3, id, epoch, partition)).containsExactly(Errors.NONE);
    }
    MemoryRecords batch =
        MemoryRecords.withTransactionalRecords(
            Compression.NONE, id, epoch, 0, Requests.records(value));
    ProduceRequestData request =
        Requests.produce(topic, partition, -1, batch).setTransactionalId(name());
    ProduceResponseData response = call(hasOwnEpoch ? 12 : 11, request, ProduceResponseData.class);
    assertThat(Errors.forCode(Requests.only(response).errorCode())).isEqualTo(Errors.NONE);
  }

  /** EndTxn. The producer goes on with the epoch of the response, if that has one. */
  Errors end(int version, int producerEpoch, boolean commits) throws IOException {
    EndTxnRequestData request =
        new EndTxnRequestData()
            .setTransactionalId(name())
            .setProducerId(id)
            .setProducerEpoch((short) producerEpoch)
            .setCommitted(commits);
    EndTxnResponseData response = call(version, request, EndTxnResponseData.class);
    if (response.errorCode() == 0 && response.producerId() >= 0) {
      id = response.producerId();
      epoch = response.producerEpoch();
    }
    return Errors.forCode(response.errorCode());
  }

  TransactionState describe() throws IOException {
    DescribeTransactionsRequestData request =
        new DescribeTransactionsRequestData().setTransactionalIds(List.of(name()));
    return call(0, request, DescribeTransactionsResponseData.class).transactionStates().getFirst();
  }

  void awaitState(String state) throws Exception {
    Await.until(state, TIMEOUT_MS, () -> describe().transactionState().equals(state));
  }

  @Override
  public void close() throws IOException {
    try (RawClient _ = client) {
      // The response may be that the abort is under way.
      InitProducerIdResponseData _ = call(4, initRequest(), InitProducerIdResponseData.class);
    }
  }
}
