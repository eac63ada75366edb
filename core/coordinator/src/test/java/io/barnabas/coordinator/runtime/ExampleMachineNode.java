package io.barnabas.coordinator.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.coordinator.runtime.ExampleMachine.Command;
import io.barnabas.log.LogDirectories;
import io.barnabas.log.LogDirectory;
import io.barnabas.log.settings.LogDirectoryOptions;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.replica.link.IsrProposals;
import io.barnabas.replica.link.IsrProposals.IsrProposal;
import io.barnabas.replica.link.IsrProposals.IsrResponse;
import io.barnabas.replica.link.RecoveryLinks;
import io.barnabas.replica.link.ReplicaLinks;
import io.barnabas.replica.manager.Replicas;
import io.barnabas.world.simulated.DelayRange;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import io.barnabas.world.simulated.fixtures.Heaps;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.CoordinatorLoadInProgressException;
import org.apache.kafka.common.errors.NotCoordinatorException;
import org.apache.kafka.common.protocol.Errors;

/** A node that leads all partitions of a topic with notes, in a simulated world. */
final class ExampleMachineNode implements AutoCloseable {
  static final int SELF = 1;
  static final int PARTITIONS = 3;

  /** How many commands may wait in each partition. */
  static final int QUEUE = 4;

  /** An fsync takes from one to two seconds. */
  static final SimulationOptions SLOW_DISK =
      SimulationOptions.defaults()
          .withDiskDelays(DelayRange.ofMicros(0, 10), DelayRange.ofMicros(1_000_000, 2_000_000));

  /** Compaction has much to do with little data. */
  private static final Map<String, String> TOPIC_SETTINGS =
      Map.of(
          "max.message.bytes", "10000",
          "cleanup.policy", "compact",
          "segment.bytes", "20000",
          "min.cleanable.dirty.ratio", "0.01",
          "delete.retention.ms", "1000");

  private static final Uuid TOPIC = new Uuid(1, 1);

  final SimulatedWorld world;
  private final LogDirectory directory;
  final Replicas replicas;
  final FakeRemoteTasks post;
  final Coordinator<ExampleMachine.State, Command> coordinator;

  ExampleMachineNode(SimulatedWorld world) throws IOException {
    this.world = world;
    directory = LogDirectory.open(world, Path.of("/data"), LogDirectoryOptions.defaults());
    replicas =
        new Replicas(world, LogDirectories.of(directory), SELF, image -> TOPIC_SETTINGS, links());
    post = new FakeRemoteTasks(world);
    coordinator =
        new Coordinator<>(
            world,
            replicas,
            SELF,
            new CoordinatorLogic<>(new ExampleMachine(), post),
            new CoordinatorOptions(
                "notes",
                60_000,
                1_000,
                QUEUE,
                15_000,
                new StateMemory(world.clock(), world.heap(), Heaps.EXAMPLE)));
  }

  ExampleMachineNode leading(int epoch) {
    become(image(SELF, epoch));
    for (String name : List.of("a", "b", "c")) {
      awaitReady(name);
    }
    return this;
  }

  void become(ClusterImage image) {
    CompletableFuture<Void> _ = replicas.reconcile(image);
    coordinator.accept(image);
  }

  void awaitReady(String name) {
    while (!isRead(name)) {
      world.threads().sleep(TimeUnit.MILLISECONDS.toNanos(10));
    }
  }

  /** Whether it may be read. */
  boolean isRead(String name) {
    try {
      coordinator.read(name, state -> state);
      return true;
    } catch (CoordinatorLoadInProgressException | NotCoordinatorException e) {
      return false;
    }
  }

  CompletableFuture<String> write(String name, String text) {
    return coordinator.submit(name, new Command.Write(name, text));
  }

  /** The replicated state of the partition that has the name a. */
  ExampleMachine.State state() {
    return coordinator.read("a", state -> state);
  }

  String read(String name) {
    return coordinator.read(name, state -> state.texts().getOrDefault(name, ""));
  }

  @Override
  public void close() throws IOException {
    coordinator.close();
    replicas.close();
    directory.close();
  }

  interface Body {
    void run(ExampleMachineNode node) throws Exception;
  }

  static void run(SimulationOptions options, Body body) {
    SimulatedWorld world = new SimulatedWorld(1, options);
    RunEnd end =
        world.run(() -> {
          try (ExampleMachineNode node = new ExampleMachineNode(world).leading(0)) {
            body.run(node);
          }
        });
    assertThat(end).isEqualTo(RunEnd.FINISHED);
  }

  void sleepMs(long millis) {
    world.threads().sleep(TimeUnit.MILLISECONDS.toNanos(millis));
  }

  /** An image in which all partitions have the same leader and replicas. */
  static ClusterImage image(PartitionImage partition) {
    ClusterImage image =
        ClusterImage.empty("c").apply(List.of(new MetadataRecord.TopicCreated("notes", TOPIC)));
    for (int i = 0; i < PARTITIONS; i++) {
      image = image.apply(List.of(new MetadataRecord.PartitionAdded(TOPIC, i, partition)));
    }
    return image;
  }

  static ClusterImage image(int leader, int epoch) {
    return image(new PartitionImage(List.of(SELF, 2), List.of(leader), leader, epoch, epoch));
  }

  static ClusterImage inSync(int partitionEpoch, Integer... nodes) {
    return image(new PartitionImage(List.of(SELF, 2), List.of(nodes), SELF, 0, partitionEpoch));
  }

  /** Links to a controller that agrees to everything, and to no other broker. */
  private static ReplicaLinks links() {
    ReplicaLinks nobody = ReplicaLinks.none();
    return new ReplicaLinks(
        nobody.incarnation(),
        nobody.leaders(),
        (epoch, proposals) ->
            CompletableFuture.completedFuture(
                proposals.stream().map(ExampleMachineNode::agreement).toList()),
        RecoveryLinks.none(),
        nobody.lagTimeMaxMs(),
        nobody.fetchWaitMaxMs(),
        nobody.throttles());
  }

  private static IsrResponse agreement(IsrProposal proposal) {
    return new IsrResponse(
        Errors.NONE,
        proposal.leaderEpoch(),
        proposal.isr().stream().map(IsrProposals.IsrMember::broker).toList(),
        proposal.partitionEpoch() + 1);
  }
}
