package io.barnabas.takeover;

import static io.barnabas.takeover.StoppedKafka.ALL;
import static io.barnabas.takeover.StoppedKafka.VOTERS;
import static io.barnabas.takeover.StoppedKafka.data;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.control.identity.TakeoverStage;
import io.barnabas.control.membership.RestoreMark;
import io.barnabas.takeover.directory.KafkaDirectory;
import io.barnabas.takeover.plan.Plan;
import io.barnabas.world.Disk;
import io.barnabas.world.World;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.function.Predicate;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.metadata.NoOpRecord;
import org.apache.kafka.common.metadata.PartitionRecord;
import org.apache.kafka.common.metadata.TopicRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Lost disks, the controllers' metadata logs, and the settings of a KRaft cluster. */
class KraftTakeoverTest {
  private static final String VOTERS_SETTING = "controller.quorum.voters";
  private static final String SERVERS_SETTING = "controller.quorum.bootstrap.servers";
  private static final Uuid OTHER_TOPIC = new Uuid(8, 8);

  private final StoppedKafka kafka = new StoppedKafka();

  KraftTakeoverTest() throws IOException {}

  @Test
  void aNodeWithAnEmptyDiskGetsThePlanAndCannotLeadWithoutAComparison() throws IOException {
    kafka.loseDisk(1);
    Plan plan = kafka.plan(2, 3).plan().orElseThrow();
    assertThat(kafka.check(1, 2).obstacles()).anyMatch(has("If the disk is lost, apply with"));

    assertThat(kafka.apply(1, plan, true).obstacles()).isEmpty();

    assertThat(TakeoverStage.of(kafka.disk, data(1))).isEqualTo(TakeoverStage.TAKEN_OVER);
    assertThat(kafka.disk.exists(data(1).resolve(TakeoverStage.INITIAL_METADATA))).isTrue();
    assertThat(RestoreMark.PARTITIONS.isIn(kafka.disk, data(1))).isTrue();
    assertThat(kafka.undo(1).isDone()).isTrue();
    assertThat(kafka.disk.list(data(1))).isEmpty();
  }

  @Test
  void anEmptyDiskIsAnObstacleEvenIfItsReplicasWereInNoIsr() throws IOException {
    var partition =
        new PartitionRecord()
            .setPartitionId(0)
            .setLeaderEpoch(0)
            .setTopicId(StoppedKafka.TOPIC_ID)
            .setReplicas(ALL);
    kafka.log(ALL, partition.setIsr(List.of(3)).setLeader(3));
    kafka.loseDisk(1);

    assertThat(kafka.apply(1, kafka.plan(2, 3).plan().orElseThrow(), false).obstacles())
        .singleElement()
        .matches(has("Mount its disk"));
    assertThat(kafka.disk.list(data(1))).isEmpty();
  }

  @Test
  void theLastControllerAcceptsAPlanThatLacksOnlyItsElection() throws IOException {
    kafka.elect(3);
    kafka.log(List.of(3), new NoOpRecord());
    Takeover.Planned planned = kafka.plan(1, 2);

    assertThat(kafka.apply(3, planned.plan().orElseThrow(), false).obstacles()).isEmpty();
    assertThat(planned.outcome().notes())
        .anyMatch(has("lacks the metadata of the controllers [3]"));
  }

  @Test
  void aLogThatHasDivergedBeforeThePlansEndRefusesIt() throws IOException {
    kafka.log(List.of(1, 2), new NoOpRecord());
    kafka.forgetLastRecord();
    kafka.elect(3);

    assertThat(kafka.apply(3, kafka.plan(1, 2).plan().orElseThrow(), false).obstacles())
        .singleElement()
        .matches(has("newer than the plan"));
  }

