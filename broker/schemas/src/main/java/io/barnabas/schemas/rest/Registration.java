package io.barnabas.schemas.rest;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.barnabas.api.audit.Change;
import io.barnabas.formats.schema.Incompatibility;
import io.barnabas.formats.schema.Schema;
import io.barnabas.schemas.state.JsonObject;
import io.barnabas.schemas.state.Reference;
import io.barnabas.schemas.state.SchemaContent;
import io.barnabas.schemas.state.SchemaIndex.Identified;
import io.barnabas.schemas.state.SchemaRecord;
import io.barnabas.schemas.state.SchemaVersion;
import io.barnabas.schemas.state.VersionKey;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;

/**
 * The endpoints that take a schema: they register it, look it up, or try it out. A subject has a
 * schema already if a version has the same normalized form, so no client's spelling makes a new
 * one.
 */
final class Registration {
  private static final int MAX_MESSAGES = 20;
  private static final int MAX_IMPORTED_ID = 2_000_000_000;

  private final RestCall call;
  private final String subject;
  private final JsonObject body;
  private final SchemaContent given;

  private Registration(RestCall call, AclOperation needed) {
    this.call = call;
    subject = call.subject(needed);
    body = call.body();
    SchemaContent sent = RestCall.read(() -> SchemaContent.read(body));
    given = sent.with(sent.text(), sent.references().stream().map(this::resolved).toList());
  }

  private Reference resolved(Reference sent) {
    String target = RestCall.checked(sent.subject());
    call.acls().require(AclOperation.DESCRIBE, target);
    int version =
        sent.version() != RestCall.LATEST
            ? sent.version()
            : call.index()
                .newestOf(target, false)
                .findFirst()
                .orElseThrow(() -> SchemaParser.missing(sent))
                .version();
    return new Reference(sent.name(), target, version);
  }

  static Outcome lookUp(RestCall call) {
    Registration request = new Registration(call, AclOperation.DESCRIBE);
    boolean withDeleted = call.flag("deleted");
    var _ = call.latest(request.subject, withDeleted);
    SchemaVersion found =
        request
            .existing(_ -> true, false)
            .or(() ->
                withDeleted ? request.existing(SchemaVersion::isDeleted, true) : Optional.empty())
            .orElseThrow(() -> ErrorCode.NO_SUCH_SCHEMA.because("Schema not found"));
    return Outcome.of(call.fields(found));
  }

  static Outcome tryOut(RestCall call) {
    Registration request = new Registration(call, AclOperation.DESCRIBE);
    int number = call.versionNumber();
    Stream<SchemaVersion> earlier =
        number == RestCall.LATEST
            ? call.index().newestOf(request.subject, false)
            : Stream.of(
                call.index()
                    .version(new VersionKey(request.subject, number))
                    .filter(each -> !each.isDeleted())
                    .orElseThrow(() -> RestCall.noSuchVersion(number)));
    List<String> problems = request.problems(call.parser().strictly(request.given), earlier);
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("is_compatible", problems.isEmpty());
    if (call.flag("verbose")) {
      fields.put("messages", problems);
    }
    return Outcome.of(fields);
  }

  static Outcome register(RestCall call) {
    return new Registration(call, AclOperation.WRITE).register();
  }

  private Outcome register() {
    // Clients send 0 or -1 for none.
    Optional<Integer> id = RestCall.read(() -> body.integer("id")).filter(each -> each > 0);
    Optional<Integer> version =
        RestCall.read(() -> body.integer("version")).filter(each -> each > 0);
    Optional<SchemaVersion> existing =
        existing(
            each ->
                each.id() == id.orElse(each.id())
                    && each.version() == version.orElse(each.version()),
            false);
    if (existing.isPresent()) {
      return response(existing.get());
    }
    boolean imports = Modes.requireChangeable(call.registry(), subject).equals(Modes.IMPORT);
    if (imports != id.isPresent()) {
      throw imports
          ? ErrorCode.NOT_PERMITTED.because(
              "The subject '%s' is in the mode IMPORT. Give an id, or set READWRITE with PUT"
                  + " /mode.",
              subject)
          : ErrorCode.NOT_PERMITTED.because(
              "Only the mode IMPORT takes an id. Leave it out, or set that mode with PUT /mode.");
    }
    SchemaVersion added =
        imports ? imported(id.orElseThrow(), version.orElseGet(this::nextVersion)) : added(version);
    return response(added)
        .after(
            List.of(SchemaRecord.of(added)),
            Change.Deed.CREATE,
            described(added),
            " with the ID " + added.id());
  }

  /** The newest version that has the given schema. Absent metadata and rules match any. */
  private Optional<SchemaVersion> existing(Predicate<SchemaVersion> wanted, boolean withDeleted) {
    List<SchemaVersion> candidates =
        call.index()
            .newestOf(subject, withDeleted)
            .filter(wanted)
            .filter(each -> each.content().type() == given.type())
            .toList();
    Optional<SchemaVersion> sameText =
        candidates.stream()
            .filter(each -> given.inheriting(each.content()).equals(each.content()))
            .findFirst();
    if (sameText.isPresent() || candidates.isEmpty()) {
      return sameText;
    }
    SchemaContent normalized = call.parser().normalForm(given);
    return candidates.stream()
        .filter(each -> call.parser().hasNormalForm(each, normalized.inheriting(each.content())))
        .findFirst();
  }

