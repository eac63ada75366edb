package io.barnabas.metadata.recovery;

/**
 * Identifies the state of a replica in the cluster metadata that a broker has acted on.
 *
 * @param generation as in {@link ReplicaState}
 * @param leaderEpoch of the partition. It stands in for the generation below level 4 of {@code
 *     barnabas.version}, which does not store generations
 */
public record ReplicaVersion(int generation, int leaderEpoch) {}
