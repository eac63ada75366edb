package io.barnabas.formats.schema;

/**
 * Bytes or JSON do not fit a schema. The message is a clause without a full stop. A search may meet
 * millions of these, so they have no stack trace.
 */
public final class MismatchException extends RuntimeException {
  private final boolean isTooLong;

  public MismatchException(String clause) {
    this(clause, false);
  }

  public MismatchException(String clause, boolean isTooLong) {
    super(SchemaLimits.shortened(clause), null, false, false);
    this.isTooLong = isTooLong;
  }

  /**
   * Returns whether the bytes may fit the schema, and the failure is only that their JSON exceeds
   * the caller's limit.
   */
  public boolean isTooLong() {
    return isTooLong;
  }

  /** Returns the exception for a JSON value at a path that is not of the expected kind. */
  public static MismatchException expected(String path, String kind) {
    return new MismatchException((path.isEmpty() ? "the JSON" : path) + " must be " + kind);
  }
}
