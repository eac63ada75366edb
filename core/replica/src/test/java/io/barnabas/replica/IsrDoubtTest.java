package io.barnabas.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.log.LogDirectories;
import io.barnabas.log.LogDirectory;
import io.barnabas.log.batch.Origin;
import io.barnabas.log.settings.LogDirectoryOptions;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.recovery.IsrTrust;
import io.barnabas.replica.link.IsrProposals.IsrProposal;
import io.barnabas.replica.link.IsrProposals.IsrResponse;
import io.barnabas.replica.link.RecoveryLinks;
import io.barnabas.replica.link.ReplicaLinks;
import io.barnabas.replica.manager.Replicas;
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
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/**
 * A leader that does not know the in-sync replicas, because the outcome of a proposal is unknown.
 * Node 1 leads, node 2 is in sync, and node 3 has all records but is not in sync yet.
 */
class IsrDoubtTest {
  private static final Uuid TOPIC = new Uuid(1, 1);
  private static final TopicPartition T0 = new TopicPartition("t", 0);
  private static final long MILLISECOND_NANOS = 1_000_000;
  private static final Path FIRST = Path.of("/a");
  private static final Path SECOND = Path.of("/b");

  private final SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
  private final List<IsrProposal> proposals = new ArrayList<>();

  /** The number of proposals that a test has waited for. */
  private int seen;

  private CompletableFuture<List<IsrResponse>> response = new CompletableFuture<>();

  private interface Body {
    void run(Replicas replicas, Map<Path, LogDirectory> directories) throws Exception;
  }

  private void run(Body body) {
    RunEnd end =
        world.run(() -> {
          ReplicaLinks none = ReplicaLinks.none();
          ReplicaLinks links =
              new ReplicaLinks(
                  Optional.empty(),
                  none.leaders(),
                  this::propose,
                  RecoveryLinks.none(),
                  none.lagTimeMaxMs(),
                  none.fetchWaitMaxMs(),
                  none.throttles());
          try (LogDirectory first = open(FIRST);
              LogDirectory second = open(SECOND)) {
            LogDirectories both =
                new LogDirectories(
                    Map.of(new Uuid(5, 1), first, new Uuid(5, 2), second), List.of());
            try (Replicas replicas = new Replicas(world, both, 1, image -> Map.of(), links)) {
              replicas.reconcile(image(List.of(1, 2), 0)).join();
              body.run(replicas, Map.of(FIRST, first, SECOND, second));
            }
          }
        });
    assertThat(end).isEqualTo(RunEnd.FINISHED);
  }

  private LogDirectory open(Path path) throws IOException {
    return LogDirectory.open(world, path, LogDirectoryOptions.defaults());
  }

  private CompletableFuture<List<IsrResponse>> propose(long epoch, List<IsrProposal> batch) {
    proposals.addAll(batch);
    response = new CompletableFuture<>();
    return response;
  }

  private static ClusterImage image(List<Integer> isr, int partitionEpoch) {
    List<MetadataRecord> records = new ArrayList<>();
    for (int id = 1; id <= 3; id++) {
      records.add(
          new MetadataRecord.BrokerRegistered(
              new MetadataRecord.BrokerImage(
                  id, id, new Uuid(9, id), Optional.empty(), List.of())));
    }
    records.add(new MetadataRecord.TopicCreated("t", TOPIC));
    PartitionImage partition =
        new PartitionImage(
            List.of(1, 2, 3),
            List.of(new Uuid(5, 1), new Uuid(6, 1), new Uuid(7, 1)),
            isr,
            List.of(),
            List.of(),
            List.of(),
            List.of(),
            1,
            0,
            partitionEpoch,
            List.of(),
            IsrTrust.FULL);
    records.add(new MetadataRecord.PartitionAdded(TOPIC, 0, partition));
    return ClusterImage.empty("c").apply(records);
  }

  private static AppendTicket append(Replica replica) {
    return replica.append(Samples.batch("v"), Origin.CLIENT, Acks.ALL);
  }

  private static void fetch(Replica replica, int broker, long offset) {
    FetchSpec spec =
        new FetchSpec(
            offset,
            1_000,
            true,
            OptionalInt.of(0),
            OptionalInt.empty(),
            ReadLimit.LOG_END,
            true,
            0);
    replica.read(spec, new FollowerFetch(broker, broker, true)).close();
  }

  private void await(String what, long limitMs, BooleanSupplier condition) {
    for (long ms = 0; !condition.getAsBoolean(); ms++) {
      assertThat(ms).as("milliseconds until " + what).isLessThan(limitMs);
      world.threads().sleep(MILLISECOND_NANOS);
    }
  }

