package io.barnabas.log.settings;

import io.barnabas.world.heap.HeapShare;

/**
 * The heap that all logs of a data directory may take.
 *
 * @param producerBytes for the states of producers
 * @param segmentBytes for the objects that each segment has
 * @param indexBytes for the index entries of segments that are being written
 */
public record HeapLimits(long producerBytes, long segmentBytes, long indexBytes) {
  /** The limits for each of so many data directories of a node. */
  public static HeapLimits forEachOf(int directories) {
    return new HeapLimits(
        HeapShare.PRODUCERS.bytes() / directories,
        HeapShare.SEGMENTS.bytes() / directories,
        HeapShare.ACTIVE_INDEXES.bytes() / directories);
  }
}
