package io.barnabas.harness;

import io.barnabas.world.simulated.fixtures.Certificates;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import javax.net.ssl.SSLSocketFactory;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.security.ssl.DefaultSslEngineFactory;

/**
 * A key with a self-signed certificate for the local host.
 *
 * @param showing the settings of a node or client that presents the certificate
 * @param trusting the settings of a node or client that trusts it
 */
public record TlsStores(Map<String, String> showing, Map<String, String> trusting) {
  /** Makes the files in a directory of their own. */
  public static TlsStores create(Path directory) throws Exception {
    Certificates made = new Certificates(Files.createDirectories(directory).toAbsolutePath());
    return new TlsStores(made.showing("node"), made.trustingIn("node"));
  }

  /** The settings of a node with this key that trusts the given certificate. */
  public Map<String, String> settings(TlsStores trusted) {
    Map<String, String> settings = new HashMap<>(showing);
    settings.putAll(trusted.trusting);
    return settings;
  }

  /** Makes sockets by Kafka's {@code ssl.*} settings. Two factories share no TLS session. */
  public static SSLSocketFactory sockets(Map<String, String> settings) {
    try (DefaultSslEngineFactory factory = new DefaultSslEngineFactory()) {
      factory.configure(new ConfigDef().withClientSslSupport().parse(settings));
      return factory.sslContext().getSocketFactory();
    }
  }
}
