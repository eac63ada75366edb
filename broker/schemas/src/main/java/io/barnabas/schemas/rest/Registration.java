package io.barnabas.schemas.rest;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.barnabas.api.audit.Change;
import io.barnabas.formats.schema.Schema;
import io.barnabas.reports.json.Json;
import io.barnabas.schemas.state.DataContract;
import io.barnabas.schemas.state.JsonObject;
import io.barnabas.schemas.state.Mode;
import io.barnabas.schemas.state.RuleSet;
import io.barnabas.schemas.state.SchemaContent;
import io.barnabas.schemas.state.SchemaId;
import io.barnabas.schemas.state.SchemaIndex.Identified;
import io.barnabas.schemas.state.SchemaRecord;
import io.barnabas.schemas.state.SchemaVersion;
import io.barnabas.schemas.state.Subject;
import io.barnabas.schemas.state.VersionKey;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Predicate;
import org.apache.kafka.common.acl.AclOperation;

/** Registers or imports a schema. */
final class Registration {
  private static final int MAX_IMPORTED_ID = 2_000_000_000;

  /**
   * The request fields that ask the registry to edit the tags in a schema's text. They are refused,
   * not ignored, because tags determine what rules do.
   */
  private static final List<String> TAG_EDITS =
      List.of("schemaTagsToAdd", "schemaTagsToRemove", "propagateSchemaTags");

  private final RestCall call;
  private final String subject;
  private final JsonObject body;
  private final Submission submission;
  private final SchemaContent given;
  private final String context;

  private Registration(RestCall call) {
    this.call = call;
    subject = call.subject(AclOperation.WRITE);
    body = call.body();
    submission = Submission.of(call, subject, body.has("schema") ? body : withLatestSchema());
    given = submission.content();
    context = submission.context();
  }

  /**
   * Returns the request body completed with the schema of the subject's latest version. A request
   * without a schema changes only the metadata or the rules.
   */
  private JsonObject withLatestSchema() {
    SchemaContent latest =
        call.index()
            .versionsNewestFirst(subject, false)
            .findFirst()
            .orElseThrow(() ->
                ErrorCode.INVALID_SCHEMA.because(
                    "The field schema is missing, and the subject '%s' has no version to take it"
                        + " from.",
                    subject))
            .content();
    return body.without(List.of("schemaType", "references"))
        .withAll(JsonObject.parse(Json.of(latest.withoutContract().fields())));
  }

  static Outcome register(RestCall call) {
    return new Registration(call).register();
  }

  private Outcome register() {
    refuseTagEdits();
    // Clients send 0 or -1 to mean that no ID or version is given.
    Optional<Integer> id = RestCall.read(() -> body.integer("id")).filter(each -> each > 0);
    Optional<Integer> version =
        RestCall.read(() -> body.integer("version")).filter(each -> each > 0);
    Optional<SchemaVersion> existing = findExistingVersion(id, version);
    if (existing.isPresent()) {
      return response(existing.get());
    }
    boolean imports = Modes.requireChangeable(call, subject) == Mode.IMPORT;
    if (imports != id.isPresent()) {
      throw imports
          ? ErrorCode.NOT_PERMITTED.because(
              "The subject '%s' is in the mode IMPORT. Give an id, or set READWRITE with PUT"
                  + " /mode.",
              subject)
          : ErrorCode.NOT_PERMITTED.because(
              "Only the mode IMPORT takes an id. Leave it out, or set that mode with PUT /mode.");
    }
    given.references().forEach(each -> requireMayReferTo(each.target(context)));
    SchemaVersion added =
        imports
            ? buildImportedVersion(id.orElseThrow(), version.orElseGet(this::nextVersion))
            : buildNextVersion(version);
    List<SchemaRecord> records = new ArrayList<>();
    if (!context.equals(Subject.DEFAULT_CONTEXT)
        && call.registry().contexts().get(context).isEmpty()) {
      Modes.requireMayCreateContext(call, subject);
      records.add(SchemaRecord.context(context, true));
    }
    records.add(SchemaRecord.of(added));
    return response(added)
        .withRecords(
            records, Change.Deed.CREATE, describeVersion(added), " with the ID " + added.id());
  }

