package io.barnabas.clusters.schemas;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.api.simulated.Requests;
import io.barnabas.api.simulated.TestClient;
import io.barnabas.clusters.fixtures.MirroredPair;
import io.barnabas.clusters.fixtures.SimulatedCluster;
import io.barnabas.metadata.Mirror;
import io.barnabas.metadata.MirrorTopic;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.partition.ElectLeaders;
import io.barnabas.mirror.commands.MirrorRequest;
import io.barnabas.world.simulated.SimulatedDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/** A {@code _schemas} that this registry has not created is as durable as one that it has. */
class SchemasProtectionTest {
  private static final String UNCLEAN = "unclean.leader.election.enable";
  private static final String FLUSH = "flush.messages";
  private static final String TAKE_OVER = "PUT /mode?force=true";
  private static final String READWRITE = "{'mode':'READWRITE'}";
  private static final Map<String, String> COMPACTED = Map.of("cleanup.policy", "compact");

  @Test
  void aPromotionReplacesTheWeakSettingsOfTheCopy() {
    SimulatedCluster.run(
        1,
        1,
        Rest.ON,
        target -> {
          MirroredPair pair = new MirroredPair(target.startOther(1, Rest.ON), target);
          new Rest(pair.source(), 11).register("a", "'int'");
          pair.direct(
              MirroredPair.creation(pair.source().bootstrapServers(), Map.of(), Mirror.ALL_TOPICS));
          pair.await(
              "the schema arrives",
              () -> target.parts(1).schemas().orElseThrow().get().schemas() == 1);
          Rest.configure(target, Rest.TOPIC, UNCLEAN, "true");

          pair.direct(new MirrorRequest.Promote(MirroredPair.MIRROR, List.of(Rest.TOPIC), false));
          pair.await(
              "it is promoted",
              () ->
                  target.newest().mirrors().topics().values().stream()
                      .noneMatch(MirrorTopic::isReadOnly));

          var topic = new ConfigResource(ConfigResource.Type.TOPIC, Rest.TOPIC);
          assertThat(target.newest().configsOf(topic))
              .containsEntry(UNCLEAN, "false")
              .containsEntry(FLUSH, "1");
          assertThat(new Rest(target, 1).register("b", "'long'")).isEqualTo(10_002);
        });
  }

  @Test
  void aTopicThatDefersItsFsyncsIsNotTakenOver() {
    Rest.run(rest -> {
      rest.produceVersion("a", 1, 7, "'int'", false);
      Rest.configure(rest.cluster(), Rest.TOPIC, FLUSH, "1000");
      assertThat(rest.refused(42205, TAKE_OVER, READWRITE)).contains("flush.messages=1 ");
      Rest.configure(rest.cluster(), Rest.TOPIC, FLUSH, "1");
      rest.ok(TAKE_OVER, READWRITE);
    });
  }

  @Test
  void anAcknowledgedSchemaSurvivesACrashAlthoughTheClusterDefersFsyncs() {
    SimulatedCluster.run(
        1,
        1,
        Rest.on(Map.of("log.flush.interval.messages", "1000")),
        cluster -> {
          Rest rest = new Rest(cluster, 1);
          rest.produceVersion("a", 1, 7, "'int'", false);
          rest.ok(TAKE_OVER, READWRITE);
          assertThat(rest.register("b", "'long'")).isEqualTo(8);

          cluster.kill(1);
          cluster.startAll();
          assertThat(rest.ok("GET /subjects")).isEqualTo("['a','b']");
        });
  }

  @Test
  void aReplicaThatLacksSchemasLeadsOnlyAtAnOperatorsRequest() {
    SimulatedCluster.run(
        1,
        3,
        Rest.on(Map.of(UNCLEAN, "true", "min.insync.replicas", "1")),
        cluster -> {
          int behind = cluster.other();
          int survivor = cluster.controller();
          int leader = 6 - behind - survivor;
          cluster.createTopic(Requests.topicOn(Rest.TOPIC, List.of(leader, behind), COMPACTED));
          cluster.stop(behind);
          new Rest(cluster, leader).produceVersion("a", 1, 7, "'int'", false);
          cluster.crash(leader);
          cluster.begin(behind).join();
          cluster.await(
              "only the replica that is behind runs",
              60_000,
              () -> cluster.isFenced(leader) && cluster.takesPart(behind));

          assertThat(leaderOf(cluster)).isEqualTo(PartitionImage.NO_LEADER);
          assertThat(electAllUncleanly(cluster)).containsExactly(Errors.POLICY_VIOLATION);

          assertThat(electUncleanly(cluster)).isEqualTo(Errors.NONE);
          assertThat(leaderOf(cluster)).isEqualTo(behind);
          cluster.await("it knows", 60_000, () -> cluster.image(behind).equals(cluster.newest()));
          assertThat(new Rest(cluster, behind).register("b", "'long'")).isGreaterThan(20_000);
        });
  }

  /** The second loss takes the batches that have recorded the gap after the first one. */
  @Test
  void noIdIsGivenOutTwiceAfterTheNewestSchemasAreLost() {
    Rest.run(rest -> {
      assertThat(rest.register("kept", "'int'")).isEqualTo(1);
      int highestId = rest.register("lost", "'long'");
      for (int loss = 0; loss < 3; loss++) {
        loseLastBatch(rest.cluster());
        assertThat(rest.ok("GET /subjects")).isEqualTo("['kept']");
        int id = rest.register("lost", "'long'");
        assertThat(id).isGreaterThan(highestId);
        highestId = id;
      }
      assertThat(rest.register("next", "'string'")).isEqualTo(highestId + 1);
    });
  }

  private static void loseLastBatch(SimulatedCluster cluster) throws IOException {
    cluster.stop(1);
    SimulatedDisk disk = cluster.world().machine(SimulatedCluster.machine(1)).disk();
    Path folder = Path.of("/data", Rest.TOPIC + "-0");
    Path segment =
        disk.list(folder).stream()
            .filter(name -> name.toString().endsWith(".log"))
            .max(Comparator.naturalOrder())
            .map(folder::resolve)
            .orElseThrow();
    disk.corrupt(segment, disk.size(segment) - 3, 1);
    cluster.startAll();
    cluster.world().threads().sleep(TimeUnit.MINUTES.toNanos(1));
    assertThat(leaderOf(cluster)).isEqualTo(PartitionImage.NO_LEADER);
    assertThat(electUncleanly(cluster)).isEqualTo(Errors.NONE);
    cluster.world().threads().sleep(TimeUnit.SECONDS.toNanos(10));
  }

  private static List<Errors> electAllUncleanly(SimulatedCluster cluster) {
    return new ElectLeaders(ElectionType.UNCLEAN, Optional.empty(), Optional.empty())
        .decide(cluster.newest(), 0).response().stream().map(ElectLeaders.Result::error).toList();
  }

  private static int leaderOf(SimulatedCluster cluster) {
    return MirroredPair.partition(cluster, Rest.TOPIC).leader();
  }

  private static Errors electUncleanly(SimulatedCluster cluster) throws IOException {
    try (TestClient client = cluster.client(cluster.controller())) {
      return Requests.electUncleanly(client, Rest.TOPIC);
    }
  }
}
