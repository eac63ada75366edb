package io.barnabas.schemas.rest;

import io.barnabas.api.audit.Change;
import io.barnabas.reports.json.Json;
import io.barnabas.reports.schemas.SchemaResponse;
import io.barnabas.schemas.state.SchemaRecord;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.protocol.Errors;

/**
 * The decision on a request. Its response holds only once its records are replicated.
 *
 * @param change for the audit; present if there are records
 * @param takesOver whether the records may follow those of another registry
 */
public record Outcome(
    SchemaResponse response,
    List<SchemaRecord> records,
    Optional<Change> change,
    boolean takesOver) {

  static Outcome of(Object json) {
    return ofText(Json.of(json));
  }

  static Outcome ofText(String body) {
    return new Outcome(new SchemaResponse(200, body), List.of(), Optional.empty(), false);
  }

  Outcome after(List<SchemaRecord> written, Change.Deed deed, String what, String detail) {
    written.forEach(each -> RestCall.read(each::readable));
    return new Outcome(
        response,
        List.copyOf(written),
        Optional.of(new Change(deed, what, detail, Errors.NONE)),
        false);
  }

  Outcome takingOver(boolean takes) {
    return new Outcome(response, records, change, takes);
  }
}
