package io.barnabas.replica.manager;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.log.LogDirectories;
import io.barnabas.log.LogDirectory;
import io.barnabas.log.batch.Origin;
import io.barnabas.log.settings.LogDirectoryOptions;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.recovery.IsrTrust;
import io.barnabas.replica.Acks;
import io.barnabas.replica.Replica;
import io.barnabas.replica.Samples;
import io.barnabas.replica.link.ReplicaLinks;
import io.barnabas.world.simulated.DelayRange;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A node with three data directories, of which the second has a hung disk. Replicas in the others
 * are opened, deleted and moved at once.
 */
class HungDirectoryTest {
  private static final List<Uuid> IDS = List.of(new Uuid(8, 1), new Uuid(8, 2), new Uuid(8, 3));
  private static final int FIRST = 0;
  private static final int HUNG = 1;
  private static final int THIRD = 2;

  private static final int HANGS_MICROS = 60_000_000;
  private static final long SOON_NANOS = 1_000_000_000;

  private final SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
  private ClusterImage image = ClusterImage.empty("c");

  private interface Body {
    void run(List<LogDirectory> directories, Replicas replicas) throws Exception;
  }

  private void run(Body body) {
    RunEnd end =
        world.run(() -> {
          try (LogDirectory first = open(FIRST);
              LogDirectory hung = open(HUNG);
              LogDirectory third = open(THIRD)) {
            Map<Uuid, LogDirectory> all = new LinkedHashMap<>();
            all.put(IDS.get(FIRST), first);
            all.put(IDS.get(HUNG), hung);
            all.put(IDS.get(THIRD), third);
            try (Replicas replicas =
                new Replicas(
                    world,
                    new LogDirectories(all, List.of()),
                    1,
                    _ -> Map.of(),
                    ReplicaLinks.none())) {
              body.run(List.of(first, hung, third), replicas);
            }
          }
        });
    assertThat(end).isEqualTo(RunEnd.FINISHED);
  }

  private static Path path(int directory) {
    return Path.of("/d" + directory);
  }

  private LogDirectory open(int directory) throws IOException {
    return LogDirectory.open(world, path(directory), LogDirectoryOptions.defaults());
  }

  private void hang() {
    world
        .disk()
        .hang(DelayRange.ofMicros(HANGS_MICROS, HANGS_MICROS), path -> path.startsWith(path(HUNG)));
  }

