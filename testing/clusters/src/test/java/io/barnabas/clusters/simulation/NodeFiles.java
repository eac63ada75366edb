package io.barnabas.clusters.simulation;

import io.barnabas.server.NodeCatalog;
import io.barnabas.settings.NodeSettings;
import io.barnabas.settings.SettingsException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The settings in the files of a cluster's nodes. Their times are short, so that a run is. */
final class NodeFiles {
  private final Map<String, String> special;
  private final Map<Integer, Map<String, String>> specialByNode = new HashMap<>();
  private boolean hasUserListener;

  NodeFiles(Map<String, String> settings) {
    special = new HashMap<>(settings);
  }

  void set(String setting, String value) {
    special.put(setting, value);
  }

  void set(int id, String setting, String value) {
    specialByNode.computeIfAbsent(id, _ -> new HashMap<>()).put(setting, value);
  }

  void addUserListener() {
    hasUserListener = true;
  }

  NodeSettings of(int id, List<Integer> voters, boolean isSpareController) {
    Map<String, String> text = new TreeMap<>();
    text.put("node.id", Integer.toString(id));
    text.put(
        "listeners", "PLAINTEXT://:%s,CONTROLLER://:%s".formatted(Nodes.PORT, Nodes.QUORUM_PORT));
    text.put("advertised.listeners", "PLAINTEXT://%s:%s".formatted(Nodes.machine(id), Nodes.PORT));
    if (!voters.contains(id) && !isSpareController) {
      text.put("process.roles", "broker");
      // Voters would connect to this address, if the quorum were not in memory.
      text.put(
          "listeners",
          "PLAINTEXT://:%s,CONTROLLER://127.0.0.1:%s".formatted(Nodes.PORT, Nodes.QUORUM_PORT));
    }
    text.put("log.dirs", Nodes.DATA);
    text.put(
        "controller.quorum.voters",
        Stream.concat(voters.stream(), Stream.of(id).filter(_ -> isSpareController))
            .map(each -> "%s@%s:%s".formatted(each, Nodes.machine(each), Nodes.QUORUM_PORT))
            .collect(Collectors.joining(",")));
    text.put("auto.create.topics.enable", "false");
    text.put("broker.heartbeat.interval.ms", "120");
    text.put("broker.session.timeout.ms", "500");
    text.put("replica.lag.time.max.ms", "450");
    text.put("replica.fetch.wait.max.ms", "150");
    text.put("replica.high.watermark.checkpoint.interval.ms", "500");
    text.put("log.flush.offset.checkpoint.interval.ms", "1000");
    text.put("log.segment.delete.delay.ms", "300");
    text.put("leader.imbalance.check.interval.seconds", "2");

    text.put("balancer.mode", "off");
    text.putAll(special);
    text.putAll(specialByNode.getOrDefault(id, Map.of()));
    if (hasUserListener) {
      text.merge("listeners", ",SASL_PLAINTEXT://:" + Nodes.USER_PORT, String::concat);
      text.merge(
          "advertised.listeners", ",SASL_PLAINTEXT://n{id}:" + Nodes.USER_PORT, String::concat);
    }
    text.replaceAll((_, value) -> value.replace("{id}", Integer.toString(id)));
    try {
      return NodeCatalog.SETTINGS.parse(text);
    } catch (SettingsException e) {
      throw new IllegalStateException(e);
    }
  }
}
