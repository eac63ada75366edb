package io.barnabas.quorum.ratis.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.world.WorldThread;
import io.barnabas.world.real.RealWorld;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(600)
class RaftRequestAdmissionTest {
  private static final long SECOND_NANOS = 1_000_000_000L;
  private static final long HOUR_NANOS = 3_600 * SECOND_NANOS;

  /** Ratis logs an error with a stack trace for each request that meets a group that stops. */
  @Test
  void aStopWaitsForTheRequestThatIsBeingTakenAndNoOtherPasses() throws InterruptedException {
    RaftRequestAdmission gate = new RaftRequestAdmission(RealWorld.create());
    gate.open();
    List<String> events = new CopyOnWriteArrayList<>();
    Thread stop =
        Thread.ofPlatform()
            .unstarted(() -> {
              gate.close();
              events.add("stopped");
            });
    boolean passed =
        gate.runIfOpen(() -> {
          stop.start();
          while (stop.getState() != Thread.State.TIMED_WAITING && stop.isAlive()) {
            Thread.onSpinWait();
          }
          events.add("taken");
        });
    stop.join();
    assertThat(passed).isTrue();
    assertThat(gate.runIfOpen(() -> events.add("late"))).isFalse();
    assertThat(events).containsExactly("taken", "stopped");
  }

  @Test
  void aStopCutsAllCallsIfOneHangsAndTheNextStopDoesNotWaitForThat() {
    SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
    world.run(() -> {
      RaftRequestAdmission gate = new RaftRequestAdmission(world);
      gate.open();
      List<String> events = new ArrayList<>();
      gate.registerCall(() -> events.add("cut"));
      WorldThread hung =
          world
              .threads()
              .startVirtual("hung", () -> gate.runIfOpen(() -> world.threads().sleep(HOUR_NANOS)));
      world.threads().sleep(SECOND_NANOS);
      assertThat(gate.oldestRequestAgeNanos()).isPositive();
      gate.close();
      assertThat(events).containsExactly("cut");
      gate.open();
      long beganNanos = world.clock().nanoTime();
      gate.close();
      assertThat(world.clock().nanoTime() - beganNanos).isLessThan(SECOND_NANOS);
      hung.join();
      gate.open();
      assertThat(gate.runIfOpen(() -> events.add("taken"))).isTrue();
      assertThat(events).containsExactly("cut", "taken");
    });
  }
}
