package io.barnabas.security;

import io.barnabas.api.Feature;
import io.barnabas.api.Lifecycle;
import io.barnabas.api.MetadataWriter;
import io.barnabas.api.StartupException;
import io.barnabas.api.audit.AuditLog;
import io.barnabas.api.audit.AuditTrail;
import io.barnabas.api.login.SaslLogins;
import io.barnabas.api.plugins.AuthorizerPlugin;
import io.barnabas.api.plugins.Plugins;
import io.barnabas.control.Controller;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.MetadataRecord.Endpoint;
import io.barnabas.net.Admission;
import io.barnabas.net.sasl.SaslServers;
import io.barnabas.net.server.BoundListeners;
import io.barnabas.net.tls.TlsEngines;
import io.barnabas.net.tls.TlsNetwork;
import io.barnabas.security.acl.AclAdmission;
import io.barnabas.security.acl.PluginAdmission;
import io.barnabas.security.controller.ControllerPort;
import io.barnabas.security.credentials.InitialUsers;
import io.barnabas.security.credentials.KerberosLogins;
import io.barnabas.security.credentials.StoredCredentials;
import io.barnabas.security.handlers.SecurityFeature;
import io.barnabas.security.listeners.CertificateReloader;
import io.barnabas.security.listeners.ListenerBinder;
import io.barnabas.security.listeners.ListenerNetworks;
import io.barnabas.security.listeners.SecurityPlugins;
import io.barnabas.security.settings.SecuritySettings;
import io.barnabas.settings.NodeSettings;
import io.barnabas.world.RareLog;
import io.barnabas.world.World;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The parts of a node that authenticate and authorize. They come before all features, because a
 * node accepts connections long before it has the cluster metadata. Until then it admits only super
 * users, and knows no SCRAM credentials.
 */
public final class NodeSecurity {
  private static final Logger LOG = LoggerFactory.getLogger(NodeSecurity.class);

  private static final int MAX_LOGGED_LOGINS = 100;

  private final World world;
  private final NodeSettings settings;
  private final AclAdmission acls;
  private final Admission admission;
  private final Optional<AuthorizerPlugin> authorizer;
  private final StoredCredentials credentials = new StoredCredentials();
  private final ListenerNetworks networks;
  private final KerberosLogins kerberos;
  private final BoundListeners listeners;
  private final RareLog failedLogins;

  /**
   * Loads the keys and certificates, and binds the listeners.
   *
   * @param port empty if the node serves no controller listener and connects to none
   * @throws StartupException if a file or a port cannot be used
   */
  public NodeSecurity(
      World world,
      NodeSettings settings,
      Optional<ControllerPort> port,
      AuditTrail audit,
      Optional<Plugins> plugins,
      Lifecycle lifecycle)
      throws StartupException {
    this.world = world;
    this.settings = settings;
    failedLogins = new RareLog(world.clock(), TimeUnit.MINUTES.toNanos(1), MAX_LOGGED_LOGINS);
    port.ifPresent(each -> lifecycle.add("The controller listener", each));
    acls = new AclAdmission(settings, world, audit);
    Optional<SecurityPlugins> ofListeners = Optional.empty();
    if (plugins.isPresent()) {
      ofListeners = Optional.of(new SecurityPlugins(world.clock(), settings, plugins.get()));
      authorizer = plugins.get().loadAuthorizer();
      admission = new PluginAdmission(acls, authorizer, ofListeners.get(), audit);
    } else {
      authorizer = Optional.empty();
      admission = acls;
    }
    SecurityGaps.find(settings).forEach(LOG::warn);
    networks = ListenerNetworks.of(world, settings, port);
    kerberos = new KerberosLogins(world, settings, networks.identities());
    lifecycle.add("The Kerberos logins", kerberos).start();
    if (ofListeners.isPresent()) {
      ofListeners.get().logIn(networks.identities());
    }
    lifecycle.add("The reload of certificates", new CertificateReloader(world, settings, networks));
    listeners =
        lifecycle.add(
            "The listeners",
            ListenerBinder.bind(world, settings, networks, credentials, ofListeners));
    lifecycle.add("The keys of token issuers", networks.issuers().start());
  }

  /** Returns the component that authorizes each request by the ACLs or a plug-in. */
  public Admission admission() {
    return admission;
  }

  /** As {@link AuthorizerPlugin#whenStarted}, and complete at once without such a plug-in. */
  public CompletableFuture<Optional<String>> whenAuthorizerStarted() {
    return authorizer.isPresent()
        ? authorizer.get().whenStarted()
        : CompletableFuture.completedFuture(Optional.empty());
  }

  public KerberosLogins kerberos() {
    return kerberos;
  }

  /** The bound listeners, which accept no connections yet. */
  public BoundListeners listeners() {
    return listeners;
  }

  /** The keys and certificates that a listener uses now; empty if it has no TLS. */
  public Optional<TlsEngines> tls(String listener) {
    return networks.of(listener) instanceof TlsNetwork tls
        ? Optional.of(tls.engines())
        : Optional.empty();
  }

  /**
   * Creates the checker for the passwords and tokens of HTTP clients.
   *
   * @param names the SASL listeners whose users are accepted, the preferred one first
   * @param service the service's name, which follows "A sign-in to" in log messages
   */
  public SaslLogins logins(List<String> names, String service, Supplier<ClusterImage> images) {
    SequencedMap<String, SaslServers> servers = new LinkedHashMap<>();
    names.forEach(name -> servers.put(name, listeners.sasl(name).orElseThrow()));
    return new SaslLogins(world.clock(), images, admission, servers, service, failedLogins);
  }

  /** The endpoints to advertise, with their real ports. */
  public List<Endpoint> endpoints() {
    return ListenerBinder.endpoints(settings, networks, listeners.addresses());
  }

  /** The names of the listeners that take requests between nodes. */
  public Set<String> listenersForNodes() {
    return SecuritySettings.of(settings).listenersForNodes();
  }

  /**
   * Returns a {@code World} whose network connects to other nodes with the TLS and SASL that they
   * require.
   */
  public World interNodeWorld() {
    return networks.amongNodes();
  }

  /** The credentials of initial.scram.users, for the first active controller of a new cluster. */
  public List<MetadataRecord> initialRecords(ClusterImage image) {
    return InitialUsers.records(
        image, SecuritySettings.of(settings).firstUsers(), world.randomness());
  }

  /** Starts reading ACLs and the controllers' addresses from the current metadata image. */
  public void follow(Supplier<ClusterImage> images) {
    acls.follow(images);
    networks.port().ifPresent(port -> port.follow(images));
  }

  /**
   * Returns the feature with the security APIs. SCRAM credentials and delegation tokens are
   * accepted once it has started.
   */
  public Feature feature(Controller controller, MetadataWriter writer, AuditLog audit) {
    return new SecurityFeature(
        world, settings, controller, writer, audit, credentials, authorizer, endpoints());
  }
}
