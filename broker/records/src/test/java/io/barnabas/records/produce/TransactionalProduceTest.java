package io.barnabas.records.produce;

import static io.barnabas.api.simulated.Wire.error;
import static io.barnabas.api.simulated.Wire.only;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.api.simulated.DataNode;
import io.barnabas.api.simulated.FakeCall;
import io.barnabas.api.simulated.Wire;
import io.barnabas.log.partition.TransactionEnd;
import io.barnabas.metadata.Causes;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.records.RecordsNode;
import io.barnabas.replica.Replica;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTransaction;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Before a producer's records begin a transaction in a partition, its coordinator is asked. */
class TransactionalProduceTest {
  private static final String TOPIC = "t";
  private static final String ID = "writer";
  private static final Uuid TOPIC_ID = new Uuid(TOPIC.hashCode(), 5);

  /** The last version in which a producer adds its partitions itself, and the next one. */
  private static final int OLD = 11;

  private static final int NEW = 12;

  private static void run(DataNode.Body body) {
    SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
    RunEnd end =
        world.run(() ->
            RecordsNode.with(
                world,
                10,
                node -> {
                  node.topic(TOPIC, 2, Map.of());
                  body.run(node);
                }));
    assertThat(end).isEqualTo(RunEnd.FINISHED);
  }

  private static MemoryRecords batch(long producerId, int epoch, int sequence) {
    return MemoryRecords.withTransactionalRecords(
        Compression.NONE,
        producerId,
        (short) epoch,
        sequence,
        new SimpleRecord(Wire.FIRST_TIMESTAMP, new byte[1]));
  }

  private static ProduceRequestData request(
      @Nullable String id, int partition, MemoryRecords batch) {
    TopicProduceData topic =
        new TopicProduceData()
            .setName(TOPIC)
            .setTopicId(TOPIC_ID)
            .setPartitionData(List.of(Wire.data(partition, batch)));
    return Wire.produce(topic).setTransactionalId(id);
  }

  private static Errors write(DataNode node, int version, int epoch, int sequence) {
    return error(
        only(node.produce(request(ID, 0, batch(5, epoch, sequence)), version)).errorCode());
  }

  /** Of the partitions of the only topic. */
  private static List<Errors> errors(ProduceResponseData response) {
    return response.responses().iterator().next().partitionResponses().stream()
        .map(partition -> error(partition.errorCode()))
        .toList();
  }

  private static void end(DataNode node, int epoch, int version) {
    replica(node)
        .endTransaction(
            new TransactionEnd(5, (short) epoch, 0, false, version), OptionalInt.empty());
  }

  private static Replica replica(DataNode node) {
    return node.replicas.require(new TopicPartition(TOPIC, 0));
  }

  private static void sleepMs(DataNode node, long millis) {
    node.world.threads().sleep(TimeUnit.MILLISECONDS.toNanos(millis));
  }

  @ParameterizedTest
  @CsvSource({"11, true", "12, false", "13, false"})
  void onlyTheFirstBatchOfATransactionIsVerified(int version, boolean verifyOnly) {
    run(node -> {
      assertThat(write(node, version, 0, 0)).isEqualTo(Errors.NONE);
      assertThat(write(node, version, 0, 1)).isEqualTo(Errors.NONE);
      assertThat(node.coordinator.requests).hasSize(1);
      AddPartitionsToTxnTransaction asked = node.coordinator.requests.getFirst().getFirst();
      assertThat(asked.transactionalId()).isEqualTo(ID);
      assertThat(asked.producerId()).isEqualTo(5);
      assertThat(asked.verifyOnly()).isEqualTo(verifyOnly);
      assertThat(asked.topics().find(TOPIC).partitions()).containsExactly(0);
      end(node, 0, 1);
      assertThat(write(node, version, 0, 2)).isEqualTo(Errors.NONE);
      assertThat(node.coordinator.requests).hasSize(2);
    });
  }

