package io.barnabas.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.log.LogDirectories;
import io.barnabas.log.LogDirectory;
import io.barnabas.log.settings.LogDirectoryOptions;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.replica.link.ReplicaLinks;
import io.barnabas.replica.manager.Replicas;
import io.barnabas.world.simulated.DiskOperation;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.junit.jupiter.api.Test;

/** What is left of a topic that was deleted while the node was away must not harm a successor. */
class StraySearchTest {
  private static final Uuid DELETED = new Uuid(1, 1);
  private static final Uuid RECREATED = new Uuid(2, 2);

  private final SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());

  private interface Body {
    void run(LogDirectory directory, Replicas replicas) throws Exception;
  }

  private void start(Body body) throws Exception {
    try (LogDirectory directory =
            LogDirectory.open(world, Path.of("/data"), LogDirectoryOptions.defaults());
        Replicas replicas =
            new Replicas(
                world, LogDirectories.of(directory), 1, _ -> Map.of(), ReplicaLinks.none())) {
      body.run(directory, replicas);
    }
  }

  private void afterTheDeletion(Body... starts) {
    RunEnd end =
        world.run(() -> {
          start((_, replicas) -> replicas.reconcile(topic(DELETED)).join());
          for (Body body : starts) {
            start(body);
          }
        });
    assertThat(end).isEqualTo(RunEnd.FINISHED);
  }

  private static ClusterImage topic(Uuid id) {
    return Samples.topic(ClusterImage.empty("c"), "t", id, 1);
  }

  @Test
  void theCheckpointOfAStrayDoesNotCountForItsSuccessor() {
    afterTheDeletion(
        (_, replicas) -> replicas.reconcile(ClusterImage.empty("c")).join(),
        (_, replicas) -> {
          replicas.reconcile(topic(RECREATED)).join();
          assertThat(replicas.offline()).isEmpty();
        });
  }

  @Test
  void aReadErrorFailsTheDirectory() {
    afterTheDeletion((directory, replicas) -> {
      world.disk().failNext(DiskOperation.READ, path -> path.endsWith("partition.metadata"));
      replicas.reconcile(ClusterImage.empty("c")).join();
      assertThat(directory.failure()).isPresent();
    });
  }

  @Test
  void aStopDoesNotWaitForFiles() {
    afterTheDeletion((_, replicas) -> {
      world.disk().limitOpenFiles(0);
      var applied = replicas.reconcile(topic(RECREATED));
      world.threads().sleep(TimeUnit.SECONDS.toNanos(1));
      replicas.close();
      world.disk().limitOpenFiles(Integer.MAX_VALUE);
      assertThatThrownBy(applied::join).hasCauseInstanceOf(KafkaStorageException.class);
    });
  }

  @Test
  void theSearchIsRepeatedWhenFilesCanBeOpenedAgain() {
    afterTheDeletion((directory, replicas) -> {
      world.disk().limitOpenFiles(0);
      var applied = replicas.reconcile(topic(RECREATED));
      world.threads().sleep(TimeUnit.SECONDS.toNanos(20));
      world.disk().limitOpenFiles(Integer.MAX_VALUE);
      applied.join();
      assertThat(directory.failure()).isEmpty();
      assertThat(replicas.require(RECREATED, 0).isLeader()).isTrue();
    });
  }
}
