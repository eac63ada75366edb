package io.barnabas.admin.schemas;

import io.barnabas.formats.Schemas;
import io.barnabas.formats.schema.SchemaType;
import io.barnabas.reports.json.Json;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * A schema as the registry's API takes and gives it.
 *
 * @param schemaType older registries leave it out for Avro
 */
public record SchemaText(
    String schema, @Json.OmitEmpty Optional<SchemaType> schemaType, List<Reference> references) {

  /**
   * A reference from a schema to a version of another subject.
   *
   * @param name the name by which the schema refers to it
   */
  public record Reference(String name, String subject, int version) {}

  /** The type that the extension of a schema's file implies. A .json file may also hold Avro. */
  public static Optional<SchemaType> typeOfFile(String file) {
    String name = file.toLowerCase(Locale.ROOT);
    if (name.endsWith(".avsc")) {
      return Optional.of(SchemaType.AVRO);
    }
    return name.endsWith(".proto") ? Optional.of(SchemaType.PROTOBUF) : Optional.empty();
  }

  public SchemaType type() {
    return schemaType.orElse(SchemaType.AVRO);
  }

  /** Returns the schema's text indented over several lines, for display. */
  public String indented() {
    return Schemas.indented(type(), schema);
  }
}
