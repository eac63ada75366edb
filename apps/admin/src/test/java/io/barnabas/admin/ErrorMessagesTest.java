package io.barnabas.admin;

import static org.assertj.core.api.Assertions.assertThat;

import java.security.cert.CertPathBuilderException;
import java.security.cert.CertificateExpiredException;
import javax.net.ssl.SSLHandshakeException;
import org.apache.kafka.common.errors.SslAuthenticationException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.junit.jupiter.api.Test;

class ErrorMessagesTest {
  @Test
  void theCodeOfAnErrorIsInsideItsSentence() {
    assertThat(ErrorMessages.of(new TopicAuthorizationException("Topic authorization failed.")))
        .isEqualTo("Topic authorization failed (TOPIC_AUTHORIZATION_FAILED).");
  }

  @Test
  void aCertificateThatIsNotTrustedIsNamedWithTheSetting() {
    Exception cause = new SSLHandshakeException("PKIX", new CertPathBuilderException("no path"));
    assertThat(ErrorMessages.of(new SslAuthenticationException("SSL handshake failed", cause)))
        .startsWith("The TLS handshake failed: no path. Set ssl.truststore.location ");
  }

  @Test
  void anExpiredCertificateIsCalledExpired() {
    Exception cause =
        new SSLHandshakeException("PKIX", new CertificateExpiredException("NotAfter"));
    assertThat(ErrorMessages.of(new SslAuthenticationException("SSL handshake failed", cause)))
        .contains("the node's certificate has expired");
  }
}
