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
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Classifies the settings that an operator has given: those that take effect, those without effect,
 * and those that prevent startup. Each is validated alone; {@link SettingsReader} runs the checks
 * that involve several.
 */
final class GivenSettings {
  private static final String HTTPS = "HTTPS";
  private static final String JAAS = "sasl.jaas.config";
  private static final String WITHOUT_MECHANISM =
      "As in Apache Kafka, it must name the listener and the mechanism:"
          + " listener.name.NAME.MECHANISM.sasl.jaas.config, both in small letters.";

  private final SettingCatalog catalog;
  private final Map<String, String> given;
  private final Map<String, GivenSetting> sorted = new TreeMap<>();
  private final Map<String, String> effectiveSettings = new TreeMap<>();
  private final Map<String, String> kafkaOnly = new TreeMap<>();
  private final Map<String, String> ofProviders = new TreeMap<>();

  /**
   * Maps the declared name of each given setting to the name that the operator used, which may be
   * an alias.
   */
  private final Map<String, String> written = new TreeMap<>();

  GivenSettings(SettingCatalog catalog, Map<String, String> given) {
    this.catalog = catalog;
    this.given = new TreeMap<>(given);
    this.given.forEach((name, value) -> sorted.put(name, classify(name, value)));
  }

  /**
   * Returns the valid settings that take effect, keyed by their declared names rather than by
   * aliases.
   */
  Map<String, String> effectiveSettings() {
    return effectiveSettings;
  }

  /** The accepted settings that only Apache Kafka uses, as they were written. */
  Map<String, String> kafkaOnly() {
    return kafkaOnly;
  }

  /** The classes and parameters of config providers. */
  Map<String, String> ofProviders() {
    return ofProviders;
  }

  /** Returns all given settings, with their placeholders resolved. */
  Map<String, String> asGiven() {
    return given;
  }

  /** Changes the classification of a setting that is in use, given by its declared name. */
  void reclassify(String declaredName, Use use, String sentence) {
    sorted.computeIfPresent(
        written.getOrDefault(declaredName, declaredName),
        (name, before) ->
            before.use() == Use.IN_USE || before.use() == Use.OTHER_NAME
                ? new GivenSetting(name, use, sentence)
                : before);
  }

  /**
   * Reclassifies the settings that a plug-in may read. A name that is close to a known one stays
   * unknown, because it is more likely a typo.
   */
  void passUnknownSettingsToPlugins(boolean hasAuthorizer) {
    Set<String> known = knownNames();
    sorted.replaceAll((name, setting) -> {
      boolean isCandidate =
          setting.use() == Use.UNKNOWN
              ? catalog.isPrintable(name) && ListenerSetting.parse(catalog, name).isEmpty()
              : hasAuthorizer && setting.sentence().equals(MissingFeatures.AUTHORIZER);
      return isCandidate && SimilarName.of(name, known).isEmpty()
          ? new GivenSetting(name, Use.FOR_PLUGINS, "")
          : setting;
    });
  }

  /** Returns the classification of every given setting, sorted by name. */
  List<GivenSetting> all() {
    return List.copyOf(sorted.values());
  }

  /** Whether one of these settings was given with an invalid value. */
  boolean isAnyWrong(List<Setting<?>> settings) {
    return sorted.values().stream()
        .filter(setting -> setting.use() == Use.WRONG)
        .flatMap(setting -> catalog.find(catalog.ownName(setting.name())).stream())
        .anyMatch(settings::contains);
  }

  /**
   * Records an error that involves several settings. It is attributed to the setting that the
   * sentence names first.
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
   * Reclassifies the settings that no listener of this node reads: invalid TLS settings become
   * harmless, and settings of absent listeners become unused. Files that all nodes share often
   * contain both.
   */
  void excuseUnusedListenerSettings(ListenerSettings listeners) {
    sorted.replaceAll((name, setting) -> excuseUnusedListenerSettings(setting, listeners));
  }

