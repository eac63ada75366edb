package io.barnabas.schemas.rest;

import io.barnabas.reports.json.Json;
import io.barnabas.reports.schemas.SchemaResponse;
import io.barnabas.world.Printable;

/** Ends a REST request with an error code and a message. Created by {@link ErrorCode#because}. */
public final class RestException extends RuntimeException {
  private static final int MAX_CHARACTERS = 8_000;

  private final ErrorCode code;

  RestException(ErrorCode code, String message) {
    super(Printable.shortened(message, MAX_CHARACTERS), null, false, false);
    this.code = code;
  }

  public ErrorCode code() {
    return code;
  }

  /**
   * Returns the error as an HTTP response. Its JSON has exactly the fields error_code and message,
   * because old Java clients fail on others.
   */
  public SchemaResponse response() {
    return new SchemaResponse(
        code.status(),
        "{\"error_code\":%s,\"message\":%s}".formatted(code.number(), Json.of(getMessage())));
  }
}
