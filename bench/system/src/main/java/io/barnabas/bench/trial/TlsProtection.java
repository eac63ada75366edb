package io.barnabas.bench.trial;

import io.barnabas.bench.client.Endpoint;
import io.barnabas.harness.TlsStores;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/**
 * TLS with the JDK's own choice of version and cipher. Only the node shows a certificate.
 *
 * @param key the settings of the node's key store
 * @param trust the settings of a trust store with the node's certificate
 */
record TlsProtection(Map<String, String> key, Map<String, String> trust) implements Protection {

  /** Makes the node's key in a directory. */
  static TlsProtection create(Path directory) throws Exception {
    TlsStores stores = TlsStores.create(directory);
    return new TlsProtection(stores.showing(), stores.trusting());
  }

  @Override
  public Map<String, String> nodeSettings() {
    Map<String, String> settings = new HashMap<>(key);
    settings.putAll(trust);
    settings.put("listener.security.protocol.map", "PLAINTEXT:SSL,CONTROLLER:PLAINTEXT");
    settings.put("inter.broker.listener.name", "PLAINTEXT");
    return settings;
  }

  @Override
  public Endpoint client(InetSocketAddress node) {
    return new Endpoint(node, trust);
  }

  @Override
  public void establish(Trial trial) throws IOException {
    Protection.requirePlainClientRefused(trial.broker().address());
  }
}
