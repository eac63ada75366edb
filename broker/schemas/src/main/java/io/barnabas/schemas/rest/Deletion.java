package io.barnabas.schemas.rest;

import io.barnabas.api.audit.Change;
import io.barnabas.schemas.state.Registry;
import io.barnabas.schemas.state.SchemaRecord;
import io.barnabas.schemas.state.SchemaVersion;
import io.barnabas.schemas.state.VersionKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;

/**
 * Deletes versions and subjects. A soft delete keeps the IDs readable, and must precede a permanent
 * one. A subject keeps its config and mode until its last version is deleted permanently.
 */
final class Deletion {
  private static final int MAX_NAMED_REFERRERS = 5;

  private Deletion() {}

  static Outcome deleteVersion(RestCall call) {
    String subject = call.subject(AclOperation.DELETE);
    boolean isPermanent = call.isParameterTrue("permanent");
    SchemaVersion version =
        call.version(subject, isPermanent || call.versionNumber() != RestCall.LATEST);
    var _ = Modes.requireChangeable(call, subject);
    if (version.isDeleted() && !isPermanent) {
      throw ErrorCode.VERSION_SOFT_DELETED.because(
          "Version %s of the subject '%s' is soft-deleted already. Add permanent=true to remove"
              + " it.",
          version.version(), subject);
    }
    if (!version.isDeleted() && isPermanent) {
      throw ErrorCode.VERSION_NOT_SOFT_DELETED.because(
          "Delete version %s of the subject '%s' without permanent=true first.",
          version.version(), subject);
    }
    requireDeletable(call, List.of(version), isPermanent);
    List<SchemaRecord> records = new ArrayList<>();
    records.add(
        isPermanent ? SchemaRecord.tombstone(version.key()) : SchemaRecord.of(version.asDeleted()));
    if (isPermanent && call.index().versionsNewestFirst(subject, true).limit(2).count() == 1) {
      records.addAll(configAndModeTombstones(call.registry(), subject));
    }
    return Outcome.of(version.version())
        .withRecords(
            records,
            Change.Deed.DELETE,
            Registration.describeVersion(version),
            detail(isPermanent));
  }

  static Outcome deleteSubject(RestCall call) {
    String subject = call.subject(AclOperation.DELETE);
    boolean isPermanent = call.isParameterTrue("permanent");
    SchemaVersion last = call.latest(subject, true);
    var _ = Modes.requireChangeable(call, subject);
    boolean isDeleted = call.index().versionsNewestFirst(subject, false).findAny().isEmpty();
    if (isDeleted && !isPermanent) {
      throw ErrorCode.SUBJECT_SOFT_DELETED.because(
          "Subject '%s' is soft-deleted already. Add permanent=true to remove it.", subject);
    }
    if (!isDeleted && isPermanent) {
      throw ErrorCode.SUBJECT_NOT_SOFT_DELETED.because(
          "Delete the subject '%s' without permanent=true first.", subject);
    }
    List<SchemaVersion> versions =
        call.index().versionsNewestFirst(subject, isPermanent).toList().reversed();
    requireDeletable(call, versions, isPermanent);
    List<SchemaRecord> records = new ArrayList<>();
    if (isPermanent) {
      versions.forEach(each -> records.add(SchemaRecord.tombstone(each.key())));
      records.addAll(configAndModeTombstones(call.registry(), subject));
    } else {
      // This record replaces an earlier DELETE_SUBJECT record with the same key, so it must cover
      // the versions of that record too.
      records.add(SchemaRecord.subjectDeleted(last.key()));
    }
    return Outcome.of(versions.stream().map(SchemaVersion::version).toList())
        .withRecords(
            records, Change.Deed.DELETE, Configs.describeScope(subject), detail(isPermanent));
  }

  private static String detail(boolean isPermanent) {
    return isPermanent ? " permanently" : "";
  }

  private static List<SchemaRecord> configAndModeTombstones(Registry registry, String subject) {
    return Stream.concat(
            registry
                .configs()
                .get(subject)
                .map(_ -> SchemaRecord.config(subject, Optional.empty()))
                .stream(),
            registry
                .modes()
                .get(subject)
                .map(_ -> SchemaRecord.mode(subject, Optional.empty()))
                .stream())
        .toList();
  }

  /**
   * Refuses the deletion if other schemas refer to these versions, or a skipped record has the ID
   * of one. For a permanent delete even soft-deleted referrers count, because their IDs can still
   * be read and the freed version number may get another schema.
   */
  private static void requireDeletable(
      RestCall call, List<SchemaVersion> deleted, boolean isPermanent) {
    Set<VersionKey> keys = deleted.stream().map(SchemaVersion::key).collect(Collectors.toSet());
    for (SchemaVersion version : deleted) {
      Unsupported.requireNoSkippedRecord(call, version.schemaId());
      List<String> referrers =
          call.index()
              .referringTo(version.key(), isPermanent)
              .filter(each -> !keys.contains(each.key()))
              .map(each ->
                  call.acls().mayDescribe(each.subject())
                      ? Registration.describeVersion(each)
                      : "subjects that you may not describe")
              .distinct()
              .limit(MAX_NAMED_REFERRERS)
              .toList();
      if (!referrers.isEmpty()) {
        throw ErrorCode.STILL_REFERENCED.because(
            "Other schemas have a reference to %s. Delete them%s first: %s.",
            Registration.describeVersion(version),
            detail(isPermanent),
            String.join(", ", referrers));
      }
    }
  }
}
