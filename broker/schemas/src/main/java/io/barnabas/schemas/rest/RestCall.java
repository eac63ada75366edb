package io.barnabas.schemas.rest;

import io.barnabas.formats.schema.SchemaType;
import io.barnabas.schemas.state.JsonObject;
import io.barnabas.schemas.state.Registry;
import io.barnabas.schemas.state.SchemaContent;
import io.barnabas.schemas.state.SchemaIndex;
import io.barnabas.schemas.state.SchemaVersion;
import io.barnabas.schemas.state.VersionKey;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;

/**
 * A routed request, with the state that it is decided on.
 *
 * @param isWritable false while the topic is mirrored, or another registry's
 */
public record RestCall(
    Target target, Registry registry, boolean isWritable, SubjectAcls acls, SchemaParser parser) {
  static final int LATEST = -1;

  private static final int MAX_SUBJECT_CHARACTERS = 1_000;
  private static final String DEFAULT_CONTEXT = ":.:";

  SchemaIndex index() {
    return registry.index();
  }

  /** The path's subject, on which the client must have this permission. */
  String subject(AclOperation needed) {
    String subject = subject();
    acls.require(needed, subject);
    return subject;
  }

  String subject() {
    String subject = checked(target.variables().getOrDefault("subject", ""));
    if (subject.isEmpty()) {
      throw ErrorCode.INVALID_SUBJECT.because("The subject must not be empty.");
    }
    return subject;
  }

  boolean namesSubject() {
    return target.variables().containsKey("subject");
  }

  /** A subject, or a prefix of one, without the name of the default context. */
  static String checked(String given) {
    String subject =
        given.startsWith(DEFAULT_CONTEXT) ? given.substring(DEFAULT_CONTEXT.length()) : given;
    if (subject.startsWith(Registry.CONTEXT_PREFIX)) {
      throw ErrorCode.INVALID_SUBJECT.because(
          "This registry has no contexts. Leave the prefix out of '%s'.", given);
    }
    if (subject.length() > MAX_SUBJECT_CHARACTERS
        || subject.chars().anyMatch(Character::isISOControl)) {
      throw ErrorCode.INVALID_SUBJECT.because(
          "A subject may have at most %s characters, and no control characters.",
          MAX_SUBJECT_CHARACTERS);
    }
    return subject;
  }

  /** The path's version, or {@link #LATEST}, which also stands for none. */
  int versionNumber() {
    String given = target.variables().getOrDefault("version", "latest");
    if (given.equalsIgnoreCase("latest") || given.equals("-1")) {
      return LATEST;
    }
    return Target.natural(given)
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

  /** Throws if the subject has no version. */
  SchemaVersion latest(String subject, boolean withDeleted) {
    return index()
        .newestOf(subject, withDeleted)
        .findFirst()
        .orElseThrow(() -> ErrorCode.NO_SUCH_SUBJECT.because("Subject '%s' not found.", subject));
  }

  static RestException noSuchVersion(int number) {
    return ErrorCode.NO_SUCH_VERSION.because("Version %s not found.", number);
  }

  boolean flag(String name) {
    return target.parameter(name).filter("true"::equalsIgnoreCase).isPresent();
  }

  /** The part of a list that offset and limit ask for. A negative limit means all. */
  <T> Stream<T> page(Stream<T> all) {
    int limit = number("limit", -1);
    Stream<T> rest = all.skip(Math.max(0, number("offset", 0)));
    return limit < 0 ? rest : rest.limit(limit);
  }

  private int number(String name, int byDefault) {
    try {
      return target.parameter(name).map(Integer::parseInt).orElse(byDefault);
    } catch (NumberFormatException _) {
      throw ErrorCode.BAD_REQUEST.because("The parameter %s must be a number.", name);
    }
  }

  JsonObject body() {
    return read(() -> JsonObject.parse(target.request().http().body()));
  }

  /** Refuses the request if a field of its body is missing or malformed. */
  static <T> T read(Supplier<T> field) {
    try {
      return field.get();
    } catch (IllegalArgumentException e) {
      throw ErrorCode.INVALID_REQUEST.because(
          "The body is invalid. %s", String.valueOf(e.getMessage()));
    }
  }

  /** A schema's fields in a response. Only newer clients take a GUID, and Avro's type. */
  Map<String, Object> fields(SchemaContent content, UUID guid) {
    Map<String, Object> fields = new LinkedHashMap<>();
    if (target.request().takesNewFields()) {
      fields.put("guid", guid.toString());
      fields.put("schemaType", content.type());
    }
    fields.putAll(content.fields());
    fields.put("schema", text(content));
    return fields;
  }

  Map<String, Object> fields(SchemaVersion version) {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("subject", version.subject());
    fields.put("version", version.version());
    fields.put("id", version.id());
    fields.putAll(fields(version.content(), version.guid()));
    if (version.isDeleted() && target.request().takesNewFields()) {
      fields.put("deleted", true);
    }
    return fields;
  }

  /** The schema's text in the format that the client asks for. */
  String text(SchemaContent content) {
    return content.type() == SchemaType.PROTOBUF && target.isSerialized()
        ? SchemaParser.valid(parser.stored(content)::serialized)
        : content.text();
  }
}
