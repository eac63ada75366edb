package io.barnabas.cli.client;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.barnabas.admin.AdminException;
import io.barnabas.cli.options.PropertiesFile;
import io.barnabas.cli.options.PropertiesFile.Entry;
import io.barnabas.metadata.settings.SimilarName;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.producer.ProducerConfig;

/**
 * The parsed {@code --client-config} file. It may also contain settings of other programs.
 *
 * @param settings the values, under the names of Kafka's Java clients
 * @param warnings messages about settings that probably do not do what their author meant
 * @param classes the loader of the user's own classes, if the settings name any
 */
record ClientFile(
    Map<String, String> settings, List<String> warnings, Optional<ClassLoader> classes) {
  /** The empty configuration, used when no client settings file is given. */
  static final ClientFile NONE = new ClientFile(Map.of(), List.of(), Optional.empty());

  static final String PROTOCOL = "security.protocol";

  /**
   * Security settings for which a misspelled name is an error instead of a warning, because
   * ignoring one would make the connection less secure than intended.
   */
  private static final Set<String> PROTECTING =
      Set.of(
          PROTOCOL,
          "ssl.truststore.location",
          "ssl.truststore.certificates",
          "ssl.ca.location",
          "ssl.ca.pem");

  private static final int MAX_EDITS = 2;

  /**
   * How much of a key store or trust store is searched for a PEM header. Comments may precede the
   * first PEM block.
   */
  private static final int PEM_SEARCH_BYTES = 64 << 10;

  ClientFile {
    settings = Map.copyOf(settings);
    warnings = List.copyOf(warnings);
  }

  /**
   * Reads a file for Kafka's Java clients or for librdkafka.
   *
   * @throws AdminException if the file has a value that cannot work, or asks for a protection that
   *     the clients would not give
   */
  static ClientFile read(Path file) {
    Map<String, String> given = new HashMap<>();
    Map<String, Entry> entries = new HashMap<>();
    PropertiesFile.entries(file).forEach(entry -> entries.put(entry.name(), entry));
    new ClientValues(file, entries).check();
    entries.forEach((name, entry) -> given.put(name, entry.value().strip()));
    given.computeIfPresent(PROTOCOL, (_, protocol) -> protocol.toUpperCase(Locale.ROOT));
    List<String> warnings = checkMisspelledNames(file, given.keySet());
    if (!given.containsKey(PROTOCOL)
        && given.keySet().stream().anyMatch(name -> name.matches("(ssl|sasl)\\..*"))) {
      warnings.add(
          "%s has no security.protocol, so its ssl.* and sasl.* settings have no effect."
              .formatted(file));
    }
    for (String store : List.of("ssl.truststore", "ssl.keystore")) {
      if (isPem(given.getOrDefault(store + ".location", ""))) {
        given.putIfAbsent(store + ".type", "PEM");
      }
    }
    Map<String, String> settings = LibrdkafkaSettings.translate(given);
    return new ClientFile(settings, warnings, ClientClasses.findLoader(settings));
  }

  /**
   * Returns whether the file contains a PEM block. Returns false for a pipe, which can be read only
   * once, and for an unreadable file, which the Kafka clients report later.
   */
  private static boolean isPem(String location) {
    if (!Files.isRegularFile(Path.of(location))) {
      return false;
    }
    try (InputStream in = Files.newInputStream(Path.of(location))) {
      return new String(in.readNBytes(PEM_SEARCH_BYTES), ISO_8859_1).contains("-----BEGIN ");
    } catch (IOException _) {
      return false;
    }
  }

  private static List<String> checkMisspelledNames(Path file, Set<String> names) {
    Set<String> known = new HashSet<>(LibrdkafkaSettings.NAMES);
    known.addAll(AdminClientConfig.configNames());
    Set<String> unknown = new TreeSet<>(names);
    unknown.removeAll(known);
    if (!unknown.isEmpty()) {
      // Loading the producer's and consumer's config classes is slow, so it is done only if some
      // names are still unknown.
      known.addAll(ProducerConfig.configNames());
      known.addAll(ConsumerConfig.configNames());
      unknown.removeAll(known);
    }
    List<String> warnings = new ArrayList<>();
    for (String name : unknown) {
      Optional<String> meant =
          SimilarName.of(name.toLowerCase(Locale.ROOT), known, MAX_EDITS)
              .filter(similar -> !names.contains(similar));
      if (meant.isPresent()) {
        String sentence =
            "%s: there is no setting named %s. Did you mean %s?".formatted(file, name, meant.get());
        if (PROTECTING.contains(meant.get())) {
          throw new AdminException(sentence);
        }
        warnings.add(sentence);
      }
    }
    return warnings;
  }

  /** The security protocol, in capital letters. */
  String protocol() {
    return settings.getOrDefault(PROTOCOL, "PLAINTEXT");
  }
}
