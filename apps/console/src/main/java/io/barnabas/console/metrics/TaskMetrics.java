package io.barnabas.console.metrics;

import io.barnabas.world.tasks.TaskBoard;
import io.barnabas.world.tasks.TaskStatus.Outcomes;
import java.io.IOException;
import java.util.List;

/** The outcomes of the background tasks that have run on this node. */
final class TaskMetrics {
  private static final String PREFIX = "barnabas_task_";

  private TaskMetrics() {}

  static void write(TaskBoard board, MetricText text) throws IOException {
    List<Outcomes> tasks = board.outcomes();
    text.begin(PREFIX + "failing", MetricType.GAUGE, "1 while a background task keeps failing.");
    for (Outcomes each : tasks) {
      text.sample(labels(each), each.isFailing() ? 1 : 0);
    }
    text.begin(PREFIX + "failures_total", MetricType.COUNTER, "Failed attempts of a task.");
    for (Outcomes each : tasks) {
      text.sample(labels(each), each.failedAttempts());
    }
    text.begin(
        PREFIX + "success_age_seconds", MetricType.GAUGE, "Time since a task last succeeded.");
    for (Outcomes each : tasks) {
      if (each.successAgeMs().isPresent()) {
        text.sample(labels(each), each.successAgeMs().getAsLong() / 1e3);
      }
    }
  }

  private static Labels labels(Outcomes outcomes) {
    return Labels.of("task", outcomes.task().name());
  }
}
