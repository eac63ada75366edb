package io.barnabas.log.tiered;

/**
 * The size of the part of a log that is not in tiered storage. If that part begins inside a
 * segment, the size may be too high by up to one index interval.
 *
 * @param closedBytes the size of that part in rolled segments
 * @param totalBytes the size of that part including the active segment
 * @param nextMaxTimestampMs the greatest timestamp of the oldest such segment, or -1 if it has none
 */
public record UploadBacklog(
    int closedSegments, long closedBytes, long totalBytes, long nextMaxTimestampMs) {}
