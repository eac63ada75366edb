package io.barnabas.metadata.history;

import static io.barnabas.metadata.Partitions.TOPIC;
import static io.barnabas.metadata.Partitions.cluster;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.metadata.Cause;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Command;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.Partitions;
import io.barnabas.metadata.RecordCodec;
import io.barnabas.metadata.ReleaseLevels;
import io.barnabas.metadata.cluster.BrokerHeartbeat;
import io.barnabas.metadata.cluster.FenceBrokers;
import io.barnabas.metadata.cluster.UnregisterBroker;
import io.barnabas.metadata.partition.AlterPartition;
import io.barnabas.metadata.partition.AssignReplicasToDirs;
import io.barnabas.metadata.partition.ElectLeaders;
import io.barnabas.metadata.partition.RestorePreferredLeaders;
import io.barnabas.metadata.topic.AlterPartitionReassignments;
import io.barnabas.reports.events.EventKind;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

/** The lines that commands lead to, after their records went through the metadata log. */
class DecisionEventsTest {
  private static final String WORDS = "Partition words-0: ";

  private static ClusterImage image(String brokers, String partition) {
    return cluster(brokers, partition, Map.of());
  }

  private static List<String> lines(ClusterImage image, Command<?> command) {
    return lines(image, command, ReleaseLevels.HISTORY);
  }

  private static List<String> lines(ClusterImage image, Command<?> command, short level) {
    List<MetadataRecord> records =
        RecordCodec.decode(RecordCodec.encode(command.decide(image, 0).records(), level));
    return DecisionEvents.of(image, records, 0).events().stream()
        .map(EventText::of)
        .map(line -> line.replace(WORDS, ""))
        .toList();
  }

  private static FenceBrokers fence(Cause... causes) {
    return new FenceBrokers(
        Arrays.stream(causes).map(cause -> new FenceBrokers.Incarnation(1, cause)).toList());
  }

  private static BrokerHeartbeat heartbeat(int id, boolean hung, boolean stops) {
    return new BrokerHeartbeat(id, 1, 1, hung, stops, List.of(), Optional.empty(), List.of());
  }

  private static AlterPartition propose(String isr, Cause... removals) {
    List<AlterPartition.Member> members =
        Partitions.digits(isr).stream().map(id -> new AlterPartition.Member(id, 1)).toList();
    return new AlterPartition(
        1,
        1,
        List.of(new AlterPartition.Change(TOPIC, 0, 5, 7, members, false, List.of(removals))));
  }

  private static AlterPartitionReassignments reassign(Optional<List<Integer>> replicas) {
    return new AlterPartitionReassignments(
        List.of(new AlterPartitionReassignments.Target(new TopicPartition("words", 0), replicas)),
        true);
  }

  private static ElectLeaders elect(ElectionType type) {
    return new ElectLeaders(type, Optional.empty(), Optional.empty());
  }

  @Test
  void brokersThatAreFencedTogetherKeepTheirOwnCauses() {
    String lost = ", because broker 2 lost its connection to the active controller";
    String silent = ", because broker 1 sent no heartbeat for 3000 ms";
    assertThat(
            lines(
                image("aaaa", "1234 isr 1234 led by 1"),
                fence(
                    Cause.of(Cause.Type.CONNECTION_LOST, 2),
                    Cause.of(Cause.Type.SESSION_TIMEOUT, 1, 3_000, 0))))
        .containsExactly(
            "Broker 2 is fenced" + lost,
            "Broker 1 is fenced" + silent,
            "Elected new leader 3 (was 1)" + silent + "; eligible replicas: 3,4; leader epoch 6",
            "Shrinking ISR from 1,2,3,4 to 3,4" + silent,
            "Shrinking ISR from 1,2,3,4 to 3,4" + lost);
  }

