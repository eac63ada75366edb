package io.barnabas.schemas.rest;

import io.barnabas.api.audit.Change;
import io.barnabas.schemas.state.JsonObject;
import io.barnabas.schemas.state.Registry;
import io.barnabas.schemas.state.SchemaRecord;
import io.barnabas.schemas.state.SchemaVersion;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;

/**
 * The modes of subjects, and the global one. An import chooses IDs, so changes concern the cluster.
 */
final class Modes {
  static final String IMPORT = "IMPORT";

  private static final String READWRITE = "READWRITE";
  private static final String READONLY = "READONLY";
  private static final String READONLY_OVERRIDE = "READONLY_OVERRIDE";
  private static final List<String> ALL = List.of(READWRITE, READONLY, READONLY_OVERRIDE, IMPORT);

  private Modes() {}

  private static String inEffect(Registry registry, String subject) {
    String global = registry.modes().get(Registry.GLOBAL).orElse(READWRITE);
    return global.equals(READONLY_OVERRIDE) ? global : registry.modes().get(subject).orElse(global);
  }

  /**
   * Returns the mode. One that another registry has stored and that is unknown here is read-only.
   */
  static String requireChangeable(Registry registry, String subject) {
    String mode = inEffect(registry, subject);
    if (!mode.equals(READWRITE) && !mode.equals(IMPORT)) {
      throw ErrorCode.NOT_PERMITTED.because(
          "The %s is in the mode %s. Set READWRITE with PUT /mode.",
          Configs.described(subject), mode);
    }
    return mode;
  }

  static Outcome get(RestCall call) {
    String subject = call.namesSubject() ? call.subject(AclOperation.DESCRIBE) : Registry.GLOBAL;
    if (call.namesSubject()
        && !call.flag("defaultToGlobal")
        && call.registry().modes().get(subject).isEmpty()) {
      var _ = call.latest(subject, true);
      throw ErrorCode.NO_SUBJECT_MODE.because(
          "Subject '%s' has no mode of its own. Ask with defaultToGlobal=true.", subject);
    }
    return response(call.isWritable() ? inEffect(call.registry(), subject) : READONLY);
  }

  static Outcome put(RestCall call) {
    String subject = changed(call);
    String given =
        RestCall.read(
            () -> call.body().string("mode").orElseThrow(() -> JsonObject.missing("mode")));
    String mode =
        ALL.stream()
            .filter(given::equalsIgnoreCase)
            .findFirst()
            .orElseThrow(
                () -> ErrorCode.INVALID_MODE.because("The mode '%s' is none of %s.", given, ALL));
    Stream<SchemaVersion> existing =
        call.namesSubject()
            ? call.index().newestOf(subject, false)
            : call.index().withPrefix("", false);
    if (mode.equals(IMPORT)
        && !call.flag("force")
        && !inEffect(call.registry(), subject).equals(IMPORT)
        && existing.findAny().isPresent()) {
      throw ErrorCode.NOT_PERMITTED.because(
          "The %s has schemas already. Add force=true to import more.", Configs.described(subject));
    }
    return response(mode)
        .after(
            List.of(SchemaRecord.mode(subject, Optional.of(mode))),
            Change.Deed.CONFIGURE,
            Configs.described(subject),
            ": mode " + mode)
        .takingOver(!call.namesSubject() && mode.equals(READWRITE) && call.flag("force"));
  }

  static Outcome delete(RestCall call) {
    String subject = changed(call);
    String before =
        call.registry()
            .modes()
            .get(subject)
            .orElseThrow(() ->
                ErrorCode.NO_SUCH_SUBJECT.because("Subject '%s' has no mode of its own.", subject));
    return response(before)
        .after(
            List.of(SchemaRecord.mode(subject, Optional.empty())),
            Change.Deed.CONFIGURE,
            Configs.described(subject),
            ": default mode");
  }

  private static String changed(RestCall call) {
    call.acls().requireClusterConfigs();
    return call.namesSubject() ? call.subject() : Registry.GLOBAL;
  }

  private static Outcome response(String mode) {
    return Outcome.of(Map.of("mode", mode));
  }
}
