package io.barnabas.schemas.rest;

import io.barnabas.schemas.state.SchemaVersion;
import io.barnabas.schemas.state.Subject;
import io.barnabas.schemas.state.VersionKey;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;

/** The endpoints that read subjects and versions. Lists hide what the client may not see. */
final class SchemaReads {
  /** The wildcard at the beginning of a subjectPrefix parameter that selects all contexts. */
  private static final String ALL_CONTEXTS = ":*:";

  private SchemaReads() {}

  static Outcome subjects(RestCall call) {
    boolean onlyDeleted = call.isParameterTrue("deletedOnly");
    Stream<String> subjects =
        versionsMatchingPrefix(call, onlyDeleted || call.isParameterTrue("deleted"))
            .map(SchemaVersion::subject)
            .distinct()
            .filter(each ->
                !onlyDeleted || call.index().versionsNewestFirst(each, false).findAny().isEmpty())
            .filter(call.acls()::mayDescribe);
    return call.list(subjects, each -> each);
  }

  static Outcome schemas(RestCall call) {
    boolean withDeleted = call.isParameterTrue("deleted");
    boolean onlyLatest = call.isParameterTrue("latestOnly");
    Stream<SchemaVersion> versions =
        versionsMatchingPrefix(call, withDeleted)
            .filter(each ->
                !onlyLatest || call.latest(each.subject(), withDeleted).key().equals(each.key()))
            .filter(each -> call.acls().mayDescribe(each.subject()));
    return call.list(versions, call::fields);
  }

  /**
   * Returns the versions of the subjects that match the subjectPrefix parameter. Without that
   * parameter and without a context in the path, all contexts are included.
   */
  private static Stream<SchemaVersion> versionsMatchingPrefix(RestCall call, boolean withDeleted) {
    String prefix = call.target().parameter("subjectPrefix").orElse(ALL_CONTEXTS);
    if (!prefix.startsWith(ALL_CONTEXTS)) {
      return call.index().withPrefix(Subject.in(call.target().context(), prefix), withDeleted);
    }
    String ofName = prefix.substring(ALL_CONTEXTS.length());
    return call.target()
        .namedContext()
        .map(Stream::of)
        .orElseGet(call.index()::contexts)
        .flatMap(context -> call.index().withPrefix(new Subject(context, ofName), withDeleted));
  }

  static Outcome versions(RestCall call) {
    String subject = call.subject(AclOperation.DESCRIBE);
    boolean onlyDeleted = call.isParameterTrue("deletedOnly");
    boolean withDeleted = onlyDeleted || call.isParameterTrue("deleted");
    var _ = call.latest(subject, withDeleted);
    Stream<Integer> numbers =
        call.index()
            .versionsNewestFirst(subject, withDeleted)
            .filter(each -> !onlyDeleted || each.isDeleted())
            .map(SchemaVersion::version)
            .sorted();
    return call.list(numbers, each -> each);
  }

  static Outcome version(RestCall call) {
    return Outcome.of(call.fields(requestedVersion(call)));
  }

  static Outcome textOfVersion(RestCall call) {
    SchemaVersion version = requestedVersion(call);
    return Outcome.ofText(call.text(version.context(), version.content()));
  }

  static Outcome referrers(RestCall call) {
    VersionKey target = call.version(call.subject(AclOperation.DESCRIBE), true).key();
    Stream<Integer> ids =
        call.index()
            .referringTo(target, false)
            .filter(each -> call.acls().mayDescribe(each.subject()))
            .map(SchemaVersion::id)
            .distinct()
            .sorted();
    return call.list(ids, each -> each);
  }

  private static SchemaVersion requestedVersion(RestCall call) {
    String subject = call.subjectInAnyContext();
    if (!call.mayRead(new VersionKey(subject, call.versionNumber()))) {
      call.acls().require(AclOperation.DESCRIBE, subject);
    }
    return call.version(subject, call.isParameterTrue("deleted"));
  }
}
