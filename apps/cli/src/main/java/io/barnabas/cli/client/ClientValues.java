package io.barnabas.cli.client;

import io.barnabas.admin.AdminException;
import io.barnabas.cli.options.PropertiesFile.Entry;
import io.barnabas.settings.ValueTypos;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.security.JaasContext;

/**
 * Validates the security settings of a {@code --client-config} file, because Kafka's clients would
 * report an invalid value as a wrong port or a timeout. Checks only the settings that the security
 * protocol uses.
 *
 * @param entries the file's settings, by name
 */
record ClientValues(Path file, Map<String, Entry> entries) {
  private static final String JAAS = "sasl.jaas.config";

  private static final List<String> FILES =
      List.of("ssl.truststore.location", "ssl.keystore.location");

  /**
   * Validates the security protocol, the SASL settings and the paths of the TLS stores.
   *
   * @throws AdminException if a value is invalid; the message names the file and the line
   */
  void check() {
    require(
        ClientFile.PROTOCOL,
        value -> value.matches("(?i)(SASL_)?(PLAINTEXT|SSL)"),
        "must be PLAINTEXT, SSL, SASL_PLAINTEXT or SASL_SSL");
    String protocol = value(ClientFile.PROTOCOL).orElse("").toUpperCase(Locale.ROOT);
    if (protocol.startsWith("SASL")) {
      String mechanism = value("sasl.mechanism").isPresent() ? "sasl.mechanism" : "sasl.mechanisms";
      require(mechanism, value -> value.matches("[\\w-]+"), "must be like SCRAM-SHA-512");
      if (value(JAAS).filter(text -> !isJaas(text)).isPresent()) {
        // The parser's message may quote a part of the password.
        throw refusal(
            JAAS, JAAS + " must be like: MODULE required username=\"NAME\" password=\"SECRET\";");
      }
    }
    if (protocol.endsWith("SSL")) {
      for (String name : FILES) {
        require(name, value -> Files.exists(Path.of(value)), "must name a file that exists");
      }
    }
  }

  /**
   * Returns a setting's value, or empty if it is missing, blank, or a reference that a config
   * provider resolves later.
   */
  private Optional<String> value(String name) {
    return Optional.ofNullable(entries.get(name))
        .map(entry -> entry.value().strip())
        .filter(value -> !value.isEmpty())
        .filter(value -> !value.contains("${") || !entries.containsKey("config.providers"));
  }

  private void require(String name, Predicate<String> isValid, String rule) {
    Optional<String> wrong = value(name).filter(isValid.negate());
    if (wrong.isPresent()) {
      throw refusal(name, ValueTypos.in(name, wrong.get()).orElse("%s %s.".formatted(name, rule)));
    }
  }

  private AdminException refusal(String name, String sentence) {
    int line = Optional.ofNullable(entries.get(name)).orElseThrow().line();
    return new AdminException("%s:%s: %s".formatted(file, line, sentence));
  }

  private static boolean isJaas(String text) {
    try {
      JaasContext _ = JaasContext.loadClientContext(Map.of(JAAS, new Password(text)));
      return true;
    } catch (IllegalArgumentException | KafkaException _) {
      return false;
    }
  }
}
