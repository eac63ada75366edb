package io.barnabas.schemas.rest;

/**
 * The facts about the cluster that the REST endpoints need.
 *
 * @param isWritable false while {@code _schemas} is being mirrored or restored, or was last written
 *     by another registry
 * @param hasContexts whether all nodes support contexts, aliases and the configs for data
 *     contracts. Older nodes would ignore such records.
 */
public record ServiceState(String clusterId, boolean isWritable, boolean hasContexts) {}
