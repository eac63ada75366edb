package io.barnabas.server.api;

/**
 * The partitions of one fetch, which may read them several times until it has enough. For one
 * thread at a time.
 */
interface FetchSource {
  /** Reads for the first time, and reports a follower's progress. The caller takes the result. */
  FetchResult readFirst();

  /** Reads again; the caller takes the result. */
  FetchResult read();

  /**
   * Calls back whenever another read might find more than the last one did; at once if that is so
   * already.
   */
  void listen(Runnable wake);

  /** Calls back no more. */
  void ignore();
}
