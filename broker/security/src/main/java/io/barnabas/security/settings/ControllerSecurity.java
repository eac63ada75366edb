package io.barnabas.security.settings;

import io.barnabas.net.sasl.SaslAccount;
import io.barnabas.net.sasl.SaslSettings;
import io.barnabas.net.tls.TlsSettings;
import io.barnabas.settings.ClusterSettings;
import io.barnabas.settings.Declarations;
import io.barnabas.settings.ListenerSettings;
import io.barnabas.settings.Setting;
import io.barnabas.settings.SettingsException;
import io.barnabas.settings.SettingsReader;
import io.barnabas.settings.Values;
import java.util.Locale;
import java.util.Optional;
import org.apache.kafka.common.config.ConfigDef.ValidString;

/**
 * The TLS and SASL settings of the controller listener, also for a broker that only connects to it.
 *
 * @param listener the listener's name
 * @param protocol the listener's security protocol
 * @param tls empty if the protocol has no TLS
 * @param certificates how the listener uses its peers' certificates
 * @param sasl the mechanisms and users of this node's listener, if it has one with SASL
 * @param user the user as which this node authenticates, if the protocol has SASL
 * @param tlsMode the current step of a rolling change from plain text to TLS
 * @param admitsOnlyNodes whether the listener accepts only certificates of nodes
 */
