package io.barnabas.api;

import io.barnabas.reports.node.TasksReport;
import io.barnabas.world.Printable;
import io.barnabas.world.tasks.BackgroundTask;
import io.barnabas.world.tasks.TaskBoard;
import io.barnabas.world.tasks.TaskStatus;

/** Turns the outcomes of a node's background tasks into their report. */
public final class TaskReports {
  private TaskReports() {}

  public static TasksReport of(TaskBoard board, boolean keepsKafkaFiles) {
    return new TasksReport(
        board.outcomes().stream().map(TaskReports::of).toList(), keepsKafkaFiles);
  }

  private static TasksReport.Task of(TaskStatus.Outcomes outcomes) {
    BackgroundTask task = outcomes.task();
    return new TasksReport.Task(
        task.name(),
        task.duty(),
        task.consequence(),
        task.remedy(),
        outcomes.successAgeMs(),
        outcomes.failedAttempts(),
        outcomes.failures().stream().map(TaskReports::of).toList());
  }

  private static TasksReport.Failure of(TaskStatus.Failure failure) {
    return new TasksReport.Failure(
        Printable.line(failure.subject()),
        Printable.line(failure.reason()),
        failure.ageMs(),
        failure.hasLasted());
  }
}
