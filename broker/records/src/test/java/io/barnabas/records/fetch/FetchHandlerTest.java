package io.barnabas.records.fetch;

import static io.barnabas.api.simulated.Wire.at;
import static io.barnabas.api.simulated.Wire.error;
import static io.barnabas.api.simulated.Wire.only;
import static io.barnabas.api.simulated.Wire.partitions;
import static io.barnabas.api.simulated.Wire.valuesOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.api.simulated.DataNode;
import io.barnabas.api.simulated.FakeCall;
import io.barnabas.api.simulated.Wire;
import io.barnabas.metadata.Causes;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.records.RecordsNode;
import io.barnabas.world.WorldThread;
import io.barnabas.world.simulated.DelayRange;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/** What is read, how much of it, and when. */
class FetchHandlerTest {
  private static void run(DataNode.Body body) {
    SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
    world.run(() -> RecordsNode.with(world, 10, body));
  }

  private static long millis(DataNode node) {
    return node.world.clock().nanoTime() / 1_000_000;
  }

  private static Errors refusal(DataNode node, FetchRequestData request) {
    return error(only(node.fetch(request)).errorCode());
  }

  @Test
  void readsInEveryVersion() {
    run(node -> {
      Uuid id = node.topic("t", 1, Map.of());
      node.append(id, 0, "a", "b");
      node.append(id, 0, "c");
      for (int version = 4; version <= 18; version++) {
        for (byte isolation : new byte[] {0, 1}) {
          FetchRequestData request = Wire.fetch(id, at(0, 1)).setIsolationLevel(isolation);
          request.topics().getFirst().setTopic("t");
          FakeCall call = new FakeCall(version);
          node.handler(ApiKeys.FETCH).handle(request, call);
          FetchResponseData response = call.await(FetchResponseData.class);
          PartitionData partition = only(response);
          assertThat(response.responses().getFirst().topic()).isEqualTo(version < 13 ? "t" : "");
          assertThat(response.sessionId()).isZero();
          assertThat(valuesOf(partition)).containsExactly("a", "b", "c");
          assertThat(partition.highWatermark()).isEqualTo(3);
          assertThat(partition.lastStableOffset()).isEqualTo(3);
          assertThat(partition.logStartOffset()).isEqualTo(version < 5 ? -1 : 0);
          assertThat(partition.abortedTransactions() == null).isEqualTo(isolation == 0);
          assertThat(partition.preferredReadReplica()).isEqualTo(-1);
        }
      }
    });
  }

  /** In the simulation, the beginning of a file is never in the page cache. */
  @Test
  void theColdPartitionsOfAFetchLoadConcurrently() {
    SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
    long readMicros = 100_000;
    DataNode.Body body =
        node -> {
          Uuid id = node.topic("t", 4, Map.of());
          for (int partition = 0; partition < 4; partition++) {
            node.append(id, partition, "a");
          }
          FetchRequestData request = Wire.fetch(id, at(0, 0), at(1, 0), at(2, 0), at(3, 0));
          world.disk().slowDown(DelayRange.ofMicros(readMicros, readMicros));
          long before = world.disk().reads();
          WorldThread fetch = world.threads().startVirtual("fetch", () -> node.fetch(request));
          world.threads().sleep(readMicros * 2_500);
          assertThat(world.disk().reads() - before)
              .as("two reads of the first partition, then three prefetches beside the next read")
              .isEqualTo(6);
          fetch.join();
          world.disk().heal();
        };
    assertThat(world.run(() -> RecordsNode.with(world, 0, body))).isEqualTo(RunEnd.FINISHED);
  }

