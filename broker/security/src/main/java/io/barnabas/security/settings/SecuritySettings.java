package io.barnabas.security.settings;

import io.barnabas.control.ControllerEndpoints;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.net.sasl.KerberosAccount;
import io.barnabas.net.sasl.SaslAccount;
import io.barnabas.net.sasl.SaslSettings;
import io.barnabas.net.sasl.TicketRenewal;
import io.barnabas.net.tls.TlsSettings;
import io.barnabas.security.authorizer.Authorizer;
import io.barnabas.settings.Declarations;
import io.barnabas.settings.ListenerAddress;
import io.barnabas.settings.ListenerSettings;
import io.barnabas.settings.NodeSettings;
import io.barnabas.settings.SettingsException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.config.types.Password;

/** What a node's settings say about its security. */
public final class SecuritySettings {
  /**
   * All security settings, for the node's catalog of settings. The order matters, because each
   * group's check uses what the earlier ones have read.
   */
  public static final Declarations ALL =
      Declarations.of(
          ControllerSecurity.ALL,
          ListenerTls.ALL,
          ListenerSasl.ALL,
          OAuthSettings.ALL,
          KerberosSettings.ALL,
          DelegationTokenSettings.ALL,
          AclSettings.ALL);

  private final NodeSettings node;

  /**
   * The controller listener of a node without a quorum, which only serves Kafka requests.
   *
   * @param tls empty if its protocol has no TLS
   * @param sasl empty if its protocol has no SASL
   */
  public record StandaloneControllerListener(
      ListenerAddress address, Optional<TlsSettings> tls, Optional<SaslSettings> sasl) {}

  private SecuritySettings(NodeSettings node) {
    this.node = node;
  }

  public static SecuritySettings of(NodeSettings node) {
    return new SecuritySettings(node);
  }

  /** The TLS of one of the node's listeners; empty if it has none. */
  public Optional<TlsSettings> tls(String listener) {
    return Optional.ofNullable(node.part(ListenerTls.class).byListener().get(listener));
  }

  /**
   * The TLS of an HTTP listener. Like a listener with SASL, it asks for clients' certificates only
   * if its own setting says so.
   */
  public TlsSettings httpsTls(String listener) throws SettingsException {
    return ListenerTls.forServer(node.values(), listener, true);
  }

  /** The SASL mechanisms of one of the node's listeners; empty if it has none. */
  public Optional<SaslSettings> sasl(String listener) {
    return Optional.ofNullable(node.part(ListenerSasl.class).byListener().get(listener));
  }

  /** Whether a password or a token alone authenticates at one of the node's listeners. */
  public boolean acceptsLoginWithoutCertificate(String listener) {
    return sasl(listener).stream()
            .flatMap(sasl -> sasl.mechanisms().stream())
            .anyMatch(mechanism -> mechanism.kerberos().isEmpty())
        && !clientAuth(listener).equals("required");
  }

  /**
   * Whether any listener for clients authenticates them. Of other brokers only the protocols are
   * known, so their TLS may ask for certificates.
   */
  public boolean hasAuthentication(ClusterImage image) {
    return node.listeners().stream()
            .map(ListenerAddress::name)
            .anyMatch(name -> sasl(name).isPresent() || !clientAuth(name).equals("none"))
        || image.brokers().values().stream()
            .flatMap(broker -> broker.endpoints().stream())
            .filter(each -> !each.listener().equals(ControllerEndpoints.CONTROLLER_LISTENER))
            .anyMatch(each ->
                each.securityProtocol().startsWith("SASL")
                    || (each.securityProtocol().endsWith("SSL") && tls(each.listener()).isEmpty()));
  }

  private String clientAuth(String listener) {
    return tls(listener)
        .map(tls -> String.valueOf(tls.configs().getOrDefault("ssl.client.auth", "none")))
        .orElse("none");
  }

  public Stream<SaslSettings.Mechanism> mechanisms() {
    return node.part(ListenerSasl.class).byListener().values().stream()
        .flatMap(sasl -> sasl.mechanisms().stream());
  }

  /** The user as which this node authenticates at other nodes; empty if they expect no SASL. */
  public Optional<SaslAccount> nodesUser() {
    return node.part(ListenerSasl.class).nodesUser();
  }

  /** The account with which mirrors authenticate at sources with Kerberos, if the node has one. */
  public Optional<KerberosAccount> mirrorKerberosAccount() {
    return node.part(KerberosSettings.class).mirrors();
  }

  /** All Kerberos accounts that the node cannot run without. */
  public List<KerberosAccount> kerberosAccounts() {
    List<KerberosAccount> accounts = new ArrayList<>();
    for (SaslSettings each : node.part(ListenerSasl.class).byListener().values()) {
      each.kerberos().ifPresent(accounts::add);
    }
    controller().sasl().flatMap(SaslSettings::kerberos).ifPresent(accounts::add);
    if (controller().user().orElse(null) instanceof KerberosAccount own) {
      accounts.add(own);
    }
    mirrorKerberosAccount().ifPresent(accounts::add);
    return accounts;
  }

  public TicketRenewal ticketRenewal() {
    return KerberosSettings.renewal(node.values());
  }

  /** The passwords of the SCRAM users that a new cluster begins with, by name. */
  public Map<String, Password> firstUsers() {
    return node.part(ListenerSasl.class).firstUsers();
  }

  /** Returns the delegation token settings, or empty if the node has no secret key for tokens. */
  public Optional<DelegationTokenSettings> delegationTokens() {
    return DelegationTokenSettings.read(node.values());
  }

  public boolean enforcesAcls() {
    return AclSettings.areEnforced(node.values());
  }

  /** Returns an authorizer with this node's super.users and allow.everyone.if.no.acl.found. */
  public Authorizer authorizer() {
    return AclSettings.authorizer(node.values());
  }

  /**
   * The listeners that take requests between nodes. If ACLs protect such requests, all listeners
   * take them. Nodes can then move to another listener one after the other.
   */
  public Set<String> listenersForNodes() {
    return enforcesAcls() && !authorizer().allowsWithoutRules()
        ? node.listeners().stream().map(ListenerAddress::name).collect(Collectors.toSet())
        : Set.of(node.cluster().interBrokerListener());
  }

  /**
   * Returns the TLS and SASL settings of the controller listener. For a standalone node they are
   * those of PLAINTEXT.
   */
  public ControllerSecurity controller() {
    return node.part(ControllerSecurity.class);
  }

  /**
   * Returns a standalone node's controller listener, or empty if the node has a quorum or no such
   * listener.
   *
   * @throws SettingsException if the listener's keys or credentials are incomplete. The node starts
   *     anyway, because it does not need this listener.
   */
  public Optional<StandaloneControllerListener> standaloneControllerListener()
      throws SettingsException {
    ListenerSettings listeners = node.part(ListenerSettings.class);
    if (node.cluster().hasQuorum() || listeners.quorum().isEmpty()) {
      return Optional.empty();
    }
    ControllerSecurity own = ControllerSecurity.read(node.values(), listeners, true);
    return Optional.of(
        new StandaloneControllerListener(listeners.quorum().get(), own.tls(), own.sasl()));
  }
}
