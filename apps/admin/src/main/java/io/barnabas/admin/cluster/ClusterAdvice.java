package io.barnabas.admin.cluster;

import io.barnabas.admin.cluster.Advice.Problem;
import io.barnabas.admin.cluster.ClusterView.Member;
import io.barnabas.admin.cluster.QuorumView.Controller;
import io.barnabas.admin.explain.ShellCommand;
import io.barnabas.admin.topics.TieringView;
import io.barnabas.admin.units.Amounts;
import io.barnabas.metadata.cluster.IntendedVoters;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Advice on the state of a cluster: one or two sentences for each problem. */
final class ClusterAdvice {
  private static final int MOST_NAMED = 3;
  private static final int USUAL_REPLICAS = 3;

  private ClusterAdvice() {}

  /** Advice on the controllers. */
  static List<String> of(QuorumView quorum) {
    return of(quorum, ids(quorum));
  }

  /** The same, if these voters do not respond. */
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

  static List<Advice> on(QuorumView quorum) {
    return on(quorum, ids(quorum));
  }

  private static List<Advice> on(QuorumView quorum, List<Integer> silent) {
    return of(quorum, silent).stream()
        .map(sentence -> new Advice(Problem.NO_ACTIVE_CONTROLLER, silent, sentence))
        .toList();
  }

  static List<String> of(ClusterView view) {
    return Stream.of(
            on(view).stream().map(Advice::sentence),
            view.tiering().flatMap(TieringView::failure).map(_ -> TieringView.REMEDY).stream(),
            view.tasks().failing().stream().map(each -> each.task().remedy()).distinct())
        .flatMap(sentences -> sentences)
        .toList();
  }

  /** Advice on the controllers, the brokers and the topics. */
  static List<Advice> on(ClusterView view) {
    List<Advice> advice = new ArrayList<>(on(view.quorum(), view.silentVoters()));
    if (view.activeController().isEmpty()) {
      advice.addAll(aboutFrozen(view));
      return advice;
    }
    List<Member> fenced = view.members(Member.State.FENCED);
    if (!fenced.isEmpty()) {
      advice.add(
          new Advice(
              Problem.BROKER_FENCED,
              ids(fenced),
              Advice.toStart(ids(fenced))
                  + " A node that lost its disk starts with an empty directory; for one that will"
                  + " not return, run 'barnabas cluster remove-broker NODE'."
                  + healing(view, fenced)));
    } else if (view.withoutLeader() > 0 || view.underReplicated() > 0) {
      advice.add(
          new Advice(
              Problem.PARTITIONS,
              List.of(),
              "'barnabas topics list' shows the topics of these partitions."));
    }
    advice.addAll(aboutVoters(view));
    advice.addAll(aboutUnregistered(view));
    List<Member> silent =
        view.members(Member.State.SILENT).stream().filter(Member::isBroker).toList();
    if (!silent.isEmpty()) {
      advice.add(
          new Advice(
              Problem.NODE_SILENT,
              ids(silent),
              ("This machine gets no response from %s. If the cluster does not fence the"
                          + " node soon, see")
                      .formatted(nodes(silent))
                  + " advertised.listeners there."));
    }
    for (Member member : view.members()) {
      member.disks().ifPresent(disks -> advice.addAll(aboutDisks(member.id(), disks)));
    }
    advice.addAll(aboutReplicas(view));
    return advice;
  }

  private static String healing(ClusterView view, List<Member> fenced) {
    return fenced.stream()
        .limit(MOST_NAMED)
        .flatMap(it -> view.balancer().flatMap(its -> BalancerText.healing(its, it.id())).stream())
        .map(sentence -> " " + sentence)
        .collect(Collectors.joining());
  }

