package io.barnabas.admin.explain.topic;

import static org.apache.kafka.common.internals.Topic.GROUP_METADATA_TOPIC_NAME;

import io.barnabas.admin.client.MissingNode;
import io.barnabas.admin.explain.Finding;
import io.barnabas.admin.explain.Severity;
import io.barnabas.admin.explain.Step;
import io.barnabas.admin.explain.TopicCause;
import io.barnabas.admin.explain.UncleanElectionAdvice;
import io.barnabas.admin.topics.PartitionPage;
import io.barnabas.admin.topics.PartitionView;
import io.barnabas.admin.topics.PartitionView.ReplicaPosition;
import io.barnabas.admin.units.Amounts;
import io.barnabas.metadata.TopicImage;
import io.barnabas.reports.events.Event;
import io.barnabas.reports.events.EventKind;
import io.barnabas.reports.replicas.RecoveryWait;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/**
 * Why partitions are offline or under-replicated. Partitions with the same symptom, node and cause
 * share a finding, which has the numbers of the first, and a command for each that is offline.
 */
public final class ReplicaFindings {

  /** The effect of a replica's problem on its partition, declared from worst to mildest. */
  private enum Symptom {
    OFFLINE,
    LEADER_WAITS,
    LEADER_REFUSES,
    UNDER_MIN_ISR,
    LEADER_SILENT,
    UNDER_REPLICATED,
    DELAYED,
    REASSIGNING
  }

  private record Key(
      Symptom symptom, OptionalInt node, TopicCause cause, Optional<RecoveryWait> recoveryWait) {}

  private record Case(
      Key key, PartitionView partition, Diagnosis diagnosis, Optional<Event> since) {
    TopicPartition id() {
      return new TopicPartition(partition.topic(), partition.partition());
    }
  }

  private ReplicaFindings() {}

  /**
   * Returns the findings about the unhealthy partitions of a page. Each names the node whose
   * replicas it is about, if there is one.
   */
  public static List<Finding> of(PartitionPage page, BrokerStates brokers) {
    List<Integer> silent =
        page.missing().stream().filter(MissingNode::isSilent).map(MissingNode::node).toList();
    Map<Key, List<Case>> alike = new LinkedHashMap<>();
    page.partitions().stream()
        .flatMap(each -> cases(each, brokers, silent))
        .sorted(
            Comparator.comparing((Case each) -> each.key().symptom())
                .thenComparing(each -> TopicImage.isInternal(each.id().topic())))
        .forEach(each -> alike.computeIfAbsent(each.key(), _ -> new ArrayList<>()).add(each));
    return Stream.concat(
            alike.values().stream().map(cases -> finding(cases, brokers)),
            HighWatermarkFindings.of(page.partitions()).stream())
        .toList();
  }

  private static Stream<Case> cases(
      PartitionView partition, BrokerStates brokers, List<Integer> silent) {
    if (partition.leader().isEmpty()) {
      return diagnoseOfflinePartition(Symptom.OFFLINE, partition, brokers);
    }
    return partition.replicas().stream()
            .anyMatch(it -> it.isLeader() && it.waitsFor(RecoveryWait.AMBIGUOUS_TAIL))
        ? diagnoseOfflinePartition(Symptom.LEADER_WAITS, partition, brokers)
        : diagnoseLedPartition(partition, brokers, silent);
  }

  /**
   * Diagnoses an offline partition through the replicas that could lead it: those in the ISR or
   * ELR, or all if both are empty.
   */
  private static Stream<Case> diagnoseOfflinePartition(
      Symptom symptom, PartitionView partition, BrokerStates brokers) {
    boolean namesNone = partition.isr().isEmpty() && partition.elr().isEmpty();
    List<Case> cases = new ArrayList<>();
    for (ReplicaPosition replica : partition.replicas()) {
      if (namesNone || mayLead(partition, replica)) {
        Diagnosis.ofNode(replica, brokers)
            .or(() -> Diagnosis.ofCandidate(replica))
            .map(it -> caseForReplica(symptom, partition, replica, it, partition.leaderEvent()))
            .ifPresent(cases::add);
      }
    }
    if (cases.isEmpty()) {
      Diagnosis diagnosis =
          new Diagnosis(
              TopicCause.NO_ELIGIBLE_REPLICA,
              "No replica that is known to have all acknowledged records can lead.",
              List.of(Step.of("See the log output of the active controller.")));
      Key key = new Key(symptom, OptionalInt.empty(), diagnosis.cause(), Optional.empty());
      cases.add(new Case(key, partition, diagnosis, partition.leaderEvent()));
    }
    return cases.stream();
  }

