package io.barnabas.schemas.topic;

import io.barnabas.api.audit.Change;
import io.barnabas.reports.OperationRequest;
import io.barnabas.reports.json.Json;
import io.barnabas.reports.schemas.SchemaResponse;
import io.barnabas.schemas.rest.ErrorCode;
import io.barnabas.schemas.rest.Outcome;
import io.barnabas.schemas.rest.RestException;
import io.barnabas.schemas.rest.RestRequest;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.protocol.Errors;

/**
 * A change that a node sends to the leader of {@code _schemas}. The node has checked its ACLs.
 *
 * @param user the client, for its ration of the heap; empty from a node of an earlier release
 */
public record SchemaWrite(RestRequest request, @Json.OmitEmpty Optional<String> user)
    implements OperationRequest<SchemaWrite.Result> {
  /**
   * The leader's decision.
   *
   * @param code that of a refusal, with its sentence in the body
   * @param deed what was changed, as in the audit; empty if nothing was
   */
  public record Result(
      Optional<ErrorCode> code,
      String body,
      Optional<Change.Deed> deed,
      String what,
      String detail) {
    static Result of(Outcome outcome) {
      Optional<Change> change = outcome.change();
      return new Result(
          Optional.empty(),
          outcome.response().body(),
          change.map(Change::deed),
          change.map(Change::what).orElse(""),
          change.map(Change::detail).orElse(""));
    }

    static Result of(RestException refusal) {
      // Only an older node forwards invalid rules, and it does not know their code.
      ErrorCode code =
          refusal.code() == ErrorCode.INVALID_RULES ? ErrorCode.INVALID_SCHEMA : refusal.code();
      return new Result(
          Optional.of(code), String.valueOf(refusal.getMessage()), Optional.empty(), "", "");
    }

    /** Throws the refusal, if there is one. */
    Outcome outcome() {
      if (code.isPresent()) {
        throw code.get().because("%s", body);
      }
      return new Outcome(
          new SchemaResponse(200, body),
          List.of(),
          deed.map(each -> new Change(each, what, detail, Errors.NONE)),
          false,
          false);
    }
  }
}
