package io.barnabas.schemas.rest;

/** The values of error_code. Their first three digits are the HTTP status. */
public enum ErrorCode {
  BAD_REQUEST(400),
  NO_SUCH_PATH(404),
  METHOD_NOT_ALLOWED(405),
  INCOMPATIBLE(409),
  BODY_TOO_LARGE(413),
  UNSUPPORTED_MEDIA_TYPE(415),
  MISDIRECTED(421),
  INVALID_REQUEST(422),
  TOO_MANY_REQUESTS(429),
  DEFECT(500),
  UNAUTHENTICATED(40101),
  DENIED(40301),
  NO_SUCH_SUBJECT(40401),
  NO_SUCH_VERSION(40402),
  NO_SUCH_SCHEMA(40403),
  SUBJECT_SOFT_DELETED(40404),
  SUBJECT_NOT_SOFT_DELETED(40405),
  VERSION_SOFT_DELETED(40406),
  VERSION_NOT_SOFT_DELETED(40407),
  NO_SUBJECT_CONFIG(40408),
  NO_SUBJECT_MODE(40409),
  INVALID_SCHEMA(42201),
  INVALID_VERSION(42202),
  INVALID_COMPATIBILITY(42203),
  INVALID_MODE(42204),
  NOT_PERMITTED(42205),
  STILL_REFERENCED(42206),
  INVALID_SUBJECT(42208),
  SCHEMA_TOO_LARGE(42209),
  INVALID_RULES(42210),
  CONTEXT_NOT_EMPTY(42211),
  /** The registry cannot serve the request now, and nothing was changed. */
  UNAVAILABLE(50301),
  /** The change may have been made, or may still be. */
  OUTCOME_UNKNOWN(50302);

  private final int number;

  ErrorCode(int number) {
    this.number = number;
  }

  public int number() {
    return number;
  }

  public int status() {
    return number < 1_000 ? number : number / 100;
  }

  /**
   * Returns whether the same request could get another response from a newer state of the registry.
   */
  public boolean dependsOnState() {
    return switch (this) {
      case INCOMPATIBLE, INVALID_SCHEMA, NOT_PERMITTED, STILL_REFERENCED, CONTEXT_NOT_EMPTY -> true;
      default -> this != NO_SUCH_PATH && status() == 404;
    };
  }

  /**
   * Returns an exception with this error code, whose message is {@code sentence} formatted with the
   * values.
   */
  @SuppressWarnings("AnnotateFormatMethod") // This module lacks Error Prone's annotations.
  public RestException because(String sentence, Object... values) {
    return new RestException(this, sentence.formatted(values));
  }
}
