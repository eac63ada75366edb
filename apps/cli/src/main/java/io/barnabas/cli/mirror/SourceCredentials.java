package io.barnabas.cli.mirror;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.ErrorMessages;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.security.JaasContext;

/**
 * Turns a client's settings into those of a mirror. A node opens no file and loads no class for a
 * request, so it gets keys and certificates as PEM text, and a user and a password instead of JAAS.
 */
final class SourceCredentials {
  private static final String PROTOCOL = "security.protocol";
  private static final String MECHANISM = "sasl.mechanism";
  private static final String JAAS = "sasl.jaas.config";
  private static final String GSSAPI = "GSSAPI";
  private static final String SERVICE_NAME = "sasl.kerberos.service.name";
  private static final String TRUSTED = "ssl.truststore.certificates";
  private static final String KEY = "ssl.keystore.key";
  private static final String CHAIN = "ssl.keystore.certificate.chain";
  private static final String KEY_PASSWORD = "ssl.key.password";
  private static final String TRUST_STORE = "ssl.truststore";
  private static final String KEY_STORE = "ssl.keystore";
  private static final List<String> IGNORED =
      List.of("ssl.enabled.protocols", "ssl.cipher.suites", "ssl.engine.factory.class");

  private final Map<String, String> given;
  private final Map<String, String> sent = new HashMap<>();

  SourceCredentials(Map<String, String> given) {
    this.given = given;
  }

  /**
   * Returns the client settings that the nodes need for the mirror, with the contents of key stores
   * and trust stores as PEM text.
   *
   * @throws AdminException if a mirror cannot use the settings; the message quotes no secret
   */
  Map<String, String> toMirrorSettings(Consumer<String> warnings) {
    copy(PROTOCOL, "client.id", "request.timeout.ms");
    String protocol = given.getOrDefault(PROTOCOL, "");
    if (protocol.startsWith("SASL")) {
      addUser(warnings);
    }
    if (protocol.endsWith("SSL")) {
      copy(TRUSTED, KEY, CHAIN, KEY_PASSWORD, "ssl.endpoint.identification.algorithm");
      IGNORED.stream()
          .filter(given::containsKey)
          .forEach(it -> warnings.accept("The nodes do not apply %s to a mirror.".formatted(it)));
      try {
        addTrustedCertificates();
        addKey();
      } catch (IOException | GeneralSecurityException e) {
        throw new AdminException(
            "A key store or trust store of --from-config cannot be read. " + ErrorMessages.of(e),
            e);
      }
    }
    return sent;
  }

  private void copy(String... names) {
    Stream.of(names).filter(given::containsKey).forEach(name -> sent.put(name, given.get(name)));
  }

  private Optional<String> get(String name) {
    return Optional.ofNullable(given.get(name)).filter(value -> !value.isEmpty());
  }

  private void addUser(Consumer<String> warnings) {
    if (get(MECHANISM).orElse(GSSAPI).equals(GSSAPI)
        && !jaasOptionsIfGiven().containsKey("username")) {
      addKerberos(warnings);
      return;
    }
    Map<String, ?> options = jaasOptions();
    if (get(MECHANISM).orElse("").matches("PLAIN|SCRAM-SHA-(256|512)")
        && !Boolean.parseBoolean(String.valueOf(options.get("tokenauth")))
        && options.get("username") instanceof String user
        && options.get("password") instanceof String password) {
      copy(MECHANISM);
      sent.put("sasl.username", user);
      sent.put("sasl.password", password);
    } else {
      throw new AdminException(
          "For SASL a mirror needs a user and a password, with sasl.mechanism=PLAIN,"
              + " SCRAM-SHA-256 or SCRAM-SHA-512, or it needs sasl.mechanism=GSSAPI.");
    }
  }

