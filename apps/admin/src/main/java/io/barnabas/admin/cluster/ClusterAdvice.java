package io.barnabas.admin.cluster;

import io.barnabas.admin.cluster.ClusterView.Member;
import io.barnabas.admin.cluster.QuorumView.Controller;
import io.barnabas.admin.explain.Cause;
import io.barnabas.admin.explain.ClusterCause;
import io.barnabas.admin.explain.Finding;
import io.barnabas.admin.explain.ShellCommand;
import io.barnabas.admin.explain.Step;
import io.barnabas.admin.explain.TopicCause;
import io.barnabas.admin.explain.UncleanElectionAdvice;
import io.barnabas.admin.schemas.UnsupportedRecords;
import io.barnabas.admin.topics.TieringView;
import io.barnabas.admin.units.Amounts;
import io.barnabas.metadata.cluster.IntendedVoters;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The problems that a view of the cluster shows. {@code cluster status} prints the steps of these
 * findings, and {@code explain} adds the evidence from the nodes' reports.
 */
public final class ClusterAdvice {
  /**
   * A sentence on the preconditions of {@code remove-broker}, which is appended to each advice to
   * remove a broker that is down.
   */
  public static final String REMOVAL_NEEDS =
      "That works only if each of its partitions has a leader, and a running broker without a"
          + " replica of that partition.";

  /**
   * The advice for a lost broker that is given instead of {@code remove-broker} if no other broker
   * could take over its replicas.
   */
  public static final String REPLACEMENT =
      "If its disk or its machine is lost, start a node with the same settings and an empty"
          + " directory. Too few brokers run to take over its replicas.";

  private static final int MAX_NAMED = 3;
  private static final int USUAL_REPLICAS = 3;

  /** Describes a failed or full disk, with the remedy as its first step. */
  public interface Disks {
    Finding describe(int node, String directory, TopicCause cause, String remedy);
  }

  private ClusterAdvice() {}

  /**
   * Returns advice for a quorum without an active controller. The list is empty if a controller is
   * active.
   */
  static List<String> of(QuorumView quorum) {
    return of(quorum, ids(quorum));
  }

  /**
   * Returns advice for a quorum without an active controller, given the IDs of the voters that do
   * not respond.
   */
  private static List<String> of(QuorumView quorum, List<Integer> silent) {
    int voters = quorum.voters().size();
    String needed = "%s of the %s controllers must run.".formatted(voters / 2 + 1, voters);
    String wait = "Wait a moment. If it stays so, see the log output of the controllers: " + needed;
    return switch (quorum.state()) {
      case LED, UNTOLD -> List.of();
      case UNKNOWN -> List.of("Ask again in a moment, or ask another node.");
      case NO_CLUSTER ->
          silent.isEmpty()
              ? List.of(wait)
              : List.of(
                  "Start %s, with the same controller.quorum.voters in the settings of all."
                      .formatted(Amounts.nodes(silent)));
      case LEADERLESS, STARTING ->
          voters - silent.size() > voters / 2
              ? List.of(wait)
              : List.of(
                  "Start %s again: %s".formatted(Amounts.nodes(silent), needed),
                  "If their disks are lost for good, 'barnabas cluster recover --help' says how to"
                      + " recover without them.");
    };
  }

  /** What to do about the cluster: one or two sentences for each problem. */
  static List<String> of(ClusterView view) {
    Disks withoutEvidence =
        (node, directory, cause, remedy) ->
            Finding.of(
                    cause, "The disk of %s on node %s needs attention.".formatted(directory, node))
                .step(remedy);
    return Stream.of(
            hasUnexplainedPartitions(view)
                ? Stream.of("'barnabas topics list' shows the topics of these partitions.")
                : Stream.<String>empty(),
            findings(view, withoutEvidence).stream()
                .flatMap(finding -> finding.steps().stream())
                .map(Step::text),
            view.members().stream().flatMap(ClusterAdvice::aboutHungDisks),
            offlinePartitionAdvice(view),
            view.tiering().flatMap(TieringView::failure).map(_ -> TieringView.REMEDY).stream(),
            view.tasks().failing().stream().map(each -> each.task().remedy()),
            view.losses().toDo().stream(),
            UnsupportedRecords.finding(view.unsupportedSchemaRecords()).stream()
                .flatMap(finding -> finding.steps().stream())
                .map(Step::sentences),
            view.members(Member.State.OK).stream()
                .map(Member::id)
                .filter(view.late()::contains)
                .map(id -> "Ask again: node %s did not report its state in time.".formatted(id)))
        .flatMap(sentences -> sentences)
        .distinct()
        .toList();
  }

