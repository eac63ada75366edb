package io.barnabas.admin;

import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.util.OptionalInt;
import java.util.Set;
import org.apache.kafka.clients.admin.internals.AllBrokersStrategy;
import org.apache.kafka.clients.admin.internals.AllBrokersStrategy.BrokerKey;
import org.apache.kafka.common.errors.NetworkException;
import org.apache.kafka.common.utils.internals.LogContext;
import org.junit.jupiter.api.Test;

class BlockingTest {
  /** Takes the failure from Kafka's own class, so that a change of its words is noticed. */
  @Test
  void aBrokerThatLeavesDuringARequestToAllIsANetworkError() {
    AllBrokersStrategy lookup = new AllBrokersStrategy(new LogContext());
    Throwable failure =
        catchThrowable(() -> lookup.buildRequest(Set.of(new BrokerKey(OptionalInt.of(3)))));
    assertThatThrownBy(() -> Blocking.await(failedFuture(failure)))
        .isInstanceOf(NetworkException.class);
  }

  @Test
  void otherFailuresStayAsTheyAre() {
    Throwable failure = new IllegalArgumentException("a defect");
    assertThatThrownBy(() -> Blocking.await(failedFuture(failure))).isSameAs(failure);
  }
}
