package io.barnabas.console.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.api.login.Credentials;
import io.barnabas.api.login.Login;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.kafka.common.config.types.Password;
import org.junit.jupiter.api.Test;

class SessionsTest {
  private static Login login(String user) {
    Credentials given = new Credentials.UserPassword(user, new Password("p"));
    return new Login(user, given, "L", "PLAIN", Optional.empty(), OptionalLong.empty());
  }

  @Test
  void aSessionInUseOutlivesManyOthersButNotItsLifetime() {
    SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
    RunEnd end =
        world.run(() -> {
          Sessions sessions = new Sessions(world);
          long endNanos = world.clock().nanoTime() + Sessions.LIFETIME_NANOS;
          String used = sessions.begin(login("alice"));
          String unused = sessions.begin(login("bob"));
          for (int i = 0; i < Sessions.MAX_SESSIONS; i++) {
            assertThat(sessions.findAndTouch(used)).isPresent();
            sessions.begin(login("user-" + i));
          }
          assertThat(sessions.findAndTouch(unused)).isEmpty();
          while (world.clock().nanoTime() - endNanos < 0) {
            assertThat(sessions.findAndTouch(used)).isPresent();
            world.threads().sleep(Sessions.IDLE_NANOS * 7 / 10);
          }
          assertThat(sessions.findAndTouch(used)).isEmpty();
        });
    assertThat(end).isEqualTo(RunEnd.FINISHED);
  }
}