  /**
   * Returns advice on offline partitions for {@code cluster status}. It refers to {@code explain}
   * before it offers unclean elections, because the status lacks the cause and some partitions
   * recover by themselves.
   */
  private static Stream<String> offlinePartitionAdvice(ClusterView view) {
    List<Step> elections = UncleanElectionAdvice.steps(view.uncleanElectionCandidates());
    if (elections.isEmpty() || view.activeController().isEmpty()) {
      return Stream.empty();
    }
    return Stream.concat(
        Stream.of(
            "'barnabas explain cluster' shows what the offline partitions wait for. After a crash,"
                + " they return by themselves once their replicas are compared."),
        elections.stream().map(Step::sentences));
  }

  private static Stream<String> aboutHungDisks(Member member) {
    return member.disks().stream()
        .flatMap(disks -> disks.hung().stream())
        .map(it ->
            "The disk of %s on node %s does not respond: check its kernel log."
                .formatted(it, member.id()));
  }

  private static boolean hasUnexplainedPartitions(ClusterView view) {
    return view.activeController().isPresent()
        && view.members(Member.State.FENCED).isEmpty()
        && (view.withoutLeader() > 0 || view.underReplicated() > 0);
  }

  /**
   * Returns the finding about a node that is still starting, and can report only the state of its
   * quorum.
   */
  public static Finding startingNodeFinding(QuorumView quorum) {
    return noControllerFinding(quorum, of(quorum));
  }

  /** The findings about the controllers, the brokers and the topics. */
  public static List<Finding> findings(ClusterView view, Disks disks) {
    if (view.activeController().isEmpty()) {
      return leaderlessQuorumFindings(view);
    }
    List<Finding> findings = new ArrayList<>();
    List<Integer> conflicting = view.quorum().conflicting();
    List<Member> fenced =
        view.members(Member.State.FENCED).stream()
            .filter(it -> !conflicting.contains(it.id()))
            .toList();
    if (!fenced.isEmpty()) {
      findings.addAll(
          findingPerNode(
              ids(fenced),
              TopicCause.BROKER_FENCED,
              "Node %s is fenced.",
              restartAdvice(ids(fenced))
                  + " "
                  + (fenced.stream().anyMatch(it -> view.hasSpareBrokersFor(it.id()))
                      ? "A node that lost its disk starts with an empty directory; for one that"
                          + " will not return, run 'barnabas cluster remove-broker NODE'. "
                          + REMOVAL_NEEDS
                      : REPLACEMENT)
                  + describeReplicaReplacements(view, fenced)));
    }
    findings.addAll(aboutVoters(view));
    findings.addAll(aboutUnregistered(view));
    findings.addAll(aboutHandshakes(view));
    findings.addAll(
        silentNodeFindings(
            withoutResponse(view).filter(Member::isBroker).toList(),
            "If the cluster does not fence the node soon, see advertised.listeners there."));
    for (Member member : view.members()) {
      member.disks().ifPresent(its -> findings.addAll(aboutDisks(member.id(), its, disks)));
    }
    findings.addAll(singleReplicaFindings(view));
    return MetadataConflicts.prependConflictFindings(findings, conflicting);
  }

  /** Returns the advice to restart these fenced brokers or to check their logs. */
  public static String restartAdvice(List<Integer> nodes) {
    return "Start %s again, or see its log output if it runs.".formatted(Amounts.nodes(nodes));
  }

  private static Finding noControllerFinding(QuorumView quorum, List<String> steps) {
    Cause cause = ClusterCause.NO_ACTIVE_CONTROLLER;
    Finding finding =
        quorum.sentence().isEmpty()
            ? Finding.of(cause, "The node did not report in time which controller is active.")
            : Finding.of(
                    cause,
                    "Without an active controller, no leader is elected and nothing can be"
                        + " changed.")
                .because(quorum.sentence());
    return finding.steps(steps.stream().map(Step::of).toList());
  }

