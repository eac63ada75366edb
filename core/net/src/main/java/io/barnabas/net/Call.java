package io.barnabas.net;

import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * A request that awaits its response. Its handler or any other thread calls exactly one of {@link
 * #respond}, {@link #respondNothing} and {@link #close}, once. None of them waits for the client.
 */
public interface Call {
  /** The version in which the client sent the request. */
  short version();

  /** The client id in the request; empty if there is none. */
  String clientId();

  Client client();

  /** The client's permissions on the resources that the request names. */
  Access access();

  /** Takes notes about the client, if it has a connection to this node. */
  default ClientActivity activity() {
    return ClientActivity.NONE;
  }

  /**
   * Responds to the call. The connection owns the message from now on: it closes the {@link
   * StoredRecords} in it after sending or dropping them.
   */
  void respond(ApiMessage response);

  /**
   * Responds on a thread that may wait for the client, such as one that serves only this call. It
   * sends the response itself if it can, which saves waking the writing thread.
   */
  default void respondHere(ApiMessage response) {
    respond(response);
  }

  /**
   * Runs an action after the handlers of the Produce requests that have arrived together with this
   * one, so that one fsync and one round of replication serve them all. If one of those handlers
   * waits, for a disk or a new leader, so does the action. Only for the handler's own thread,
   * before it returns.
   */
  default void afterBurst(Runnable action) {
    action.run();
  }

  /**
   * Says that the response waits for a round of replication. As {@link #afterBurst}, only for the
   * handler's thread.
   */
  default void awaitsFollowers() {}

  /** Ends a call without a response: a produce request with acks=0. */
  void respondNothing();

  /**
   * Stops reading from the connection until a stage ends, and keeps the request's bytes until then.
   * So a handler can go on with the request on another thread, such as after another node has
   * responded. Must be called before the handler returns. The stage must end in a bounded time,
   * even if the client has gone.
   */
  void holdUntil(CompletionStage<?> done);

  /**
   * Stops reading from the connection for this time, but still responds to the requests that were
   * read. Any thread may call this before it responds.
   */
  void holdFor(long nanos);

  /**
   * Tells that the handler has waited for other nodes for this time, before it returns. That time
   * is no work, so it does not count in the client's quota.
   */
  default void waited(long nanos) {}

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
