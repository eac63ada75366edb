package io.barnabas.coordinator.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.coordinator.CoordinatorDeclarations;
import io.barnabas.world.simulated.fixtures.Heaps;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.errors.CoordinatorNotAvailableException;
import org.apache.kafka.common.errors.NotCoordinatorException;
import org.junit.jupiter.api.Test;

/** The bound on the heap for commands that are not decided yet. */
class CommandBacklogTest {
  private final CommandBacklog backlog =
      new CommandBacklog(Heaps.of(CoordinatorDeclarations.QUEUED_JOINS, 100_000));
  private final List<QueuedRequest<String>> queue = new ArrayList<>();

  private CompletableFuture<Object> submit(String command, long bytes) {
    return backlog.submit(
        command,
        bytes,
        _ -> {
          queue.add(
              new QueuedRequest.Command<>(command, Optional.empty(), new CompletableFuture<>()));
          return queue.getLast().response();
        });
  }

  @Test
  void aLongCommandCountsUntilItIsDecidedOrFails() {
    CompletableFuture<Object> first = submit("first", 200_000);
    assertThat(submit("refused", 10_000).exceptionNow())
        .isInstanceOf(CoordinatorNotAvailableException.class);
    assertThat(submit("short", 1_000)).isNotDone();

    backlog.releaseDecided(queue);
    CompletableFuture<Object> second = submit("second", 200_000);
    queue.getFirst().response().complete("done");
    assertThat(first).isCompletedWithValue("done");
    assertThat(submit("refused", 10_000)).isCompletedExceptionally();

    queue.getLast().response().completeExceptionally(new NotCoordinatorException("moved"));
    assertThat(second.exceptionNow()).isInstanceOf(NotCoordinatorException.class);
    assertThat(submit("third", 10_000)).isNotDone();
  }
}
