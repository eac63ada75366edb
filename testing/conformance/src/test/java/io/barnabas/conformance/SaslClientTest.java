package io.barnabas.conformance;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.errors.IllegalSaslStateException;
import org.apache.kafka.common.errors.UnsupportedByAuthenticationException;
import org.junit.jupiter.api.Test;

/** Clients that want to prove their identity where no client does. */
@OnEverySubject
class SaslClientTest {
  private final Subject subject;

  SaslClientTest(Subject subject) {
    this.subject = subject;
  }

  @Test
  void itIsToldThatNoMechanismIsEnabled() {
    Map<String, Object> settings =
        Map.of(
            "bootstrap.servers",
            subject.broker().bootstrapServers(),
            "security.protocol",
            "SASL_PLAINTEXT",
            "sasl.mechanism",
            "PLAIN",
            "sasl.jaas.config",
            "org.apache.kafka.common.security.plain.PlainLoginModule required username=\"u\""
                + " password=\"p\";");
    try (Admin admin = Admin.create(settings)) {
      assertThatThrownBy(() -> admin.listTopics().names().get())
          .hasCauseInstanceOf(IllegalSaslStateException.class)
          .hasMessageContaining("enabled mechanisms are []");
    }
  }

  @Test
  void delegationTokensAreForClientsThatHaveProvedTheirIdentity() {
    try (Admin admin =
        Admin.create(Map.of("bootstrap.servers", subject.broker().bootstrapServers()))) {
      assertThatThrownBy(() -> admin.createDelegationToken().delegationToken().get())
          .hasCauseInstanceOf(UnsupportedByAuthenticationException.class);
      assertThatThrownBy(() -> admin.describeDelegationToken().delegationTokens().get())
          .hasCauseInstanceOf(UnsupportedByAuthenticationException.class);
      assertThatThrownBy(() -> admin.renewDelegationToken(new byte[1]).expiryTimestamp().get())
          .hasCauseInstanceOf(UnsupportedByAuthenticationException.class);
      assertThatThrownBy(() -> admin.expireDelegationToken(new byte[1]).expiryTimestamp().get())
          .hasCauseInstanceOf(UnsupportedByAuthenticationException.class);
    }
  }
}
