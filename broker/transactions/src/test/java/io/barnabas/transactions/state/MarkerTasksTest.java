package io.barnabas.transactions.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.coordinator.Producer;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarker;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarkerTopic;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData.WritableTxnMarkerPartitionResult;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData.WritableTxnMarkerResult;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData.WritableTxnMarkerTopicResult;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Markers on their way to the leaders of partitions, which are made up. */
class MarkerTasksTest {
  private static final Uuid TOPIC = new Uuid(1, 1);
  private static final int EPOCH = 4;

  /** What a broker is asked, and its response. */
  private record Asked(
      int broker,
      WriteTxnMarkersRequestData request,
      CompletableFuture<WriteTxnMarkersResponseData> response) {
    List<Long> producers() {
      return request.markers().stream().map(WritableTxnMarker::producerId).toList();
    }

    void respond(Errors error) {
      WriteTxnMarkersResponseData all = new WriteTxnMarkersResponseData();
      for (WritableTxnMarker marker : request.markers()) {
        WritableTxnMarkerResult result =
            new WritableTxnMarkerResult().setProducerId(marker.producerId());
        marker.topics().forEach(topic -> result.topics().add(result(topic, error)));
        all.markers().add(result);
      }
      response.complete(all);
    }

    private static WritableTxnMarkerTopicResult result(WritableTxnMarkerTopic topic, Errors error) {
      return new WritableTxnMarkerTopicResult()
          .setName(topic.name())
          .setPartitions(
              topic.partitionIndexes().stream()
                  .map(number ->
                      new WritableTxnMarkerPartitionResult()
                          .setPartitionIndex(number)
                          .setErrorCode(error.code()))
                  .toList());
    }
  }

  private final List<Asked> asked = new ArrayList<>();
  private Optional<Errors> immediateResponse = Optional.empty();
  private boolean fails;
  private CompletableFuture<ClusterImage> confirmed =
      CompletableFuture.completedFuture(image(false));
  private final MarkerQueues queues = new MarkerQueues(this::ask);

  private CompletableFuture<WriteTxnMarkersResponseData> ask(
      int broker, WriteTxnMarkersRequestData request) {
    if (fails) {
      throw new IllegalStateException("a defect");
    }
    Asked next = new Asked(broker, request, new CompletableFuture<>());
    asked.add(next);
    immediateResponse.ifPresent(next::respond);
    return next.response();
  }

  private CompletableFuture<Map<TopicPartition, Errors>> write(int broker, long producerId) {
    WritableTxnMarkerTopic topic =
        new WritableTxnMarkerTopic().setName("a").setPartitionIndexes(List.of(0));
    return queues.write(
        broker, new WritableTxnMarker().setProducerId(producerId).setTopics(List.of(topic)));
  }

  /** Partition 0 of a topic is led by broker 1, partition 1 by broker 2, and 2 by none. */
  private static ClusterImage image(boolean isFenced) {
    List<MetadataRecord> records = new ArrayList<>();
    for (int id = 1; id <= 2; id++) {
      records.add(
          new MetadataRecord.BrokerRegistered(
              new MetadataRecord.BrokerImage(
                  id,
                  id,
                  new Uuid(9, id),
                  Optional.empty(),
                  List.of(),
                  List.of(),
                  List.of(),
                  isFenced,
                  false)));
    }
    records.add(new MetadataRecord.TopicCreated("a", TOPIC));
    for (int number = 0; number < 3; number++) {
      int leader = number < 2 ? number + 1 : PartitionImage.NO_LEADER;
      records.add(
          new MetadataRecord.PartitionAdded(
              TOPIC, number, new PartitionImage(List.of(1, 2), List.of(1, 2), leader, 0, 0)));
    }
    return ClusterImage.empty("c").apply(records);
  }

  private static PendingMarkers ending(TransactionPartitions partitions) {
    return new PendingMarkers("t", new Producer(5, (short) 3), true, (short) 2, partitions, 1);
  }

  private TransactionCommand carryOut(TransactionPartitions partitions) {
    SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
    return new MarkerTasks(world, () -> image(false), () -> confirmed, queues)
        .execute(ending(partitions), EPOCH);
  }

  @Test
  void aBrokerHasOneRequestUnderWay() {
    var first = write(1, 10);
    var second = write(1, 11);
    var third = write(1, 12);
    var other = write(2, 13);
    assertThat(asked).extracting(Asked::broker).containsExactly(1, 2);
    asked.get(1).respond(Errors.NONE);
    assertThat(other).isCompletedWithValue(Map.of(new TopicPartition("a", 0), Errors.NONE));
    assertThat(first).isNotDone();
    asked.getFirst().respond(Errors.NOT_ENOUGH_REPLICAS);
    assertThat(first)
        .isCompletedWithValue(Map.of(new TopicPartition("a", 0), Errors.NOT_ENOUGH_REPLICAS));
    assertThat(asked.get(2).producers()).containsExactly(11L, 12L);
    asked.get(2).response().completeExceptionally(new IllegalStateException("the broker is gone"));
    assertThat(second).isCompletedWithValue(Map.of());
    assertThat(third).isCompletedWithValue(Map.of());
  }