  private static List<Finding> leaderlessQuorumFindings(ClusterView view) {
    List<Integer> voters = view.silentVoters();
    Finding finding =
        noControllerFinding(view.quorum(), of(view.quorum(), voters))
            .details(
                voters.isEmpty()
                    ? List.of()
                    : List.of("Voters without a response: %s.".formatted(Amounts.nodes(voters))));
    // A frozen node still accepts connections, so the queried node does not report it as missing.
    List<Member> frozen =
        withoutResponse(view).filter(member -> !view.quorum().isSilent(member.id())).toList();
    return Stream.concat(
            Stream.concat(Stream.of(finding), aboutHandshakes(view).stream()),
            silentNodeFindings(frozen, "See the log output there, and restart a node that hangs.")
                .stream())
        .toList();
  }

  private static Stream<Member> withoutResponse(ClusterView view) {
    return view.members(Member.State.SILENT).stream()
        .filter(it -> !view.failedHandshakes().containsKey(it.id()));
  }

  /**
   * Returns the findings about expiring certificates and failed TLS or SASL handshakes. The reason
   * is part of each step, because {@code cluster status} prints only steps.
   */
  private static List<Finding> aboutHandshakes(ClusterView view) {
    List<Finding> findings = new ArrayList<>(view.tasks().certificates());
    new TreeMap<>(view.failedHandshakes())
        .forEach((id, reason) ->
            findings.addAll(
                findingPerNode(
                    List.of(id),
                    ClusterCause.NODE_HANDSHAKE_FAILS,
                    "Node %s runs, but clients with these settings cannot connect to it.",
                    "Compare the certificate and the SASL settings of node %s with the others'. %s"
                        .formatted(id, reason))));
    return findings;
  }

  private static List<Finding> silentNodeFindings(List<Member> members, String step) {
    return members.isEmpty()
        ? List.of()
        : findingPerNode(
            ids(members),
            ClusterCause.NODE_SILENT,
            "Node %s does not respond, and is not fenced.",
            "This machine gets no response from %s. %s".formatted(nodes(members), step));
  }

  /** One finding for each node, all with the same step. */
  private static List<Finding> findingPerNode(
      List<Integer> nodes, Cause cause, String what, String step) {
    return nodes.stream()
        .map(id -> Finding.of(cause, what.formatted(id)).step(step).onNode(OptionalInt.of(id)))
        .toList();
  }

  private static String describeReplicaReplacements(ClusterView view, List<Member> fenced) {
    return fenced.stream()
        .limit(MAX_NAMED)
        .flatMap(it ->
            view
                .balancer()
                .flatMap(its -> BalancerText.describeReplicaReplacement(its, it.id()))
                .stream())
        .map(sentence -> " " + sentence)
        .collect(Collectors.joining());
  }

  private static List<Finding> aboutVoters(ClusterView view) {
    QuorumView quorum = view.quorum();
    List<Finding> findings = new ArrayList<>();
    List<Integer> fenced = ids(view.members(Member.State.FENCED));
    List<Integer> silent = ids(quorum).stream().filter(id -> !fenced.contains(id)).toList();
    if (!silent.isEmpty()) {
      findings.addAll(
          findingPerNode(
              silent,
              ClusterCause.VOTER_SILENT,
              "The voter %s does not respond to the active controller.",
              "The active controller gets no response from %s. Start it, or see its log."
                  .formatted(Amounts.nodes(silent))));
    }
    for (int id : quorum.nonVotingControllers()) {
      findings.addAll(
          findingPerNode(
              List.of(id),
              ClusterCause.NOT_A_VOTER,
              "Node %s is missing from the controller quorum.",
              ("Node %s has the controller role but is not a voter: run 'barnabas cluster"
                      + " add-controller %s'. If that is intended, restart it with"
                      + " process.roles=broker, or stop it and remove it from the cluster.")
                  .formatted(id, id)));
    }
    IntendedVoters intended = quorum.intended();
    if (quorum.lacksVoters()
        && quorum.voters().size() + quorum.nonVotingControllers().size() < intended.count()) {
      findings.add(
          Finding.of(
                  ClusterCause.TOO_FEW_VOTERS,
                  "The quorum has fewer voters than its settings name.")
              .step(
                  ("%s But %s names %s. Start the missing controllers and run 'barnabas cluster"
                          + " add-controller NODE', or correct the setting and restart the"
                          + " controllers.")
                      .formatted(
                          Voters.describeFaultTolerance(quorum.voters().size()),
                          intended.named().isEmpty()
                              ? "controller.quorum.bootstrap.servers"
                              : "controller.quorum.voters",
                          intended.named().isEmpty()
                              ? intended.count()
                              : Amounts.nodes(intended.named()))));
    }
    return findings;
  }

