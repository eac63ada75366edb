package io.barnabas.schemas.state;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.barnabas.reports.json.Json;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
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
  static final String CONTEXT = "CONTEXT";
  static final String NOOP = "NOOP";

  /**
   * The record field that marks a version as accepted by an operator although it is not served in
   * full.
   */
  private static final String ACCEPTED = "barnabasAccepted";

  /** Confluent's registry stores the GUID in this field if it has encrypted some metadata. */
  private static final String MD5 = "md5";

  /**
   * The fields that are preserved in a version's record, but not served, since no client needs
   * them.
   */
  private static final List<String> RECORD_FIELDS = List.of(MD5, "offset", "ts");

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

  private record ContextKey(String keytype, String tenant, String context, int magic) {}

  private record ContextValue(String tenant, String context) {}

  private record ModeValue(Optional<String> subject, String mode) {}

  private record Signature(String barnabasCluster, long offset, int highestId) {}

  public static SchemaRecord of(SchemaVersion version) {
    Map<String, Object> value = new LinkedHashMap<>();
    value.put("subject", version.subject());
    value.put("version", version.version());
    value.put("id", version.id());
    if (version.isGuidStored()) {
      value.put("guid", version.guid().toString());
    }
    value.putAll(version.content().fields());
    value.put("deleted", version.isDeleted());
    version.otherFields().ifPresent(json -> value.putAll(JsonObject.parse(json).fields()));
    return new SchemaRecord(keyOf(version.key()), Optional.of(Json.of(value)));
  }

  static SchemaVersion readVersion(VersionKey key, JsonObject value) {
    SchemaContent content = SchemaContent.read(value);
    JsonObject others = value.without(KNOWN_FIELDS);
    Optional<UUID> md5 = md5In(value);
    return new SchemaVersion(
        key,
        value.integer("id").orElseThrow(() -> JsonObject.missing("id")),
        value.string("guid").map(UUID::fromString).or(() -> md5).orElseGet(content::hash),
        value.has("guid"),
        content,
        value.bool("deleted").orElse(false),
        others.fields().isEmpty() ? Optional.empty() : Optional.of(others.text()));
  }

  static int versionIn(JsonObject json) {
    return json.integer("version")
        .filter(each -> each > 0)
        .orElseThrow(() -> JsonObject.missing("version"));
  }

  private static Optional<UUID> md5In(JsonObject value) {
    return value.string(MD5).map(Base64.getDecoder()::decode).map(SchemaContent::guidOf);
  }

  /** The GUID that Confluent's registry has stored with a version. */
  static Optional<UUID> md5Of(SchemaVersion version) {
    return md5In(otherFieldsOf(version));
  }

  static Set<String> unknownFieldsOf(SchemaVersion version) {
    return otherFieldsOf(version).without(RECORD_FIELDS).withoutEmptyFields().fields().keySet();
  }

  private static JsonObject otherFieldsOf(SchemaVersion version) {
    return version.otherFields().map(JsonObject::parse).orElse(JsonObject.EMPTY);
  }

  /** A version's record with a mark that keeps it off the list of unsupported records. */
  public static SchemaRecord accepted(SchemaVersion version) {
    SchemaRecord plain = of(version);
    return new SchemaRecord(
        plain.key, plain.value.map(json -> JsonObject.parse(json).with(ACCEPTED, true).text()));
  }

  static boolean isAccepted(JsonObject value) {
    return value.has(ACCEPTED);
  }

  /** Returns the tombstone that permanently deletes a version. */
  public static SchemaRecord tombstone(VersionKey version) {
    return tombstone(keyOf(version));
  }

  public static SchemaRecord tombstone(String key) {
    return new SchemaRecord(key, Optional.empty());
  }

  /**
   * Returns the record that adds or removes a context. Confluent's registry searches only contexts
   * that have such a record.
   */
  public static SchemaRecord context(String name, boolean exists) {
    return new SchemaRecord(
        Json.of(new ContextKey(CONTEXT, RecordKey.TENANT, name, 0)),
        exists ? Optional.of(Json.of(new ContextValue(RecordKey.TENANT, name))) : Optional.empty());
  }

  /** Soft-deletes a subject's versions up to this one. */
  public static SchemaRecord subjectDeleted(VersionKey last) {
    return new SchemaRecord(keyOf(DELETE_SUBJECT, last.subject()), Optional.of(Json.of(last)));
  }

  /** Sets or removes the config of a subject or a context. */
  public static SchemaRecord config(String subject, Optional<JsonObject> config) {
    return new SchemaRecord(keyOf(CONFIG, subject), config.map(JsonObject::text));
  }

  /**
   * Returns the record that sets the mode of a subject or context, or a tombstone if the mode is
   * empty.
   */
  public static SchemaRecord mode(String subject, Optional<String> mode) {
    return new SchemaRecord(
        keyOf(MODE, subject), mode.map(each -> Json.of(new ModeValue(named(subject), each))));
  }

  /**
   * Returns the NOOP record that ends each batch that this registry writes, and that other
   * registries ignore. It preserves the highest ID after that schema is deleted, and shows that
   * this cluster wrote the topic last.
   *
   * @param offset the offset that this record should get. At any other offset it is a copy or has
   *     lost a race with another writer.
   */
  public static SchemaRecord signature(String clusterId, long offset, int highestId) {
    return new SchemaRecord(
        noopKey(), Optional.of(Json.of(new Signature(clusterId, offset, highestId))));
  }

  /**
   * Returns this record after checking that it can be encoded and parsed again. Throws an {@link
   * IllegalArgumentException} otherwise.
   */
  public SchemaRecord requireReadable() {
    if (!UTF_8.newEncoder().canEncode(key + value.orElse(""))) {
      throw new IllegalArgumentException("Its text has half of a surrogate pair.");
    }
    value.ifPresent(JsonObject::parse);
    return this;
  }

  static String noopKey() {
    return Json.of(new NoopKey(NOOP, 0));
  }

  static String keyOf(VersionKey version) {
    return Json.of(new SchemaKey(SCHEMA, version.subject(), version.version(), 1));
  }

  static String keyOf(String type, String subject) {
    return Json.of(new SubjectKey(type, named(subject), 0));
  }

  /**
   * Returns the subject field for a record's JSON. It is empty, and written as null, for the
   * default context as a whole.
   */
  private static Optional<String> named(String subject) {
    return subject.isEmpty() ? Optional.empty() : Optional.of(subject);
  }
}
