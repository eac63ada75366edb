package io.barnabas.console.access;

import io.barnabas.api.login.Credentials.Token;
import io.barnabas.api.login.Credentials.UserPassword;
import io.barnabas.api.login.Login;
import io.barnabas.net.sasl.SaslServers;
import io.barnabas.net.tls.TlsEngines;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule;
import org.apache.kafka.common.security.plain.PlainLoginModule;
import org.apache.kafka.common.security.scram.ScramLoginModule;

/**
 * The SASL and TLS settings of the console's Kafka clients. They never hold a private key, so these
 * clients cannot pass for the node.
 */
final class ClientSecurity {
  private ClientSecurity() {}

  static Map<String, String> sasl(Login login) {
    return switch (login.credentials()) {
      case UserPassword given -> {
        Class<?> module =
            login.mechanism().equals(SaslServers.PLAIN)
                ? PlainLoginModule.class
                : ScramLoginModule.class;
        yield Map.of(
            "sasl.mechanism",
            login.mechanism(),
            "sasl.jaas.config",
            "%s required username=%s password=%s;"
                .formatted(
                    module.getName(), quoted(given.user()), quoted(given.password().value())));
      }
      case Token given ->
          Map.of(
              "sasl.mechanism",
              login.mechanism(),
              "sasl.login.callback.handler.class",
              GivenTokenHandler.class.getName(),
              "sasl.jaas.config",
              "%s required %s=%s;"
                  .formatted(
                      OAuthBearerLoginModule.class.getName(),
                      GivenTokenHandler.OPTION,
                      quoted(given.token().value())));
    };
  }

  /**
   * Quotes and escapes text for a JAAS configuration, so that no character of a name or password
   * can end the string.
   */
  static String quoted(String text) {
    return '"'
        + text.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n").replace("\r", "\\r")
        + '"';
  }

  /**
   * Returns TLS client settings that trust the listener's own certificate chain and its trust
   * store, or the JDK's if it has none.
   *
   * @param isOwnSocket whether the clients connect only to this node, at an address that is not in
   *     its certificate. They then trust only the node's own certificate
   */
  static Map<String, String> tls(TlsEngines listener, boolean isOwnSocket) {
    try {
      List<Certificate> trusted = new ArrayList<>();
      KeyStore keys = listener.keyStore();
      for (String alias : Collections.list(keys.aliases())) {
        Certificate[] chain = keys.getCertificateChain(alias);
        if (chain != null) {
          trusted.addAll(isOwnSocket ? List.of(chain[0]) : List.of(chain));
        }
      }
      if (!isOwnSocket) {
        TrustManagerFactory authorities =
            TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        authorities.init(listener.trustStore());
        trusted.addAll(
            List.of(((X509TrustManager) authorities.getTrustManagers()[0]).getAcceptedIssuers()));
      }
      return Map.of(
          "ssl.truststore.type",
          "PEM",
          "ssl.truststore.certificates",
          pem(trusted),
          "ssl.endpoint.identification.algorithm",
          isOwnSocket ? "" : listener.settings().endpointIdentificationAlgorithm());
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("the listener has read the same stores", e);
    }
  }

  /**
   * Encodes the certificates as PEM text in sorted order, because Kafka clients are shared only
   * between requests with equal settings.
   */
  private static String pem(List<Certificate> certificates) throws GeneralSecurityException {
    Set<String> blocks = new TreeSet<>();
    for (Certificate each : certificates) {
      blocks.add(
          "-----BEGIN CERTIFICATE-----\n"
              + Base64.getEncoder().encodeToString(each.getEncoded())
              + "\n-----END CERTIFICATE-----\n");
    }
    return String.join("", blocks);
  }
}
