package io.barnabas.coordinator.runtime;

import static io.barnabas.coordinator.runtime.ExampleMachineNode.SLOW_DISK;
import static io.barnabas.coordinator.runtime.ExampleMachineNode.image;
import static io.barnabas.coordinator.runtime.ExampleMachineNode.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.coordinator.RemoteTasks;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import io.barnabas.world.simulated.filesystem.CrashMode;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Work on other nodes, for which a state asks. */
class RemoteTasksTest {
  @Test
  void aTaskBeginsWhenItsStateIsReplicatedAndItsOutcomeIsDecided() {
    run(
        SLOW_DISK,
        node -> {
          CompletableFuture<String> written = node.write("a", ExampleMachine.TO_POST);
          node.sleepMs(500);
          assertThat(written).isNotDone();
          assertThat(node.post.tries()).isEmpty();
          written.join();
          node.sleepMs(3_000);
          assertThat(node.post.tries()).containsExactly("a@0");
          assertThat(node.read("a")).isEqualTo(ExampleMachine.POSTED);
        });
  }

  @Test
  void aTaskThatFailsIsTriedAgain() {
    run(
        SimulationOptions.defaults(),
        node -> {
          node.post.failures = 3;
          node.write("a", ExampleMachine.TO_POST).join();
          node.sleepMs(10_000);
          assertThat(node.post.tries()).hasSize(4);
          assertThat(node.read("a")).isEqualTo(ExampleMachine.POSTED);
        });
  }

  @Test
  void aTaskWithADefectCostsNoOtherAndIsTriedAgain() {
    run(
        SimulationOptions.defaults(),
        node -> {
          node.post.defects = 1;
          node.write("a", ExampleMachine.TO_POST).join();
          node.sleepMs(100);
          node.write("b", ExampleMachine.TO_POST).join();
          node.sleepMs(1_000);
          assertThat(node.read("b")).isEqualTo(ExampleMachine.POSTED);
          assertThat(node.read("a")).isEqualTo(ExampleMachine.TO_POST);
          node.sleepMs(30_000);
          assertThat(node.read("a")).isEqualTo(ExampleMachine.POSTED);
        });
  }

  /** It was written over before the task could begin anew. */
  @Test
  void aTaskThatIsNoLongerDueIsNotTriedAgain() {
    run(
        SimulationOptions.defaults(),
        node -> {
          node.post.failures = 1;
          node.write("a", ExampleMachine.TO_POST).join();
          node.sleepMs(100);
          node.write("a", "other").join();
          node.sleepMs(10_000);
          assertThat(node.post.tries()).hasSize(1);
          assertThat(node.read("a")).isEqualTo("other");
        });
  }

  @Test
  void theNextLeaderGoesOnWithATaskAndTheLastOneDropsIt() {
    run(
        SimulationOptions.defaults(),
        node -> {
          node.post.delayMs = 5_000;
          node.write("a", ExampleMachine.TO_POST).join();
          node.sleepMs(1_000);
          node.become(image(2, 1));
          node.sleepMs(1_000);
          node.leading(2);
          node.sleepMs(4_000);
          assertThat(node.read("a"))
              .as("after the outcome of the first")
              .isEqualTo(ExampleMachine.TO_POST);
          node.sleepMs(2_000);
          assertThat(node.read("a")).isEqualTo(ExampleMachine.POSTED);
          assertThat(node.post.tries()).containsExactly("a@0", "a@2");
        });
  }

  @Test
  void aBoundedNumberOfTasksRunsAtOnce() {
    run(
        SimulationOptions.defaults(),
        node -> {
          node.post.delayMs = 1_000;
          List<String> names = new ArrayList<>();
          for (int i = 0; i < 100; i++) {
            String name = "n" + i;
            if (Coordinator.partitionOf(name, ExampleMachineNode.PARTITIONS) == 0) {
              names.add(name);
              node.write(name, ExampleMachine.TO_POST).join();
            }
          }
          node.sleepMs(30_000);
          assertThat(names).hasSizeGreaterThan(RemoteTasks.DEFAULT_MAX_RUNNING);
          assertThat(names).allMatch(name -> node.read(name).equals(ExampleMachine.POSTED));
          assertThat(node.post.mostRunning()).isEqualTo(RemoteTasks.DEFAULT_MAX_RUNNING);
          assertThat(node.post.tries()).hasSameSizeAs(names);
        });
  }

  /** A crash comes at a moment of its own with each seed. */
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
  void whatWasToBePostedIsPostedAfterACrash(long seed) {
    SimulatedWorld world = new SimulatedWorld(seed, SimulationOptions.defaults());
    List<String> responded = new ArrayList<>();
    RunEnd end =
        world.run(() -> {
          ExampleMachineNode node = new ExampleMachineNode(world).leading(0);
          node.post.delayMs = 20;
          world
              .clock()
              .schedule(
                  TimeUnit.MILLISECONDS.toNanos(20 + 13 * seed),
                  () -> world.crash(CrashMode.RANDOM));
          for (int i = 0; ; i++) {
            String name = "n" + i;
            CompletableFuture<Void> _ =
                node.write(name, ExampleMachine.TO_POST).thenAccept(before -> responded.add(name));
            node.sleepMs(1);
          }
        });
    assertThat(end).isEqualTo(RunEnd.CRASHED);
    SimulatedWorld next = new SimulatedWorld(seed, SimulationOptions.defaults(), world.disk());
    next.run(() -> {
      try (ExampleMachineNode node = new ExampleMachineNode(next).leading(1)) {
        node.sleepMs(10_000);
        assertThat(responded).isNotEmpty();
        assertThat(responded).allMatch(name -> node.read(name).equals(ExampleMachine.POSTED));
      }
    });
  }
}
