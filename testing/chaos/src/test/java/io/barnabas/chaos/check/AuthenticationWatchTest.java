package io.barnabas.chaos.check;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.ExecutionException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.errors.SslAuthenticationException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.junit.jupiter.api.Test;

/** Which refusals cut a client off. */
class AuthenticationWatchTest {
  private final Findings findings = new Findings();
  private final AuthenticationWatch watch =
      new AuthenticationWatch("writer", findings, () -> 1_500);

  @Test
  void aRefusalWithoutAChangeIsForbiddenAndCountedOnce() {
    watch.ended(false, 1);
    watch.ended(false, 1);
    assertThat(findings.told(AnomalyKind.CUT_OFF))
        .containsExactly("at 1500 ms a login or TLS handshake of writer was refused");
    assertThat(findings.isClean()).isFalse();
  }

  @Test
  void aRefusalDuringAChangeIsAllowed() {
    watch.ended(true, 1);
    watch.ended(false, 1);
    assertThat(findings.count(AnomalyKind.PASSWORD_RACE)).isOne();
    assertThat(findings.isClean()).isTrue();
  }

  @Test
  void anAuthenticationExcusesNoRefusalButItsOwn() {
    watch.ended(true, 0);
    watch.ended(false, 1);
    watch.ended(true, 3);
    assertThat(findings.count(AnomalyKind.PASSWORD_RACE)).isOne();
    assertThat(findings.count(AnomalyKind.CUT_OFF)).isEqualTo(2);
  }

  @Test
  void errorsOfTlsAndOfAccessRulesAreForbiddenInAnyWrapping() {
    Exception denied = new KafkaException(new TopicAuthorizationException("denied"));
    AuthenticationWatch.told("producer", new ExecutionException(denied), findings);
    AuthenticationWatch.told("consumer", new SslAuthenticationException("expired"), findings);
    assertThat(findings.count(AnomalyKind.CUT_OFF)).isEqualTo(2);
  }

  @Test
  void otherErrorsAreNotJudgedWhereTheyAreTold() {
    AuthenticationWatch.told("producer", new TimeoutException("late"), findings);
    AuthenticationWatch.told("consumer", new SaslAuthenticationException("wrong"), findings);
    assertThat(findings.isClean()).isTrue();
  }
}
