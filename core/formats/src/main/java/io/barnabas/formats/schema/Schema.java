package io.barnabas.formats.schema;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** A parsed schema with its references. Thread-safe. */
public interface Schema {
  SchemaType type();

  /** The form that a registry stores and returns. Parsing it gives the same form again. */
  String canonical();

  /**
   * Returns the canonical form with everything sorted whose order has no meaning.
   *
   * @throws InvalidSchemaException if this form is too large
   */
  String normalized();

  /**
   * The normalized form without the differences between a registered text and the schema of the
   * code that is generated from it. Avro's references are inlined, and Protobuf's map entries are
   * left out. It is only for comparing, and is never stored.
   *
   * @throws InvalidSchemaException if this form is too large
   */
  default String lookUpForm() {
    return normalized();
  }

  /**
   * The canonical form, for Avro with the referenced types inlined.
   *
   * @throws InvalidSchemaException if this form is nested too deeply
   */
  default String resolved() {
    return canonical();
  }

  /** A file descriptor in base 64 for Protobuf, and the canonical form for the other formats. */
  default String serialized() {
    return canonical();
  }

  /** The names of the fields of the outermost record or object, or of the outermost messages. */
  Set<String> topLevelFields();

  /**
   * Returns the reasons why a consumer with this schema could not read everything that a producer
   * with the writer's schema writes.
   *
   * @param direction affects only the wording of the messages
   * @return empty if the schemas are compatible
   */
  List<Incompatibility> problemsReading(Schema writer, Direction direction);

  /**
   * Turns a key or a value into JSON on one line. Numbers keep all their digits.
   *
   * @param afterId what follows the schema's ID, where Protobuf names the message type. Unless the
   *     ID is in a header, this is the same buffer as the payload
   * @throws MismatchException if the bytes do not fit the schema, or the JSON is longer than this
   */
  String decode(ByteBuffer afterId, ByteBuffer payload, int maxCharacters);

  /**
   * Turns JSON into the bytes that follow the schema's ID in a key or a value.
   *
   * @param message the name of a Protobuf message type; empty for the first
   * @throws MismatchException if the JSON does not fit the schema
   */
  byte[] encode(String json, Optional<String> message);
}