  /** Adds a topic with a partition in each of these directories. */
  private ClusterImage create(String name, Uuid id, int... directories) {
    image = image.apply(List.of(new MetadataRecord.TopicCreated(name, id)));
    for (int i = 0; i < directories.length; i++) {
      PartitionImage partition =
          new PartitionImage(
              List.of(1),
              List.of(IDS.get(directories[i])),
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
      image = image.apply(List.of(new MetadataRecord.PartitionAdded(id, i, partition)));
    }
    return image;
  }

  private ClusterImage delete(Uuid id) {
    image = image.apply(List.of(new MetadataRecord.TopicDeleted(id)));
    return image;
  }

  private void soon() {
    world.threads().sleep(SOON_NANOS);
  }

  private boolean has(int directory, String folder) {
    return world.disk().exists(path(directory).resolve(folder));
  }

  @Test
  void topicsComeAndGoInTheOtherDirectories() {
    run((directories, replicas) -> {
      Uuid old = new Uuid(1, 1);
      replicas.reconcile(create("old", old, FIRST, HUNG, THIRD)).join();
      hang();
      CompletableFuture<Void> created =
          replicas.reconcile(create("new", new Uuid(1, 2), HUNG, FIRST, THIRD));
      soon();
      assertThat(replicas.get(new TopicPartition("new", 0))).isEmpty();
      assertThat(replicas.require(new TopicPartition("new", 1)).isLeader()).isTrue();
      assertThat(replicas.require(new TopicPartition("new", 2)).isLeader()).isTrue();
      var _ = replicas.reconcile(delete(old));
      CompletableFuture<Void> last =
          replicas.reconcile(create("last", new Uuid(1, 3), FIRST, THIRD));
      soon();
      assertThat(has(FIRST, "old-0")).isFalse();
      assertThat(has(THIRD, "old-2")).isFalse();
      assertThat(replicas.require(new TopicPartition("last", 0)).isLeader()).isTrue();
      assertThat(List.of(created, last)).noneMatch(CompletableFuture::isDone);
      world.disk().heal();
      last.join();
      assertThat(has(HUNG, "old-1")).isFalse();
      assertThat(replicas.all()).hasSize(5);
    });
  }

  /** The old topic of that name stays on the hung disk until that responds. */
  @Test
  void aTopicThatIsCreatedAgainDoesNotWaitForTheOldOne() {
    run((directories, replicas) -> {
      TopicPartition name = new TopicPartition("t", 0);
      Uuid second = new Uuid(1, 2);
      replicas.reconcile(create("t", new Uuid(1, 1), HUNG)).join();
      Replica old = replicas.require(name);
      hang();
      var _ = replicas.reconcile(delete(new Uuid(1, 1)));
      CompletableFuture<Void> done = replicas.reconcile(create("t", second, FIRST));
      soon();
      Replica fresh = replicas.require(name);
      assertThat(fresh.id().topicId()).isEqualTo(second);
      assertThat(fresh.isLeader()).isTrue();
      assertThat(done).isNotDone();
      world.disk().heal();
      done.join();
      assertThat(old.isLeader()).isFalse();
      assertThat(replicas.require(name)).isSameAs(fresh);
      assertThat(has(HUNG, "t-0")).isFalse();
      assertThat(has(FIRST, "t-0")).isTrue();
    });
  }

  @Test
  void replicasMoveBetweenTheOtherDirectories() {
    run((directories, replicas) -> {
      replicas.reconcile(create("t", new Uuid(1, 1), FIRST, FIRST, HUNG)).join();
      replicas.all().forEach(HungDirectoryTest::append);
      LogDirectory third = directories.get(THIRD);
      hang();
      TopicPartition toHung = new TopicPartition("t", 0);
      TopicPartition healthy = new TopicPartition("t", 1);
      TopicPartition fromHung = new TopicPartition("t", 2);
      CompletableFuture<Map<TopicPartition, Errors>> stuck =
          replicas.move(Map.of(toHung, directories.get(HUNG), fromHung, third));
      assertThat(replicas.move(Map.of(healthy, third)).join())
          .containsExactly(Map.entry(healthy, Errors.NONE));
      soon();
      Replica moved = replicas.require(healthy);
      assertThat(moved.log().directory()).isSameAs(third);
      assertThat(moved.view().logEndOffset()).isEqualTo(1);
      append(moved);
      assertThat(replicas.require(toHung).isLeader()).isTrue();
      assertThat(stuck).isNotDone();
      world.disk().heal();
      assertThat(stuck.join())
          .containsOnlyKeys(toHung, fromHung)
          .doesNotContainValue(Errors.KAFKA_STORAGE_ERROR);
      while (!replicas.moves().isEmpty() || replicas.all().size() < 3) {
        soon();
      }
      assertThat(replicas.require(toHung).log().directory()).isSameAs(directories.get(HUNG));
      assertThat(replicas.require(fromHung).log().directory()).isSameAs(third);
      assertThat(replicas.all()).allMatch(each -> each.view().logEndOffset() >= 1);
    });
  }

  /** The move ends while the disk hangs, and by then the topic is gone. */
  @Test
  void aReplicaThatIsDeletedWhileItMovesIsInNoDirectory() {
    run((directories, replicas) -> {
      replicas.reconcile(create("t", new Uuid(1, 1), FIRST)).join();
      append(replicas.require(new TopicPartition("t", 0)));
      var _ = replicas.move(Map.of(new TopicPartition("t", 0), directories.get(HUNG)));
      while (!replicas.all().isEmpty()) {
        world.threads().sleep(SOON_NANOS / 100_000);
      }
      hang();
      CompletableFuture<Void> deleted = replicas.reconcile(delete(new Uuid(1, 1)));
      var _ = replicas.reconcile(create("u", new Uuid(1, 2), FIRST));
      soon();
      assertThat(replicas.require(new TopicPartition("u", 0)).isLeader()).isTrue();
      world.disk().heal();
      deleted.join();
      while (!replicas.moves().isEmpty()) {
        soon();
      }
      soon();
      assertThat(has(FIRST, "t-0")).isFalse();
      assertThat(has(HUNG, "t-0")).isFalse();
      assertThat(replicas.all()).hasSize(1);
    });
  }

  @Test
  void aReplicaThatIsDeletedBeforeItsCopyIsOpenLeavesNoCopy() {
    run((directories, replicas) -> {
      replicas.reconcile(create("t", new Uuid(1, 1), FIRST)).join();
      hang();
      var begun = replicas.move(Map.of(new TopicPartition("t", 0), directories.get(HUNG)));
      soon();
      CompletableFuture<Void> deleted = replicas.reconcile(delete(new Uuid(1, 1)));
      soon();
      world.disk().heal();
      CompletableFuture.allOf(begun, deleted).join();
      soon();
      assertThat(replicas.moves()).isEmpty();
      assertThat(world.disk().list(path(HUNG))).noneMatch(it -> it.toString().startsWith("t-0"));
    });
  }

  @ParameterizedTest
  @ValueSource(ints = {FIRST, THIRD})
  void aLaterOrderReplacesAMoveWhoseCopyIsNotOpenYet(int last) {
    run((directories, replicas) -> {
      TopicPartition name = new TopicPartition("t", 0);
      replicas.reconcile(create("t", new Uuid(1, 1), FIRST)).join();
      append(replicas.require(name));
      hang();
      var begun = replicas.move(Map.of(name, directories.get(HUNG)));
      soon();
      assertThat(replicas.move(Map.of(name, directories.get(last))).join())
          .containsExactly(Map.entry(name, Errors.NONE));
      soon();
      world.disk().heal();
      begun.join();
      soon();
      assertThat(replicas.require(name).log().directory()).isSameAs(directories.get(last));
      assertThat(replicas.moves()).isEmpty();
      assertThat(world.disk().list(path(HUNG))).noneMatch(it -> it.toString().startsWith("t-0"));
    });
  }

  private static void append(Replica replica) {
    replica.append(Samples.batch("v"), Origin.CLIENT, Acks.ALL);
  }
}