  @Test
  void theAdviceAfterAnOutdatedPlanLeadsToOneThatAllAccept() throws IOException {
    kafka.log(List.of(3), new TopicRecord().setName("later").setTopicId(OTHER_TOPIC));
    kafka.log(List.of(3), new NoOpRecord());
    Plan early = kafka.plan(1, 2).plan().orElseThrow();
    assertThat(kafka.apply(1, early, false).obstacles()).isEmpty();

    assertThat(kafka.apply(3, early, false).obstacles())
        .singleElement()
        .matches(has("takeover undo"));
    assertThat(kafka.plan(1, 2, 3).outcome().obstacles())
        .singleElement()
        .matches(has("takeover undo"));

    assertThat(kafka.undo(1).isDone()).isTrue();
    Plan complete = kafka.plan(1, 2, 3).plan().orElseThrow();
    ALL.forEach(id -> assertThat(kafka.apply(id, complete, false).obstacles()).isEmpty());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          kafka1:9093                                       | leads only to [1, 2]
          kafka1:9093,kafka2:9093,kafka3:9093,retired:9093 | retired:9093 is not the address
          controllers:9093                                  | controllers:9093 is not the address
          """)
  void bootstrapServersThatAreNotKafkasVotersAreAnObstacle(String servers, String reason)
      throws IOException {
    kafka.logVoters();
    Plan plan = kafka.plan(1, 2, 3).plan().orElseThrow();
    kafka.settings.remove(VOTERS_SETTING);
    kafka.settings.put(SERVERS_SETTING, servers);

    for (Outcome outcome : List.of(kafka.check(2), kafka.apply(2, plan, false))) {
      assertThat(outcome.obstacles())
          .singleElement()
          .asString()
          .contains(reason, VOTERS_SETTING + "=" + VOTERS);
    }
    kafka.settings.put(VOTERS_SETTING, VOTERS);
    assertThat(kafka.apply(2, plan, false).obstacles()).isEmpty();
  }

  @Test
  void completeBootstrapServersNeedNoChangeAndBrokersNeedOnlyOne() throws IOException {
    kafka.logVoters();
    kafka.settings.remove(VOTERS_SETTING);
    kafka.settings.put(SERVERS_SETTING, "KAFKA1:9093,kafka3:9093");
    assertThat(kafka.check(2).obstacles()).isEmpty();
    kafka.settings.put(SERVERS_SETTING, "kafka1:9093");
    kafka.settings.put("process.roles", "broker");
    assertThat(kafka.check(2).obstacles()).isEmpty();
  }

  /** The names of pods and containers have addresses only while these run. */
  @Test
  void otherNamesOfTheVotersAreNoObstacleWhileTheyHaveNoAddress() throws IOException {
    kafka.logVoters();
    Plan plan = kafka.plan(1, 2, 3).plan().orElseThrow();
    kafka.settings.remove(VOTERS_SETTING);
    kafka.settings.put(SERVERS_SETTING, "kafka1.svc:9093,kafka2.svc:9093,kafka3.svc:9093");

    Outcome applied = kafka.apply(2, plan, false);

    assertThat(applied.obstacles()).isEmpty();
    assertThat(applied.notes()).anyMatch(has("each names a different one of these voters"));
  }

  @Test
  void aRetiredServerInPlaceOfAVoterThatHasAnAddressIsAnObstacle() throws IOException {
    kafka.logVoters();
    var _ = kafka.world.machine("kafka3");
    kafka.settings.remove(VOTERS_SETTING);
    kafka.settings.put(SERVERS_SETTING, "kafka1:9093,kafka2:9093,retired:9093");
    assertThat(kafka.check(2).obstacles()).singleElement().matches(has("retired:9093 is not"));
  }

  @Test
  void aVoterMayBeLeftOutButARetiredOneIsAnObstacle() throws IOException {
    kafka.logVoters();
    kafka.settings.put(VOTERS_SETTING, "2@kafka2:9093,3@kafka3:9093");
    Outcome fewer = kafka.check(2);
    assertThat(fewer.obstacles()).isEmpty();
    assertThat(fewer.notes()).anyMatch(has("Kafka's voters are " + VOTERS));

    kafka.settings.put(VOTERS_SETTING, VOTERS + ",9@retired:9093");
    assertThat(kafka.check(2).obstacles()).singleElement().matches(has("The voters [9]"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          listeners                | SSL://k:9094,PLAINTEXT://k:9092 | inter.broker.listener.name
          controller.quorum.voters | 1@k:9093,2@k:9093               | the same address
          controller.quorum.voters | ''                              | quorum is static
          """)
  void checkFindsSettingsThatWouldStopTheMove(String name, String value, String reason) {
    kafka.settings.put(name, value);
    assertThat(kafka.check(1).obstacles()).anyMatch(has(reason));
  }

  @Test
  void checkFindsThatCopiesOfTheSegmentsDoNotFit() throws IOException {
    assertThat(kafka.check(1).notes()).anyMatch(has("has no hard links"));
    kafka.disk.resize(64 << 20);
    assertThat(kafka.check(1).obstacles()).singleElement().matches(has("without hard links"));
  }

  @Test
  void aNewDiskOfAnotherUserIsAnObstacle() throws IOException {
    kafka.loseDisk(1);
    Plan plan = kafka.plan(2, 3).plan().orElseThrow();
    Disk readOnly = overriding(Disk.class, kafka.disk, "isWritable", false);
    World world = overriding(World.class, kafka.world, "disk", readOnly);

    assertThat(kafka.on(1, file -> new Takeover(world, file).apply(plan, true)).obstacles())
        .singleElement()
        .matches(has("is not writable"));
  }

  /** The same object, except that one method has a fixed result. */
  private static <T> T overriding(Class<T> type, T real, String name, Object result) {
    InvocationHandler handler =
        (_, method, arguments) ->
            method.getName().equals(name) ? result : method.invoke(real, arguments);
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }

  @Test
  void checkNamesTheLimitOfBatchesAndTheSettingThatAllFilesShare() {
    kafka.settings.put("min.insync.replicas", "2");
    assertThat(kafka.check(1).notes())
        .anyMatch(has("raise max.decompressed.message.bytes"))
        .anyMatch(has("all brokers must have min.insync.replicas=2"));
    kafka.settings.put("max.decompressed.message.bytes", "1000000000");
    assertThat(kafka.check(1).notes()).noneMatch(has("decompressed"));
  }

  @Test
  void theUncleanElectionOfASingleReplicaIsAnnounced() throws IOException {
    var partition =
        new PartitionRecord()
            .setPartitionId(0)
            .setLeaderEpoch(0)
            .setTopicId(StoppedKafka.TOPIC_ID)
            .setLeader(1);
    kafka.log(ALL, partition.setReplicas(List.of(1)).setIsr(List.of(1)));
    assertThat(kafka.check(1).notes()).noneMatch(has("election unclean"));
    kafka.disk.delete(data(1).resolve(KafkaDirectory.CLEAN_STOP));
    assertThat(kafka.check(1).notes()).anyMatch(has("election unclean"));
  }

  private static Predicate<String> has(String part) {
    return sentence -> sentence.contains(part);
  }
}
