package io.barnabas.security.controller;

import io.barnabas.api.StartupException;
import io.barnabas.net.tls.TlsEngines;
import io.barnabas.net.tls.TlsException;
import io.barnabas.net.tls.TlsFiles;
import io.barnabas.net.tls.TlsSettings;
import io.barnabas.quorum.ratis.transport.RatisTls;
import io.barnabas.security.settings.ControllerSecurity;
import io.barnabas.security.settings.SecuritySettings;
import io.barnabas.settings.NodeSettings;
import io.barnabas.world.World;
import io.barnabas.world.tasks.TaskBoard;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * The keys and trusted certificates for the quorum's connections, which are reloaded when their
 * files change.
 */
final class QuorumTls {
  /** The extended key usages clientAuth and anyExtendedKeyUsage. */
  private static final List<String> USES_OF_CLIENTS = List.of("1.3.6.1.5.5.7.3.2", "2.5.29.37.0");

  private final World world;
  private final NodeSettings node;
  private final ControllerSecurity security;
  private final TlsFiles files;
  private volatile Loaded newest;

  private record Loaded(
      X509ExtendedKeyManager keys, X509ExtendedTrustManager trusted, boolean suitsClients) {}

  private QuorumTls(World world, NodeSettings node) throws TlsException {
    this.world = world;
    this.node = node;
    security = SecuritySettings.of(node).controller();
    TlsEngines stores = TlsEngines.load(security.tls().orElseThrow());
    files = new TlsFiles(stores);
    newest = managers(stores);
  }

  /**
   * Loads the files that the settings name.
   *
   * @param node has TLS for its quorum
   * @throws StartupException if a file cannot be used
   */
  static QuorumTls load(World world, NodeSettings node) throws StartupException {
    try {
      return new QuorumTls(world, node);
    } catch (TlsException e) {
      throw new StartupException(StartupException.sentence(e), e);
    }
  }

  /**
   * Returns the TLS configuration for Ratis. Each handshake uses the most recently loaded keys and
   * certificates.
   */
  RatisTls forRatis() {
    RatisTls.Managers managers =
        new RatisTls.Managers(
            new ReloadingKeyManager(() -> newest.keys()),
            new ReloadingTrustManager(() -> newest.trusted()));
    return switch (security.tlsMode()) {
      case ALLOWED -> new RatisTls.BesidePlainText(managers, false);
      case PREFERRED -> new RatisTls.BesidePlainText(managers, true);
      case REQUIRED -> managers;
    };
  }

  /** Judges a client's certificate and its issuers, as the handshakes of Ratis do. */
  void check(List<X509Certificate> chain) throws CertificateException {
    if (chain.isEmpty()) {
      throw new CertificateException("it has shown no certificate");
    }
    newest
        .trusted()
        .checkClientTrusted(
            chain.toArray(X509Certificate[]::new), chain.getFirst().getPublicKey().getAlgorithm());
  }

  /** Whether this node may show its certificate as a client. Some are only for servers. */
  boolean suitsClients() {
    return newest.suitsClients();
  }

  private static boolean suitsClients(KeyStore keys) throws GeneralSecurityException {
    for (String alias : Collections.list(keys.aliases())) {
      if (keys.isKeyEntry(alias) && keys.getCertificate(alias) instanceof X509Certificate own) {
        List<String> uses = own.getExtendedKeyUsage();
        if (uses == null || !Collections.disjoint(uses, USES_OF_CLIENTS)) {
          return true;
        }
      }
    }
    return false;
  }

  /** Reads the files again if they have changed. For one thread at a time; waits for the disk. */
  void reloadIfChanged(TaskBoard tasks) {
    files.reloadIfChanged(tasks, stores -> newest = managers(stores));
  }

  private Loaded managers(TlsEngines stores) throws TlsException {
    TlsSettings settings = security.tls().orElseThrow();
    try {
      X509ExtendedTrustManager trusted = trusted(stores.trustStore());
      return new Loaded(
          keys(stores.keyStore(), settings.keyPassword()),
          security.admitsOnlyNodes()
              ? new NodesOnlyTrustManager(trusted, stores.keyStore(), node, world.clock())
              : trusted,
          suitsClients(stores.keyStore()));
    } catch (GeneralSecurityException e) {
      throw new TlsException(
          "The key and trust stores of the listener %s cannot be used: %s"
              .formatted(settings.listener(), e.getMessage()),
          e);
    }
  }

  private static X509ExtendedKeyManager keys(KeyStore store, char[] password)
      throws GeneralSecurityException {
    KeyManagerFactory factory =
        KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    factory.init(store, password);
    return findManager(factory.getKeyManagers(), X509ExtendedKeyManager.class);
  }

  private static X509ExtendedTrustManager trusted(KeyStore store) throws GeneralSecurityException {
    TrustManagerFactory factory =
        TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    factory.init(store);
    return findManager(factory.getTrustManagers(), X509ExtendedTrustManager.class);
  }

  private static <M> M findManager(Object[] managers, Class<M> wanted)
      throws GeneralSecurityException {
    return Arrays.stream(managers)
        .filter(wanted::isInstance)
        .map(wanted::cast)
        .findFirst()
        .orElseThrow(() -> new GeneralSecurityException("there is nothing for TLS in it"));
  }
}
