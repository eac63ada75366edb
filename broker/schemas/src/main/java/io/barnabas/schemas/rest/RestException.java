package io.barnabas.schemas.rest;

import io.barnabas.reports.json.Json;
import io.barnabas.reports.schemas.SchemaResponse;
import io.barnabas.world.Printable;

/** A request is refused. Made by {@link ErrorCode#because}. */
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

  /** Has exactly two fields, because old Java clients fail on others. */
  public SchemaResponse response() {
    return new SchemaResponse(
        code.status(),
        "{\"error_code\":%s,\"message\":%s}".formatted(code.number(), Json.of(getMessage())));
  }
}