  private static boolean mayLead(PartitionView partition, ReplicaPosition replica) {
    return partition.isr().contains(replica.node()) || partition.elr().contains(replica.node());
  }

  private static Stream<Case> diagnoseLedPartition(
      PartitionView partition, BrokerStates brokers, List<Integer> silent) {
    boolean isUnderMinIsr = partition.isr().size() < partition.minIsr();
    List<Case> cases = new ArrayList<>();
    for (ReplicaPosition replica : partition.replicas()) {
      Optional<Diagnosis> ofNode = Diagnosis.ofNode(replica, brokers);
      if (replica.isInSync()) {
        Symptom symptom = replica.isLeader() ? Symptom.LEADER_REFUSES : Symptom.DELAYED;
        ofNode
            .map(it ->
                caseForReplica(
                    symptom, partition, replica, it, brokers.diskProblem(replica.node())))
            .or(() -> silentLeader(partition, replica).filter(_ -> silent.contains(replica.node())))
            .ifPresent(cases::add);
        continue;
      }
      Diagnosis diagnosis = ofNode.orElseGet(() -> Diagnosis.ofFollower(replica));
      Symptom symptom =
          diagnosis.cause() == TopicCause.REASSIGNING
              ? Symptom.REASSIGNING
              : isUnderMinIsr ? Symptom.UNDER_MIN_ISR : Symptom.UNDER_REPLICATED;
      cases.add(caseForReplica(symptom, partition, replica, diagnosis, replica.outOfSyncEvent()));
    }
    return cases.stream();
  }

  private static Optional<Case> silentLeader(PartitionView partition, ReplicaPosition replica) {
    return replica.isLeader()
        ? Optional.of(
            caseForReplica(
                Symptom.LEADER_SILENT, partition, replica, Diagnosis.ofSilent(), Optional.empty()))
        : Optional.empty();
  }

  private static Case caseForReplica(
      Symptom symptom,
      PartitionView partition,
      ReplicaPosition replica,
      Diagnosis diagnosis,
      Optional<Event> since) {
    Key key =
        new Key(symptom, OptionalInt.of(replica.node()), diagnosis.cause(), replica.recoveryWait());
    return new Case(key, partition, diagnosis, since);
  }

  private static Finding finding(List<Case> cases, BrokerStates brokers) {
    Case first = cases.getFirst();
    Key key = first.key();
    PartitionNames names = new PartitionNames(cases.stream().map(Case::id).toList());
    boolean stopsCommits =
        severity(key.symptom()) == Severity.ERROR
            && cases.stream().anyMatch(it -> it.id().topic().equals(GROUP_METADATA_TOPIC_NAME));
    String commits = stopsCommits ? " Consumer groups cannot commit their offsets there." : "";
    Finding finding =
        Finding.of(key.cause(), describeSymptom(key, names) + commits)
            .withSeverity(severity(key.symptom()))
            .since(
                cases.stream()
                    .flatMap(each -> each.since().stream())
                    .mapToLong(Event::timeMs)
                    .min())
            .because(first.diagnosis().why())
            .steps(first.diagnosis().steps());
    boolean isOffline = key.symptom() == Symptom.OFFLINE || key.symptom() == Symptom.LEADER_WAITS;
    return (isOffline ? withOfflineRemedies(finding, cases, brokers) : withEvidence(finding, first))
        .onNode(key.node());
  }

