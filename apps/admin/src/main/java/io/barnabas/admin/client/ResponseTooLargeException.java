package io.barnabas.admin.client;

/** Thrown when a response exceeds the client's size limit. The connection has been closed. */
public final class ResponseTooLargeException extends RuntimeException {
  ResponseTooLargeException() {
    super("the response is larger than this client takes");
  }
}
