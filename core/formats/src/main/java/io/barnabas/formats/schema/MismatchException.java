package io.barnabas.formats.schema;

/**
 * Bytes or JSON do not fit a schema. The message is a clause without a full stop. A search may meet
 * millions of these, so they have no stack trace.
 */
public final class MismatchException extends RuntimeException {
  public MismatchException(String clause) {
    super(SchemaLimits.shortened(clause), null, false, false);
  }

  /** For a JSON value that is not of the kind that its field takes. */
  public static MismatchException expected(String path, String kind) {
    return new MismatchException((path.isEmpty() ? "the JSON" : path) + " must be " + kind);
  }
}
