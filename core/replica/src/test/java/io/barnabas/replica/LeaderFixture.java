package io.barnabas.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.log.LogDirectories;
import io.barnabas.log.LogDirectory;
import io.barnabas.log.batch.Origin;
import io.barnabas.log.settings.LogDirectoryOptions;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.replica.isr.Role;
import io.barnabas.replica.isr.TopicMode;
import io.barnabas.replica.link.IsrProposals.IsrProposal;
import io.barnabas.replica.link.IsrProposals.IsrResponse;
import io.barnabas.replica.link.ReplicaLinks;
import io.barnabas.replica.manager.Replicas;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/**
 * A replica on node 1 that leads in epoch 0, with node 2 in the ISR and node 3 outside it. The test
 * plays the followers and the controller.
 */
abstract class LeaderFixture {
  static final long LAG_MS = 1_000;
  static final int MIN_IN_SYNC = 2;
  private static final Uuid TOPIC = new Uuid(1, 1);
  private static final List<Integer> REPLICAS = List.of(1, 2, 3);

  final SimulatedWorld world =
      new SimulatedWorld(1, SimulationOptions.defaults().withMaxSteps(50_000));
  final List<IsrProposal> proposals = new ArrayList<>();
  private CompletableFuture<List<IsrResponse>> response = new CompletableFuture<>();
  private Consumer<ClusterImage> reconciler = _ -> {};

  interface Body {
    void run(Replica replica) throws Exception;
  }

  void run(Body body) {
    RunEnd end =
        world.run(() -> {
          try (LogDirectory directory =
                  LogDirectory.open(world, Path.of("/data"), LogDirectoryOptions.defaults());
              Replicas replicas =
                  new Replicas(world, LogDirectories.of(directory), 1, _ -> Map.of(), links())) {
            replicas.reconcile(image()).join();
            reconciler = image -> replicas.reconcile(image).join();
            Replica replica = replicas.require(TOPIC, 0);
            change(replica, leader(0, 0, 1, 2));
            body.run(replica);
          }
        });
    assertThat(end).isEqualTo(RunEnd.FINISHED);
  }

  private ReplicaLinks links() {
    ReplicaLinks none = ReplicaLinks.none();
    return new ReplicaLinks(
        Optional.empty(),
        none.leaders(),
        (_, batch) -> {
          proposals.addAll(batch);
          response = new CompletableFuture<>();
          return response;
        },
        none.recovery(),
        LAG_MS,
        none.fetchWaitMaxMs(),
        none.throttles());
  }

  private static ClusterImage image() {
    List<MetadataRecord> records = new ArrayList<>();
    for (int id : REPLICAS) {
      records.add(
          new MetadataRecord.BrokerRegistered(
              new MetadataRecord.BrokerImage(
                  id, id, new Uuid(9, id), Optional.empty(), List.of())));
    }
    records.add(new MetadataRecord.TopicCreated("t", TOPIC));
    records.add(
        new MetadataRecord.PartitionAdded(
            TOPIC, 0, new PartitionImage(REPLICAS, List.of(1, 2), 1, 0, 0)));
    return ClusterImage.empty("c").apply(records);
  }

  /** Gives a broker a new registration, with another broker epoch. */
  void registerAgain(int id) {
    var broker =
        new MetadataRecord.BrokerImage(id, 100, new Uuid(10, id), Optional.empty(), List.of());
    reconciler.accept(image().apply(List.of(new MetadataRecord.BrokerRegistered(broker))));
  }

  static Role.Leader leader(int leaderEpoch, int partitionEpoch, Integer... isr) {
    return new Role.Leader(leaderEpoch, partitionEpoch, List.of(isr), REPLICAS, List.of());
  }

  static Role.Follower follower(int leaderEpoch) {
    return new Role.Follower(2, leaderEpoch, leaderEpoch, true);
  }

  static void change(Replica replica, Role role) {
    replica.changeRole(role, MIN_IN_SYNC, TopicMode.ORDINARY);
  }

  static AppendTicket append(Replica replica) {
    return replica.append(Samples.batch("v"), Origin.CLIENT, Acks.ALL);
  }

  /** The list gets the outcome of the append, once there is one. */
  static List<Errors> outcomeOf(AppendTicket ticket) {
    List<Errors> outcome = new ArrayList<>();
    ticket.whenAcknowledged(outcome::add);
    return outcome;
  }

  static void fetch(Replica replica, int broker, long offset) {
    fetch(replica, broker, offset, 0);
  }

  static void fetch(Replica replica, int broker, long offset, long logStartOffset) {
    FetchSpec spec =
        new FetchSpec(
            offset,
            1_000,
            true,
            OptionalInt.of(replica.leaderEpoch()),
            OptionalInt.empty(),
            ReadLimit.LOG_END,
            true,
            logStartOffset);
    replica.read(spec, new FollowerFetch(broker, broker, true)).close();
  }

  /** Responds to the last proposal, and lets the leader take the response. */
  void respond(IsrResponse outcome) {
    response.complete(List.of(outcome));
    sleep(1);
  }

  void accept() {
    IsrProposal last = proposals.getLast();
    respond(
        new IsrResponse(
            Errors.NONE, last.leaderEpoch(), last.brokers(), last.partitionEpoch() + 1));
  }

  void sleep(long ms) {
    world.threads().sleep(TimeUnit.MILLISECONDS.toNanos(ms));
  }
}
