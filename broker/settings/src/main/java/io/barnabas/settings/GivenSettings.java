package io.barnabas.settings;

import io.barnabas.metadata.settings.BrokerSettings;
import io.barnabas.metadata.settings.SimilarName;
import io.barnabas.settings.GivenSetting.Use;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.ConfigKey;
import org.apache.kafka.common.config.ConfigException;
import org.jspecify.annotations.Nullable;

/**
 * Sorts the given settings: those that take effect, those that change nothing, and those that
 * prevent the start. Checks each setting by itself; {@link SettingsReader} checks them together.
 */
final class GivenSettings {
  static final String PROTOCOL_AMONG_NODES = "security.inter.broker.protocol";

  private static final String NODE_ID = "node.id";

  /** Apache Kafka's other names for settings of a node. */
  static final Map<String, String> OTHER_NAMES =
      Map.of(
          "broker.id",
          NODE_ID,
          "log.dir",
          "log.dirs",
          PROTOCOL_AMONG_NODES,
          "inter.broker.listener.name");

  private static final String WITHOUT_MECHANISM =
      "As in Apache Kafka, it must name the listener and the mechanism:"
          + " listener.name.NAME.MECHANISM.sasl.jaas.config, both in small letters.";

  private final Map<String, String> given;
  private final Map<String, GivenSetting> sorted = new TreeMap<>();
  private final Map<String, String> own = new TreeMap<>();
  private final Map<String, String> kafkaOnly = new TreeMap<>();

  /** The name under which each of the node's settings was given. */
  private final Map<String, String> written = new TreeMap<>();

  GivenSettings(Map<String, String> given) {
    this.given = new TreeMap<>(given);
    this.given.forEach((name, value) -> sorted.put(name, sort(name, value)));
  }

  /** The valid settings that take effect, under the node's own names. */
  Map<String, String> own() {
    return own;
  }

  /** The accepted settings that only Apache Kafka uses, as they were written. */
  Map<String, String> kafkaOnly() {
    return kafkaOnly;
  }

  /** All given settings, by name. */
  List<GivenSetting> all() {
    return List.copyOf(sorted.values());
  }

  /** Whether one of these settings was given with an invalid value. */
  boolean isAnyWrong(Set<String> names) {
    return sorted.values().stream()
        .filter(setting -> setting.use() == Use.WRONG)
        .map(setting -> OTHER_NAMES.getOrDefault(setting.name(), setting.name()))
        .anyMatch(names::contains);
  }

  /**
   * Notes a fault that involves several settings. It counts for the setting that the sentence names
   * first.
   */
  void refuse(String sentence) {
    Optional<String> named =
        written.keySet().stream()
            .filter(sentence::contains)
            .min(
                Comparator.comparingInt((String name) -> sentence.indexOf(name))
                    .thenComparing(Comparator.comparingInt(String::length).reversed()));
    String name = named.map(own -> written.getOrDefault(own, own)).orElse("");
    sorted.merge(
        name,
        new GivenSetting(name, Use.WRONG, sentence),
        (before, now) ->
            before.use() == Use.WRONG && !before.sentence().equals(now.sentence())
                ? new GivenSetting(name, Use.WRONG, before.sentence() + " " + now.sentence())
                : now);
  }

  /**
   * Accepts any value in TLS settings that no listener reads, and marks the settings of listeners
   * that this node does not have. Files often have both, because all nodes share them.
   */
  void passOver(ListenerSettings listeners) {
    sorted.replaceAll((name, setting) -> passOver(setting, listeners));
  }

  private static GivenSetting passOver(GivenSetting setting, ListenerSettings listeners) {
    String name = setting.name();
    Optional<ListenerSetting> parsed = ListenerSetting.parse(name);
    if (parsed.isEmpty()) {
      return setting.use() == Use.WRONG
              && name.startsWith("ssl.")
              && listeners.names().noneMatch(listeners::isProtected)
          ? new GivenSetting(name, Use.WITHOUT_EFFECT, "No listener has TLS.")
          : setting;
    }
    String listener = parsed.get().listener().toUpperCase(Locale.ROOT);
    if (listeners.names().noneMatch(listener::equals)) {
      return listeners.protocols().containsKey(listener)
          ? new GivenSetting(name, Use.LEFT_OVER, "This node has no such listener.")
          : new GivenSetting(
              name,
              Use.UNKNOWN,
              "The setting %s names a listener that does not exist.".formatted(name));
    }
    return setting.use() == Use.WRONG && parsed.get().isOfTls() && !listeners.isProtected(listener)
        ? new GivenSetting(name, Use.WITHOUT_EFFECT, "Its listener is without TLS.")
        : setting;
  }

