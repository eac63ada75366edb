package io.barnabas.admin.client;

/** A response was larger than its client takes. The connection is closed. */
public final class ResponseTooLargeException extends RuntimeException {
  ResponseTooLargeException() {
    super("the response is larger than this client takes");
  }
}
