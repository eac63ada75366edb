package io.barnabas.net;

import java.util.Optional;
import javax.net.ssl.SSLSession;
import javax.security.sasl.SaslServer;
import org.apache.kafka.common.errors.AuthenticationException;

/** The principal builder plug-in of one listener. Thread-safe. */
@FunctionalInterface
public interface PrincipalPlugin {
  /**
   * Builds the principal of a client that has completed its authentication. Waits for a bounded
   * time.
   *
   * @param client its principal says only whether it has used a delegation token
   * @param tls empty without TLS
   * @param sasl the completed exchange; empty without SASL
   * @throws AuthenticationException if the plug-in refuses the client
   * @throws PluginException if the plug-in fails
   */
  BuiltPrincipal build(Client client, Optional<SSLSession> tls, Optional<SaslServer> sasl);
}
