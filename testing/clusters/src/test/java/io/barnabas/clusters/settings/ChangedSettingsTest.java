package io.barnabas.clusters.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.api.simulated.Requests;
import io.barnabas.api.simulated.TestClient;
import io.barnabas.clusters.fixtures.SimulatedCluster;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ChangedSettingsTest {
  private static final String ALL = "";

  private static void limit(TestClient client, String broker, int connections) throws IOException {
    assertThat(
            Requests.alterBroker(client, broker, "max.connections", Integer.toString(connections)))
        .isEqualTo(Errors.NONE);
  }

  @Test
  void aRunningNodeServesProgramsOverAsManyConnectionsAsItIsTold() {
    SimulatedCluster.run(
        1,
        1,
        cluster -> {
          try (TestClient first = cluster.client(1)) {
            limit(first, "1", 1);
            try (TestClient second = cluster.client(1)) {
              assertThatThrownBy(() -> Requests.newProducerId(second))
                  .isInstanceOf(IOException.class);
            }
            try (TestClient administrator = cluster.client(1)) {
              limit(administrator, "1", 100);
            }
            try (TestClient third = cluster.client(1)) {
              assertThat(Requests.newProducerId(third)).isNotNegative();
            }
          }
        });
  }

  @Test
  void anAddressHasOnlyAsManyConnectionsAsTheClusterAgreedTo() {
    SimulatedCluster.run(
        1,
        1,
        cluster -> {
          try (TestClient first = cluster.client(1)) {
            assertThat(Requests.alterBroker(first, ALL, "max.connections.per.ip", "1"))
                .isEqualTo(Errors.NONE);
            try (TestClient second = cluster.client(1)) {
              assertThatThrownBy(() -> Requests.newProducerId(second))
                  .isInstanceOf(IOException.class);
            }
            assertThat(Requests.alterBroker(first, ALL, "max.connections.per.ip", "100"))
                .isEqualTo(Errors.NONE);
            Requests.setQuota(first, "ip", null, "connection_creation_rate", 1);
            long begin = cluster.world().clock().nanoTime();
            for (int i = 0; i < 12; i++) {
              try (TestClient next = cluster.client(1)) {
                assertThat(Requests.newProducerId(next)).isNotNegative();
              }
            }
            assertThat(cluster.world().clock().nanoTime() - begin)
                .isBetween(TimeUnit.MILLISECONDS.toNanos(1500), TimeUnit.SECONDS.toNanos(3));
          }
        });
  }

  @Test
  void theAddressOfANamedHostIsFoundAfterTheSettingIsTaken() {
    SimulatedCluster.run(
        1,
        1,
        cluster -> {
          try (TestClient first = cluster.client(1)) {
            assertThat(
                    Requests.alterBroker(
                        first, ALL, "max.connections.per.ip.overrides", "local:1,elsewhere:1"))
                .isEqualTo(Errors.NONE);
            cluster.await("the limit holds", 10_000, () -> !isServed(cluster));
            assertThat(Requests.alterBroker(first, ALL, "max.connections.per.ip.overrides", "n1:1"))
                .isEqualTo(Errors.NONE);
            assertThat(isServed(cluster)).isTrue();
          }
        });
  }

  private static boolean isServed(SimulatedCluster cluster) {
    try (TestClient client = cluster.client(1)) {
      return Requests.newProducerId(client) >= 0;
    } catch (IOException e) {
      return false;
    }
  }

  /** With and without a listener for nodes alone. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void noLimitKeepsOutNodesAndAdministrators(boolean ownListener) {
    SimulatedCluster.run(
        1,
        3,
        ownListener,
        Map.of(),
        cluster -> {
          try (TestClient first = cluster.client(1)) {
            limit(first, ALL, 1);
          }
          int restarted = cluster.controller();
          cluster.crash(restarted);
          cluster.await("it is gone", 60_000, () -> cluster.isFenced(restarted));
          cluster.begin(restarted).join();
          cluster.await("it takes part again", 60_000, () -> cluster.takesPart(restarted));
          for (int id = 1; id <= 3; id++) {
            try (TestClient administrator = cluster.client(id)) {
              limit(administrator, ALL, id + 1);
            }
          }
        });
  }
}
