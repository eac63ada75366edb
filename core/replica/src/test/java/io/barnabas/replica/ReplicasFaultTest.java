package io.barnabas.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.log.LogDirectories;
import io.barnabas.log.LogDirectory;
import io.barnabas.log.batch.Origin;
import io.barnabas.log.settings.LogDirectoryOptions;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.replica.isr.Role;
import io.barnabas.replica.link.ReplicaLinks;
import io.barnabas.replica.manager.Replicas;
import io.barnabas.world.simulated.DelayRange;
import io.barnabas.world.simulated.DiskOperation;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.errors.NotEnoughReplicasAfterAppendException;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;
import org.apache.kafka.common.errors.OffsetNotAvailableException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.junit.jupiter.api.Test;

/** Failing disks, invalid settings and stops at the wrong time, with the reports about them. */
class ReplicasFaultTest {
  private static final Path DIRECTORY = Path.of("/data");
  private static final Uuid FIRST = new Uuid(1, 1);
  private static final Uuid SECOND = new Uuid(2, 2);
  private static final TopicPartition T0 = new TopicPartition("t", 0);

  /** An fsync takes seconds. */
  private final SimulatedWorld world =
      new SimulatedWorld(
          1,
          SimulationOptions.defaults()
              .withDiskDelays(
                  DelayRange.ofMicros(0, 10), DelayRange.ofMicros(1_000_000, 2_000_000)));

  private interface Body {
    void run(LogDirectory directory, Replicas replicas) throws Exception;
  }

  private void run(SimulatedWorld.Body body) {
    assertThat(world.run(body)).isEqualTo(RunEnd.FINISHED);
  }

  private void withReplicas(Body body) throws Exception {
    try (LogDirectory directory =
            LogDirectory.open(world, DIRECTORY, LogDirectoryOptions.defaults());
        Replicas replicas =
            new Replicas(
                world, LogDirectories.of(directory), 1, _ -> Map.of(), ReplicaLinks.none())) {
      body.run(directory, replicas);
    }
  }

  private static ClusterImage topic(Uuid id, int partitions) {
    return Samples.topic(ClusterImage.empty("c"), "t", id, partitions);
  }

  private static AppendTicket append(Replica replica, Acks acks) {
    return replica.append(Samples.batch("v"), Origin.CLIENT, acks);
  }

  private void sleepSeconds(long seconds) {
    world.threads().sleep(TimeUnit.SECONDS.toNanos(seconds));
  }

  private List<String> names() throws IOException {
    return world.disk().list(DIRECTORY).stream().map(Path::toString).toList();
  }

  @Test
  void whatACrashLeftIsNotServedIfItCannotBeFsynced() {
    run(() -> {
      withReplicas((directory, replicas) -> {
        replicas.reconcile(topic(FIRST, 1)).join();
        append(replicas.require(T0), Acks.NONE);
        world.disk().failAlways(DiskOperation.FSYNC, path -> true);
        sleepSeconds(10);
      });
      world.disk().heal();
      world.disk().failAlways(DiskOperation.FSYNC, path -> path.toString().endsWith("0.log"));
      withReplicas((directory, replicas) -> {
        replicas.reconcile(topic(FIRST, 1)).join();
        assertThat(directory.failure()).isPresent();
        assertThat(replicas.all()).isEmpty();
        assertThat(replicas.offline()).containsOnlyKeys(T0);
        assertThatThrownBy(() -> replicas.require(T0)).isInstanceOf(KafkaStorageException.class);
      });
    });
  }

  /** All replicas would seem to be strays, and would be set aside. */
  @Test
  void aDirectoryThatFailsBeforeItIsKnownWhatIsToBeHereTakesNothingWithIt() {
    run(() -> {
      withReplicas((directory, replicas) -> replicas.reconcile(topic(FIRST, 1)).join());
      Path other = Path.of("/other");
      try (LogDirectory good = LogDirectory.open(world, DIRECTORY, LogDirectoryOptions.defaults());
          LogDirectory bad = LogDirectory.open(world, other, LogDirectoryOptions.defaults())) {
        world.disk().failAlways(DiskOperation.FSYNC, path -> path.startsWith(other));
        assertThatThrownBy(() -> bad.recordBrokerEpoch(1))
            .isInstanceOf(KafkaStorageException.class);
        LogDirectories both = new LogDirectories(Map.of(FIRST, good, SECOND, bad), List.of());
        try (Replicas replicas = new Replicas(world, both, 1, _ -> Map.of(), ReplicaLinks.none())) {
          sleepSeconds(10);
          assertThat(names()).contains("t-0");
          replicas.reconcile(topic(FIRST, 1)).join();
          assertThat(replicas.get(T0)).isPresent();
        }
      }
    });
  }