public record ControllerSecurity(
    String listener,
    String protocol,
    Optional<TlsSettings> tls,
    Certificates certificates,
    Optional<SaslSettings> sasl,
    Optional<SaslAccount> user,
    TlsMode tlsMode,
    boolean admitsOnlyNodes) {
  private static final String PLAINTEXT = "PLAINTEXT";
  private static final Declarations.Builder DECLARE = new Declarations.Builder();

  private static final Setting<Optional<Boolean>> NODES_ONLY =
      DECLARE
          .optionalBoolean("controller.quorum.nodes.only")
          .doc(
              "Whether a listener CONTROLLER with TLS accepts only nodes, and refuses other"
                  + " programs with trusted certificates. A node's certificate has the same subject"
                  + " as this node's, is for a host in controller.quorum.voters, or names a"
                  + " principal in super.users. If it is not given, true where ACLs are enforced.");
  private static final Setting<String> TLS_MODE =
      DECLARE
          .ofString(
              "controller.quorum.tls.mode",
              "required",
              ValidString.in("allowed", "preferred", "required"))
          .doc(
              "Lets a listener CONTROLLER with the protocol SSL also take plain text, while a"
                  + " cluster changes to TLS one node at a time. With allowed, the node connects to"
                  + " other nodes in plain text. With preferred, it connects with TLS. Only"
                  + " required refuses plain text.");

  static final Declarations ALL = DECLARE.build(ControllerSecurity::check);

  /**
   * The steps of a rolling change of the controller listener from plain text to TLS. Nodes at
   * adjacent steps can communicate.
   */
  public enum TlsMode {
    /** The node accepts both plain text and TLS, and connects in plain text. */
    ALLOWED,
    /** The node accepts both plain text and TLS, and connects with TLS. */
    PREFERRED,
    /** The node takes only TLS. */
    REQUIRED
  }

  /**
   * The use of peers' certificates at a listener with the protocol SSL.
   *
   * @param hasClientAuth whether {@code ssl.client.auth} asks for them
   * @param areDemanded whether a certificate is what admits a peer to this node's listener
   * @param hasGrpcTls whether this node's listener also takes gRPC's own mutual TLS
   */
  public record Certificates(boolean hasClientAuth, boolean areDemanded, boolean hasGrpcTls) {
    private static final Certificates UNUSED = new Certificates(false, false, false);
  }

  private static void check(SettingsReader reader) throws SettingsException {
    ListenerSettings listeners = reader.require(ListenerSettings.class);
    ClusterSettings cluster = reader.require(ClusterSettings.class);
    Values values = reader.values();
    reader.keep(
        cluster.hasQuorum()
            ? read(values, listeners, cluster.quorumAddress().isPresent())
            : plain(values, listeners));
  }

  /**
   * Reads and checks the listener's keys and credentials.
   *
   * @param listens whether the node has the listener itself
   */
  static ControllerSecurity read(Values values, ListenerSettings listeners, boolean listens)
      throws SettingsException {
    String name = listeners.quorumName();
    Optional<TlsSettings> tls = Optional.empty();
    if (listeners.hasTls(name)) {
      tls =
          Optional.of(
              listens
                  ? ListenerTls.forServer(values, name, listeners.hasSasl(name))
                  : ListenerTls.forClient(values, name));
    }
    Certificates certificates = Certificates.UNUSED;
    Optional<SaslAccount> user = Optional.empty();
    Optional<SaslSettings> sasl = Optional.empty();
    if (listeners.hasSasl(name)) {
      SaslReader reader = new SaslReader(values, name);
      user = Optional.of(reader.controllerUser());
      sasl = listens ? Optional.of(reader.forController(user.get())) : Optional.empty();
    } else if (tls.isPresent()) {
      certificates = certificates(values, listeners, tls.get(), listens);
    } else if (!listeners.quorumProtocol().equals(PLAINTEXT)) {
      throw new SettingsException(
          ("The listener %s needs one of the security protocols PLAINTEXT, SSL, SASL_PLAINTEXT and"
                  + " SASL_SSL in listener.security.protocol.map.")
              .formatted(name));
    }
    return new ControllerSecurity(
        name,
        listeners.quorumProtocol(),
        tls,
        certificates,
        sasl,
        user,
        tlsMode(values, listeners),
        admitsOnlyNodes(values));
  }

  /** Returns plain-text settings for the controller listener, which a standalone node uses. */
  private static ControllerSecurity plain(Values values, ListenerSettings listeners)
      throws SettingsException {
    return new ControllerSecurity(
        listeners.quorumName(),
        PLAINTEXT,
        Optional.empty(),
        Certificates.UNUSED,
        Optional.empty(),
        Optional.empty(),
        tlsMode(values, listeners),
        admitsOnlyNodes(values));
  }

  /**
   * Determines how the controller listener uses peers' certificates. A node that has other
   * listeners requires certificates whenever it has a trust store, because configurations of
   * earlier releases rely on that without ssl.client.auth.
   */
  private static Certificates certificates(
      Values values, ListenerSettings listeners, TlsSettings tls, boolean listens)
      throws SettingsException {
    Object clientAuth = tls.configs().get(ListenerTls.CLIENT_AUTH.name());
    boolean canCheck = listens && ListenerTls.hasTrustStore(tls);
    boolean isAsked = "required".equals(clientAuth) || values.get(NODES_ONLY).orElse(false);
    if (listens && isAsked && !canCheck) {
      throw ListenerTls.missingTrustStore(tls.listener());
    }
    return new Certificates(
        !"none".equals(clientAuth),
        canCheck && (isAsked || !listeners.listeners().isEmpty()),
        canCheck && ListenerTls.suitsGrpc(values, tls.listener()));
  }

  private static TlsMode tlsMode(Values values, ListenerSettings listeners)
      throws SettingsException {
    TlsMode mode = TlsMode.valueOf(values.get(TLS_MODE).toUpperCase(Locale.ROOT));
    if (mode != TlsMode.REQUIRED && !listeners.quorumProtocol().equals("SSL")) {
      throw new SettingsException(
          "The setting %s=%s needs %s:SSL in listener.security.protocol.map."
              .formatted(TLS_MODE, values.get(TLS_MODE), listeners.quorumName()));
    }
    return mode;
  }

  private static boolean admitsOnlyNodes(Values values) {
    return values.get(NODES_ONLY).orElse(AclSettings.areEnforced(values));
  }
}
