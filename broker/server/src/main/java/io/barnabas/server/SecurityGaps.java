package io.barnabas.server;

import io.barnabas.net.tls.TlsSettings;
import io.barnabas.settings.ClusterSettings.TlsMode;
import io.barnabas.settings.ControllerSecurity;
import io.barnabas.settings.ListenerAddress;
import io.barnabas.settings.NodeSettings;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** Settings with which some clients could do everything, although access rules are enforced. */
final class SecurityGaps {
  private static final String ADVICE = "See docs/security.md.";
  private static final String CLIENT_AUTH = "ssl.client.auth";

  private SecurityGaps() {}

  /** A warning for the operator about each gap. */
  static List<String> find(NodeSettings settings) {
    return settings.enforcesAcls()
        ? Stream.of(exposedQuorum(settings), openListener(settings))
            .flatMap(Optional::stream)
            .toList()
        : List.of();
  }

  private static Optional<String> openListener(NodeSettings settings) {
    return settings.authorizer().superUsers().contains("User:ANONYMOUS")
        ? settings.listeners().stream()
            .filter(listener -> !isOfNodes(settings, listener) && hasNoLogin(settings, listener))
            .findFirst()
            .map(
                listener ->
                    ("The listener %s has no login, and super.users has User:ANONYMOUS. So each of"
                            + " its clients may do everything. %s")
                        .formatted(listener.name(), ADVICE))
        : Optional.empty();
  }

  private static boolean hasNoLogin(NodeSettings settings, ListenerAddress listener) {
    return settings.sasl(listener.name()).isEmpty()
        && settings
            .tls(listener.name())
            .filter(tls -> "required".equals(tls.configs().get(CLIENT_AUTH)))
            .isEmpty();
  }

  /** Whether clients have listeners of their own beside this one. */
  private static boolean isOfNodes(NodeSettings settings, ListenerAddress listener) {
    return settings.listeners().size() > 1
        && listener.name().equals(settings.cluster().interBrokerListener());
  }

  /** The quorum knows no rules, so each program that takes part in it could change all of them. */
  private static Optional<String> exposedQuorum(NodeSettings settings) {
    Optional<ListenerAddress> quorum = settings.cluster().quorumListener();
    if (!settings.cluster().hasQuorum() || quorum.isEmpty()) {
      return Optional.empty();
    }
    ControllerSecurity security = settings.cluster().security();
    if (security.user().isPresent()) {
      return Optional.empty();
    }
    Optional<TlsSettings> tls = settings.cluster().tls();
    if (tls.isEmpty() || settings.cluster().tlsMode() != TlsMode.REQUIRED) {
      return isOfThisMachine(quorum.get())
          ? Optional.empty()
          : Optional.of(
              ("The listener %s takes connections without TLS. Each program that can connect to"
                      + " it can change all access rules. %s")
                  .formatted(quorum.get(), ADVICE));
    }
    if (!security.demandsCertificates()) {
      return Optional.of(
              ("The listener %s demands no certificate, and super.users has User:ANONYMOUS. Each"
                      + " program that can connect to it can change all ACLs. Set"
                      + " ssl.client.auth=required. %s")
                  .formatted(quorum.get(), ADVICE))
          .filter(_ -> settings.authorizer().superUsers().contains("User:ANONYMOUS"));
    }
    return settings.listeners().stream()
        .filter(_ -> !settings.cluster().admitsOnlyNodes())
        .filter(listener -> hasCertificatesOfUsers(settings, listener, tls.get()))
        .findFirst()
        .map(
            listener ->
                ("The listeners %s and %s trust the same certificates. Each client with one can"
                        + " change all access rules. %s")
                    .formatted(listener.name(), quorum.get().name(), ADVICE));
  }

  private static boolean isOfThisMachine(ListenerAddress listener) {
    return listener.host().equals("localhost")
        || listener.host().startsWith("127.")
        || listener.host().equals("::1");
  }

  /** Whether users log in at a listener with certificates that the quorum also trusts. */
  private static boolean hasCertificatesOfUsers(
      NodeSettings settings, ListenerAddress listener, TlsSettings quorum) {
    return !isOfNodes(settings, listener)
        && settings
            .tls(listener.name())
            .filter(own -> !"none".equals(own.configs().get(CLIENT_AUTH)))
            .filter(own -> trustAlike(own, quorum))
            .isPresent();
  }

  private static boolean trustAlike(TlsSettings one, TlsSettings other) {
    return Objects.equals(trusted(one, "location"), trusted(other, "location"))
        && Objects.equals(trusted(one, "certificates"), trusted(other, "certificates"));
  }

  private static Optional<Object> trusted(TlsSettings tls, String setting) {
    return Optional.ofNullable(tls.configs().get("ssl.truststore." + setting));
  }
}
