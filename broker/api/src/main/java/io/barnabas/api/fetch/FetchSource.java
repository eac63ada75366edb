package io.barnabas.api.fetch;

/**
 * The partitions of one fetch request, which may be read repeatedly until they yield enough bytes.
 * Used by one thread at a time.
 */
public interface FetchSource<R extends FetchSource.Result> {
  /** The outcome of one read. It may hold files until it is closed. */
  interface Result {
    /** Whether the fetch should complete without waiting for more. */
    boolean isEnough(int minBytes);

    /**
     * Returns whether the result has a high watermark or log start offset that the fetching
     * follower does not know yet.
     */
    boolean hasNewerOffsetsForFollower();

    /** Releases all files. */
    void close();
  }

  /**
   * Reads the partitions for the first time, and records a follower's progress. The caller must
   * close the result.
   */
  R readFirst();

  /** Reads the partitions again. The caller must close the result. */
  R read();

  /**
   * Registers a callback that runs whenever another read might return more than the last one. It
   * runs at once if that is already the case.
   */
  void listen(Runnable wake);

  /** Unregisters the callback that {@link #listen} has registered. */
  void stopListening();
}
