package io.barnabas.schemas.state;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The config of a subject or a context. A field that is unknown or has the wrong type has no
 * effect, and {@link #unsupportedFields} names it.
 */
public record Config(JsonObject json) {
  public static final String LEVEL = "compatibilityLevel";
  public static final String NORMALIZE = "normalize";
  public static final String ALIAS = "alias";
  public static final String DEFAULT_RULES = "defaultRuleSet";
  public static final String OVERRIDE_RULES = "overrideRuleSet";

  private static final String GROUP = "compatibilityGroup";
  private static final String POLICY = "compatibilityPolicy";
  private static final String VALIDATE_FIELDS = "validateFields";
  private static final String VALIDATE_NEW_SCHEMAS = "validateNewSchemas";
  private static final String VALIDATE_RULES = "validateRules";
  private static final String DEFAULT_METADATA = "defaultMetadata";
  private static final String OVERRIDE_METADATA = "overrideMetadata";

  /**
   * The names of the fields of Confluent's config other than the compatibility level and {@link
   * #NORMALIZE}.
   */
  public static final List<String> FURTHER_FIELDS =
      List.of(
          ALIAS,
          "aliasForDeks",
          GROUP,
          POLICY,
          VALIDATE_FIELDS,
          VALIDATE_NEW_SCHEMAS,
          VALIDATE_RULES,
          DEFAULT_METADATA,
          OVERRIDE_METADATA,
          DEFAULT_RULES,
          OVERRIDE_RULES);

  /**
   * The fields that Confluent's registry adds to a stored config record, which are not settings.
   */
  private static final List<String> RECORD_FIELDS = List.of("subject", "offset", "ts");

  private static final Pattern LEVELS =
      Pattern.compile("NONE|(BACKWARD|FORWARD|FULL)(_TRANSITIVE)?", Pattern.CASE_INSENSITIVE);

  /** The fields that are set. */
  public JsonObject settings() {
    return json.without(RECORD_FIELDS).withoutNulls();
  }

  public List<String> unsupportedFields() {
    return settings().fields().entrySet().stream()
        .filter(each -> !isSupported(each.getKey(), each.getValue()))
        .map(Map.Entry::getKey)
        .toList();
  }

  private static boolean isSupported(String field, Object value) {
    return switch (field) {
      case LEVEL -> value instanceof String name && LEVELS.matcher(name).matches();
      case ALIAS, GROUP -> value instanceof String;
      case NORMALIZE, VALIDATE_FIELDS, VALIDATE_NEW_SCHEMAS -> value instanceof Boolean;
      case DEFAULT_METADATA, OVERRIDE_METADATA, DEFAULT_RULES, OVERRIDE_RULES ->
          value instanceof Map;
      // These two values ask for what the registry always does.
      case POLICY -> value instanceof String name && name.equalsIgnoreCase("STRICT");
      case VALIDATE_RULES -> value.equals(false);
      default -> false;
    };
  }

  /**
   * Returns whether this config has an effect that a registry would miss if it supported only the
   * compatibility level and {@link #NORMALIZE}.
   */
  public boolean changesDefaultBehaviour() {
    return alias().isPresent()
        || compatibilityGroup().isPresent()
        || validatesFields()
        || !validatesNewSchemas()
        || Stream.of(DEFAULT_METADATA, OVERRIDE_METADATA, DEFAULT_RULES, OVERRIDE_RULES)
            .anyMatch(json::has);
  }

  /**
   * Returns this config with its unset fields filled in from the config of a wider scope. An alias
   * is never inherited.
   */
  Config inheriting(Config wider) {
    return new Config(wider.settings().without(List.of(ALIAS)).withAll(settings()));
  }

  /** The level's name, which may be invalid if another registry has stored it. */
  public Optional<String> level() {
    return Optional.ofNullable(settings().fields().get(LEVEL)).map(Object::toString);
  }

  public boolean normalizes() {
    return flag(NORMALIZE, false);
  }

  public boolean validatesFields() {
    return flag(VALIDATE_FIELDS, false);
  }

  public boolean validatesNewSchemas() {
    return flag(VALIDATE_NEW_SCHEMAS, true);
  }

  /** Returns the subject for which this config makes its subject an alias, if any. */
  public Optional<String> alias() {
    return text(ALIAS);
  }

  /** The metadata property that versions must share to be compared with each other. */
  public Optional<String> compatibilityGroup() {
    return text(GROUP);
  }

  /** Adds the default metadata and rules to a schema's own, and then the overriding ones. */
  public DataContract applyTo(DataContract own) {
    return contract(DEFAULT_METADATA, DEFAULT_RULES)
        .overriddenBy(own)
        .overriddenBy(contract(OVERRIDE_METADATA, OVERRIDE_RULES));
  }

  private DataContract contract(String metadata, String rules) {
    return new DataContract(object(metadata).map(Metadata::new), object(rules).map(RuleSet::new));
  }

  private boolean flag(String field, boolean byDefault) {
    return json.fields().get(field) instanceof Boolean value ? value : byDefault;
  }

  private Optional<String> text(String field) {
    return json.fields().get(field) instanceof String value && !value.isEmpty()
        ? Optional.of(value)
        : Optional.empty();
  }

  private Optional<JsonObject> object(String field) {
    return json.fields().get(field) instanceof Map ? json.object(field) : Optional.empty();
  }
}
