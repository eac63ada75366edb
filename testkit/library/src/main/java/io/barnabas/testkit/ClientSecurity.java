package io.barnabas.testkit;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.TreeMap;

/** TLS and SASL of the listener for the test's clients: the settings of both sides. */
final class ClientSecurity {
  private static final String LISTENER = "listener.name.clients.";
  private static final String PLAIN =
      "org.apache.kafka.common.security.plain.PlainLoginModule required";
  private static final String STORE_PASSWORD = "barnabas";

  private final Map<String, String> ofNodes = new TreeMap<>();
  private final Map<String, String> ofClients = new TreeMap<>();
  private final Map<String, String> passwords;

  /**
   * Creates the security settings of nodes and clients. If there are users, clients authenticate as
   * the first.
   */
  ClientSecurity(int nodes, Map<String, String> passwords, boolean hasTls) {
    this.passwords = new LinkedHashMap<>(passwords);
    String protocol = (passwords.isEmpty() ? "" : "SASL_") + (hasTls ? "SSL" : "PLAINTEXT");
    ofNodes.put("listener.security.protocol.map", Layout.protocols(protocol, nodes));
    ofClients.put("security.protocol", protocol);
    if (!passwords.isEmpty()) {
      StringJoiner users = new StringJoiner(" ", PLAIN + " ", ";");
      passwords.forEach(
          (user, password) -> users.add(quoted("user_" + user) + "=" + quoted(password)));
      ofNodes.put(LISTENER + "sasl.enabled.mechanisms", "PLAIN");
      ofNodes.put(LISTENER + "plain.sasl.jaas.config", users.toString());
      ofClients.put("sasl.mechanism", "PLAIN");
      ofClients.put("sasl.jaas.config", login(passwords.keySet().iterator().next()));
    }
  }

  /** Makes a self-signed certificate, which all nodes present and clients trust. */
  void makeCertificate(Installation installation, Workspace workspace)
      throws IOException, GeneralSecurityException {
    Path keys = workspace.directory().resolve("node.p12");
    String options =
        "-J-XX:TieredStopAtLevel=1 -J-XX:-UsePerfData -genkeypair -alias node -keyalg EC"
            + " -dname CN=localhost -ext san=dns:localhost,ip:127.0.0.1 -storetype PKCS12";
    List<String> command = new ArrayList<>(List.of(installation.tool("keytool")));
    command.addAll(List.of(options.split(" ", -1)));
    command.addAll(List.of("-keystore", keys.toString(), "-storepass", STORE_PASSWORD));
    workspace.run(command, Duration.ofMinutes(1)).check("make a certificate");
    KeyStore store = KeyStore.getInstance(keys.toFile(), STORE_PASSWORD.toCharArray());
    String encoded =
        Base64.getMimeEncoder().encodeToString(store.getCertificate("node").getEncoded());
    Path certificate = workspace.directory().resolve("node.pem");
    Files.write(
        certificate, List.of("-----BEGIN CERTIFICATE-----", encoded, "-----END CERTIFICATE-----"));
    ofNodes.put(LISTENER + "ssl.keystore.type", "PKCS12");
    ofNodes.put(LISTENER + "ssl.keystore.location", keys.toString());
    ofNodes.put(LISTENER + "ssl.keystore.password", STORE_PASSWORD);
    ofClients.put("ssl.truststore.type", "PEM");
    ofClients.put("ssl.truststore.location", certificate.toString());
  }

  /** The sasl.jaas.config of a user's clients. */
  String login(String user) {
    String password = passwords.get(user);
    if (password == null) {
      throw new IllegalArgumentException("The cluster has no user %s.".formatted(user));
    }
    return "%s username=%s password=%s;".formatted(PLAIN, quoted(user), quoted(password));
  }

  Optional<String> firstUser() {
    return passwords.keySet().stream().findFirst();
  }

  /** How a user's serializers authenticate at the schema registry. */
  Map<String, String> ofSerializers(String user) {
    return Map.of(
        "basic.auth.credentials.source",
        "USER_INFO",
        "basic.auth.user.info",
        user + ":" + passwords.get(user));
  }

  Map<String, String> ofNodes() {
    return Map.copyOf(ofNodes);
  }

  Map<String, String> ofClients() {
    return Map.copyOf(ofClients);
  }

  private static String quoted(String text) {
    return '"' + text.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
  }
}
