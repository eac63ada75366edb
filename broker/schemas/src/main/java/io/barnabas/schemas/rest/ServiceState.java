package io.barnabas.schemas.rest;

/**
 * What the endpoints need to know about the cluster.
 *
 * @param isWritable false while the topic is mirrored, or another registry's
 * @param hasContexts whether all nodes are of a release that has contexts, aliases and the configs
 *     for data contracts. Older nodes would ignore such records
 */
public record ServiceState(String clusterId, boolean isWritable, boolean hasContexts) {}
