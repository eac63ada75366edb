package io.barnabas.console;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord.BrokerImage;
import io.barnabas.replica.Replica;
import io.barnabas.replica.manager.ReplicationHealth;
import io.barnabas.server.NodeParts;
import io.barnabas.server.NodeWatch;
import io.barnabas.server.NodeWatch.Stage;
import io.barnabas.settings.NodeSettings;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** Says whether a node serves clients, and if not, why. Never waits. Thread-safe. */
final class Health {
  private final NodeSettings settings;
  private final NodeWatch watch;
  private final CatchUp catchUp;

  Health(NodeSettings settings, NodeWatch watch) {
    this.settings = settings;
    this.watch = watch;
    catchUp = new CatchUp(settings);
  }

  /** The reason why clients should not use the node now; empty if they should. */
  Optional<String> reasonNotReady() {
    NodeWatch.State state = watch.state();
    return state.isComplete() ? reasonNotReadyForSuperUsers() : Optional.of(state.sentence());
  }

  /** The same, but without regard to an authorizer plug-in, which super users do not need. */
  Optional<String> reasonNotReadyForSuperUsers() {
    NodeWatch.State state = watch.state();
    if (state.stage() != Stage.SERVES || !watch.hasOpenedPartitions()) {
      return Optional.of(state.sentence());
    }
    return watch.parts().flatMap(this::reasonNotReady);
  }

  private Optional<String> reasonNotReady(NodeParts parts) {
    if (parts.isDiskHung()) {
      return Optional.of("A disk of the node is hung.");
    }
    return parts
        .controller()
        .image()
        .broker(settings.nodeId())
        .filter(BrokerImage::fenced)
        .map(_ -> "The active controller has fenced this broker.");
  }

  /**
   * Returns why the node is not ready or has not caught up yet, for the {@code /in-sync} probe.
   * Returns empty if it serves clients and has caught up.
   */
  Optional<String> reasonNotInSync() {
    Optional<String> obstacle = reasonNotReady();
    if (obstacle.isPresent()) {
      catchUp.resetProgress();
      return obstacle;
    }
    return watch.parts().flatMap(catchUp::reasonNotCaughtUp);
  }

  /**
   * Returns the text of a successful {@code /ready} response, which warns if no active controller
   * is known.
   */
  String readyMessage() {
    boolean isLeaderless =
        watch.parts().filter(it -> it.controller().leadership().leaderId().isEmpty()).isPresent();
    return isLeaderless
        ? "The node serves clients, but knows no active controller: nothing fails over."
        : "The node serves clients.";
  }

  Map<String, Object> status() {
    NodeWatch.State state = watch.state();
    Optional<String> obstacle = reasonNotReady();
    Map<String, Object> status = new LinkedHashMap<>();
    status.put("node", settings.nodeId());
    status.put("state", state.stage().name().toLowerCase(Locale.ROOT));
    status.put("ready", obstacle.isEmpty());
    status.put("sentence", obstacle.orElse(state.sentence()));
    watch.parts().ifPresent(parts -> add(parts, status));
    return status;
  }

  private static void add(NodeParts parts, Map<String, Object> status) {
    ClusterImage image = parts.controller().image();
    int led = 0;
    int underReplicated = 0;
    for (Replica replica : parts.replicas().all()) {
      Optional<ReplicationHealth> redundancy = ReplicationHealth.of(replica);
      led += redundancy.isPresent() ? 1 : 0;
      underReplicated +=
          redundancy.filter(ReplicationHealth::isUnderReplicated).isPresent() ? 1 : 0;
    }
    status.put("clusterId", image.clusterId());
    status.put("activeController", parts.controller().leadership().leaderId().orElse(-1));
    status.put("diskHung", parts.isDiskHung());
    status.put("diskFull", parts.isDiskFull());
    status.put("partitions", parts.replicas().all().size());
    status.put("leads", led);
    status.put("underReplicated", underReplicated);
    status.put("offline", parts.replicas().offline().size());
  }
}
