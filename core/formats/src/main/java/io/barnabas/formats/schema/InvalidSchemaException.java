package io.barnabas.formats.schema;

import java.util.Objects;

/** A schema cannot be used. The message is a sentence for its author. */
public final class InvalidSchemaException extends RuntimeException {
  public InvalidSchemaException(String sentence) {
    super(SchemaLimits.shortened(sentence));
  }

  /** Appends a library's message to a clause. */
  public InvalidSchemaException(String clause, Exception cause) {
    super(SchemaLimits.shortened(clause + ": " + sentence(cause)), cause);
  }

  private static String sentence(Exception cause) {
    String text = Objects.requireNonNullElse(cause.getMessage(), "it is malformed").strip();
    return text.endsWith(".") ? text : text + ".";
  }
}
