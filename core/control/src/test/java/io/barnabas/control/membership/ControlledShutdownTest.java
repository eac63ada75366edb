package io.barnabas.control.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.control.ActiveController;
import io.barnabas.control.Controller;
import io.barnabas.metadata.Command;
import io.barnabas.metadata.Decision;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.net.peers.PeerLimits;
import io.barnabas.net.peers.Peers;
import io.barnabas.quorum.QuorumMember;
import io.barnabas.quorum.SingleNodeOptions;
import io.barnabas.quorum.SingleNodeQuorum;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.BrokerHeartbeatRequestData;
import org.apache.kafka.common.message.BrokerHeartbeatResponseData;
import org.apache.kafka.common.message.BrokerRegistrationResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A broker stops while the active controller needs a long time to hand its partitions over. */
class ControlledShutdownTest {
  private static final long EPOCH = 1;
  private static final Uuid INCARNATION = new Uuid(1, 1);
  private static final NodeIdentity SELF =
      new NodeIdentity(
          1,
          "cluster",
          INCARNATION,
          Optional.empty(),
          List.of(),
          "PLAINTEXT",
          List.of(),
          List.of());

  private final SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
  private final CompletableFuture<ApiMessage> handedOver = new CompletableFuture<>();

  @ParameterizedTest
  @CsvSource({"10, 1, true", "10, 8, false", "10000, 8, true", "10000, 30, false"})
  void theWaitGrowsWithTheNumberOfReplicas(int replicas, int handOverSeconds, boolean waits) {
    RunEnd end =
        world.run(() -> {
          try (Controller controller = startController();
              Peers peers = new Peers(world, "test", PeerLimits.forControl())) {
            controller.submit(brokerWith(replicas)).join();
            BrokerLifecycle broker =
                new BrokerLifecycle(
                    world,
                    SELF,
                    new SessionSettings(500, 3_000, true),
                    new NewFiles(new RestoredFiles(world.disk(), List.of())),
                    controller,
                    new ActiveController(controller, 1, "PLAINTEXT", peers, this::respond),
                    () -> BrokerLifecycle.Health.GOOD);
            world.threads().sleep(TimeUnit.SECONDS.toNanos(1));
            var permission = new BrokerHeartbeatResponseData().setShouldShutDown(true);
            var timer =
                world
                    .clock()
                    .schedule(
                        TimeUnit.SECONDS.toNanos(handOverSeconds),
                        () -> handedOver.complete(permission));

            broker.close();

            timer.cancel();
            assertThat(handedOver.isDone()).isEqualTo(waits);
          }
        });
    assertThat(end).isEqualTo(RunEnd.FINISHED);
  }

  private Controller startController() throws IOException {
    QuorumMember member = new QuorumMember(1, new UUID(1, 1), "127.0.0.1", 9093);
    return Controller.start(
        world,
        SingleNodeQuorum.open(world, member, Path.of("/quorum"), SingleNodeOptions.defaults()),
        "cluster",
        cause -> assertThat(cause).isNull());
  }

  private static Command<Boolean> brokerWith(int replicas) {
    Uuid topic = new Uuid(2, 2);
    List<MetadataRecord> records = new ArrayList<>();
    records.add(
        new MetadataRecord.BrokerRegistered(
            new MetadataRecord.BrokerImage(1, EPOCH, INCARNATION, Optional.empty(), List.of())));
    records.add(new MetadataRecord.TopicCreated("t", topic));
    for (int i = 0; i < replicas; i++) {
      var state = new PartitionImage(List.of(1), List.of(1), 1, 0, 0);
      records.add(new MetadataRecord.PartitionAdded(topic, i, state));
    }
    return (_, _) -> new Decision<>(records, true);
  }

  private CompletableFuture<ApiMessage> respond(ApiMessage request) {
    if (request instanceof BrokerHeartbeatRequestData heartbeat) {
      return heartbeat.wantShutDown()
          ? handedOver.copy()
          : CompletableFuture.completedFuture(new BrokerHeartbeatResponseData().setIsFenced(false));
    }
    return CompletableFuture.completedFuture(
        new BrokerRegistrationResponseData().setBrokerEpoch(EPOCH));
  }

  /** The files of a broker that has never run. */
  private record NewFiles(RestoredFiles restored) implements BrokerFiles {
    @Override
    public long cleanShutdownEpoch() {
      return -1;
    }

    @Override
    public long lastUsedEpoch() {
      return -1;
    }

    @Override
    public Set<Uuid> begunRegistrations() {
      return Set.of();
    }

    @Override
    public Map<Uuid, DirectoryUse> directoriesWithOlderEpoch() {
      return Map.of();
    }

    @Override
    public List<Uuid> cordonedDirectories() {
      return List.of();
    }

    @Override
    public void beginRegistration(Uuid incarnation) {}

    @Override
    public Optional<Set<Uuid>> deferredFsyncTopics() {
      return Optional.empty();
    }

    @Override
    public void recordBrokerEpoch(long epoch) {}

    @Override
    public Set<Uuid> failedDirectories() {
      return Set.of();
    }
  }
}