  private static List<Advice> aboutVoters(ClusterView view) {
    QuorumView quorum = view.quorum();
    List<Advice> advice = new ArrayList<>();
    List<Integer> fenced = view.members(Member.State.FENCED).stream().map(Member::id).toList();
    List<Controller> silent =
        quorum.silent().stream().filter(voter -> !fenced.contains(voter.id())).toList();
    if (!silent.isEmpty()) {
      advice.add(
          new Advice(
              Problem.VOTER_SILENT,
              silent.stream().map(Controller::id).toList(),
              "The active controller gets no response from %s. Start it, or see its log."
                  .formatted(controllers(silent))));
    }
    for (int id : quorum.withoutVote()) {
      advice.add(
          new Advice(
              Problem.NOT_A_VOTER,
              List.of(id),
              ("Node %s has the controller role but is not a voter: run 'barnabas cluster"
                      + " add-controller %s'. If that is intended, restart it with"
                      + " process.roles=broker, or stop it and remove it from the cluster.")
                  .formatted(id, id)));
    }
    IntendedVoters intended = quorum.intended();
    if (quorum.lacksVoters()
        && quorum.voters().size() + quorum.withoutVote().size() < intended.count()) {
      advice.add(
          new Advice(
              Problem.TOO_FEW_VOTERS,
              List.of(),
              ("%s But %s names %s. Start the missing controllers and run 'barnabas cluster"
                   + " add-controller NODE', or correct the setting and restart the controllers.")
                  .formatted(
                      Voters.tolerance(quorum.voters().size()),
                      intended.named().isEmpty()
                          ? "controller.quorum.bootstrap.servers"
                          : "controller.quorum.voters",
                      intended.named().isEmpty()
                          ? intended.count()
                          : Amounts.nodes(intended.named()))));
    }
    return advice;
  }

  /** Partitions stay assigned to a broker that was unregistered. */
  private static List<Advice> aboutUnregistered(ClusterView view) {
    Set<Integer> ids = new TreeSet<>();
    view.partitions().forEach(each -> each.replicas().forEach(node -> ids.add(node.id())));
    view.members().stream().filter(Member::isBroker).forEach(member -> ids.remove(member.id()));
    return ids.stream()
        .map(
            id ->
                new Advice(
                    Problem.BROKER_UNREGISTERED,
                    List.of(id),
                    ("Replace the replicas of the unregistered node %s:"
                            + " 'barnabas cluster remove-broker %s'.")
                        .formatted(id, id)))
        .toList();
  }

  private static List<Advice> aboutDisks(int node, BrokerDisks disks) {
    List<Advice> advice = new ArrayList<>();
    for (String path : disks.failed()) {
      advice.add(
          new Advice(
              Problem.DISK_FAILED,
              List.of(node),
              Optional.of(path),
              "Replace the failed disk of %s on node %s, and restart the node."
                  .formatted(path, node)));
    }
    for (String path : disks.full()) {
      advice.add(
          new Advice(
              Problem.DISK_FULL,
              List.of(node),
              Optional.of(path),
              ("Free space on the full disk of %s on node %s: 'barnabas cluster disks --topics'"
                   + " shows the largest topics, and 'barnabas topics trim' deletes old records.")
                  .formatted(path, node)));
    }
    return advice;
  }

  /** A frozen node still takes connections, so the asked node does not report it as missing. */
  private static List<Advice> aboutFrozen(ClusterView view) {
    List<Member> frozen =
        view.members(Member.State.SILENT).stream()
            .filter(member -> !view.quorum().isSilent(member.id()))
            .toList();
    return frozen.isEmpty()
        ? List.of()
        : List.of(
            new Advice(
                Problem.NODE_SILENT,
                ids(frozen),
                ("This machine gets no response from %s. See the log output there, and"
                            + " restart a node")
                        .formatted(nodes(frozen))
                    + " that hangs."));
  }

  /** A cluster that has grown from one node may still have topics with one replica. */
  private static List<Advice> aboutReplicas(ClusterView view) {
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
    String named = single.stream().limit(MOST_NAMED).collect(Collectors.joining(", "));
    String more =
        single.size() > MOST_NAMED ? " and %s more".formatted(single.size() - MOST_NAMED) : "";
    ShellCommand command = ShellCommand.of("topics replicas", single.getFirst(), USUAL_REPLICAS);
    return List.of(
        new Advice(
            Problem.SINGLE_REPLICA,
            List.of(),
            "Give %s a second replica, with 'barnabas topics replicas': a single replica"
                    .formatted(Amounts.count(single.size(), "topic"))
                + " is lost with its disk (%s%s).".formatted(named, more)
                + (brokers < USUAL_REPLICAS ? "" : " Begin with '%s'.".formatted(command))));
  }

  static String nodes(List<Member> members) {
    return Amounts.nodes(ids(members));
  }

  private static List<Integer> ids(List<Member> members) {
    return members.stream().map(Member::id).toList();
  }

  private static List<Integer> ids(QuorumView quorum) {
    return quorum.silent().stream().map(Controller::id).toList();
  }

  private static String controllers(List<Controller> controllers) {
    return Amounts.nodes(controllers.stream().map(Controller::id).toList());
  }
}