  private GivenSetting sort(String name, String value) {
    if (name.endsWith(ListenerSetting.JAAS) && ListenerSetting.parse(name).isEmpty()) {
      return new GivenSetting(name, Use.LEFT_OVER, WITHOUT_MECHANISM);
    }
    if (name.startsWith(ConfigProviders.NAMES + ".")) {
      return new GivenSetting(name, Use.IN_USE, "");
    }
    // Apache Kafka ignores listener.name.INTERNAL.ssl.client.auth, but the file asks for it.
    String here =
        ListenerSetting.parse(name).isPresent()
            ? name.toLowerCase(Locale.ROOT)
            : OTHER_NAMES.getOrDefault(name, name);
    Optional<ConfigKey> key =
        ListenerSetting.parse(name)
            .map(ListenerSetting::setting)
            .or(() -> Optional.of(here))
            .map(Definitions.all().configKeys()::get);
    if (key.isPresent()) {
      return ofThisNode(name, here, value, key.get());
    }
    String ofAll = BrokerSettings.withoutListener(name);
    return KafkaOnly.settings()
        .section(ofAll)
        .map(section -> ofKafka(name, ofAll, value, section))
        .or(() -> OldNames.find(name, ofAll, value))
        .orElseGet(() -> new GivenSetting(name, Use.UNKNOWN, noSetting(name)));
  }

  private static String noSetting(String name) {
    if (!GivenSetting.isPrintable(name)) {
      return "This is no setting. If it continues a value, end the line before it with a"
          + " backslash.";
    }
    Set<String> known = new TreeSet<>(Definitions.all().names());
    known.addAll(KafkaOnly.settings().definitions().names());
    return SimilarName.noSetting(name, known);
  }

  private GivenSetting ofThisNode(String name, String here, String value, ConfigKey key) {
    Optional<String> nearest = NearestValues.of(name, value);
    if (nearest.isPresent()) {
      own.put(name, nearest.get());
      written.put(name, name);
      return new GivenSetting(name, Use.IN_USE, "It counts as %s here.".formatted(nearest.get()));
    }
    Optional<String> problem = problem(key, value);
    if (problem.isPresent()) {
      return wrong(name, problem.get());
    }
    if (name.equals(here)) {
      own.put(name, value);
      written.put(name, name);
      return new GivenSetting(name, Use.IN_USE, slip(key, value).orElse(""));
    }
    @Nullable String other = given.get(here);
    if (other != null) {
      // Two different ids could mean two nodes. For other settings, Kafka prefers the same name.
      return here.equals(NODE_ID) && !other.trim().equals(value.trim())
          ? wrong(name, "The settings %s and %s must be the same number.".formatted(name, here))
          : new GivenSetting(name, Use.LEFT_OVER, "The setting %s goes before it.".formatted(here));
    }
    own.put(here, value);
    written.put(here, name);
    return new GivenSetting(name, Use.OTHER_NAME, "It is %s here.".formatted(here));
  }

  private GivenSetting ofKafka(String name, String ofAll, String value, KafkaRows.Section section) {
    Optional<String> problem = problem(KafkaOnly.settings().definition(ofAll), value);
    if (problem.isPresent()) {
      return section.isReliedOn()
          ? new GivenSetting(name, Use.NOT_HERE, section.sentence())
          : wrong(name, problem.get());
    }
    kafkaOnly.put(name, value);
    return new GivenSetting(
        name, section.isReliedOn() ? Use.LEFT_OVER : Use.WITHOUT_EFFECT, section.sentence());
  }

  private static GivenSetting wrong(String name, String sentence) {
    return new GivenSetting(name, Use.WRONG, sentence);
  }

  /** A remark on a likely slip in a value. Passwords get none. */
  private static Optional<String> slip(ConfigKey key, String value) {
    return key.type == ConfigDef.Type.PASSWORD ? Optional.empty() : ValueTypos.in(key.name, value);
  }

  /** The reason why a value is invalid; empty if it is valid. */
  private static Optional<String> problem(ConfigKey key, String value) {
    try {
      Object parsed = ConfigDef.parseType(key.name, value, key.type);
      if (parsed instanceof List<?> list) {
        // A repeated element counts once, as in the library.
        parsed = list.stream().distinct().toList();
      }
      if (key.validator != null) {
        key.validator.ensureValid(key.name, parsed);
      }
      return Optional.empty();
    } catch (ConfigException e) {
      return slip(key, value).or(() -> Optional.of(ofThisHouse(String.valueOf(e.getMessage()))));
    }
  }

  /**
   * Rewords a message of Kafka's library: "setting" for "configuration", and a full stop at the
   * end.
   */
  static String ofThisHouse(String message) {
    String sentence = message.replaceFirst(" for configuration ", " for the setting ");
    return sentence.endsWith(".") ? sentence : sentence + ".";
  }
}