  private SchemaVersion added(Optional<Integer> askedVersion) {
    int version = nextVersion();
    if (askedVersion.orElse(version) != version) {
      throw ErrorCode.INVALID_SCHEMA.because(
          "The next version of the subject '%s' is %s. Leave the field version out.",
          subject, version);
    }
    for (Reference each : given.references()) {
      if (call.index().version(each.target()).filter(target -> !target.isDeleted()).isEmpty()) {
        throw SchemaParser.missing(each);
      }
    }
    Schema parsed = call.parser().strictly(given);
    List<String> problems = problems(parsed, call.index().newestOf(subject, false));
    if (!problems.isEmpty()) {
      throw ErrorCode.INCOMPATIBLE.because(
          "The schema is incompatible with the subject '%s', whose compatibility level is %s. %s",
          subject, Configs.level(call.registry(), subject), String.join(" ", problems));
    }
    SchemaContent own = toStore(parsed);
    SchemaContent content =
        call.index()
            .newestOf(subject, false)
            .findFirst()
            .map(latest -> own.inheriting(latest.content()))
            .orElse(own);
    int id =
        call.index()
            .byContent(content)
            .map(Identified::id)
            .orElseGet(() -> next(call.registry().highestId(), "ID"));
    return versionOf(version, id, content);
  }

  /** An import keeps its source's history, so no compatibility is checked. */
  private SchemaVersion imported(int id, int version) {
    // All subjects share the IDs.
    call.acls().requireClusterConfigs();
    if (id > MAX_IMPORTED_ID) {
      throw ErrorCode.NOT_PERMITTED.because(
          "Import IDs up to %s, so that some are left for new schemas.", MAX_IMPORTED_ID);
    }
    Schema parsed = call.parser().stored(given);
    SchemaContent content = toStore(parsed);
    Optional<SchemaContent> known = call.index().byId(id).map(Identified::content);
    if (known.isPresent()
        && !call.parser().normalForm(known.get()).equals(SchemaParser.normalized(given, parsed))) {
      throw ErrorCode.NOT_PERMITTED.because(
          "The ID %s belongs to another schema, and an ID never changes.", id);
    }
    if (call.index()
        .version(new VersionKey(subject, version))
        .filter(each -> each.id() != id)
        .isPresent()) {
      throw ErrorCode.NOT_PERMITTED.because(
          "Version %s of the subject '%s' has another ID. Delete it permanently first.",
          version, subject);
    }
    return versionOf(version, id, known.orElse(content));
  }

  private SchemaContent toStore(Schema parsed) {
    return call.flag("normalize") || Configs.normalizes(call.registry(), subject)
        ? SchemaParser.normalized(given, parsed)
        : given.with(SchemaParser.valid(parsed::canonical), given.references());
  }

  private SchemaVersion versionOf(int version, int id, SchemaContent content) {
    UUID guid = call.index().byId(id).map(Identified::guid).orElseGet(() -> newGuid(id, content));
    return new SchemaVersion(
        new VersionKey(subject, version), id, guid, content, false, Optional.empty());
  }

  /** The same text may be a schema of two types, and MD5 has collisions. */
  private UUID newGuid(int id, SchemaContent content) {
    UUID hash = content.hash();
    return call.index().byGuid(hash).allMatch(each -> each.content().equals(content))
        ? hash
        : UUID.nameUUIDFromBytes((hash + " " + id).getBytes(UTF_8));
  }

  private int nextVersion() {
    return next(
        call.index().newestOf(subject, true).findFirst().map(SchemaVersion::version).orElse(0),
        "version");
  }

  private static int next(int highest, String what) {
    if (highest == Integer.MAX_VALUE) {
      throw ErrorCode.NOT_PERMITTED.because(
          "An import has used the highest %s, so only imports can add more.", what);
    }
    return highest + 1;
  }

  /** The problems with the newest of these versions that has any, as far as the level looks. */
  private List<String> problems(Schema parsed, Stream<SchemaVersion> newestFirst) {
    Level level = Configs.level(call.registry(), subject);
    for (SchemaVersion earlier : newestFirst.limit(level.versions()).toList()) {
      call.parser().charge(given.text().length());
      List<Incompatibility> problems =
          call.parser().comparing(() -> level.problems(parsed, parseEarlier(earlier)));
      if (!problems.isEmpty()) {
        return problems.stream()
            .map(each -> "Against version %s: %s".formatted(earlier.version(), each.message()))
            .distinct()
            .limit(MAX_MESSAGES)
            .toList();
      }
    }
    return List.of();
  }

  private Schema parseEarlier(SchemaVersion earlier) {
    try {
      return call.parser().stored(earlier.content());
    } catch (RestException e) {
      if (e.code() != ErrorCode.INVALID_SCHEMA) {
        throw e;
      }
      throw ErrorCode.INVALID_SCHEMA.because(
          "The stored %s cannot be compared. Delete it, or set the compatibility level NONE. %s",
          described(earlier), String.valueOf(e.getMessage()));
    }
  }

  private Outcome response(SchemaVersion version) {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("id", version.id());
    if (call.target().request().takesNewFields()) {
      fields.put("version", version.version());
      fields.put("guid", version.guid().toString());
    }
    return Outcome.of(fields);
  }

  static String described(SchemaVersion version) {
    return "version %s of the subject %s".formatted(version.version(), version.subject());
  }
}
