package io.barnabas.schemas.state;

/**
 * A reference from one schema to a version of another subject.
 *
 * @param name the name by which the schema uses it: an Avro type, a Protobuf import, or a JSON
 *     Schema $ref
 */
public record Reference(String name, String subject, int version) {
  static Reference read(JsonObject json) {
    return new Reference(
        json.string("name").orElseThrow(() -> JsonObject.missing("name of a reference")),
        json.string("subject").orElseThrow(() -> JsonObject.missing("subject of a reference")),
        json.integer("version").orElseThrow(() -> JsonObject.missing("version of a reference")));
  }

  /**
   * Returns the version to which this reference points, when it appears in a schema of the given
   * context.
   */
  public VersionKey target(String context) {
    return new VersionKey(Subject.in(context, subject).qualified(), version);
  }
}
