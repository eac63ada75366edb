package io.barnabas.schemas.rest;

import io.barnabas.api.audit.Change;
import io.barnabas.schemas.state.Config;
import io.barnabas.schemas.state.JsonObject;
import io.barnabas.schemas.state.RuleSet;
import io.barnabas.schemas.state.SchemaRecord;
import io.barnabas.schemas.state.Subject;
import io.barnabas.world.Printable;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.acl.AclOperation;

/**
 * The REST endpoints that read, change and delete the config of a subject or context. Unknown
 * stored fields are preserved.
 */
final class Configs {
  /**
   * The name of the compatibility level in requests. Responses and stored records call it
   * compatibilityLevel.
   */
  private static final String LEVEL = "compatibility";

  private static final int MAX_AUDITED_CHARACTERS = 2_000;

  private Configs() {}

  static Outcome get(RestCall call) {
    Subject scope = call.scope();
    if (!scope.isWholeContext()) {
      call.acls().require(AclOperation.DESCRIBE, scope.qualified());
    }
    Config inEffect = call.registry().configInEffect(scope.qualified());
    if (call.isParameterTrue("defaultToGlobal") || alwaysHasSettings(scope)) {
      return response(inEffect, inEffect);
    }
    Config own =
        call.registry()
            .ownConfig(scope.qualified())
            .orElseThrow(() ->
                ErrorCode.NO_SUBJECT_CONFIG.because(
                    "Subject '%s' has no config of its own. Ask with defaultToGlobal=true.",
                    scope.qualified()));
    return response(own, inEffect);
  }

  /** The default context and the global one report the defaults if nothing is stored for them. */
  static boolean alwaysHasSettings(Subject scope) {
    return scope.isWholeContext()
        && (scope.isInDefaultContext() || scope.context().equals(Subject.GLOBAL_CONTEXT));
  }

  /**
   * Builds a response with the fields of {@code shown}, except that the compatibility level and
   * normalize are always the effective values.
   */
  private static Outcome response(Config shown, Config inEffect) {
    Map<String, Object> fields =
        new LinkedHashMap<>(shown.settings().without(List.of(Config.LEVEL)).fields());
    Optional.ofNullable(inEffect.settings().fields().get(Config.NORMALIZE))
        .ifPresent(value -> fields.put(Config.NORMALIZE, value));
    fields.put(Config.LEVEL, inEffect.level().orElse(Level.DEFAULT.name()));
    return Outcome.of(fields);
  }

  /**
   * Handles PUT /config, which changes only the fields in the request body. A null value removes a
   * field, except the compatibility level and normalize.
   */
  static Outcome put(RestCall call) {
    Subject scope = requireChangeableScope(call);
    JsonObject body = call.body();
    if (body.fields().isEmpty()) {
      return Outcome.of(Map.of(LEVEL, Level.of(call.registry().configInEffect(scope.qualified()))));
    }
    JsonObject stored =
        call.registry().ownConfig(scope.qualified()).map(Config::json).orElse(JsonObject.EMPTY);
    List<String> removed =
        body.fields().keySet().stream()
            .filter(name -> !body.has(name))
            .filter(name -> Config.FURTHER_FIELDS.contains(name) || stored.has(name))
            .filter(name -> !name.equals(Config.LEVEL) && !name.equals(Config.NORMALIZE))
            .toList();
    JsonObject given = validatedExtraFields(call, scope, body);
    Optional<Boolean> normalize = RestCall.read(() -> body.bool(Config.NORMALIZE));
    if (normalize.isPresent()) {
      given = given.with(Config.NORMALIZE, normalize.get());
    }
    JsonObject after = stored.without(removed).withAll(given);
    Optional<Level> level = RestCall.read(() -> body.string(LEVEL)).map(Level::named);
    if (level.isPresent()) {
      given = given.with(LEVEL, level.get());
      after = after.with(Config.LEVEL, level.get());
    }
    if (given.fields().isEmpty() && removed.isEmpty()) {
      throw ErrorCode.INVALID_COMPATIBILITY.because(
          "The body needs the field compatibility, normalize, or one of %s.",
          Config.FURTHER_FIELDS);
    }
    String detail = given.text() + (removed.isEmpty() ? "" : " without " + removed);
    return Outcome.of(given.fields())
        .withRecords(
            List.of(SchemaRecord.config(scope.qualified(), Optional.of(after))),
            Change.Deed.CONFIGURE,
            describeScope(scope.qualified()),
            ": " + Printable.shortened(detail, MAX_AUDITED_CHARACTERS));
  }

