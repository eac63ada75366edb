package io.barnabas.records;

import static io.barnabas.api.simulated.Wire.at;
import static io.barnabas.api.simulated.Wire.error;
import static io.barnabas.api.simulated.Wire.only;
import static io.barnabas.api.simulated.Wire.valuesOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.api.simulated.DataNode;
import io.barnabas.api.simulated.FakeCall;
import io.barnabas.api.simulated.Wire;
import io.barnabas.metadata.Causes;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.replica.Replica;
import io.barnabas.replica.remote.TieredRange;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Requests to partitions with the offsets 0 to 3 in tiered storage, and 4 to 6 on disk. */
class TieredPartitionTest {
  private static final int BATCH_BYTES = Wire.batch("0").sizeInBytes();

  private final FakeRemoteLog remote = new FakeRemoteLog();

  private interface Body {
    void run(DataNode node, Uuid topic) throws Exception;
  }

  private void run(int partitions, Body body) {
    SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
    RunEnd end =
        world.run(
            () -> RecordsNode.with(world, 10, node -> body.run(node, fill(node, partitions))));
    assertThat(end).isEqualTo(RunEnd.FINISHED);
    assertThat(remote.openSlices()).isZero();
  }

  private Uuid fill(DataNode node, int partitions) throws IOException {
    node.replicas.useRemoteLog(remote);
    Uuid topic =
        node.topic(
            "t",
            partitions,
            Map.of(
                "remote.storage.enable",
                "true",
                "local.retention.bytes",
                "0",
                "segment.bytes",
                "300"));
    for (int partition = 0; partition < partitions; partition++) {
      Replica replica = node.replicas.require(topic, partition);
      replica.tiering().applyRange(0, TieredRange.NONE);
      for (int i = 0; i < 7; i++) {
        node.append(topic, partition, Integer.toString(i));
      }
      remote.upload(replica);
    }
    node.world.threads().sleep(TimeUnit.MINUTES.toNanos(6));
    return topic;
  }

  private static FakeCall startList(DataNode node, long timestamp) {
    FakeCall call = new FakeCall(11);
    ListOffsetsTopic topic = new ListOffsetsTopic().setName("t");
    topic.partitions().add(new ListOffsetsPartition().setTimestamp(timestamp));
    node.handler(ApiKeys.LIST_OFFSETS)
        .handle(new ListOffsetsRequestData().setReplicaId(-1).setTopics(List.of(topic)), call);
    return call;
  }

  private static ListOffsetsPartitionResponse listed(FakeCall call) {
    return call.await(ListOffsetsResponseData.class).topics().getFirst().partitions().getFirst();
  }

  /** Earliest, earliest local, latest tiered, earliest pending upload, and latest. */
  private static List<Long> offsets(DataNode node) {
    return Stream.of(-2, -4, -5, -6, -1)
        .map(kind -> listed(startList(node, kind)).offset())
        .toList();
  }

  private static Errors fetchError(DataNode node, Uuid topic, long offset) {
    return error(only(node.fetch(Wire.fetch(topic, at(0, offset)))).errorCode());
  }

  private static void lead(DataNode node, Uuid topic, PartitionImage state) {
    node.apply(List.of(new MetadataRecord.PartitionChanged(topic, 0, state, Causes.UNRECORDED)));
  }

  @Test
  void offsetsFollowDeletionsInBothTiers() {
    run(
        1,
        (node, topic) -> {
          Replica replica = node.replicas.require(topic, 0);
          assertThat(offsets(node)).containsExactly(0L, 4L, 3L, 4L, 7L);
          assertThat(replica.deleteRecords(2).join()).isEqualTo(2);
          assertThat(offsets(node)).containsExactly(2L, 4L, 3L, 4L, 7L);
          assertThat(fetchError(node, topic, 1)).isEqualTo(Errors.OFFSET_OUT_OF_RANGE);
          assertThat(replica.deleteRecords(5).join()).isEqualTo(5);
          assertThat(offsets(node)).containsExactly(5L, 5L, -1L, 5L, 7L);
          remote.upload(replica);
          assertThat(offsets(node)).containsExactly(5L, 5L, 6L, 7L, 7L);
          assertThat(node.replicas.sizeBytes(replica.id())).isZero();
        });
  }

