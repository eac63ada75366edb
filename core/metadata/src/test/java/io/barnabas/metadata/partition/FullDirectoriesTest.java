package io.barnabas.metadata.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Decision;
import io.barnabas.metadata.ImageCodec;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.Partitions;
import io.barnabas.metadata.cluster.BrokerHeartbeat;
import io.barnabas.metadata.partition.AlterPartition.Change;
import io.barnabas.metadata.partition.AlterPartition.Member;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Log directories that have no space for more records, and who leads what is there. */
class FullDirectoriesTest {
  private static final String ALL_IN_SYNC = "123 isr 123 led by 1";

  private static Uuid directory(int broker) {
    return new Uuid(4, broker);
  }

  private static Uuid second(int broker) {
    return new Uuid(5, broker);
  }

  /** Four brokers with two directories each, and a partition in the first ones. */
  private static ClusterImage cluster(String partition) {
    ClusterImage image = Partitions.cluster("aaaa", partition, Map.of());
    List<MetadataRecord> records = new ArrayList<>();
    image
        .brokers()
        .forEach((id, broker) ->
            records.add(
                new MetadataRecord.BrokerRegistered(
                    broker.withDirectories(List.of(directory(id), second(id)), List.of()))));
    ClusterImage next = image.apply(records);
    for (int broker : Partitions.of(next).replicas()) {
      next = isIn(next, broker, directory(broker));
    }
    return next;
  }

  private static ClusterImage isIn(ClusterImage image, int broker, Uuid directory) {
    AssignReplicasToDirs command =
        new AssignReplicasToDirs(
            broker,
            1,
            List.of(
                new AssignReplicasToDirs.Assignment(
                    Partitions.TOPIC, 0, Optional.of(directory), Optional.empty())));
    return image.apply(command.decide(image, 0).records());
  }

  private static ClusterImage full(ClusterImage image, int broker, Uuid... directories) {
    BrokerHeartbeat heartbeat =
        new BrokerHeartbeat(
            broker,
            1,
            Long.MAX_VALUE,
            false,
            false,
            List.of(),
            Optional.empty(),
            List.of(directories));
    ClusterImage next = image.apply(heartbeat.decide(image, 0).records());
    assertThat(heartbeat.decide(next, 0).records()).as("said again").isEmpty();
    return next;
  }

  @Test
  void anotherOneInSyncLeadsUntilNobodyHasSpace() {
    ClusterImage first = full(cluster(ALL_IN_SYNC), 1, directory(1));
    assertThat(Partitions.show(first)).isEqualTo("123 isr 123 led by 2");
    assertThat(Partitions.of(first).leaderEpoch()).isEqualTo(6);
    assertThat(ImageCodec.decode(ImageCodec.encode(first))).isEqualTo(first);
    ClusterImage two = full(first, 2, directory(2));
    assertThat(Partitions.show(two)).isEqualTo("123 isr 123 led by 3");
    ClusterImage all = full(two, 3, directory(3));
    assertThat(Partitions.of(all)).as("nobody else has room").isEqualTo(Partitions.of(two));
    ClusterImage room = full(all, 2);
    assertThat(Partitions.show(room)).isEqualTo("123 isr 123 led by 2");
    ClusterImage more = full(room, 1);
    assertThat(Partitions.of(more)).as("it can go on").isEqualTo(Partitions.of(room));
  }

  @ParameterizedTest
  @CsvSource({
    // Whoever is not in sync may lack records.
    "123 isr 1 led by 1, 123 isr 1 led by 1",
    "123 isr 13 led by 1, 123 isr 13 led by 3",
    "123 isr 123 led by 2, 123 isr 123 led by 2",
    "1 isr 1 led by 1, 1 isr 1 led by 1",
  })
  void onlyWhoIsInSyncTakesOver(String before, String after) {
    assertThat(Partitions.show(full(cluster(before), 1, directory(1)))).isEqualTo(after);
  }

  @Test
  void whatIsInAnotherDirectoryStaysWhereItIs() {
    ClusterImage image = cluster(ALL_IN_SYNC);
    assertThat(Partitions.show(full(image, 1, second(1)))).isEqualTo(ALL_IN_SYNC);
    ClusterImage unknown = isIn(image, 1, PartitionImage.UNASSIGNED);
    assertThat(Partitions.show(full(unknown, 1, second(1)))).isEqualTo(ALL_IN_SYNC);
    assertThat(Partitions.show(full(unknown, 1, second(1), directory(1))))
        .isEqualTo("123 isr 123 led by 2");
  }

  @Test
  void aPreferredLeaderComesBackOnlyWhenItHasSpace() {
    ClusterImage image = full(cluster(ALL_IN_SYNC), 1, directory(1));
    assertThat(RestorePreferredLeaders.candidatesIn(image)).isEmpty();
    Decision<List<ElectLeaders.Result>> elected =
        new ElectLeaders(ElectionType.PREFERRED, Optional.empty(), Optional.empty())
            .decide(image, 0);
    assertThat(elected.records()).isEmpty();
    assertThat(elected.response())
        .extracting(ElectLeaders.Result::error)
        .containsExactly(Errors.PREFERRED_LEADER_NOT_AVAILABLE);
    ClusterImage room = full(image, 1);
    Decision<Integer> restored =
        new RestorePreferredLeaders(RestorePreferredLeaders.candidatesIn(room)).decide(room, 0);
    assertThat(restored.response()).isEqualTo(1);
    assertThat(Partitions.show(room.apply(restored.records()))).isEqualTo(ALL_IN_SYNC);
  }

  @Test
  void whoComesToBeInSyncWithALeaderWithoutSpaceLeads() {
    ClusterImage image = full(cluster("123 isr 1 led by 1"), 1, directory(1));
    PartitionImage before = Partitions.of(image);
    Change change =
        new Change(
            Partitions.TOPIC,
            0,
            before.leaderEpoch(),
            before.partitionEpoch(),
            List.of(new Member(1, 1), new Member(3, 1)),
            false,
            List.of());
    var decision = new AlterPartition(1, 1, List.of(change)).decide(image, 0);
    assertThat(decision.response())
        .extracting(AlterPartition.Result::error)
        .containsExactly(Errors.NEW_LEADER_ELECTED);
    assertThat(Partitions.show(image.apply(decision.records()))).isEqualTo("123 isr 13 led by 3");
  }

  @Test
  void newPartitionsAreLedByWhoHasSpace() {
    ClusterImage image = full(cluster(ALL_IN_SYNC), 1, directory(1), second(1));
    PartitionImage made = new Elections(image).newPartition(List.of(1, 2)).orElseThrow();
    assertThat(Partitions.show(made)).isEqualTo("12 isr 2 led by 2");
    PartitionImage alone = new Elections(image).newPartition(List.of(1)).orElseThrow();
    assertThat(Partitions.show(alone)).isEqualTo("1 isr 1 led by 1");
  }

  @Test
  void thousandsOfPartitionsChangeTheirLeaderAtOnce() {
    List<MetadataRecord> records = new ArrayList<>();
    PartitionImage led = Partitions.of(cluster(ALL_IN_SYNC));
    for (int number = 1; number < 5_000; number++) {
      records.add(new MetadataRecord.PartitionAdded(Partitions.TOPIC, number, led));
    }
    ClusterImage image = full(cluster(ALL_IN_SYNC).apply(records), 1, directory(1));
    assertThat(image.topicById(Partitions.TOPIC).orElseThrow().partitions().values())
        .hasSize(5_000)
        .allMatch(partition -> partition.leader() == 2);
  }
}
