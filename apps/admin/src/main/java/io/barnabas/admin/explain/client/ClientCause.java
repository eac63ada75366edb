package io.barnabas.admin.explain.client;

import static io.barnabas.admin.explain.Severity.ERROR;
import static io.barnabas.admin.explain.Severity.NOTE;
import static io.barnabas.admin.explain.Severity.WARNING;

import io.barnabas.admin.explain.Cause;
import io.barnabas.admin.explain.Scope;
import io.barnabas.admin.explain.Severity;

/** The causes of a client's problems. */
public enum ClientCause implements Cause {
  // The client cannot connect.
  CLIENT_NOT_SEEN(WARNING),
  TLS_ON_PLAINTEXT_LISTENER(ERROR),
  PLAINTEXT_ON_TLS_LISTENER(ERROR),
  TLS_FAILED(ERROR),
  SASL_REQUIRED(ERROR),
  SASL_NOT_EXPECTED(ERROR),
  AUTHENTICATION_FAILED(ERROR),
  CONNECTION_LIMIT(ERROR),
  CONNECTION_CLOSED(ERROR),
  ADVERTISED_ADDRESS(WARNING),

  // The client's requests are refused.
  NOT_AUTHORIZED(ERROR),
  NOT_ENOUGH_REPLICAS(ERROR),
  RECORD_TOO_LARGE(ERROR),
  INVALID_RECORD(ERROR),
  WRONG_SCHEMA(ERROR),
  DISK_FULL(ERROR),
  STORAGE_ERROR(ERROR),
  WRITE_TIMED_OUT(ERROR),
  UNKNOWN_TOPIC(ERROR),
  NO_LEADER(ERROR),
  PRODUCER_FENCED(ERROR),
  OFFSET_OUT_OF_RANGE(WARNING),
  REQUEST_REFUSED(NOTE),

  // The client's requests are slow.
  THROTTLED(WARNING),
  SLOW_PROCESSING(WARNING),
  SLOW_DISK(WARNING),
  SLOW_REPLICAS(WARNING),
  SLOW_SENDING(WARNING);

  private final Severity severity;

  ClientCause(Severity severity) {
    this.severity = severity;
  }

  @Override
  public Severity severity() {
    return severity;
  }

  @Override
  public Scope scope() {
    return switch (this) {
      case ADVERTISED_ADDRESS,
          NOT_ENOUGH_REPLICAS,
          DISK_FULL,
          STORAGE_ERROR,
          WRITE_TIMED_OUT,
          NO_LEADER,
          SLOW_PROCESSING,
          SLOW_DISK,
          SLOW_REPLICAS ->
          Scope.CLUSTER;
      default -> Scope.CLIENTS;
    };
  }
}
