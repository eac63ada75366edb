package io.barnabas.cli.client;

import io.barnabas.admin.AdminException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.security.plain.PlainLoginModule;
import org.apache.kafka.common.security.scram.ScramLoginModule;

/**
 * Translates settings of librdkafka, and so of kcat, to those of Kafka's Java clients. A setting
 * that is given in both forms keeps Java's value. Certificates are always verified.
 */
final class LibrdkafkaSettings {
  /** The librdkafka-only setting names that this class translates or rejects. */
  static final Set<String> NAMES =
      Set.of(
          "metadata.broker.list",
          "sasl.mechanisms",
          "sasl.username",
          "sasl.password",
          "sasl.kerberos.keytab",
          "sasl.kerberos.principal",
          "ssl.ca.location",
          "ssl.ca.pem",
          "ssl.certificate.location",
          "ssl.certificate.pem",
          "ssl.key.location",
          "ssl.key.pem",
          "ssl.crl.location",
          "ssl.curves.list",
          "ssl.sigalgs.list");

  private static final String KEYTAB = "sasl.kerberos.keytab";

  /** Restrictions of TLS that the Java clients have no settings for. */
  private static final List<String> UNSUPPORTED =
      List.of("ssl.crl.location", "ssl.curves.list", "ssl.sigalgs.list");

  private final Map<String, String> settings;

  private LibrdkafkaSettings(Map<String, String> given) {
    settings = new HashMap<>(given);
  }

  /**
   * The settings in Java's form.
   *
   * @throws AdminException if they are incomplete, or ask for what the Java clients cannot do
   */
  static Map<String, String> translate(Map<String, String> given) {
    return new LibrdkafkaSettings(given).translate();
  }

  private Map<String, String> translate() {
    get("metadata.broker.list").ifPresent(list -> settings.putIfAbsent("bootstrap.servers", list));
    // librdkafka names assignors, such as cooperative-sticky, where Java names classes.
    settings.computeIfPresent(
        "partition.assignment.strategy", (_, names) -> names.contains(".") ? names : null);
    String protocol = get(ClientFile.PROTOCOL).orElse("");
    if (protocol.startsWith("SASL")) {
      translateSasl();
    }
    if (protocol.endsWith("SSL")) {
      translateTrust();
      translateKey();
    }
    return settings;
  }

  private Optional<String> get(String name) {
    return Optional.ofNullable(settings.get(name)).filter(value -> !value.isEmpty());
  }

  private void translateSasl() {
    Optional<String> mechanism =
        get("sasl.mechanism")
            .or(() -> get("sasl.mechanisms"))
            .map(name -> name.toUpperCase(Locale.ROOT));
    mechanism.ifPresent(name -> settings.put("sasl.mechanism", name));
    if (get("sasl.jaas.config").isPresent()) {
      return;
    }
    if (get("sasl.username").or(() -> get(KEYTAB)).isEmpty()
        && System.getProperty("java.security.auth.login.config") != null) {
      return;
    }
    boolean namesKerberos =
        mechanism.isPresent()
            || settings.keySet().stream().anyMatch(it -> it.startsWith("sasl.kerberos."));
    if (namesKerberos && mechanism.orElse("GSSAPI").equals("GSSAPI")) {
      translateKerberos();
      return;
    }
    Class<?> module =
        switch (mechanism.orElse("")) {
          case "PLAIN" -> PlainLoginModule.class;
          case "SCRAM-SHA-256", "SCRAM-SHA-512" -> ScramLoginModule.class;
          default ->
              throw new AdminException(
                  "For SASL the client's file needs sasl.jaas.config, or sasl.username and"
                      + " sasl.password with sasl.mechanism=PLAIN, SCRAM-SHA-256 or"
                      + " SCRAM-SHA-512, or sasl.mechanism=GSSAPI for Kerberos.");
        };
    settings.put(
        "sasl.jaas.config",
        "%s required username=%s password=%s;"
            .formatted(
                module.getName(), quotedValueOf("sasl.username"), quotedValueOf("sasl.password")));
  }

  /** Logs in with the keytab if there is one, and otherwise with the ticket of kinit. */
  private void translateKerberos() {
    String options =
        get(KEYTAB).isPresent()
            ? "useKeyTab=true keyTab=%s principal=%s"
                .formatted(quotedValueOf(KEYTAB), quotedValueOf("sasl.kerberos.principal"))
            : "useTicketCache=true";
    settings.put(
        "sasl.jaas.config",
        "com.sun.security.auth.module.Krb5LoginModule required doNotPrompt=true %s;"
            .formatted(options));
    settings.putIfAbsent("sasl.kerberos.service.name", "kafka");
    // In librdkafka this is a command line for the shell, and in Java the path of a program.
    settings.remove("sasl.kerberos.kinit.cmd");
  }

  private String quotedValueOf(String name) {
    String value =
        get(name)
            .orElseThrow(() ->
                new AdminException(
                    "For SASL the client's file needs %s, or sasl.jaas.config.".formatted(name)));
    return '"' + value.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
  }

  private void translateTrust() {
    for (String name : UNSUPPORTED) {
      if (get(name).isPresent()) {
        throw new AdminException(
            "These commands cannot enforce %s. Use a client's file without it.".formatted(name));
      }
    }
    settings.replace("ssl.endpoint.identification.algorithm", "none", "");
    // In librdkafka, "probe" means the system's CA certificates, which Java uses by default.
    settings.remove("ssl.ca.location", "probe");
    if (get("ssl.truststore.location").or(() -> get("ssl.truststore.certificates")).isEmpty()) {
      pem("ssl.ca")
          .ifPresent(certificates -> {
            settings.put("ssl.truststore.type", "PEM");
            settings.put("ssl.truststore.certificates", certificates);
          });
    }
  }

  private void translateKey() {
    if (get("ssl.keystore.location").or(() -> get("ssl.keystore.key")).isPresent()) {
      return;
    }
    Optional<String> chain = pem("ssl.certificate");
    Optional<String> key = pem("ssl.key");
    if (chain.isEmpty() && key.isEmpty()) {
      return;
    }
    if (chain.isEmpty() || key.isEmpty()) {
      throw new AdminException(
          "The client's file needs both ssl.certificate.location and ssl.key.location.");
    }
    if (!key.get().contains("BEGIN ENCRYPTED PRIVATE KEY")) {
      if (!key.get().contains("BEGIN PRIVATE KEY")) {
        throw new AdminException(
            "The key of ssl.key.location is not in PKCS#8 form. Convert it with 'openssl pkcs8"
                + " -topk8 -nocrypt'.");
      }
      // librdkafka ignores a needless password, and Java fails.
      settings.remove("ssl.key.password");
    }
    settings.put("ssl.keystore.type", "PEM");
    settings.put("ssl.keystore.certificate.chain", chain.get());
    settings.put("ssl.keystore.key", key.get());
  }

  /** The text of PREFIX.pem, or of the file in PREFIX.location. */
  private Optional<String> pem(String prefix) {
    String name = prefix + ".location";
    return get(prefix + ".pem").or(() -> get(name).map(file -> read(name, file)));
  }

  private static String read(String name, String file) {
    try {
      return Files.readString(Path.of(file), StandardCharsets.ISO_8859_1);
    } catch (IOException e) {
      throw new AdminException(
          "%s must name a PEM file that this user may read, and %s is none.".formatted(name, file),
          e);
    }
  }
}
