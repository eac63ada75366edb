package io.barnabas.log.directory;

/**
 * How far a standalone node's metadata had come.
 *
 * @param leaderEpoch the highest of all partitions, each counted from the start of its era
 */
public record SeenMetadata(long version, int leaderEpoch) {}
