package io.barnabas.clusters.queues;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.api.audit.AuditLog;
import io.barnabas.api.audit.AuditTrail;
import io.barnabas.api.forwarding.Forwarder;
import io.barnabas.api.pipeline.InternalClient;
import io.barnabas.api.pipeline.RequestPipeline;
import io.barnabas.api.simulated.TestClient;
import io.barnabas.clusters.fixtures.SimulatedCluster;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Decision;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.ShareStateTopic;
import io.barnabas.metadata.settings.TopicSettings;
import io.barnabas.net.Admission;
import io.barnabas.net.peers.PeerLimits;
import io.barnabas.net.peers.Peers;
import io.barnabas.queues.state.DeadLetterCause;
import io.barnabas.queues.state.DeliveryState;
import io.barnabas.queues.state.SharePartitionKey;
import io.barnabas.queues.state.ShareStateClient;
import io.barnabas.queues.state.StateRange;
import io.barnabas.queues.state.StateWrite;
import io.barnabas.queues.state.StoredState;
import io.barnabas.server.NodeParts;
import io.barnabas.world.World;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.CoordinatorNotAvailableException;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;
import org.junit.jupiter.api.Test;

/** The share coordinators of a cluster, and their topic. */
class ShareCoordinatorTest {
  private static final int LONG_MS = 60_000;
  private static final Map<String, String> SETTINGS =
      Map.of(
          "share.coordinator.state.topic.num.partitions",
          "1",
          "share.coordinator.state.topic.prune.interval.ms",
          "500");
  private static final List<StateRange> RANGES =
      List.of(new StateRange(3, 4, DeliveryState.ARCHIVING, 2, 77, DeadLetterCause.EXPIRED));

  @Test
  void aSuccessorHasThePrunedStateAndTheDeposedCoordinatorConfirmsNothing() {
    SimulatedCluster.run(
        1,
        3,
        SETTINGS,
        cluster -> {
          var key = new SharePartitionKey("a:b", cluster.createTopic("t", 1, 3), 0);
          cluster.await(
              "a coordinator",
              LONG_MS,
              () -> find(cluster, 6, key.coordinatorKey()) == Errors.NONE);
          ClusterImage before = cluster.newest();
          Uuid topic = ShareStateTopic.find(before).orElseThrow().id();
          int deposed = before.partition(topic, 0).orElseThrow().leader();
          try (var store = connect(cluster, cluster::newest);
              var stale = connect(cluster, () -> before)) {
            store.initialize(key, 1, 0).join();
            stale.write(key, new StateWrite(1, 0, 3, 0, RANGES)).join();
            cluster.await(
                "all replicas are pruned",
                LONG_MS,
                () ->
                    IntStream.rangeClosed(1, 3)
                        .allMatch(node ->
                            cluster.parts(node).replicas().require(topic, 0).view().logStartOffset()
                                > 0));
            cluster.silence(deposed);
            var unchanged = stale.write(key, new StateWrite(1, 0, 3, 0, List.of()));
            cluster.await(
                "a successor",
                LONG_MS,
                () -> cluster.newest().partition(topic, 0).orElseThrow().leader() != deposed);
            store.delete(key, 0).join();
            assertThat(store.read(key, 1).join()).isEqualTo(new StoredState(1, 3, RANGES));
            assertThatThrownBy(unchanged::join)
                .hasCauseInstanceOf(CoordinatorNotAvailableException.class);
          }
        });
  }

  @Test
  void aTopicFromTheFirstReleaseIsReplaced() {
    SimulatedCluster.run(
        1,
        1,
        SETTINGS,
        cluster -> {
          Uuid unfit = new Uuid(7, 7);
          List<MetadataRecord> records =
              List.of(
                  new MetadataRecord.TopicCreated(ShareStateTopic.NAME, unfit),
                  new MetadataRecord.PartitionAdded(
                      unfit, 0, new PartitionImage(List.of(1), List.of(1), 1, 0, 0)));
          cluster.parts(1).controller().submit((_, _) -> new Decision<>(records, true)).join();
          String key = "g:" + unfit + ":0";
          assertThat(find(cluster, 5, key)).isEqualTo(Errors.INVALID_REQUEST);
          assertThat(find(cluster, 6, "g")).isEqualTo(Errors.INVALID_REQUEST);
          cluster.await("a coordinator", LONG_MS, () -> find(cluster, 6, key) == Errors.NONE);
          assertThat(ShareStateTopic.find(cluster.newest()).orElseThrow().id()).isNotEqualTo(unfit);
        });
  }

  @Test
  void noSettingLetsTheTopicLoseRecords() {
    assertThat(TopicSettings.inheritedBy(ShareStateTopic.NAME, Map.of("retention.bytes", "1")))
        .isEmpty();
    Map.of("cleanup.policy", "compact", "retention.ms", "1", "retention.bytes", "1")
        .forEach((name, value) -> {
          Map<String, String> own = new HashMap<>(ShareStateTopic.REQUIRED_SETTINGS);
          own.put(name, value);
          assertThatThrownBy(() -> TopicSettings.validate(ShareStateTopic.NAME, own, Map.of()))
              .hasMessageContaining("must have cleanup.policy=delete");
        });
  }

  private static Errors find(SimulatedCluster cluster, int version, String key) {
    var request =
        new FindCoordinatorRequestData()
            .setKeyType(CoordinatorType.SHARE.id())
            .setCoordinatorKeys(List.of(key));
    try (TestClient client = cluster.client(1)) {
      var response =
          client.call(
              ApiKeys.FIND_COORDINATOR, version, request, FindCoordinatorResponseData.class);
      return Errors.forCode(response.coordinators().getFirst().errorCode());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The client of a further node, which reaches all others over the network. */
  private static ShareStateClient connect(SimulatedCluster cluster, Supplier<ClusterImage> images) {
    int nodeId = 9;
    World world = cluster.world();
    NodeParts parts = cluster.parts(1);
    Peers peers = new Peers(world, "forward", PeerLimits.forClients());
    var forwarder =
        new Forwarder(
            world,
            parts.controller(),
            new Forwarder.Connections(peers, peers),
            nodeId,
            "PLAINTEXT",
            Admission.UNLIMITED);
    var audit = new AuditLog(world.clock(), new AuditTrail(world, nodeId, false));
    var pipeline =
        new RequestPipeline(
            world,
            parts.controller(),
            Admission.UNLIMITED,
            parts.quotas(),
            audit,
            Optional.of(forwarder));
    return new ShareStateClient(
        world, images, new InternalClient(world, nodeId, "PLAINTEXT", pipeline));
  }
}
