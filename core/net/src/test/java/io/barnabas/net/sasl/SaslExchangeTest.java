package io.barnabas.net.sasl;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.net.sasl.SaslSettings.Mechanism;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.security.scram.ScramCredential;
import org.junit.jupiter.api.Test;

class SaslExchangeTest {
  private static final String NONCE = "G{|ZZUlcF";

  /**
   * What librdkafka sends before version 2.6.1: its nonce twice, the second time in the response.
   */
  @Test
  void aClientWithADefectIsNotTakenForOneWithAWrongPassword() throws Exception {
    ScramCredential credential =
        new ScramCredential(new byte[20], new byte[32], new byte[32], 4096);
    SaslExchange exchange =
        new SaslServers(
                new SaslSettings(
                    List.of(new Mechanism("SCRAM-SHA-256", Map.of(), Optional.empty(), 0)), 1000),
                (mechanism, user) -> Optional.of(credential))
            .beginExchange("SCRAM-SHA-256")
            .orElseThrow();
    byte[] greeting = ("n,,n=alice,r=" + NONCE).getBytes(UTF_8);
    String first = new String(exchange.respond(greeting, greeting.length), UTF_8);
    String nonce = first.substring("r=".length(), first.indexOf(','));
    String last = "c=biws,r=%s%s,p=bm8gcHJvb2Y=".formatted(NONCE, nonce);
    assertThatThrownBy(() -> exchange.respond(last.getBytes(UTF_8), last.length()))
        .isInstanceOfSatisfying(
            RefusedAuthenticationException.class,
            refusal -> assertThat(refusal.reason()).contains("as librdkafka has before 2.6.1"));
  }
}
