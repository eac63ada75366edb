package io.barnabas.replica.manager;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.replica.Worker;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.junit.jupiter.api.Test;

class ReplicaOpenerTest {
  private static final int COUNT = 40;

  private final SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
  private final List<Integer> begun = new CopyOnWriteArrayList<>();
  private final List<Integer> served = new CopyOnWriteArrayList<>();

  private final List<Integer> progress = new CopyOnWriteArrayList<>();

  private interface Step {
    void run(ReplicaOpener openings, Worker worker);
  }

  private void run(Step step) {
    RunEnd end =
        world.run(() -> {
          Worker worker = new Worker(world, "worker");
          step.run(new ReplicaOpener(world, worker), worker);
          worker.stop();
        });
    assertThat(end).isEqualTo(RunEnd.FINISHED);
  }

  private static TopicPartition partition(int number) {
    return new TopicPartition("t", number);
  }

  /** Openings that each take a while, and another while until the replica is served. */
  private Map<TopicPartition, ReplicaOpener.Opening> wanted(Runnable first) {
    Map<TopicPartition, ReplicaOpener.Opening> wanted = new LinkedHashMap<>();
    for (int i = 0; i < COUNT; i++) {
      int number = i;
      wanted.put(partition(i), () -> open(number, number == 0 ? first : () -> {}));
    }
    return wanted;
  }

  private Optional<CompletableFuture<Void>> open(int number, Runnable also) {
    begun.add(number);
    also.run();
    world.threads().sleep(1_000);
    CompletableFuture<Void> done = new CompletableFuture<>();
    var _ =
        world
            .threads()
            .startVirtual(
                "served",
                () -> {
                  world.threads().sleep(1_000_000);
                  served.add(number);
                  done.complete(null);
                });
    return Optional.of(done);
  }

  @Test
  void allAreServedWhenItReturns() {
    run((openings, worker) -> {
      openings.openAll(wanted(() -> {}), progress::add);
      assertThat(served).hasSize(COUNT).doesNotHaveDuplicates();
      assertThat(progress).isEmpty();
    });
  }

  @Test
  void whatSomebodyAskedForComesFirst() {
    run((openings, worker) -> {
      openings.openAll(
          wanted(() -> {
            openings.prioritize(partition(COUNT - 1));
            openings.prioritize(partition(COUNT - 1));
            openings.prioritize(partition(COUNT));
          }),
          progress::add);
      assertThat(begun).hasSize(COUNT).doesNotHaveDuplicates();
      // Only those that the other threads had begun meanwhile come before it.
      assertThat(begun.indexOf(COUNT - 1)).isLessThan(COUNT / 2);
    });
  }

  @Test
  void noMoreAreBegunOnceTheWorkerIsToStop() {
    run((openings, worker) -> {
      assertThatThrownBy(() -> openings.openAll(wanted(worker::stop), progress::add))
          .isInstanceOf(KafkaStorageException.class);
      assertThat(begun).hasSizeLessThan(COUNT);
      assertThat(served).hasSameSizeAs(begun);
    });
  }

  @Test
  void aLongOpeningReportsHowManyReplicasAreLeft() {
    run((openings, _) -> {
      Runnable slowDisk = () -> world.threads().sleep(TimeUnit.SECONDS.toNanos(1));
      Map<TopicPartition, ReplicaOpener.Opening> wanted = new LinkedHashMap<>();
      IntStream.range(0, 140).forEach(i -> wanted.put(partition(i), () -> open(i, slowDisk)));

      openings.openAll(wanted, progress::add);

      assertThat(progress).hasSize(3).isSortedAccordingTo(Comparator.reverseOrder());
    });
  }
}
