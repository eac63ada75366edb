package io.barnabas.settings;

import io.barnabas.net.sasl.SaslUser;
import io.barnabas.net.tls.TlsSettings;
import java.util.Optional;

/** Reads how the controller listener is protected, also for a broker that only connects to it. */
final class ControllerSecurityReader {
  private final Values values;
  private final ListenerSettings listeners;
  private final TlsSettingsReader reader;
  private final String name;
  private final boolean listens;

  /**
   * Reads nothing yet.
   *
   * @param listens whether the node has the listener itself
   */
  ControllerSecurityReader(
      Values values, ListenerSettings listeners, TlsSettingsReader reader, boolean listens) {
    this.values = values;
    this.listeners = listeners;
    this.reader = reader;
    this.listens = listens;
    name = listeners.quorumName();
  }

  /** Empty if the listener has no TLS. */
  Optional<TlsSettings> tls() throws SettingsException {
    return listeners.isProtected(name)
        ? Optional.of(reader.readForQuorum(name, listeners.hasSasl(name), listens))
        : Optional.empty();
  }

  ControllerSecurity read() throws SettingsException {
    String protocol = listeners.quorumProtocol();
    if (listeners.hasSasl(name)) {
      SaslSettingsReader sasl = new SaslSettingsReader(reader.given());
      SaslUser user = sasl.readControllerUser(name);
      return new ControllerSecurity(
          name,
          protocol,
          false,
          false,
          false,
          listens ? Optional.of(sasl.readForController(name, user)) : Optional.empty(),
          Optional.of(user));
    }
    Optional<TlsSettings> tls = tls();
    if (tls.isPresent()) {
      return withCertificates(tls.get());
    }
    if (!protocol.equals("PLAINTEXT")) {
      throw new SettingsException(
          ("The listener %s needs one of the security protocols PLAINTEXT, SSL, SASL_PLAINTEXT and"
                  + " SASL_SSL in listener.security.protocol.map.")
              .formatted(name));
    }
    return ControllerSecurity.plain(name);
  }

  /**
   * A node with further listeners demands certificates whenever it can check them: the files of
   * earlier releases rely on that without ssl.client.auth.
   */
  private ControllerSecurity withCertificates(TlsSettings tls) throws SettingsException {
    Object clientAuth = tls.configs().get(TlsSettingsReader.CLIENT_AUTH);
    boolean canCheck = listens && TlsSettingsReader.hasTrustStore(tls);
    boolean isAsked = "required".equals(clientAuth) || AccessDefinitions.asksForOnlyNodes(values);
    if (listens && isAsked && !canCheck) {
      throw new SettingsException(
          "In listeners, %s has TLS: set ssl.truststore.location.".formatted(name));
    }
    return new ControllerSecurity(
        name,
        listeners.quorumProtocol(),
        !"none".equals(clientAuth),
        canCheck && (isAsked || !listeners.listeners().isEmpty()),
        canCheck && reader.suitsGrpc(name),
        Optional.empty(),
        Optional.empty());
  }
}
