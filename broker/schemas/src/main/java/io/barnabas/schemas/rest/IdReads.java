package io.barnabas.schemas.rest;

import io.barnabas.schemas.state.SchemaId;
import io.barnabas.schemas.state.SchemaIndex.Identified;
import io.barnabas.schemas.state.SchemaVersion;
import io.barnabas.schemas.state.Subject;
import io.barnabas.schemas.state.VersionKey;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The endpoints that read a schema by its ID or its GUID. */
final class IdReads {
  private record IdInContext(String context, int id) {}

  private IdReads() {}

  static Outcome byId(RestCall call) {
    Identified schema = findRequestedSchema(call);
    Optional<VersionKey> asked = schema.versionIn(inContextOf(schema, askedSubject(call)));
    Map<String, Object> fields = fields(call, schema, asked);
    if (call.isParameterTrue("fetchMaxId")) {
      fields.put("maxId", call.registry().highestId());
    }
    return Outcome.of(fields).withFixedResult(isFixed(call, schema));
  }

  static Outcome textById(RestCall call) {
    Identified schema = findRequestedSchema(call);
    return Outcome.ofText(call.text(schema.id().context(), schema.content()))
        .withFixedResult(isFixed(call, schema));
  }

  /**
   * Returns whether the lookup's result is final, which means that no later record can make the
   * same request resolve to another context's schema.
   */
  private static boolean isFixed(RestCall call, Identified schema) {
    Subject asked = askedSubject(call);
    return !searchesContexts(asked) || schema.versionIn(asked.qualified()).isPresent();
  }

  private static String inContextOf(Identified schema, Subject subject) {
    return new Subject(schema.id().context(), subject.name()).qualified();
  }

  /**
   * Returns the JSON fields of the response to a lookup by ID or GUID. Outside the default context
   * they include a subject and version, which a client needs to resolve the schema's references.
   */
  private static Map<String, Object> fields(
      RestCall call, Identified schema, Optional<VersionKey> asked) {
    Map<String, Object> fields = new LinkedHashMap<>();
    Stream<VersionKey> others =
        schema.id().context().equals(Subject.DEFAULT_CONTEXT)
            ? Stream.of()
            : schema.usedBy().stream();
    Stream.concat(asked.stream(), others)
        .filter(each -> call.target().request().takesNewFields())
        .filter(each -> call.acls().mayDescribe(each.subject()))
        .findFirst()
        .ifPresent(version -> {
          fields.put("subject", version.subject());
          fields.put("version", version.version());
        });
    fields.putAll(call.fields(schema.id(), schema.content(), schema.guid()));
    return fields;
  }

  /**
   * Returns the subject in which a schema ID is looked up: the one in the {@code subject}
   * parameter, or else the whole context. An alias is followed unless only the alias itself has the
   * ID, because older records still use the IDs from before it became an alias.
   */
  private static Subject askedSubject(RestCall call) {
    Subject named = call.target().subjectParameter("subject");
    Subject target = Subject.of(call.registry().followingAlias(named.qualified()));
    return hasId(call, named) && !hasId(call, target) ? named : target;
  }

  private static boolean hasId(RestCall call, Subject subject) {
    return call.index()
        .byId(new SchemaId(requestedId(call), subject.context()))
        .filter(schema -> schema.isUsedBySubjectNamed(subject.name()))
        .isPresent();
  }

  private static int requestedId(RestCall call) {
    return Target.parseNonNegativeInt(call.target().variables().getOrDefault("id", ""))
        .orElseThrow(Routes::noSuchPath);
  }

  private static boolean searchesContexts(Subject asked) {
    return asked.isInDefaultContext() && !asked.isWholeContext();
  }

  private static Identified findRequestedSchema(RestCall call) {
    int number = requestedId(call);
    Subject asked = askedSubject(call);
    List<Identified> ofName =
        searchesContexts(asked)
            ? call.index()
                .byNumber(number)
                .filter(each -> each.isUsedBySubjectNamed(asked.name()))
                .toList()
            : List.of();
    Identified schema =
        ofName.stream()
            .findFirst()
            .or(() -> call.index().byId(new SchemaId(number, asked.context())))
            .orElseThrow(() -> ErrorCode.NO_SUCH_SCHEMA.because("Schema %s not found", number));
    var _ = call.acls().requireFirstReadable(List.of(schema));
    if (!schema.id().context().equals(Subject.DEFAULT_CONTEXT)
        && ofName.stream().anyMatch(each -> !each.guid().equals(schema.guid()))) {
      throw ErrorCode.INVALID_SUBJECT.because(
          "The ID %s stands for different schemas of '%s' in the contexts %s. Name the context.",
          number,
          asked.name(),
          ofName.stream().map(each -> each.id().context()).collect(Collectors.joining(", ")));
    }
    return schema;
  }

  static Outcome subjectsOfId(RestCall call) {
    return call.list(versionsWithId(call).map(VersionKey::subject).distinct(), each -> each);
  }

  static Outcome versionsOfId(RestCall call) {
    return call.list(versionsWithId(call), each -> each);
  }

  private static Stream<VersionKey> versionsWithId(RestCall call) {
    return call.index()
        .all(findRequestedSchema(call).usedBy(), call.isParameterTrue("deleted"))
        .map(SchemaVersion::key)
        .filter(each -> call.acls().mayDescribe(each.subject()));
  }

  static Outcome byGuid(RestCall call) {
    Identified schema = call.acls().requireFirstReadable(withGuid(call));
    return Outcome.of(fields(call, schema, Optional.empty())).withFixedResult(true);
  }

  static Outcome idsOfGuid(RestCall call) {
    List<Identified> found = withGuid(call);
    var _ = call.acls().requireFirstReadable(found);
    return call.list(
        found.stream().filter(call.acls()::mayDescribe),
        each -> new IdInContext(each.id().context(), each.id().number()));
  }

  /**
   * Returns the schemas with the GUID in the request's path, those of the default context first.
   * Throws a {@link RestException} if there are none.
   */
  private static List<Identified> withGuid(RestCall call) {
    String given = call.target().variables().getOrDefault("guid", "");
    List<Identified> found =
        guid(given).map(call.index()::byGuid).orElse(List.of()).stream()
            .sorted(Comparator.comparing(each -> each.id().context()))
            .toList();
    if (found.isEmpty()) {
      throw ErrorCode.NO_SUCH_SCHEMA.because("Schema %s not found", given);
    }
    return found;
  }

  private static Optional<UUID> guid(String text) {
    try {
      return Optional.of(UUID.fromString(text));
    } catch (IllegalArgumentException _) {
      return Optional.empty();
    }
  }
}
