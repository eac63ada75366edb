package io.barnabas.replica;

/** The end of the range that a reader may read. */
public enum ReadLimit {
  /** The high watermark, for consumers. */
  HIGH_WATERMARK,
  /** The last stable offset, for consumers that only want committed records. */
  LAST_STABLE_OFFSET,
  /** The log end, for followers. */
  LOG_END
}
