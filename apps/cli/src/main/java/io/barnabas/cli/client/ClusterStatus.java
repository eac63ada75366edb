package io.barnabas.cli.client;

import io.barnabas.admin.units.Amounts;
import io.barnabas.cli.client.ClusterView.Member;
import io.barnabas.cli.text.Output;
import io.barnabas.cli.text.Table;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;

/** {@code barnabas cluster status}. */
@Command(
    name = "status",
    description = {
      "Show what a node knows of its cluster: the nodes, the controllers, and the topics.",
      "The exit code is 0 if all nodes and voters are there, no disk is full or failed, and all"
          + " partitions have their leaders and replicas; 3 if not; 1 if no node answers."
    })
final class ClusterStatus extends ClusterCommand {
  private static final int UNHEALTHY = 3;

  /** The JSON fields that a starting node cannot fill. */
  private static final List<String> UNKNOWN =
      List.of(
          "activeController",
          "quorumEpoch",
          "topics",
          "partitions",
          "withoutLeader",
          "underReplicated",
          "reassigning");

  private boolean isHealthy;

  @Override
  void run(Cluster cluster, Output out) {
    try (AskedNode node = cluster.askedNode()) {
      QuorumView quorum = node.quorum();
      if (quorum.state() == QuorumView.State.STARTING
          || quorum.state() == QuorumView.State.NO_CLUSTER) {
        show(out, quorum);
      } else {
        ClusterView view = ClusterView.read(node, quorum);
        isHealthy = view.isHealthy();
        show(out, view, node);
      }
    }
  }

  @Override
  int exitCode() {
    return isHealthy ? 0 : UNHEALTHY;
  }

  // --- a node that is starting

  private static void show(Output out, QuorumView quorum) {
    List<String> advice = ClusterAdvice.of(quorum);
    if (out.isJson()) {
      Map<String, @Nullable Object> json = new LinkedHashMap<>();
      json.put("clusterId", null);
      json.put("healthy", false);
      UNKNOWN.forEach(name -> json.put(name, null));
      json.put("nodes", List.of());
      addControllers(json, quorum, advice);
      out.json(json);
      return;
    }
    out.line(quorum.sentence());
    Table table = new Table(">CONTROLLER", "ADDRESS", "STATE");
    for (QuorumView.Controller voter : quorum.voters()) {
      table.add(voter.id(), voter.address().orElse("-"), voter.isSilent() ? "no answer" : "ok");
    }
    if (!quorum.voters().isEmpty()) {
      out.line(table);
    }
    show(out, advice);
  }

  private static void show(Output out, List<String> advice) {
    advice.forEach(sentence -> out.line("To do: " + sentence));
  }

  private static void addControllers(
      Map<String, @Nullable Object> json, QuorumView quorum, List<String> advice) {
    json.put("quorum", quorum.state().name().toLowerCase(Locale.ROOT).replace('_', ' '));
    List<Map<String, @Nullable Object>> controllers = new ArrayList<>();
    for (QuorumView.Controller voter : quorum.voters()) {
      Map<String, @Nullable Object> one = new LinkedHashMap<>();
      one.put("node", voter.id());
      one.put("address", voter.address().orElse(null));
      one.put("answers", !voter.isSilent());
      controllers.add(one);
    }
    json.put("controllers", controllers);
    json.put("toDo", advice);
  }

  // --- a node that serves

  private static void show(Output out, ClusterView view, AskedNode node) {
    List<String> advice = ClusterAdvice.of(view);
    if (out.isJson()) {
      Map<String, @Nullable Object> json = json(view);
      addControllers(json, view.quorum(), advice);
      out.json(json);
    } else {
      print(out, view, node);
      show(out, advice);
    }
  }

  private static Map<String, @Nullable Object> json(ClusterView view) {
    Map<String, @Nullable Object> json = new LinkedHashMap<>();
    json.put("clusterId", view.clusterId());
    json.put("healthy", view.isHealthy());
    json.put("activeController", orNull(view.activeController()));
    json.put("quorumEpoch", view.quorum().epoch() < 0 ? null : view.quorum().epoch());
    UpgradeStatus.addTo(json, view.quorum().upgrade());
    json.put("topics", view.topics().size());
    json.put("partitions", view.partitions().size());
    json.put("withoutLeader", view.withoutLeader());
    json.put("underReplicated", view.underReplicated());
    json.put("reassigning", orNull(view.reassigning()));
    List<Map<String, @Nullable Object>> nodes = new ArrayList<>();
    view.members().forEach(member -> nodes.add(json(member)));
    json.put("nodes", nodes);
    return json;
  }