  @Test
  void aShortRemoteReadLeavesRoomForFurtherPartitions() {
    run(
        4,
        (node, topic) -> {
          remote.respond();
          FetchResponseData response =
              node.fetch(Wire.fetch(topic, at(0, 0), at(1, 0), at(2, 0), at(3, 6)));
          assertThat(response.responses().getFirst().partitions())
              .hasSize(4)
              .allSatisfy(partition -> assertThat(valuesOf(partition)).isNotEmpty());
        });
  }

  @Test
  void aSearchByTimeWaitsWithoutItsThread() {
    run(
        1,
        (node, _) -> {
          assertThat(error(listed(startList(node, 1)).errorCode()))
              .isEqualTo(Errors.REQUEST_TIMED_OUT);
          FakeCall search = startList(node, 1);
          assertThat(search.hasResponded()).isFalse();
          remote.respond();
          assertThat(listed(search).offset()).isZero();
          assertThat(listed(startList(node, -3)).offset()).isZero();
        });
  }

  @Test
  void aDownloadDelaysNoLocalPartitionAndWakesItsFetch() {
    run(
        2,
        (node, topic) -> {
          FetchRequestData both =
              Wire.fetch(topic, at(0, 1), at(1, 6)).setMinBytes(1).setMaxWaitMs(20_000);
          assertThat(Wire.partitions(node.fetch(both)))
              .map(Wire::valuesOf)
              .map(List::size)
              .containsExactly(0, 1);
          FakeCall waiting =
              node.startFetch(Wire.fetch(topic, at(0, 1)).setMinBytes(1).setMaxWaitMs(20_000));
          node.world.threads().sleep(TimeUnit.SECONDS.toNanos(1));
          assertThat(waiting.hasResponded()).isFalse();
          remote.respond();
          node.world.threads().sleep(TimeUnit.SECONDS.toNanos(1));
          assertThat(waiting.hasResponded()).isTrue();
          assertThat(valuesOf(only(waiting.await(FetchResponseData.class)))).hasSize(1);
        });
  }

  @Test
  void manyRemotePartitionsShareTheLimitOfAFetch() {
    run(
        8,
        (node, topic) -> {
          remote.respond();
          FetchRequestData all =
              Wire.fetch(
                  topic,
                  IntStream.range(0, 8).mapToObj(i -> at(i, 0)).toArray(FetchPartition[]::new));
          for (int batches : List.of(0, 3, 8)) {
            assertThat(Wire.partitions(node.fetch(all.setMaxBytes(batches * BATCH_BYTES + 1))))
                .flatMap(Wire::valuesOf)
                .hasSize(Math.max(1, batches));
          }
        });
  }

  @Test
  void aReaderWhoseLastBatchIsNotTheTieredOneDiverges() {
    run(
        1,
        (node, topic) -> {
          remote.respond();
          assertThat(valuesOf(only(node.fetch(Wire.fetch(topic, at(0, 2).setLastFetchedEpoch(0))))))
              .hasSize(1);
          PartitionData other =
              only(node.fetch(Wire.fetch(topic, at(0, 2).setLastFetchedEpoch(1))));
          assertThat(other.divergingEpoch().endOffset()).isOne();
        });
  }

