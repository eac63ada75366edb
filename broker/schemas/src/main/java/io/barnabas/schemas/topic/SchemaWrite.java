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
 * A registry change that a node forwards to the leader of {@code _schemas}. The sending node has
 * already checked the ACLs.
 *
 * @param user the client, for its per-user heap limit; empty from a node of an earlier release
 */
public record SchemaWrite(RestRequest request, @Json.OmitEmpty Optional<String> user)
    implements OperationRequest<SchemaWrite.Result> {
  /**
   * The leader's response to a forwarded change.
   *
   * @param code the error code if the change was refused, in which case the body is the error
   *     message
   * @param deed the kind of change for the audit log; empty if nothing was changed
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

    /**
     * Converts this result back to an outcome, or throws a {@link RestException} if the leader
     * refused the change.
     */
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
