package io.barnabas.formats;

import io.barnabas.formats.avro.AvroSchema;
import io.barnabas.formats.json.JsonTrees;
import io.barnabas.formats.jsonschema.JsonSchema;
import io.barnabas.formats.protobuf.ProtobufSchema;
import io.barnabas.formats.schema.InvalidSchemaException;
import io.barnabas.formats.schema.Referenced;
import io.barnabas.formats.schema.Schema;
import io.barnabas.formats.schema.SchemaLimits;
import io.barnabas.formats.schema.SchemaType;
import java.util.List;

/** Parses schemas. A format's libraries are loaded with its first schema. */
public final class Schemas {
  private Schemas() {}

  /**
   * Parses a new schema.
   *
   * @param text for Protobuf, also a file descriptor in base 64
   * @param references with their own references, each after those that it uses
   * @throws InvalidSchemaException if the schema or a reference is invalid or too large
   */
  public static Schema parse(SchemaType type, String text, List<Referenced> references) {
    return parse(type, text, references, true);
  }

  /** As {@link #parse}, but takes the flaws that another registry may have let pass. */
  public static Schema parseStored(SchemaType type, String text, List<Referenced> references) {
    return parse(type, text, references, false);
  }

  /** A schema's text on many lines, for people. Text that is malformed stays as it is. */
  public static String indented(SchemaType type, String text) {
    return type == SchemaType.PROTOBUF ? text : JsonTrees.indented(text);
  }

  private static Schema parse(
      SchemaType type, String text, List<Referenced> references, boolean isStrict) {
    SchemaLimits.check(text, references);
    try {
      Schema schema =
          switch (type) {
            case AVRO -> AvroSchema.parse(text, references, isStrict);
            case PROTOBUF -> ProtobufSchema.parse(text, references);
            case JSON -> JsonSchema.parse(text, references, isStrict);
          };
      SchemaLimits.check(schema.canonical(), references);
      return schema;
    } catch (StackOverflowError e) {
      // The libraries follow chains of named types by recursion, however flat their text is.
      throw new InvalidSchemaException("The schema's types are nested too deeply.");
    }
  }
}
