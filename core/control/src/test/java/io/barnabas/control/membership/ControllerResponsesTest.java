package io.barnabas.control.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.net.peers.NotSentException;
import io.barnabas.world.Signal;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.BrokerHeartbeatResponseData;
import org.apache.kafka.common.message.BrokerRegistrationResponseData;
import org.junit.jupiter.api.Test;

class ControllerResponsesTest {
  @Test
  void theReasonOfAFailureIsKeptForTheLog() {
    SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
    RunEnd end =
        world.run(() -> {
          ControllerResponses responses = new ControllerResponses(new Signal(world), 1_000_000);
          String reason = "log2:9093: the node there does not serve BROKER_REGISTRATION";
          assertThat(
                  responses.await(
                      () -> CompletableFuture.failedFuture(new NotSentException(reason)),
                      BrokerRegistrationResponseData.class))
              .isEmpty();
          assertThat(responses.failure()).isEqualTo(reason);
          assertThat(responses.await(CompletableFuture::new, BrokerRegistrationResponseData.class))
              .isEmpty();
          assertThat(responses.failure()).isEqualTo("no active controller responds");
          BrokerHeartbeatResponseData response = new BrokerHeartbeatResponseData();
          assertThat(
                  responses.await(
                      () -> CompletableFuture.completedFuture(response),
                      BrokerHeartbeatResponseData.class))
              .contains(response);
        });
    assertThat(end).isEqualTo(RunEnd.FINISHED);
  }
}