  @ParameterizedTest
  @ValueSource(ints = {10, 11, 15})
  void aReaderOfAForgottenEpochLearnsWhereItEnded(int offset) {
    run(
        1,
        (node, topic) -> {
          Replica replica = node.replicas.require(topic, 0);
          lead(node, topic, DataNode.led(1, 1));
          replica.tiering().applyRange(1, replica.tiering().range());
          for (int i = 7; i < 15; i++) {
            node.append(topic, 0, "x");
          }
          remote.upload(replica);
          remote.upload(replica);
          node.world.threads().sleep(TimeUnit.MINUTES.toNanos(6));
          long localStart = replica.log().view().logStartOffset();
          assertThat(localStart).isEqualTo(11);
          FetchRequestData diverged = Wire.fetch(topic, at(0, offset).setLastFetchedEpoch(0));

          PartitionData early = only(node.fetch(diverged));
          assertThat(valuesOf(early)).isEmpty();
          assertThat(
                  early.errorCode() != 0
                      || early.divergingEpoch().endOffset() >= 0
                      || early.highWatermark() > offset)
              .as("the reader does not seem to be caught up")
              .isTrue();
          remote.respond();
          assertThat(only(node.fetch(diverged)).divergingEpoch().endOffset()).isEqualTo(7);
          PartitionData same =
              only(node.fetch(Wire.fetch(topic, at(0, localStart).setLastFetchedEpoch(1))));
          assertThat(valuesOf(same)).isNotEmpty();
        });
  }

  @Test
  void aFollowerSendsReadersToTheLeaderAndANewLeaderWaitsForItsRange() {
    run(
        1,
        (node, topic) -> {
          Replica replica = node.replicas.require(topic, 0);
          lead(node, topic, DataNode.led(1, 1));
          assertThat(replica.isLeader()).as("nobody led in between").isTrue();
          lead(node, topic, new PartitionImage(List.of(2, 1), List.of(2, 1), 2, 2, 2));
          assertThat(fetchError(node, topic, 3)).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
          assertThat(fetchError(node, topic, 4)).isEqualTo(Errors.NONE);
          remote.elections().clear();
          lead(node, topic, DataNode.led(1, 3));
          assertThat(remote.elections()).containsExactly(replica.id());
          assertThat(fetchError(node, topic, 4)).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
          assertThat(replica.tiering().applyRange(3, new TieredRange(1, 6, 0))).isTrue();
          assertThat(offsets(node)).containsExactly(1L, 4L, 5L, 6L, 7L);
        });
  }

  @ParameterizedTest
  @ValueSource(longs = {6, 20})
  void anUncleanLeaderContinuesFromTheTieredEnd(long end) {
    run(
        1,
        (node, topic) -> {
          Replica replica = node.replicas.require(topic, 0);
          lead(node, topic, DataNode.led(1, 2));
          TieredRange range = new TieredRange(0, end, 1);
          assertThat(replica.tiering().applyRange(2, range)).isFalse();
          assertThat(replica.isLeader()).isFalse();
          replica.tiering().applyRangeOrRestartLog(2, range, Optional.empty());
          assertThat(offsets(node)).containsExactly(0L, end, end - 1, end, end);
          assertThat(node.append(topic, 0, "next")).isEqualTo(end);
        });
  }

  @Test
  void noClientWritesToTheListOfSegments() {
    run(
        1,
        (node, _) -> {
          Uuid list = node.topic("__remote_segments", 1, Map.of());
          FakeCall admin = new FakeCall(13, "__admin_client");
          node.handler(ApiKeys.PRODUCE).handle(Wire.produce(list, 0, Wire.batch("x")), admin);
          assertThat(error(only(admin.await(ProduceResponseData.class)).errorCode()))
              .isEqualTo(Errors.INVALID_TOPIC_EXCEPTION);
        });
  }

  @Test
  void switchingOffLeavesTheLocalRecords() {
    run(
        1,
        (node, _) -> {
          ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, "t");
          node.apply(
              List.of(
                  new MetadataRecord.ConfigChanged(
                      resource, "remote.storage.enable", Optional.empty())));
          assertThat(offsets(node)).containsExactly(4L, 4L, -1L, -1L, 7L);
        });
  }
}
