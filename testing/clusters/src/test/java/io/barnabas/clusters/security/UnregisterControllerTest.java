package io.barnabas.clusters.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.api.simulated.TestClient;
import io.barnabas.clusters.fixtures.SimulatedCluster;
import org.apache.kafka.common.message.UnregisterControllerRequestData;
import org.apache.kafka.common.message.UnregisterControllerResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/** The registration of a stopped controller is removed through any node. */
class UnregisterControllerTest {
  private static Errors unregister(TestClient client, int id) throws Exception {
    var request = new UnregisterControllerRequestData().setControllerId(id);
    return Errors.forCode(
        client
            .call(ApiKeys.UNREGISTER_CONTROLLER, 0, request, UnregisterControllerResponseData.class)
            .errorCode());
  }

  @Test
  void aControllerIsUnregisteredUntilItReturns() {
    SimulatedCluster.run(
        1,
        3,
        true,
        AuditTopicTest.SETTINGS,
        cluster -> {
          cluster.await(
              "all are registered", 10_000, () -> cluster.newest().controllers().size() == 3);
          int active = cluster.controller();
          int gone = active % 3 + 1;
          int asked = gone % 3 + 1;
          try (TestClient admin = cluster.peer(asked);
              TestClient bob = cluster.client(asked)) {
            assertThat(AuditTopicTest.logIn(bob, "x")).isEqualTo(Errors.NONE);
            assertThat(unregister(bob, gone)).isEqualTo(Errors.CLUSTER_AUTHORIZATION_FAILED);
            assertThat(unregister(admin, active)).isEqualTo(Errors.INVALID_REQUEST);
            cluster.stop(gone);
            assertThat(unregister(admin, gone)).isEqualTo(Errors.NONE);
            assertThat(unregister(admin, gone)).isEqualTo(Errors.CONTROLLER_ID_NOT_REGISTERED);
          }
          assertThat(cluster.newest().controllers()).containsOnlyKeys(active, asked);
          assertThat(cluster.newest().broker(gone)).isPresent();
          var _ = cluster.begin(gone).join();
          cluster.await(
              "it registers again", 10_000, () -> cluster.newest().controllers().containsKey(gone));
          AuditTopicTest.awaitRecord(cluster, "controller " + gone + "\",\"outcome\":\"DONE");
        });
  }
}
