package io.barnabas.net;

import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * A request that awaits its response. Its handler or any other thread calls exactly one of {@link
 * #respond}, {@link #respondNothing} and {@link #close}, once. None of them waits for the client.
 */
public interface Call {
  /** Returns the API version in which the client sent the request. */
  short version();

  /** Returns the correlation ID from the request header, or 0 if the call has no header. */
  default int correlationId() {
    return 0;
  }

  /** Returns the client id from the request header, or an empty string if the header has none. */
  String clientId();

  Client client();

  /** The client's permissions on the resources that the request names. */
  Access access();

  /**
   * Returns the recorder for this client's entry in the node's table of clients. It discards
   * everything if the client has no connection to this node.
   */
  default ClientActivity activity() {
    return ClientActivity.NONE;
  }

  /**
   * Responds to the call. The connection owns the message from now on: it closes the {@link
   * StoredRecords} in it after sending or dropping them.
   */
  void respond(ApiMessage response);

  /**
   * Responds from a thread that may block on the client's socket, such as a thread that serves only
   * this call. If possible, the calling thread writes the response itself, which saves waking the
   * connection's writing thread.
   */
  default void respondOnCurrentThread(ApiMessage response) {
    respond(response);
  }

  /**
   * Runs an action after the handlers of all Produce requests that arrived together with this
   * request, so that one fsync and one round of replication serve them all. If one of those
   * handlers waits for a disk or a new leader, the action is delayed too. Only the handler's own
   * thread may call this, before the handler returns.
   */
  default void runAfterProduceBurst(Runnable action) {
    action.run();
  }

  /** Completes the call without sending a response, as a Produce request with acks=0 requires. */
  void respondNothing();

  /**
   * Stops reading from the connection and keeps the request's bytes valid until the given stage
   * completes. This lets a handler continue with the request on another thread, for example after
   * another node has responded. Must be called before the handler returns. The stage must complete
   * in a bounded time, even if the client has disconnected.
   */
  void pauseReadingUntil(CompletionStage<?> done);

  /**
   * Throttles the client: stops reading from its connection for the given time, but still responds
   * to the requests already read. Any thread may call this before it responds.
   */
  void pauseReadingFor(long nanos);

  /**
   * Reports, before the handler returns, how long the handler waited for other nodes. Waiting is
   * not work, so this time does not count against the client's quota.
   */
  default void recordRemoteWait(long nanos) {}

  /**
   * Leaves a time out of this request's latency metrics. A stream's requests arrive long before
   * their turn, and that wait says nothing about this node. Call it before responding.
   */
  default void excludeFromRequestTime(long nanos) {}

  /**
   * Closes the connection instead of responding.
   *
   * @param reason one sentence for the log
   */
  void close(String reason);

  /**
   * Sets the action that runs once if the connection ends before the response, so that a waiting
   * handler can forget the call. It runs at once if the connection has ended. It must not block. A
   * call takes one such action.
   */
  void onDisconnect(Runnable action);

  /**
   * Sets the action that runs once if the node stops before the response. The handler should then
   * respond with the result so far. It runs at once if the node is stopping. It must not block. A
   * call takes one such action.
   */
  void onDrain(Runnable action);
}
