package io.barnabas.admin.explain.topic;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.admin.client.MissingNode;
import io.barnabas.admin.explain.Finding;
import io.barnabas.admin.explain.Severity;
import io.barnabas.admin.explain.Step;
import io.barnabas.admin.explain.TopicCause;
import io.barnabas.admin.explain.UncleanElectionAdvice;
import io.barnabas.admin.topics.PartitionPage;
import io.barnabas.admin.topics.PartitionView;
import io.barnabas.reports.json.Json;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import org.apache.kafka.common.Node;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The causes that a cluster of real processes cannot be given without root. */
class ReplicaFindingsTest {
  /** Node 3 is fenced, and node 4 is not registered. */
  private static final BrokerStates BROKERS =
      new BrokerStates(
          IntStream.rangeClosed(1, 3).mapToObj(id -> new Node(id, "h", id, null, id == 3)).toList(),
          List.of());

  private static final String LEADER = "{'node':1,'source':'OWN','leader':true,'inSync':true}";

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "'node':2,'disk':'FULL','refusing':true | DISK_FULL",
        "'node':3,'disk':'HUNG' | DISK_HUNG",
        "'node':2,'disk':'FAILED' | DISK_FAILED",
        "'node':2,'offlineReason':'it is corrupt' | REPLICA_OFFLINE",
        "'node':3,'sinceFetchMs':90000,'lag':5 | BROKER_FENCED",
        "'node':4 | BROKER_UNREGISTERED",
        "'node':2,'fetchError':'no such topic' | FOLLOWER_FETCH_FAILS",
        "'node':2,'refusing':true,'sinceFetchMs':1,'lag':5 | FOLLOWER_STUCK",
        "'node':2,'sinceFetchMs':90000,'lag':5 | FOLLOWER_NOT_FETCHING",
        "'node':2,'sinceFetchMs':90000,'lag':5,'adding':true | FOLLOWER_NOT_FETCHING",
        "'node':2,'sinceFetchMs':9000,'lag':5,'throttled':true | FOLLOWER_THROTTLED",
        "'node':2,'sinceFetchMs':1,'lag':5 | FOLLOWER_BEHIND",
        "'node':2,'sinceFetchMs':1,'lag':5,'adding':true | REASSIGNING",
        "'node':2,'lag':0 | REPLICA_OUT_OF_SYNC"
      })
  void aReplicaOutsideTheIsrHasOneCause(String follower, TopicCause cause) {
    String replicas = LEADER + ",{'source':'OWN'," + follower + "}";
    assertThat(findings(List.of(), partition(0, "'leader':1,'isr':[1]", replicas)))
        .singleElement()
        .matches(finding -> finding.is(cause) && finding.severity() == cause.severity());
  }

  @Test
  void partitionsWithTheSameCauseShareAFinding() {
    String replicas = LEADER + ",{'node':3,'source':'NONE'}";
    PartitionView[] partitions =
        IntStream.range(0, 5)
            .mapToObj(number -> partition(number, "'leader':1,'isr':[1]", replicas))
            .toArray(PartitionView[]::new);
    assertThat(findings(List.of(), partitions))
        .extracting(Finding::what)
        .containsExactly(
            "t-0, t-1 and 3 more partitions are under-replicated: node 3 is not in the ISR.");
  }

  @Test
  void theAdviceToRemoveABrokerSaysWhatThatNeeds() {
    assertThat(BROKERS.fencedBrokerFinding(3, true).steps().getLast().text())
        .contains("empty directory", "has a leader, and a running broker");
    PartitionView onUnregistered =
        partition(0, "'leader':1,'isr':[1]", LEADER + ",{'node':4,'source':'NONE'}");
    assertThat(findings(List.of(), onUnregistered).getFirst().steps().getFirst().text())
        .contains("has a leader, and a running broker");
  }

  @Test
  void anOfflinePartitionWaitsOnlyForItsEligibleReplicas() {
    String replicas =
        "{'node':3,'source':'NONE'},{'node':4,'source':'NONE'},{'node':2,'source':'OWN'}";
    List<Finding> findings = findings(List.of(), partition(7, "'elr':[3]", replicas));
    assertThat(findings).extracting(Finding::cause).containsExactly("BROKER_FENCED");
    assertThat(findings.getFirst().severity()).isEqualTo(Severity.ERROR);
    assertThat(findings.getFirst().steps().getLast().command())
        .contains("barnabas cluster elect-unclean t:7");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "'node':1,'corrupt':true,'offlineReason':'hidden' | true",
        "'node':1,'offlineReason':'hidden','recoveryWait':'DIRECTORY_GONE' | true",
        "'node':1,'offlineReason':'hidden','recoveryWait':'AMBIGUOUS_TAIL' | true",
        "'node':3,'corrupt':true,'offlineReason':'hidden' | false",
        "'node':3,'corrupt':true | false"
      })
  void anyReplicaOnARunningNodeIsTheLastResort(String replica, boolean canBeElected) {
    PartitionView partition = partition(7, "'isr':[1,3]", "{'source':'NONE'," + replica + "}");
    assertThat(findings(List.of(), partition).getFirst().steps())
        .filteredOn(
            step -> step.command().equals(Optional.of("barnabas cluster elect-unclean t:7")))
        .hasSize(canBeElected ? 1 : 0);
  }

  @Test
  void anElectionIsNotAdvisedForALeaderThatItWouldNotReplace() {
    String leader = "{'node':1,'source':'NONE','leader':true,'inSync':true,'offlineReason':'full'}";
    assertThat(findings(List.of(), partition(0, "'leader':1,'isr':[1]", leader)).getFirst().steps())
        .noneMatch(UncleanElectionAdvice::isUncleanElection);
  }

  @Test
  void theFirstOfflinePartitionsGetTheirOwnCommandsAndTheOthersAreCounted() {
    String replica = "{'node':1,'source':'NONE','corrupt':true,'offlineReason':'hidden'}";
    PartitionView[] partitions =
        IntStream.range(0, 12)
            .mapToObj(number -> partition(number, "'isr':[1]", replica))
            .toArray(PartitionView[]::new);
    List<Step> steps =
        findings(List.of(), partitions).getFirst().steps().stream()
            .filter(UncleanElectionAdvice::isUncleanElection)
            .toList();
    assertThat(steps.stream().flatMap(step -> step.command().stream()))
        .containsExactlyElementsOf(
            IntStream.range(0, 10)
                .mapToObj(it -> "barnabas cluster elect-unclean t:" + it)
                .toList());
    assertThat(steps.getLast().text()).contains("2 further partitions");
  }

  @Test
  void aLeaderWithAFullDiskIsAnErrorAndASilentOneAWarning() {
    String full = LEADER.replace("}", ",'disk':'FULL'}");
    assertThat(findings(List.of(), partition(0, "'leader':1,'isr':[1]", full)))
        .singleElement()
        .matches(it -> it.is(TopicCause.DISK_FULL) && it.severity() == Severity.ERROR);
    PartitionView unreported = partition(0, "'leader':1,'isr':[1]", LEADER.replace("OWN", "NONE"));
    assertThat(findings(List.of(missing(MissingNode.Reason.SILENT)), unreported))
        .extracting(Finding::cause)
        .containsExactly("LEADER_SILENT");
    assertThat(findings(List.of(missing(MissingNode.Reason.TOO_OLD)), unreported)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"2, 4, 6, true", "2, 6, 6, false", "1, 4, 6, false"})
  void recordsAboveAStoppedHighWatermarkAreNamed(
      int minIsr, long highWatermark, long logEnd, boolean isNamed) {
    String offsets = ",'highWatermark':%s,'logEndOffset':%s}".formatted(highWatermark, logEnd);
    String replicas = LEADER.replace("}", offsets) + ",{'node':3,'source':'NONE'}";
    List<Finding> findings =
        findings(List.of(), partition(0, minIsr, "'leader':1,'isr':[1]", replicas));

    assertThat(findings).hasSize(isNamed ? 2 : 1);
    assertThat(findings.getFirst().cause()).isEqualTo("BROKER_FENCED");
    if (isNamed) {
      Finding stopped = findings.getLast();
      assertThat(stopped.cause()).isEqualTo("HIGH_WATERMARK_STOPPED");
      assertThat(stopped.details())
          .containsExactly("t-0 has the high watermark 4 and the log end offset 6.");
      assertThat(stopped.steps().getLast().command())
          .contains("barnabas topics config set t min.insync.replicas=1");
    }
  }

  private static MissingNode missing(MissingNode.Reason reason) {
    return new MissingNode(1, reason, "", "", OptionalLong.empty());
  }

  private static PartitionView partition(int number, String state, String replicas) {
    return partition(number, 1, state, replicas);
  }

  private static PartitionView partition(int number, int minIsr, String state, String replicas) {
    return Json.read(
        "{'topic':'t','partition':%s,'leaderEpoch':0,'minIsr':%s,%s,'replicas':[%s]}"
            .formatted(number, minIsr, state, replicas)
            .replace('\'', '"'),
        PartitionView.class);
  }

  private static List<Finding> findings(List<MissingNode> missing, PartitionView... partitions) {
    PartitionPage page =
        new PartitionPage(0, Optional.empty(), partitions.length, List.of(partitions), missing);
    return ReplicaFindings.of(page, BROKERS);
  }
}
