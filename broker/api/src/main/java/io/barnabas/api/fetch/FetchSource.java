package io.barnabas.api.fetch;

/**
 * The partitions of one fetch, which may read them several times until it has enough. For one
 * thread at a time.
 */
public interface FetchSource<R extends FetchSource.Result> {
  /** The outcome of one read. It may hold files until it is closed. */
  interface Result {
    /** Whether the fetch should complete without waiting for more. */
    boolean isEnough(int minBytes);

    /** Whether a follower lacks a newer high watermark or log start offset. */
    boolean hasNews();

    /** Releases all files. */
    void close();
  }

  /** Reads for the first time, and reports a follower's progress. The caller takes the result. */
  R readFirst();

  /** Reads again; the caller takes the result. */
  R read();

  /**
   * Calls back whenever another read might find more than the last one did; at once if that is so
   * already.
   */
  void listen(Runnable wake);

  /** Calls back no more. */
  void ignore();
}