  /**
   * Validates and returns the config fields that the body sets, other than the compatibility level
   * and normalize.
   */
  private static JsonObject validatedExtraFields(RestCall call, Subject scope, JsonObject body) {
    JsonObject fields =
        body.withoutNulls()
            .without(
                body.fields().keySet().stream()
                    .filter(name -> !Config.FURTHER_FIELDS.contains(name))
                    .toList());
    Config config = new Config(fields);
    if (!config.unsupportedFields().isEmpty()) {
      throw ErrorCode.INVALID_REQUEST.because(
          "This registry does not support the given %s. Leave that out.",
          String.join(", ", config.unsupportedFields()));
    }
    if (config.changesDefaultBehaviour()) {
      call.requireContexts("This config");
    }
    for (String name : List.of(Config.DEFAULT_RULES, Config.OVERRIDE_RULES)) {
      fields
          .object(name)
          .map(RuleSet::new)
          .ifPresent(rules -> Registration.requireValid(rules, RuleSet.EMPTY));
    }
    config.alias().ifPresent(alias -> requireValidAlias(call, scope, alias));
    return fields;
  }

  private static void requireValidAlias(RestCall call, Subject subject, String alias) {
    Subject target = Subject.in(subject.context(), alias);
    if (subject.isWholeContext() || target.isWholeContext()) {
      throw ErrorCode.INVALID_SUBJECT.because("Only a subject can be an alias, or have one.");
    }
    RestCall.requireValid(target.qualified());
    // Other users' registrations and deletions for this subject will change the target.
    call.acls().require(AclOperation.ALTER_CONFIGS, target.qualified());
    // Clients fetch a reference by its subject, and would get the target's version instead.
    if (call.index()
        .versionsNewestFirst(subject.qualified(), true)
        .anyMatch(each -> call.index().referringTo(each.key(), true).findAny().isPresent())) {
      throw ErrorCode.STILL_REFERENCED.because(
          "Other schemas refer to versions of '%s', which an alias would hide. Use another name.",
          subject.qualified());
    }
  }

  static Outcome delete(RestCall call) {
    Subject scope = requireChangeableScope(call);
    Config inEffect = call.registry().configInEffect(scope.qualified());
    Optional<Config> own = call.registry().ownConfig(scope.qualified());
    if (own.isPresent()) {
      return response(own.get(), inEffect)
          .withRecords(
              List.of(SchemaRecord.config(scope.qualified(), Optional.empty())),
              Change.Deed.CONFIGURE,
              describeScope(scope.qualified()),
              ": default config");
    }
    if (!alwaysHasSettings(scope)) {
      throw ErrorCode.NO_SUCH_SUBJECT.because(
          "Subject '%s' has no config of its own.", scope.qualified());
    }
    return response(inEffect, inEffect);
  }

  private static Subject requireChangeableScope(RestCall call) {
    Subject scope = call.scope();
    if (scope.isWholeContext()) {
      call.acls().requireClusterConfigs();
    } else {
      call.acls().require(AclOperation.ALTER_CONFIGS, scope.qualified());
    }
    var _ = Modes.requireChangeable(call, scope.qualified());
    return scope;
  }

  /**
   * Returns the name of a subject, a context or the whole registry as the audit log and error
   * messages show it.
   */
  static String describeScope(String subject) {
    Subject scope = Subject.of(subject);
    if (!scope.isWholeContext()) {
      return "subject " + subject;
    }
    return scope.isInDefaultContext() ? "schema registry" : "context " + scope.context();
  }
}
