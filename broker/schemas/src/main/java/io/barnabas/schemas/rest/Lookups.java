package io.barnabas.schemas.rest;

import io.barnabas.schemas.state.DataContract;
import io.barnabas.schemas.state.SchemaVersion;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.apache.kafka.common.acl.AclOperation;

/** The endpoints that find a subject's version by its schema or its metadata. */
final class Lookups {
  private Lookups() {}

  /**
   * Handles POST /subjects/{subject}, which finds the version that has the submitted schema.
   * Serializers look up each imported schema too, so permission to read a schema that refers to the
   * version is sufficient.
   */
  static Outcome bySchema(RestCall call) {
    String subject = call.subjectInAnyContext();
    boolean withDeleted = call.isParameterTrue("deleted");
    Predicate<SchemaVersion> isReadable = each -> call.mayRead(each.key());
    if (call.index().versionsNewestFirst(subject, withDeleted).noneMatch(isReadable)) {
      call.acls().require(AclOperation.DESCRIBE, subject);
    }
    Submission submission = Submission.of(call, subject, call.body());
    var _ = call.latest(subject, withDeleted);
    Optional<SchemaVersion> found;
    try {
      found =
          find(submission, isReadable, false)
              .or(() ->
                  withDeleted
                      ? find(submission, isReadable.and(SchemaVersion::isDeleted), true)
                      : Optional.empty());
    } catch (RestException e) {
      throw e.code() == ErrorCode.INVALID_SCHEMA
          ? ErrorCode.NO_SUCH_SCHEMA.because("Schema not found. %s", String.valueOf(e.getMessage()))
          : e;
    }
    if (found.isEmpty()) {
      call.acls().require(AclOperation.DESCRIBE, subject);
    }
    return response(call, found);
  }

  /**
   * Finds a version with the submitted schema, preferring the version that registering the schema
   * would return.
   */
  private static Optional<SchemaVersion> find(
      Submission submission, Predicate<SchemaVersion> wanted, boolean withDeleted) {
    return submission
        .findConfigured(wanted, withDeleted)
        .or(() -> submission.find(wanted, withDeleted));
  }

  /**
   * Handles GET /subjects/{subject}/metadata: returns the newest version whose metadata has all the
   * properties given as {@code key} and {@code value} parameters.
   */
  static Outcome byMetadata(RestCall call) {
    String subject = call.subjectInAnyContext();
    call.acls().require(AclOperation.DESCRIBE, subject);
    List<String> keys = call.target().parameters("key");
    List<String> values = call.target().parameters("value");
    if (keys.size() != values.size()) {
      throw ErrorCode.BAD_REQUEST.because("Give one parameter value for each parameter key.");
    }
    Predicate<DataContract> matches =
        contract ->
            contract.metadata().isPresent()
                && IntStream.range(0, keys.size())
                    .allMatch(
                        i -> contract.property(keys.get(i)).equals(Optional.of(values.get(i))));
    boolean withDeleted = call.isParameterTrue("deleted");
    var _ = call.latest(subject, withDeleted);
    return response(
        call,
        call.index()
            .versionsNewestFirst(subject, withDeleted)
            .filter(each -> matches.test(each.content().contract()))
            .findFirst());
  }

  private static Outcome response(RestCall call, Optional<SchemaVersion> found) {
    return Outcome.of(
        call.fields(found.orElseThrow(() -> ErrorCode.NO_SUCH_SCHEMA.because("Schema not found"))));
  }
}