  private static Map<String, @Nullable Object> json(Member member) {
    Map<String, @Nullable Object> json = new LinkedHashMap<>();
    json.put("node", member.id());
    json.put("address", member.address());
    json.put("rack", member.rack().orElse(null));
    json.put("roles", roles(member));
    json.put("fenced", member.state() == Member.State.FENCED);
    json.put("answers", member.state() == Member.State.OK);
    json.put("controller", member.isActiveController());
    json.put("leads", member.leads());
    json.put("replicas", member.replicas());
    json.put("bytes", member.disks().map(Disks::bytes).orElse(null));
    json.put("metadataLag", orNull(member.lag()));
    return json;
  }

  private static @Nullable Long orNull(OptionalLong amount) {
    return amount.isPresent() ? amount.getAsLong() : null;
  }

  private static @Nullable Integer orNull(OptionalInt id) {
    return id.isPresent() ? id.getAsInt() : null;
  }

  private static List<String> roles(Member member) {
    List<String> roles = new ArrayList<>();
    if (member.isBroker()) {
      roles.add("broker");
    }
    if (member.isController()) {
      roles.add("controller");
    }
    return roles;
  }

  private static void print(Output out, ClusterView view, AskedNode node) {
    boolean isLed = view.activeController().isPresent();
    out.line(
        "Cluster %s: %s, %s, %s%s."
            .formatted(
                view.clusterId(),
                Amounts.count(view.members().size(), "node"),
                Amounts.count(view.topics().size(), "topic"),
                Amounts.count(view.partitions().size(), "partition"),
                isLed ? "" : ", as %s knew them last".formatted(node.address())));
    out.line(partitions(view));
    int reassigning = view.reassigning().orElse(0);
    if (reassigning > 0) {
      out.line(
          Amounts.count(reassigning, "partition")
              + (reassigning == 1 ? " is" : " are")
              + " on the way to other nodes.");
    }
    out.line(controller(view));
    view.quorum().upgrade().map(UpgradeStatus::sentence).ifPresent(out::line);
    out.line(nodes(view));
  }

  private static String partitions(ClusterView view) {
    List<String> known = new ArrayList<>();
    if (view.withoutLeader() > 0 || view.underReplicated() > 0) {
      known.add(
          "%s without leader, %s under-replicated."
              .formatted(
                  Amounts.count(view.withoutLeader(), "partition"),
                  Amounts.count(view.underReplicated(), "partition")));
    }
    if (view.ledInSilence() > 0) {
      known.add(
          "%s led by nodes that do not answer."
              .formatted(
                  Amounts.count(view.ledInSilence(), "partition")
                      + (view.ledInSilence() == 1 ? " is" : " are")));
    }
    if (!known.isEmpty()) {
      return String.join(" ", known);
    }
    return view.activeController().isPresent()
        ? "All partitions have a leader and all their replicas in sync."
        : "The node last heard that all partitions had a leader and all their replicas in sync.";
  }

  private static String controller(ClusterView view) {
    QuorumView quorum = view.quorum();
    if (view.activeController().isEmpty()) {
      return quorum.sentence().isEmpty()
          ? "The node does not say in time which controller is active."
          : "Nothing can be changed. " + quorum.sentence();
    }
    return "Node %s is the active controller%s."
        .formatted(
            view.activeController().getAsInt(),
            quorum.epoch() < 0 ? "" : ", in epoch " + quorum.epoch());
  }

  private static Table nodes(ClusterView view) {
    Table table =
        new Table(
            ">NODE",
            "ADDRESS",
            "RACK",
            "ROLES",
            "STATE",
            ">LEADS",
            ">REPLICAS",
            ">DATA",
            ">METADATA LAG");
    for (Member member : view.members()) {
      table.add(
          member.id(),
          member.address(),
          member.rack().orElse("-"),
          String.join(",", roles(member)),
          state(member.state()),
          Amounts.count(member.leads()),
          Amounts.count(member.replicas()),
          member.disks().map(disks -> Amounts.bytes(disks.bytes())).orElse("-"),
          member.lag().isPresent() ? Amounts.count(member.lag().getAsLong()) : "-");
    }
    return table;
  }

  private static String state(Member.State state) {
    return switch (state) {
      case OK -> "ok";
      case FENCED -> "fenced";
      case SILENT -> "no answer";
    };
  }
}
