package io.barnabas.world.simulated;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.world.concurrent.BoundedExecutor;
import io.barnabas.world.concurrent.BoundedExecutor.Limits;
import io.barnabas.world.concurrent.Defects;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Tests the executor of core/world in virtual time. That module cannot use the simulation. */
class BoundedExecutorTest {
  private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
  private final List<String> begun = new CopyOnWriteArrayList<>();
  private final List<Integer> threadStarts = new CopyOnWriteArrayList<>();

  private void run(Runnable test) {
    assertThat(world.run(test::run)).isEqualTo(RunEnd.FINISHED);
  }

  private BoundedExecutor executor(Limits limits) {
    return new BoundedExecutor(
        world,
        number -> {
          threadStarts.add(number);
          return "test-" + number;
        },
        limits);
  }

  private void sleepSeconds(int seconds) {
    world.threads().sleep(seconds * SECOND_NANOS);
  }

  private String work(String name, int seconds) {
    begun.add(name);
    sleepSeconds(seconds);
    return name;
  }

  @Test
  void tasksBeginInOrderOnALimitedNumberOfThreads() {
    run(() -> {
      BoundedExecutor executor = executor(Limits.ofThreads(() -> 2));
      executor.execute(() -> work("a", 10));
      executor.execute(() -> work("b", 100));
      executor.execute(() -> work("c", 10));
      executor.execute(() -> work("d", 10));
      sleepSeconds(5);
      assertThat(begun).containsExactlyInAnyOrder("a", "b");
      executor.joinThreads();
      assertThat(begun).hasSize(4).endsWith("c", "d");
      assertThat(threadStarts).containsExactly(0, 1);
    });
  }

  @Test
  void aFullQueueRefusesTasksAndALowerLimitLeavesSpaceForOthers() {
    run(() -> {
      BoundedExecutor executor = executor(new Limits(() -> 1, 2, 0));
      executor.execute(() -> work("running", 10));
      sleepSeconds(1);
      var _ = executor.submit(() -> work("first", 0), 1, IllegalStateException::new);
      assertThatThrownBy(executor.submit(() -> work("x", 0), 1, IllegalStateException::new)::join)
          .hasCauseInstanceOf(IllegalStateException.class);
      assertThat(executor.execute(() -> work("second", 0))).isTrue();
      assertThat(executor.execute(() -> work("y", 0))).isFalse();
      assertThatThrownBy(executor.submit(() -> work("z", 0))::join)
          .hasCauseInstanceOf(RejectedExecutionException.class);
      executor.joinThreads();
      assertThat(begun).containsExactly("running", "first", "second");
    });
  }

  @Test
  void aThreadIsReusedWithinTheIdleTimeAndEndsAfterIt() {
    run(() -> {
      BoundedExecutor executor = executor(new Limits(() -> 4, 4, 10 * SECOND_NANOS));
      for (int i = 0; i < 5; i++) {
        executor.submit(() -> work("soon", 0)).join();
        sleepSeconds(9);
      }
      assertThat(threadStarts).containsExactly(0);
      sleepSeconds(2);
      assertThat(executor.submit(() -> work("late", 0)).join()).isEqualTo("late");
      assertThat(threadStarts).containsExactly(0, 0);
    });
  }

  @Test
  void theThreadLimitCanRiseAndFall() {
    run(() -> {
      AtomicInteger maxThreads = new AtomicInteger(1);
      BoundedExecutor executor = executor(Limits.ofThreads(maxThreads::get));
      executor.execute(() -> work("a", 100));
      executor.execute(() -> work("b", 10));
      executor.execute(() -> work("c", 10));
      sleepSeconds(1);
      maxThreads.set(2);
      executor.onThreadLimitRaised();
      sleepSeconds(1);
      maxThreads.set(1);
      sleepSeconds(50);
      assertThat(begun).containsExactly("a", "b");
      executor.joinThreads();
      assertThat(begun).containsExactly("a", "b", "c");
    });
  }

  @Test
  void aDelayedTaskReplacesTheEarlierOneAndYieldsToQueuedTasks() {
    run(() -> {
      BoundedExecutor executor = executor(Limits.ofThreads(() -> 1));
      executor.executeDelayed(5 * SECOND_NANOS, () -> work("replaced", 0));
      executor.executeDelayed(10 * SECOND_NANOS, () -> work("delayed", 0));
      sleepSeconds(9);
      executor.execute(() -> work("a", 10));
      sleepSeconds(5);
      executor.execute(() -> work("b", 0));
      executor.joinThreads();
      assertThat(begun).containsExactly("a", "b", "delayed");
    });
  }

  @Test
  void closingRefusesWaitingTasksAndLetsTheRunningOneFinish() {
    run(() -> {
      BoundedExecutor executor = executor(new Limits(() -> 1, 4, BoundedExecutor.UNTIL_CLOSED));
      executor.submit(() -> work("early", 0)).join();
      sleepSeconds(1_000);
      CompletableFuture<String> running = executor.submit(() -> work("running", 10));
      CompletableFuture<String> waiting = executor.submit(() -> work("waiting", 0));
      executor.executeDelayed(0, () -> work("delayed", 0));
      sleepSeconds(1);
      executor.close();
      assertThatThrownBy(waiting::join).hasCauseInstanceOf(RejectedExecutionException.class);
      assertThat(executor.execute(() -> work("late", 0))).isFalse();
      assertThat(running).isNotDone();
      executor.joinThreads();
      assertThat(running).isCompletedWithValue("running");
      assertThat(begun).containsExactly("early", "running");
      assertThat(threadStarts).containsExactly(0);
    });
  }

  @Test
  void closingEndsAnIdleThread() {
    run(() -> {
      BoundedExecutor executor = executor(new Limits(() -> 1, 1, BoundedExecutor.UNTIL_CLOSED));
      executor.submit(() -> work("a", 0)).join();
      sleepSeconds(1);
      executor.close();
      executor.joinThreads();
    });
  }

  @Test
  void aDefectFailsOnlyTheFutureOfItsTask() {
    run(() -> {
      BoundedExecutor executor = executor(Limits.ofThreads(() -> 1));
      assertThatThrownBy(executor.submit(() -> Integer.parseInt("x"))::join)
          .hasCauseInstanceOf(NumberFormatException.class);
      for (Error error : List.of(new StackOverflowError(), new UnsatisfiedLinkError())) {
        assertThatThrownBy(executor.submit(() -> raise(error))::join).cause().isSameAs(error);
      }
      assertThat(executor.submit(() -> work("next", 0)).join()).isEqualTo("next");
    });
  }

  @Test
  void otherErrorsAreFatal() {
    for (Error error : List.of(new OutOfMemoryError(), new AssertionError(), new InternalError())) {
      assertThatThrownBy(() -> Defects.rethrowIfFatal(error)).isSameAs(error);
    }
  }

  @Test
  void aFatalErrorEscapesFromTheThread() {
    Error error = new InternalError();
    assertThatThrownBy(
            () -> run(() -> executor(Limits.ofThreads(() -> 1)).submit(() -> raise(error)).join()))
        .rootCause()
        .isSameAs(error);
  }

  private static String raise(Error error) {
    throw error;
  }
}
