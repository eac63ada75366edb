package io.barnabas.schemas.state;

/**
 * A schema that another one uses.
 *
 * @param name under which it is used: a type of Avro, an import of Protobuf, or a $ref
 */
public record Reference(String name, String subject, int version) {
  static Reference read(JsonObject json) {
    return new Reference(
        json.string("name").orElseThrow(() -> JsonObject.missing("name of a reference")),
        json.string("subject").orElseThrow(() -> JsonObject.missing("subject of a reference")),
        json.integer("version").orElseThrow(() -> JsonObject.missing("version of a reference")));
  }

  /** The version that a schema of this context means by the reference. */
  public VersionKey target(String context) {
    return new VersionKey(Subject.in(context, subject).qualified(), version);
  }
}