  /** Returns a finding for each broker that was unregistered but still has replicas assigned. */
  private static List<Finding> aboutUnregistered(ClusterView view) {
    Set<Integer> ids = new TreeSet<>();
    view.partitions().forEach(each -> each.replicas().forEach(node -> ids.add(node.id())));
    view.members().stream().filter(Member::isBroker).forEach(member -> ids.remove(member.id()));

    return ids.stream()
        .map(id ->
            Finding.of(
                    TopicCause.BROKER_UNREGISTERED,
                    "Node %s has replicas, but is not registered.".formatted(id))
                .step(
                    ("Replace the replicas of the unregistered node %s:"
                            + " 'barnabas cluster remove-broker %s'. %s")
                        .formatted(id, id, REMOVAL_NEEDS))
                .onNode(OptionalInt.of(id)))
        .toList();
  }

  private static List<Finding> aboutDisks(int node, BrokerDisks its, Disks disks) {
    List<Finding> findings = new ArrayList<>();
    for (String path : its.failed()) {
      findings.add(
          disks.describe(
              node,
              path,
              TopicCause.DISK_FAILED,
              "Replace the failed disk of %s on node %s, and restart the node."
                  .formatted(path, node)));
    }
    for (String path : its.full()) {
      findings.add(
          disks.describe(
              node,
              path,
              TopicCause.DISK_FULL,
              ("Free space on the full disk of %s on node %s: 'barnabas cluster disks --topics'"
                      + " shows the largest topics, and 'barnabas topics trim' deletes old"
                      + " records.")
                  .formatted(path, node)));
    }
    return findings;
  }

  /**
   * Returns a finding if topics have only one replica although there are several brokers, as
   * happens when a cluster grows from one node.
   */
  private static List<Finding> singleReplicaFindings(ClusterView view) {
    long brokers = view.members().stream().filter(Member::isBroker).count();
    boolean raisesInternal =
        view.balancer().filter(it -> it.mode().equals("on") && !it.isPaused()).isPresent();
    List<String> single =
        view.topics().stream()
            .filter(topic -> !raisesInternal || !topic.isInternal())
            .filter(
                topic -> topic.partitions().stream().anyMatch(each -> each.replicas().size() == 1))
            .map(ClusterView.Topic::name)
            .sorted()
            .toList();
    if (brokers < 2 || single.isEmpty()) {
      return List.of();
    }
    String named = single.stream().limit(MAX_NAMED).collect(Collectors.joining(", "));
    String more =
        single.size() > MAX_NAMED ? " and %s more".formatted(single.size() - MAX_NAMED) : "";
    ShellCommand command =
        ShellCommand.of("topics replicas", single.getFirst(), Math.min(brokers, USUAL_REPLICAS));
    return List.of(
        Finding.of(ClusterCause.SINGLE_REPLICA, "Some topics have only one replica.")
            .step(
                "Give %s a second replica%s: a single replica"
                        .formatted(
                            Amounts.count(single.size(), "topic"),
                            brokers < USUAL_REPLICAS ? "" : " and a third")
                    + " is lost with its disk (%s%s).".formatted(named, more)
                    + " Begin with '%s'.".formatted(command)));
  }

  static String nodes(List<Member> members) {
    return Amounts.nodes(ids(members));
  }

  private static List<Integer> ids(List<Member> members) {
    return members.stream().map(Member::id).toList();
  }

  private static List<Integer> ids(QuorumView quorum) {
    return quorum.silentVoters().stream().map(Controller::id).toList();
  }
}
