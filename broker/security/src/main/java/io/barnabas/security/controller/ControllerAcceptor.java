package io.barnabas.security.controller;

import io.barnabas.net.Client;
import io.barnabas.net.NodeConnection;
import io.barnabas.net.tls.TlsConnection;
import io.barnabas.net.tls.TlsException;
import io.barnabas.net.tls.TlsNetwork;
import io.barnabas.quorum.ratis.transport.RatisStreams;
import io.barnabas.security.settings.ControllerSecurity;
import io.barnabas.security.settings.ControllerSecurity.TlsMode;
import io.barnabas.security.settings.SecuritySettings;
import io.barnabas.world.Clock;
import io.barnabas.world.Connection;
import io.barnabas.world.RareLog;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.cert.CertificateException;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides which connections at the controller listener reach the quorum, which knows no ACLs. gRPC
 * may begin at once if the listener takes plain text without SASL, or with mutual TLS of its own.
 * Every other connection begins with Kafka's protocol, and a node may then ask for a {@link
 * ConnectionHandOver}. Thread-safe.
 */
final class ControllerAcceptor implements SniffingListener.Sorter {
  private static final Logger LOG = LoggerFactory.getLogger(ControllerAcceptor.class);
  private static final int MAX_SUBJECTS = 100;

  private final SecuritySettings settings;
  private final ControllerSecurity security;
  private final Optional<TlsNetwork> tls;
  private final Optional<QuorumTls> certificates;
  private final Targets targets;
  private final RareLog refusals;

  record Targets(RatisStreams quorum, ReverseConnections reverse) {}

  /**
   * For a node with a controller listener.
   *
   * @param certificates present if the listener has gRPC's TLS or demands certificates
   */
  ControllerAcceptor(
      SecuritySettings settings,
      Optional<TlsNetwork> tls,
      Optional<QuorumTls> certificates,
      Targets targets,
      Clock clock) {
    this.settings = settings;
    security = settings.controller();
    this.tls = tls;
    this.certificates = certificates;
    this.targets = targets;
    refusals = new RareLog(clock, TimeUnit.MINUTES.toNanos(1), MAX_SUBJECTS);
  }

  @Override
  public Optional<Connection> sort(SniffedConnection connection) throws IOException {
    boolean takesPlainText = tls.isEmpty() || security.tlsMode() != TlsMode.REQUIRED;
    boolean isOpen = takesPlainText && security.user().isEmpty();
    return switch (connection.protocol()) {
      case HTTP2 ->
          isOpen ? passToQuorum(connection) : refuse(connection, protocolMismatchReason());
      case HTTP2_IN_TLS ->
          security.certificates().hasGrpcTls()
              ? passToQuorum(connection)
              : refuse(connection, protocolMismatchReason());
      case TLS ->
          tls.isPresent()
              ? acceptWithTls(connection)
              : refuse(connection, protocolMismatchReason());
      case KAFKA ->
          takesPlainText
              ? wrapForKafkaRequests(connection, KafkaPrincipal.ANONYMOUS, isOpen)
              : refuse(connection, protocolMismatchReason());
    };
  }

  private String protocolMismatchReason() {
    return "its security protocol or TLS settings are not those of this listener, which has "
        + security.protocol();
  }

  private Optional<Connection> passToQuorum(Connection connection) {
    targets.quorum().acceptConnection(connection);
    return Optional.empty();
  }

  private Optional<Connection> acceptWithTls(Connection stream) throws IOException {
    TlsConnection connection = tls.orElseThrow().wrapAcceptedConnection(stream);
    try {
      connection.ensureHandshake();
      if (security.certificates().areDemanded()) {
        certificates.orElseThrow().check(connection.certificates());
      }
      return wrapForKafkaRequests(
          connection, principal(connection), security.certificates().areDemanded());
    } catch (TlsException | CertificateException e) {
      return refuse(connection, String.valueOf(e.getMessage()));
    }
  }

  /**
   * Returns the principal of a TLS connection to the controller listener. It is ANONYMOUS if SASL
   * follows, or if ssl.client.auth is off and ANONYMOUS is a super user, because Kafka would not
   * ask for a certificate with such settings.
   */
  private KafkaPrincipal principal(TlsConnection connection) throws TlsException {
    boolean isAnonymous =
        security.user().isPresent()
            || (!security.certificates().hasClientAuth() && isSuperUser(KafkaPrincipal.ANONYMOUS));
    return isAnonymous ? KafkaPrincipal.ANONYMOUS : connection.principal();
  }

  private boolean isSuperUser(KafkaPrincipal principal) {
    return settings.authorizer().superUsers().contains(principal.toString());
  }

  /**
   * Wraps a connection for the node's server.
   *
   * @param isNode whether the peer counts as a node whatever its principal is
   */
  private Optional<Connection> wrapForKafkaRequests(
      Connection connection, KafkaPrincipal principal, boolean isNode) {
    return Optional.of(
        new NodeConnection(
            connection,
            principal,
            (client, request, stream) -> handOver(client, isNode, request, stream)));
  }

  private void handOver(Client client, boolean isNode, ByteBuffer request, Connection stream) {
    Optional<ConnectionHandOver> asked = ConnectionHandOver.read(request);
    try {
      if (asked.isEmpty()) {
        refuseHandOver(stream, "the request is of a newer release");
      } else if (!isNode && settings.enforcesAcls() && !isSuperUser(client.principal())) {
        refuseHandOver(
            stream,
            "only nodes take part in the quorum, and %s is not in super.users"
                .formatted(client.principal()));
      } else {
        ConnectionHandOver.accept(stream, client.principal().getName());
        if (asked.get().isReverse()) {
          targets.reverse().add(asked.get(), stream);
        } else {
          targets.quorum().acceptConnection(stream);
        }
      }
    } catch (IOException e) {
      LOG.debug("The connection of {} broke", client, e);
      stream.close();
    }
  }

  private void refuseHandOver(Connection stream, String reason) throws IOException {
    ConnectionHandOver.refuse(stream, reason);
    refuse(stream, reason);
  }

  private Optional<Connection> refuse(Connection connection, String reason) {
    String host = connection.remoteAddress().getHostString();
    if (refusals.isDue(host)) {
      LOG.warn(
          "Refused a connection of {} to the listener {}: {}.",
          host,
          security.listener(),
          reason.replaceAll("\\p{Cc}", "?"));
    }
    connection.close();
    return Optional.empty();
  }
}
