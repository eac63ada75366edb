package io.barnabas.admin.cluster;

import io.barnabas.admin.cluster.ClusterView.Member;
import io.barnabas.admin.cluster.QuorumView.Controller;
import io.barnabas.admin.units.Amounts;
import io.barnabas.metadata.cluster.IntendedVoters;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Advice on the state of a cluster: one or two sentences for each problem. */
final class ClusterAdvice {
  private static final int MOST_NAMED = 3;

  private ClusterAdvice() {}

  /** Advice on the controllers. */
  static List<String> of(QuorumView quorum) {
    List<Controller> silent = quorum.silent();
    String needed =
        "%s of the %s controllers must run."
            .formatted(quorum.voters().size() / 2 + 1, quorum.voters().size());
    return switch (quorum.state()) {
      case LED, UNTOLD -> List.of();
      case UNKNOWN -> List.of("Ask again in a moment, or ask another node.");
      case NO_CLUSTER ->
          silent.isEmpty()
              ? List.of("Wait a moment. If it stays so, see the log output of the controllers.")
              : List.of(
                  "Start %s, with the same controller.quorum.voters in the settings of all."
                      .formatted(controllers(silent)));
      case LEADERLESS, STARTING ->
          quorum.hasMajority()
              ? List.of("Wait a moment. If it stays so, see the log output of the controllers.")
              : List.of(
                  "Start %s again: %s".formatted(controllers(silent), needed),
                  "If their disks are lost for good, 'barnabas cluster recover --help' says how to"
                      + " recover without them.");
    };
  }

  /** Advice on the controllers, the brokers and the topics. */
  static List<String> of(ClusterView view) {
    List<String> advice = new ArrayList<>(of(view.quorum()));
    if (view.activeController().isEmpty()) {
      advice.addAll(aboutFrozen(view));
      return advice;
    }
    List<Member> fenced = view.members(Member.State.FENCED);
    if (!fenced.isEmpty()) {
      advice.add(
          "Start %s again, or see its log output if it runs. A node that lost its disk starts"
                  .formatted(nodes(fenced))
              + " with an empty directory; for one that will not return, run"
              + " 'barnabas cluster remove-broker NODE'.");
    } else if (view.withoutLeader() > 0 || view.underReplicated() > 0) {
      advice.add("'barnabas topics list' shows the topics of these partitions.");
    }
    advice.addAll(aboutVoters(view));
    advice.addAll(aboutUnregistered(view));
    List<Member> silent =
        view.members(Member.State.SILENT).stream().filter(Member::isBroker).toList();
    if (!silent.isEmpty()) {
      advice.add(
          "This machine gets no response from %s. If the cluster does not fence the node soon, see"
                  .formatted(nodes(silent))
              + " advertised.listeners there.");
    }
    for (Member member : view.members()) {
      member.disks().ifPresent(disks -> advice.addAll(aboutDisks(member.id(), disks)));
    }
    advice.addAll(aboutReplicas(view));
    return advice;
  }

  private static List<String> aboutVoters(ClusterView view) {
    QuorumView quorum = view.quorum();
    List<String> advice = new ArrayList<>();
    List<Integer> fenced = view.members(Member.State.FENCED).stream().map(Member::id).toList();
    List<Controller> silent =
        quorum.silent().stream().filter(voter -> !fenced.contains(voter.id())).toList();
    if (!silent.isEmpty()) {
      advice.add(
          "The active controller gets no response from %s. Start it, or see its log."
              .formatted(controllers(silent)));
    }
    for (int id : quorum.withoutVote()) {
      advice.add(
          ("Node %s has the controller role but is not a voter: run 'barnabas cluster"
               + " add-controller %s'. If that is intended, restart it with process.roles=broker,"
               + " or stop it and remove it from the cluster.")
              .formatted(id, id));
    }
    IntendedVoters intended = quorum.intended();
    if (quorum.voters().size() + quorum.withoutVote().size() < intended.count()) {
      advice.add(
          ("%s But %s names %s. Start the missing controllers and run 'barnabas cluster"
                  + " add-controller NODE', or correct the setting and restart the controllers.")
              .formatted(
                  Voters.tolerance(quorum.voters().size()),
                  intended.named().isEmpty()
                      ? "controller.quorum.bootstrap.servers"
                      : "controller.quorum.voters",
                  intended.named().isEmpty() ? intended.count() : named(intended.named())));
    }
    return advice;
  }

  /** Partitions stay assigned to a broker that was unregistered. */
  private static List<String> aboutUnregistered(ClusterView view) {
    Set<Integer> ids = new TreeSet<>();
    view.partitions().forEach(each -> each.replicas().forEach(node -> ids.add(node.id())));
    view.members().stream().filter(Member::isBroker).forEach(member -> ids.remove(member.id()));
    return ids.stream()
        .map(
            id ->
                ("Replace the replicas of the unregistered node %s:"
                        + " 'barnabas cluster remove-broker %s'.")
                    .formatted(id, id))
        .toList();
  }

  private static List<String> aboutDisks(int node, BrokerDisks disks) {
    List<String> advice = new ArrayList<>();
    for (String path : disks.failed()) {
      advice.add(
          "Replace the failed disk of %s on node %s, and restart the node.".formatted(path, node));
    }
    for (String path : disks.full()) {
      advice.add(
          ("Free space on the full disk of %s on node %s: 'barnabas cluster disks --topics' shows"
                  + " the largest topics, and 'barnabas topics trim' deletes old records.")
              .formatted(path, node));
    }
    return advice;
  }

  /** A frozen node still takes connections, so the asked node does not report it as missing. */
  private static List<String> aboutFrozen(ClusterView view) {
    List<Member> frozen =
        view.members(Member.State.SILENT).stream()
            .filter(member -> !view.quorum().isSilent(member.id()))
            .toList();
    return frozen.isEmpty()
        ? List.of()
        : List.of(
            "This machine gets no response from %s. See the log output there, and restart a node"
                    .formatted(nodes(frozen))
                + " that hangs.");
  }

  /** A cluster that has grown from one node may still have topics with one replica. */
  private static List<String> aboutReplicas(ClusterView view) {
    long brokers = view.members().stream().filter(Member::isBroker).count();
    List<String> single =
        view.topics().stream()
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
    return List.of(
        "Give %s a second replica, with 'barnabas topics replicas': a single replica"
                .formatted(Amounts.count(single.size(), "topic"))
            + " is lost with its disk (%s%s).".formatted(named, more));
  }

  static String nodes(List<Member> members) {
    return named(members.stream().map(Member::id).toList());
  }

  private static String controllers(List<Controller> controllers) {
    return named(controllers.stream().map(Controller::id).toList());
  }

  static String named(List<Integer> ids) {
    String last = String.valueOf(ids.getLast());
    return ids.size() == 1
        ? "node " + last
        : "nodes %s and %s"
            .formatted(
                ids.stream()
                    .limit(ids.size() - 1L)
                    .map(String::valueOf)
                    .collect(Collectors.joining(", ")),
                last);
  }
}
