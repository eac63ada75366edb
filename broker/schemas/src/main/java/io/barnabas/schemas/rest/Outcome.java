package io.barnabas.schemas.rest;

import io.barnabas.api.audit.Change;
import io.barnabas.reports.json.Json;
import io.barnabas.reports.schemas.SchemaResponse;
import io.barnabas.schemas.state.SchemaRecord;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.protocol.Errors;

/**
 * The result of a REST endpoint: the response, and the records to append to {@code _schemas}. The
 * response may be sent only after those records are replicated.
 *
 * @param change the entry for the audit log; present if there are records
 * @param takesOver whether the records may be written although another registry wrote the topic
 *     last
 * @param isFixed whether any newer state of the registry would return the same schema
 */
public record Outcome(
    SchemaResponse response,
    List<SchemaRecord> records,
    Optional<Change> change,
    boolean takesOver,
    boolean isFixed) {

  static Outcome of(Object json) {
    return ofText(Json.of(json));
  }

  static Outcome ofText(String body) {
    return new Outcome(new SchemaResponse(200, body), List.of(), Optional.empty(), false, false);
  }

  Outcome withRecords(List<SchemaRecord> written, Change.Deed deed, String what, String detail) {
    written.forEach(each -> RestCall.read(each::requireReadable));
    return new Outcome(
        response,
        List.copyOf(written),
        Optional.of(new Change(deed, what, detail, Errors.NONE)),
        false,
        false);
  }

  Outcome takingOver(boolean takes) {
    return new Outcome(response, records, change, takes, isFixed);
  }

  Outcome withFixedResult(boolean holds) {
    return new Outcome(response, records, change, takesOver, holds);
  }
}
