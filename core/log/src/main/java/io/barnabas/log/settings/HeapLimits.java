package io.barnabas.log.settings;

/**
 * The heap limits for all logs of one data directory together.
 *
 * @param producerBytes the limit for producer state
 * @param segmentBytes the limit for the segments' objects
 * @param indexBytes the limit for the index entries of segments that are being written
 */
public record HeapLimits(long producerBytes, long segmentBytes, long indexBytes) {
  /**
   * Returns the heap limits of one data directory, if the node's heap shares are divided equally
   * among this many directories.
   */
  public static HeapLimits forEachOf(int directories) {
    return new HeapLimits(
        LogDeclarations.PRODUCERS.bytes() / directories,
        LogDeclarations.SEGMENTS.bytes() / directories,
        LogDeclarations.ACTIVE_INDEXES.bytes() / directories);
  }
}
