package io.barnabas.records.replication;

import static io.barnabas.records.replication.HandMadeController.LISTENER;
import static io.barnabas.records.replication.HandMadeController.PORT;

import io.barnabas.api.ProduceChecks;
import io.barnabas.api.Route;
import io.barnabas.api.quotas.Quotas;
import io.barnabas.api.simulated.FakeCoordinator;
import io.barnabas.api.simulated.ServedVersions;
import io.barnabas.api.verification.TransactionVerifier;
import io.barnabas.control.membership.NodeIdentity;
import io.barnabas.log.LogDirectories;
import io.barnabas.log.LogDirectory;
import io.barnabas.log.PartitionLog;
import io.barnabas.log.segment.LogSlice;
import io.barnabas.log.settings.LogDirectoryOptions;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.net.ApiHandler;
import io.barnabas.net.ConnectionLimits;
import io.barnabas.net.peers.PeerLimits;
import io.barnabas.net.peers.Peers;
import io.barnabas.net.server.ClientServer;
import io.barnabas.net.server.ListenerBinding;
import io.barnabas.records.RecordsFeature;
import io.barnabas.records.fetch.FetchLimits;
import io.barnabas.records.stream.StreamMode;
import io.barnabas.replica.Replica;
import io.barnabas.replica.link.DirectoryReporter;
import io.barnabas.replica.link.IsrProposals;
import io.barnabas.replica.link.PeerBatches;
import io.barnabas.replica.link.RecoveryLinks;
import io.barnabas.replica.link.ReplicaLinks;
import io.barnabas.replica.manager.Replicas;
import io.barnabas.replica.throttle.ThrottleSettings;
import io.barnabas.world.FileRegion;
import io.barnabas.world.simulated.SimulatedMachine;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/** One start of a node that has replicas and serves them, under a hand-made controller. */
final class ReplicaNode {
  private static final long MILLISECOND = TimeUnit.MILLISECONDS.toNanos(1);
  private static final ConnectionLimits LIMITS =
      new ConnectionLimits(100, 1 << 20, 10 << 20, 600_000);

  private final int id;
  private final SimulatedMachine machine;
  private final HandMadeController controller;
  private final Uuid incarnation;
  private ClusterImage image = ClusterImage.empty("c");
  private @Nullable Replicas replicas;

  ReplicaNode(int id, SimulatedMachine machine, HandMadeController controller) {
    this.id = id;
    this.machine = machine;
    this.controller = controller;
    incarnation = new Uuid(id, machine.randomness().nextInt(1 << 30));
    machine.threads().startPlatform("node-" + id, this::run);
  }

  SimulatedMachine machine() {
    return machine;
  }

  private void run() {
    try {
      LogDirectory directory =
          LogDirectory.open(machine, Path.of("/data"), LogDirectoryOptions.defaults());
      PeerFetch fetch =
          new PeerFetch(
              machine,
              id,
              () -> image,
              LISTENER,
              PeerFetch.Bounds.DEFAULTS,
              _ -> 1,
              () -> id == 3 ? StreamMode.NEVER : StreamMode.ALWAYS);
      Peers peers = new Peers(machine, "peers", PeerLimits.forControl());
      ReplicaLinks links =
          new ReplicaLinks(
              Optional.of(incarnation),
              fetch,
              this::propose,
              new RecoveryLinks(
                  directoryReporter(),
                  new PeerLogEnds(identity(), () -> image, peers, peers),
                  PeerBatches.none(),
                  false),
              1_000,
              500,
              ThrottleSettings.none());
      Replicas opened =
          new Replicas(
              machine,
              LogDirectories.of(directory),
              id,
              i -> Map.of("segment.bytes", "3000"),
              links);
      replicas = opened;
      Supplier<ClusterImage> images = () -> image;
      List<ApiHandler<?>> handlers =
          new RecordsFeature(
                  machine,
                  images,
                  opened,
                  new Quotas(machine.clock(), images),
                  new TransactionVerifier(machine, FakeCoordinator.none()),
                  new FetchLimits(1 << 20, 100, LISTENER::equals, true),
                  () -> StreamMode.ALWAYS,
                  ProduceChecks.NONE)
              .routes().stream().<ApiHandler<?>>map(Route::handler).toList();
      ClientServer _ =
          ClientServer.start(
              machine,
              LIMITS,
              List.of(
                  new ListenerBinding(LISTENER, new InetSocketAddress(machine.address(), PORT))),
              ServedVersions.with(handlers));
      follow(opened);
    } catch (IOException e) {
      throw new IllegalStateException(e);
    }
  }

