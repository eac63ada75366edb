package io.barnabas.api.forwarding;

import io.barnabas.net.Access;
import io.barnabas.net.Call;
import io.barnabas.net.Client;
import io.barnabas.net.RequestHeading;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * A call whose response completes a future instead of being sent to a client. It is not cancelled
 * when the client disconnects.
 */
final class CapturedCall implements Call {
  private final short version;
  private final int correlationId;
  private final String clientId;
  private final Client client;
  private final Access access;
  private final CompletableFuture<ApiMessage> result = new CompletableFuture<>();

  CapturedCall(RequestHeading heading, Client client, Access access) {
    version = heading.version();
    correlationId = heading.correlationId();
    clientId = heading.clientId();
    this.client = client;
    this.access = access;
  }

  /**
   * Returns the handler's response. The future fails with an {@link IOException} if the handler
   * closes the call without one.
   */
  CompletableFuture<ApiMessage> response() {
    return result;
  }

  @Override
  public short version() {
    return version;
  }

  @Override
  public int correlationId() {
    return correlationId;
  }

  @Override
  public String clientId() {
    return clientId;
  }

  @Override
  public Client client() {
    return client;
  }

  @Override
  public Access access() {
    return access;
  }

  /** Not supported: the connection from another node carries the requests of many clients. */
  @Override
  public void pauseReadingUntil(CompletionStage<?> done) {
    throw new UnsupportedOperationException("The node that has the client's connection holds it");
  }

  @Override
  public void pauseReadingFor(long nanos) {
    throw new UnsupportedOperationException("The node that has the client's connection holds it");
  }

  @Override
  public void respond(ApiMessage response) {
    result.complete(response);
  }

  @Override
  public void respondNothing() {
    close("the request has no response");
  }

  @Override
  public void close(String reason) {
    result.completeExceptionally(new IOException(reason));
  }

  @Override
  public void onDisconnect(Runnable action) {}

  @Override
  public void onDrain(Runnable action) {}
}
