package io.barnabas.api;

import io.barnabas.net.Access;
import io.barnabas.net.Call;
import io.barnabas.net.Client;
import io.barnabas.net.ClientActivity;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * Wraps a call so that an interceptor can inspect or change the response.
 *
 * @param completing receives the response from {@link #respond}, and must send it
 * @param completingHere receives the response from {@link #respondOnCurrentThread}, and must send
 *     it
 * @param waiting is told the nanoseconds for which the handler has waited
 */
public record InterceptedCall(
    Call call,
    Consumer<ApiMessage> completing,
    Consumer<ApiMessage> completingHere,
    LongConsumer waiting)
    implements Call {
  public InterceptedCall(Call call, Consumer<ApiMessage> completing) {
    this(call, completing, completing, call::recordRemoteWait);
  }

  /** Wraps a call only to observe how long its handler waits. The response passes unchanged. */
  public static InterceptedCall observingWaits(Call call, LongConsumer waiting) {
    return new InterceptedCall(call, call::respond, call::respondOnCurrentThread, waiting);
  }

  @Override
  public void respondOnCurrentThread(ApiMessage response) {
    completingHere.accept(response);
  }

  @Override
  public void recordRemoteWait(long nanos) {
    waiting.accept(nanos);
  }

  @Override
  public void excludeFromRequestTime(long nanos) {
    call.excludeFromRequestTime(nanos);
  }

  @Override
  public short version() {
    return call.version();
  }

  @Override
  public int correlationId() {
    return call.correlationId();
  }

  @Override
  public String clientId() {
    return call.clientId();
  }

  @Override
  public Client client() {
    return call.client();
  }

  @Override
  public Access access() {
    return call.access();
  }

  @Override
  public ClientActivity activity() {
    return call.activity();
  }

  @Override
  public void pauseReadingUntil(CompletionStage<?> done) {
    call.pauseReadingUntil(done);
  }

  @Override
  public void pauseReadingFor(long nanos) {
    call.pauseReadingFor(nanos);
  }

  @Override
  public void respond(ApiMessage response) {
    completing.accept(response);
  }

  @Override
  public void runAfterProduceBurst(Runnable action) {
    call.runAfterProduceBurst(action);
  }

  @Override
  public void respondNothing() {
    call.respondNothing();
  }

  @Override
  public void close(String reason) {
    call.close(reason);
  }

  @Override
  public void onDisconnect(Runnable action) {
    call.onDisconnect(action);
  }

  @Override
  public void onDrain(Runnable action) {
    call.onDrain(action);
  }
}
