package io.barnabas.queues.deadletter;

/**
 * The size limit for each buffer of one dead letter write. A write starts with small buffers, and
 * restarts with larger ones if it meets a large batch or record.
 *
 * @param maxBytes the largest buffer size, at which one write uses the whole heap share for dead
 *     letters
 */
record BufferLimit(int bytes, int maxBytes) {
  /**
   * The number of buffers that a dead letter write needs: the source batch, two for decompression,
   * one record, the outgoing batch, and the request.
   */
  static final int BUFFERS = 6;

  private static final int INITIAL_BYTES = 256 << 10;

  /**
   * The minimum for the largest buffer size, so that even a small heap can copy any record that a
   * topic accepts by default.
   */
  private static final int MAX_BYTES_FLOOR = 2 << 20;

  /** The maximum for the largest buffer size, because nodes refuse much larger requests. */
  private static final int MAX_BYTES_CEILING = 96 << 20;

  /**
   * Returns the buffer limit for the first attempt of a write, given the heap that all dead letter
   * writes may use together.
   */
  static BufferLimit initial(long heapBytes) {
    return new BufferLimit(
        INITIAL_BYTES, Math.clamp(heapBytes / BUFFERS, MAX_BYTES_FLOOR, MAX_BYTES_CEILING));
  }

  /**
   * Returns true if the given size fits the current buffers, and false if it exceeds even the
   * largest allowed buffer.
   *
   * @throws ExceededException if it would fit after raising the limit
   */
  boolean admits(long neededBytes) throws ExceededException {
    if (neededBytes > bytes && neededBytes <= maxBytes) {
      throw new ExceededException((int) neededBytes);
    }
    return neededBytes <= bytes;
  }

  /**
   * Returns a limit that fits the given size, rounded up to a power of two so that a write restarts
   * only a few times.
   */
  BufferLimit raisedTo(int neededBytes) {
    return new BufferLimit(Math.min(2 * Integer.highestOneBit(neededBytes), maxBytes), maxBytes);
  }

  /** Signals that a dead letter write must restart with larger buffers. */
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
