package io.barnabas.schemas.rest;

import io.barnabas.formats.schema.SchemaType;
import io.barnabas.schemas.state.Config;
import io.barnabas.schemas.state.DataContract;
import io.barnabas.schemas.state.JsonObject;
import io.barnabas.schemas.state.Reference;
import io.barnabas.schemas.state.SchemaContent;
import io.barnabas.schemas.state.SchemaVersion;
import io.barnabas.schemas.state.Subject;
import io.barnabas.schemas.state.VersionKey;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;

/**
 * A schema that a client has submitted for a subject, with the searches for an existing version of
 * it. A version matches if it has the same normalized form, so a different spelling does not create
 * a new version.
 *
 * @param content the schema, with each reference resolved to a version number
 * @param config the subject's effective config
 */
record Submission(RestCall call, String subject, SchemaContent content, Config config) {
  /**
   * Parses the schema in a request body and resolves its references. Throws a {@link RestException}
   * if the body is invalid, or the client may not read a reference.
   */
  static Submission of(RestCall call, String subject, JsonObject body) {
    if (RestCall.read(() -> body.string("schemaType")).filter(Submission::isUnknown).isPresent()) {
      throw ErrorCode.INVALID_SCHEMA.because(
          "The field schemaType must be AVRO, PROTOBUF or JSON.");
    }
    SchemaContent sent = RestCall.read(() -> SchemaContent.read(body));
    String context = Subject.of(subject).context();
    List<Reference> references =
        sent.references().stream().map(each -> resolved(call, context, each)).toList();
    return new Submission(
        call, subject, sent.with(sent.text(), references), call.registry().configInEffect(subject));
  }

  private static boolean isUnknown(String type) {
    return Stream.of(SchemaType.values()).map(SchemaType::name).noneMatch(type::equals);
  }

  private static Reference resolved(RestCall call, String context, Reference sent) {
    VersionKey target = sent.target(context);
    RestCall.requireValid(target.subject());
    // The leader may resolve "latest" to a newer version, so that needs the subject's own ACL.
    if (sent.version() == RestCall.LATEST || !call.mayRead(target)) {
      call.acls().require(AclOperation.DESCRIBE, target.subject());
    }
    int version =
        sent.version() != RestCall.LATEST
            ? sent.version()
            : call.index()
                .versionsNewestFirst(target.subject(), false)
                .findFirst()
                .orElseThrow(() -> SchemaParser.missingReferenceError(sent))
                .version();
    String stored = context.equals(Subject.DEFAULT_CONTEXT) ? target.subject() : sent.subject();
    return new Reference(sent.name(), stored, version);
  }

  String context() {
    return Subject.of(subject).context();
  }

  /** The subject's versions that are not deleted, the newest first. */
  Stream<SchemaVersion> versions() {
    return call.index().versionsNewestFirst(subject, false);
  }

  boolean normalizes() {
    return call.isParameterTrue("normalize") || config.normalizes();
  }

  /**
   * Returns the metadata and rules for a new version: the client's own, or else the latest
   * version's, merged with the config's defaults and overrides.
   */
  DataContract contractOfNewVersion() {
    DataContract own = content.contract();
    return config.applyTo(
        versions()
            .findFirst()
            .map(latest -> own.inheriting(latest.content().contract()))
            .orElse(own));
  }

  /**
   * Finds the newest version that has the submitted schema and already contains the metadata and
   * rules that the config would add. A new overriding rule therefore leads to a new version, even
   * for a known schema.
   */
  Optional<SchemaVersion> findConfigured(Predicate<SchemaVersion> wanted, boolean withDeleted) {
    return find(wanted, withDeleted, config::applyTo);
  }

  /** The newest version that has this schema, whatever the config is. */
  Optional<SchemaVersion> find(Predicate<SchemaVersion> wanted, boolean withDeleted) {
    return find(wanted, withDeleted, UnaryOperator.identity());
  }

  /**
   * Finds the newest version with the submitted schema whose metadata and rules match. Metadata or
   * rules that the submission omits match anything.
   *
   * @param complete adds the config's defaults and overrides before the comparison, if they are to
   *     count
   */
  private Optional<SchemaVersion> find(
      Predicate<SchemaVersion> wanted, boolean withDeleted, UnaryOperator<DataContract> complete) {
    DataContract own = content.contract();
    long contractCharacters =
        (long) content.metadata().orElse("").length()
            + content.ruleSet().orElse("").length()
            + config.json().text().length();
    // Most versions have the contract of the one before, so each contract is compared only once.
    Map<List<Optional<String>>, Boolean> verdicts = new HashMap<>();
    List<SchemaVersion> candidates =
        call.index()
            .versionsNewestFirst(subject, withDeleted)
            .filter(wanted)
            .filter(each -> each.content().type() == content.type())
            .filter(each ->
                verdicts.computeIfAbsent(
                    List.of(each.content().metadata(), each.content().ruleSet()),
                    _ -> {
                      call.parser().charge(contractCharacters);
                      DataContract stored = each.content().contract();
                      return complete.apply(own.inheriting(stored)).isEquivalentTo(stored);
                    }))
            .toList();
    List<SchemaVersion> named =
        candidates.stream().filter(each -> own.namesVersion(each.version())).toList();
    return firstWithSameSchema(named).or(() -> firstWithSameSchema(candidates));
  }

  /**
   * Returns the first candidate with the submitted schema. It compares the exact text first, then
   * the normalized form, then the form of generated code.
   */
  private Optional<SchemaVersion> firstWithSameSchema(List<SchemaVersion> candidates) {
    SchemaContent schema = content.withoutContract();
    return candidates.stream()
        .filter(each -> each.content().withoutContract().equals(schema))
        .findFirst()
        .or(() -> firstWithSameForm(SchemaForm.NORMALIZED, candidates))
        .or(() ->
            firstWithSameForm(
                SchemaForm.GENERATED,
                candidates.stream().filter(this::mayBeSourceOfGeneratedCode).toList()));
  }

  /**
   * Returns whether the submitted schema could come from code that was generated from this version.
   * Avro's classes inline their references. Protobuf's descriptors move map entries, which is
   * ignored only if the client asks for normalization.
   */
  private boolean mayBeSourceOfGeneratedCode(SchemaVersion version) {
    return content.type() == SchemaType.AVRO
        ? content.references().isEmpty() && !version.content().references().isEmpty()
        : content.type() == SchemaType.PROTOBUF && normalizes();
  }

  private Optional<SchemaVersion> firstWithSameForm(
      SchemaForm form, List<SchemaVersion> candidates) {
    return candidates.isEmpty()
        ? Optional.empty()
        : call.parser().firstWithSameForm(form, context(), content, candidates);
  }
}
