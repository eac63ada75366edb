package io.barnabas.schemas.state;

/** The parsed key of a record of {@code _schemas}. */
sealed interface RecordKey {
  /** The only supported tenant. Only Confluent's cloud service has others. */
  String TENANT = "default";

  record OfVersion(VersionKey version) implements RecordKey {}

  /**
   * The key of a config, a mode, or a deletion.
   *
   * @param subject qualified, and perhaps a whole context
   */
  record OfSubject(String type, String subject) implements RecordKey {}

  record OfContext(String context) implements RecordKey {}

  record Noop() implements RecordKey {}

  /**
   * Parses the JSON key of a {@code _schemas} record. Throws an {@link IllegalArgumentException} if
   * the key is malformed or of an unknown type.
   */
  static RecordKey parse(String text) {
    JsonObject key = JsonObject.parse(text);
    String type = key.string("keytype").orElseThrow(() -> JsonObject.missing("keytype"));
    String subject = Subject.of(key.string("subject").orElse("")).qualified();
    return switch (type) {
      case SchemaRecord.SCHEMA ->
          new OfVersion(new VersionKey(subject, SchemaRecord.versionIn(key)));
      case SchemaRecord.CONFIG,
          SchemaRecord.MODE,
          SchemaRecord.DELETE_SUBJECT,
          SchemaRecord.CLEAR_SUBJECT ->
          new OfSubject(type, subject);
      case SchemaRecord.CONTEXT -> {
        if (!key.string("tenant").orElse(TENANT).equals(TENANT)) {
          throw new IllegalArgumentException("This registry has no tenants.");
        }
        yield new OfContext(key.string("context").orElseThrow(() -> JsonObject.missing("context")));
      }
      case SchemaRecord.NOOP -> new Noop();
      case "ASSOC" -> throw new IllegalArgumentException("This registry has no associations.");
      default ->
          throw new IllegalArgumentException(
              "This registry has no records of the type %s.".formatted(type));
    };
  }

  /** The key as this registry writes it. */
  default String text() {
    return switch (this) {
      case OfVersion(VersionKey version) -> SchemaRecord.keyOf(version);
      case OfSubject(String type, String subject) -> SchemaRecord.keyOf(type, subject);
      case OfContext(String context) -> SchemaRecord.context(context, false).key();
      case Noop() -> SchemaRecord.noopKey();
    };
  }
}
