package io.barnabas.console.endpoint;

/** Ends a request with an error response. The message is one sentence for the user. */
public final class ApiException extends RuntimeException {
  /** The errors of the console itself. Their names are in responses, as those of Kafka's are. */
  public enum Code {
    BAD_REQUEST(400),
    SIGN_IN_REQUIRED(401),
    FORBIDDEN(403),
    NOT_FOUND(404),
    METHOD_NOT_ALLOWED(405),
    CONFLICT(409),
    TOO_LARGE(413),
    UNKNOWN_HOST(421),
    TOO_MANY_REQUESTS(429),
    UNAVAILABLE(503);

    private final int status;

    Code(int status) {
      this.status = status;
    }

    /** The HTTP status code. */
    public int status() {
      return status;
    }
  }

  private final Code code;

  public ApiException(Code code, String sentence) {
    super(sentence);
    this.code = code;
  }

  public Code code() {
    return code;
  }
}