  @Test
  void aRequestThatCannotBeSentDelaysNoOtherMarker() {
    fails = true;
    assertThat(write(1, 10)).isCompletedWithValue(Map.of());
    fails = false;
    var next = write(1, 11);
    asked.getLast().respond(Errors.NONE);
    assertThat(next).isCompletedWithValue(Map.of(new TopicPartition("a", 0), Errors.NONE));
  }

  @Test
  void aFencedBrokerIsNotWaitedFor() {
    var underWay = write(1, 10);
    var waiting = write(1, 11);
    queues.accept(image(false));
    assertThat(underWay).isNotDone();
    queues.accept(image(true));
    assertThat(underWay).isCompletedWithValue(Map.of());
    assertThat(waiting).isCompletedWithValue(Map.of());
    asked.getFirst().respond(Errors.NONE);
    assertThat(asked).hasSize(1);
    var next = write(1, 12);
    asked.getLast().respond(Errors.NONE);
    assertThat(next).isDone();
  }

  @Test
  void aPartitionWithoutALeaderDelaysNoOtherOne() {
    immediateResponse = Optional.of(Errors.NONE);
    TransactionPartitions all = TransactionDriver.partitions(0, 1, 2);
    assertThat(carryOut(all))
        .isEqualTo(
            new TransactionCommand.MarkersWritten(ending(all), TransactionDriver.partitions(0, 1)));
    assertThat(asked).extracting(Asked::broker).containsExactly(1, 2);
    WritableTxnMarker marker = asked.getFirst().request().markers().getFirst();
    assertThat(marker.coordinatorEpoch()).isEqualTo(EPOCH);
    assertThat(marker.transactionVersion()).isEqualTo((byte) 2);
    assertThatThrownBy(() -> carryOut(TransactionDriver.partitions(2)))
        .isInstanceOf(NotLeaderOrFollowerException.class);
  }

  @Test
  void deletedPartitionsNeedNoMarker() {
    TransactionPartitions gone =
        TransactionPartitions.of(
            List.of(new TopicPartition("a", 3), new TopicPartition("gone", 0)));
    assertThat(carryOut(gone)).isEqualTo(new TransactionCommand.MarkersWritten(ending(gone), gone));
    assertThat(asked).isEmpty();
  }

  /** The transaction's records may be in the new topic. */
  @Test
  void aTopicThatOnlyThisNodeLacksStillNeedsItsMarker() {
    immediateResponse = Optional.of(Errors.NONE);
    TransactionPartitions all =
        TransactionPartitions.of(
            List.of(new TopicPartition("a", 0), new TopicPartition("anew", 0)));
    TransactionCommand onlyTheOther =
        new TransactionCommand.MarkersWritten(ending(all), TransactionDriver.partitions(0));
    Uuid anew = new Uuid(2, 2);
    PartitionImage partition = new PartitionImage(List.of(1), List.of(1), 1, 0, 0);
    confirmed =
        CompletableFuture.completedFuture(
            image(false)
                .apply(
                    List.of(
                        new MetadataRecord.TopicCreated("anew", anew),
                        new MetadataRecord.PartitionAdded(anew, 0, partition))));
    assertThat(carryOut(all)).isEqualTo(onlyTheOther);
    confirmed = CompletableFuture.failedFuture(new IllegalStateException("there is no quorum"));
    assertThat(carryOut(all)).isEqualTo(onlyTheOther);
  }

  /** Kafka aborts so what had no records. */
  @Test
  void aTransactionWithoutPartitionsIsOverAtOnce() {
    assertThat(carryOut(TransactionPartitions.NONE))
        .isEqualTo(
            new TransactionCommand.MarkersWritten(
                ending(TransactionPartitions.NONE), TransactionPartitions.NONE));
    assertThat(asked).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "NONE, true",
    "INVALID_PRODUCER_EPOCH, true",
    "NOT_LEADER_OR_FOLLOWER, false",
    "UNKNOWN_TOPIC_OR_PARTITION, false",
    "TRANSACTION_COORDINATOR_FENCED, false",
    "REQUEST_TIMED_OUT, false"
  })
  void whatABrokerMayReturn(Errors error, boolean isDone) {
    immediateResponse = Optional.of(error);
    TransactionPartitions one = TransactionDriver.partitions(0);
    if (isDone) {
      assertThat(carryOut(one)).isEqualTo(new TransactionCommand.MarkersWritten(ending(one), one));
    } else {
      assertThatThrownBy(() -> carryOut(one)).isInstanceOf(NotLeaderOrFollowerException.class);
    }
  }
}