  /** In the simulation, the positions that are multiples of 3 are never in the page cache. */
  @Test
  void aFetchOfOldRecordsPrefetchesThoseOfTheNextFetch() {
    SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
    DataNode.Body body =
        node -> {
          Uuid id = node.topic("t", 1, Map.of());
          int valueBytes = 1_000_000 - Wire.batch("x".repeat(1_000_000)).sizeInBytes() % 3;
          for (int i = 0; i < 5; i++) {
            node.append(id, 0, "x".repeat(valueBytes));
          }
          world.disk().slowDown(DelayRange.ofMicros(1_000, 1_000));
          FetchPartition first = at(0, 0).setPartitionMaxBytes(1 << 20);
          var _ = node.fetch(Wire.fetch(id, first).setMaxBytes(50 << 20));
          long before = world.disk().reads();

          world.threads().sleep(TimeUnit.SECONDS.toNanos(1));

          assertThat(world.disk().reads()).isGreaterThan(before);
          world.disk().heal();
        };
    var limits = new FetchLimits(50 << 20, 0, "PLAINTEXT"::equals, true);
    assertThat(world.run(() -> RecordsNode.with(world, limits, body))).isEqualTo(RunEnd.FINISHED);
  }

  @Test
  void aFetchLoadsAtMostEightMebibytesAfterItsFirstColdPartition() {
    SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
    DataNode.Body body =
        node -> {
          Uuid id = node.topic("t", 20, Map.of());
          FetchPartition[] all = new FetchPartition[20];
          for (int partition = 0; partition < all.length; partition++) {
            node.append(id, partition, "x".repeat(1_000_000));
            all[partition] = at(partition, 0).setPartitionMaxBytes(1 << 20);
          }
          List<Long> checks = new ArrayList<>();
          world.disk().onPageCacheCheck((position, _) -> checks.add(position));
          FetchRequestData request = Wire.fetch(id, all).setMaxBytes(50 << 20);

          assertThat(partitions(node.fetch(request.setMinBytes(15 << 20).setMaxWaitMs(60_000))))
              .filteredOn(partition -> !valuesOf(partition).isEmpty())
              .hasSize(9);
          assertThat(checks)
              .as("one for each of ten reads, and two for each of nine prefetches")
              .hasSizeLessThanOrEqualTo(28);
        };
    var limits = new FetchLimits(50 << 20, 0, "PLAINTEXT"::equals, true);
    assertThat(world.run(() -> RecordsNode.with(world, limits, body))).isEqualTo(RunEnd.FINISHED);
  }

  @Test
  void anIdOfZeroIsAnUnknownId() {
    run(node ->
        assertThat(refusal(node, Wire.fetch(Uuid.ZERO_UUID, at(0, 0))))
            .isEqualTo(Errors.UNKNOWN_TOPIC_ID));
  }

  @Test
  void bytesAreBoundedAfterTheFirstBatch() {
    run(node -> {
      Uuid id = node.topic("t", 3, Map.of());
      for (int partition = 1; partition <= 2; partition++) {
        node.append(id, partition, "x".repeat(500));
        node.append(id, partition, "y".repeat(500));
      }
      FetchRequestData request = Wire.fetch(id, at(0, 0), at(1, 0), at(2, 0));
      assertThat(partitions(node.fetch(request.setMaxBytes(1))))
          .extracting(p -> valuesOf(p).size())
          .containsExactly(0, 1, 0);
      assertThat(partitions(node.fetch(request.setMaxBytes(1_500))))
          .extracting(p -> valuesOf(p).size())
          .containsExactly(0, 2, 0);
      assertThat(partitions(node.fetch(request.setMaxBytes(1_900))))
          .extracting(p -> valuesOf(p).size())
          .containsExactly(0, 2, 1);
      assertThat(
              partitions(node.fetch(Wire.fetch(id, at(1, 0).setPartitionMaxBytes(-5), at(2, 0)))))
          .extracting(p -> valuesOf(p).size())
          .containsExactly(1, 2);
      assertThat(partitions(node.fetch(request.setMaxBytes(Integer.MIN_VALUE))))
          .extracting(p -> valuesOf(p).size())
          .containsExactly(0, 1, 0);
    });
  }

