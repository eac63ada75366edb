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

/** The endpoints for the records of {@code _schemas} that are not served in full. */
final class Unsupported {
  private static final int MAX_SHOWN = 1_000;
  private static final int MAX_KEY_CHARACTERS = 1_200;
  private static final int MAX_FLAWS = 100;

  /** A request on Kafka's port must end within four seconds. */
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
   * The oldest of the records that the client may see.
   *
   * @param count of all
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
   * Parses the stored schemas from an ID on. Loading parses none, so only this finds their flaws.
   */
  static Outcome scan(RestCall call) {
    List<Unparsable> found = new ArrayList<>();
    int last = call.number("from", Integer.MIN_VALUE);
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
        .filter(each -> call.acls().shows(each.subject()))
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
            .filter(each -> call.acls().shows(guardingSubject(each)));
    return new Report(
        call.registry().unsupported().count(),
        call.page(shown).limit(MAX_SHOWN).map(Shown::of).toList());
  }

  /** A record of no single subject needs the ACL of the topic that it is in. */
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
        .after(
            record.isSkipped() ? deletion(call, record) : acceptance(call, record),
            record.isSkipped() ? Change.Deed.DELETE : Change.Deed.CONFIGURE,
            "unsupported record at offset %s of %s".formatted(offset, SchemasProtection.TOPIC),
            "");
  }

  /** The tombstone also removes an earlier record with the same key, so that is written again. */
  private static List<SchemaRecord> deletion(RestCall call, UnsupportedRecord record) {
    return Stream.concat(
            Stream.of(SchemaRecord.tombstone(record.key())),
            call.registry().recordOf(record.key()).stream())
        .toList();
  }

  private static List<SchemaRecord> acceptance(RestCall call, UnsupportedRecord record) {
    SchemaVersion version =
        call.registry()
            .versionOf(record)
            .orElseThrow(() -> ErrorCode.NOT_PERMITTED.because("%s", record.reason()));
    requireNoSkippedRecord(call, version.schemaId());
    return List.of(SchemaRecord.accepted(version));
  }

  /**
   * The first record with an ID owns it. If the owner were rewritten or deleted, compaction would
   * make a skipped record with the same ID the first, and the ID would change its schema.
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