  private static String describeSymptom(Key key, PartitionNames names) {
    String subject = names.withVerb("is", "are");
    int node = key.node().orElse(-1);
    return switch (key.symptom()) {
      case OFFLINE -> subject + " offline: there is no leader.";
      case LEADER_WAITS -> subject + " offline: the leader waits to compare the end of its log.";
      case LEADER_REFUSES -> "%s led by node %s, which cannot write.".formatted(subject, node);
      case UNDER_MIN_ISR ->
          "%s below min.insync.replicas, and acks=all is refused: node %s is not in the ISR."
              .formatted(subject, node);
      case LEADER_SILENT -> "%s led by node %s, which does not respond.".formatted(subject, node);
      case UNDER_REPLICATED ->
          "%s under-replicated: node %s is not in the ISR.".formatted(subject, node);
      case DELAYED ->
          "%s node %s in the ISR, which cannot write, so acks=all waits."
              .formatted(names.withVerb("has", "have"), node);
      case REASSIGNING -> "%s being reassigned to node %s.".formatted(subject, node);
    };
  }

  private static Severity severity(Symptom symptom) {
    return switch (symptom) {
      case OFFLINE, LEADER_WAITS, LEADER_REFUSES, UNDER_MIN_ISR -> Severity.ERROR;
      case LEADER_SILENT, UNDER_REPLICATED, DELAYED -> Severity.WARNING;
      case REASSIGNING -> Severity.NOTE;
    };
  }

  /**
   * Adds to a finding why the replica left the ISR. That cause may differ from the present one, as
   * after a restart.
   */
  private static Finding withEvidence(Finding finding, Case first) {
    return finding.details(
        first
            .since()
            .filter(event -> event.kind() == EventKind.ISR_SHRANK)
            .filter(_ -> first.key().cause() != TopicCause.BROKER_FENCED)
            .stream()
            .map(event ->
                "The replica left the ISR of %s because %s.".formatted(first.id(), event.reason()))
            .toList());
  }

  /**
   * Adds the remedies to a finding about offline partitions: first those that lose nothing, and
   * then the unclean election of each partition.
   */
  private static Finding withOfflineRemedies(
      Finding finding, List<Case> cases, BrokerStates brokers) {
    Case first = cases.getFirst();
    List<Integer> behind =
        first.partition().replicas().stream()
            .filter(
                it -> it.source() == PartitionView.Source.OWN && !mayLead(first.partition(), it))
            .map(ReplicaPosition::node)
            .toList();
    List<String> details =
        behind.isEmpty()
            ? List.of()
            : List.of(
                "%s also has a replica on %s, which may lack acknowledged records."
                    .formatted(first.id(), Amounts.nodes(behind)));
    List<TopicPartition> electable =
        cases.stream().filter(it -> isElectable(it.partition(), brokers)).map(Case::id).toList();
    return finding
        .details(details)
        .steps(repairSteps(cases, brokers))
        .steps(UncleanElectionAdvice.steps(electable));
  }

  /**
   * Returns the steps that could repair corrupt replicas: starting a fenced broker with another
   * replica, even a lagging one, or restoring the files.
   */
  private static List<Step> repairSteps(List<Case> cases, BrokerStates brokers) {
    List<PartitionView> corrupt =
        cases.stream()
            .map(Case::partition)
            .filter(partition ->
                partition.replicas().stream()
                    .anyMatch(it -> it.isCorrupt() && it.offlineReason().isPresent()))
            .toList();
    List<Integer> stopped =
        corrupt.stream()
            .flatMap(partition -> partition.replicas().stream())
            .map(ReplicaPosition::node)
            .filter(brokers::isFenced)
            .distinct()
            .sorted()
            .toList();
    List<Step> steps = new ArrayList<>();
    if (!stopped.isEmpty()) {
      steps.add(
          Step.of(
              "Start %s, from which the corrupt replica may be repaired."
                  .formatted(Amounts.nodes(stopped))));
    }
    if (!corrupt.isEmpty()) {
      steps.add(
          Step.of("If you have a copy of the files, stop the node, put them back, and start it."));
    }
    return steps;
  }

  /**
   * Returns whether an unclean election could give the partition a leader. It can choose any
   * replica on a running node, even a corrupt one or one without its directory. It replaces a
   * waiting leader only while an eligible replica is away.
   */
  private static boolean isElectable(PartitionView partition, BrokerStates brokers) {
    return (partition.leader().isEmpty() || !partition.elr().isEmpty())
        && partition.replicas().stream()
            .filter(it -> it.source() == PartitionView.Source.OWN || it.offlineReason().isPresent())
            .anyMatch(it -> !brokers.isFenced(it.node()));
  }
}