  @Test
  void settingsThatCannotBeUsedConcernTheirTopicOnly() {
    run(() ->
        withReplicas((directory, replicas) -> {
          ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, "t");
          MetadataRecord bad =
              new MetadataRecord.ConfigChanged(resource, "segment.bytes", Optional.of("much"));
          MetadataRecord good =
              new MetadataRecord.ConfigChanged(resource, "segment.bytes", Optional.empty());
          ClusterImage image = topic(FIRST, 1);
          for (int i = 0; i < 20; i++) {
            image = Samples.topic(image, "u" + i, new Uuid(3, i), 1);
          }
          ClusterImage withBad = image.apply(List.of(bad));
          replicas.reconcile(withBad).join();
          assertThat(replicas.offline()).containsOnlyKeys(T0);
          List<Replica> before = replicas.all();
          assertThat(before).hasSize(20);
          replicas.reconcile(withBad.apply(List.of(good))).join();
          assertThat(replicas.offline()).isEmpty();
          assertThat(replicas.all()).hasSize(21).containsAll(before);
        }));
  }

  @Test
  void deletedTopicThatIsOfflineMakesSpaceForItsName() {
    run(() -> {
      withReplicas((directory, replicas) -> {
        replicas.reconcile(topic(FIRST, 1)).join();
        append(replicas.require(T0), Acks.NONE);
      });
      world.disk().corrupt(DIRECTORY.resolve("t-0/00000000000000000000.log"), 16, 1);
      withReplicas((directory, replicas) -> {
        replicas.reconcile(topic(FIRST, 1)).join();
        assertThat(replicas.offline()).containsOnlyKeys(T0);
        replicas.reconcile(ClusterImage.empty("c")).join();
        assertThat(replicas.offline()).isEmpty();
        replicas.reconcile(topic(SECOND, 1)).join();
        assertThat(replicas.require(SECOND, 0).isLeader()).isTrue();
      });
    });
  }

  @Test
  void strayThatStaysDoesNotKeepTheOthers() {
    run(() -> {
      withReplicas((directory, replicas) -> replicas.reconcile(topic(FIRST, 5)).join());
      world.disk().failNext(DiskOperation.RENAME, path -> path.toString().contains("/t-"));
      withReplicas((directory, replicas) -> replicas.reconcile(ClusterImage.empty("c")).join());
      assertThat(names()).filteredOn(name -> name.endsWith("-stray")).hasSize(4);
    });
  }

  @Test
  void stopDoesNotWaitForAllPartitionsToOpen() {
    run(() -> {
      List<CompletableFuture<Void>> wanted = new ArrayList<>();
      withReplicas((directory, replicas) -> {
        ClusterImage image = topic(FIRST, 200);
        wanted.add(replicas.reconcile(image));
        sleepSeconds(10);
        wanted.add(replicas.reconcile(Samples.topic(image, "u", SECOND, 200)));
        wanted.add(replicas.reconcile(ClusterImage.empty("c")));
        replicas.close();
        assertThat(directory.storedPartitions()).hasSizeBetween(1, 50);
      });
      assertThat(wanted)
          .allSatisfy(done ->
              assertThatThrownBy(done::join)
                  .isInstanceOf(CompletionException.class)
                  .hasCauseInstanceOf(KafkaStorageException.class));
    });
  }

  @Test
  void whoWaitsForAnAcknowledgementIsRefusedWhenTheLeadershipEnds() {
    run(() ->
        withReplicas((directory, replicas) -> {
          ClusterImage image = topic(FIRST, 1);
          replicas.reconcile(image).join();
          Replica replica = replicas.require(T0);
          List<Errors> told = new ArrayList<>();
          append(replica, Acks.ALL).whenAcknowledged(told::add);
          append(replica, Acks.LEADER).whenAcknowledged(told::add);
          TopicConfig config = TopicConfig.of("t", Map.of(), Map.of());
          replica.update(Role.of(Samples.led(2, 1), 1, true), config);
          assertThat(told)
              .containsExactly(Errors.NOT_LEADER_OR_FOLLOWER, Errors.NOT_LEADER_OR_FOLLOWER);
          replica.update(Role.of(Samples.led(1, 2), 1, true), config);
          sleepSeconds(10);
          assertThat(told)
              .containsExactly(Errors.NOT_LEADER_OR_FOLLOWER, Errors.NOT_LEADER_OR_FOLLOWER);
        }));
  }

  @Test
  void internalTopicsAreFsyncedWhateverTheDefaultIs() {
    run(() -> {
      try (LogDirectory directory =
              LogDirectory.open(world, DIRECTORY, LogDirectoryOptions.defaults());
          Replicas replicas =
              new Replicas(
                  world,
                  LogDirectories.of(directory),
                  1,
                  _ -> Map.of("flush.messages", "1000"),
                  ReplicaLinks.none())) {
        ClusterImage image = Samples.topic(topic(FIRST, 1), "__consumer_offsets", SECOND, 1);
        replicas.reconcile(image).join();
        TopicPartition offsets = new TopicPartition("__consumer_offsets", 0);
        List<Errors> told = new ArrayList<>();
        append(replicas.require(offsets), Acks.ALL).whenAcknowledged(told::add);
        assertThat(told).isEmpty();
        append(replicas.require(T0), Acks.ALL).whenAcknowledged(told::add);
        assertThat(told).containsExactly(Errors.NONE);
        assertThat(directory.deferredFsyncTopics()).contains(Set.of(FIRST));
      }
    });
  }

  @Test
  void whatWasReadableIsSoAfterAStartWithTooFewInSync() {
    run(() -> {
      withReplicas((directory, replicas) -> {
        replicas.reconcile(topic(FIRST, 1)).join();
        append(replicas.require(T0), Acks.ALL);
        sleepSeconds(10);
        assertThat(replicas.require(T0).highWatermark()).isEqualTo(1);
      });
      PartitionImage alone = new PartitionImage(List.of(1, 2), List.of(1), 1, 1, 1);
      ClusterImage image =
          ClusterImage.empty("c")
              .apply(
                  List.of(
                      new MetadataRecord.TopicCreated("t", FIRST),
                      new MetadataRecord.PartitionAdded(FIRST, 0, alone),
                      new MetadataRecord.ConfigChanged(
                          new ConfigResource(ConfigResource.Type.TOPIC, "t"),
                          "min.insync.replicas",
                          Optional.of("2"))));
      withReplicas((directory, replicas) -> {
        replicas.reconcile(image).join();
        Replica replica = replicas.require(T0);
        assertThat(replica.highWatermark()).isEqualTo(1);
        assertThat(replica.listOffset(-1, ReadLimit.HIGH_WATERMARK, OptionalInt.empty()).offset())
            .isEqualTo(1);
      });
    });
  }

  @Test
  void whoWaitsGoesOnWaitingWhenTheSameNodeLeadsOn() {
    run(() ->
        withReplicas((directory, replicas) -> {
          replicas.reconcile(topic(FIRST, 1)).join();
          Replica replica = replicas.require(T0);
          TopicConfig config = TopicConfig.of("t", Map.of(), Map.of());
          List<Errors> told = new ArrayList<>();
          AppendTicket before = append(replica, Acks.ALL);
          before.whenAcknowledged(told::add);
          replica.update(Role.of(Samples.led(1, 1), 1, true), config);
          before.whenAcknowledged(told::add);
          assertThat(told).isEmpty();
          // Another node may have led in between.
          replica.update(Role.of(Samples.led(1, 3), 1, true), config);
          assertThat(told)
              .containsExactly(Errors.NOT_LEADER_OR_FOLLOWER, Errors.NOT_LEADER_OR_FOLLOWER);
          append(replica, Acks.ALL).whenAcknowledged(told::add);
          replica.update(Role.of(Samples.led(1, 4), 1, true), config);
          sleepSeconds(10);
          assertThat(told).hasSize(3).last().isEqualTo(Errors.NONE);
          before.whenAcknowledged(told::add);
          assertThat(told).last().isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
        }));
  }

  @Test
  void aTimeThatIsAboveAnUnsettledHighWatermarkIsNotTakenForNone() {
    run(() ->
        withReplicas((directory, replicas) -> {
          replicas.reconcile(topic(FIRST, 1)).join();
          Replica replica = replicas.require(T0);
          TopicConfig two = TopicConfig.of("t", Map.of(), Map.of("min.insync.replicas", "2"));
          for (int epoch = 1; epoch <= 2; epoch++) {
            PartitionImage alone = new PartitionImage(List.of(1, 2), List.of(1), 1, epoch, epoch);
            replica.update(Role.of(alone, 1, true), two);
            append(replica, Acks.LEADER);
          }
          for (long time : List.of(1_000L, ListOffsetsRequest.MAX_TIMESTAMP)) {
            assertThatThrownBy(
                    () -> replica.listOffset(time, ReadLimit.HIGH_WATERMARK, OptionalInt.empty()))
                .isInstanceOf(OffsetNotAvailableException.class);
          }
          assertThat(
                  replica.listOffset(2_000, ReadLimit.HIGH_WATERMARK, OptionalInt.empty()).offset())
              .isEqualTo(-1);
        }));
  }

  /** A request may have found it the leader a moment before. */
  @Test
  void aReplicaThatNoLongerLeadsTellsNoOffsets() {
    run(() ->
        withReplicas((directory, replicas) -> {
          replicas.reconcile(topic(FIRST, 1)).join();
          Replica replica = replicas.require(T0);
          assertThat(replica.replication().hasHighWatermarkReachedEpochStart()).isTrue();
          Role.Leader before = (Role.Leader) replica.replication().role();
          PartitionImage led = new PartitionImage(List.of(1, 2), List.of(1, 2), 2, 1, 1);
          replica.update(Role.of(led, 1, true), TopicConfig.of("t", Map.of(), Map.of()));
          assertThat(replica.replication().hasHighWatermarkReachedEpochStart()).isFalse();
          ReplicaReads reads =
              new ReplicaReads(replica.log(), replica.replication(), replica.tiering());
          assertThatThrownBy(() -> reads.endOffsetForEpoch(before, 0))
              .isInstanceOf(NotLeaderOrFollowerException.class);
          assertThatThrownBy(() ->
                  reads.listOffset(
                      before, ListOffsetsRequest.EARLIEST_TIMESTAMP, ReadLimit.HIGH_WATERMARK))
              .isInstanceOf(NotLeaderOrFollowerException.class);
          FetchSpec beyond =
              new FetchSpec(
                  5, 1, true, OptionalInt.empty(), OptionalInt.of(0), ReadLimit.LOG_END, true, -1);
          assertThatThrownBy(() -> reads.readLocal(before, beyond))
              .isInstanceOf(NotLeaderOrFollowerException.class);
        }));
  }

  @Test
  void oneThatFailsWhenToldDoesNotKeepTheOthersWaiting() {
    run(() ->
        withReplicas((directory, replicas) -> {
          replicas.reconcile(topic(FIRST, 1)).join();
          Replica replica = replicas.require(T0);
          List<Object> told = new ArrayList<>();
          for (Acks acks : List.of(Acks.ALL, Acks.LEADER)) {
            append(replica, acks)
                .whenAcknowledged(error -> {
                  throw new IllegalStateException("fails when told");
                });
            append(replica, acks).whenAcknowledged(told::add);
          }
          replica.onHighWatermark(() -> {
            throw new IllegalStateException("fails when told");
          });
          replica.onHighWatermark(() -> told.add("moved"));
          sleepSeconds(10);
          assertThat(told).contains("moved").filteredOn(Errors.NONE::equals).hasSize(2);
        }));
  }

  @Test
  void recordsOfManyPartitionsAreDeletedWithOneCheckpoint() {
    run(() ->
        withReplicas((directory, replicas) -> {
          replicas.reconcile(topic(FIRST, 30)).join();
          replicas.all().forEach(replica -> append(replica, Acks.NONE));
          // Only a few logs are fsynced at the same time. The count begins when all are.
          sleepSeconds(120);
          long before = world.disk().operations();
          deleteAll(replicas);
          long first = world.disk().operations() - before;
          assertThat(first).isBetween(1L, 30L);
          deleteAll(replicas);
          assertThat(world.disk().operations() - before).isEqualTo(first);
        }));
  }

  /**
   * Clients that repeat their request would fill the memory with callbacks that wait for a dead
   * replica.
   */
  @Test
  void nobodyWaitsForADeletionWhileTooFewAreInSync() {
    run(() ->
        withReplicas((directory, replicas) -> {
          replicas.reconcile(topic(FIRST, 1)).join();
          Replica replica = replicas.require(T0);
          append(replica, Acks.ALL);
          sleepSeconds(10);
          TopicConfig two = TopicConfig.of("t", Map.of(), Map.of("min.insync.replicas", "2"));
          List<Integer> both = List.of(1, 2);
          replica.update(Role.of(new PartitionImage(both, both, 1, 1, 1), 1, true), two);
          CompletableFuture<Long> before = replica.deleteRecords(1);
          sleepSeconds(10);
          assertThat(before).isNotDone();
          PartitionImage alone = new PartitionImage(both, List.of(1), 1, 1, 2);
          replica.update(Role.of(alone, 1, true), two);
          CompletableFuture<Long> after = replica.deleteRecords(1);
          sleepSeconds(10);
          for (CompletableFuture<Long> each : List.of(before, after)) {
            assertThat(each).isCompletedExceptionally();
            assertThatThrownBy(each::join)
                .hasCauseInstanceOf(NotEnoughReplicasAfterAppendException.class);
          }
        }));
  }

  private static void deleteAll(Replicas replicas) {
    List<CompletableFuture<Long>> starts =
        replicas.all().stream().map(replica -> replica.deleteRecords(-1)).toList();
    assertThat(starts).allSatisfy(start -> assertThat(start.join()).isEqualTo(1));
  }
}
