package io.barnabas.schemas.rest;

import io.barnabas.api.audit.Change;
import io.barnabas.metadata.settings.SchemasProtection;
import io.barnabas.schemas.state.SchemaId;
import io.barnabas.schemas.state.SchemaIndex.Identified;
import io.barnabas.schemas.state.SchemaRecord;
import io.barnabas.schemas.state.SchemaVersion;
import io.barnabas.schemas.state.Subject;
import io.barnabas.schemas.state.UnsupportedRecord;
import io.barnabas.world.Printable;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The REST endpoints that list and discard the records of {@code _schemas} that this registry skips
 * or serves only in part.
 */
final class Unsupported {
  private static final int MAX_SHOWN = 1_000;
  private static final int MAX_KEY_CHARACTERS = 1_200;
  private static final int MAX_FLAWS = 100;

  /**
   * The amount of schema text after which a scan returns a partial result, because a request over
   * the Kafka protocol must finish within four seconds.
   */
  private static final int MAX_SCANNED_CHARACTERS = 1 << 20;

  record Shown(long offset, String key, String reason, boolean isSkipped) {
    static Shown of(UnsupportedRecord record) {
      return new Shown(
          record.offset(),
          Printable.shortened(record.key(), MAX_KEY_CHARACTERS),
          record.reason(),
          record.isSkipped());
    }
  }

  /**
   * A page of the unsupported records that the client may see, oldest first.
   *
   * @param count the number of all unsupported records
   */
  record Report(long count, List<Shown> records) {}

  private record Unparsable(int id, String subject, int version, String reason) {}

  /**
   * The result of parsing some of the stored schemas.
   *
   * @param next the ID to go on from; empty after the last schema
   */
  private record Scan(List<Unparsable> schemas, Optional<Integer> next) {}

  private Unsupported() {}

  /**
   * Handles GET /unsupported/schemas: parses the stored schemas from a given ID on, and lists those
   * that are invalid. Loading the topic parses no schemas, so only this scan finds them.
   */
  static Outcome scan(RestCall call) {
    List<Unparsable> found = new ArrayList<>();
    int last = call.intParameter("from", Integer.MIN_VALUE);
    for (Identified schema : call.index().ids().tailMap(new SchemaId(last, "")).values()) {
      boolean isFull =
          call.parser().parsedCharacters() > MAX_SCANNED_CHARACTERS || found.size() >= MAX_FLAWS;
      if (isFull && schema.id().number() != last) {
        return Outcome.of(new Scan(found, Optional.of(schema.id().number())));
      }
      last = schema.id().number();
      flawOf(call, schema).ifPresent(found::add);
    }
    return Outcome.of(new Scan(found, Optional.empty()));
  }

  private static Optional<Unparsable> flawOf(RestCall call, Identified schema) {
    return schema.usedBy().stream()
        .filter(each -> call.acls().mayDescribe(each.subject()))
        .findFirst()
        .flatMap(key ->
            call.parser()
                .flawOf(key.context(), schema.content())
                .map(why ->
                    new Unparsable(schema.id().number(), key.subject(), key.version(), why)));
  }

  static Outcome list(RestCall call) {
    return Outcome.of(report(call));
  }

  static Report report(RestCall call) {
    Stream<UnsupportedRecord> shown =
        call.registry()
            .unsupported()
            .inOrder()
            .filter(each -> call.acls().mayDescribe(guardingSubject(each)));
    return new Report(
        call.registry().unsupported().count(),
        call.page(shown).limit(MAX_SHOWN).map(Shown::of).toList());
  }

  /**
   * Returns the subject whose ACL decides whether a client sees the unsupported record. A record
   * without a single subject needs the ACL of {@code _schemas} itself.
   */
  private static String guardingSubject(UnsupportedRecord record) {
    return record
        .subject()
        .filter(subject -> !Subject.of(subject).isWholeContext())
        .orElse(SchemasProtection.TOPIC);
  }

  /** Deletes a skipped record, or accepts that a version is served only in part. */
  static Outcome discard(RestCall call) {
    call.acls().requireClusterConfigs();
    String offset = call.target().variables().getOrDefault("offset", "");
    UnsupportedRecord record =
        call.registry()
            .unsupported()
            .inOrder()
            .filter(each -> Long.toString(each.offset()).equals(offset))
            .findFirst()
            .orElseThrow(() ->
                ErrorCode.NO_SUCH_SCHEMA.because(
                    "No unsupported record has the offset %s.", offset));
    return Outcome.of(Shown.of(record))
        .withRecords(
            record.isSkipped() ? deletion(call, record) : acceptanceRecords(call, record),
            record.isSkipped() ? Change.Deed.DELETE : Change.Deed.CONFIGURE,
            "unsupported record at offset %s of %s".formatted(offset, SchemasProtection.TOPIC),
            "");
  }

  /**
   * Returns the records that delete a skipped record: a tombstone for its key, followed by a copy
   * of any earlier record with that key that is still served, which the tombstone would remove too.
   */
  private static List<SchemaRecord> deletion(RestCall call, UnsupportedRecord record) {
    return Stream.concat(
            Stream.of(SchemaRecord.tombstone(record.key())),
            call.registry().recordOf(record.key()).stream())
        .toList();
  }

  private static List<SchemaRecord> acceptanceRecords(RestCall call, UnsupportedRecord record) {
    SchemaVersion version =
        call.registry()
            .versionOf(record)
            .orElseThrow(() -> ErrorCode.NOT_PERMITTED.because("%s", record.reason()));
    requireNoSkippedRecord(call, version.schemaId());
    return List.of(SchemaRecord.accepted(version));
  }

  /**
   * Refuses a change to a schema ID that a skipped record also has. The first record with an ID
   * defines its schema. If that record were rewritten or deleted, compaction would make the skipped
   * record the first, and the ID would change its schema.
   */
  static void requireNoSkippedRecord(RestCall call, SchemaId id) {
    Optional<UnsupportedRecord> skipped = call.registry().unsupported().skippedWith(id);
    if (skipped.isPresent()) {
      throw ErrorCode.NOT_PERMITTED.because(
          "A record that is not served has the ID %s too. Read about it with GET /unsupported, and"
              + " discard it with DELETE /unsupported/%s first.",
          id.number(), skipped.get().offset());
    }
  }
}