  /**
   * Refuses a reference unless the client may read or write the target's topic, or one of its own
   * subjects already refers to the target. DESCRIBE is not enough, because a reference prevents the
   * target's owner from deleting it.
   */
  private void requireMayReferTo(VersionKey target) {
    call.requireContextSupportFor(target.subject());
    if (!call.acls().mayReadOrWrite(target.subject())
        && !call.index().isReferencedFrom(target, call.acls()::mayReadOrWrite)) {
      call.acls().require(AclOperation.READ, target.subject());
    }
  }

  private void refuseTagEdits() {
    for (String field : TAG_EDITS) {
      if (body.has(field) && !List.of(false, List.of()).contains(body.fields().get(field))) {
        throw ErrorCode.INVALID_REQUEST.because(
            "This registry does not edit tags. Leave %s out, and put the tags into the schema or"
                + " its metadata.",
            field);
      }
    }
  }

  private Optional<SchemaVersion> findExistingVersion(
      Optional<Integer> id, Optional<Integer> version) {
    Predicate<SchemaVersion> wanted =
        each ->
            each.id() == id.orElse(each.id()) && each.version() == version.orElse(each.version());
    if (id.isPresent()) {
      return submission.find(wanted, false);
    }
    // A client asks for a new version of the same schema by naming the next number in its metadata.
    return highestVersion() < Integer.MAX_VALUE
            && given.contract().namesVersion(highestVersion() + 1)
        ? Optional.empty()
        : submission.findConfigured(wanted, false);
  }

  private SchemaVersion buildNextVersion(Optional<Integer> askedVersion) {
    int version = nextVersion();
    if (askedVersion.orElse(version) != version) {
      throw ErrorCode.INVALID_SCHEMA.because(
          "The next version of the subject '%s' is %s. Leave the field version out.",
          subject, version);
    }
    if (submission.config().validatesNewSchemas()) {
      RuleSet ofLatest =
          submission
              .versions()
              .findFirst()
              .flatMap(latest -> latest.content().contract().ruleSet())
              .orElse(RuleSet.EMPTY);
      given.contract().ruleSet().ifPresent(rules -> requireValid(rules, ofLatest));
    }
    Compatibility check = new Compatibility(submission);
    List<String> problems = check.problems(submission.versions().toList());
    if (!problems.isEmpty()) {
      throw ErrorCode.INCOMPATIBLE.because(
          "The schema is incompatible with the subject '%s', whose compatibility level is %s. %s",
          subject, Level.of(submission.config()), String.join(" ", problems));
    }
    SchemaContent content =
        toStore(check.parsed(), submission.contractOfNewVersion().ofVersion(version));
    // One counter serves all contexts, so a client that looks in the wrong one finds no schema.
    int id =
        call.index()
            .byContent(context, content)
            .map(known -> known.id().number())
            .orElseGet(() -> next(call.registry().highestId(), "ID"));
    return versionOf(version, id, content);
  }

  static void requireValid(RuleSet rules, RuleSet accepted) {
    try {
      rules.validate(accepted);
    } catch (IllegalArgumentException e) {
      throw ErrorCode.INVALID_RULES.because("%s", String.valueOf(e.getMessage()));
    }
  }

  /**
   * Builds the version for an import with a given ID and version number. It skips the compatibility
   * check and the config's default metadata and rules, because an import must preserve its source's
   * history.
   */
  private SchemaVersion buildImportedVersion(int number, int version) {
    // All subjects of a context share the IDs.
    call.acls().requireClusterConfigs();
    if (number > MAX_IMPORTED_ID) {
      throw ErrorCode.NOT_PERMITTED.because(
          "Import IDs up to %s, so that some are left for new schemas.", MAX_IMPORTED_ID);
    }
    SchemaId id = new SchemaId(number, context);
    Schema parsed = call.parser().parseStored(context, given);
    Optional<SchemaContent> known = call.index().byId(id).map(Identified::content);
    if (known.isPresent()
        && !call.parser()
            .normalForm(context, known.get())
            .isSameAs(SchemaForm.NORMALIZED.of(given, parsed))) {
      throw ErrorCode.NOT_PERMITTED.because(
          "The ID %s belongs to another schema, and an ID never changes.", number);
    }
    Optional<SchemaVersion> replaced = call.index().version(new VersionKey(subject, version));
    if (replaced.filter(each -> each.id() != number).isPresent()) {
      throw ErrorCode.NOT_PERMITTED.because(
          "Version %s of the subject '%s' has another ID. Delete it permanently first.",
          version, subject);
    }
    Unsupported.requireNoSkippedRecord(call, id);
    return versionOf(version, number, toStore(parsed, given.contract()));
  }

