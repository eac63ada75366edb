package io.barnabas.admin.explain.cluster;

import io.barnabas.admin.explain.ClusterCause;
import io.barnabas.admin.explain.Finding;
import io.barnabas.admin.explain.ShellCommand;
import io.barnabas.admin.units.Amounts;
import io.barnabas.reports.node.DiskReport;
import io.barnabas.reports.node.NodeReport;
import io.barnabas.reports.node.NodeReport.OverriddenSetting;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;

/**
 * Notes on settings that an operator may have forgotten, or may wrongly believe to be in effect.
 */
final class SettingFindings {
  private SettingFindings() {}

  static List<Finding> of(Map<Integer, NodeReport> nodes) {
    List<Finding> findings = new ArrayList<>();
    Map<OverriddenSetting, List<Integer>> shared = new LinkedHashMap<>();
    nodes.forEach((id, report) -> {
      if (!report.disks().isEmpty() && report.disks().stream().allMatch(DiskReport::isCordoned)) {
        findings.add(cordonedBrokerFinding(id));
      }
      for (OverriddenSetting each : report.overriddenSettings()) {
        if (each.isOfAllNodes()) {
          shared.computeIfAbsent(each, _ -> new ArrayList<>()).add(id);
        } else {
          findings.add(overriddenSettingFinding(each, List.of(id)));
        }
      }
    });
    shared.forEach((setting, ids) -> findings.add(overriddenSettingFinding(setting, ids)));
    return findings;
  }

  private static Finding cordonedBrokerFinding(int node) {
    return Finding.of(
            ClusterCause.BROKER_CORDONED,
            "Node %s is cordoned, so it gets no new replicas.".formatted(node))
        .because("cordoned.log.dirs covers all its data directories, as after a drain.")
        .onNode(OptionalInt.of(node))
        .step(
            "If the broker is to leave the cluster, remove it.",
            ShellCommand.of("cluster remove-broker", node))
        .step(
            "To use it again, end the cordon. If the node's file has the setting, delete it there.",
            ShellCommand.of("cluster config unset", "cordoned.log.dirs").option("--node", node));
  }

  private static Finding overriddenSettingFinding(OverriddenSetting setting, List<Integer> nodes) {
    ShellCommand set =
        ShellCommand.of("cluster config set", setting.name() + "=" + setting.atStart());
    return Finding.of(
            ClusterCause.SETTING_OVERRIDDEN,
            "%s is %s, although the settings of %s say %s."
                .formatted(
                    setting.name(), setting.value(), Amounts.nodes(nodes), setting.atStart()))
        .because("A value in the cluster metadata overrides the one that a node is started with.")
        .step(
            "If the value in effect is the right one, put it into the nodes' settings. Otherwise"
                + " change it.",
            setting.isOfAllNodes() ? set : set.option("--node", nodes.getFirst()));
  }
}
