package io.barnabas.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.quorum.Leadership;
import io.barnabas.settings.NodeSettings;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;

class MissingVotersTest {
  private static final long SECOND_NANOS = 1_000_000_000;

  @Test
  void aNodeThatLosesTheMajorityNamesTheSilentControllersAgainAndAgain() {
    SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
    RunEnd end =
        world.run(() -> {
          NodeSettings settings =
              NodeCatalog.SETTINGS.parse(
                  Map.of(
                      "node.id",
                      "1",
                      "listeners",
                      "PLAINTEXT://:9092,CONTROLLER://:9093",
                      "advertised.listeners",
                      "PLAINTEXT://n1:9092",
                      "controller.listener.names",
                      "CONTROLLER",
                      "controller.quorum.voters",
                      "1@n1:9093,2@n2:9093,3@n3:9093"));
          var _ = world.machine("n2").network().listen(new InetSocketAddress(9093));
          world.machine("n3");
          List<String> warnings = new ArrayList<>();
          try (MissingVoters missing = new MissingVoters(world, settings, warnings::add)) {
            missing.onLeadershipChange(new Leadership(OptionalInt.of(2), 1, false));
            world.threads().sleep(60 * SECOND_NANOS);
            assertThat(warnings).isEmpty();
            missing.onLeadershipChange(new Leadership(OptionalInt.empty(), 2, false));
            world.threads().sleep(21 * SECOND_NANOS);
            assertThat(warnings)
                .hasSizeBetween(2, 4)
                .containsOnly(
                    "Waiting for the cluster: of its controllers, these cannot be reached:"
                        + " 3@n3:9093");
          }
        });
    assertThat(end).isEqualTo(RunEnd.FINISHED);
  }
}