  @Test
  void belowTheLevelOfTheHistoryNoCauseIsStored() {
    assertThat(
            lines(
                image("aaaa", "12 isr 12 led by 1"),
                fence(Cause.of(Cause.Type.CONNECTION_LOST, 2)),
                (short) 1))
        .containsExactly("Broker 2 is fenced", "Shrinking ISR from 1,2 to 1");
  }

  @Test
  void aPartitionGoesOfflineAndComesBack() {
    assertThat(lines(image("aaaa", "12 isr 1 led by 1"), new UnregisterBroker(1)))
        .containsExactly(
            "Broker 1 is unregistered, because broker 1 was removed from the cluster",
            "Offline, with no leader (was 1), because broker 1 was removed from the cluster;"
                + " eligible replicas: none; leader epoch 6");
    assertThat(lines(image("faaa", "12 isr 1 led by -"), heartbeat(1, false, false)))
        .last()
        .isEqualTo(
            "Elected new leader 1 (was none), because the replica on broker 1 came back; eligible"
                + " replicas: 1; leader epoch 6");
  }

  @Test
  void heartbeatsTellAShutdownFromAHungDisk() {
    ClusterImage image = image("aaaa", "12 isr 12 led by 1");
    assertThat(lines(image, heartbeat(1, false, true)))
        .hasSize(3)
        .allMatch(line -> line.contains("because broker 1 began a controlled shutdown"));
    assertThat(lines(image, heartbeat(1, true, false)))
        .hasSize(3)
        .allMatch(line -> line.contains("because a disk of broker 1 hung"));
  }

  @Test
  void uncleanElectionsAreNamed() {
    ClusterImage allowed =
        cluster("aaaa", "12 isr 1 led by 1", Map.of("unclean.leader.election.enable", "true"));
    assertThat(lines(allowed, fence(Cause.of(Cause.Type.CONNECTION_LOST, 1))))
        .anyMatch(line ->
            line.startsWith("Unclean election of new leader 2 (was 1), because broker 1 lost"));
    assertThat(lines(image("faaa", "12 isr 1 led by -"), elect(ElectionType.UNCLEAN)))
        .contains(
            "Unclean election of new leader 2 (was none), because a client requested an unclean"
                + " leader election; eligible replicas: none; leader epoch 6",
            "Shrinking ISR from 1,2 to 2, because broker 1 was fenced");
  }

  @Test
  void preferredElectionsSayWhoStartedThem() {
    ClusterImage image = image("aaaa", "12 isr 12 led by 2");
    assertThat(lines(image, elect(ElectionType.PREFERRED)))
        .singleElement()
        .asString()
        .contains("because a client requested a preferred leader election");
    assertThat(
            lines(image, new RestorePreferredLeaders(RestorePreferredLeaders.candidatesIn(image))))
        .singleElement()
        .asString()
        .contains("because the automatic leader rebalance");
  }

  @Test
  void aLeaderSaysWhyEachFollowerLeaves() {
    ClusterImage image = image("aaaa", "1234 isr 1234 led by 1");
    assertThat(
            lines(
                image,
                propose(
                    "1",
                    Cause.of(Cause.Type.FOLLOWER_SLOW, 3, 31_000, 500),
                    Cause.of(Cause.Type.FOLLOWER_SILENT, 2, 30_000, 9))))
        .map(line -> line.replace("Shrinking ISR from 1,2,3,4 to 1, because ", ""))
        .containsExactly(
            "broker 2 had not fetched for 30000 ms",
            "broker 3 fetched, but had not caught up for 31000 ms, and was 500 offsets behind",
            "the leader proposed it without naming a cause");
  }

  @Test
  void aFollowerThatCatchesUpIsNotWhyAHungLeaderGoes() {
    assertThat(lines(image("haaa", "12 isr 1 led by 1"), propose("12")))
        .containsExactly(
            "Expanding ISR from 1 to 1,2, because broker 2 caught up with the leader",
            "Elected new leader 2 (was 1), because a disk of broker 1 hung; eligible replicas: 2;"
                + " leader epoch 6",
            "Shrinking ISR from 1,2 to 2, because a disk of broker 1 hung");
  }

