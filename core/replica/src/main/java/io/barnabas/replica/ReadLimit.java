package io.barnabas.replica;

/** Names the offset up to which a reader may read. */
public enum ReadLimit {
  /** The high watermark, for consumers. */
  HIGH_WATERMARK,
  /** The last stable offset, for consumers with {@code read_committed}. */
  LAST_STABLE_OFFSET,
  /** The log end offset, for followers. */
  LOG_END
}
