package io.barnabas.security.acl;

import io.barnabas.api.StartupException;
import io.barnabas.net.Client;
import io.barnabas.net.sasl.PluginAccount;
import io.barnabas.net.sasl.SaslAccount;
import io.barnabas.net.tls.TlsEngines;
import io.barnabas.net.tls.TlsException;
import io.barnabas.net.tls.TlsSettings;
import io.barnabas.security.settings.SecuritySettings;
import io.barnabas.settings.NodeSettings;
import io.barnabas.settings.PluginSettings;
import java.io.IOException;
import java.security.KeyStore;
import java.security.KeyStoreException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.ssl.SslPrincipalMapper;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The principals that may send the requests between nodes where ACLs are enforced. Such requests
 * act in the name of any user and change the ISR, so they need a super user.
 *
 * @param listenerWithAcls the inter-broker listener, if this node's own principal is not a super
 *     user. The nodes of such a cluster depend on the operation CLUSTER_ACTION, so it is enough at
 *     this listener
 */
record NodePrincipals(Set<String> superUsers, Optional<String> listenerWithAcls) {
  private static final Logger LOG = LoggerFactory.getLogger(NodePrincipals.class);

  /**
   * Determines from the settings which principals count as nodes, and warns if this node's own
   * principal is not a super user. Without TLS, and with SASL, the settings checks already ensure
   * that it is one, except on brokers with allow.everyone.if.no.acl.found.
   *
   * @throws StartupException if the keys of the inter-broker listener cannot be read
   */
  static NodePrincipals of(NodeSettings settings) throws StartupException {
    SecuritySettings security = SecuritySettings.of(settings);
    Set<String> superUsers = security.authorizer().superUsers();
    String listener = settings.cluster().interBrokerListener();
    Optional<TlsSettings> tls = security.tls(listener);
    boolean isByCertificate = tls.isPresent() && security.sasl(listener).isEmpty();
    if (!security.enforcesAcls()
        || !settings.cluster().hasQuorum()
        || !(isByCertificate || settings.cluster().isBroker())
        || isNamedByPlugin(settings, listener)) {
      return new NodePrincipals(superUsers, Optional.empty());
    }
    List<String> own =
        isByCertificate
            ? ownPrincipals(tls.orElseThrow())
            : List.of(
                "User:" + security.nodesUser().flatMap(SaslAccount::userName).orElse("ANONYMOUS"));
    if (own.stream().anyMatch(superUsers::contains)) {
      return new NodePrincipals(superUsers, Optional.empty());
    }
    if (PluginSettings.authorizer(settings.values()).isPresent()) {
      throw new StartupException(
          ("Add this node's principal %s to super.users. Nodes must not depend on the authorizer"
                  + " plug-in.")
              .formatted(String.join(" or ", own)));
    }
    LOG.warn(
        "super.users lacks this node's principal {}. So each principal that is allowed"
            + " cluster-action can act as any user at the listener {}. Add the principals of all"
            + " nodes to super.users. See docs/operating/security.md.",
        String.join(" or ", own),
        listener);
    return new NodePrincipals(superUsers, Optional.of(listener));
  }

  /**
   * Returns whether a plug-in chooses this node's principal, so that the settings do not show it.
   */
  private static boolean isNamedByPlugin(NodeSettings settings, String listener) {
    return PluginSettings.principalBuilder(settings.values(), listener).isPresent()
        || SecuritySettings.of(settings)
            .nodesUser()
            .filter(PluginAccount.class::isInstance)
            .isPresent();
  }

  private static List<String> ownPrincipals(TlsSettings tls) throws StartupException {
    if ("none".equals(tls.configs().get("ssl.client.auth"))) {
      return List.of(KafkaPrincipal.ANONYMOUS.toString());
    }
    SslPrincipalMapper names = SslPrincipalMapper.fromRules(tls.principalMappingRules());
    List<String> principals = new ArrayList<>();
    try {
      KeyStore keys = TlsEngines.load(tls).keyStore();
      for (String alias : Collections.list(keys.aliases())) {
        if (keys.isKeyEntry(alias) && keys.getCertificate(alias) instanceof X509Certificate own) {
          principals.add("User:" + name(names, own.getSubjectX500Principal().getName()));
        }
      }
    } catch (TlsException | KeyStoreException e) {
      throw new StartupException(StartupException.sentence(e), e);
    }
    return List.copyOf(principals);
  }

  private static String name(SslPrincipalMapper names, String subject) {
    try {
      return names.getName(subject);
    } catch (IOException e) {
      // No mapping rule fits. The listener refuses such a certificate, and logs why.
      return subject;
    }
  }

  /** Whether a client that is allowed CLUSTER_ACTION counts as a node. */
  boolean includes(Client client) {
    return superUsers.contains(client.principal().toString())
        || listenerWithAcls.filter(client.listenerName()::equals).isPresent();
  }
}
