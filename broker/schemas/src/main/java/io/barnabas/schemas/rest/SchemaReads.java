package io.barnabas.schemas.rest;

import io.barnabas.reports.json.Json;
import io.barnabas.schemas.state.SchemaIndex.Identified;
import io.barnabas.schemas.state.SchemaVersion;
import io.barnabas.schemas.state.VersionKey;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;

/**
 * The endpoints that read subjects, versions and schemas. Lists hide what the client may not see.
 */
final class SchemaReads {
  private static final int MAX_LIST_CHARACTERS = 8 << 20;

  private SchemaReads() {}

  static Outcome byId(RestCall call) {
    Identified schema = identified(call, "id");
    Map<String, Object> fields = call.fields(schema.content(), schema.guid());
    if (call.flag("fetchMaxId")) {
      fields.put("maxId", call.registry().highestId());
    }
    return Outcome.of(fields);
  }

  static Outcome textById(RestCall call) {
    return Outcome.ofText(call.text(identified(call, "id").content()));
  }

  static Outcome byGuid(RestCall call) {
    String given = call.target().variables().getOrDefault("guid", "");
    List<Identified> found = guid(given).stream().flatMap(call.index()::byGuid).toList();
    if (found.isEmpty()) {
      throw ErrorCode.NO_SUCH_SCHEMA.because("Schema %s not found", given);
    }
    Identified schema = call.acls().requireAny(found);
    return Outcome.of(call.fields(schema.content(), schema.guid()));
  }

  private static Optional<UUID> guid(String text) {
    try {
      return Optional.of(UUID.fromString(text));
    } catch (IllegalArgumentException _) {
      return Optional.empty();
    }
  }

  private static Identified identified(RestCall call, String variable) {
    int id =
        Target.natural(call.target().variables().getOrDefault(variable, ""))
            .orElseThrow(Routes::noSuchPath);
    Identified schema =
        call.index()
            .byId(id)
            .orElseThrow(() -> ErrorCode.NO_SUCH_SCHEMA.because("Schema %s not found", id));
    return call.acls().requireAny(List.of(schema));
  }

  static Outcome subjectsOfId(RestCall call) {
    return list(call, usersOfId(call).map(VersionKey::subject).distinct(), each -> each);
  }

  static Outcome versionsOfId(RestCall call) {
    return list(call, usersOfId(call), each -> each);
  }

  private static Stream<VersionKey> usersOfId(RestCall call) {
    return call.index()
        .all(identified(call, "usedId").usedBy(), call.flag("deleted"))
        .map(SchemaVersion::key)
        .filter(each -> call.acls().shows(each.subject()));
  }

  static Outcome subjects(RestCall call) {
    boolean onlyDeleted = call.flag("deletedOnly");
    Stream<String> subjects =
        listed(call, onlyDeleted || call.flag("deleted"))
            .map(SchemaVersion::subject)
            .distinct()
            .filter(each -> !onlyDeleted || call.index().newestOf(each, false).findAny().isEmpty())
            .filter(call.acls()::shows);
    return list(call, subjects, each -> each);
  }

  static Outcome schemas(RestCall call) {
    boolean withDeleted = call.flag("deleted");
    boolean onlyLatest = call.flag("latestOnly");
    Stream<SchemaVersion> versions =
        listed(call, withDeleted)
            .filter(each ->
                !onlyLatest || call.latest(each.subject(), withDeleted).key().equals(each.key()))
            .filter(each -> call.acls().shows(each.subject()));
    return list(call, versions, call::fields);
  }

  /** Confluent's clients ask for the subjects of all contexts by default. */
  private static Stream<SchemaVersion> listed(RestCall call, boolean withDeleted) {
    String prefix = call.target().parameter("subjectPrefix").orElse("").replaceFirst("^:\\*:", "");
    return call.index().withPrefix(RestCall.checked(prefix), withDeleted);
  }

  static Outcome versions(RestCall call) {
    String subject = call.subject(AclOperation.DESCRIBE);
    boolean onlyDeleted = call.flag("deletedOnly");
    boolean withDeleted = onlyDeleted || call.flag("deleted");
    var _ = call.latest(subject, withDeleted);
    Stream<Integer> numbers =
        call.index()
            .newestOf(subject, withDeleted)
            .filter(each -> !onlyDeleted || each.isDeleted())
            .map(SchemaVersion::version)
            .sorted();
    return list(call, numbers, each -> each);
  }

  static Outcome version(RestCall call) {
    return Outcome.of(call.fields(named(call)));
  }

  static Outcome textOfVersion(RestCall call) {
    return Outcome.ofText(call.text(named(call).content()));
  }

  static Outcome referrers(RestCall call) {
    VersionKey target = call.version(call.subject(AclOperation.DESCRIBE), true).key();
    Stream<Integer> ids =
        call.index()
            .referringTo(target, false)
            .filter(each -> call.acls().shows(each.subject()))
            .map(SchemaVersion::id)
            .distinct()
            .sorted();
    return list(call, ids, each -> each);
  }

  /** A client that may read a schema may read its references too, or it could decode nothing. */
  private static SchemaVersion named(RestCall call) {
    String subject = call.subject();
    if (!call.acls().shows(subject)
        && !call.index()
            .isPartOf(new VersionKey(subject, call.versionNumber()), call.acls()::shows)) {
      call.acls().require(AclOperation.DESCRIBE, subject);
    }
    return call.version(subject, call.flag("deleted"));
  }

  /** A list is refused rather than cut, because no client would notice that. */
  private static <T> Outcome list(RestCall call, Stream<T> all, Function<T, Object> json) {
    StringJoiner text = new StringJoiner(",", "[", "]");
    call.page(all)
        .forEachOrdered(each -> {
          if (text.add(Json.of(json.apply(each))).length() > MAX_LIST_CHARACTERS) {
            throw ErrorCode.INVALID_REQUEST.because(
                "The list is longer than %s bytes. Ask for parts with offset and limit.",
                MAX_LIST_CHARACTERS);
          }
        });
    return Outcome.ofText(text.toString());
  }
}