  @ParameterizedTest
  @CsvSource({
    "PRODUCER_FENCED, INVALID_PRODUCER_EPOCH, INVALID_PRODUCER_EPOCH",
    "INVALID_PRODUCER_EPOCH, INVALID_PRODUCER_EPOCH, INVALID_PRODUCER_EPOCH",
    "INVALID_PRODUCER_ID_MAPPING, INVALID_PRODUCER_ID_MAPPING, INVALID_PRODUCER_ID_MAPPING",
    "TRANSACTION_ABORTABLE, TRANSACTION_ABORTABLE, TRANSACTION_ABORTABLE",
    "INVALID_TXN_STATE, INVALID_TXN_STATE, INVALID_TXN_STATE",
    "COORDINATOR_NOT_AVAILABLE, NOT_ENOUGH_REPLICAS, NOT_ENOUGH_REPLICAS",
    "COORDINATOR_LOAD_IN_PROGRESS, NOT_ENOUGH_REPLICAS, NOT_ENOUGH_REPLICAS",
    "NOT_COORDINATOR, NOT_ENOUGH_REPLICAS, NOT_ENOUGH_REPLICAS",
    "CONCURRENT_TRANSACTIONS, NOT_ENOUGH_REPLICAS, CONCURRENT_TRANSACTIONS",
    "OPERATION_NOT_ATTEMPTED, NOT_ENOUGH_REPLICAS, NOT_ENOUGH_REPLICAS"
  })
  void producersAreToldWhatTheyKnow(Errors returned, Errors toOld, Errors toNew) {
    run(node -> {
      node.coordinator.decides = _ -> returned;
      assertThat(write(node, OLD, 0, 0)).isEqualTo(toOld);
      assertThat(write(node, NEW, 0, 0)).isEqualTo(toNew);
      assertThat(replica(node).view().logEndOffset()).isZero();
      node.coordinator.decides = _ -> Errors.NONE;
      assertThat(write(node, NEW, 0, 0)).isEqualTo(Errors.NONE);
    });
  }

  @Test
  void olderProducersKnowNoAbortableTransactions() {
    run(node -> {
      node.coordinator.decides = _ -> Errors.TRANSACTION_ABORTABLE;
      assertThat(write(node, 10, 0, 0)).isEqualTo(Errors.INVALID_TXN_STATE);
    });
  }

  @Test
  void recordsWaitWhileNoCoordinatorResponds() {
    run(node -> {
      node.coordinator.node = OptionalInt.empty();
      assertThat(write(node, NEW, 0, 0)).isEqualTo(Errors.NOT_ENOUGH_REPLICAS);
      node.coordinator.node = OptionalInt.of(2);
      node.coordinator.replies = CompletableFuture.failedFuture(new IOException("x"));
      assertThat(write(node, NEW, 0, 0)).isEqualTo(Errors.NOT_ENOUGH_REPLICAS);
    });
  }

  /** The coordinator still writes the markers of the transaction before. */
  @Test
  void theFirstRecordsOfTheNextTransactionWaitForTheEndOfTheOneBefore() {
    run(node -> {
      Iterator<Errors> responses =
          List.of(Errors.CONCURRENT_TRANSACTIONS, Errors.CONCURRENT_TRANSACTIONS, Errors.NONE)
              .iterator();
      node.coordinator.decides = _ -> responses.next();
      assertThat(write(node, NEW, 0, 0)).isEqualTo(Errors.NONE);
      assertThat(node.coordinator.requests).hasSize(3);
    });
  }

  @Test
  void theConnectionIsHeldUntilTheRecordsAreAppended() {
    run(node -> {
      CompletableFuture<Void> reply = new CompletableFuture<>();
      node.coordinator.replies = reply;
      FakeCall call = new FakeCall(NEW);
      node.handler(ApiKeys.PRODUCE).handle(request(ID, 0, batch(5, 0, 0)), call);
      sleepMs(node, 10);
      assertThat(call.isHeld()).isTrue();
      assertThat(call.hasResponded()).isFalse();
      reply.complete(null);
      assertThat(only(call.await(ProduceResponseData.class)).errorCode()).isZero();
      assertThat(call.isHeld()).isFalse();
    });
  }

