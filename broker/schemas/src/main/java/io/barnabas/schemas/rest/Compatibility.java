package io.barnabas.schemas.rest;

import io.barnabas.formats.schema.Incompatibility;
import io.barnabas.formats.schema.Schema;
import io.barnabas.formats.schema.SchemaType;
import io.barnabas.schemas.state.DataContract;
import io.barnabas.schemas.state.Reference;
import io.barnabas.schemas.state.Registry;
import io.barnabas.schemas.state.SchemaVersion;
import io.barnabas.schemas.state.VersionKey;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;

/** Checks whether a schema may become a subject's next version, for a registration or a trial. */
final class Compatibility {
  private static final int MAX_MESSAGES = 20;

  /** The metadata property that lists the field names which no version may use. */
  private static final String RESERVED = "confluent:reserved";

  private final Submission submission;
  private final SchemaParser parser;
  private final Schema parsed;

  /**
   * Resolves the references of the submitted schema and parses it.
   *
   * @throws RestException if the schema is invalid
   */
  Compatibility(Submission submission) {
    this.submission = submission;
    parser = submission.call().parser();
    submission.content().references().forEach(this::requireUsable);
    parsed =
        submission.config().validatesNewSchemas()
            ? parser.parseStrictly(
                submission.context(), submission.content(), submission.versions().findFirst())
            : parser.parseStored(submission.context(), submission.content());
  }

  private void requireUsable(Reference reference) {
    Registry registry = submission.call().registry();
    VersionKey key = reference.target(submission.context());
    // Clients fetch a reference by its subject, and would get the target's version instead.
    if (!registry.followingAlias(key.subject()).equals(key.subject())) {
      throw ErrorCode.INVALID_SCHEMA.because(
          "The reference '%s' names the alias '%s'. Name the subject that it stands for.",
          reference.name(), reference.subject());
    }
    SchemaType type =
        registry
            .index()
            .version(key)
            .filter(target -> !target.isDeleted())
            .orElseThrow(() -> SchemaParser.missingReferenceError(reference))
            .content()
            .type();
    boolean isInLatest =
        submission
            .versions()
            .limit(1)
            .anyMatch(it -> it.content().references().contains(reference));
    if (type != submission.content().type()
        && !isInLatest
        && submission.config().validatesNewSchemas()) {
      throw ErrorCode.INVALID_SCHEMA.because(
          "The reference '%s' names a schema of the type %s. Refer to one of the type %s.",
          reference.name(), type, submission.content().type());
    }
  }

  Schema parsed() {
    return parsed;
  }

  static Outcome testCompatibility(RestCall call) {
    Submission submission = Submission.of(call, call.subject(AclOperation.DESCRIBE), call.body());
    int number = call.versionNumber();
    List<SchemaVersion> earlier =
        number == RestCall.LATEST
            ? submission.versions().toList()
            : List.of(
                call.index()
                    .version(new VersionKey(submission.subject(), number))
                    .filter(each -> !each.isDeleted())
                    .orElseThrow(() -> RestCall.noSuchVersion(number)));
    Compatibility check;
    try {
      check = new Compatibility(submission);
    } catch (RestException e) {
      if (e.code() != ErrorCode.INVALID_SCHEMA || !call.isParameterTrue("verbose")) {
        throw e;
      }
      return verdict(call, List.of(String.valueOf(e.getMessage())));
    }
    return verdict(call, check.problems(earlier));
  }

  private static Outcome verdict(RestCall call, List<String> problems) {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("is_compatible", problems.isEmpty());
    if (call.isParameterTrue("verbose")) {
      fields.put("messages", problems);
    }
    return Outcome.of(fields);
  }

  /**
   * Returns one message for each reason why the submitted schema is incompatible with these earlier
   * versions. An empty list means that it is compatible.
   */
  List<String> problems(List<SchemaVersion> newestFirst) {
    DataContract contract = submission.contractOfNewVersion();
    List<String> problems = new ArrayList<>();
    if (submission.config().validatesFields()) {
      problems.addAll(reservedFieldProblems(contract, newestFirst.stream().findFirst()));
    }
    Optional<String> group = submission.config().compatibilityGroup();
    problems.addAll(
        levelProblems(
            newestFirst.stream()
                .filter(each ->
                    group
                        .flatMap(name -> each.content().contract().property(name))
                        .equals(group.flatMap(contract::property)))));
    return problems.stream().distinct().limit(MAX_MESSAGES).toList();
  }

  private List<String> reservedFieldProblems(DataContract contract, Optional<SchemaVersion> last) {
    Set<String> reserved = reservedIn(contract);
    Stream<String> removed =
        last.stream()
            .flatMap(version -> reservedIn(version.content().contract()).stream())
            .filter(name -> !reserved.contains(name))
            .map(name ->
                "The schema has the reserved field %s removed. Keep it in the property %s."
                    .formatted(name, RESERVED));
    Stream<String> used =
        reserved.stream()
            .filter(parsed.topLevelFields()::contains)
            .map("A field conflicts with the reserved field %s. Give it another name."::formatted);
    return Stream.concat(removed, used).toList();
  }

  private static Set<String> reservedIn(DataContract contract) {
    return Stream.of(contract.property(RESERVED).orElse("").split(",", -1))
        .map(String::strip)
        .filter(name -> !name.isEmpty())
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /**
   * Compares the schema with as many earlier versions as the compatibility level requires, and
   * returns the problems with the newest version that has any.
   */
  private List<String> levelProblems(Stream<SchemaVersion> newestFirst) {
    Level level = Level.of(submission.config());
    for (SchemaVersion earlier : newestFirst.limit(level.versionsToCompare()).toList()) {
      parser.charge(submission.content().text().length());
      List<Incompatibility> problems =
          parser.runComparison(() -> level.problems(parsed, parseEarlier(earlier)));
      if (!problems.isEmpty()) {
        return problems.stream()
            .map(each -> "Against version %s: %s".formatted(earlier.version(), each.message()))
            .toList();
      }
    }
    return List.of();
  }

  private Schema parseEarlier(SchemaVersion earlier) {
    try {
      return parser.parseStored(earlier.context(), earlier.content());
    } catch (RestException e) {
      if (e.code() != ErrorCode.INVALID_SCHEMA) {
        throw e;
      }
      throw ErrorCode.INVALID_SCHEMA.because(
          "The stored %s cannot be compared. Delete it, or set the compatibility level NONE. %s",
          Registration.describeVersion(earlier), String.valueOf(e.getMessage()));
    }
  }
}
