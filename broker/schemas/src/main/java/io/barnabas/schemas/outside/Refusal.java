package io.barnabas.schemas.outside;

import io.barnabas.reports.json.Json;
import io.barnabas.reports.schemas.SchemaResponse;
import java.util.Map;

/**
 * Ends a request for the external registry with an HTTP status and an error message in the format
 * of the registry's REST API.
 */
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
