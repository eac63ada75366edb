package io.barnabas.net.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.net.sasl.RefusedAuthenticationException;
import io.barnabas.world.WorldThread;
import io.barnabas.world.real.RealWorld;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

class LongTokenChecksTest {
  private static final int LONG_BYTES = LongTokenChecks.SHORT_BYTES + 1;

  @Test
  void onlyALongTokenIsCheckedOnAPlatformThreadOfItsOwn() throws RefusedAuthenticationException {
    LongTokenChecks tokens = new LongTokenChecks(RealWorld.create());
    AtomicReference<Thread> checker = new AtomicReference<>();
    LongTokenChecks.Check check =
        () -> {
          checker.set(Thread.currentThread());
          return new byte[] {7};
        };
    assertThat(tokens.check(LongTokenChecks.SHORT_BYTES, check)).containsExactly(7);
    assertThat(checker).hasValue(Thread.currentThread());
    assertThat(tokens.check(LONG_BYTES, check)).containsExactly(7);
    assertThat(checker).doesNotHaveValue(Thread.currentThread());
    assertThat(checker).hasValueMatching(thread -> !thread.isVirtual());
  }

  @Test
  void theRefusalOfALongTokenReachesTheCaller() {
    RefusedAuthenticationException refusal = new RefusedAuthenticationException("refused", "wrong");
    LongTokenChecks.Check refusing =
        () -> {
          throw refusal;
        };
    assertThatThrownBy(() -> new LongTokenChecks(RealWorld.create()).check(LONG_BYTES, refusing))
        .isSameAs(refusal);
  }

  @Test
  void longTokensWaitForEachOtherAndShortOnesDoNot() {
    assertThat(eventsOfChecksOf(200))
        .containsExactly(
            "begins 500000", "begins 1", "ends 1", "ends 500000", "begins 500001", "ends 500001");
  }

  @Test
  void aCheckThatWaitsForLongDoesNotHoldUpTheNextOne() {
    assertThat(eventsOfChecksOf(5_000))
        .containsExactly(
            "begins 500000", "begins 1", "ends 1", "begins 500001", "ends 500000", "ends 500001");
  }

  /** Two long tokens and a short one arrive 50 ms apart. */
  private static List<String> eventsOfChecksOf(long longCheckMs) {
    SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
    List<String> events = new ArrayList<>();
    RunEnd end =
        world.run(() -> {
          LongTokenChecks tokens = new LongTokenChecks(world);
          List<WorldThread> clients = new ArrayList<>();
          for (int bytes : List.of(500_000, 500_001, 1)) {
            LongTokenChecks.Check check =
                () -> {
                  events.add("begins " + bytes);
                  world.threads().sleep(bytes == 1 ? 0 : longCheckMs * 1_000_000);
                  events.add("ends " + bytes);
                  return new byte[0];
                };
            clients.add(world.threads().startVirtual("client", () -> pass(tokens, bytes, check)));
            world.threads().sleep(50_000_000);
          }
          clients.forEach(WorldThread::join);
        });
    assertThat(end).isEqualTo(RunEnd.FINISHED);
    return events;
  }

  private static void pass(LongTokenChecks tokens, int bytes, LongTokenChecks.Check check) {
    try {
      tokens.check(bytes, check);
    } catch (RefusedAuthenticationException e) {
      throw new AssertionError(e);
    }
  }
}
