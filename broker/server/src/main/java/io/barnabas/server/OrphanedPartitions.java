package io.barnabas.server;

import java.nio.file.Path;

/**
 * A data directory that holds partitions of a cluster, on a node whose metadata directory is new.
 * The node may join that cluster, but must not bootstrap a new one, which would not know the
 * partitions.
 */
public record OrphanedPartitions(Path directory, String clusterId) {}