  private void awaitProposal(Integer... isr) {
    await("there is another proposal", 500, () -> proposals.size() > seen);
    seen = proposals.size();
    assertThat(proposals.getLast().brokers()).containsExactly(isr);
  }

  private void carryOut() {
    IsrProposal last = proposals.getLast();
    response.complete(
        List.of(new IsrResponse(Errors.NONE, 0, last.brokers(), last.partitionEpoch() + 1)));
  }

  @Test
  void oneThatPerhapsGotInAndIsDeadIsNotWaitedForLong() {
    run((replicas, directories) -> {
      Replica replica = replicas.require(T0);
      fetch(replica, 2, 0);
      fetch(replica, 3, 0);
      awaitProposal(1, 2, 3);
      response.completeExceptionally(new IOException("no answer"));
      List<Errors> told = new ArrayList<>();
      append(replica).whenAcknowledged(told::add);
      fetch(replica, 2, 1);
      for (int i = 0; i < 2; i++) {
        awaitProposal(1, 2);
        response.completeExceptionally(new IOException("no answer"));
      }
      awaitProposal(1, 2);
      assertThat(told).isEmpty();
      carryOut();
      await("it is acknowledged", 100, () -> told.equals(List.of(Errors.NONE)));
    });
  }

  @Test
  void aLeaderThatIsOpenedAnewWaitsForThoseThatItPerhapsProposed() {
    run((replicas, directories) -> {
      Replica before = replicas.require(T0);
      fetch(before, 2, 0);
      fetch(before, 3, 0);
      awaitProposal(1, 2, 3);
      CompletableFuture<List<IsrResponse>> late = response;
      Replica replica = movedToSecond(directories, replicas);
      List<Errors> told = new ArrayList<>();
      append(replica).whenAcknowledged(told::add);
      fetch(replica, 2, 1);
      world.threads().sleep(100 * MILLISECOND_NANOS);
      assertThat(replica.highWatermark()).isZero();
      assertThat(told).isEmpty();
      late.completeExceptionally(new IOException("no answer"));
      awaitProposal(1, 2);
      assertThat(told).isEmpty();
      carryOut();
      await("it is acknowledged", 100, () -> told.equals(List.of(Errors.NONE)));
    });
  }

  /** The replica is opened with the image's state, which may arrive later than the response. */
  @Test
  void aLeaderThatIsOpenedAnewWaitsForWhoGotInJustBefore() {
    run((replicas, directories) -> {
      Replica before = replicas.require(T0);
      fetch(before, 2, 0);
      fetch(before, 3, 0);
      awaitProposal(1, 2, 3);
      carryOut();
      await("3 is in sync", 100, () -> before.inSyncReplicas().contains(3));
      Replica replica = movedToSecond(directories, replicas);
      append(replica);
      fetch(replica, 2, 1);
      world.threads().sleep(100 * MILLISECOND_NANOS);
      assertThat(replica.highWatermark()).isZero();
      assertThat(proposals.getLast().brokers()).containsExactly(1, 2);
      response.complete(List.of(IsrResponse.refused(Errors.INVALID_UPDATE_VERSION)));
      world.threads().sleep(100 * MILLISECOND_NANOS);
      assertThat(replica.highWatermark()).isZero();
      replicas.reconcile(image(List.of(1, 2, 3), 1)).join();
      assertThat(replica.highWatermark()).isZero();
      fetch(replica, 3, 1);
      assertThat(replica.highWatermark()).isEqualTo(1);
    });
  }

  private Replica movedToSecond(Map<Path, LogDirectory> directories, Replicas replicas) {
    LogDirectory target = directories.get(SECOND);
    replicas.move(Map.of(T0, target)).join();
    await(
        "it has moved",
        5_000,
        () -> replicas.get(T0).filter(r -> r.log().directory() == target).isPresent());
    return replicas.require(T0);
  }

  /** Consumers have read up to that high watermark. */
  @Test
  void aMoveThatFailsAtItsEndLeavesTheHighWatermark() {
    run((replicas, directories) -> {
      Replica before = replicas.require(T0);
      append(before);
      fetch(before, 2, 1);
      await("the leader has it, too", 100, () -> before.highWatermark() == 1);
      append(before);
      world.disk().failNext(DiskOperation.RENAME, path -> path.toString().endsWith("-future"));
      replicas.move(Map.of(T0, directories.get(SECOND))).join();
      await(
          "it is opened anew",
          5_000,
          () -> replicas.get(T0).filter(replica -> replica != before).isPresent());
      Replica replica = replicas.require(T0);
      assertThat(replica.log().directory()).isEqualTo(directories.get(FIRST));
      assertThat(replica.highWatermark()).isEqualTo(1);
    });
  }
}
