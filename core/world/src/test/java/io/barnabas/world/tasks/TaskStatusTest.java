package io.barnabas.world.tasks;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.world.tasks.TaskStatus.Failure;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class TaskStatusTest {
  private static final BackgroundTask BACKUPS = task("BACKUPS", Retries.quickly(5));
  private static final BackgroundTask FENCING = task("FENCING", Retries.whileDue(5, 10));
  private static final BackgroundTask REPLICA_DELETIONS = task("DELETIONS", Retries.RARELY);

  private long nowNanos;
  private final TaskBoard board = new TaskBoard(() -> nowNanos);

  private static BackgroundTask task(String name, Retries retries) {
    return BackgroundTask.named(name, retries, "works").whileFailing("Work waits.", "Retry.");
  }

  @Test
  void tasksAreReportedInTheGivenOrder() {
    board.reportInOrder(List.of(FENCING, REPLICA_DELETIONS, BACKUPS));
    board.of(BACKUPS).succeeded();
    board.of(FENCING).succeeded();
    assertThat(board.outcomes())
        .extracting(TaskStatus.Outcomes::task)
        .containsExactly(FENCING, BACKUPS);
  }

  private void pass(long seconds) {
    nowNanos += TimeUnit.SECONDS.toNanos(seconds);
  }

  @Test
  void aFailureCountsOnceItHasRecurredForLongEnough() {
    TaskStatus status = board.of(BACKUPS);
    status.succeeded();
    status.failed("denied");
    pass(60);
    assertThat(status.outcomes().isFailing()).as("nothing shows that it has lasted").isFalse();

    status.failed("still denied");

    assertThat(status.outcomes().failures())
        .containsExactly(new Failure("", "still denied", 60_000, true));
    assertThat(status.outcomes().successAgeMs()).hasValue(60_000);
    assertThat(status.outcomes().failedAttempts()).isEqualTo(2);
  }

  @Test
  void theFirstFailureOfARareTaskCountsUntilItsNextSuccess() {
    TaskStatus status = board.of(REPLICA_DELETIONS);
    status.failed("denied");
    pass(TimeUnit.DAYS.toSeconds(30));
    assertThat(status.outcomes().isFailing()).isTrue();
    status.succeeded();
    assertThat(status.outcomes().failures()).isEmpty();
  }

  @Test
  void oneSubjectsSuccessHidesNoFailureOfAnother() {
    TaskStatus status = board.of(REPLICA_DELETIONS);
    status.failed("a", "denied");
    status.succeeded("b");
    assertThat(status.outcomes().isFailing()).isTrue();
  }

  @Test
  void havingNothingToDoIsNoSuccess() {
    TaskStatus status = board.of(REPLICA_DELETIONS);
    status.failed("a", "denied");
    status.markNotDue("a");
    assertThat(status.outcomes().failures()).isEmpty();
    assertThat(status.outcomes().successAgeMs()).isEmpty();
  }

  @Test
  void failuresThatAreFarApartDoNotAddUp() {
    TaskStatus status = board.of(FENCING);
    status.failed("no quorum");
    pass(3_600);
    assertThat(status.outcomes().failures()).isEmpty();
    status.failed("no quorum");
    assertThat(status.outcomes().isFailing()).isFalse();
  }

  @Test
  void anAttemptThatDoesNotEndFails() {
    TaskStatus status = board.of(BACKUPS);
    status.recordAttemptStart("", TimeUnit.SECONDS.toNanos(10));
    pass(10);
    assertThat(status.outcomes().failures()).isEmpty();
    pass(1);
    assertThat(status.outcomes().isFailing()).isTrue();
    status.succeeded();
    assertThat(status.outcomes().failures()).isEmpty();
  }

  @Test
  void subjectsAndReasonsAreBounded() {
    TaskStatus status = board.of(REPLICA_DELETIONS);
    String text = "x".repeat(10_000);
    for (int i = 0; i < 1_000; i++) {
      status.failed(i + text, text);
    }
    assertThat(status.outcomes().failures())
        .hasSize(TaskStatus.MAX_SUBJECTS)
        .allMatch(
            it -> it.subject().length() + it.reason().length() == 2 * TaskStatus.MAX_CHARACTERS);
    assertThat(status.outcomes().failedAttempts()).isEqualTo(1_000);
  }
}
