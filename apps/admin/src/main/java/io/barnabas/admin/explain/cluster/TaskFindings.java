package io.barnabas.admin.explain.cluster;

import io.barnabas.admin.cluster.ClusterTasks;
import io.barnabas.admin.explain.ClusterCause;
import io.barnabas.admin.explain.Finding;
import io.barnabas.admin.explain.Severity;
import io.barnabas.reports.node.TasksReport.Task;
import java.util.List;
import java.util.OptionalInt;

/** Builds the findings about failing background tasks. */
final class TaskFindings {
  private static final int MAX_FURTHER_SUBJECTS = 4;

  private TaskFindings() {}

  static List<Finding> of(ClusterTasks tasks, long nowMs) {
    return tasks.all().stream()
        .filter(each -> !each.task().failures().isEmpty())
        .map(each -> finding(each, nowMs))
        .toList();
  }

  private static Finding finding(ClusterTasks.OnNode each, long nowMs) {
    Task task = each.task();
    Finding finding =
        Finding.of(ClusterCause.TASK_FAILS, each.what())
            .onNode(OptionalInt.of(each.node()))
            .since(nowMs - task.failures().getFirst().ageMs())
            .because(each.why().orElseThrow())
            .details(
                task.failures().stream()
                    .skip(1)
                    .limit(MAX_FURTHER_SUBJECTS)
                    .map(ClusterTasks.OnNode::line)
                    .toList());
    return task.isFailing()
        ? finding.details(List.of(task.consequence())).step(task.remedy())
        : finding.withSeverity(Severity.NOTE);
  }
}
