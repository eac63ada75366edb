package io.barnabas.schemas.service;

import io.barnabas.api.login.SaslLogins;
import io.barnabas.net.Origin;
import io.barnabas.settings.ListenerAddress;
import io.barnabas.world.Listener;
import java.util.Locale;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.security.auth.SecurityProtocol;

/**
 * The registry's bound listener, and how its clients authenticate.
 *
 * @param needsAuthentication whether any listener of the cluster has authentication
 * @param needsTls whether the listener lacks TLS, although the cluster takes no password without it
 */
public record HttpAccess(
    ListenerAddress address,
    Listener listener,
    SaslLogins logins,
    BooleanSupplier needsAuthentication,
    boolean needsTls) {
  /**
   * Returns the origin of a request, with the Kafka security protocol that is secured alike.
   *
   * @param hasLogin whether the client has authenticated with a password or a token
   */
  Origin origin(boolean hasLogin) {
    SecurityProtocol protocol;
    if (address.name().equalsIgnoreCase(SaslLogins.HTTPS)) {
      protocol = hasLogin ? SecurityProtocol.SASL_SSL : SecurityProtocol.SSL;
    } else {
      protocol = hasLogin ? SecurityProtocol.SASL_PLAINTEXT : SecurityProtocol.PLAINTEXT;
    }
    return new Origin.SchemaRegistry(Optional.of(protocol));
  }

  /** Returns the registry's URL with the port that was actually bound. */
  public String url() {
    String host = address.isAnyAddress() ? "localhost" : address.host();
    return new ListenerAddress(
            address.name().toLowerCase(Locale.ROOT), host, listener.localAddress().getPort())
        .toString();
  }
}
