package io.barnabas.formats.schema;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;

/** The bounds on schemas and records. */
public final class SchemaLimits {
  public static final int MAX_SCHEMA_BYTES = 1 << 20;

  /** The maximum size of a schema together with all its references. */
  public static final int MAX_TOTAL_BYTES = 4 << 20;

  /** The maximum number of a schema's references, including indirect ones. */
  public static final int MAX_REFERENCES = 200;

  /**
   * The maximum number of JSON values in a schema with its references, or in a record to encode.
   * Each takes heap.
   */
  public static final int MAX_JSON_VALUES = 100_000;

  /** The maximum length of a name, including its namespace or package. */
  public static final int MAX_NAME_CHARACTERS = 512;

  /** The maximum nesting depth of brackets in a schema, and of values in a record. */
  public static final int MAX_DEPTH = 100;

  /**
   * The maximum size of the record to which one JSON value is encoded. Defaults can make it much
   * larger than the JSON.
   */
  public static final int MAX_ENCODED_BYTES = 32 << 20;

  /**
   * The base amount of heap that a comparison of schemas may use. More is allowed for each
   * character of the schemas.
   */
  public static final int COMPARISON_BYTES = 3 << 20;

  public static final int COMPARISON_BYTES_PER_CHARACTER = 8;

  private static final int MAX_MESSAGE_CHARACTERS = 400;

  private SchemaLimits() {}

  /**
   * Checks the sizes of a schema and its references.
   *
   * @throws InvalidSchemaException if one is too large
   */
  public static void check(String text, List<Referenced> references) {
    if (references.size() > MAX_REFERENCES) {
      throw new InvalidSchemaException(
          "A schema may have at most %s references, with those of its references."
              .formatted(MAX_REFERENCES));
    }
    long bytes = bytes(text) + references.stream().mapToLong(it -> bytes(it.text())).sum();
    if (bytes > MAX_TOTAL_BYTES) {
      throw new InvalidSchemaException(
          "A schema and its references may have at most %s bytes.".formatted(MAX_TOTAL_BYTES));
    }
  }

  public static long characters(String text, List<Referenced> references) {
    return text.length() + references.stream().mapToLong(it -> it.text().length()).sum();
  }

  /**
   * Returns the heap that a comparison of schemas of this total length may use for cached results.
   * The rest of its heap is for compiled patterns.
   */
  public static long maxCachedBytes(long characters) {
    return COMPARISON_BYTES / 2 + COMPARISON_BYTES_PER_CHARACTER * characters;
  }

  /**
   * Returns the maximum size of the record encoded from JSON of this length. A double takes eight
   * bytes for two characters.
   */
  public static int maxEncodedBytes(int characters) {
    return (int) Math.min(MAX_ENCODED_BYTES, (1 << 20) + 4L * characters);
  }

  private static int bytes(String text) {
    int bytes = text.length() > MAX_SCHEMA_BYTES ? text.length() : text.getBytes(UTF_8).length;
    if (bytes > MAX_SCHEMA_BYTES) {
      throw tooLarge();
    }
    return bytes;
  }

  public static InvalidSchemaException tooLarge() {
    return new InvalidSchemaException(
        "A schema may have at most %s bytes: move types into references."
            .formatted(MAX_SCHEMA_BYTES));
  }

  /**
   * Checks a name's length, and returns the name.
   *
   * @throws InvalidSchemaException if it is too long
   */
  public static String checkName(String name) {
    if (name.length() > MAX_NAME_CHARACTERS) {
      throw new InvalidSchemaException(
          "A name may have at most %s characters: %s".formatted(MAX_NAME_CHARACTERS, name));
    }
    return name;
  }

  /**
   * Returns the given nesting depth plus one.
   *
   * @throws MismatchException if that exceeds the limit
   */
  public static int incrementDepth(int depth) {
    if (depth >= MAX_DEPTH) {
      throw new MismatchException("it is nested more than %s levels deep".formatted(MAX_DEPTH));
    }
    return depth + 1;
  }

  /** The path of a field or an element. A long path keeps only its end. */
  public static String path(String parent, String separator, String name) {
    String path = parent.isEmpty() ? shortened(name) : parent + separator + shortened(name);
    int surplus = path.length() - MAX_MESSAGE_CHARACTERS / 2;
    return surplus > 0 ? "…" + path.substring(surplus) : path;
  }

  /** Truncates a text for an error message, since messages quote input that may be long. */
  static String shortened(String text) {
    return text.length() <= MAX_MESSAGE_CHARACTERS
        ? text
        : text.substring(0, MAX_MESSAGE_CHARACTERS) + "…";
  }
}
