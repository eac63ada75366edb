package io.barnabas.tiering.state;

import io.barnabas.control.FutureFailures;
import io.barnabas.reports.OperationRequest;
import io.barnabas.tiering.state.SegmentCommand.Append;
import io.barnabas.tiering.state.SegmentCommand.Claim;
import io.barnabas.tiering.state.SegmentCommand.RaiseStart;
import io.barnabas.tiering.state.SegmentCommand.Relist;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.protocol.Errors;

/** A node's requests to a coordinator, which commit and search remote segments. */
@OperationRequest.Named("SegmentsQuery")
record SegmentRequests(List<Request> requests)
    implements OperationRequest<SegmentRequests.Responses> {
  /** One command or search for a coordinator. Exactly one of the components is present. */
  record Request(
      Optional<Claim> claim,
      Optional<Append> append,
      Optional<RaiseStart> raiseStart,
      Optional<Relist> relist,
      Optional<SegmentSearch> search) {
    static Request of(Object body) {
      return new Request(
          as(Claim.class, body),
          as(Append.class, body),
          as(RaiseStart.class, body),
          as(Relist.class, body),
          as(SegmentSearch.class, body));
    }

    private static <T> Optional<T> as(Class<T> type, Object body) {
      return Optional.of(body).filter(type::isInstance).map(type::cast);
    }

    SegmentCommand command() {
      return claim
          .map(SegmentCommand.class::cast)
          .or(() -> append)
          .or(() -> raiseStart)
          .or(() -> relist)
          .orElseThrow(() -> new InvalidRequestException("The request is empty."));
    }
  }

  /**
   * A coordinator's response to one request: a summary of the partition's segments, or else an
   * error.
   */
  record Response(Optional<LogSummary> summary, int errorCode, String message) {
    static Response of(LogSummary summary) {
      return new Response(Optional.of(summary), 0, "");
    }

    static Response failed(Throwable failure) {
      return new Response(
          Optional.empty(),
          FutureFailures.error(failure).code(),
          String.valueOf(FutureFailures.cause(failure).getMessage()));
    }

    LogSummary orThrow() {
      return summary.orElseThrow(() -> Errors.forCode((short) errorCode).exception(message));
    }
  }

  /** The coordinator's responses, in the order of the requests. */
  record Responses(List<Response> responses) {}
}
