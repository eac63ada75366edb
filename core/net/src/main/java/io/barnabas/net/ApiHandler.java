package io.barnabas.net;

import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * Carries out the requests of one API. All connections share one instance. Thread-safe.
 *
 * @param <Q> the request's message, as generated for the API
 */
public interface ApiHandler<Q extends ApiMessage> {
  ApiKeys api();

  short oldestVersion();

  short newestVersion();

  /**
   * Carries out a request on the connection's reading thread. Must respond to the call once, now or
   * later. Must not wait for other requests, other machines or an fsync: the connection's next
   * request waits for the return. A handler that waits for a moment says why there. The handler
   * must not use the message or its record buffers after it returns, unless {@link
   * Call#pauseReadingUntil} keeps them; strings may be kept.
   *
   * @throws RuntimeException only by a defect: the exception is logged and the connection closed
   */
  void handle(Q request, Call call);
}
