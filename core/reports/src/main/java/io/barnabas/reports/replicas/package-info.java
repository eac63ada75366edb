/**
 * Queries about topics and partitions: their metadata, their replicas on one node, and their
 * retention.
 *
 * <p>Start at {@link io.barnabas.reports.replicas.PartitionsQuery}.
 */
@NullMarked
package io.barnabas.reports.replicas;

import org.jspecify.annotations.NullMarked;
