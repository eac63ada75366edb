package io.barnabas.log.settings;

import io.barnabas.world.heap.HeapShare;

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
        HeapShare.PRODUCERS.bytes() / directories,
        HeapShare.SEGMENTS.bytes() / directories,
        HeapShare.ACTIVE_INDEXES.bytes() / directories);
  }
}
