package io.barnabas.schemas.rest;

import io.barnabas.api.audit.Change;
import io.barnabas.schemas.state.JsonObject;
import io.barnabas.schemas.state.Mode;
import io.barnabas.schemas.state.SchemaRecord;
import io.barnabas.schemas.state.Subject;
import io.barnabas.schemas.state.TextMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.acl.AclOperation;

/**
 * The REST endpoints for the modes of subjects and contexts. Changing a mode needs ALTER_CONFIGS on
 * the cluster, because the IMPORT mode lets clients choose schema IDs.
 */
final class Modes {
  private Modes() {}

  /**
   * Returns the subject's effective mode if it is READWRITE or IMPORT, and otherwise throws a
   * {@link RestException}. An unknown mode that another registry has stored counts as read-only.
   */
  static Mode requireChangeable(RestCall call, String subject) {
    call.requireContextSupportFor(subject);
    String name = call.registry().modeInEffect(subject);
    return Mode.named(name)
        .filter(mode -> mode == Mode.READWRITE || mode == Mode.IMPORT)
        .orElseThrow(() ->
            ErrorCode.NOT_PERMITTED.because(
                "The %s is in the mode %s. Set READWRITE with PUT /mode.",
                Configs.describeScope(subject), name));
  }

  /**
   * Refuses to create a context while the default context is not READWRITE, unless the new context
   * or subject has a mode of its own. Otherwise a client could evade PUT /mode by naming a new
   * context.
   */
  static void requireMayCreateContext(RestCall call, String subject) {
    Subject context = new Subject(Subject.of(subject).context(), "");
    TextMap modes = call.registry().modes();
    String ofDefault = modes.get("").orElse(Mode.READWRITE.name());
    if (!ofDefault.equalsIgnoreCase(Mode.READWRITE.name())
        && modes.get(subject).or(() -> modes.get(context.qualified())).isEmpty()
        && call.index().withPrefix(context, true).findAny().isEmpty()) {
      throw ErrorCode.NOT_PERMITTED.because(
          "The schema registry is in the mode %s. To create a context, first give it a mode with"
              + " PUT /mode/%s.",
          ofDefault, context.qualified());
    }
  }

  static Outcome get(RestCall call) {
    Subject scope = call.scope();
    String subject = scope.qualified();
    if (!scope.isWholeContext()) {
      call.acls().require(AclOperation.DESCRIBE, subject);
    }
    if (!Configs.alwaysHasSettings(scope)
        && !call.isParameterTrue("defaultToGlobal")
        && call.registry().modes().get(subject).isEmpty()) {
      throw ErrorCode.NO_SUBJECT_MODE.because(
          "Subject '%s' has no mode of its own. Ask with defaultToGlobal=true.", subject);
    }
    return response(
        call.service().isWritable() ? call.registry().modeInEffect(subject) : Mode.READONLY.name());
  }

  static Outcome put(RestCall call) {
    Subject scope = requireChangeableScope(call);
    String subject = scope.qualified();
    String given =
        RestCall.read(
            () -> call.body().string("mode").orElseThrow(() -> JsonObject.missing("mode")));
    Mode mode =
        Mode.named(given)
            .orElseThrow(() ->
                ErrorCode.INVALID_MODE.because(
                    "The mode '%s' is none of %s.", given, List.of(Mode.values())));
    if (mode == Mode.IMPORT
        && !call.isParameterTrue("force")
        && !call.registry().modeInEffect(subject).equals(Mode.IMPORT.name())
        && call.index().versionsInScope(scope, false).findAny().isPresent()) {
      throw ErrorCode.NOT_PERMITTED.because(
          "The %s has schemas already. Add force=true to import more.",
          Configs.describeScope(subject));
    }
    boolean takesOver =
        Configs.alwaysHasSettings(scope) && mode == Mode.READWRITE && call.isParameterTrue("force");
    Map<String, Object> fields = new LinkedHashMap<>(Map.of("mode", mode));
    if (takesOver && call.registry().unsupported().count() > 0) {
      fields.put("unsupported", Unsupported.report(call));
    }
    return Outcome.of(fields)
        .withRecords(
            List.of(SchemaRecord.mode(subject, Optional.of(mode.name()))),
            Change.Deed.CONFIGURE,
            Configs.describeScope(subject),
            ": mode " + mode)
        .takingOver(takesOver);
  }

  /**
   * Handles DELETE /mode, which removes the mode of a subject or context. With {@code
   * recursive=true}, the modes of the context's subjects are removed too.
   */
  static Outcome delete(RestCall call) {
    Subject scope = requireChangeableScope(call);
    String subject = scope.qualified();
    boolean isRecursive = call.isParameterTrue("recursive") && scope.isWholeContext();
    Optional<String> own = call.registry().modes().get(subject);
    if (own.isEmpty() && !isRecursive && !Configs.alwaysHasSettings(scope)) {
      throw ErrorCode.NO_SUCH_SUBJECT.because("Subject '%s' has no mode of its own.", subject);
    }
    List<SchemaRecord> records =
        call.registry().modes().texts().keySet().stream()
            .filter(each ->
                isRecursive
                    ? Subject.of(each).context().equals(scope.context())
                    : each.equals(subject))
            .map(each -> SchemaRecord.mode(each, Optional.empty()))
            .toList();
    Outcome before = response(own.orElseGet(() -> call.registry().modeInEffect(subject)));
    return records.isEmpty()
        ? before
        : before.withRecords(
            records,
            Change.Deed.CONFIGURE,
            Configs.describeScope(subject),
            isRecursive ? ": default mode, also for its subjects" : ": default mode");
  }

  private static Subject requireChangeableScope(RestCall call) {
    call.acls().requireClusterConfigs();
    Subject scope = call.scope();
    call.requireContextSupportFor(scope.qualified());
    return scope;
  }

  private static Outcome response(String mode) {
    return Outcome.of(Map.of("mode", mode));
  }
}