  private SchemaContent toStore(Schema parsed, DataContract contract) {
    SchemaContent content =
        (submission.normalizes()
                ? SchemaForm.NORMALIZED.of(given, parsed)
                : given.with(SchemaParser.rejectIfInvalid(parsed::canonical), given.references()))
            .with(contract);
    // Defaults and overrides can make the contract larger than a record may be.
    var _ = RestCall.read(content::contract);
    return content;
  }

  private SchemaVersion versionOf(int version, int id, SchemaContent content) {
    Optional<Identified> known = call.index().byId(new SchemaId(id, context));
    return new SchemaVersion(
        new VersionKey(subject, version),
        id,
        known
            .map(each -> call.guidForAllNodes(each.id(), each.guid()))
            .orElseGet(() -> newGuid(id, content)),
        true,
        known.map(Identified::content).orElse(content),
        false,
        Optional.empty());
  }

  /**
   * Returns the GUID for a new schema: its content hash, or a GUID derived from its ID if another
   * schema already has that hash. This can happen because the same text may be a schema of two
   * types, references may name other schemas in another context, and MD5 has collisions.
   */
  private UUID newGuid(int id, SchemaContent content) {
    UUID hash = content.hash();
    List<Optional<UUID>> referenced = referencedGuids(context, content);
    boolean isFree =
        call.index().byGuid(hash).stream()
            .allMatch(each ->
                each.content().isSameAs(content)
                    && referencedGuids(each.id().context(), each.content()).equals(referenced));
    return isFree ? hash : UUID.nameUUIDFromBytes((hash + " " + id + context).getBytes(UTF_8));
  }

  private List<Optional<UUID>> referencedGuids(String inContext, SchemaContent content) {
    return content.references().stream()
        .map(each -> call.index().version(each.target(inContext)).map(SchemaVersion::guid))
        .toList();
  }

  private int highestVersion() {
    return call.index()
        .versionsNewestFirst(subject, true)
        .findFirst()
        .map(SchemaVersion::version)
        .orElse(0);
  }

  /**
   * Returns the subject's next version number. It passes over the numbers of skipped records, which
   * a new record with the same key would replace.
   */
  private int nextVersion() {
    int version = highestVersion();
    do {
      version = next(version, "version");
    } while (call.registry().unsupported().hasSkipped(new VersionKey(subject, version)));
    return version;
  }

  private static int next(int highest, String what) {
    if (highest == Integer.MAX_VALUE) {
      throw ErrorCode.NOT_PERMITTED.because(
          "An import has used the highest %s, so only imports can add more.", what);
    }
    return highest + 1;
  }

  /**
   * Builds the response to a registration. A version with metadata or rules is returned in full,
   * because serializers take the rules from this response only if it has the schema too. Otherwise
   * the oldest clients get only the ID, since they fail on any other field.
   */
  private Outcome response(SchemaVersion version) {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("id", version.id());
    if (version.content().hasContract()) {
      fields.put("version", version.version());
      fields.putAll(call.fields(version.schemaId(), version.content(), version.guid()));
    } else if (call.target().request().takesNewFields()) {
      fields.put("version", version.version());
      fields.put("guid", version.guid().toString());
    }
    return Outcome.of(fields);
  }

  static String describeVersion(SchemaVersion version) {
    return "version %s of the subject %s".formatted(version.version(), version.subject());
  }
}
