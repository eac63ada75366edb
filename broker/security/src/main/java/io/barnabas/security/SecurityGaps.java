package io.barnabas.security;

import io.barnabas.net.tls.TlsSettings;
import io.barnabas.security.settings.ControllerSecurity;
import io.barnabas.security.settings.ControllerSecurity.TlsMode;
import io.barnabas.security.settings.SecuritySettings;
import io.barnabas.settings.ListenerAddress;
import io.barnabas.settings.NodeSettings;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds combinations of settings that let some clients bypass all ACLs although an authorizer is
 * configured.
 */
final class SecurityGaps {
  private static final String ADVICE = "See docs/operating/security.md.";
  private static final String CLIENT_AUTH = "ssl.client.auth";

  private final NodeSettings settings;
  private final SecuritySettings security;

  private SecurityGaps(NodeSettings settings) {
    this.settings = settings;
    security = SecuritySettings.of(settings);
  }

  /** A warning for the operator about each gap. */
  static List<String> find(NodeSettings settings) {
    SecurityGaps gaps = new SecurityGaps(settings);
    return gaps.security.enforcesAcls()
        ? Stream.of(gaps.exposedQuorumWarning(), gaps.anonymousSuperUserWarning())
            .flatMap(Optional::stream)
            .toList()
        : List.of();
  }

  private Optional<String> anonymousSuperUserWarning() {
    return security.authorizer().superUsers().contains("User:ANONYMOUS")
        ? settings.listeners().stream()
            .filter(listener -> !isDedicatedInterBrokerListener(listener) && isAnonymous(listener))
            .findFirst()
            .map(listener ->
                ("The listener %s has no authentication, and super.users has User:ANONYMOUS. So"
                        + " each of its clients may do everything. %s")
                    .formatted(listener.name(), ADVICE))
        : Optional.empty();
  }

  private boolean isAnonymous(ListenerAddress listener) {
    return security.sasl(listener.name()).isEmpty()
        && security
            .tls(listener.name())
            .filter(tls -> "required".equals(tls.configs().get(CLIENT_AUTH)))
            .isEmpty();
  }

  /** Returns whether this is the inter-broker listener and clients have other listeners. */
  private boolean isDedicatedInterBrokerListener(ListenerAddress listener) {
    return settings.listeners().size() > 1
        && listener.name().equals(settings.cluster().interBrokerListener());
  }

  /**
   * Returns a warning if programs other than nodes can join the quorum through the controller
   * listener. The quorum checks no ACLs, so such a program could change all of them.
   */
  private Optional<String> exposedQuorumWarning() {
    Optional<ListenerAddress> quorum = settings.cluster().quorumListener();
    if (!settings.cluster().hasQuorum() || quorum.isEmpty()) {
      return Optional.empty();
    }
    ControllerSecurity controller = security.controller();
    if (controller.user().isPresent()) {
      return Optional.empty();
    }
    Optional<TlsSettings> tls = controller.tls();
    if (tls.isEmpty() || controller.tlsMode() != TlsMode.REQUIRED) {
      return isLoopback(quorum.get())
          ? Optional.empty()
          : Optional.of(
              ("The listener %s takes connections without TLS. Each program that can connect to"
                      + " it can change all ACLs. %s")
                  .formatted(quorum.get(), ADVICE));
    }
    if (!controller.certificates().areDemanded()) {
      return Optional.of(
              ("The listener %s demands no certificate, and super.users has User:ANONYMOUS. Each"
                      + " program that can connect to it can change all ACLs. Set"
                      + " ssl.client.auth=required. %s")
                  .formatted(quorum.get(), ADVICE))
          .filter(_ -> security.authorizer().superUsers().contains("User:ANONYMOUS"));
    }
    return settings.listeners().stream()
        .filter(_ -> !controller.admitsOnlyNodes())
        .filter(listener -> hasCertificatesOfUsers(listener, tls.get()))
        .findFirst()
        .map(listener ->
            ("The listeners %s and %s trust the same certificates. Each client with one can"
                    + " change all ACLs. %s")
                .formatted(listener.name(), quorum.get().name(), ADVICE));
  }

  private static boolean isLoopback(ListenerAddress listener) {
    return listener.host().equals("localhost")
        || listener.host().startsWith("127.")
        || listener.host().equals("::1");
  }

  /** Whether users authenticate at a listener with certificates that the quorum also trusts. */
  private boolean hasCertificatesOfUsers(ListenerAddress listener, TlsSettings quorum) {
    return !isDedicatedInterBrokerListener(listener)
        && security
            .tls(listener.name())
            .filter(own -> !"none".equals(own.configs().get(CLIENT_AUTH)))
            .filter(own -> haveSameTrustStore(own, quorum))
            .isPresent();
  }

  private static boolean haveSameTrustStore(TlsSettings one, TlsSettings other) {
    return Objects.equals(trusted(one, "location"), trusted(other, "location"))
        && Objects.equals(trusted(one, "certificates"), trusted(other, "certificates"));
  }

  private static Optional<Object> trusted(TlsSettings tls, String setting) {
    return Optional.ofNullable(tls.configs().get("ssl.truststore." + setting));
  }
}