  @Test
  void readsGoOnIntoTheNextSegmentAndLeaveNothingOut() {
    run(node -> {
      Uuid id = node.topic("t", 2, Map.of("segment.bytes", "1500"));
      node.append(id, 0, "first");
      node.append(id, 1, "x".repeat(1_000));
      node.append(id, 1, "y".repeat(1_000));
      node.append(id, 1, "z");
      assertThat(valuesOf(only(node.fetch(Wire.fetch(id, at(1, 0)))))).hasSize(3);
      assertThat(valuesOf(only(node.fetch(Wire.fetch(id, at(1, 1)))))).hasSize(2);
      assertThat(
              partitions(node.fetch(Wire.fetch(id, at(0, 0), at(1, 0).setPartitionMaxBytes(500)))))
          .extracting(p -> valuesOf(p).size())
          .as("the small record behind the large ones is not for now")
          .containsExactly(1, 0);
      assertThat(valuesOf(only(node.fetch(Wire.fetch(id, at(1, 0)).setMaxBytes(1_200)))))
          .hasSize(1);
    });
  }

  @Test
  void aLongPollWakesWithTheFirstRecordThatIsOnDisk() {
    run(node -> {
      Uuid id = node.topic("t", 2, Map.of());
      FakeCall poll = node.startFetch(Wire.fetch(id, at(0, 0), at(1, 0)).setMaxWaitMs(60_000));
      node.world.threads().sleep(1_000_000_000);
      assertThat(poll.hasResponded()).isFalse();
      long before = millis(node);
      node.append(id, 1, "at last");
      List<PartitionData> response = partitions(poll.await(FetchResponseData.class));
      assertThat(millis(node) - before).isLessThan(1_000);
      assertThat(response)
          .extracting(Wire::valuesOf)
          .containsExactly(List.of(), List.of("at last"));
    });
  }

  @Test
  void aLongPollEndsAtItsTime() {
    run(node -> {
      Uuid id = node.topic("t", 1, Map.of());
      long before = millis(node);
      PartitionData response = only(node.fetch(Wire.fetch(id, at(0, 0)).setMaxWaitMs(700)));
      assertThat(millis(node) - before).isBetween(700L, 710L);
      assertThat(valuesOf(response)).isEmpty();
      assertThat(response.highWatermark()).isZero();
    });
  }

  @Test
  void aLongPollWaitsForAllTheBytesItWants() {
    run(node -> {
      Uuid id = node.topic("t", 2, Map.of());
      FakeCall poll =
          node.startFetch(
              Wire.fetch(id, at(0, 0), at(1, 0)).setMaxWaitMs(60_000).setMinBytes(1_000));
      FakeCall late =
          node.startFetch(
              Wire.fetch(id, at(0, 0), at(1, 0)).setMaxWaitMs(5_000).setMinBytes(100_000));
      node.append(id, 0, "x".repeat(400));
      node.append(id, 1, "y".repeat(300));
      node.world.threads().sleep(1_000_000_000);
      assertThat(poll.hasResponded()).isFalse();
      node.append(id, 0, "z".repeat(400));
      assertThat(partitions(poll.await(FetchResponseData.class)))
          .extracting(p -> valuesOf(p).size())
          .containsExactly(2, 1);
      assertThat(late.hasResponded()).isFalse();
      assertThat(partitions(late.await(FetchResponseData.class)))
          .extracting(p -> valuesOf(p).size())
          .containsExactly(2, 1);
    });
  }

  @Test
  void aFullResponseDoesNotWaitForBytesThatWouldNotFit() {
    run(node -> {
      Uuid id = node.topic("t", 1, Map.of());
      node.append(id, 0, "x".repeat(400));
      FetchRequestData request =
          Wire.fetch(id, at(0, 0).setPartitionMaxBytes(1_000))
              .setMaxWaitMs(60_000)
              .setMinBytes(1_000);
      FakeCall poll = node.startFetch(request);
      node.world.threads().sleep(1_000_000_000);
      assertThat(poll.hasResponded()).isFalse();
      node.append(id, 0, "y".repeat(400));
      node.append(id, 0, "z".repeat(400));
      long before = millis(node);
      assertThat(valuesOf(only(poll.await(FetchResponseData.class)))).hasSize(2);
      assertThat(valuesOf(only(node.fetch(request)))).hasSize(2);
      assertThat(millis(node) - before).isLessThan(100);
    });
  }