  /** The coordinator aborts the transaction right after it has confirmed the partition. */
  @ParameterizedTest
  @CsvSource({"11, 0, 1, INVALID_TXN_STATE", "12, 1, 2, INVALID_PRODUCER_EPOCH"})
  void aMarkerThatOvertakesTheRecordsKeepsThemOut(
      int version, int markerEpoch, int transactionVersion, Errors expected) {
    run(node -> {
      CompletableFuture<Void> reply = new CompletableFuture<>();
      node.coordinator.replies = reply;
      FakeCall call = new FakeCall(version);
      node.handler(ApiKeys.PRODUCE).handle(request(ID, 0, batch(5, 0, 0)), call);
      end(node, markerEpoch, transactionVersion);
      reply.complete(null);
      assertThat(error(only(call.await(ProduceResponseData.class)).errorCode()))
          .isEqualTo(expected);
      assertThat(replica(node).lastStableOffset()).isEqualTo(replica(node).highWatermark());
    });
  }

  @Test
  void aNewLeaderEpochVoidsWhatTheCoordinatorSaid() {
    run(node -> {
      CompletableFuture<Void> reply = new CompletableFuture<>();
      node.coordinator.replies = reply;
      FakeCall call = new FakeCall(NEW);
      node.handler(ApiKeys.PRODUCE).handle(request(ID, 0, batch(5, 0, 0)), call);
      node.apply(
          List.of(
              new MetadataRecord.PartitionChanged(
                  TOPIC_ID, 0, DataNode.led(1, 1), Causes.UNRECORDED)));
      reply.complete(null);
      assertThat(error(only(call.await(ProduceResponseData.class)).errorCode()))
          .isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
      assertThat(write(node, NEW, 0, 0)).isEqualTo(Errors.NONE);
    });
  }

  /** The leadership of one partition comes while the coordinator is asked about another one. */
  @Test
  void aPartitionThatIsLedTooLateIsTriedAgain() {
    run(node -> {
      node.apply(
          List.of(
              new MetadataRecord.PartitionChanged(
                  TOPIC_ID, 1, DataNode.led(2, 1), Causes.UNRECORDED)));
      CompletableFuture<Void> reply = new CompletableFuture<>();
      node.coordinator.replies = reply;
      ProduceRequestData both = request(ID, 0, batch(5, 0, 0));
      both.topicData()
          .iterator()
          .next()
          .setPartitionData(List.of(Wire.data(0, batch(5, 0, 0)), Wire.data(1, batch(5, 0, 0))));
      FakeCall call = new FakeCall(NEW);
      node.handler(ApiKeys.PRODUCE).handle(both, call);
      node.apply(
          List.of(
              new MetadataRecord.PartitionChanged(
                  TOPIC_ID, 1, DataNode.led(1, 2), Causes.UNRECORDED)));
      reply.complete(null);
      assertThat(errors(call.await(ProduceResponseData.class)))
          .containsExactly(Errors.NONE, Errors.NOT_LEADER_OR_FOLLOWER);
    });
  }

  /**
   * Another node led a partition without the transaction's first records, and this one does again.
   */
  @Test
  void aTransactionThatWasLostWithTheLeadershipIsTriedAgain() {
    run(node -> {
      assertThat(write(node, NEW, 0, 0)).isEqualTo(Errors.NONE);
      CompletableFuture<Void> reply = new CompletableFuture<>();
      node.coordinator.replies = reply;
      ProduceRequestData both = request(ID, 0, batch(5, 0, 1));
      both.topicData()
          .iterator()
          .next()
          .setPartitionData(List.of(Wire.data(0, batch(5, 0, 1)), Wire.data(1, batch(5, 0, 0))));
      FakeCall call = new FakeCall(NEW);
      node.handler(ApiKeys.PRODUCE).handle(both, call);
      node.apply(
          List.of(
              new MetadataRecord.PartitionChanged(
                  TOPIC_ID, 0, DataNode.led(2, 1), Causes.UNRECORDED)));
      replica(node).log().truncateTo(0, 1);
      node.apply(
          List.of(
              new MetadataRecord.PartitionChanged(
                  TOPIC_ID, 0, DataNode.led(1, 2), Causes.UNRECORDED)));
      reply.complete(null);
      assertThat(errors(call.await(ProduceResponseData.class)))
          .containsExactly(Errors.NOT_LEADER_OR_FOLLOWER, Errors.NONE);
    });
  }

