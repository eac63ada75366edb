package io.barnabas.console.web;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.ErrorMessages;
import io.barnabas.admin.InvalidArgumentException;
import io.barnabas.api.login.SignInException;
import io.barnabas.console.access.AccessControl;
import io.barnabas.console.endpoint.ApiException;
import io.barnabas.console.endpoint.ApiException.Code;
import io.barnabas.net.http.BadBodyException;
import io.barnabas.reports.json.InvalidJsonException;
import io.barnabas.reports.json.Json;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.protocol.Errors;

/**
 * A failure as the API reports it.
 *
 * @param error the name of one of Kafka's errors, or of the console's own
 * @param message one sentence for people
 */
record ErrorResponse(@Json.Ignore int status, String error, String message) {
  static final int INTERNAL = 500;
  private static final int REFUSED = 422;

  static ErrorResponse of(Exception failure) {
    String sentence = ErrorMessages.of(failure);
    return switch (failure) {
      case ApiException e -> own(e.code(), e);
      case SignInException e -> of(AccessControl.refusal(e));
      case BadBodyException e -> own(e.isTooLong() ? Code.TOO_LARGE : Code.BAD_REQUEST, e);
      case InvalidJsonException e -> own(Code.BAD_REQUEST, e);
      case InvalidArgumentException e -> own(Code.BAD_REQUEST, e);
      case IOException _, UncheckedIOException _ ->
          new ErrorResponse(Code.UNAVAILABLE.status(), Code.UNAVAILABLE.name(), sentence);
      default ->
          ofKafka(failure, sentence)
              .orElseGet(() ->
                  failure instanceof AdminException || failure instanceof KafkaException
                      ? new ErrorResponse(REFUSED, "REFUSED", sentence)
                      : new ErrorResponse(
                          INTERNAL,
                          "INTERNAL_ERROR",
                          "The console has failed. See the node's log."));
    };
  }

  private static ErrorResponse own(Code code, Exception failure) {
    return new ErrorResponse(code.status(), code.name(), String.valueOf(failure.getMessage()));
  }

  /**
   * Returns the error response for the first Kafka protocol error among the failure's causes, or
   * empty if there is none.
   */
  private static Optional<ErrorResponse> ofKafka(Exception failure, String sentence) {
    return Stream.<Throwable>iterate(failure, each -> each != null, Throwable::getCause)
        .filter(org.apache.kafka.common.errors.ApiException.class::isInstance)
        .findFirst()
        .map(
            cause -> new ErrorResponse(status(cause), Errors.forException(cause).name(), sentence));
  }

  private static int status(Throwable cause) {
    return switch (Errors.forException(cause)) {
      case UNKNOWN_TOPIC_OR_PARTITION,
          UNKNOWN_TOPIC_ID,
          GROUP_ID_NOT_FOUND,
          TRANSACTIONAL_ID_NOT_FOUND,
          RESOURCE_NOT_FOUND ->
          Code.NOT_FOUND.status();
      case TOPIC_ALREADY_EXISTS, NON_EMPTY_GROUP, GROUP_SUBSCRIBED_TO_TOPIC ->
          Code.CONFLICT.status();
      case MESSAGE_TOO_LARGE, RECORD_LIST_TOO_LARGE -> Code.TOO_LARGE.status();
      case THROTTLING_QUOTA_EXCEEDED -> Code.TOO_MANY_REQUESTS.status();
      case REQUEST_TIMED_OUT -> 504;
      default ->
          switch (cause) {
            case SaslAuthenticationException _ -> Code.SIGN_IN_REQUIRED.status();
            case AuthorizationException _ -> Code.FORBIDDEN.status();
            case AuthenticationException _, RetriableException _ -> Code.UNAVAILABLE.status();
            default -> Code.BAD_REQUEST.status();
          };
    };
  }
}