  private NodeIdentity identity() {
    return new NodeIdentity(
        id, "c", incarnation, Optional.empty(), List.of(), LISTENER, List.of(), List.of());
  }

  private DirectoryReporter directoryReporter() {
    return new DirectoryReporter() {
      @Override
      public void reportCorrupt(TopicIdPartition partition) {
        controller.report(id, Optional.empty());
      }

      @Override
      public void reportDirectory(TopicIdPartition partition, Uuid directory) {
        controller.report(id, Optional.of(directory));
      }
    };
  }

  /** Registers, applies one image after the other, and sends heartbeats. */
  private void follow(Replicas opened) {
    image = controller.image();
    var _ = opened.reconcile(image);
    pause(20);
    long epoch = controller.register(id, incarnation, machine.name());
    while (true) {
      pause(30);
      ClusterImage newest = controller.image();
      if (newest.version() > image.version()) {
        image = newest;
        CompletableFuture<Void> done = opened.reconcile(newest);
        if (machine.randomness().nextInt(4) > 0) {
          done.join();
        }
      }
      boolean fenced =
          image
              .broker(id)
              .filter(b -> b.epoch() == epoch)
              .map(MetadataRecord.BrokerImage::fenced)
              .orElse(false);
      if (fenced && machine.randomness().nextInt(3) == 0) {
        controller.heartbeat(id, epoch, image.version());
      }
    }
  }

  private void pause(int mostMs) {
    machine.threads().sleep(machine.randomness().nextInt(mostMs) * MILLISECOND);
  }

  /** As over a network: a proposal or its response may arrive late or never. */
  private CompletableFuture<List<IsrProposals.IsrResponse>> propose(
      long brokerEpoch, List<IsrProposals.IsrProposal> proposals) {
    CompletableFuture<List<IsrProposals.IsrResponse>> response = new CompletableFuture<>();
    machine
        .threads()
        .startVirtual(
            "propose",
            () -> {
              pause(20);
              int luck = machine.randomness().nextInt(10);
              if (luck == 0) {
                // The caller gives up. The proposal is carried out much later, or never.
                response.completeExceptionally(new IOException("no response"));
                pause(2_000);
              }
              if (luck == 1) {
                response.completeExceptionally(new IOException("it was lost"));
                return;
              }
              List<IsrProposals.IsrResponse> decided = controller.alter(id, brokerEpoch, proposals);
              pause(20);
              if (luck == 2) {
                response.completeExceptionally(new IOException("the response was lost"));
              } else {
                response.complete(decided);
              }
            });
    return response;
  }

  /** The present replica; empty if it is not served. */
  Optional<Replica> replica() {
    Replicas opened = replicas;
    return opened == null ? Optional.empty() : opened.get(HandMadeController.PARTITION);
  }

  /** Runs a task on this machine. Fails with its exception. */
  <T> CompletableFuture<T> call(Callable<T> body) {
    CompletableFuture<T> result = new CompletableFuture<>();
    machine
        .threads()
        .startVirtual(
            "call",
            () -> {
              try {
                result.complete(body.call());
              } catch (Exception e) {
                result.completeExceptionally(e);
              }
            });
    return result;
  }

  /** All bytes of a log up to an offset. */
  static ByteBuffer bytes(PartitionLog log, long end) throws IOException {
    try (LogSlice slice = log.read(0, end, Integer.MAX_VALUE, true)) {
      ByteBuffer all = ByteBuffer.allocate(slice.sizeBytes());
      for (FileRegion region : slice.regions()) {
        ByteBuffer part = all.slice(all.position(), region.length());
        region.file().read(part, region.position());
        all.position(all.position() + region.length());
      }
      return all.flip();
    }
  }
}
