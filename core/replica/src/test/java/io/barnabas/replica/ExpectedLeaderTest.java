package io.barnabas.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.log.LogDirectories;
import io.barnabas.log.LogDirectory;
import io.barnabas.log.settings.LogDirectoryOptions;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.replica.link.LeaderConnector;
import io.barnabas.replica.link.LeaderConnector.FetchSessionUpdate;
import io.barnabas.replica.link.LeaderConnector.FetchedPartition;
import io.barnabas.replica.link.RecoveryLinks;
import io.barnabas.replica.link.ReplicaLinks;
import io.barnabas.replica.manager.Replicas;
import io.barnabas.replica.throttle.ThrottleSettings;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

/** Node 1 connects to node 2, the preferred leader of its partition, before that is elected. */
class ExpectedLeaderTest {
  private static final Uuid TOPIC = new Uuid(1, 1);
  private static final List<Integer> REPLICAS = List.of(2, 1);

  private final SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
  private final List<String> events = new ArrayList<>();
  private boolean isSilent;

  private final class NotedLine implements LeaderConnector.FetchConnection {
    private CompletableFuture<Void> givenUp = new CompletableFuture<>();

    NotedLine() {
      events.add("new line");
    }

    @Override
    public List<FetchedPartition> fetch(FetchSessionUpdate order) throws IOException {
      events.add("fetch");
      throw awaitEnd();
    }

    @Override
    public void keepOpen() throws IOException {
      events.add("keep open");
      if (isSilent) {
        throw awaitEnd();
      }
    }

    private IOException awaitEnd() {
      givenUp = new CompletableFuture<>();
      givenUp.join();
      return new IOException("given up");
    }

    @Override
    public void reset() {
      givenUp.complete(null);
    }

    @Override
    public void close() {
      events.add("close");
      reset();
    }
  }

  /** Gives the partition each state for a second, and returns the events until then. */
  private List<String> eventsOf(PartitionImage... states) {
    List<String> beforeStop = new ArrayList<>();
    ReplicaLinks links =
        new ReplicaLinks(
            Optional.empty(),
            _ -> new NotedLine(),
            (_, _) -> new CompletableFuture<>(),
            RecoveryLinks.none(),
            30_000,
            500,
            ThrottleSettings.none());
    RunEnd end =
        world.run(() -> {
          try (LogDirectory directory =
                  LogDirectory.open(world, Path.of("/data"), LogDirectoryOptions.defaults());
              Replicas replicas =
                  new Replicas(world, LogDirectories.of(directory), 1, _ -> Map.of(), links)) {
            for (PartitionImage state : states) {
              replicas.reconcile(image(state)).join();
              world.threads().sleep(TimeUnit.SECONDS.toNanos(1));
            }
            beforeStop.addAll(events);
          }
        });
    assertThat(end).isEqualTo(RunEnd.FINISHED);
    return beforeStop;
  }

  private static ClusterImage image(PartitionImage state) {
    return ClusterImage.empty("c")
        .apply(
            List.of(
                new MetadataRecord.TopicCreated("t", TOPIC),
                new MetadataRecord.PartitionAdded(TOPIC, 0, state)));
  }

  private static PartitionImage ledHere(int partitionEpoch, Integer... inSync) {
    return new PartitionImage(REPLICAS, List.of(inSync), 1, 0, partitionEpoch);
  }

  private static PartitionImage elected() {
    return new PartitionImage(REPLICAS, REPLICAS, 2, 1, 9);
  }

  @Test
  void theFirstFetchUsesTheLineThatWasOpenedBefore() {
    assertThat(eventsOf(ledHere(0, 1), ledHere(1, 1, 2), elected()))
        .containsExactly("new line", "keep open", "fetch");
  }

  @Test
  void aBrokerThatIsOutOfSyncIsNotExpected() {
    assertThat(eventsOf(ledHere(0, 1))).isEmpty();
  }

  @Test
  void theLineIsClosedWhenTheBrokerFallsOutOfSync() {
    assertThat(eventsOf(ledHere(0, 1, 2), ledHere(1, 1)))
        .containsExactly("new line", "keep open", "close");
  }

  @Test
  void theFirstFetchDoesNotWaitForASilentLine() {
    isSilent = true;
    assertThat(eventsOf(ledHere(0, 1, 2), elected()))
        .containsExactly("new line", "keep open", "fetch");
  }
}
