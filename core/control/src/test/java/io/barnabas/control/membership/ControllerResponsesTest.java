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
        world.run(
            () -> {
              ControllerResponses answers = new ControllerResponses(new Signal(world), 1_000_000);
              String reason = "log2:9093: the node there does not serve BROKER_REGISTRATION";
              assertThat(
                      answers.await(
                          () -> CompletableFuture.failedFuture(new NotSentException(reason)),
                          BrokerRegistrationResponseData.class))
                  .isEmpty();
              assertThat(answers.failure()).isEqualTo(reason);
              assertThat(
                      answers.await(CompletableFuture::new, BrokerRegistrationResponseData.class))
                  .isEmpty();
              assertThat(answers.failure()).isEqualTo("no active controller responds");
              BrokerHeartbeatResponseData answer = new BrokerHeartbeatResponseData();
              assertThat(
                      answers.await(
                          () -> CompletableFuture.completedFuture(answer),
                          BrokerHeartbeatResponseData.class))
                  .contains(answer);
            });
    assertThat(end).isEqualTo(RunEnd.FINISHED);
  }
}
