package io.barnabas.replica.manager;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.log.LogDirectories;
import io.barnabas.log.LogDirectory;
import io.barnabas.log.settings.LogDirectoryOptions;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.recovery.IsrTrust;
import io.barnabas.replica.TopicConfig;
import io.barnabas.replica.link.ReplicaLinks;
import io.barnabas.world.simulated.DiskOperation;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** At a start, a replica is in another data directory than the cluster metadata says. */
class FoundReplicaTest {
  private static final Uuid TOPIC = new Uuid(1, 1);
  private static final Uuid FIRST = new Uuid(2, 1);
  private static final Uuid SECOND = new Uuid(2, 2);
  private static final TopicPartition PARTITION = new TopicPartition("t", 0);

  private final SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());

  private static ClusterImage in(Uuid directory) {
    PartitionImage state =
        new PartitionImage(
            List.of(1),
            List.of(directory),
            List.of(1),
            List.of(),
            List.of(),
            List.of(),
            List.of(),
            1,
            0,
            0,
            List.of(),
            IsrTrust.FULL);
    return ClusterImage.empty("c")
        .apply(
            List.of(
                new MetadataRecord.TopicCreated("t", TOPIC),
                new MetadataRecord.PartitionAdded(TOPIC, 0, state)));
  }

  private interface Body {
    void run(LogDirectory first, Replicas replicas) throws Exception;
  }

  private void withReplicas(Body body) throws Exception {
    try (LogDirectory first =
            LogDirectory.open(world, Path.of("/a"), LogDirectoryOptions.defaults());
        LogDirectory second =
            LogDirectory.open(world, Path.of("/b"), LogDirectoryOptions.defaults())) {
      Map<Uuid, LogDirectory> both = new LinkedHashMap<>();
      both.put(FIRST, first);
      both.put(SECOND, second);
      try (Replicas replicas =
          new Replicas(
              world, new LogDirectories(both, List.of()), 1, _ -> Map.of(), ReplicaLinks.none())) {
        body.run(first, replicas);
      }
    }
  }

  /**
   * The first directory was missing for a while. The second has the records that the broker wrote
   * meanwhile.
   */
  @ParameterizedTest
  @MethodSource("unknownPlaces")
  void ofTwoItKeepsTheOneThatTheBrokerHadLast(Uuid known) {
    MetadataRecord.BrokerImage broker =
        new MetadataRecord.BrokerImage(
            1,
            7,
            new Uuid(3, 3),
            Optional.empty(),
            List.of(),
            List.of(SECOND),
            List.of(),
            false,
            false);
    RunEnd end =
        world.run(() -> {
          for (String path : List.of("/a", "/b")) {
            try (LogDirectory each =
                LogDirectory.open(world, Path.of(path), LogDirectoryOptions.defaults())) {
              each.openOrCreate(
                  new TopicIdPartition(TOPIC, PARTITION),
                  TopicConfig.of("t", Map.of(), Map.of()).log());
            }
          }
          ClusterImage image =
              in(known).apply(List.of(new MetadataRecord.BrokerRegistered(broker)));
          withReplicas((first, replicas) -> replicas.reconcile(image).join());
          assertThat(world.disk().exists(Path.of("/a/t-0"))).isFalse();
          assertThat(world.disk().exists(Path.of("/b/t-0"))).isTrue();
        });
    assertThat(end).isEqualTo(RunEnd.FINISHED);
  }

  /** The metadata's values for a replica that was found damaged or whose directory is gone. */
  static List<Uuid> unknownPlaces() {
    return List.of(PartitionImage.UNASSIGNED, new Uuid(2, 3));
  }

  /**
   * Otherwise the partition would have no leader, because replicas in a failed directory count as
   * lost.
   */
  @Test
  void theClusterHearsWhereItIsBeforeItHearsThatTheOtherDirectoryHasFailed() {
    RunEnd end =
        world.run(() -> {
          withReplicas((first, replicas) -> replicas.reconcile(in(SECOND)).join());
          withReplicas((first, replicas) -> {
            replicas.reconcile(in(FIRST)).join();
            assertThat(replicas.require(PARTITION).log().directory()).isNotEqualTo(first);
            world.disk().failAlways(DiskOperation.FSYNC, path -> path.startsWith("/a"));
            assertThatThrownBy(() -> first.recordBrokerEpoch(1))
                .isInstanceOf(KafkaStorageException.class);
            assertThat(replicas.failedDirectories(in(FIRST))).isEmpty();
            assertThat(replicas.failedDirectories(in(SECOND))).containsExactly(FIRST);
          });
        });
    assertThat(end).isEqualTo(RunEnd.FINISHED);
  }
}
