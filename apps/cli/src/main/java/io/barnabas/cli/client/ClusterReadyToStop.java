package io.barnabas.cli.client;

import io.barnabas.admin.AdminException;
import io.barnabas.cli.text.Output;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.common.config.ConfigResource;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code barnabas cluster ready-to-stop}. */
@Command(
    name = "ready-to-stop",
    description = {
      "Say whether a node may be stopped now, such as for an upgrade.",
      "The exit code is 0 if clients can go on without it, 3 if not, 1 if no node answers."
    })
final class ClusterReadyToStop extends ClusterCommand {
  private static final int NOT_READY = 3;
  private static final String MIN_INSYNC_REPLICAS = "min.insync.replicas";

  @Parameters(index = "0", paramLabel = "NODE", description = "The node.id of the node.")
  private int id;

  private boolean isReady;

  @Override
  void run(Cluster cluster, Output out) {
    List<String> obstacles = obstacles(cluster);
    isReady = obstacles.isEmpty();
    if (out.isJson()) {
      Map<String, Object> json = new LinkedHashMap<>();
      json.put("node", id);
      json.put("ready", isReady);
      json.put("reasons", obstacles);
      out.json(json);
      return;
    }
    out.line(
        isReady
            ? "Node %s may be stopped now.".formatted(id)
            : "Node %s should not be stopped now:".formatted(id));
    obstacles.forEach(each -> out.line("- " + each));
  }

  @Override
  int exitCode() {
    return isReady ? 0 : NOT_READY;
  }

  private List<String> obstacles(Cluster cluster) {
    ClusterView view;
    try (AskedNode node = cluster.askedNode()) {
      QuorumView quorum = node.quorum();
      if (quorum.state() == QuorumView.State.STARTING
          || quorum.state() == QuorumView.State.NO_CLUSTER) {
        return List.of(quorum.sentence());
      }
      view = ClusterView.read(node, quorum);
    }
    if (view.members().stream().noneMatch(each -> each.id() == id)) {
      throw new AdminException("The cluster has no node %s.".formatted(id));
    }
    try (Admin admin = cluster.admin()) {
      return StopCheck.obstacles(view, id, minInsyncReplicas(admin, view));
    }
  }

  private static Map<String, Integer> minInsyncReplicas(Admin admin, ClusterView view) {
    List<ConfigResource> topics =
        view.topics().stream()
            .map(each -> new ConfigResource(ConfigResource.Type.TOPIC, each.name()))
            .toList();
    Map<String, Integer> settings = new HashMap<>();
    for (Map.Entry<ConfigResource, Config> each :
        Cluster.await(admin.describeConfigs(topics).all()).entrySet()) {
      settings.put(
          each.getKey().name(), Integer.parseInt(each.getValue().get(MIN_INSYNC_REPLICAS).value()));
    }
    return settings;
  }
}
