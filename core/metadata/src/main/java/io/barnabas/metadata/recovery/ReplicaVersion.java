package io.barnabas.metadata.recovery;

/**
 * Identifies the state of a replica in the cluster metadata on which a broker has acted, so that
 * the controller can refuse an outdated report.
 *
 * @param generation the partition epoch in which the controller last set the replica's health
 * @param leaderEpoch the partition's leader epoch. It replaces the generation below level 4 of
 *     {@code barnabas.version}, which does not store generations
 */
public record ReplicaVersion(int generation, int leaderEpoch) {}
