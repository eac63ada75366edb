package io.barnabas.schemas.outside;

import io.barnabas.reports.json.Json;
import io.barnabas.reports.schemas.SchemaResponse;
import java.util.Map;

/** A request gets an error in the form of the registry's API. */
final class Refusal extends RuntimeException {
  private final int status;

  Refusal(int status, String sentence) {
    super(sentence, null, false, false);
    this.status = status;
  }

  SchemaResponse response() {
    return new SchemaResponse(
        status, Json.of(Map.of("error_code", status, "message", String.valueOf(getMessage()))));
  }
}
