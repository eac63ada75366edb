package io.barnabas.schemas.rest;

import io.barnabas.formats.schema.SchemaType;
import io.barnabas.metadata.ReleaseLevels;
import io.barnabas.reports.json.Json;
import io.barnabas.schemas.state.JsonObject;
import io.barnabas.schemas.state.Registry;
import io.barnabas.schemas.state.SchemaContent;
import io.barnabas.schemas.state.SchemaId;
import io.barnabas.schemas.state.SchemaIndex;
import io.barnabas.schemas.state.SchemaVersion;
import io.barnabas.schemas.state.Subject;
import io.barnabas.schemas.state.VersionKey;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;

/**
 * One routed REST request together with the registry state, ACLs and parser that its endpoint uses.
 * Subject names include their context prefix.
 */
public record RestCall(
    Target target, Registry registry, ServiceState service, SubjectAcls acls, SchemaParser parser) {
  static final int LATEST = -1;

  private static final int MAX_SUBJECT_CHARACTERS = 1_000;
  private static final int MAX_LIST_CHARACTERS = 8 << 20;

  SchemaIndex index() {
    return registry.index();
  }

  /**
   * Returns the qualified subject in the request's path, after checking that the client's ACLs
   * allow the operation on it.
   */
  String subject(AclOperation needed) {
    String subject = subject();
    acls.require(needed, subject);
    return subject;
  }

  private String subject() {
    Subject subject = scope();
    if (subject.isWholeContext()) {
      throw emptySubject();
    }
    return subject.qualified();
  }

  /**
   * Returns the subject in the path of a read request. Deserializers name no context, so if the
   * default context lacks the subject and exactly one other context has it, that context's subject
   * is returned.
   */
  String subjectInAnyContext() {
    String subject = subject();
    if (!Subject.of(subject).isInDefaultContext() || index().hasSubject(subject)) {
      return subject;
    }
    List<String> found =
        index()
            .contexts()
            .map(context -> new Subject(context, subject).qualified())
            .filter(index()::hasSubject)
            .limit(2)
            .toList();
    return found.size() == 1 ? found.getFirst() : subject;
  }

  /** The subject or the whole context that the path names. */
  Subject scope() {
    // A script's unset variable must not change the config of all subjects.
    if (target.variables().getOrDefault("subject", "none").isEmpty()) {
      throw emptySubject();
    }
    Subject scope = target.subject();
    requireValid(scope.qualified());
    return scope;
  }

  private static RestException emptySubject() {
    return ErrorCode.INVALID_SUBJECT.because("The subject must not be empty.");
  }

  static void requireValid(String subject) {
    if (subject.length() > MAX_SUBJECT_CHARACTERS
        || subject.chars().anyMatch(Character::isISOControl)) {
      throw ErrorCode.INVALID_SUBJECT.because(
          "A subject may have at most %s characters, and no control characters.",
          MAX_SUBJECT_CHARACTERS);
    }
    Subject parsed = Subject.of(subject);
    if (parsed.context().equals(Subject.GLOBAL_CONTEXT) && !parsed.isWholeContext()) {
      throw ErrorCode.INVALID_SUBJECT.because(
          "The context %s has only a config and a mode. Use another one for subjects.",
          Subject.GLOBAL_CONTEXT);
    }
  }

  /**
   * Refuses a change to a subject outside the default context until the feature level guarantees
   * that all nodes support contexts.
   */
  void requireContextSupportFor(String subject) {
    if (!Subject.of(subject).isInDefaultContext()) {
      requireContexts("A change in a context");
    }
  }

  void requireContexts(String change) {
    if (!service.hasContexts()) {
      throw ErrorCode.NOT_PERMITTED.because(
          "%s needs barnabas.version %s. Finalize the cluster's upgrade first.",
          change, ReleaseLevels.SCHEMA_CONTEXTS);
    }
  }

  /**
   * Returns whether the client may read the version: it may describe its subject, or the subject of
   * a schema that refers to it. Without references a client could not decode records. A deny ACL
   * overrides this.
   */
  boolean mayRead(VersionKey version) {
    return acls.mayDescribe(version.subject())
        || (!acls.denies(version.subject())
            && index().isReferencedFrom(version, acls::mayDescribe));
  }

  /** Refuses a result that inlines a schema's references if a deny ACL hides one of them. */
  private void requireNoneDenied(String context, SchemaContent content) {
    Set<VersionKey> seen = new HashSet<>();
    Deque<VersionKey> open = new ArrayDeque<>();
    content.references().forEach(each -> open.add(each.target(context)));
    while (!open.isEmpty()) {
      VersionKey key = open.remove();
      if (acls.denies(key.subject())) {
        acls.require(AclOperation.DESCRIBE, key.subject());
      }
      if (seen.add(key)) {
        index()
            .version(key)
            .ifPresent(version ->
                version
                    .content()
                    .references()
                    .forEach(each -> open.add(each.target(version.context()))));
      }
    }
  }

  /**
   * Returns the version number in the request's path, or {@link #LATEST} if the path says "latest"
   * or -1 or has no version.
   */
  int versionNumber() {
    String given = target.variables().getOrDefault("version", "latest");
    if (given.equalsIgnoreCase("latest") || given.equals("-1")) {
      return LATEST;
    }
    return Target.parseNonNegativeInt(given)
        .filter(number -> number > 0)
        .orElseThrow(() ->
            ErrorCode.INVALID_VERSION.because(
                "The version '%s' must be a number from 1 to 2147483647, -1 or latest.", given));
  }

  /** The version that the path names. */
  SchemaVersion version(String subject, boolean withDeleted) {
    int number = versionNumber();
    SchemaVersion latest = latest(subject, withDeleted);
    return number == LATEST
        ? latest
        : index()
            .version(new VersionKey(subject, number))
            .filter(each -> withDeleted || !each.isDeleted())
            .orElseThrow(() -> noSuchVersion(number));
  }

  /** Returns the subject's newest version, or throws a {@link RestException} if it has none. */
  SchemaVersion latest(String subject, boolean withDeleted) {
    return index()
        .versionsNewestFirst(subject, withDeleted)
        .findFirst()
        .orElseThrow(() -> ErrorCode.NO_SUCH_SUBJECT.because("Subject '%s' not found.", subject));
  }

  static RestException noSuchVersion(int number) {
    return ErrorCode.NO_SUCH_VERSION.because("Version %s not found.", number);
  }

  boolean isParameterTrue(String name) {
    return target.parameter(name).filter("true"::equalsIgnoreCase).isPresent();
  }

  /** The part of a list that offset and limit ask for. A negative limit means all. */
  <T> Stream<T> page(Stream<T> all) {
    int limit = intParameter("limit", -1);
    Stream<T> rest = all.skip(Math.max(0, intParameter("offset", 0)));
    return limit < 0 ? rest : rest.limit(limit);
  }

  /**
   * Returns the requested page of the elements as a JSON array. A page that is too long is refused,
   * because clients would not notice a truncated list.
   */
  <T> Outcome list(Stream<T> all, Function<T, Object> json) {
    StringJoiner text = new StringJoiner(",", "[", "]");
    page(all)
        .forEachOrdered(each -> {
          if (text.add(Json.of(json.apply(each))).length() > MAX_LIST_CHARACTERS) {
            throw ErrorCode.INVALID_REQUEST.because(
                "The list is longer than %s bytes. Ask for parts with offset and limit.",
                MAX_LIST_CHARACTERS);
          }
        });
    return Outcome.ofText(text.toString());
  }

  int intParameter(String name, int byDefault) {
    try {
      return target.parameter(name).map(Integer::parseInt).orElse(byDefault);
    } catch (NumberFormatException _) {
      throw ErrorCode.BAD_REQUEST.because("The parameter %s must be a number.", name);
    }
  }

  JsonObject body() {
    return read(() -> JsonObject.parse(target.request().http().body()));
  }

  /**
   * Calls a reader of the request body, and turns its {@link IllegalArgumentException} for a
   * missing or malformed field into an INVALID_REQUEST error.
   */
  static <T> T read(Supplier<T> field) {
    try {
      return field.get();
    } catch (IllegalArgumentException e) {
      throw ErrorCode.INVALID_REQUEST.because(
          "The body is invalid. %s", String.valueOf(e.getMessage()));
    }
  }

  /**
   * Returns a schema's JSON fields for a response. The GUID, and the schema type for Avro, are
   * included only for clients that accept unknown fields.
   */
  Map<String, Object> fields(SchemaId id, SchemaContent content, UUID guid) {
    Map<String, Object> fields = new LinkedHashMap<>();
    if (target.request().takesNewFields()) {
      fields.put("guid", guidForAllNodes(id, guid).toString());
      fields.put("schemaType", content.type());
    }
    fields.putAll(content.fields());
    fields.put("schema", text(id.context(), content));
    return fields;
  }

  /**
   * Returns the GUID to report for a schema ID. Until the upgrade is finalized this is the GUID
   * that earlier releases compute, because clients write it into records that must stay readable
   * after a rollback.
   */
  UUID guidForAllNodes(SchemaId id, UUID guid) {
    return service.hasContexts() ? guid : index().earlierGuid(id).orElse(guid);
  }

  Map<String, Object> fields(SchemaVersion version) {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("subject", version.subject());
    fields.put("version", version.version());
    fields.put("id", version.id());
    fields.putAll(fields(version.schemaId(), version.content(), version.guid()));
    if (version.isDeleted() && target.request().takesNewFields()) {
      fields.put("deleted", true);
    }
    return fields;
  }

  /** The schema's text in the format that the client asks for. */
  String text(String context, SchemaContent content) {
    String format = target.parameter("format").orElse("");
    if (content.type() == SchemaType.PROTOBUF && format.equals("serialized")) {
      return SchemaParser.rejectIfInvalid(parser.parseStored(context, content)::serialized);
    }
    if (content.type() == SchemaType.AVRO
        && format.equals("resolved")
        && !content.references().isEmpty()) {
      requireNoneDenied(context, content);
      return SchemaParser.rejectIfInvalid(parser.parseStored(context, content)::resolved);
    }
    return content.text();
  }
}
