package io.barnabas.admin.explain.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.barnabas.admin.cluster.BrokerDisks;
import io.barnabas.admin.cluster.ClusterTasks;
import io.barnabas.admin.cluster.ClusterView;
import io.barnabas.admin.cluster.ClusterView.Member;
import io.barnabas.admin.cluster.QuorumView;
import io.barnabas.admin.cluster.RecordLosses;
import io.barnabas.admin.explain.Finding;
import io.barnabas.admin.explain.Severity;
import io.barnabas.admin.explain.TopicCause;
import io.barnabas.admin.explain.topic.BrokerStates;
import io.barnabas.metadata.cluster.IntendedVoters;
import io.barnabas.reports.node.DiskReport;
import io.barnabas.reports.node.DiskState;
import io.barnabas.reports.node.NodeReport;
import io.barnabas.reports.node.PartitionCounts;
import io.barnabas.reports.node.Rates;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import org.junit.jupiter.api.Test;

class HealthFindingsTest {
  private static Member member(int id, Member.State state, Optional<BrokerDisks> disks) {
    return new Member(
        id, "h:1", Optional.empty(), true, false, false, state, 0, 0, disks, OptionalLong.empty());
  }

  private static List<Finding> findings(
      OptionalInt leader, List<Finding> replicas, Member... members) {
    return findings(leader, replicas, Map.of(), members);
  }

  private static List<Finding> findings(
      OptionalInt leader,
      List<Finding> replicas,
      Map<Integer, NodeReport> reports,
      Member... members) {
    return findings(leader, replicas, reports, List.of(), List.of(members));
  }

  private static List<Finding> findings(
      OptionalInt leader,
      List<Finding> replicas,
      Map<Integer, NodeReport> reports,
      List<Integer> conflicting,
      List<Member> members) {
    QuorumView quorum =
        new QuorumView(
            leader.isPresent() ? QuorumView.State.LED : QuorumView.State.LEADERLESS,
            "",
            leader,
            1,
            List.of(new QuorumView.Controller(1, Optional.empty(), OptionalLong.empty(), false)),
            List.of(),
            Optional.empty(),
            IntendedVoters.UNKNOWN,
            Optional.empty(),
            conflicting);
    ClusterView view =
        new ClusterView(
            "id",
            List.of(),
            OptionalInt.of(0),
            quorum,
            leader,
            members,
            0,
            Optional.empty(),
            Optional.empty(),
            ClusterTasks.NONE,
            RecordLosses.NONE,
            0,
            List.of(),
            Map.of());
    return new HealthFindings(view, new BrokerStates(List.of(), List.of()), reports, replicas)
        .all();
  }

  @Test
  void aNodeWithConflictingMetadataIsNotTakenForLost() {
    Finding effect =
        Finding.of(TopicCause.BROKER_FENCED, "t-0 is under-replicated.").onNode(OptionalInt.of(2));
    List<Member> members =
        List.of(
            member(1, Member.State.OK, Optional.empty()),
            member(2, Member.State.FENCED, Optional.empty()));

    List<Finding> found =
        findings(OptionalInt.of(1), List.of(effect), Map.of(), List.of(2), members);

    assertThat(found)
        .extracting(Finding::cause, it -> it.node().getAsInt(), Finding::severity)
        .containsExactly(tuple("METADATA_CONFLICT", 2, Severity.ERROR));
    assertThat(found.getFirst().details()).containsExactly("t-0 is under-replicated.");
    assertThat(found.getFirst().steps())
        .satisfiesExactly(
            keep -> assertThat(keep.text()).contains("cluster recover' on node 2", "That loses"),
            giveUp -> assertThat(giveUp.text()).contains("barnabas restore", "That loses"));
  }

  @Test
  void eachProblemNamesItsNodeAndTakesInItsEffects() {
    Finding effect =
        Finding.of(TopicCause.BROKER_FENCED, "t-0 is offline.")
            .withSeverity(Severity.ERROR)
            .onNode(OptionalInt.of(2));
    List<Finding> found =
        findings(
            OptionalInt.of(1),
            List.of(effect),
            member(
                1, Member.State.OK, Optional.of(new BrokerDisks(0, List.of("/a"), List.of("/b")))),
            member(2, Member.State.FENCED, Optional.empty()),
            member(3, Member.State.SILENT, Optional.empty()));

    assertThat(found)
        .extracting(Finding::cause, it -> it.node().getAsInt(), Finding::severity, Finding::what)
        .containsExactly(
            tuple("BROKER_FENCED", 2, Severity.ERROR, "Node 2 is fenced."),
            tuple(
                "NODE_SILENT", 3, Severity.WARNING, "Node 3 does not respond, and is not fenced."),
            tuple("DISK_FAILED", 1, Severity.ERROR, "The disk of /a on node 1 has failed."),
            tuple("DISK_FULL", 1, Severity.ERROR, "The disk of /b on node 1 is full."));
    assertThat(found.getFirst().details()).containsExactly("t-0 is offline.");
    assertThat(found).allSatisfy(finding -> assertThat(finding.steps()).isNotEmpty());
  }

  @Test
  void theRemedyForAFullDiskComesBeforeTheLookAtItsLargestTopic() {
    NodeReport.Cluster cluster =
        new NodeReport.Cluster(
            "id", 1, OptionalInt.of(1), Set.of(), 0, PartitionCounts.NONE, List.of());
    DiskReport disk = UsageFindingsTest.disk(90, Duration.ZERO, Duration.ZERO);
    NodeReport report =
        new NodeReport(
            0,
            0,
            Optional.empty(),
            cluster,
            Rates.NONE,
            List.of(),
            List.of(disk),
            List.of(),
            List.of());
    Member full =
        member(1, Member.State.OK, Optional.of(new BrokerDisks(0, List.of(), List.of("/data"))));

    Finding found = findings(OptionalInt.of(1), List.of(), Map.of(1, report), full).getFirst();

    assertThat(found.steps()).hasSize(2);
    assertThat(found.steps().getFirst().text()).startsWith("Free space");
  }

  @Test
  void aHungDiskIsNotCalledFull() {
    NodeReport.Cluster cluster =
        new NodeReport.Cluster(
            "id", 1, OptionalInt.of(1), Set.of(), 0, PartitionCounts.NONE, List.of());
    OptionalLong none = OptionalLong.empty();
    DiskReport disk =
        new DiskReport(
            "/data",
            DiskState.HUNG,
            Optional.empty(),
            false,
            none,
            none,
            0,
            0,
            0,
            0,
            none,
            List.of(),
            List.of(),
            Optional.empty());
    NodeReport report =
        new NodeReport(
            0,
            0,
            Optional.empty(),
            cluster,
            Rates.NONE,
            List.of(),
            List.of(disk),
            List.of(),
            List.of());

    assertThat(findings(OptionalInt.of(1), List.of(), Map.of(1, report)))
        .extracting(Finding::what)
        .containsExactly("The disk of /data on node 1 does not respond.");
  }

  @Test
  void aMissingControllerComesFirst() {
    assertThat(
            findings(
                OptionalInt.empty(), List.of(), member(3, Member.State.SILENT, Optional.empty())))
        .extracting(Finding::cause, Finding::node)
        .containsExactly(
            tuple("NO_ACTIVE_CONTROLLER", OptionalInt.empty()),
            tuple("NODE_SILENT", OptionalInt.of(3)));
  }
}
