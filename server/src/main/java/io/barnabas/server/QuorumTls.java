package io.barnabas.server;

import io.barnabas.net.tls.TlsEngines;
import io.barnabas.net.tls.TlsException;
import io.barnabas.net.tls.TlsSettings;
import io.barnabas.quorum.ratis.RatisTls;
import io.barnabas.server.settings.NodeSettings;
import io.barnabas.world.World;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.Arrays;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import javax.net.ssl.X509KeyManager;
import org.apache.kafka.common.config.types.Password;

/** Loads the keys and certificates for the quorum's connections. */
final class QuorumTls {
  private QuorumTls() {}

  /**
   * Loads the files that the settings name.
   *
   * @param node has TLS for its quorum
   * @throws StartupException if a file cannot be used
   */
  static RatisTls load(World world, NodeSettings node) throws StartupException {
    TlsSettings settings = node.cluster().tls().orElseThrow();
    try {
      TlsEngines stores = TlsEngines.load(settings);
      X509ExtendedTrustManager trusted = trusted(stores.trusted());
      RatisTls managers =
          new RatisTls.Managers(
              keys(stores.keys(), password(settings)),
              node.cluster().admitsOnlyNodes()
                  ? new NodesOnly(trusted, stores.keys(), node, world.clock())
                  : trusted);
      return switch (node.cluster().tlsMode()) {
        case ALLOWED -> new RatisTls.BesidePlainText(managers, false);
        case PREFERRED -> new RatisTls.BesidePlainText(managers, true);
        case REQUIRED -> managers;
      };
    } catch (TlsException e) {
      throw new StartupException(StartupException.sentence(e), e);
    } catch (GeneralSecurityException e) {
      throw new StartupException(
          "The key and trust stores of the listener %s cannot be used: %s"
              .formatted(settings.listener(), StartupException.sentence(e)),
          e);
    }
  }

  private static char[] password(TlsSettings settings) {
    for (String name : new String[] {"ssl.key.password", "ssl.keystore.password"}) {
      if (settings.configs().get(name) instanceof Password password) {
        return password.value().toCharArray();
      }
    }
    return new char[0];
  }

  private static KeyManager keys(KeyStore store, char[] password) throws GeneralSecurityException {
    KeyManagerFactory factory =
        KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    factory.init(store, password);
    return only(factory.getKeyManagers(), X509KeyManager.class);
  }

  private static X509ExtendedTrustManager trusted(KeyStore store) throws GeneralSecurityException {
    TrustManagerFactory factory =
        TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    factory.init(store);
    return only(factory.getTrustManagers(), X509ExtendedTrustManager.class);
  }

  private static <M> M only(Object[] managers, Class<M> wanted) throws GeneralSecurityException {
    return Arrays.stream(managers)
        .filter(wanted::isInstance)
        .map(wanted::cast)
        .findFirst()
        .orElseThrow(() -> new GeneralSecurityException("there is nothing for TLS in it"));
  }
}
