package io.barnabas.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.metadata.TopicImage;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.AddOffsetsToTxnRequestData;
import org.apache.kafka.common.message.AddOffsetsToTxnResponseData;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.EndTxnResponseData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;

/**
 * A producer with a transactional id, which gets a new epoch with each transaction. Repeats each
 * request until it is answered, at whichever node is right by then.
 */
final class TransactionalClient {
  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
  private static final int TIMEOUT_MS = 20_000;

  /** After these errors Kafka's producers repeat a request. */
  private static final Set<Errors> AGAIN =
      Set.of(
          Errors.NOT_COORDINATOR,
          Errors.COORDINATOR_NOT_AVAILABLE,
          Errors.COORDINATOR_LOAD_IN_PROGRESS,
          Errors.CONCURRENT_TRANSACTIONS,
          Errors.NOT_LEADER_OR_FOLLOWER,
          Errors.NOT_ENOUGH_REPLICAS,
          Errors.NOT_ENOUGH_REPLICAS_AFTER_APPEND,
          Errors.REQUEST_TIMED_OUT,
          Errors.UNKNOWN_TOPIC_ID,
          Errors.UNKNOWN_TOPIC_OR_PARTITION);

  private final SimulatedCluster cluster;
  private final String id;
  private final Map<Integer, Integer> sequences = new TreeMap<>();
  private long producerId = -1;
  private short epoch = -1;

  TransactionalClient(SimulatedCluster cluster, String id) {
    this.cluster = cluster;
    this.id = id;
  }

  long producerId() {
    return producerId;
  }

  short epoch() {
    return epoch;
  }

  /** One try. Empty if there is no answer. */
  private interface Try<A> {
    Optional<A> answer() throws IOException;
  }

  private <A> A untilAnswered(Try<A> next) {
    while (true) {
      try {
        Optional<A> answer = next.answer();
        if (answer.isPresent()) {
          return answer.get();
        }
      } catch (IOException e) {
        // The node is gone, and another one takes over.
      }
      cluster.world().threads().sleep(PAUSE_NANOS);
    }
  }

  private <A extends ApiMessage> A ask(
      int node, ApiKeys api, int version, ApiMessage request, Class<A> type) throws IOException {
    try (TestClient client = cluster.client(node)) {
      return client.call(api, version, request, type);
    }
  }

  /** Whether an answer counts; fails if the error is none that passes. */
  private static boolean isFinal(short code) {
    Errors error = Errors.forCode(code);
    assertThat(error)
        .satisfiesAnyOf(
            e -> assertThat(e).isEqualTo(Errors.NONE), e -> assertThat(AGAIN).contains(e));
    return error == Errors.NONE;
  }

  /** The node that coordinates this producer's transactions. */
  int coordinator() {
    FindCoordinatorRequestData request =
        new FindCoordinatorRequestData()
            .setKeyType(CoordinatorType.TRANSACTION.id())
            .setCoordinatorKeys(List.of(id));
    return untilAnswered(
        () -> {
          var found =
              ask(
                      cluster.controller(),
                      ApiKeys.FIND_COORDINATOR,
                      6,
                      request,
                      FindCoordinatorResponseData.class)
                  .coordinators()
                  .getFirst();
          return isFinal(found.errorCode()) ? Optional.of(found.nodeId()) : Optional.empty();
        });
  }

  void initialise() {
    InitProducerIdRequestData request =
        new InitProducerIdRequestData().setTransactionalId(id).setTransactionTimeoutMs(TIMEOUT_MS);
    InitProducerIdResponseData given =
        untilAnswered(
            () ->
                Optional.of(
                        ask(
                            coordinator(),
                            ApiKeys.INIT_PRODUCER_ID,
                            5,
                            request,
                            InitProducerIdResponseData.class))
                    .filter(answer -> isFinal(answer.errorCode())));
    isNow(given.producerId(), given.producerEpoch());
  }

  private void isNow(long newId, short newEpoch) {
    if (producerId != newId || epoch != newEpoch) {
      sequences.clear();
    }
    producerId = newId;
    epoch = newEpoch;
  }

  /** Writes a value in the transaction, which begins with the first one. */
  void write(String topic, int partition, String value) {
    int sequence = sequences.getOrDefault(partition, 0);
    Uuid topicId = cluster.newest().topicByName(topic).map(TopicImage::id).orElseThrow();
    untilAnswered(
        () -> {
          int leader = cluster.newest().partition(topicId, partition).orElseThrow().leader();
          if (leader < 0) {
            return Optional.empty();
          }
          MemoryRecords batch =
              MemoryRecords.withTransactionalRecords(
                  Compression.NONE,
                  producerId,
                  epoch,
                  sequence,
                  new SimpleRecord(1_000, value.getBytes(UTF_8), value.getBytes(UTF_8)));
          ProduceResponseData answer =
              ask(
                  leader,
                  ApiKeys.PRODUCE,
                  13,
                  produce(topicId, partition, batch),
                  ProduceResponseData.class);
          short error =
              answer.responses().iterator().next().partitionResponses().getFirst().errorCode();
          return isFinal(error) ? Optional.of(answer) : Optional.empty();
        });
    sequences.put(partition, sequence + 1);
  }

  private ProduceRequestData produce(Uuid topicId, int partition, MemoryRecords batch) {
    TopicProduceData topic =
        new TopicProduceData()
            .setTopicId(topicId)
            .setPartitionData(
                List.of(new PartitionProduceData().setIndex(partition).setRecords(batch)));
    ProduceRequestData request =
        new ProduceRequestData()
            .setTransactionalId(id)
            .setAcks((short) -1)
            .setTimeoutMs(TIMEOUT_MS);
    request.topicData().add(topic);
    return request;
  }

  /** The answer to the one question whether a group's offsets may be part of the transaction. */
  Errors addOffsets(String group) throws IOException {
    AddOffsetsToTxnRequestData request =
        new AddOffsetsToTxnRequestData()
            .setTransactionalId(id)
            .setProducerId(producerId)
            .setProducerEpoch(epoch)
            .setGroupId(group);
    return Errors.forCode(
        ask(
                coordinator(),
                ApiKeys.ADD_OFFSETS_TO_TXN,
                4,
                request,
                AddOffsetsToTxnResponseData.class)
            .errorCode());
  }

  private EndTxnRequestData end(boolean commits) {
    return new EndTxnRequestData()
        .setTransactionalId(id)
        .setProducerId(producerId)
        .setProducerEpoch(epoch)
        .setCommitted(commits);
  }

  /** Asks for the end of the transaction, and does not wait for the answer. */
  void beginToEnd(boolean commits) throws Exception {
    try (TestClient client = cluster.client(coordinator())) {
      client.send(ApiKeys.END_TXN, 5, end(commits));
      cluster.world().threads().sleep(cluster.world().randomness().nextInt(20_000_000));
    }
  }

  void endTransaction(boolean commits) {
    EndTxnRequestData request = end(commits);
    EndTxnResponseData answer =
        untilAnswered(
            () ->
                Optional.of(
                        ask(coordinator(), ApiKeys.END_TXN, 5, request, EndTxnResponseData.class))
                    .filter(each -> isFinal(each.errorCode())));
    isNow(answer.producerId(), answer.producerEpoch());
  }
}
