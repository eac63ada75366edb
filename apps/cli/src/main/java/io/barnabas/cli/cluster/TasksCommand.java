package io.barnabas.cli.cluster;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.cluster.ClusterHealth;
import io.barnabas.admin.cluster.ClusterTasks;
import io.barnabas.admin.cluster.ClusterView;
import io.barnabas.admin.cluster.NodeProbe;
import io.barnabas.admin.units.Amounts;
import io.barnabas.cli.client.ClientCommand;
import io.barnabas.cli.client.ClientFactory;
import io.barnabas.cli.text.Output;
import io.barnabas.cli.text.Table;
import io.barnabas.reports.node.TasksReport.Task;
import java.util.List;
import picocli.CommandLine.Command;

@Command(
    name = "tasks",
    description = "Show each node's background tasks, with their last success and their failures.")
final class TasksCommand extends ClientCommand {
  @Override
  protected void run(ClientFactory cluster, Output out) {
    try (NodeProbe node = cluster.probeReachableNode()) {
      ClusterView view =
          ClusterHealth.read(node)
              .view()
              .orElseThrow(() -> new AdminException("The node is still starting."));
      List<ClusterTasks.OnNode> tasks = view.tasks().all();
      List<Integer> missing =
          view.members().stream()
              .map(ClusterView.Member::id)
              .filter(id -> tasks.stream().noneMatch(each -> each.node() == id))
              .toList();
      out.show(tasks, () -> out.line(table(tasks)));
      if (!missing.isEmpty()) {
        out.warn("There is no report of %s.".formatted(Amounts.nodes(missing)));
      }
    }
  }

  private static Table table(List<ClusterTasks.OnNode> tasks) {
    Table table = new Table(">NODE", "TASK", "STATE", ">LAST SUCCESS", ">FAILURES", "REASON");
    for (ClusterTasks.OnNode each : tasks) {
      Task task = each.task();
      table.add(
          each.node(),
          task.name(),
          task.isFailing() ? "failing" : task.failures().isEmpty() ? "ok" : "retrying",
          task.successAgeMs().stream().mapToObj(ms -> Amounts.duration(ms) + " ago").findFirst(),
          Amounts.count(task.failedAttempts()),
          each.why());
    }
    return table;
  }
}
