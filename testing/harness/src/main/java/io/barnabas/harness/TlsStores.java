package io.barnabas.harness;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManagerFactory;

/**
 * A key and its certificate in files as operators make them, with the JDK's tool.
 *
 * @param directory where the files are
 */
public record TlsStores(Path directory) {
  private static final String PASSWORD = "changed-in-production";
  private static final int LIMIT_SECONDS = 60;

  /** Makes a key whose certificate is trusted by those that have it. */
  public static TlsStores create(Path directory) throws IOException, InterruptedException {
    Files.createDirectories(directory);
    TlsStores stores = new TlsStores(directory.toAbsolutePath());
    stores.keytool(
        "-genkeypair",
        "-alias",
        "node",
        "-keyalg",
        "EC",
        "-dname",
        "CN=node",
        "-ext",
        "SAN=ip:127.0.0.1",
        "-storetype",
        "PKCS12",
        "-keystore",
        stores.keys());
    stores.keytool(
        "-exportcert", "-alias", "node", "-keystore", stores.keys(), "-file", stores.certificate());
    stores.keytool(
        "-importcert",
        "-noprompt",
        "-alias",
        "node",
        "-file",
        stores.certificate(),
        "-storetype",
        "PKCS12",
        "-keystore",
        stores.trusted());
    return stores;
  }

  private void keytool(String... arguments) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "keytool").toString());
    command.addAll(List.of(arguments));
    command.addAll(List.of("-storepass", PASSWORD));
    JavaProcess.Result result =
        JavaProcess.run(command, LIMIT_SECONDS, directory.resolve("keytool.log").toFile());
    if (result.exitCode() != 0) {
      throw new IOException("keytool: " + result.output());
    }
  }

  private String keys() {
    return directory.resolve("keys.p12").toString();
  }

  private String certificate() {
    return directory.resolve("node.cer").toString();
  }

  private String trusted() {
    return directory.resolve("trusted.p12").toString();
  }

  /** Settings of a node with this key that trusts nodes with another one, at CONTROLLER. */
  public Map<String, String> settings(TlsStores others) {
    Map<String, String> settings = new HashMap<>(showing());
    settings.putAll(others.trusting());
    settings.put("listener.security.protocol.map", "CONTROLLER:SSL,PLAINTEXT:PLAINTEXT");
    settings.put("ssl.client.auth", "required");
    return settings;
  }

  /** Settings of a node that shows this certificate. */
  public Map<String, String> showing() {
    return Map.of(
        "ssl.keystore.type",
        "PKCS12",
        "ssl.keystore.location",
        keys(),
        "ssl.keystore.password",
        PASSWORD);
  }

  /** Settings of a node or a client that trusts this certificate. */
  public Map<String, String> trusting() {
    return Map.of(
        "ssl.truststore.type",
        "PKCS12",
        "ssl.truststore.location",
        trusted(),
        "ssl.truststore.password",
        PASSWORD);
  }

  /** Makes sockets that trust this certificate and show none. */
  public SSLSocketFactory socketsWithoutKey() throws IOException {
    return sockets(new KeyManager[0]);
  }

  /** Makes sockets that trust this certificate and show it. */
  public SSLSocketFactory socketsWithKey() throws IOException {
    try {
      char[] password = PASSWORD.toCharArray();
      KeyManagerFactory shown =
          KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
      shown.init(KeyStore.getInstance(new File(keys()), password), password);
      return sockets(shown.getKeyManagers());
    } catch (GeneralSecurityException e) {
      throw new IOException(keys(), e);
    }
  }

  private SSLSocketFactory sockets(KeyManager[] shown) throws IOException {
    try {
      TrustManagerFactory trust =
          TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
      trust.init(KeyStore.getInstance(new File(trusted()), PASSWORD.toCharArray()));
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(shown, trust.getTrustManagers(), null);
      return context.getSocketFactory();
    } catch (GeneralSecurityException e) {
      throw new IOException(trusted(), e);
    }
  }
}
