package io.barnabas.coordinator.runtime;

import static io.barnabas.coordinator.runtime.ExampleMachineNode.SELF;
import static io.barnabas.coordinator.runtime.ExampleMachineNode.SLOW_DISK;
import static io.barnabas.coordinator.runtime.ExampleMachineNode.image;
import static io.barnabas.coordinator.runtime.ExampleMachineNode.inSync;
import static io.barnabas.coordinator.runtime.ExampleMachineNode.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.coordinator.runtime.ExampleMachine.Command;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.recovery.IsrTrust;
import io.barnabas.metadata.recovery.ReplicaHealth;
import io.barnabas.metadata.recovery.ReplicaState;
import io.barnabas.world.simulated.DiskOperation;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import io.barnabas.world.simulated.filesystem.CrashMode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.errors.CoordinatorLoadInProgressException;
import org.apache.kafka.common.errors.CoordinatorNotAvailableException;
import org.apache.kafka.common.errors.NotCoordinatorException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What becomes of commands at a node that leads all partitions of a topic. */
class CoordinatorTest {
  /** Its disk hangs, for instance. Clients have to find the next leader. */
  @Test
  void aNodeWithSuspendedLeadershipRefusesRequests() {
    run(
        SimulationOptions.defaults(),
        node -> {
          node.replicas.reconcile(inSync(1, SELF, 2)).join();
          assertThat(node.read("a")).isEmpty();
          CompletableFuture<String> waits = node.coordinator.submit("a", new Command.Await("a"));
          node.sleepMs(10);
          assertThat(waits).isNotDone();
          node.replicas.setDiskHung(true);
          assertThatThrownBy(() -> node.read("a")).isInstanceOf(NotCoordinatorException.class);
          assertThatThrownBy(() -> node.coordinator.readAll(ExampleMachine.State::texts))
              .isInstanceOf(CoordinatorNotAvailableException.class);
          CompletableFuture<String> asked = node.write("a", "x");
          assertThatThrownBy(asked::join).hasCauseInstanceOf(NotCoordinatorException.class);
          assertThatThrownBy(waits::join).hasCauseInstanceOf(NotCoordinatorException.class);
          node.replicas.setDiskHung(false);
          assertThat(node.read("a")).isEmpty();
        });
  }

  @Test
  void timersPauseWhileTheLeadershipIsSuspended() {
    run(
        SimulationOptions.defaults(),
        node -> {
          node.coordinator.submit("a", new Command.WriteLater("a", 5_000)).join();
          node.sleepMs(1_000);
          node.replicas.reconcile(inSync(1, SELF, 2)).join();
          node.replicas.setDiskHung(true);
          node.sleepMs(20_000);
          node.replicas.setDiskHung(false);
          node.replicas.reconcile(inSync(2, SELF)).join();
          node.sleepMs(3_500);
          assertThat(node.read("a")).isEmpty();
          node.sleepMs(1_000);
          assertThat(node.read("a")).isNotEmpty();
        });
  }

  @Test
  void timersResumeIfTheSuspensionEndsWithinOneTurn() {
    run(
        SimulationOptions.defaults(),
        node -> {
          node.coordinator.submit("a", new Command.WriteLater("a", 5_000)).join();
          node.replicas.reconcile(inSync(1, SELF, 2)).join();
          // The coordinator's own thread refuses this client, and so runs the callback.
          CompletableFuture<String> waits = node.coordinator.submit("a", new Command.Await("a"));
          CompletableFuture<String> refused =
              waits.whenComplete((_, _) -> node.replicas.setDiskHung(false));
          node.sleepMs(500);
          node.replicas.setDiskHung(true);
          assertThatThrownBy(refused::join).hasCauseInstanceOf(NotCoordinatorException.class);
          node.sleepMs(3_500);
          node.replicas.reconcile(inSync(2, SELF)).join();
          node.sleepMs(1_500);
          assertThat(node.read("a")).isNotEmpty();
        });
  }

  @Test
  void responsesWaitUntilWhatTheySayIsReplicated() {
    run(
        SLOW_DISK,
        node -> {
          CompletableFuture<String> first = node.write("a", "1");
          node.sleepMs(100);
          // Has no records, and says what was not replicated yet.
          CompletableFuture<String> second =
              node.coordinator.submit("a", new Command.WriteLater("a", 600_000));
          node.sleepMs(100);
          assertThat(first).isNotDone();
          assertThat(second).isNotDone();
          assertThat(node.read("a")).isEmpty();
          assertThat(first.join()).isEmpty();
          assertThat(second.join()).isEqualTo("a");
          assertThat(node.read("a")).isEqualTo("1");
          assertThat(node.write("a", "2").join()).isEqualTo("1");
        });
  }

  @Test
  void oneCommandRespondsToAnother() {
    run(
        SimulationOptions.defaults(),
        node -> {
          CompletableFuture<String> waiting = node.coordinator.submit("a", new Command.Await("a"));
          node.sleepMs(1_000);
          assertThat(waiting).isNotDone();
          node.write("a", "here").join();
          assertThat(waiting.join()).isEqualTo("here");
        });
  }

  @Test
  void timersRunOut() {
    run(
        SimulationOptions.defaults(),
        node -> {
          node.coordinator.submit("a", new Command.WriteLater("a", 5_000)).join();
          node.sleepMs(4_000);
          assertThat(node.read("a")).isEmpty();
          node.sleepMs(2_000);
          assertThat(node.read("a")).isEqualTo(ExampleMachine.ALARM);
        });
  }