  /** Sends only the service's name, because the nodes log in with a keytab of their own. */
  private void addKerberos(Consumer<String> warnings) {
    Map<String, ?> options = jaasOptionsIfGiven();
    sent.put(MECHANISM, GSSAPI);
    if (options.get("serviceName") instanceof String name) {
      sent.put(SERVICE_NAME, name);
    }
    copy(SERVICE_NAME);
    if (options.containsKey("principal")) {
      warnings.accept(
          "The nodes log in to Kerberos with their mirror.kerberos.jaas.config, not with the"
              + " principal in --from-config.");
    }
  }

  private Map<String, ?> jaasOptionsIfGiven() {
    return get(JAAS).isPresent() ? jaasOptions() : Map.of();
  }

  private Map<String, ?> jaasOptions() {
    try {
      return JaasContext.loadClientContext(Map.of(JAAS, new Password(get(JAAS).orElse(""))))
          .configurationEntries()
          .getFirst()
          .getOptions();
    } catch (IllegalArgumentException | KafkaException _) {
      // The parser's message may quote a part of the password.
      throw new AdminException(
          JAAS + " must be like: MODULE required username=\"NAME\" password=\"SECRET\";");
    }
  }

  private void addTrustedCertificates() throws IOException, GeneralSecurityException {
    Optional<Path> file = get(TRUST_STORE + ".location").map(Path::of);
    if (file.isEmpty()) {
      return;
    }
    List<Certificate> trusted = new ArrayList<>();
    if (type(TRUST_STORE).equals("PEM")) {
      sent.put(TRUSTED, Files.readString(file.get()));
      return;
    }
    KeyStore store = load(TRUST_STORE, file.get());
    for (String alias : Collections.list(store.aliases())) {
      Optional.ofNullable(store.getCertificate(alias)).ifPresent(trusted::add);
    }
    if (trusted.isEmpty()) {
      throw new AdminException(
          "%s shows no certificate. Set ssl.truststore.password.".formatted(file.get()));
    }
    sent.put(TRUSTED, pem(trusted));
  }

  private void addKey() throws IOException, GeneralSecurityException {
    Optional<Path> file = get(KEY_STORE + ".location").map(Path::of);
    if (file.isEmpty()) {
      return;
    }
    if (type(KEY_STORE).equals("PEM")) {
      String both = Files.readString(file.get());
      sent.put(KEY, both);
      sent.put(CHAIN, both);
      return;
    }
    KeyStore store = load(KEY_STORE, file.get());
    List<String> keys = new ArrayList<>();
    for (String alias : Collections.list(store.aliases())) {
      if (store.entryInstanceOf(alias, KeyStore.PrivateKeyEntry.class)) {
        keys.add(alias);
      }
    }
    if (keys.size() != 1) {
      throw new AdminException("%s must have exactly one private key.".formatted(file.get()));
    }
    char[] password =
        get(KEY_PASSWORD).or(() -> get(KEY_STORE + ".password")).orElse("").toCharArray();
    sent.put(KEY, pem("PRIVATE KEY", store.getKey(keys.getFirst(), password).getEncoded()));
    sent.put(CHAIN, pem(List.of(store.getCertificateChain(keys.getFirst()))));
    sent.remove(KEY_PASSWORD);
  }

  private String type(String store) {
    return get(store + ".type").orElse("JKS");
  }

  private KeyStore load(String prefix, Path file) throws IOException, GeneralSecurityException {
    KeyStore store = KeyStore.getInstance(type(prefix));
    try (InputStream in = Files.newInputStream(file)) {
      store.load(in, get(prefix + ".password").map(String::toCharArray).orElse(null));
    }
    return store;
  }

  private static String pem(List<Certificate> certificates) throws GeneralSecurityException {
    StringBuilder text = new StringBuilder();
    for (Certificate each : certificates) {
      text.append(pem("CERTIFICATE", each.getEncoded()));
    }
    return text.toString();
  }

  private static String pem(String label, byte[] bytes) {
    return "-----BEGIN %s-----\n%s\n-----END %s-----\n"
        .formatted(label, Base64.getMimeEncoder().encodeToString(bytes), label);
  }
}
