package io.barnabas.schemas.state;

import java.security.MessageDigest;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The rules of a schema, which clients execute.
 *
 * @param json in canonical form, so that equal rules have equal JSON
 */
public record RuleSet(JsonObject json) {
  private static final String MIGRATION = "migrationRules";
  private static final List<String> LISTS = List.of(MIGRATION, "domainRules", "encodingRules");

  /** The fields of a rule, in the order in which Confluent's registry hashes them. */
  private static final List<String> RULE_FIELDS =
      List.of(
          "name",
          "doc",
          "kind",
          "mode",
          "type",
          "tags",
          "params",
          "expr",
          "onSuccess",
          "onFailure");

  private static final JsonObject RULE_DEFAULTS =
      JsonObject.EMPTY.with("kind", "TRANSFORM").with("mode", "WRITEREAD").with("disabled", false);

  private static final List<String> ENCRYPTING_TYPES = List.of("ENCRYPT", "ENCRYPT_PAYLOAD");
  private static final List<String> KINDS = List.of("TRANSFORM", "CONDITION");
  private static final List<String> MIGRATION_MODES = List.of("UPGRADE", "DOWNGRADE", "UPDOWN");
  private static final List<String> OTHER_MODES = List.of("WRITE", "READ", "WRITEREAD");
  private static final Pattern NAME = Pattern.compile("[\\p{L}_][\\p{L}\\p{Nd}_-]{0,255}");

  /**
   * A rule set without rules. It must be declared after the constants that the constructor uses.
   */
  public static final RuleSet EMPTY = new RuleSet(JsonObject.EMPTY);

  public RuleSet {
    for (String list : LISTS) {
      json =
          json.withTransformedField(
              list,
              value ->
                  value instanceof List<?> rules
                      ? rules.stream().map(RuleSet::canonical).toList()
                      : value);
    }
    json = json.withoutEmptyFields();
  }

  private static Object canonical(Object rule) {
    return rule instanceof Map
        ? RULE_DEFAULTS
            .withAll(
                JsonObject.asObject("rule", rule)
                    .withTransformedField("tags", CanonicalJson::set)
                    .withTransformedField("params", CanonicalJson.eachValue(CanonicalJson::text))
                    .withoutEmptyFields())
            .fields()
        : rule;
  }

  /**
   * Merges two rule sets. The rules of {@code other} come last, and replace rules with the same
   * name.
   */
  RuleSet overriddenBy(RuleSet other) {
    JsonObject merged = json.withAll(other.json);
    for (String list : LISTS) {
      Set<Object> replaced =
          other.json.elements(list).map(RuleSet::nameOf).collect(Collectors.toSet());
      Stream<Object> kept = json.elements(list).filter(each -> !replaced.contains(nameOf(each)));
      merged = merged.with(list, Stream.concat(kept, other.json.elements(list)).toList());
    }
    return new RuleSet(merged);
  }

  private static Object nameOf(Object rule) {
    return rule instanceof Map<?, ?> fields && fields.get("name") instanceof String name
        ? name
        : rule;
  }

  void digest(MessageDigest md5) {
    for (Object each : LISTS.stream().flatMap(json::elements).toList()) {
      if (each instanceof Map<?, ?> rule) {
        RULE_FIELDS.forEach(name -> CanonicalJson.digest(rule.get(name), md5));
        if (rule.get("disabled") instanceof Boolean isDisabled && isDisabled) {
          md5.update((byte) 1);
        }
      }
    }
    CanonicalJson.digest(json.fields().get("enableAt"), md5);
  }

  /** Whether a rule encrypts, for which clients fetch keys from a DEK registry. */
  boolean encrypts() {
    return LISTS.stream()
        .flatMap(json::elements)
        .anyMatch(each ->
            each instanceof Map<?, ?> rule
                && rule.get("type") instanceof String type
                && ENCRYPTING_TYPES.contains(type));
  }

  /**
   * Throws an {@link IllegalArgumentException} if clients could not execute a rule.
   *
   * @param accepted rules that pass as they are
   */
  public void validate(RuleSet accepted) {
    Set<Object> names = new HashSet<>();
    for (String list : LISTS) {
      Set<Object> known = accepted.json.elements(list).collect(Collectors.toSet());
      List<JsonObject> rules = json.objects(list);
      rules.stream()
          .filter(rule -> known.contains(rule.fields()))
          .forEach(rule -> names.add(nameOf(rule.fields())));
      for (JsonObject rule : rules.stream().filter(it -> !known.contains(it.fields())).toList()) {
        String name = rule.string("name").orElseThrow(() -> JsonObject.missing("name of a rule"));
        require(
            NAME.matcher(name).matches(),
            name,
            "a name of up to 256 letters, digits, '_' and '-' that begins with a letter or '_'");
        require(names.add(name), name, "a name that no other rule has");
        require(rule.string("type").isPresent(), name, "a type");
        require(KINDS.contains(rule.string("kind").orElseThrow()), name, "a kind of " + KINDS);
        List<String> modes = list.equals(MIGRATION) ? MIGRATION_MODES : OTHER_MODES;
        String mode = rule.string("mode").orElseThrow();
        require(modes.contains(mode), name, "a mode of %s in %s".formatted(modes, list));
        boolean hasTwoActions =
            Stream.of("onSuccess", "onFailure")
                .anyMatch(action -> rule.string(action).orElse("").contains(","));
        require(
            !hasTwoActions || mode.equals(modes.getLast()),
            name,
            "the mode %s for two actions".formatted(modes.getLast()));
      }
    }
  }

  private static void require(boolean holds, String rule, String needed) {
    if (!holds) {
      throw new IllegalArgumentException("The rule '%s' needs %s.".formatted(rule, needed));
    }
  }
}
