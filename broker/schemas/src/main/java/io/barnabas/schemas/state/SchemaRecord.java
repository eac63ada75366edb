package io.barnabas.schemas.state;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.barnabas.reports.json.Json;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/**
 * A record of {@code _schemas}. Compaction compares the bytes of keys, so their fields have the
 * same order as in Confluent's.
 *
 * @param value empty for a tombstone
 */
public record SchemaRecord(String key, Optional<String> value) {
  static final String SCHEMA = "SCHEMA";
  static final String CONFIG = "CONFIG";
  static final String MODE = "MODE";
  static final String DELETE_SUBJECT = "DELETE_SUBJECT";
  static final String CLEAR_SUBJECT = "CLEAR_SUBJECT";
  static final String NOOP = "NOOP";

  private static final Set<String> KNOWN_FIELDS =
      Set.of(
          "subject",
          "version",
          "id",
          "guid",
          "schemaType",
          "references",
          "metadata",
          "ruleSet",
          "schema",
          "deleted");

  private record SchemaKey(String keytype, String subject, int version, int magic) {}

  private record SubjectKey(String keytype, Optional<String> subject, int magic) {}

  private record NoopKey(String keytype, int magic) {}

  private record Mode(Optional<String> subject, String mode) {}

  private record Signature(String barnabasCluster, long offset, int highestId) {}

  public static SchemaRecord of(SchemaVersion version) {
    Map<String, Object> value = new LinkedHashMap<>();
    value.put("subject", version.subject());
    value.put("version", version.version());
    value.put("id", version.id());
    value.put("guid", version.guid().toString());
    value.putAll(version.content().fields());
    value.put("deleted", version.isDeleted());
    version.otherFields().ifPresent(json -> value.putAll(JsonObject.parse(json).fields()));
    return new SchemaRecord(keyOf(version.key()), Optional.of(Json.of(value)));
  }

  static SchemaVersion readVersion(VersionKey key, JsonObject value) {
    SchemaContent content = SchemaContent.read(value);
    JsonObject others = value.without(KNOWN_FIELDS);
    return new SchemaVersion(
        key,
        value.integer("id").orElseThrow(() -> JsonObject.missing("id")),
        value.string("guid").map(UUID::fromString).orElseGet(content::hash),
        content,
        value.bool("deleted").orElse(false),
        others.fields().isEmpty() ? Optional.empty() : Optional.of(others.text()));
  }

  /** Deletes a version permanently. */
  public static SchemaRecord tombstone(VersionKey version) {
    return new SchemaRecord(keyOf(version), Optional.empty());
  }

  /** Soft-deletes a subject's versions up to this one. */
  public static SchemaRecord subjectDeleted(VersionKey last) {
    return new SchemaRecord(keyOf(DELETE_SUBJECT, last.subject()), Optional.of(Json.of(last)));
  }

  /** Sets or removes the config of a subject, or the {@link Registry#GLOBAL} one. */
  public static SchemaRecord config(String subject, Optional<JsonObject> config) {
    return new SchemaRecord(keyOf(CONFIG, subject), config.map(JsonObject::text));
  }

  /** Likewise for a mode. */
  public static SchemaRecord mode(String subject, Optional<String> mode) {
    return new SchemaRecord(
        keyOf(MODE, subject), mode.map(each -> Json.of(new Mode(named(subject), each))));
  }

  /**
   * Ends each write. Other registries skip its key. It keeps the highest ID after that schema is
   * deleted, and tells this cluster that it was the last to write.
   *
   * @param offset that this record is to get. At another one, it is a copy or has lost a race
   */
  public static SchemaRecord signature(String clusterId, long offset, int highestId) {
    return new SchemaRecord(
        Json.of(new NoopKey(NOOP, 0)),
        Optional.of(Json.of(new Signature(clusterId, offset, highestId))));
  }

  /** Returns this, or throws an {@link IllegalArgumentException} if it would not be read back. */
  public SchemaRecord readable() {
    if (!UTF_8.newEncoder().canEncode(key + value.orElse(""))) {
      throw new IllegalArgumentException("Its text has half of a surrogate pair.");
    }
    value.ifPresent(JsonObject::parse);
    return this;
  }

  static String keyOf(VersionKey version) {
    return Json.of(new SchemaKey(SCHEMA, version.subject(), version.version(), 1));
  }

  static String keyOf(String type, String subject) {
    return Json.of(new SubjectKey(type, named(subject), 0));
  }

  private static Optional<String> named(String subject) {
    return subject.equals(Registry.GLOBAL) ? Optional.empty() : Optional.of(subject);
  }
}
