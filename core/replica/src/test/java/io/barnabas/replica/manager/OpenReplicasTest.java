package io.barnabas.replica.manager;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.log.LogDirectories;
import io.barnabas.log.LogDirectory;
import io.barnabas.log.settings.LogDirectoryOptions;
import io.barnabas.metadata.Causes;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.replica.Replica;
import io.barnabas.replica.Samples;
import io.barnabas.replica.link.ReplicaLinks;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

/** The threads that apply images, while one partition blocks them or has a defect. */
class OpenReplicasTest {
  private static final Path DIRECTORY = Path.of("/data");
  private static final Uuid FIRST = new Uuid(1, 1);
  private static final Uuid SECOND = new Uuid(2, 2);
  private static final TopicPartition T0 = new TopicPartition("t", 0);

  private final SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());

  private void run(SimulatedWorld.Body body) {
    assertThat(world.run(body)).isEqualTo(RunEnd.FINISHED);
  }

  private static ClusterImage topic(int partitions) {
    return Samples.topic(ClusterImage.empty("c"), "t", FIRST, partitions);
  }

  private void sleepSeconds(long seconds) {
    world.threads().sleep(TimeUnit.SECONDS.toNanos(seconds));
  }

  /**
   * Previously the node opened no partition and took no new role until the next change of metadata.
   */
  @Test
  void whatEndsWithADefectIsTriedAgain() {
    run(() -> {
      Set<Thread> failed = new HashSet<>();
      Function<ClusterImage, Map<String, String>> defaults =
          image -> {
            // Fails once on the thread that opens replicas, and once on the one that changes
            // their roles.
            if (image.topics().containsKey(SECOND) && failed.add(Thread.currentThread())) {
              throw new IllegalStateException("a defect");
            }
            return Map.of();
          };
      try (LogDirectory directory =
              LogDirectory.open(world, DIRECTORY, LogDirectoryOptions.defaults());
          Replicas replicas =
              new Replicas(world, LogDirectories.of(directory), 1, defaults, ReplicaLinks.none())) {
        ClusterImage first = topic(1);
        replicas.reconcile(first).join();
        ClusterImage both =
            Samples.topic(first, "u", SECOND, 1)
                .apply(
                    List.of(
                        new MetadataRecord.PartitionChanged(
                            FIRST, 0, Samples.led(1, 5), Causes.UNRECORDED)));
        assertThatThrownBy(replicas.reconcile(both)::join).hasMessageContaining("a defect");
        sleepSeconds(20);
        assertThat(failed).hasSize(2);
        assertThat(replicas.require(T0).leaderEpoch()).isEqualTo(5);
        assertThat(replicas.require(new TopicPartition("u", 0)).leaderEpoch()).isZero();
      }
    });
  }

  /** A log that a hung disk blocks delays the replicas of its own directory, and no others. */
  @Test
  void whoWaitsForOneDirectoryDoesNotKeepNewRolesFromTheOthers() {
    run(() -> {
      Path other = Path.of("/other");
      Map<Uuid, LogDirectory> both = new LinkedHashMap<>();
      try (LogDirectory one = LogDirectory.open(world, DIRECTORY, LogDirectoryOptions.defaults());
          LogDirectory two = LogDirectory.open(world, other, LogDirectoryOptions.defaults())) {
        both.put(new Uuid(8, 8), one);
        both.put(new Uuid(9, 9), two);
        LogDirectories directories = new LogDirectories(both, List.of());
        try (Replicas replicas =
            new Replicas(world, directories, 1, _ -> Map.of(), ReplicaLinks.none())) {
          replicas.reconcile(topic(2)).join();
          Replica held = replicas.require(T0);
          Replica free = replicas.require(new TopicPartition("t", 1));
          assertThat(free.log().directory()).isNotEqualTo(held.log().directory());
          CompletableFuture<Void> diskResponds = new CompletableFuture<>();
          held.onHighWatermark(diskResponds::join);
          CompletableFuture<Void> told =
              replicas.reconcile(
                  topic(2)
                      .apply(
                          List.of(
                              new MetadataRecord.PartitionChanged(
                                  FIRST, 0, Samples.led(1, 7), Causes.UNRECORDED),
                              new MetadataRecord.PartitionChanged(
                                  FIRST, 1, Samples.led(1, 7), Causes.UNRECORDED))));
          sleepSeconds(5);
          assertThat(free.leaderEpoch()).isEqualTo(7);
          assertThat(told).isNotDone();
          diskResponds.complete(null);
          told.join();
        }
      }
    });
  }
}
