package io.barnabas.formats;

import io.barnabas.formats.avro.AvroSchema;
import io.barnabas.formats.json.JsonHeap;
import io.barnabas.formats.json.JsonTrees;
import io.barnabas.formats.jsonschema.JsonSchema;
import io.barnabas.formats.protobuf.ProtoHeap;
import io.barnabas.formats.protobuf.ProtobufSchema;
import io.barnabas.formats.schema.InvalidSchemaException;
import io.barnabas.formats.schema.Referenced;
import io.barnabas.formats.schema.Schema;
import io.barnabas.formats.schema.SchemaLimits;
import io.barnabas.formats.schema.SchemaType;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Parses schemas. A format's libraries are loaded with its first schema. */
public final class Schemas {
  /**
   * The estimated heap per character of a schema, for the copies of its text in other forms and for
   * its part in a comparison.
   */
  private static final int BYTES_PER_CHARACTER = 16 + SchemaLimits.COMPARISON_BYTES_PER_CHARACTER;

  private static final int BYTES_PER_SCHEMA = 16 << 10;

  private Schemas() {}

  /**
   * An upper estimate of the heap that a schema takes while it is parsed and used. A comparison
   * takes {@link SchemaLimits#COMPARISON_BYTES} more.
   *
   * @throws InvalidSchemaException if the texts are malformed, or too large for any heap
   */
  public static long heapBytes(SchemaType type, String text, List<Referenced> references) {
    SchemaLimits.check(text, references);
    List<String> texts =
        Stream.concat(Stream.of(text), references.stream().map(Referenced::text)).toList();
    return BYTES_PER_SCHEMA
        + BYTES_PER_CHARACTER * SchemaLimits.characters(text, references)
        + (type == SchemaType.PROTOBUF
            ? ProtoHeap.estimateBytes(texts)
            : JsonHeap.estimateBytes(texts));
  }

  /** Returns an upper estimate of the heap needed to encode a JSON value as a record. */
  public static long heapBytes(String json) {
    return JsonHeap.estimateBytes(List.of(json)) + 3L * SchemaLimits.maxEncodedBytes(json.length());
  }

  /**
   * Parses a subject's first schema.
   *
   * @param text for Protobuf, also a file descriptor in base 64
   * @param references with their own references, each after those that it uses
   * @throws InvalidSchemaException if the schema or a reference is invalid or too large
   */
  public static Schema parse(SchemaType type, String text, List<Referenced> references) {
    return parse(type, text, references, Optional::empty);
  }

  /**
   * Parses a subject's next version. An Avro schema may repeat the invalid names and the wrong
   * defaults of the latest version, or the subject could never change.
   *
   * @param latest is called only if the schema has such a flaw
   */
  public static Schema parse(
      SchemaType type,
      String text,
      List<Referenced> references,
      Supplier<Optional<Schema>> latest) {
    Schema schema = parse(type, text, references, true);
    if (schema instanceof AvroSchema avro) {
      avro.requireNoNewFlaw(latest);
    }
    return schema;
  }

  /**
   * Parses a schema that is already stored. Unlike {@link #parse}, it accepts flaws that another
   * registry may have allowed.
   */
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
            case AVRO -> AvroSchema.parse(text, references);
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