  @Test
  void aClientThatGoesAwayIsForgotten() {
    run(node -> {
      Uuid id = node.topic("t", 1, Map.of());
      FakeCall poll = node.startFetch(Wire.fetch(id, at(0, 0)).setMaxWaitMs(60_000));
      poll.disconnect();
      node.append(id, 0, "nobody listens");
      node.world.threads().sleep(100_000_000_000L);
      assertThat(poll.hasResponded()).isFalse();
    });
  }

  @Test
  void aNodeThatStopsRespondsToWaitingFetches() {
    run(node -> {
      Uuid id = node.topic("t", 1, Map.of());
      FakeCall poll = node.startFetch(Wire.fetch(id, at(0, 0)).setMaxWaitMs(60_000));
      long before = millis(node);
      poll.drain();
      assertThat(valuesOf(only(poll.await(FetchResponseData.class)))).isEmpty();
      assertThat(millis(node) - before).isLessThan(100);
    });
  }

  @Test
  void aTopicThatIsDeletedEndsTheWait() {
    run(node -> {
      Uuid id = node.topic("t", 1, Map.of());
      FakeCall poll = node.startFetch(Wire.fetch(id, at(0, 0)).setMaxWaitMs(60_000));
      long before = millis(node);
      node.apply(List.of(new MetadataRecord.TopicDeleted(id)));
      assertThat(error(only(poll.await(FetchResponseData.class)).errorCode()))
          .isEqualTo(Errors.UNKNOWN_TOPIC_ID);
      assertThat(millis(node) - before).isLessThan(1_000);
    });
  }

  @Test
  void aLeaderThatChangesEndsTheWait() {
    run(node -> {
      Uuid id = node.topic("t", 1, Map.of());
      FakeCall poll =
          node.startFetch(Wire.fetch(id, at(0, 0).setCurrentLeaderEpoch(0)).setMaxWaitMs(60_000));
      node.apply(
          List.of(
              new MetadataRecord.PartitionChanged(id, 0, DataNode.led(2, 1), Causes.UNRECORDED)));
      FetchResponseData response = poll.await(FetchResponseData.class);
      assertThat(error(only(response).errorCode())).isEqualTo(Errors.FENCED_LEADER_EPOCH);
      assertThat(only(response).currentLeader().leaderId()).isEqualTo(2);
      assertThat(only(response).currentLeader().leaderEpoch()).isEqualTo(1);
      assertThat(response.nodeEndpoints().find(2).host()).isEqualTo("two");
    });
  }

  @Test
  void epochsFence() {
    run(node -> {
      Uuid id = node.topic("t", 1, Map.of());
      node.append(id, 0, "a", "b");
      node.apply(
          List.of(
              new MetadataRecord.PartitionChanged(id, 0, DataNode.led(1, 4), Causes.UNRECORDED)));
      node.append(id, 0, "c");
      assertThat(refusal(node, Wire.fetch(id, at(0, 0).setCurrentLeaderEpoch(5))))
          .isEqualTo(Errors.UNKNOWN_LEADER_EPOCH);
      FetchResponseData fenced = node.fetch(Wire.fetch(id, at(0, 0).setCurrentLeaderEpoch(3)));
      assertThat(error(only(fenced).errorCode())).isEqualTo(Errors.FENCED_LEADER_EPOCH);
      assertThat(only(fenced).currentLeader().leaderEpoch()).isEqualTo(4);
      assertThat(refusal(node, Wire.fetch(id, at(0, 0).setCurrentLeaderEpoch(4))))
          .isEqualTo(Errors.NONE);
      // A reader that has a third record of epoch 0 has one that this log never had.
      PartitionData diverged =
          only(node.fetch(Wire.fetch(id, at(0, 3).setLastFetchedEpoch(0)).setMaxWaitMs(60_000)));
      assertThat(diverged.divergingEpoch().epoch()).isZero();
      assertThat(diverged.divergingEpoch().endOffset()).isEqualTo(2);
      assertThat(valuesOf(diverged)).isEmpty();
      PartitionData agreed = only(node.fetch(Wire.fetch(id, at(0, 2).setLastFetchedEpoch(0))));
      assertThat(agreed.divergingEpoch().epoch()).isEqualTo(-1);
      assertThat(valuesOf(agreed)).containsExactly("c");
    });
  }