  @Test
  void aReassignmentBeginsAndEnds() {
    assertThat(lines(image("aaaa", "1 isr 1 led by 1"), reassign(Optional.of(List.of(2)))))
        .containsExactly(
            "Reassigning replicas from 1 to 2,1, because a client requested a reassignment",
            "Adding a replica on broker 2, because a client requested a reassignment");
    ClusterImage moving = image("aaaa", "21 isr 1 adding 2 removing 1 led by 1");
    assertThat(lines(moving, propose("12")))
        .containsExactly(
            "Reassigning replicas from 2,1 to 2, because a reassignment completed",
            "Expanding ISR from 1 to 1,2, because broker 2 caught up with the leader",
            "Elected new leader 2 (was 1), because a reassignment completed; eligible replicas: 2;"
                + " leader epoch 6",
            "Shrinking ISR from 1,2 to 2, because a reassignment completed");
    assertThat(lines(moving, reassign(Optional.empty())))
        .containsExactly(
            "Reassigning replicas from 2,1 to 1, because a client cancelled a reassignment");
  }

  @Test
  void aCorruptReplicaLeavesTheIsr() {
    AssignReplicasToDirs.Assignment lost =
        new AssignReplicasToDirs.Assignment(TOPIC, 0, Optional.empty(), Optional.empty());
    assertThat(
            lines(
                image("aaaa", "12 isr 12 led by 1"), new AssignReplicasToDirs(2, 1, List.of(lost))))
        .containsExactly(
            "Shrinking ISR from 1,2 to 1, because the replica on broker 2 was corrupt or lacked"
                + " records");
  }

  @Test
  void theStoredOrdinalsNeverChange() {
    assertThat(Arrays.toString(Cause.Type.values()))
        .startsWith(
            "[UNRECORDED, CREATED, FIRST_START, RESTART, CRASH, OLD_FILES, CONTROLLED_SHUTDOWN,"
                + " CONNECTION_LOST, CONNECTION_REFUSED, SESSION_TIMEOUT, HEARTBEAT, FENCED,"
                + " UNREGISTERED, DISK_HUNG, DISK_FULL, DISK_FAILED, DISK_RESPONDS, DISK_FREED,"
                + " REPLICA_CORRUPT, REPLICA_RETURNED, PREFERRED_AUTOMATIC, PREFERRED_REQUESTED,"
                + " UNCLEAN_REQUESTED, CONFIG_CHANGED, REASSIGNMENT_STARTED,"
                + " REASSIGNMENT_COMPLETED, REASSIGNMENT_CANCELLED, FOLLOWER_SILENT, FOLLOWER_SLOW,"
                + " FOLLOWER_STUCK, FOLLOWER_CAUGHT_UP, LEADER_PROPOSAL, RESTORE, REBOOTSTRAP,"
                + " QUORUM_ELECTION");
    assertThat(Arrays.toString(EventKind.values()))
        .startsWith(
            "[PARTITION_CREATED, LEADER_CHANGED, ISR_SHRANK, ISR_EXPANDED, REPLICAS_CHANGED,"
                + " REPLICA_ADDED, BROKER_REGISTERED, BROKER_UNFENCED, BROKER_FENCED,"
                + " BROKER_SHUTTING_DOWN, BROKER_UNREGISTERED, DISK_IMPAIRED, DISK_RECOVERED,"
                + " CONTROLLER_CHANGED, BALANCER_STALLED, BALANCER_STALL_ENDED, BALANCER_PAUSED,"
                + " BALANCER_RESUMED, MAINTENANCE_BEGAN, MAINTENANCE_ENDED,"
                + " VOTER_REPLACEMENT_BEGAN, VOTER_REPLACEMENT_ENDED");
  }
}
