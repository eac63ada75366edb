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

  /** Whether the bytes may fit, and only their JSON is longer than the reader takes. */
  public boolean isTooLong() {
    return isTooLong;
  }

  /** For a JSON value that is not of the kind that its field takes. */
  public static MismatchException expected(String path, String kind) {
    return new MismatchException((path.isEmpty() ? "the JSON" : path) + " must be " + kind);
  }
}