  private GivenSetting excuseUnusedListenerSettings(
      GivenSetting setting, ListenerSettings listeners) {
    String name = setting.name();
    Optional<ListenerSetting> parsed = ListenerSetting.parse(catalog, name);
    if (parsed.isEmpty()) {
      return setting.use() == Use.WRONG
              && name.startsWith(ListenerSetting.TLS_PREFIX)
              && listeners.names().noneMatch(listeners::hasTls)
          ? new GivenSetting(name, Use.WITHOUT_EFFECT, "No listener has TLS.")
          : setting;
    }
    String listener = parsed.get().listener().toUpperCase(Locale.ROOT);
    if (listener.equals(HTTPS) && parsed.get().isOfTls() && hasHttps()) {
      return setting;
    }
    if (listeners.names().noneMatch(listener::equals)) {
      return listeners.protocols().containsKey(listener)
          ? new GivenSetting(name, Use.LEFT_OVER, "This node has no such listener.")
          : new GivenSetting(
              name,
              Use.UNKNOWN,
              "The setting %s names a listener that does not exist.".formatted(name));
    }
    return setting.use() == Use.WRONG && parsed.get().isOfTls() && !listeners.hasTls(listener)
        ? new GivenSetting(name, Use.WITHOUT_EFFECT, "Its listener is without TLS.")
        : setting;
  }

  /**
   * Returns whether one of the HTTP listeners uses https, in which case TLS settings for the
   * listener name HTTPS are in use.
   */
  private boolean hasHttps() {
    return Stream.of("http.listener", "console.http.listener", "schema.registry.listener")
        .flatMap(name -> ListenerAddress.parse(effectiveSettings.getOrDefault(name, "")).stream())
        .anyMatch(address -> address.name().equals(HTTPS));
  }

  private GivenSetting classify(String name, String value) {
    Optional<ListenerSetting> ofListener = ListenerSetting.parse(catalog, name);
    if (ofListener.isPresent()) {
      // Kafka ignores a listener name in capitals here, but the operator clearly meant it to apply.
      return classifyDeclared(
          name, name.toLowerCase(Locale.ROOT), value, ofListener.get().setting());
    }
    if (name.endsWith(JAAS)) {
      return new GivenSetting(name, Use.LEFT_OVER, WITHOUT_MECHANISM);
    }
    if (name.startsWith(NodeSettings.PROVIDERS.name() + ".")) {
      ofProviders.put(name, value);
      return new GivenSetting(name, Use.IN_USE, "");
    }
    Optional<Setting<?>> declared = catalog.find(catalog.ownName(name));
    if (declared.isPresent()) {
      return classifyDeclared(name, declared.get().name(), value, declared.get());
    }
    String ofAll = BrokerSettings.withoutListener(name);
    return catalog
        .kafkaOnly()
        .section(ofAll)
        .map(section -> classifyKafkaOnly(name, ofAll, value, section))
        .or(() -> ObsoleteSettings.find(name, ofAll, value))
        .orElseGet(() -> new GivenSetting(name, Use.UNKNOWN, unknownSettingMessage(name)));
  }

  private String unknownSettingMessage(String name) {
    if (!catalog.isPrintable(name)) {
      return "This is no setting. If it continues a value, end the line before it with a"
          + " backslash.";
    }
    return SimilarName.unknownSettingMessage(name, knownNames());
  }

  private Set<String> knownNames() {
    Set<String> known = new TreeSet<>();
    catalog.withKafkaOnly().forEach(setting -> known.add(setting.name()));
    return known;
  }

  private GivenSetting classifyDeclared(
      String name, String here, String value, Setting<?> setting) {
    Optional<String> nearest = setting.nearest(value);
    if (nearest.isPresent()) {
      effectiveSettings.put(here, nearest.get());
      written.put(here, name);
      return new GivenSetting(name, Use.IN_USE, "It counts as %s here.".formatted(nearest.get()));
    }
    Optional<String> problem = setting.problem(value);
    if (problem.isPresent()) {
      return wrong(name, problem.get());
    }
    if (name.equals(here)) {
      effectiveSettings.put(name, value);
      written.put(name, name);
      return new GivenSetting(name, Use.IN_USE, setting.typo(value).orElse(""));
    }
    @Nullable String other = given.get(here);
    if (other != null) {
      // Conflicting node IDs are an error. Otherwise the declared name wins over its alias, as in
      // Kafka.
      return setting.equals(NodeSettings.NODE_ID) && !other.trim().equals(value.trim())
          ? wrong(name, "The settings %s and %s must be the same number.".formatted(name, here))
          : new GivenSetting(name, Use.LEFT_OVER, "The setting %s goes before it.".formatted(here));
    }
    effectiveSettings.put(here, value);
    written.put(here, name);
    return new GivenSetting(name, Use.OTHER_NAME, "Barnabas applies it as %s.".formatted(here));
  }

  private GivenSetting classifyKafkaOnly(
      String name, String ofAll, String value, KafkaOnly.Section section) {
    Optional<String> problem = catalog.kafkaOnly().find(ofAll).orElseThrow().problem(value);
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
}
