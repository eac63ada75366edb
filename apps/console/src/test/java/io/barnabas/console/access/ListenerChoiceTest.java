package io.barnabas.console.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.metadata.MetadataRecord.Endpoint;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ListenerChoiceTest {
  private static final Endpoint INTERNAL = new Endpoint("INTERNAL", "SASL_SSL", "node-1", 1);
  private static final Endpoint CLIENTS = new Endpoint("CLIENTS", "SASL_PLAINTEXT", "node-1", 2);
  private static final Endpoint SECURE = new Endpoint("SECURE", "SASL_SSL", "node-1", 3);
  private static final Endpoint LOCAL = new Endpoint("LOCAL", "SASL_SSL", "localhost", 4);

  private static final ListenerChoice WITHOUT_PLUGIN =
      new ListenerChoice(Optional.empty(), Optional.of("INTERNAL"), false);
  private static final ListenerChoice WITH_PLUGIN =
      new ListenerChoice(Optional.empty(), Optional.of("INTERNAL"), true);

  @Test
  void theInterBrokerListenerIsTheLastAmongEqualsButTlsIsNotGivenUp() {
    assertThat(WITHOUT_PLUGIN.ofThisBroker(List.of(LOCAL, INTERNAL, CLIENTS, SECURE)))
        .containsExactly(SECURE, INTERNAL, CLIENTS, LOCAL);
  }

  @Test
  void withAPluginTheInterBrokerListenerIsUsedOnlyIfThereIsNoOther() {
    assertThat(WITH_PLUGIN.ofThisBroker(List.of(INTERNAL, LOCAL))).containsExactly(LOCAL);
    assertThat(WITH_PLUGIN.ofThisBroker(List.of(INTERNAL))).containsExactly(INTERNAL);
  }

  @Test
  void withAPluginADedicatedControllerDoesNotGuessAmongABrokersListeners() {
    assertThat(WITH_PLUGIN.ofOtherBroker(List.of(INTERNAL, CLIENTS))).isEmpty();
    assertThat(WITH_PLUGIN.ofOtherBroker(List.of(CLIENTS))).containsExactly(CLIENTS);
    assertThat(WITHOUT_PLUGIN.ofOtherBroker(List.of(INTERNAL, CLIENTS))).hasSize(2);
  }

  @Test
  void aNamedListenerIsTheOnlyOne() {
    var choice = new ListenerChoice(Optional.of("INTERNAL"), Optional.of("INTERNAL"), true);
    assertThat(choice.ofThisBroker(List.of(CLIENTS, INTERNAL))).containsExactly(INTERNAL);
    assertThat(choice.ofOtherBroker(List.of(CLIENTS, INTERNAL))).containsExactly(INTERNAL);
  }
}