  @Test
  void whatCannotBeRead() {
    run(node -> {
      Uuid id = node.topic("t", 1, Map.of());
      node.append(id, 0, "a");
      for (long offset : new long[] {2, -1, Long.MAX_VALUE, Long.MIN_VALUE}) {
        PartitionData response = only(node.fetch(Wire.fetch(id, at(0, offset))));
        assertThat(error(response.errorCode())).isEqualTo(Errors.OFFSET_OUT_OF_RANGE);
        assertThat(response.highWatermark()).isEqualTo(-1);
      }
      assertThat(refusal(node, Wire.fetch(id, at(5, 0))))
          .isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION);
      assertThat(refusal(node, Wire.fetch(new Uuid(3, 3), at(0, 0)).setMaxWaitMs(9_000)))
          .isEqualTo(Errors.UNKNOWN_TOPIC_ID);
      FetchRequestData follower = Wire.fetch(id, at(0, 0));
      follower.replicaState().setReplicaId(7);
      assertThat(refusal(node, follower)).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
      follower.topics().getFirst().partitions().getFirst().setCurrentLeaderEpoch(0);
      assertThat(refusal(node, follower)).isEqualTo(Errors.UNKNOWN_LEADER_EPOCH);
      assertThat(
              error(node.fetch(Wire.fetch(id, at(0, 0)).setIsolationLevel((byte) 2)).errorCode()))
          .isEqualTo(Errors.INVALID_REQUEST);
    });
  }

  /** As Sarama and kafka-go do, for which the field means nothing. */
  @Test
  void aConsumerThatSaysWhereItsLogBeginsWaitsAsLong() {
    run(node -> {
      Uuid id = node.topic("t", 1, Map.of());
      node.append(id, 0, "a");
      node.append(id, 0, "b");
      node.replicas.require(new TopicPartition("t", 0)).deleteRecords(1).join();
      for (int version : new int[] {5, 10, 11, 18}) {
        FetchRequestData request =
            Wire.fetch(id, at(0, 2).setLogStartOffset(0)).setMaxWaitMs(2_000);
        request.topics().getFirst().setTopic("t");
        FakeCall call = new FakeCall(version);
        long before = millis(node);
        node.handler(ApiKeys.FETCH).handle(request, call);
        assertThat(only(call.await(FetchResponseData.class)).logStartOffset()).isEqualTo(1);
        assertThat(millis(node) - before).as("version %s", version).isGreaterThan(1_990);
      }
    });
  }

  @Test
  void anUnknownTopicDoesNotHurryTheOthers() {
    run(node -> {
      Uuid id = node.topic("t", 1, Map.of());
      FetchRequestData request = Wire.fetch(id, at(0, 0)).setMaxWaitMs(500);
      request.setTopics(
          List.of(
              new FetchTopic().setTopicId(new Uuid(3, 3)).setPartitions(List.of(at(0, 0))),
              request.topics().getFirst()));
      long before = millis(node);
      assertThat(partitions(node.fetch(request)))
          .extracting(p -> error(p.errorCode()))
          .containsExactly(Errors.UNKNOWN_TOPIC_ID, Errors.NONE);
      assertThat(millis(node) - before).isGreaterThanOrEqualTo(500);
    });
  }
}