  @Test
  void aDecisionThatCannotBeAppendedHasNoEffect() {
    run(
        SimulationOptions.defaults(),
        node -> {
          node.write("a", "before").join();
          CompletableFuture<String> waiting = node.coordinator.submit("a", new Command.Await("a"));
          CompletableFuture<String> refused = node.write("a", "x".repeat(20_000));
          assertThatThrownBy(refused::join).hasCauseInstanceOf(RecordTooLargeException.class);
          assertThat(node.read("a")).isEqualTo("before");
          assertThat(waiting).isNotDone();
          assertThat(node.write("a", "after").join()).isEqualTo("before");
          assertThat(waiting.join()).isEqualTo("after");
        });
  }

  @Test
  void whoeverWaitsIsToldThatTheLeadershipIsGone() {
    run(
        SimulationOptions.defaults(),
        node -> {
          node.write("a", "1").join();
          CompletableFuture<String> waiting = node.coordinator.submit("a", new Command.Await("a"));
          node.sleepMs(100);
          node.become(image(2, 1));
          assertThatThrownBy(waiting::join).hasCauseInstanceOf(NotCoordinatorException.class);
          assertThatThrownBy(node.write("a", "2")::join)
              .hasCauseInstanceOf(NotCoordinatorException.class);
          assertThatThrownBy(() -> node.read("a")).isInstanceOf(NotCoordinatorException.class);
          node.leading(2);
          assertThat(node.read("a")).isEqualTo("1");
        });
  }

  /** The disk was reported as damaged, and is good: the log is opened again. */
  @Test
  void aLogThatIsReopenedInTheSameEpochIsReloaded() {
    run(
        SimulationOptions.defaults(),
        node -> {
          node.write("a", "1").join();
          CompletableFuture<String> waiting = node.coordinator.submit("a", new Command.Await("a"));
          node.sleepMs(100);
          node.become(saidToBeDamaged());
          assertThatThrownBy(waiting::join).hasCauseInstanceOf(NotCoordinatorException.class);
          boolean isRead = false;
          for (int i = 0; i < 100 && !isRead; i++) {
            node.sleepMs(100);
            isRead = node.isRead("a");
          }
          assertThat(isRead).isTrue();
          assertThat(node.read("a")).isEqualTo("1");
          assertThat(node.write("a", "2").join()).isEqualTo("1");
        });
  }

  /** No other node would serve the partitions that this one leads again. */
  @Test
  void aListIsNotGivenWithoutThePartitionsThatGotANewEpochMeanwhile() {
    run(
        SimulationOptions.defaults(),
        node ->
            assertThatThrownBy(() ->
                    node.coordinator.readAll(state -> {
                      node.become(image(SELF, 1));
                      return state.texts();
                    }))
                .isInstanceOf(CoordinatorLoadInProgressException.class));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  void whatADiskDidNotReadIsReadOnceMore(int which) {
    run(
        SimulationOptions.defaults(),
        node -> {
          node.write("a", "1").join();
          AtomicInteger reads = new AtomicInteger();
          node.world
              .disk()
              .failNext(
                  DiskOperation.READ,
                  path -> path.toString().endsWith(".log") && reads.incrementAndGet() == which);
          node.become(image(SELF, 1));
          node.awaitReady("a");
          assertThat(node.read("a")).isEqualTo("1");
          assertThat(reads).as("reads of the log").hasValueGreaterThanOrEqualTo(which);
        });
  }

  private static ClusterImage saidToBeDamaged() {
    return image(
        new PartitionImage(
            List.of(SELF, 2),
            List.of(),
            List.of(SELF),
            List.of(),
            List.of(),
            List.of(),
            List.of(),
            SELF,
            0,
            1,
            List.of(new ReplicaState(SELF, ReplicaHealth.CORRUPT, 1)),
            IsrTrust.FULL));
  }

  @Test
  void noMoreThanABoundedNumberWaits() {
    run(
        SLOW_DISK,
        node -> {
          List<CompletableFuture<String>> responses = new ArrayList<>();
          for (int i = 0; i < 1_000; i++) {
            responses.add(node.write("a", Integer.toString(i)));
          }
          int refused = 0;
          String last = "";
          for (int i = 0; i < responses.size(); i++) {
            try {
              responses.get(i).join();
              last = Integer.toString(i);
            } catch (RuntimeException e) {
              assertThat(e).hasCauseInstanceOf(CoordinatorNotAvailableException.class);
              refused++;
            }
          }
          assertThat(refused).isPositive();
          assertThat(node.read("a")).isEqualTo(last);
        });
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12})
  void whatWasAcknowledgedSurvivesACrash(long seed) {
    SimulationOptions options = SimulationOptions.defaults();
    SimulatedWorld world = new SimulatedWorld(seed, options);
    Map<String, Integer> responded = new HashMap<>();
    Map<String, Integer> sent = new HashMap<>();
    RunEnd end =
        world.run(() -> {
          ExampleMachineNode node = new ExampleMachineNode(world).leading(0);
          world
              .clock()
              .schedule(
                  TimeUnit.MILLISECONDS.toNanos(50 * seed), () -> world.crash(CrashMode.RANDOM));
          for (int i = 1; ; i++) {
            String name = List.of("a", "b", "c", "d").get(i % 4);
            int text = i;
            sent.put(name, text);
            CompletableFuture<Void> _ =
                node.write(name, Integer.toString(i))
                    .thenAccept(before -> responded.merge(name, text, Math::max));
            node.sleepMs(1);
          }
        });
    assertThat(end).isEqualTo(RunEnd.CRASHED);
    SimulatedWorld next = new SimulatedWorld(seed, options, world.disk());
    next.run(() -> {
      try (ExampleMachineNode node = new ExampleMachineNode(next).leading(1)) {
        responded.forEach((name, text) -> {
          int found = Integer.parseInt(node.read(name));
          assertThat(found).isBetween(text, sent.getOrDefault(name, 0));
        });
      }
    });
    assertThat(responded).isNotEmpty();
  }
}
