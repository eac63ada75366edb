package io.barnabas.replica.link;

import io.barnabas.replica.link.LeaderConnector.FetchSessionUpdate;
import io.barnabas.replica.link.LeaderConnector.FetchedPartition;
import java.io.IOException;
import java.util.List;

/**
 * A follower's end of a replication stream, on which the leader sends records without waiting for
 * the next fetch. It cannot be reopened. One thread uses it, but any thread may close it.
 */
public interface StreamConnection extends AutoCloseable {
  /**
   * Connects, and waits until the leader has accepted the stream.
   *
   * @param onResponse runs on another thread whenever a response or a failure arrives; it must not
   *     block
   * @throws IOException if there will be no stream, with the reason
   */
  void open(Runnable onResponse) throws IOException;

  /**
   * Returns the entries of all responses that have arrived since the last call, in order. Entries
   * of earlier subscriptions are left out. It never waits.
   *
   * @throws IOException if the stream has ended, with the reason
   */
  List<StreamedPartition> takeResponses() throws IOException;

  /**
   * Tells the leader of changed positions, and that all responses taken so far are finished. The
   * first position of a partition subscribes to it, and a removal unsubscribes. It never waits.
   *
   * @param flushNanos how long it usually takes to append and flush the records of a response
   */
  void send(FetchSessionUpdate update, long flushNanos);

  /** Closes the connection, and waits until its threads have ended. Safe to repeat. */
  @Override
  void close();

  /**
   * One partition's entry in a response of a stream.
   *
   * @param previousEnd the offset up to which the leader had sent records before this entry
   * @param endsSubscription whether the leader has ended the subscription, in which case only the
   *     partition's ID has a meaning
   */
  record StreamedPartition(FetchedPartition fetched, long previousEnd, boolean endsSubscription) {}
}
