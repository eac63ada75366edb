package io.barnabas.log.tiered;

/**
 * The part of a log that is not in tiered storage. Where it begins inside a segment, its size may
 * include up to one index interval too much.
 *
 * @param closedBytes of the closed segments
 * @param totalBytes including the active segment
 * @param nextMaxTimestampMs the greatest timestamp of the oldest of the segments; -1 if it has none
 */
public record UploadBacklog(
    int closedSegments, long closedBytes, long totalBytes, long nextMaxTimestampMs) {}
