package io.barnabas.net.server;

import io.barnabas.net.BuiltPrincipal;
import io.barnabas.net.Client;
import io.barnabas.net.NodeConnection;
import io.barnabas.net.PluginException;
import io.barnabas.net.PrincipalPlugin;
import io.barnabas.net.sasl.RefusedAuthenticationException;
import io.barnabas.net.sasl.SaslExchange;
import io.barnabas.net.tls.TlsConnection;
import io.barnabas.world.Connection;
import java.util.Optional;
import javax.net.ssl.SSLSession;
import org.apache.kafka.common.errors.AuthenticationException;

/** Asks a listener's principal builder plug-in for the principal of one connection. */
record PrincipalBuilding(PrincipalPlugin plugin, Client client, Connection connection) {
  /** Builds the principal at a listener without SASL. The TLS handshake must be complete. */
  BuiltPrincipal withoutSasl() throws CloseException {
    try {
      return plugin.build(client, tlsSession(), Optional.empty());
    } catch (AuthenticationException e) {
      throw new CloseException(RefusedAuthenticationException.ofPrincipalBuilder(e).reason());
    } catch (PluginException e) {
      throw new CloseException(e.reason());
    }
  }

  BuiltPrincipal afterSasl(SaslExchange completed) throws RefusedAuthenticationException {
    return completed.buildPrincipal(plugin, client, tlsSession());
  }

  private Optional<SSLSession> tlsSession() {
    Connection stream = connection instanceof NodeConnection node ? node.stream() : connection;
    return stream instanceof TlsConnection tls ? Optional.of(tls.session()) : Optional.empty();
  }
}
