package io.barnabas.queues.deadletter;

/**
 * The size of each buffer of one write. A write begins with small buffers, and begins again with
 * larger ones if it meets a large batch or record.
 *
 * @param maxBytes the size at which one write takes the heap of all
 */
record BufferLimit(int bytes, int maxBytes) {
  /** The source batch, two of its codec, one record, the dead letters' batch, and the request. */
  static final int BUFFERS = 6;

  private static final int INITIAL_BYTES = 256 << 10;

  /** Even a small heap copies all records that a topic accepts by default. */
  private static final int LOWEST_MAX_BYTES = 2 << 20;

  /** Nodes refuse requests that are much larger. */
  private static final int HIGHEST_MAX_BYTES = 96 << 20;

  /** The limit for a first attempt, if all writes together may take so much heap. */
  static BufferLimit initial(long heapBytes) {
    return new BufferLimit(
        INITIAL_BYTES, Math.clamp(heapBytes / BUFFERS, LOWEST_MAX_BYTES, HIGHEST_MAX_BYTES));
  }

  /**
   * Returns true if so many bytes fit now, and false if they never will.
   *
   * @throws ExceededException if they fit only with a higher limit
   */
  boolean admits(long neededBytes) throws ExceededException {
    if (neededBytes > bytes && neededBytes <= maxBytes) {
      throw new ExceededException((int) neededBytes);
    }
    return neededBytes <= bytes;
  }

  /** Rounds up to a power of two, so that a write begins again only a few times. */
  BufferLimit raisedTo(int neededBytes) {
    return new BufferLimit(Math.min(2 * Integer.highestOneBit(neededBytes), maxBytes), maxBytes);
  }

  /** The write needs larger buffers. */
  static final class ExceededException extends Exception {
    private final int neededBytes;

    private ExceededException(int neededBytes) {
      super("The write needs buffers of %s bytes".formatted(neededBytes));
      this.neededBytes = neededBytes;
    }

    int neededBytes() {
      return neededBytes;
    }
  }
}
