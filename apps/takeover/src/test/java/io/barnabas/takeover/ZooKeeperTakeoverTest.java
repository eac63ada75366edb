package io.barnabas.takeover;

import static io.barnabas.takeover.StoppedKafka.ALL;
import static io.barnabas.takeover.StoppedKafka.data;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.log.disk.AtomicFiles;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.takeover.directory.KafkaDirectory;
import io.barnabas.takeover.findings.Findings;
import io.barnabas.takeover.plan.Plan;
import io.barnabas.takeover.plan.Planner;
import io.barnabas.takeover.source.KafkaMetadata;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A broker that had its metadata in ZooKeeper, and becomes a voter. */
class ZooKeeperTakeoverTest {
  private static final String OPEN_PORT = "the new listener CONTROLLER://kafka1:9093 does not";

  private final StoppedKafka kafka = new StoppedKafka();

  ZooKeeperTakeoverTest() throws IOException {}

  @BeforeEach
  void useZooKeeper() throws IOException {
    AtomicFiles.replace(
        kafka.disk,
        data(1).resolve("meta.properties"),
        "version=0\nbroker.id=1\ncluster.id=%s\n".formatted(StoppedKafka.CLUSTER_ID));
    kafka.settings.put("listeners", "PLAINTEXT://kafka1:9092");
  }

  @Test
  void anOpenControllerPortAmongClosedListenersNeedsADecision() {
    kafka.settings.put("listeners", "SASL_PLAINTEXT://kafka1:9092,SSL://kafka1:9094");
    kafka.settings.put("listener.name.ssl.ssl.client.auth", "required");
    assertThat(apply().obstacles()).singleElement().asString().contains(OPEN_PORT);

    kafka.settings.put(
        "listener.security.protocol.map",
        "SASL_PLAINTEXT:SASL_PLAINTEXT,SSL:SSL,CONTROLLER:PLAINTEXT");
    Outcome decided = apply();
    assertThat(decided.obstacles()).isEmpty();
    assertThat(decided.notes()).anyMatch(note -> note.contains(OPEN_PORT));
  }

  @Test
  void anOpenControllerPortIsNoObstacleBesideAnOpenListener() {
    kafka.settings.put("listeners", "SASL_PLAINTEXT://kafka1:9092,SSL://kafka1:9094");
    assertThat(apply().obstacles()).isEmpty();
  }

  @Test
  void aControlPlaneListenerOfTheControllersNameMustHaveTheVotersPort() {
    kafka.settings.put("listeners", "PLAINTEXT://kafka1:9092,CONTROLLER://kafka1:9091");
    assertThat(apply().obstacles())
        .singleElement()
        .asString()
        .contains("would listen at CONTROLLER://kafka1:9091");

    kafka.settings.put("listeners", "PLAINTEXT://kafka1:9092,CONTROLLER://kafka1:9093");
    assertThat(apply().obstacles()).isEmpty();
  }

  @Test
  void aBrokerThatHasRunSinceThePlanRefusesItWithoutALeaderChange() {
    Plan early = plan();
    kafka.world.jumpWallClock(60_000);
    kafka.world.run(
        () -> AtomicFiles.replace(kafka.disk, data(1).resolve(KafkaDirectory.CLEAN_STOP), "{}"));

    assertThat(kafka.apply(1, early, false).obstacles())
        .singleElement()
        .asString()
        .contains("newer than the plan");
    assertThat(apply().obstacles()).isEmpty();
  }

  @Test
  void theAdviceForFilesThatWereCopiedAfterThePlanMakesItApply() throws IOException {
    Plan plan = plan();
    Path marker = data(1).resolve(KafkaDirectory.CLEAN_STOP);
    kafka.disk.setLastModifiedMillis(marker, plan.madeAtMs().orElseThrow() + 30_000);
    kafka.world.jumpWallClock(60_000);
    assertThat(kafka.apply(1, plan, false).obstacles())
        .singleElement()
        .asString()
        .contains("touch -t 200001010000 " + marker);

    kafka.disk.setLastModifiedMillis(marker, 0);
    assertThat(kafka.apply(1, plan, false).obstacles()).isEmpty();
  }

  /** No new plan would be newer than such a file. */
  @Test
  void aFileTimeInTheFutureIsNoObstacle() throws IOException {
    kafka.disk.setLastModifiedMillis(
        data(1).resolve(KafkaDirectory.CLEAN_STOP), plan().madeAtMs().orElseThrow() + 3_600_000);
    assertThat(apply().obstacles()).isEmpty();
  }

  private Outcome apply() {
    return kafka.apply(1, plan(), false);
  }

  private Plan plan() {
    var broker = new KafkaMetadata.Broker(-1, Optional.empty(), List.of());
    var topic =
        new KafkaMetadata.Topic(
            "t",
            Optional.of(StoppedKafka.TOPIC_ID),
            Map.of(0, new PartitionImage(ALL, ALL, 1, 0, 0)));
    var metadata =
        new KafkaMetadata(
            StoppedKafka.CLUSTER_ID,
            new KafkaMetadata.Position(-1, 100),
            Map.of(1, broker, 2, broker, 3, broker),
            List.of(topic),
            Map.of(),
            Map.of(),
            0,
            new KafkaMetadata.Security(List.of(), Map.of(), Map.of(), List.of()),
            Map.of());
    return kafka.on(1, file -> Planner.plan(kafka.world, metadata, file, new Findings()));
  }
}
