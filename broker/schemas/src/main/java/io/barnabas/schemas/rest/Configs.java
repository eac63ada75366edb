package io.barnabas.schemas.rest;

import io.barnabas.api.audit.Change;
import io.barnabas.schemas.state.JsonObject;
import io.barnabas.schemas.state.Registry;
import io.barnabas.schemas.state.SchemaRecord;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;

/** The configs of subjects, and the global one. Stored fields that are unknown here are kept. */
final class Configs {
  private static final String STORED_LEVEL = "compatibilityLevel";
  private static final String LEVEL = "compatibility";
  private static final String NORMALIZE = "normalize";

  /** Accepting one of these would promise behaviour that this registry lacks. */
  private static final List<String> UNSUPPORTED =
      List.of(
          "alias",
          "compatibilityGroup",
          "compatibilityPolicy",
          "defaultMetadata",
          "overrideMetadata",
          "defaultRuleSet",
          "overrideRuleSet");

  private Configs() {}

  static Level level(Registry registry, String subject) {
    return inherited(registry, subject, STORED_LEVEL)
        .map(name -> Level.named(name.toString()))
        .orElse(Level.BACKWARD);
  }

  static boolean normalizes(Registry registry, String subject) {
    return inherited(registry, subject, NORMALIZE).equals(Optional.of(true));
  }

  private static Optional<Object> inherited(Registry registry, String subject, String field) {
    return Stream.of(subject, Registry.GLOBAL)
        .flatMap(each -> own(registry, each).stream())
        .filter(config -> config.has(field))
        .findFirst()
        .map(config -> config.fields().get(field));
  }

  private static Optional<JsonObject> own(Registry registry, String subject) {
    return registry.configs().get(subject).map(JsonObject::parse);
  }

  static Outcome get(RestCall call) {
    String subject = call.namesSubject() ? call.subject(AclOperation.DESCRIBE) : Registry.GLOBAL;
    if (call.namesSubject()
        && !call.flag("defaultToGlobal")
        && own(call.registry(), subject).isEmpty()) {
      throw ErrorCode.NO_SUBJECT_CONFIG.because(
          "Subject '%s' has no config of its own. Ask with defaultToGlobal=true.", subject);
    }
    return inEffect(call.registry(), subject);
  }

  private static Outcome inEffect(Registry registry, String subject) {
    Map<String, Object> fields = new LinkedHashMap<>();
    inherited(registry, subject, NORMALIZE).ifPresent(value -> fields.put(NORMALIZE, value));
    fields.put(STORED_LEVEL, level(registry, subject));
    return Outcome.of(fields);
  }

  static Outcome put(RestCall call) {
    String subject = changed(call);
    JsonObject body = call.body();
    for (String name : UNSUPPORTED) {
      if (body.has(name)) {
        throw ErrorCode.INVALID_REQUEST.because(
            "This registry has no config %s. Leave it out.", name);
      }
    }
    Optional<Level> level = RestCall.read(() -> body.string(LEVEL)).map(Level::named);
    Optional<Boolean> normalize = RestCall.read(() -> body.bool(NORMALIZE));
    if (level.isEmpty() && normalize.isEmpty()) {
      throw ErrorCode.INVALID_COMPATIBILITY.because(
          "The body needs the field compatibility or normalize.");
    }
    JsonObject given = JsonObject.EMPTY;
    JsonObject stored = own(call.registry(), subject).orElse(JsonObject.EMPTY);
    if (level.isPresent()) {
      given = given.with(LEVEL, level.get());
      stored = stored.with(STORED_LEVEL, level.get());
    }
    if (normalize.isPresent()) {
      given = given.with(NORMALIZE, normalize.get());
      stored = stored.with(NORMALIZE, normalize.get());
    }
    return Outcome.of(given.fields())
        .after(
            List.of(SchemaRecord.config(subject, Optional.of(stored))),
            Change.Deed.CONFIGURE,
            described(subject),
            ": " + given.text());
  }

  static Outcome delete(RestCall call) {
    String subject = changed(call);
    Outcome before = inEffect(call.registry(), subject);
    if (own(call.registry(), subject).isPresent()) {
      return before.after(
          List.of(SchemaRecord.config(subject, Optional.empty())),
          Change.Deed.CONFIGURE,
          described(subject),
          ": default config");
    }
    if (call.namesSubject()) {
      throw ErrorCode.NO_SUCH_SUBJECT.because("Subject '%s' has no config of its own.", subject);
    }
    return before;
  }

  private static String changed(RestCall call) {
    if (!call.namesSubject()) {
      call.acls().requireClusterConfigs();
    }
    String subject =
        call.namesSubject() ? call.subject(AclOperation.ALTER_CONFIGS) : Registry.GLOBAL;
    Modes.requireChangeable(call.registry(), subject);
    return subject;
  }

  /** For the audit. */
  static String described(String subject) {
    return subject.equals(Registry.GLOBAL) ? "schema registry" : "subject " + subject;
  }
}