  /** Bytes that are no UTF-8 are read as longer ones, so that the id cannot be sent any more. */
  @Test
  void anIdThatIsTooLongStopsNoOtherProducer() {
    run(node -> {
      String id = "\uFFFD".repeat(Short.MAX_VALUE);
      assertThat(error(only(node.produce(request(id, 0, batch(5, 0, 0)), NEW)).errorCode()))
          .isEqualTo(Errors.INVALID_PRODUCER_ID_MAPPING);
      assertThat(write(node, NEW, 0, 0)).isEqualTo(Errors.NONE);
    });
  }

  @Test
  void verificationsWaitOnlyBehindManyRequestsAndAreSentTogetherThen() {
    run(node -> {
      CompletableFuture<Void> reply = new CompletableFuture<>();
      node.coordinator.replies = reply;
      List<FakeCall> calls = new ArrayList<>();
      for (int i = 0; i < 20; i++) {
        FakeCall call = new FakeCall(NEW);
        node.handler(ApiKeys.PRODUCE).handle(request("id" + i, i % 2, batch(i, 0, 0)), call);
        calls.add(call);
      }
      assertThat(node.coordinator.requests).hasSize(16);
      reply.complete(null);
      for (FakeCall call : calls) {
        assertThat(only(call.await(ProduceResponseData.class)).errorCode()).isZero();
      }
      assertThat(node.coordinator.requests).hasSize(17);
      assertThat(node.coordinator.requests.getLast()).hasSize(4);
    });
  }

  /** The coordinator has aborted the transaction of a producer that paused for too long. */
  @Test
  void aProducerThatPausedForTooLongMayGoOnWithANewEpoch() {
    run(node -> {
      assertThat(write(node, NEW, 0, 0)).isEqualTo(Errors.NONE);
      end(node, 1, 2);
      assertThat(write(node, NEW, 0, 1)).isEqualTo(Errors.INVALID_PRODUCER_EPOCH);
      assertThat(write(node, NEW, 1, 1)).isEqualTo(Errors.OUT_OF_ORDER_SEQUENCE_NUMBER);
      assertThat(write(node, NEW, 1, 0)).isEqualTo(Errors.NONE);
    });
  }

  @Test
  void aTransactionOfAnUnknownProducerBeginsWithItsFirstRecord() {
    run(node -> {
      assertThat(write(node, NEW, 3, 7)).isEqualTo(Errors.OUT_OF_ORDER_SEQUENCE_NUMBER);
      assertThat(write(node, NEW, 3, 0)).isEqualTo(Errors.NONE);
    });
  }

  @Test
  void transactionalRecordsNeedOneProducerAndItsTransactionalId() {
    run(node -> {
      assertThat(error(only(node.produce(request(null, 0, batch(5, 0, 0)), NEW)).errorCode()))
          .isEqualTo(Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED);
      ProduceRequestData two = request(ID, 0, batch(5, 0, 0));
      two.topicData()
          .iterator()
          .next()
          .setPartitionData(List.of(Wire.data(0, batch(5, 0, 0)), Wire.data(1, batch(6, 0, 0))));
      assertThat(errors(node.produce(two, NEW))).containsOnly(Errors.INVALID_PRODUCER_ID_MAPPING);
    });
  }
}
