package io.barnabas.cli.takeover;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.console.ConsoleSettings;
import io.barnabas.takeover.findings.Findings;
import io.barnabas.takeover.plan.NodeFile;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Node 1 of two, on the simulated machine "local". Its Kafka has ZooKeeper, and port 9092. */
class StartCheckTest {
  private final SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
  private final Map<String, String> settings =
      new HashMap<>(
          Map.of(
              "node.id", "1",
              "listeners", "PLAINTEXT://local:9092",
              "http.listener", "http://localhost:9404",
              "controller.quorum.voters", "1@local:9093,2@other:9093",
              "ssl.keystore.location", "/no/such/keystore.jks",
              "ssl.keystore.password", "secret"));

  @BeforeEach
  void runKafka() {
    var _ = world.machine("other");
    occupy(9092);
  }

  @Test
  void kafkasOwnPortsAreAnObstacleOnlyAfterItHasStopped() {
    assertThat(check().obstacles()).isEmpty();
    assertThat(check().notes()).isEmpty();
    assertThat(world.call(() -> StartCheck.checkAfterKafkaStopped(world, file())).obstacles())
        .singleElement()
        .asString()
        .contains("local:9092 of listeners cannot be bound");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          listeners                      | PLAINTEXT://local:9093    | have the same port
          listeners                      | PLAINTEXT://local:9404    | have the same port
          schema.registry.listener       | http://0.0.0.0:9092       | have the same port
          controller.quorum.voters       | 1@other:9093              | not an address of this
          listeners                      | SSL://local:9092          | /no/such/keystore.jks
          http.listener                  | https://local:9404        | /no/such/keystore.jks
          listener.security.protocol.map | PLAINTEXT:PLAINTEXT,CONTROLLER:SSL | /no/such/keystore
          """)
  void whatWouldFailAtTheStartIsAnObstacle(String name, String value, String reason) {
    settings.put(name, value);
    assertThat(check().obstacles()).singleElement().asString().contains(reason);
  }

  @Test
  void theControllersPortMustBeFreeUnlessKafkaHasIt() {
    occupy(9093);
    assertThat(check().obstacles()).singleElement().asString().contains("9093", "cannot be bound");
    assertThat(world.call(() -> StartCheck.checkWhileKafkaRuns(world, file(), false)).obstacles())
        .isEmpty();
  }

  @Test
  void anHttpPortMayBelongToAnAgentInKafka() {
    occupy(9404);
    Findings findings = check();
    assertThat(findings.obstacles()).isEmpty();
    assertThat(findings.notes()).singleElement().asString().contains("of http.listener");
  }

  @Test
  void aFirewallBeforeAVoterIsNoted() {
    world.silence("local", "other");
    assertThat(check().notes()).singleElement().asString().contains("Voter 2 cannot be reached");
  }

  @Test
  void aVoterWhoseContainerHasNotStartedIsNoted() {
    settings.put("controller.quorum.voters", "1@local:9093,2@later:9093");
    Findings findings = check();
    assertThat(findings.obstacles()).isEmpty();
    assertThat(findings.notes()).singleElement().asString().contains("later of voter 2 has no");
  }

  private void occupy(int port) {
    var _ = world.call(() -> world.network().listen(new InetSocketAddress(port)));
  }

  private Findings check() {
    return world.call(() -> StartCheck.checkWhileKafkaRuns(world, file(), true));
  }

  private NodeFile file() throws Exception {
    NodeFile file = NodeFile.of(ConsoleSettings.CATALOG, settings);
    assertThat(file.refusals()).isEmpty();
    return file;
  }
}
